//! Detects the format of a text from its content, not from its file name.

use super::targets::may_be_inventory;
use std::net::Ipv6Addr;
use watchkeep_admission::{
    code::Code,
    document::raw::{self, Raw, RawValue},
    field_error::FieldError,
};

/// Keys that show that a text is meant as YAML, even if it does not parse.
const STRUCTURED: [&str; 24] = [
    "alert",
    "alerting",
    "annotations",
    "apiVersion",
    "dashboard",
    "expr",
    "global",
    "groups",
    "inhibit_rules",
    "job_name",
    "kind",
    "labels",
    "panels",
    "receivers",
    "record",
    "route",
    "rule_files",
    "rules",
    "scrape_config_files",
    "scrape_configs",
    "spec",
    "static_configs",
    "targets",
    "templating",
];

/// The format of a text.
pub(super) enum Content {
    /// A list of hosts, or an unknown format.
    Plain,
    /// YAML or JSON, one value a document.
    Values(Vec<Raw>),
    /// Meant as YAML or JSON, but it does not parse.
    Broken(FieldError),
    /// Rules of Prometheus 1, from this line on.
    FirstRules(u32),
}

/// Whether a text begins as `[2001:db8::5]:9100` does: a plain list, and no JSON.
#[must_use]
pub fn begins_with_ipv6(text: &str) -> bool {
    let host = text.trim_start().strip_prefix('[').and_then(|rest| rest.split_once(']'));
    host.is_some_and(|(host, _)| host.parse::<Ipv6Addr>().is_ok())
}

/// Blanks out code fences and `//` comments, so that line numbers stay the same.
pub(super) fn unwrapped(text: &str) -> String {
    let first = text.lines().find(|line| !line.trim().is_empty()).unwrap_or_default().trim();
    let is_fenced = first.starts_with("```") || first.starts_with("~~~");
    let is_json = first.starts_with("//") || first.starts_with(['[', '{']);
    if !is_fenced && !is_json {
        return text.to_owned();
    }
    let is_wrapper = |line: &str| {
        let line = line.trim();
        (is_fenced && (line.starts_with("```") || line.starts_with("~~~")))
            || line.starts_with("//")
    };
    let lines = text.lines().map(|line| if is_wrapper(line) { "" } else { line });
    lines.collect::<Vec<_>>().join("\n")
}

pub(super) fn content(text: &str) -> Content {
    let lines = || text.lines().zip(1_u32..);
    let is_first = |line: &str| {
        line.trim_start().strip_prefix("ALERT ").is_some_and(|rest| !rest.contains([',', ':']))
    };
    if let Some((_, line)) = lines().find(|(line, _)| is_first(line)) {
        return Content::FirstRules(line);
    }
    let starts = text.trim_start().chars().next();
    let is_structured = lines().any(|(line, _)| names_key(line)) || starts == Some('{');
    let is_list = starts == Some('[') && !begins_with_ipv6(text);
    if !is_structured && !is_list && !may_be_inventory(text) {
        return Content::Plain;
    }
    match raw::parse(text) {
        Ok(documents) if documents.iter().any(|it| is_value(&it.value)) => {
            Content::Values(documents)
        }
        // Text copied from web pages has no-break spaces, which YAML does not treat as white space.
        Err(_) if text.contains('\u{a0}') => content(&text.replace('\u{a0}', " ")),
        Err(error) if is_structured => Content::Broken(with_advice(text, error)),
        _ => Content::Plain,
    }
}

fn is_value(value: &RawValue) -> bool {
    matches!(value, RawValue::Map(_) | RawValue::List(_))
}

/// Whether a line begins with one of the keys of the files that we know.
fn names_key(line: &str) -> bool {
    let line = line.trim_start().trim_start_matches("- ").trim_start_matches(['{', ' ']);
    let Some((key, rest)) = line.split_once(':') else { return false };
    let key = key.trim().trim_matches(['"', '\'']);
    STRUCTURED.contains(&key) && (rest.is_empty() || rest.starts_with([' ', '\t', '[', '{', '"']))
}

/// Adds to a YAML error the object and field, and advice on how to fix it.
fn with_advice(text: &str, error: FieldError) -> FieldError {
    let Some(line) = error.line else { return error };
    let at = usize::try_from(line).unwrap_or(1).saturating_sub(1);
    let lines: Vec<&str> = text.lines().collect();
    // Some parsers notice it in the line after.
    for at in [Some(at), at.checked_sub(1)].into_iter().flatten() {
        let Some(advice) = lines.get(at).and_then(|line| advice(line)) else { continue };
        let object = lines[..=at].iter().rev().find_map(|line| name(line));
        let object = object.map(|name| format!("{name}: ")).unwrap_or_default();
        return FieldError {
            message: format!("{object}{advice}"),
            line: u32::try_from(at + 1).ok(),
            path: "document".to_owned(),
            code: Code::Malformed,
            column: error.column,
        };
    }
    error
}

fn advice(line: &str) -> Option<String> {
    if line.starts_with('\t') || line.trim_start_matches(' ').starts_with('\t') {
        return Some("YAML must be indented with spaces, but this line has a tab".to_owned());
    }
    let (key, value) = line.trim().trim_start_matches("- ").split_once(": ")?;
    let key = key.trim();
    let value = value.trim();
    if key.contains([' ', '{', '[']) || value.starts_with(['|', '>', '\'']) {
        return None;
    }
    if value.starts_with('"') {
        let quotes = value.replace("\\\"", "").matches('"').count();
        let advice =
            "a double quote inside double quotes ends the text; use single quotes around it";
        return (quotes > 2).then(|| format!("`{key}`: {advice}: {key}: '…'"));
    }
    let is_text = ["expr", "summary", "description", "message"].contains(&key);
    let reason = if value.starts_with("{{") || (is_text && value.starts_with(['{', '['])) {
        "text that begins with a brace is read as a map"
    } else if value.contains(": ") || value.ends_with(':') {
        "a colon followed by a space begins another field"
    } else if value.starts_with(['%', '@', '`', '*', '&', '!']) {
        "text cannot begin with this character"
    } else {
        return None;
    };
    Some(format!("`{key}`: {reason}; put the text into quotes: {key}: '…'"))
}

/// The name of the object that begins in this line.
fn name(line: &str) -> Option<String> {
    let line = line.trim().trim_start_matches("- ");
    let (key, name) = line.split_once(": ")?;
    ["alert", "record", "job_name", "name"].contains(&key).then(|| format!("{key} {}", name.trim()))
}
