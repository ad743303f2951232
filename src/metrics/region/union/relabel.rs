//! The label `region`: set in results, and taken out of requests. Pure.
//!
//! A series' own `region` becomes `exported_region`, as in a scrape, and that one gets a further prefix. So series that
//! differ stay different, and every matcher can be translated back.

use super::messages::{Call, Item, Label, Method, NAME};
use bytes::Bytes;
use watchkeep_model::matcher::{Matcher, Op};

pub const LABEL: &str = "region";
const PREFIX: &str = "exported_";

/// The name in the centre of a region's own label, if it is another.
#[must_use]
pub fn exported(name: &str) -> Option<String> {
    (name.trim_start_matches(PREFIX) == LABEL).then(|| format!("{PREFIX}{name}"))
}

fn in_centre(name: Bytes) -> Bytes {
    let renamed = str::from_utf8(&name).ok().and_then(exported);
    renamed.map_or(name, Bytes::from)
}

fn in_region(name: &str) -> String {
    name.strip_prefix(PREFIX).filter(|rest| exported(rest).is_some()).unwrap_or(name).to_owned()
}

/// The call as each selected cluster gets it.
pub(super) fn request(call: &Call) -> Call {
    let mut call = call.clone();
    // A cluster is a value of `region` if it has any matching series.
    call.label = if call.label == LABEL { NAME.to_owned() } else { in_region(&call.label) };
    let matchers = &mut call.selection.matchers;
    let n_before = matchers.len();
    matchers.retain(|it| it.name != LABEL);
    for matcher in matchers.iter_mut() {
        matcher.name = in_region(&matcher.name);
    }
    // Prometheus refuses a selector that only matches empty values.
    if matchers.len() < n_before && matchers.iter().all(|it| it.matches("")) {
        matchers.push(Matcher::new(NAME, Op::NotEqual, "").into());
    }
    call
}

/// An item of `region` as the result of the centre's `call`.
pub(super) fn result(call: &Call, region: &str, item: Item) -> Item {
    let value = Bytes::copy_from_slice(region.as_bytes());
    match item {
        Item::Series(mut series) => {
            for label in &mut series.labels {
                label.name = in_centre(std::mem::take(&mut label.name));
            }
            series.labels.push(Label { name: LABEL.into(), value });
            series.labels.sort_by(|a, b| a.name.cmp(&b.name));
            Item::Series(series)
        }
        Item::Text(name) if call.method == Method::LabelNames => Item::Text(in_centre(name)),
        Item::Text(_) if call.label == LABEL => Item::Text(value),
        Item::Warning(text) => Item::Warning(format!("region {region}: {text}")),
        other => other,
    }
}
