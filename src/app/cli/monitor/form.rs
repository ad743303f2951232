//! Turns flags into the values of a pack's form.

use super::{
    MonitorArgs, central,
    packs::{field, fields},
};
use crate::{api, client::encode_segment, exit::Stop};
use serde_json::{Map, Value, json};
use watchkeep_model::label::Labels;
use watchkeep_pack::FieldKind;

/// `FIELD=TEXT`
pub(super) fn pair(text: &str) -> Result<(&str, &str), Stop> {
    text.split_once('=').ok_or_else(|| Stop::Usage(format!("`{text}` is not FIELD=…")))
}

/// The form's values from the flags. The server validates them.
pub(super) fn values(pack: &api::PackLine, args: &MonitorArgs) -> Result<Map<String, Value>, Stop> {
    let mut values = Map::new();
    // A job names one host, on which nothing is installed.
    let has_one_host = fields(pack, FieldKind::Hosts).next().is_none()
        && fields(pack, FieldKind::Text).any(|it| it == "host");
    if has_one_host && !args.host.is_empty() {
        values.insert("host".to_owned(), args.host.join(",").into());
    }
    let hosts =
        (FieldKind::Hosts, "--host", json!(args.host), !has_one_host && !args.host.is_empty());
    let addresses =
        (FieldKind::List, "an address", json!(args.addresses), !args.addresses.is_empty());
    let project = (FieldKind::Project, "--project", json!(args.project), args.project.is_some());
    for (of_type, flag, value, is_given) in [hosts, addresses, project] {
        if !is_given {
            continue;
        }
        let Some(field) = fields(pack, of_type).next() else {
            let name = &pack.name;
            let has_field = of_type == FieldKind::List && field(pack, "address").is_some();
            let hint = if has_field { " as an argument; use --set address=…" } else { "" };
            return Err(Stop::Usage(format!("{name} does not take {flag}{hint}")));
        };
        values.insert(field.to_owned(), value);
    }
    for text in &args.set {
        let (field, value) = pair(text)?;
        if fields(pack, FieldKind::Secret).any(|secret| secret == field) {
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
pub(super) fn inherit_project(
    values: &mut Map<String, Value>,
    get: impl FnOnce(&str) -> Option<Labels>,
) {
    let Some(host) = values.get("host").and_then(Value::as_str) else { return };
    let labels = get(&format!("/api/v1/hosts/{}", encode_segment(host)));
    if let Some(project) = labels.and_then(|mut it| it.remove("project")) {
        values.entry("project").or_insert_with(|| project.into());
    }
}

/// Names the flag of the first field that needs a value. The server would name its path in the request.
pub(super) fn require(pack: &api::PackLine, values: &Map<String, Value>) -> Result<(), Stop> {
    for field in &pack.fields {
        let name = &field.name;
        if values.contains_key(name) || field.optional || !field.default.is_empty() {
            continue;
        }
        let flag = match field.kind.known() {
            Some(FieldKind::Secret | FieldKind::Project) => continue,
            Some(FieldKind::Hosts) => "--host".to_owned(),
            Some(FieldKind::List) => "an address".to_owned(),
            _ => format!("--set {name}=VALUE"),
        };
        let pack = &pack.name;
        return Err(Stop::Usage(format!("{pack} needs {flag}; see `watchkeep manual {pack}`")));
    }
    Ok(())
}

/// Where the exporter looks for the service, if the command did not say: a wrong guess makes the service look down.
pub(super) fn default_address(pack: &api::PackLine, values: &Map<String, Value>) -> Option<String> {
    let field = field(pack, "address").filter(|_| !values.contains_key("address"))?;
    let api::PackField { title, help, default: address, .. } = field;
    Some(format!("{title}: {address} (change it with --set address=…). {help}"))
}
