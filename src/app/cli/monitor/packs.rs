//! Fetches the list of packs, and finds services and fields in it.

use crate::{
    api,
    client::Client,
    exit::Stop,
    manual,
    output::{self, text_or},
    table::cells,
};
use reqwest::Method;
use serde_json::Value;
use watchkeep_pack::FieldKind;

pub(super) const PACKS: &str = "/api/v1/packs";

pub(super) fn localized(request: reqwest::RequestBuilder) -> reqwest::RequestBuilder {
    request.header("accept-language", manual::locale().as_str())
}

pub(super) fn fetch(client: &Client) -> Result<Value, Stop> {
    client.call(Method::GET, PACKS, &localized)
}

pub(super) fn table(packs: &[api::PackLine]) -> String {
    output::table_of(&["name", "monitors", "monitored"], packs, &|pack| {
        let services: Vec<_> =
            pack.services.iter().map(|it| text_or(&it.title, &it.name)).collect();
        cells![pack.name, pack.title, services.join(", ")]
    })
}

pub(super) fn find<'p>(packs: &'p [api::PackLine], name: &str) -> Result<&'p api::PackLine, Stop> {
    packs.iter().find(|pack| pack.name == name).ok_or_else(|| {
        let names: Vec<&str> = packs.iter().map(|pack| pack.name.as_str()).collect();
        Stop::Usage(format!("`{name}` is not one of {}", names.join(", ")))
    })
}

/// An id that the list does not have goes to the server as it is.
pub(super) fn service_id<'a>(
    services: &'a [api::PackService],
    name: &'a str,
) -> Result<&'a str, Stop> {
    let titled = services.iter().filter(|it| it.title == name).map(|it| it.name.as_str());
    match titled.collect::<Vec<_>>()[..] {
        _ if services.iter().any(|it| it.name == name) => Ok(name),
        [] => Ok(name),
        [id] => Ok(id),
        ref ids => Err(Stop::Usage(format!(
            "several are called `{name}`; use one of their ids: {}",
            ids.join(", ")
        ))),
    }
}

/// Names of the fields that take something of a type.
pub(super) fn fields(pack: &api::PackLine, kind: FieldKind) -> impl Iterator<Item = &str> {
    pack.fields.iter().filter(move |it| it.kind.known() == Some(kind)).map(|it| it.name.as_str())
}

pub(super) fn field<'p>(pack: &'p api::PackLine, name: &str) -> Option<&'p api::PackField> {
    pack.fields.iter().find(|field| field.name == name)
}

pub(super) fn warn_of_missing_program(pack: &api::PackLine) {
    if pack.program_missing {
        let program = pack.program.as_deref().unwrap_or_default();
        output::note(&format!(
            "warning: the cluster does not have {program} yet: add a bundle that has it with `watchkeep \
             bundle import FILE`"
        ));
    }
}
