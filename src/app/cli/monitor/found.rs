//! `watchkeep monitor found`: accepts all offers of a host. One that fails does not hold up the others.

use super::{
    form::pair,
    packs::{self, PACKS, field, fields, find},
    passwords::{prompt, read_secret},
};
use crate::{
    Common, account, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use anyhow::anyhow;
use clap::Args;
use reqwest::Method;
use serde_json::{Value, json};
use std::{collections::BTreeMap, io::IsTerminal as _};
use watchkeep_base::redact::Secret;
use watchkeep_pack::FieldKind;

const PASSWORD: &str = "password";

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep monitor found --host app-1
      all that `watchkeep host list` shows as not monitored; asks for passwords")]
pub(super) struct FoundArgs {
    /// The host that they run on
    #[arg(long, value_name = "HOST")]
    host: String,
    /// File with the password of a service, named by its container or else its pack
    #[arg(long, value_name = "SERVICE=FILE")]
    secret_file: Vec<String>,
}

pub(super) fn run(
    common: &Common,
    args: &FoundArgs,
    client: &Client,
    packs: &[api::PackLine],
) -> Outcome {
    let host =
        client::run(client.get(&format!("/api/v1/hosts/{}", encode_segment(&args.host)), &[]))?;
    let host: api::Host = api::read(&host)?;
    let files: BTreeMap<&str, &str> =
        args.secret_file.iter().map(|it| pair(it)).collect::<Result<_, _>>()?;
    let offers = offers(&host);
    for unused in files.keys().filter(|it| !offers.iter().any(|offer| name(offer) == **it)) {
        output::note(&format!(
            "warning: `{unused}` is not among the services that are left to monitor"
        ));
    }
    let mut added = Vec::new();
    for offer in &offers {
        let pack = find(packs, &offer.pack)?;
        let password = password(pack, name(offer), files.get(name(offer)).copied());
        match password.and_then(|it| add(client, pack, &form(pack, &host, offer, it))) {
            Ok(response) => added.push(response),
            Err(Stop::Usage(reason)) => output::note(&format!("{}: {reason}", name(offer))),
            Err(Stop::Failed(error)) => output::note(&format!("{}: {error:#}", name(offer))),
        }
    }
    let failed = offers.len() - added.len();
    if common.output == Format::Json {
        output::json(&Value::from(added))?;
    }
    if failed > 0 {
        return Err(anyhow!("{failed} of {} are not monitored yet", offers.len()).into());
    }
    Ok(Exit::Done)
}

/// Without applications, which are added by their labels unless a user has removed them.
fn offers(host: &api::Host) -> Vec<&api::FoundService> {
    let found = host.observed.iter().flat_map(|it| &it.found);
    let mut offers: Vec<_> = found.filter(|it| it.pack != "application").collect();
    if host.observed.as_ref().is_some_and(|it| it.containers_need_permission) {
        output::note(
            "to find services in containers, run `watchkeep agent allow-containers` there",
        );
        offers.retain(|it| it.pack != "containers");
    }
    if offers.is_empty() {
        output::note("the host has reported nothing more to monitor");
    }
    offers
}

fn name(offer: &api::FoundService) -> &str {
    offer.container.as_ref().unwrap_or(&offer.pack)
}

fn password(
    pack: &api::PackLine,
    name: &str,
    file: Option<&str>,
) -> Result<Option<Secret<String>>, Stop> {
    let Some(field) = field(pack, PASSWORD) else { return Ok(None) };
    match file {
        Some(file) => read_secret(file).map(Some),
        None if std::io::stdin().is_terminal() => {
            let user = packs::field(pack, "user").map(|it| &it.default).filter(|it| !it.is_empty());
            let login = user.map_or_else(|| name.to_owned(), |user| format!("{user}@{name}"));
            account::ask_password(&format!("{login}: {}", prompt(pack, PASSWORD))).map(Some)
        }
        None if field.optional => Ok(None),
        None => Err(Stop::Usage(format!("needs a password: --secret-file {name}=FILE"))),
    }
}

fn form(
    pack: &api::PackLine,
    host: &api::Host,
    offer: &api::FoundService,
    password: Option<Secret<String>>,
) -> Value {
    let mut form = json!({"values": offer.values, "secrets": {}});
    if let Some(hosts) = fields(pack, FieldKind::Hosts).next() {
        form["values"][hosts] = json!([host.object.name]);
    } else if let Some((field, project)) =
        fields(pack, FieldKind::Project).next().zip(host.object.labels.get("project"))
    {
        form["values"][field] = json!(project);
    }
    if let Some(password) = password {
        form["secrets"][PASSWORD] = json!(password.expose());
    }
    form
}

fn add(client: &Client, pack: &api::PackLine, form: &Value) -> Result<Value, Stop> {
    let path = format!("{PACKS}/{}/services", pack.name);
    let response = client.call(Method::POST, &path, &|it| packs::localized(it).json(form))?;
    let api::MonitorOutcome { service, .. } = api::read(&response)?;
    let address = form["values"]["address"].as_str().map(|it| format!(" at {it}"));
    output::note(&format!("now monitoring {service}{}", address.unwrap_or_default()));
    packs::warn_of_missing_program(pack);
    Ok(response)
}
