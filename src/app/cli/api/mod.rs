//! The server's response types, and how commands read them.
//!
//! The client returns the JSON as the node sent it, which `-o json` passes on. Everything else goes through [`read`], so
//! that a renamed field fails the build.

#[cfg(test)]
mod tests;

pub(crate) use watchkeep_api_accounts::responses::*;
pub(crate) use watchkeep_api_alerts::responses::*;
pub(crate) use watchkeep_api_cluster::responses::*;
pub(crate) use watchkeep_api_config::responses::*;
pub(crate) use watchkeep_api_hosts::responses::*;
pub(crate) use watchkeep_api_query::responses::*;
pub(crate) use watchkeep_api_status::responses::*;
pub(crate) use watchkeep_web::{list::Page, observed::Observed, open::Open};
pub(crate) use watchkeep_web_alerts::{
    apply::Applied,
    notified::{NotifiedLine, NotifiedReceiver},
};

use crate::exit::Stop;
use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_path_to_error::{Path, Segment};
use watchkeep_web::lenient;

pub(crate) type Host = Observed<ObservedHost>;

/// A successful response of Prometheus.
#[derive(serde::Deserialize)]
pub(crate) struct Envelope<T> {
    pub(crate) data: T,
}

/// Reads the response of a node of any release.
pub(crate) fn read<T: DeserializeOwned>(json: &Value) -> Result<T, Stop> {
    lenient::read(json).map_err(unreadable)
}

/// The items of a [`Page`].
pub(crate) fn items<T: DeserializeOwned>(page: &Value) -> Result<Vec<T>, Stop> {
    let page: Page<Value> = read(page)?;
    read(&page.items.into())
}

/// The items of a list as they were sent, to join or filter them for `-o json`.
pub(crate) fn sent_items(list: &mut Value) -> Option<&mut Vec<Value>> {
    list.get_mut("items")?.as_array_mut()
}

/// Reads a spec without what only a newer release knows, which its type would refuse. So never send the result back.
pub(crate) fn spec<T: DeserializeOwned>(json: &Value) -> Result<T, Stop> {
    let mut known = json.clone();
    loop {
        match serde_path_to_error::deserialize(&known) {
            Ok(spec) => return Ok(spec),
            Err(error) => {
                remove(&mut known, error.path()).ok_or_else(|| unreadable(error.into_inner()))?;
            }
        }
    }
}

/// Removes the innermost field of a path.
fn remove(json: &mut Value, path: &Path) -> Option<Value> {
    let mut pointer = String::new();
    let mut innermost = None;
    for segment in path {
        if let Segment::Map { key } = segment {
            innermost = Some((pointer.clone(), key));
        }
        pointer += &match segment {
            Segment::Seq { index } => format!("/{index}"),
            named => format!("/{named}"),
        };
    }
    let (parent, field) = innermost?;
    json.pointer_mut(&parent)?.as_object_mut()?.remove(field)
}

fn unreadable(error: serde_json::Error) -> Stop {
    Stop::Failed(anyhow::Error::new(error).context("the node's response cannot be read"))
}

/// A response with only the fields that a test is about.
#[cfg(test)]
pub(crate) fn sample<T: DeserializeOwned>(json: Value) -> T {
    read(&json).unwrap()
}

#[cfg(test)]
pub(crate) fn sample_object(kind: &str, name: &str, spec: Value) -> watchkeep_model::Resource {
    let at = watchkeep_model::UnixMs(0);
    sample(serde_json::json!({"kind": kind, "name": name, "spec": spec, "revision": "1",
        "created": at, "updated": at}))
}
