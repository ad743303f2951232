//! `watchkeep monitor`: fills in the form of a pack. Passwords are asked for or come from files, never from
//! arguments, which every process list shows.

mod central;
mod edit;
mod endpoint;
mod found;
mod list;
mod pause;

use super::{
    Common, account, apply,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    manual,
    output::{self, Format},
};
use anyhow::Context as _;
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::{Map, Value, json};
use std::{collections::BTreeMap, path::Path};
use watchkeep_base::{redact::Secret, text_file};
use watchkeep_model::Name;

const PACKS: &str = "/api/v1/packs";

/// Flags of `monitor`.
#[derive(Debug, Default, Args)]
#[command(disable_help_subcommand = true)]
#[command(after_help = "Examples:
  watchkeep monitor list
      everything that is watched, with its state
  watchkeep monitor
      what can be monitored, and what is
  watchkeep monitor mysqld --host db-1
      its exporter, alerts and dashboard; asks for the password
  watchkeep monitor redis --central --set address=10.0.0.7:6379
      the same from the nodes, with nothing installed on the server
  watchkeep monitor http https://www.shop.example/ --name 'My shop'
  watchkeep monitor http --edit 'My shop' --set contains=Welcome
      changes that field; without --set, it shows the form
  watchkeep monitor mysqld --remove mysqld-db-1

`watchkeep manual mysqld` says what to prepare.")]
pub(super) struct MonitorArgs {
    #[command(subcommand)]
    command: Option<MonitorCommand>,
    /// Kind of service: mysqld, http, …
    pack: Option<String>,
    /// Its address, if it is checked from outside
    #[arg(value_name = "ADDRESS")]
    addresses: Vec<String>,
    /// Hosts that it runs on, or that check it
    #[arg(long, value_name = "HOSTS", value_delimiter = ',', requires = "pack")]
    host: Vec<String>,
    #[command(flatten)]
    nodes: central::CentralArgs,
    /// Its project [default: that of the host it runs on, the only one, or `default`]
    #[arg(long, requires = "pack")]
    project: Option<String>,
    /// Another field of its form, except passwords
    #[arg(long, value_name = "FIELD=VALUE", requires = "pack")]
    set: Vec<String>,
    /// File with a password, instead of being asked for it
    #[arg(long, value_name = "FIELD=FILE", requires = "pack")]
    secret_file: Vec<String>,
    /// Its name, in any script [default: its address]
    #[arg(long, requires = "pack")]
    name: Option<String>,
    /// Show what would change
    #[arg(long, requires = "pack")]
    dry_run: bool,
    /// Change the service with this name or id; an empty value clears a field
    #[arg(long, value_name = "NAME", requires = "pack")]
    edit: Option<String>,
    /// Stop monitoring the service with this name or id
    #[arg(long, value_name = "NAME", requires = "pack")]
    #[arg(conflicts_with_all = ["addresses", "host", "project", "set", "secret_file", "name", "edit"])]
    remove: Option<String>,
    /// Add the missing alerts for what is monitored already
    #[arg(long, requires = "pack")]
    #[arg(conflicts_with_all = ["addresses", "host", "project", "set", "secret_file", "name", "edit", "remove"])]
    add_alerts: bool,
}

#[derive(Debug, Subcommand)]
enum MonitorCommand {
    /// List everything that is watched, with its state and the reason
    List(list::ListArgs),
    /// Monitor all services that were found on a host
    Found(found::FoundArgs),
    /// Stop the checks and alerts of monitors until they are resumed
    Pause(pause::PauseArgs),
    /// Check paused monitors again
    Resume(pause::PauseArgs),
}

pub(super) fn run(common: &Common, args: &MonitorArgs) -> Outcome {
    let client = Client::new(common)?;
    match &args.command {
        Some(MonitorCommand::List(args)) => list::run(common, args, &client),
        Some(MonitorCommand::Found(args)) => found::run(common, args, &client, &packs(&client)?),
        Some(MonitorCommand::Pause(args)) => pause::run(common, args, &client, "pause"),
        Some(MonitorCommand::Resume(args)) => pause::run(common, args, &client, "resume"),
        None => run_pack(common, args, &client),
    }
}

fn localized(request: reqwest::RequestBuilder) -> reqwest::RequestBuilder {
    request.header("accept-language", manual::locale().as_str())
}

fn packs(client: &Client) -> Result<Value, Stop> {
    client::run(async { Ok(client.send(Method::GET, PACKS, localized).await?.json().await?) })
}

fn run_pack(common: &Common, args: &MonitorArgs, client: &Client) -> Outcome {
    let packs = packs(client)?;
    let Some(name) = &args.pack else {
        match common.output {
            Format::Table => output::line(&list(&packs))?,
            Format::Json => output::json(&packs)?,
        }
        return Ok(Exit::Done);
    };
    let pack = find(&packs, name)?;
    let services = format!("{PACKS}/{}/services", encode_segment(name));
    if let Some(service) = &args.remove {
        if name == "endpoint"
            && let Some(target) = endpoint::find(client, service)?
        {
            return endpoint::remove(common, args, client, &target);
        }
        return remove_service(
            common,
            args,
            client,
            &format!("{services}/{}", encode_segment(service_id(pack, service)?)),
        );
    }
    if args.add_alerts {
        return add_alerts(
            common,
            args,
            client,
            &format!("{PACKS}/{}/alerts", encode_segment(name)),
        );
    }
    let lists = [&args.addresses, &args.host, &args.set, &args.secret_file];
    let is_bare = lists.iter().all(|it| it.is_empty())
        && args.project.is_none()
        && args.name.is_none()
        && !args.nodes.central;
    if let Some(service) = &args.edit {
        let path = format!("{services}/{}", encode_segment(service_id(pack, service)?));
        return match is_bare {
            true => edit::show(common, client, &path),
            false => edit::change(common, args, client, pack, &path),
        };
    }
    if name == "endpoint" && !args.addresses.is_empty() {
        return endpoint::add(common, args, client);
    }
    if name == "windows" && is_bare {
        return windows_line(common, client);
    }
    add_service(common, args, client, pack, &services)
}

fn add_service(
    common: &Common,
    args: &MonitorArgs,
    client: &Client,
    pack: &Value,
    services: &str,
) -> Outcome {
    let name = pack["name"].as_str().unwrap_or_default();
    if pack["needs_name"] == true && args.name.is_none() {
        return Err(Stop::Usage(format!("give the {name} a name with --name")));
    }
    let mut values = values(pack, args)?;
    if name == "job" {
        // The server decides about a host that is unknown, or hidden from this account.
        inherit_project(&mut values, |path| client::run(client.get(path, &[])).unwrap_or_default());
    }
    require(pack, &values)?;
    central::require_place(pack, &values)?;
    let secrets = secrets(pack, args)?;
    let secrets: BTreeMap<&str, &str> =
        secrets.iter().map(|(field, value)| (*field, value.expose().as_str())).collect();
    let mut body = json!({ "values": values, "secrets": secrets });
    if let Some(name) = &args.name {
        // Scripts rely on a name that is a valid id being the id.
        body[if name.parse::<Name>().is_ok() { "name" } else { "title" }] = json!(name);
    }
    central::try_login(args, client, pack, (Method::POST, services), &body)?;
    let fill = |request: reqwest::RequestBuilder| {
        localized(request).query(&[("dry_run", args.dry_run)]).json(&body)
    };
    let response: Value =
        client::run(async { Ok(client.send(Method::POST, services, fill).await?.json().await?) })?;
    apply::print(common, &response, args.dry_run)?;
    warn_of_missing_program(pack);
    if args.dry_run {
        let has_errors = response["errors"].as_array().is_some_and(|errors| !errors.is_empty());
        return Ok(if has_errors { Exit::Problems } else { Exit::Done });
    }
    let service = response["service"].as_str().unwrap_or_default();
    default_address(pack, &values).iter().for_each(|line| output::note(line));
    output::note(&match name == "endpoint" {
        true => "only the alerts were added: a monitor needs an address, such as app:8080".into(),
        false => format!("now monitoring {}", args.name.as_deref().unwrap_or(service)),
    });
    if name == "job" {
        output::note(&format!("`watchkeep job {service}` shows the address that it has to call"));
    } else if name == "push" {
        output::note(&format!("`watchkeep job {service}` shows its addresses and its token"));
        let status: Value = client::run(client.get(&format!("/api/v1/jobs/{service}/status"), &[]))
            .unwrap_or_default();
        if let Some(deadline) = status["deadline"].as_str() {
            output::note(&format!(
                "it alerts unless it has sent by {deadline}; `--set schedule=1d` is for a daily script"
            ));
        }
    }
    Ok(Exit::Done)
}

/// A job that names no project gets its host's.
fn inherit_project(values: &mut Map<String, Value>, get: impl FnOnce(&str) -> Value) {
    let Some(host) = values.get("host").and_then(Value::as_str) else { return };
    let host = get(&format!("/api/v1/hosts/{}", encode_segment(host)));
    if let Some(project) = host["labels"]["project"].as_str() {
        values.entry("project").or_insert_with(|| project.into());
    }
}

fn warn_of_missing_program(pack: &Value) {
    if pack["program_missing"] == true {
        let program = pack["program"].as_str().unwrap_or_default();
        output::note(&format!(
            "warning: the cluster does not have {program} yet: add a bundle that has it with `watchkeep \
             bundle import FILE`"
        ));
    }
}

fn add_alerts(common: &Common, args: &MonitorArgs, client: &Client, path: &str) -> Outcome {
    let fill = |request: reqwest::RequestBuilder| {
        request
            .header("accept-language", manual::locale().as_str())
            .query(&[("dry_run", args.dry_run)])
    };
    let applied: Value =
        client::run(async { Ok(client.send(Method::POST, path, fill).await?.json().await?) })?;
    apply::print(common, &applied, args.dry_run)?;
    if applied["changes"].as_array().is_some_and(Vec::is_empty) && applied["errors"][0].is_null() {
        output::note("no alert of this pack is missing");
    }
    let has_errors = applied["errors"].as_array().is_some_and(|errors| !errors.is_empty());
    Ok(if has_errors { Exit::Problems } else { Exit::Done })
}

fn windows_line(common: &Common, client: &Client) -> Outcome {
    let installer = client::run(client.get("/api/v1/host-installer", &[]))?;
    let line = &installer["windows_line"];
    match common.output {
        Format::Table => output::line(line.as_str().unwrap_or_default())?,
        Format::Json => output::json(&json!({ "line": line }))?,
    }
    output::note(
        "run it in PowerShell as administrator; it asks for an API token: see `watchkeep manual windows`",
    );
    Ok(Exit::Done)
}

/// Deletes the objects of the service at `path`.
fn remove_service(common: &Common, args: &MonitorArgs, client: &Client, path: &str) -> Outcome {
    let query = [("dry_run", args.dry_run)];
    let response = client::run(async {
        let response = client.send(Method::DELETE, path, |request| request.query(&query)).await?;
        Ok(response.text().await?)
    })?;
    if args.dry_run {
        apply::print(common, &serde_json::from_str(&response)?, true)?;
    } else {
        output::note("it is no longer monitored");
    }
    Ok(Exit::Done)
}

fn list(packs: &Value) -> String {
    let row = |pack: &Value| {
        let services = pack["services"].as_array().into_iter().flatten();
        let title = |it: &'_ Value| {
            it["title"]
                .as_str()
                .filter(|it| !it.is_empty())
                .or(it["name"].as_str())
                .map(str::to_owned)
        };
        let services: Vec<String> = services.filter_map(title).collect();
        let [name, title] =
            ["name", "title"].map(|field| pack[field].as_str().unwrap_or_default().to_owned());
        vec![name, title, services.join(", ")]
    };
    let rows: Vec<Vec<String>> = packs.as_array().into_iter().flatten().map(row).collect();
    output::table(&["name", "monitors", "monitored"], &rows)
}

fn find<'p>(packs: &'p Value, name: &str) -> Result<&'p Value, Stop> {
    let all = || packs.as_array().into_iter().flatten();
    all().find(|pack| pack["name"] == name).ok_or_else(|| {
        let names: Vec<&str> = all().filter_map(|pack| pack["name"].as_str()).collect();
        Stop::Usage(format!("`{name}` is not one of {}", names.join(", ")))
    })
}

/// An id that the list does not have goes to the server as it is.
fn service_id<'a>(pack: &'a Value, name: &'a str) -> Result<&'a str, Stop> {
    let services = || pack["services"].as_array().into_iter().flatten();
    let titled = services().filter(|it| it["title"] == name).filter_map(|it| it["name"].as_str());
    match titled.collect::<Vec<_>>()[..] {
        _ if services().any(|it| it["name"] == name) => Ok(name),
        [] => Ok(name),
        [id] => Ok(id),
        ref ids => Err(Stop::Usage(format!(
            "several are called `{name}`; use one of their ids: {}",
            ids.join(", ")
        ))),
    }
}

/// Names of the fields that take something of a type.
fn fields<'p>(pack: &'p Value, of_type: &str) -> impl Iterator<Item = &'p str> {
    let fields = pack["fields"].as_array().into_iter().flatten();
    fields.filter(move |field| field["type"] == of_type).filter_map(|field| field["name"].as_str())
}

/// `FIELD=TEXT`
fn pair(text: &str) -> Result<(&str, &str), Stop> {
    text.split_once('=').ok_or_else(|| Stop::Usage(format!("`{text}` is not FIELD=…")))
}

/// The form's values from the flags. The server validates them.
fn values(pack: &Value, args: &MonitorArgs) -> Result<Map<String, Value>, Stop> {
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

/// Names the flag of the first field that needs a value. The server would name its path in the request.
fn require(pack: &Value, values: &Map<String, Value>) -> Result<(), Stop> {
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
fn default_address(pack: &Value, values: &Map<String, Value>) -> Option<String> {
    let field = field(pack, "address");
    let address = field["default"].as_str().filter(|_| !values.contains_key("address"))?;
    let [title, help] = ["title", "help"].map(|key| field[key].as_str().unwrap_or_default());
    Some(format!("{title}: {address} (change it with --set address=…). {help}"))
}

/// Passwords, each with its field. A dry run keeps none, so it needs none.
fn secrets<'p>(
    pack: &'p Value,
    args: &MonitorArgs,
) -> Result<Vec<(&'p str, Secret<String>)>, Stop> {
    let mut files = BTreeMap::new();
    for text in &args.secret_file {
        files.extend([pair(text)?]);
    }
    let mut secrets = Vec::new();
    for field in fields(pack, "secret") {
        let secret = match files.remove(field) {
            None if args.edit.is_some() || !is_prompted_for(pack, field, args) => continue,
            _ if args.dry_run => Secret::new("any".to_owned()),
            Some(file) => read_secret(file)?,
            None => account::ask_password(&prompt(pack, field))?,
        };
        secrets.push((field, secret));
    }
    match files.keys().next().filter(|_| !args.dry_run) {
        Some(field) => Err(Stop::Usage(format!("`{field}` is not a password field of this form"))),
        None => Ok(secrets),
    }
}

fn read_secret(file: &str) -> Result<Secret<String>, Stop> {
    let text = text_file::read(Path::new(file));
    let text = Secret::new(text.with_context(|| format!("reading {file}"))?);
    let text = text.expose();
    Ok(Secret::new(text.strip_suffix('\n').unwrap_or(text).to_owned()))
}

fn field<'p>(pack: &'p Value, name: &str) -> &'p Value {
    let mut fields = pack["fields"].as_array().into_iter().flatten();
    fields.find(|field| field["name"] == name).unwrap_or(&Value::Null)
}

/// Of the advanced fields only passwords are asked for, once a user is set. An SNMP user replaces the community.
fn is_prompted_for(pack: &Value, name: &str, args: &MonitorArgs) -> bool {
    let has_user = args.set.iter().any(|text| text.starts_with("user="));
    match field(pack, name)["advanced"] == true {
        true => has_user && name.ends_with("password"),
        false => !(has_user && name == "community"),
    }
}

fn prompt(pack: &Value, name: &str) -> String {
    let field = field(pack, name);
    let title = field["title"].as_str().unwrap_or(name);
    if field["optional"] == true {
        format!("{title} (may be empty): ")
    } else {
        format!("{title}: ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn packs() -> Value {
        let field =
            |name: &str, of_type: &str| json!({"name": name, "type": of_type, "title": name});
        json!([
            {"name": "mysqld", "title": "MySQL", "services": [{"name": "a"}, {"name": "b"}],
                "fields": [field("hosts", "hosts"), field("user", "text"), field("password", "secret")]},
            {"name": "http", "title": "Websites", "services": [],
                "fields": [field("targets", "list"), field("project", "project")]},
        ])
    }

    fn refused<T>(outcome: Result<T, Stop>) -> String {
        match outcome {
            Err(Stop::Usage(text)) => text,
            _ => panic!("it was taken"),
        }
    }

    #[test]
    fn a_website_is_asked_for_a_password_only_with_a_user() {
        let secret = |name: &str| json!({"name": name, "type": "secret", "advanced": true});
        let pack = json!({"fields": [secret("password"), secret("token")]});
        for (set, expected) in [("contains=OK", vec![]), ("user=ann", vec!["password"])] {
            let args =
                MonitorArgs { set: vec![set.into()], dry_run: true, ..MonitorArgs::default() };
            let Ok(prompted) = secrets(&pack, &args) else { panic!("it is refused") };
            assert_eq!(prompted.iter().map(|(field, _)| *field).collect::<Vec<_>>(), expected);
        }
    }

    #[test]
    fn a_device_is_asked_for_its_community_or_for_the_passwords_of_its_user() {
        let secret =
            |name: &str| json!({"name": name, "type": "secret", "advanced": name != "community"});
        let pack = json!({"fields": (["community", "password", "priv_password"].map(secret))});
        for (set, expected) in [("project=a", "community"), ("user=ann", "password priv_password")]
        {
            let args =
                MonitorArgs { set: vec![set.into()], dry_run: true, ..MonitorArgs::default() };
            let Ok(prompted) = secrets(&pack, &args) else { panic!("it is refused") };
            assert_eq!(
                prompted.iter().map(|(field, _)| *field).collect::<Vec<_>>().join(" "),
                expected
            );
        }
    }

    #[test]
    fn flags_fill_in_the_fields_of_their_type() {
        let packs = packs();
        let args = MonitorArgs {
            host: vec!["db-1".into(), "db-2".into()],
            set: vec!["user=a=b".into()],
            ..MonitorArgs::default()
        };
        let Ok(mysqld) = find(&packs, "mysqld") else { panic!("it is there") };
        let Ok(taken) = values(mysqld, &args) else { panic!("it is refused") };
        assert_eq!(Value::from(taken), json!({"hosts": ["db-1", "db-2"], "user": "a=b"}));
        let Ok(http) = find(&packs, "http") else { panic!("it is there") };
        assert_eq!(refused(values(http, &args)), "http does not take --host");
        assert_eq!(refused(find(&packs, "x")), "`x` is not one of mysqld, http");
        assert!(list(&packs).contains("a, b"));
    }

    #[test]
    fn a_job_defaults_to_the_project_of_its_host() {
        let hosts = json!({"/api/v1/hosts/app": {"labels": {"project": "shop"}}});
        for (mut form, expected) in [
            (json!({"host": "app"}), Some("shop")),
            (json!({"host": "app", "project": "bank"}), Some("bank")),
            (json!({"host": "hidden"}), None),
            (json!({}), None),
        ] {
            inherit_project(form.as_object_mut().unwrap(), |path| hosts[path].clone());
            assert_eq!(form["project"].as_str(), expected);
        }
    }

    #[test]
    fn a_missing_value_is_named_by_its_flag() {
        let packs = packs();
        let missing = |values: Value| require(&packs[0], values.as_object().unwrap());
        assert!(refused(missing(json!({}))).starts_with("mysqld needs --host;"));
        assert!(refused(missing(json!({"hosts": ["a"]}))).contains("needs --set user=VALUE"));
        assert!(missing(json!({"hosts": ["a"], "user": "b"})).is_ok());
    }

    #[test]
    fn an_address_that_was_not_given_is_shown_with_its_help() {
        let pack = json!({"fields": [{"name": "address", "default": "a:1", "help": "Needs stub_status."}]});
        let line = |values: Value| default_address(&pack, values.as_object().unwrap());
        assert!(line(json!({})).is_some_and(|it| it.contains("a:1") && it.contains("stub_status")));
        assert_eq!(line(json!({"address": "b:2"})), None);
    }

    #[test]
    fn a_password_comes_from_a_file_and_never_from_an_argument() {
        let packs = packs();
        let Ok(mysqld) = find(&packs, "mysqld") else { panic!("it is there") };
        let args = MonitorArgs { set: vec!["password=x".into()], ..MonitorArgs::default() };
        assert!(refused(values(mysqld, &args)).contains("--secret-file password=FILE"));
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("password");
        watchkeep_base::atomic_file::write(&file, b" pass word \n", 0o600).unwrap();
        let given = |field: &str| MonitorArgs {
            secret_file: vec![format!("{field}={}", file.display())],
            ..MonitorArgs::default()
        };
        let Ok(secrets_of) = secrets(mysqld, &given("password")) else { panic!("it is refused") };
        assert_eq!(secrets_of[0].1.expose(), " pass word ");
        let Ok(http) = find(&packs, "http") else { panic!("it is there") };
        assert_eq!(
            refused(secrets(http, &given("password"))),
            "`password` is not a password field of this form"
        );
    }

    #[test]
    fn an_address_as_an_argument_is_pointed_to_its_field() {
        let pack = json!({"name": "mysqld", "fields": [{"name": "address", "type": "text"}]});
        let args = MonitorArgs { addresses: vec!["db".into()], ..MonitorArgs::default() };
        assert!(refused(values(&pack, &args)).ends_with("use --set address=…"));
    }
}
