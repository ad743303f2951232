//! Detects the type of a YAML or JSON document by its keys, and reads its values.

use super::{FileKind, dashboards};
use serde_json::json;
use watchkeep_admission::document::raw::{Raw, RawValue};
use watchkeep_dashboard as dashboard;

/// The type of a document.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    /// `groups:`, a list of rules or groups, one of them alone.
    Rules,
    /// `PrometheusRule`
    RuleResource,
    /// `ConfigMap`: files within a file.
    ConfigMap,
    /// `List`
    List,
    /// Another object of Kubernetes.
    Foreign,
    Prometheus,
    Alertmanager,
    Dashboard,
    Resources,
    Targets,
    Unknown,
}

pub(super) fn form_of(document: &Raw) -> Form {
    match &document.value {
        RawValue::Map(_) => of_map(document),
        RawValue::List(items) => match items.first().map(of_map) {
            Some(form @ (Form::Rules | Form::Prometheus | Form::Resources)) => form,
            _ => Form::Targets,
        },
        _ => Form::Unknown,
    }
}

fn of_map(document: &Raw) -> Form {
    let has = |key: &str| find(document, key).is_some();
    let kind = get(document, "kind").unwrap_or_default();
    if dashboard::RESOURCES.contains(&kind.as_str()) {
        return Form::Dashboard;
    }
    if has("apiVersion") && has("kind") {
        return match kind.as_str() {
            "PrometheusRule" => Form::RuleResource,
            "ConfigMap" => Form::ConfigMap,
            "List" => Form::List,
            kind if kind.ends_with("List") => Form::List,
            _ => Form::Foreign,
        };
    }
    if has("kind") && (has("spec") || has("name")) {
        Form::Resources
    } else if has("scrape_configs")
        || has("job_name")
        || has("scrape_config_files")
        || has("rule_files")
        || (has("global") && has("alerting"))
    {
        Form::Prometheus
    } else if has("route") || has("receivers") || has("inhibit_rules") {
        Form::Alertmanager
    } else if has("groups") || has("alert") || has("record") || has("rules") {
        Form::Rules
    } else if is_dashboard(document) || find(document, "dashboard").is_some_and(is_dashboard) {
        Form::Dashboard
    } else {
        Form::Unknown
    }
}

fn is_dashboard(value: &Raw) -> bool {
    dashboard::has_dashboard_fields(|key| find(value, key).is_some())
}

/// Guesses the type of a text that does not parse.
pub(super) fn guess_kind(text: &str) -> FileKind {
    let begins = |key: &str| {
        text.lines().any(|line| line.trim_start().trim_start_matches("- ").starts_with(key))
    };
    if dashboards::looks_like_dashboard(text) {
        FileKind::Dashboard
    } else if begins("scrape_configs:") {
        FileKind::Prometheus
    } else if begins("receivers:") || begins("route:") {
        FileKind::Alertmanager
    } else if begins("groups:") || begins("alert:") || begins("record:") || begins("expr:") {
        FileKind::Rules
    } else if begins("spec:") {
        FileKind::Resources
    } else {
        FileKind::Targets
    }
}

pub(super) fn items(value: &Raw) -> &[Raw] {
    match &value.value {
        RawValue::List(items) => items,
        _ => &[],
    }
}

pub(super) fn pairs(value: &Raw) -> &[(String, Raw)] {
    match &value.value {
        RawValue::Map(pairs) => pairs,
        _ => &[],
    }
}

pub(super) fn list<'r>(value: &'r Raw, key: &str) -> &'r [Raw] {
    find(value, key).map_or(&[], items)
}

pub(super) fn text(value: &Raw) -> Option<String> {
    match &value.value {
        RawValue::Text(text) | RawValue::Bare(text) => Some(text.clone()),
        _ => None,
    }
}

pub(super) fn find<'r>(value: &'r Raw, key: &str) -> Option<&'r Raw> {
    pairs(value).iter().find(|(name, _)| name == key).map(|(_, value)| value)
}

pub(super) fn get(value: &Raw, key: &str) -> Option<String> {
    text(find(value, key)?)
}

/// A value as YAML in one line, without the fields that `omits`. Numbers keep their spelling.
pub(super) fn flow(value: &Raw, omits: fn(&str) -> bool) -> String {
    match &value.value {
        RawValue::Null => "null".to_owned(),
        RawValue::Bare(text) => text.clone(),
        RawValue::Text(text) => json!(text).to_string(),
        RawValue::List(items) => format!("[{}]", joined(items.iter().map(|it| flow(it, omits)))),
        RawValue::Map(pairs) => {
            let pair = |(key, it): &(String, Raw)| format!("{}: {}", json!(key), flow(it, omits));
            format!("{{{}}}", joined(pairs.iter().filter(|it| !omits(&it.0)).map(pair)))
        }
    }
}

pub(super) fn joined(parts: impl Iterator<Item = String>) -> String {
    parts.collect::<Vec<_>>().join(", ")
}
