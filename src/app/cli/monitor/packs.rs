//! Fetches the list of packs, and finds services and fields in it.

use crate::{
    client::{self, Client},
    exit::Stop,
    manual, output,
};
use reqwest::Method;
use serde_json::Value;

pub(super) const PACKS: &str = "/api/v1/packs";

pub(super) fn localized(request: reqwest::RequestBuilder) -> reqwest::RequestBuilder {
    request.header("accept-language", manual::locale().as_str())
}

pub(super) fn fetch(client: &Client) -> Result<Value, Stop> {
    client::run(async { Ok(client.send(Method::GET, PACKS, localized).await?.json().await?) })
}

pub(super) fn table(packs: &Value) -> String {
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

pub(super) fn find<'p>(packs: &'p Value, name: &str) -> Result<&'p Value, Stop> {
    let all = || packs.as_array().into_iter().flatten();
    all().find(|pack| pack["name"] == name).ok_or_else(|| {
        let names: Vec<&str> = all().filter_map(|pack| pack["name"].as_str()).collect();
        Stop::Usage(format!("`{name}` is not one of {}", names.join(", ")))
    })
}

/// An id that the list does not have goes to the server as it is.
pub(super) fn service_id<'a>(pack: &'a Value, name: &'a str) -> Result<&'a str, Stop> {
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
pub(super) fn fields<'p>(pack: &'p Value, of_type: &str) -> impl Iterator<Item = &'p str> {
    let fields = pack["fields"].as_array().into_iter().flatten();
    fields.filter(move |field| field["type"] == of_type).filter_map(|field| field["name"].as_str())
}

pub(super) fn field<'p>(pack: &'p Value, name: &str) -> &'p Value {
    let mut fields = pack["fields"].as_array().into_iter().flatten();
    fields.find(|field| field["name"] == name).unwrap_or(&Value::Null)
}

pub(super) fn warn_of_missing_program(pack: &Value) {
    if pack["program_missing"] == true {
        let program = pack["program"].as_str().unwrap_or_default();
        output::note(&format!(
            "warning: the cluster does not have {program} yet: add a bundle that has it with `watchkeep \
             bundle import FILE`"
        ));
    }
}
