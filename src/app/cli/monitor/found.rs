//! `watchkeep monitor found`: accepts all offers of a host. One that fails does not hold up the others.

use super::{
    form::pair,
    packs::{self, PACKS, field, fields, find},
    passwords::{prompt, read_secret},
};
use crate::{
    Common, account,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    manual,
    output::{self, Format},
};
use anyhow::anyhow;
use clap::Args;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use std::{collections::BTreeMap, io::IsTerminal as _};
use watchkeep_base::redact::Secret;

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

pub(super) fn run(common: &Common, args: &FoundArgs, client: &Client, packs: &Value) -> Outcome {
    let host =
        client::run(client.get(&format!("/api/v1/hosts/{}", encode_segment(&args.host)), &[]))?;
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
        let pack = find(packs, offer["pack"].as_str().unwrap_or_default())?;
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
fn offers(host: &Value) -> Vec<&Value> {
    let found = host["observed"]["found"].as_array().into_iter().flatten();
    let mut offers: Vec<&Value> = found.filter(|it| it["pack"] != "application").collect();
    if host["observed"]["containers_need_permission"] == true {
        output::note(
            "to find services in containers, run `watchkeep agent allow-containers` there",
        );
        offers.retain(|it| it["pack"] != "containers");
    }
    if offers.is_empty() {
        output::note("the host has reported nothing more to monitor");
    }
    offers
}

fn name(offer: &Value) -> &str {
    offer["container"].as_str().or(offer["pack"].as_str()).unwrap_or_default()
}

fn password(pack: &Value, name: &str, file: Option<&str>) -> Result<Option<Secret<String>>, Stop> {
    let field = field(pack, PASSWORD);
    match file {
        _ if field.is_null() => Ok(None),
        Some(file) => read_secret(file).map(Some),
        None if std::io::stdin().is_terminal() => {
            let user = packs::field(pack, "user")["default"].as_str().filter(|it| !it.is_empty());
            let login = user.map_or_else(|| name.to_owned(), |user| format!("{user}@{name}"));
            account::ask_password(&format!("{login}: {}", prompt(pack, PASSWORD))).map(Some)
        }
        None if field["optional"] == true => Ok(None),
        None => Err(Stop::Usage(format!("needs a password: --secret-file {name}=FILE"))),
    }
}

fn form(pack: &Value, host: &Value, offer: &Value, password: Option<Secret<String>>) -> Value {
    let mut form = json!({"values": offer["values"], "secrets": {}});
    if let Some(hosts) = fields(pack, "hosts").next() {
        form["values"][hosts] = json!([host["name"]]);
    } else if let Some((field, project)) =
        fields(pack, "project").next().zip(host["labels"]["project"].as_str())
    {
        form["values"][field] = json!(project);
    }
    if let Some(password) = password {
        form["secrets"][PASSWORD] = json!(password.expose());
    }
    form
}

fn add(client: &Client, pack: &Value, form: &Value) -> Result<Value, Stop> {
    let path = format!("{PACKS}/{}/services", pack["name"].as_str().unwrap_or_default());
    let fill = |request: RequestBuilder| {
        request.header("accept-language", manual::locale().as_str()).json(form)
    };
    let response: Value =
        client::run(async { Ok(client.send(Method::POST, &path, fill).await?.json().await?) })?;
    let service = response["service"].as_str().unwrap_or_default();
    let address = form["values"]["address"].as_str().map(|it| format!(" at {it}"));
    output::note(&format!("now monitoring {service}{}", address.unwrap_or_default()));
    packs::warn_of_missing_program(pack);
    Ok(response)
}
