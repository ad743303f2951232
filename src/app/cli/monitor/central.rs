//! `watchkeep monitor PACK --central`: the nodes run the exporter, and try its login first.

use super::{
    MonitorArgs,
    packs::{field, fields},
};
use crate::{api, client::Client, exit::Stop, output};
use anyhow::anyhow;
use clap::Args;
use reqwest::Method;
use serde_json::{Map, Value};
use watchkeep_pack::FieldKind;

#[derive(Debug, Default, Args)]
pub(super) struct CentralArgs {
    /// Run its exporter on the nodes [default: if no host has the address]
    #[arg(long, requires = "pack", conflicts_with_all = ["host", "remove", "add_alerts"])]
    pub(super) central: bool,
    /// Save it without trying the login from the nodes
    #[arg(long, requires = "pack")]
    no_login_test: bool,
}

pub(super) fn fill(pack: &api::PackLine, values: &mut Map<String, Value>) -> Result<(), Stop> {
    if pack.central.is_none() {
        return Err(Stop::Usage(format!("{} does not take --central", pack.name)));
    }
    // The default, and usually the stored address, is loopback: each node would read itself.
    if field(pack, "address").is_some() && !values.contains_key("address") {
        return Err(Stop::Usage(
            "--central needs --set address=…, as the nodes reach the server".to_owned(),
        ));
    }
    values.insert("central".to_owned(), "true".into());
    Ok(())
}

pub(super) fn require_place(pack: &api::PackLine, values: &Map<String, Value>) -> Result<(), Stop> {
    let mut places =
        fields(pack, FieldKind::Hosts).chain(fields(pack, FieldKind::List)).chain(["address"]);
    if pack.central.is_none() || places.any(|it| values.contains_key(it)) {
        return Ok(());
    }
    let name = &pack.name;
    Err(Stop::Usage(format!(
        "{name} needs --host, or --central with --set address=…; see `watchkeep manual {name}`"
    )))
}

/// Fails if a node cannot log in. A dry run has no password to try.
pub(super) fn try_login(
    args: &MonitorArgs,
    client: &Client,
    pack: &api::PackLine,
    (method, path): (Method, &str),
    body: &Value,
) -> Result<(), Stop> {
    let keeps_login = !args.nodes.central
        && [&args.addresses, &args.set, &args.secret_file].iter().all(|it| it.is_empty());
    let is_on_hosts = pack.central.is_none() || !args.host.is_empty();
    if args.dry_run || args.nodes.no_login_test || is_on_hosts || keeps_login {
        return Ok(());
    }
    let mut body = body.clone();
    body["try_login"] = true.into();
    let response = client.call(method, path, &|it| it.query(&[("dry_run", true)]).json(&body))?;
    let logins = api::read::<api::MonitorOutcome>(&response)?.logins.unwrap_or_default();
    logins.iter().for_each(|login| output::note(&line(login)));
    if logins.iter().all(|it| it.finding != api::LoginFinding::Failed) {
        return Ok(());
    }
    if logins.iter().any(|it| rejects_password(&it.detail)) {
        output::note("check the user name and the password, and that the account exists");
    }
    advice(pack, &body["values"]).lines().for_each(output::note);
    Err(anyhow!("nothing was saved; --no-login-test saves it anyway").into())
}

fn line(api::LoginTrial { node, finding, detail }: &api::LoginTrial) -> String {
    use api::LoginFinding::{Failed, Partial, Up};
    match finding.known() {
        Some(Up) => format!("{node} can read the server"),
        Some(Partial) => format!("warning: {node} reaches the server, with an error: {detail}"),
        Some(Failed) => format!("{node} cannot connect or log in: {detail}"),
        _ => format!("warning: {node} has not tried the login: {detail}"),
    }
}

/// Not `Access denied`, which can also mean that the account is for another machine.
fn rejects_password(detail: &str) -> bool {
    let detail = detail.to_lowercase();
    ["wrongpass", "noauth", "authentication failed"].iter().any(|it| detail.contains(it))
}

fn advice(pack: &api::PackLine, values: &Value) -> String {
    let Some(central) = &pack.central else { return String::new() };
    let default_user = field(pack, "user").map_or("", |it| &it.default);
    let user = values["user"].as_str().unwrap_or(default_user);
    let account =
        Some(central.account.as_str()).filter(|it| !user.is_empty() || !it.contains("${user}"));
    let account = account.unwrap_or_default().replace("${user}", user);
    format!("the server must accept the nodes: {}\n{account}", central.addresses.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_password_differs_from_a_refused_node() {
        assert!(rejects_password("WRONGPASS invalid username-password pair"));
        assert!(!rejects_password("Host '192.0.2.1' is not allowed to connect"));
    }
}
