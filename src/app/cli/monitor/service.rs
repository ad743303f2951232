//! Adds and removes the services of a pack, and adds its alerts.

use super::{
    MonitorArgs, central,
    form::{default_address, inherit_project, require, values},
    packs::{localized, warn_of_missing_program},
    passwords::secrets,
};
use crate::{
    Common, api, apply,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use reqwest::Method;
use serde_json::json;
use std::collections::BTreeMap;
use watchkeep_model::{Name, Resource};

pub(super) fn add_service(
    common: &Common,
    args: &MonitorArgs,
    client: &Client,
    pack: &api::PackLine,
    services: &str,
) -> Outcome {
    let name = &pack.name;
    if pack.needs_name && args.name.is_none() {
        return Err(Stop::Usage(format!("give the {name} a name with --name")));
    }
    let mut values = values(pack, args)?;
    if name == "job" {
        // The server decides about a host that is unknown, or hidden from this account.
        inherit_project(&mut values, |path| {
            let host = client::run(client.get(path, &[])).ok()?;
            Some(api::read::<Resource>(&host).ok()?.labels)
        });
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
    let response = client.call(Method::POST, services, &fill)?;
    let exit = apply::print(common, &response, args.dry_run)?;
    warn_of_missing_program(pack);
    if args.dry_run {
        return Ok(exit);
    }
    let api::MonitorOutcome { service, .. } = api::read(&response)?;
    default_address(pack, &values).iter().for_each(|line| output::note(line));
    output::note(&match name == "endpoint" {
        true => "only the alerts were added: a monitor needs an address, such as app:8080".into(),
        false => format!("now monitoring {}", args.name.as_deref().unwrap_or(&service)),
    });
    if name == "job" {
        output::note(&format!("`watchkeep job {service}` shows the address that it has to call"));
    } else if name == "push" {
        output::note(&format!("`watchkeep job {service}` shows its addresses and its token"));
        let status = client::run(client.get(&format!("/api/v1/jobs/{service}/status"), &[]))
            .unwrap_or_default();
        let api::JobStatus { deadline, .. } = api::read(&status)?;
        if !deadline.is_empty() {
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
    let applied = client.call(Method::POST, path, &fill)?;
    let exit = apply::print(common, &applied, args.dry_run)?;
    if exit == Exit::Done && api::read::<api::Applied>(&applied)?.changes.is_empty() {
        output::note(if args.pack.is_some() {
            "no alert of this pack is missing"
        } else {
            "no pack has an outage alert to add"
        });
    }
    Ok(exit)
}

pub(super) fn windows_line(common: &Common, client: &Client) -> Outcome {
    let installer = client::run(client.get("/api/v1/host-installer", &[]))?;
    let line = api::read::<api::HostInstaller>(&installer)?.windows_line;
    match common.output {
        Format::Table => output::line(&line)?,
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
