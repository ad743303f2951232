//! Adds and removes the services of a pack, and adds its alerts.

use super::{
    MonitorArgs, central,
    form::{default_address, inherit_project, require, values},
    packs::{localized, warn_of_missing_program},
    passwords::secrets,
};
use crate::{
    Common, apply,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use watchkeep_model::Name;

pub(super) fn add_service(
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

pub(super) fn add_alerts(
    common: &Common,
    args: &MonitorArgs,
    client: &Client,
    path: &str,
) -> Outcome {
    let fill =
        |request: reqwest::RequestBuilder| localized(request).query(&[("dry_run", args.dry_run)]);
    let applied: Value =
        client::run(async { Ok(client.send(Method::POST, path, fill).await?.json().await?) })?;
    apply::print(common, &applied, args.dry_run)?;
    if applied["changes"].as_array().is_some_and(Vec::is_empty) && applied["errors"][0].is_null() {
        output::note(if args.pack.is_some() {
            "no alert of this pack is missing"
        } else {
            "no pack has an outage alert to add"
        });
    }
    let has_errors = applied["errors"].as_array().is_some_and(|errors| !errors.is_empty());
    Ok(if has_errors { Exit::Problems } else { Exit::Done })
}

pub(super) fn windows_line(common: &Common, client: &Client) -> Outcome {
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
pub(super) fn remove_service(
    common: &Common,
    args: &MonitorArgs,
    client: &Client,
    path: &str,
) -> Outcome {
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
