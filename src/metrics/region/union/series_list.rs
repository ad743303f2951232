//! Carries warnings through Thanos' `/api/v1/series`. Thanos collects the warnings of that path before it has read any
//! source, and so returns none. Each therefore travels as a series, and is taken out of the response again. Pure.

use super::messages::{Item, Label, Series};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use watchkeep_model::label::Labels;

/// The only label of such a series; all others have `region`. It sorts before `__name__`, so that `limit` spares it.
const MARK: &str = "__missing__";

#[derive(Serialize, Deserialize)]
struct SeriesList<'a> {
    status: &'a str,
    #[serde(borrow)]
    data: Vec<&'a RawValue>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
}

pub(super) fn warning_as_series(item: Item) -> Item {
    let Item::Warning(text) = item else { return item };
    let label = Label { name: MARK.into(), value: text.into() };
    Item::Series(Series { labels: vec![label], chunks: Vec::new() })
}

/// A response of `/api/v1/series` with its warnings in their place.
pub fn restore_warnings(body: Bytes) -> Bytes {
    restored(&body).map_or(body, Bytes::from)
}

fn restored(body: &[u8]) -> Option<Vec<u8>> {
    let text = str::from_utf8(body).ok().filter(|it| it.contains(MARK))?;
    let mut list: SeriesList<'_> = serde_json::from_str(text).ok()?;
    for series in std::mem::take(&mut list.data) {
        match warning_in(series.get()) {
            Some(warning) => list.warnings.push(warning),
            None => list.data.push(series),
        }
    }
    serde_json::to_vec(&list).ok()
}

fn warning_in(series: &str) -> Option<String> {
    if !series.contains(MARK) {
        return None;
    }
    let mut labels: Labels = serde_json::from_str(series).ok()?;
    labels.remove(MARK).filter(|_| labels.is_empty())
}
