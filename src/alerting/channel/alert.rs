//! An alert as the notifier stores it: normalised, limited in size, and flagged where the input was unusual.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_model::{
    UnixMs,
    label::{CRITICAL_SEVERITIES, Labels},
};

pub use watchkeep_model::fingerprint::{Fingerprint, NoFingerprint};

/// Alertmanager's two states of a notified alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// The condition holds.
    Firing,
    /// The condition no longer holds.
    Resolved,
}

/// The severity of an alert, from its label `severity`. The worst sorts first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Severity {
    /// Needs action now.
    Critical,
    /// Also the default for a missing or unknown label.
    Warning,
    /// Good to know.
    Info,
}

impl Severity {
    /// The severity of an alert with these labels.
    #[must_use]
    pub fn of(labels: &Labels) -> Self {
        match labels.get("severity").map(String::as_str) {
            Some(value) if CRITICAL_SEVERITIES.contains(&value) => Self::Critical,
            Some("info" | "none" | "notice" | "debug") => Self::Info,
            _ => Self::Warning,
        }
    }
}

/// One alert of a webhook. At most [`MAX_ALERT_BYTES`] as JSON text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alert {
    /// Computed from the complete label set, even if labels were truncated.
    pub fingerprint: Fingerprint,
    /// As reported by the sender.
    pub status: Status,
    pub labels: Labels,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub annotations: BTreeMap<String, String>,
    /// Never later than the time it was received.
    pub starts_at: UnixMs,
    /// `None` while firing; never later than the time it was received.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<UnixMs>,
    /// Link to the expression; may be empty.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub generator_url: String,
    /// Something was cut to fit.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
    /// What was unusual in the input: `labels`, `starts_at`, `clock_skew`, …
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub flags: Vec<String>,
}

impl Alert {
    /// A label's value, or the empty text.
    #[must_use]
    pub fn label(&self, name: &str) -> &str {
        self.labels.get(name).map_or("", String::as_str)
    }
}

/// Largest size of labels, annotations and generator URL together, as JSON text.
pub const MAX_ALERT_BYTES: usize = 64 * 1024;

/// Below this a single value is not cut any further; whole ones are dropped instead.
const MIN_VALUE_BYTES: usize = 256;

/// Marks a cut text.
const ELLIPSIS: &str = "…";

/// Cuts the longest annotations, then the longest labels, until the alert fits. Sets `truncated` if it cut any.
pub fn fit(alert: &mut Alert) {
    if json_len(&alert.generator_url) > MAX_ALERT_BYTES / 16 {
        cut(&mut alert.generator_url, MAX_ALERT_BYTES / 16);
        alert.truncated = true;
    }
    let map_len = |map: &BTreeMap<String, String>| {
        map.iter().map(|(name, value)| json_len(name) + json_len(value) + 6).sum::<usize>()
    };
    let total = |alert: &Alert| {
        map_len(&alert.labels) + map_len(&alert.annotations) + json_len(&alert.generator_url)
    };
    let mut excess = total(alert).saturating_sub(MAX_ALERT_BYTES);
    while excess > 0 {
        alert.truncated = true;
        if !(shrink(&mut alert.annotations, excess) || shrink(&mut alert.labels, excess)) {
            break;
        }
        excess = total(alert).saturating_sub(MAX_ALERT_BYTES);
    }
}

/// Makes `map` smaller by up to `excess` bytes; false when there is nothing left to take.
fn shrink(map: &mut BTreeMap<String, String>, excess: usize) -> bool {
    let longest = map.iter().map(|(name, value)| (json_len(value), name.clone())).max();
    let Some((length, name)) = longest else { return false };
    if let Some(value) = map.get_mut(&name)
        && length > MIN_VALUE_BYTES
    {
        cut(value, length.saturating_sub(excess).max(MIN_VALUE_BYTES));
        return true;
    }
    let mut freed = 0;
    while freed < excess
        && let Some((name, value)) = map.pop_last()
    {
        freed += json_len(&name) + json_len(&value) + 6;
    }
    true
}

/// Cuts `text` to at most `limit` bytes of JSON text, marker included, between characters.
pub fn cut(text: &mut String, limit: usize) {
    if json_len(text) <= limit {
        return;
    }
    let room = limit.saturating_sub(ELLIPSIS.len());
    let mut used = 0;
    let end = text
        .char_indices()
        .find(|(_, c)| {
            used += json_len_of(*c);
            used > room
        })
        .map_or(text.len(), |(at, _)| at);
    text.truncate(end);
    text.push_str(ELLIPSIS);
}

fn json_len(text: &str) -> usize {
    text.chars().map(json_len_of).sum()
}

fn json_len_of(c: char) -> usize {
    match c {
        '"' | '\\' | '\n' | '\r' | '\t' | '\u{8}' | '\u{c}' => 2,
        '\0'..='\u{1f}' => 6,
        _ => c.len_utf8(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn alert(annotation: String) -> Alert {
        Alert {
            fingerprint: Fingerprint(1),
            status: Status::Firing,
            labels: Labels::from([("alertname".into(), "A".into())]),
            annotations: BTreeMap::from([
                ("description".into(), annotation),
                ("summary".into(), "short".into()),
            ]),
            starts_at: UnixMs(1),
            ends_at: None,
            generator_url: String::new(),
            truncated: false,
            flags: Vec::new(),
        }
    }

    #[test]
    fn long_annotation_is_cut_and_marked_and_the_short_one_stays() {
        let mut long = alert("警".repeat(60_000));
        fit(&mut long);
        assert!(long.truncated);
        assert!(long.annotations["description"].ends_with(ELLIPSIS));
        assert_eq!(long.annotations["summary"], "short");
        assert!(serde_json::to_vec(&long).unwrap().len() < MAX_ALERT_BYTES + 512);
        let mut control = alert("\0".repeat(60_000));
        fit(&mut control);
        assert!(serde_json::to_vec(&control).unwrap().len() < MAX_ALERT_BYTES + 512);
    }

    #[test]
    fn thousands_of_small_labels_and_one_huge_label_fit_as_well() {
        let mut many = alert(String::new());
        many.labels = (0..5_000).map(|n| (format!("l{n:05}"), "v".repeat(40))).collect();
        fit(&mut many);
        assert!(many.truncated && serde_json::to_vec(&many).unwrap().len() < 66_000);
        let mut huge = alert(String::new());
        huge.labels.insert("x".into(), "y".repeat(100_000));
        fit(&mut huge);
        assert!(huge.truncated && huge.labels["x"].ends_with(ELLIPSIS));
        assert_eq!(huge.labels["alertname"], "A");
    }

    #[test]
    fn cutting_keeps_characters_whole() {
        for (text, limit, expected) in
            [("aaaaa😀😀😀", 12, "aaaaa😀…"), ("告警中", 8, "告…"), ("short", 5, "short")]
        {
            let mut text = text.to_owned();
            cut(&mut text, limit);
            assert_eq!(text, expected);
        }
    }
}
