//! `watchkeep monitor PACK --edit`: shows and changes the form that made a service.

use super::{MonitorArgs, central, form::values, passwords::secrets};
use crate::{
    Common, apply,
    client::{self, Client},
    exit::{Exit, Outcome},
    manual,
    output::{self, Format},
};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::BTreeMap;

pub(super) fn show(common: &Common, client: &Client, path: &str) -> Outcome {
    let form = client::run(client.get(path, &[]))?;
    match common.output {
        Format::Json => output::json(&form)?,
        Format::Table => output::line(&output::table(&["field", "value"], &rows(&form)))?,
    }
    Ok(Exit::Done)
}

fn rows(form: &Value) -> Vec<Vec<String>> {
    let text = |value: &Value| match value.as_array() {
        Some(list) => list.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(", "),
        None => value.as_str().unwrap_or_default().to_owned(),
    };
    let values = form["values"].as_object().into_iter().flatten();
    let sealed = form["sealed"].as_array().into_iter().flatten();
    let rows = std::iter::once(vec!["(name)".to_owned(), text(&form["title"])])
        .chain(values.map(|(field, value)| vec![field.clone(), text(value)]))
        .chain(sealed.map(|field| vec![text(field), "(secret)".to_owned()]));
    rows.filter(|row| !row[1].is_empty()).collect()
}

pub(super) fn change(
    common: &Common,
    args: &MonitorArgs,
    client: &Client,
    pack: &Value,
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
    let applied: Value =
        client::run(async { Ok(client.send(Method::PATCH, path, fill).await?.json().await?) })?;
    apply::print(common, &applied, args.dry_run)?;
    Ok(if applied["errors"][0].is_null() { Exit::Done } else { Exit::Problems })
}
