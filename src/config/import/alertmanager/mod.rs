//! An `alertmanager.yml` → routes, policies, receivers with channels, time intervals and
//! inhibitions.
//!
//! The file is validated as Alertmanager 0.33 validates it. The route tree keeps its meaning: a child of
//! the root becomes a route, or a policy if it has children. Deeper routes become lines of that policy,
//! with the matchers of all their ancestors. A branch that cannot be expressed exactly is left out and
//! reported, never approximated. In a set-up that is confined, each of these has its projects as a matcher, and the
//! root becomes a last policy, since the default receiver is that of all projects.

mod channels;
mod inhibitions;
mod intervals;
mod login;
mod matchers;
mod names;
mod probe;
mod reader;
mod receivers;
mod routes;
mod running;
mod samples;
mod services;
mod tree;

#[cfg(test)]
mod tests;

use super::{
    RoutingImport,
    passwords::{Credential, CredentialFiles},
    set_up::SetUp,
};
pub use probe::RouteProbe;
use reader::Reader;
pub(crate) use receivers::FileChannel;
pub use running::{RunningChannel, RunningRouting};
pub(crate) use samples::SampleRoute;
use serde_json::{Map, Value};
pub(crate) use services::{has_chat_templates, has_mention};
use tree::Tree;
use watchkeep_admission::document;
use watchkeep_model::{Kind, cluster::DeclaredState};

const FIELDS: [&str; 9] = [
    "global",
    "templates",
    "route",
    "inhibit_rules",
    "receivers",
    "mute_time_intervals",
    "time_intervals",
    "tracing",
    "event_recorder",
];

/// Reads an `alertmanager.yml`. The settings in `state` are kept, except for those of the root route.
pub(super) fn alertmanager(
    text: &str,
    set_up: &SetUp,
    files: &CredentialFiles,
    state: &DeclaredState,
) -> RoutingImport {
    let (mut value, places) = match document::parse_one(text) {
        Ok(parsed) => parsed,
        Err(error) => return RoutingImport { errors: vec![error], ..RoutingImport::default() },
    };
    insert_files(&mut value, files);
    let mut reader = Reader::new(places, set_up, state);
    let empty = Map::new();
    let fields = value.as_object().unwrap_or(&empty);
    reader.known_fields("", fields, &FIELDS);
    note_ignored_settings(&mut reader, fields);
    let mut intervals = intervals::read(&mut reader, fields);
    let global = channels::global(&mut reader, fields.get("global"));
    let receivers = receivers::read(&mut reader, fields.get("receivers"), &global);
    let inhibitions = inhibitions::read(&mut reader, fields.get("inhibit_rules"));
    let mut probe = None;
    let mut puts = Vec::new();
    let tree = Tree::read(&mut reader, fields.get("route"), &receivers, &intervals);
    if let Some(mut tree) = tree
        && reader.errors.is_empty()
    {
        probe = RouteProbe::new(text, &reader, &tree, &receivers, &intervals);
        tree.rename_labels(set_up);
        let routes = routes::convert(&mut reader, &tree, &receivers, &mut intervals, state);
        puts.extend(intervals.into_puts());
        puts.extend(receivers.into_puts());
        puts.extend(routes);
        puts.extend(inhibitions);
        // Objects of one kind keep the order of the file.
        puts.sort_by_key(|put| kind_order(put.declared.kind));
    }
    let Reader { errors, left_out, to_do, values, .. } = reader;
    RoutingImport { puts, values, to_do, errors, left_out, probe }
}

/// Replaces each `FIELD_file` by `FIELD`, if the import has that file. A webhook's URL would not be kept secret.
fn insert_files(value: &mut Value, files: &CredentialFiles) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|it| insert_files(it, files)),
        Value::Object(fields) => {
            for (key, mut value) in std::mem::take(fields) {
                let field = key
                    .strip_suffix("_file")
                    .filter(|it| !["url", "ca", "cert", "key"].contains(it));
                match field
                    .zip(value.as_str().and_then(|path| files.resolve(&key, path.to_owned())))
                {
                    Some((field, Credential::Value(secret))) => {
                        fields.insert(field.to_owned(), secret.expose().as_str().into())
                    }
                    _ => {
                        insert_files(&mut value, files);
                        fields.insert(key, value)
                    }
                };
            }
        }
        _ => {}
    }
}

/// Settings that have no counterpart, and do not change who is notified.
fn note_ignored_settings(reader: &mut Reader, fields: &Map<String, Value>) {
    if !reader.texts("templates", fields.get("templates")).is_empty() {
        reader.note(
            "templates",
            "not imported: Watchkeep writes its own text, without their mentions",
        );
    }
    if let Some(tracing) = reader.map("tracing", fields.get("tracing")) {
        if tracing.get("endpoint").is_none_or(Value::is_null) {
            reader.bad("tracing", "tracing endpoint must be set");
        }
        reader.note("tracing", "Alertmanager's own tracing is not set up");
    }
    if fields.get("event_recorder").is_some_and(|it| !it.is_null()) {
        reader.note("event_recorder", "Alertmanager's own record of events is not set up");
    }
}

/// Sort key by which objects come before those that refer to them.
const fn kind_order(kind: Kind) -> u8 {
    match kind {
        Kind::Secret => 0,
        Kind::TimeInterval => 1,
        Kind::Channel => 2,
        Kind::Receiver => 3,
        Kind::Settings => 5,
        _ => 4,
    }
}
