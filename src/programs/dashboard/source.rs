//! Datasources of panels. Every Prometheus datasource is mapped to ours, whatever its original name.

use super::{Fields, for_each_panel, regions};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The name of our Prometheus in dashboards, as `type` and as `uid`.
pub(super) const PROMETHEUS: &str = "prometheus";

/// Grafana plugins that are queried in `PromQL`.
const SPEAK_PROMQL: [&str; 5] = [
    PROMETHEUS,
    "grafana-amazonprometheus-datasource",
    "grafana-azureprometheus-datasource",
    "victoriametrics-datasource",
    "victoriametrics-metrics-datasource",
];

/// Typical parts of the names of other datasources. Old dashboards give only a name, not a plugin.
const OTHERS: [&str; 12] = [
    "loki",
    "elastic",
    "influx",
    "graphite",
    "tempo",
    "jaeger",
    "zipkin",
    "mysql",
    "postgres",
    "cloudwatch",
    "zabbix",
    "clickhouse",
];

/// The meaning of a `datasource` field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source<'m> {
    /// Prometheus, or unspecified.
    Prometheus,
    /// Chosen by the variable of this name.
    Variable(&'m str),
    /// Each query has its own datasource.
    Mixed,
    /// The result of another panel.
    Panel,
    /// Something else.
    Other(&'m str),
}

impl<'m> Source<'m> {
    pub(super) fn of(field: &'m Value) -> Self {
        let text = |part: &str| field[part].as_str().unwrap_or_default();
        let (plugin, name) = match field {
            Value::String(name) => ("", name.as_str()),
            _ => (text("type"), text("uid")),
        };
        match name {
            "-- Mixed --" => Self::Mixed,
            "-- Dashboard --" => Self::Panel,
            "-- Grafana --" | "grafana" => Self::Other("Grafana"),
            _ if !plugin.is_empty() && !speaks_promql(plugin) => Self::Other(plugin),
            _ => match variable(name) {
                Some(variable) => Self::Variable(variable),
                None if plugin.is_empty() && is_other(name) => Self::Other(name),
                None => Self::Prometheus,
            },
        }
    }
}

pub(super) fn speaks_promql(plugin: &str) -> bool {
    SPEAK_PROMQL.contains(&plugin)
}

/// Our name for a datasource of this plugin.
pub(super) fn local_name(plugin: &str) -> &str {
    if plugin.is_empty() || speaks_promql(plugin) { PROMETHEUS } else { plugin }
}

fn is_other(name: &str) -> bool {
    let name = name.to_lowercase();
    !name.contains("prom") && OTHERS.iter().any(|other| name.contains(other))
}

/// The variable's name if `text` is `$name`, `${name}`, `${name:format}` or `[[name]]`.
fn variable(text: &str) -> Option<&str> {
    let within = |start: &str, end: &str| text.strip_prefix(start)?.strip_suffix(end);
    let inner = within("[[", "]]").or_else(|| within("${", "}")).or_else(|| within("$", ""))?;
    inner.split(':').next()
}

/// Points every Prometheus datasource of a dashboard to ours, except those of regions. Returns the uids or names that
/// were replaced.
pub(super) fn rename_prometheus(model: &mut Fields) -> BTreeSet<String> {
    let mut replaced = BTreeSet::new();
    for_each_user(model, &mut |user| rename_in(user, &mut replaced));
    replaced
}

/// Visits everything that can have a datasource: panels, their queries, variables and annotations.
pub(super) fn for_each_user(model: &mut Fields, visit: &mut dyn FnMut(&mut Fields)) {
    for_each_panel(model.get_mut("panels"), &mut |panel| {
        visit(panel);
        let queries = panel.get_mut("targets").and_then(Value::as_array_mut);
        queries.into_iter().flatten().filter_map(Value::as_object_mut).for_each(&mut *visit);
    });
    for part in ["templating", "annotations"] {
        let list = model.get_mut(part).and_then(|part| part.get_mut("list")?.as_array_mut());
        list.into_iter().flatten().filter_map(Value::as_object_mut).for_each(&mut *visit);
    }
}

fn rename_in(parent: &mut Fields, replaced: &mut BTreeSet<String>) {
    let Some(field) = parent.get_mut("datasource") else { return };
    if !field.is_null() && !regions::is_source(field) && Source::of(field) == Source::Prometheus {
        let before = field.as_str().or(field["uid"].as_str());
        replaced.extend(before.filter(|it| !["", PROMETHEUS].contains(it)).map(str::to_owned));
        *field = json!({"type": PROMETHEUS, "uid": PROMETHEUS});
    }
}
