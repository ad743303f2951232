//! `watchkeep monitor PACK --edit`: shows and changes the form that made a service.

use super::{MonitorArgs, central, form::values, passwords::secrets};
use crate::{
    Common, api, apply,
    client::{self, Client},
    exit::{Exit, Outcome},
    manual,
    output::{self, Format},
    table::cells,
};
use reqwest::Method;
use serde_json::json;
use std::collections::BTreeMap;
use watchkeep_pack::InputValue;

pub(super) fn show(common: &Common, client: &Client, path: &str) -> Outcome {
    let form = client::run(client.get(path, &[]))?;
    match common.output {
        Format::Json => output::json(&form)?,
        Format::Table => {
            output::line(&output::table(&["field", "value"], &rows(&api::read(&form)?)))?
        }
    }
    Ok(Exit::Done)
}

fn rows(form: &api::ServiceForm) -> Vec<Vec<String>> {
    let mut rows = vec![cells!["(name)", form.title]];
    rows.extend(form.values.iter().map(|(field, value)| match value {
        InputValue::One(text) => cells![field, text],
        InputValue::Many(list) => cells![field, list.join(", ")],
    }));
    rows.extend(form.sealed.iter().map(|field| cells![field, "(secret)"]));
    rows.retain(|row| !row[1].is_empty());
    rows
}

pub(super) fn change(
    common: &Common,
    args: &MonitorArgs,
    client: &Client,
    pack: &api::PackLine,
    path: &str,
) -> Outcome {
    let secrets = secrets(pack, args)?;
    let secrets: BTreeMap<&str, &str> =
        secrets.iter().map(|(field, value)| (*field, value.expose().as_str())).collect();
    let body = json!({ "title": args.name, "values": values(pack, args)?, "secrets": secrets });
    central::try_login(args, client, pack, (Method::PATCH, path), &body)?;
    let fill = |request: reqwest::RequestBuilder| {
        let request = request.header("accept-language", manual::locale().as_str());
        request.query(&[("dry_run", args.dry_run)]).json(&body)
    };
    apply::print(common, &client.call(Method::PATCH, path, &fill)?, args.dry_run)
}
