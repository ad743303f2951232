//! `watchkeep monitor PACK --central`: the nodes run the exporter, and try its login first.

use super::{
    MonitorArgs,
    packs::{field, fields},
};
use crate::{
    client::{self, Client},
    exit::Stop,
    output,
};
use anyhow::anyhow;
use clap::Args;
use reqwest::Method;
use serde_json::{Map, Value};

#[derive(Debug, Default, Args)]
pub(super) struct CentralArgs {
    /// Run its exporter on the nodes [default: if no host has the address]
    #[arg(long, requires = "pack", conflicts_with_all = ["host", "remove", "add_alerts"])]
    pub(super) central: bool,
    /// Save it without trying the login from the nodes
    #[arg(long, requires = "pack")]
    no_login_test: bool,
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub(super) fn fill(pack: &Value, values: &mut Map<String, Value>) -> Result<(), Stop> {
    if pack["central"].is_null() {
        return Err(Stop::Usage(format!("{} does not take --central", text(&pack["name"]))));
    }
    // The default, and usually the stored address, is loopback: each node would read itself.
    if !field(pack, "address").is_null() && !values.contains_key("address") {
        return Err(Stop::Usage(
            "--central needs --set address=…, as the nodes reach the server".to_owned(),
        ));
    }
    values.insert("central".to_owned(), "true".into());
    Ok(())
}

pub(super) fn require_place(pack: &Value, values: &Map<String, Value>) -> Result<(), Stop> {
    let mut places = fields(pack, "hosts").chain(fields(pack, "list")).chain(["address"]);
    if pack["central"].is_null() || places.any(|it| values.contains_key(it)) {
        return Ok(());
    }
    let name = text(&pack["name"]);
    Err(Stop::Usage(format!(
        "{name} needs --host, or --central with --set address=…; see `watchkeep manual {name}`"
    )))
}

/// Fails if a node cannot log in. A dry run has no password to try.
pub(super) fn try_login(
    args: &MonitorArgs,
    client: &Client,
    pack: &Value,
    (method, path): (Method, &str),
    body: &Value,
) -> Result<(), Stop> {
    let keeps_login = !args.nodes.central
        && [&args.addresses, &args.set, &args.secret_file].iter().all(|it| it.is_empty());
    let is_on_hosts = pack["central"].is_null() || !args.host.is_empty();
    if args.dry_run || args.nodes.no_login_test || is_on_hosts || keeps_login {
        return Ok(());
    }
    let mut body = body.clone();
    body["try_login"] = true.into();
    let with_body =
        |request: reqwest::RequestBuilder| request.query(&[("dry_run", true)]).json(&body);
    let response: Value =
        client::run(async { Ok(client.send(method, path, with_body).await?.json().await?) })?;
    let logins = || response["logins"].as_array().into_iter().flatten();
    logins().for_each(|login| output::note(&line(login)));
    if logins().all(|it| it["finding"] != "failed") {
        return Ok(());
    }
    if logins().any(|it| rejects_password(text(&it["detail"]))) {
        output::note("check the user name and the password");
    } else {
        advice(pack, &body["values"]).lines().for_each(output::note);
    }
    Err(anyhow!("nothing was saved; --no-login-test saves it anyway").into())
}

fn line(login: &Value) -> String {
    let (node, detail) = (text(&login["node"]), text(&login["detail"]));
    match text(&login["finding"]) {
        "up" => format!("{node} can read the server"),
        "partial" => format!("warning: {node} reaches the server, with an error: {detail}"),
        "failed" => format!("{node} cannot connect or log in: {detail}"),
        _ => format!("warning: {node} has not tried the login: {detail}"),
    }
}

/// Not `Access denied`, which can also mean that the account is for another machine.
fn rejects_password(detail: &str) -> bool {
    let detail = detail.to_lowercase();
    ["wrongpass", "noauth", "authentication failed"].iter().any(|it| detail.contains(it))
}

fn advice(pack: &Value, values: &Value) -> String {
    let nodes: Vec<&str> =
        pack["central"]["addresses"].as_array().into_iter().flatten().map(text).collect();
    let user = text(values.get("user").unwrap_or_else(|| &field(pack, "user")["default"]));
    let account = Some(text(&pack["central"]["account"]))
        .filter(|it| !user.is_empty() || !it.contains("${user}"));
    let account = account.unwrap_or_default().replace("${user}", user);
    format!("the server must accept the nodes: {}\n{account}", nodes.join(", "))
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
