//! Turns flags into the values of a pack's form.

use super::{
    MonitorArgs, central,
    packs::{field, fields},
};
use crate::{client::encode_segment, exit::Stop};
use serde_json::{Map, Value, json};

/// `FIELD=TEXT`
pub(super) fn pair(text: &str) -> Result<(&str, &str), Stop> {
    text.split_once('=').ok_or_else(|| Stop::Usage(format!("`{text}` is not FIELD=…")))
}

/// The form's values from the flags. The server validates them.
pub(super) fn values(pack: &Value, args: &MonitorArgs) -> Result<Map<String, Value>, Stop> {
    let mut values = Map::new();
    // A job names one host, on which nothing is installed.
    let has_one_host =
        fields(pack, "hosts").next().is_none() && fields(pack, "text").any(|it| it == "host");
    if has_one_host && !args.host.is_empty() {
        values.insert("host".to_owned(), args.host.join(",").into());
    }
    let hosts = ("hosts", "--host", json!(args.host), !has_one_host && !args.host.is_empty());
    let addresses = ("list", "an address", json!(args.addresses), !args.addresses.is_empty());
    let project = ("project", "--project", json!(args.project), args.project.is_some());
    for (of_type, flag, value, is_given) in [hosts, addresses, project] {
        if !is_given {
            continue;
        }
        let Some(field) = fields(pack, of_type).next() else {
            let name = pack["name"].as_str().unwrap_or_default();
            let has_field = of_type == "list" && !field(pack, "address").is_null();
            let hint = if has_field { " as an argument; use --set address=…" } else { "" };
            return Err(Stop::Usage(format!("{name} does not take {flag}{hint}")));
        };
        values.insert(field.to_owned(), value);
    }
    for text in &args.set {
        let (field, value) = pair(text)?;
        if fields(pack, "secret").any(|secret| secret == field) {
            return Err(Stop::Usage(format!(
                "{field} must not be an argument, which everybody on this machine can read: it is \
                 asked for, or comes from `--secret-file {field}=FILE`"
            )));
        }
        values.insert(field.to_owned(), value.into());
    }
    if args.nodes.central {
        central::fill(pack, &mut values)?;
    }
    Ok(values)
}

/// A job that names no project gets its host's.
pub(super) fn inherit_project(values: &mut Map<String, Value>, get: impl FnOnce(&str) -> Value) {
    let Some(host) = values.get("host").and_then(Value::as_str) else { return };
    let host = get(&format!("/api/v1/hosts/{}", encode_segment(host)));
    if let Some(project) = host["labels"]["project"].as_str() {
        values.entry("project").or_insert_with(|| project.into());
    }
}

/// Names the flag of the first field that needs a value. The server would name its path in the request.
pub(super) fn require(pack: &Value, values: &Map<String, Value>) -> Result<(), Stop> {
    for field in pack["fields"].as_array().into_iter().flatten() {
        let name = field["name"].as_str().unwrap_or_default();
        let has_default = field["default"].as_str().is_some_and(|it| !it.is_empty());
        if values.contains_key(name) || field["optional"] == true || has_default {
            continue;
        }
        let flag = match field["type"].as_str() {
            Some("secret" | "project") => continue,
            Some("hosts") => "--host".to_owned(),
            Some("list") => "an address".to_owned(),
            _ => format!("--set {name}=VALUE"),
        };
        let pack = pack["name"].as_str().unwrap_or_default();
        return Err(Stop::Usage(format!("{pack} needs {flag}; see `watchkeep manual {pack}`")));
    }
    Ok(())
}

/// Where the exporter looks for the service, if the command did not say: a wrong guess makes the service look down.
pub(super) fn default_address(pack: &Value, values: &Map<String, Value>) -> Option<String> {
    let field = field(pack, "address");
    let address = field["default"].as_str().filter(|_| !values.contains_key("address"))?;
    let [title, help] = ["title", "help"].map(|key| field[key].as_str().unwrap_or_default());
    Some(format!("{title}: {address} (change it with --set address=…). {help}"))
}
