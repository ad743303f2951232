//! Where panels get their data. There is one Prometheus here, whatever it was called where a dashboard
//! comes from.

use super::{Fields, each};
use serde_json::{Value, json};

/// What our Prometheus is called in dashboards, as `type` and as `uid`.
const PROMETHEUS: &str = "prometheus";

/// Plugins of Grafana that are asked in `PromQL`.
const SPEAK_PROMQL: [&str; 5] = [
    PROMETHEUS,
    "grafana-amazonprometheus-datasource",
    "grafana-azureprometheus-datasource",
    "victoriametrics-datasource",
    "victoriametrics-metrics-datasource",
];

/// Parts of names that people give to other sources. Old dashboards say a name and no plugin.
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

/// What a field `datasource` says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source<'m> {
    /// Prometheus, or nothing in particular.
    Prometheus,
    /// What the variable of this name says.
    Variable(&'m str),
    /// Each query says its own.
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

/// What a source of this plugin is called here.
pub(super) fn called(plugin: &str) -> &str {
    if plugin.is_empty() || speaks_promql(plugin) { PROMETHEUS } else { plugin }
}

fn is_other(name: &str) -> bool {
    let name = name.to_lowercase();
    !name.contains("prom") && OTHERS.iter().any(|other| name.contains(other))
}

/// The variable that a text is: `$name`, `${name}`, `${name:format}`, `[[name]]`.
fn variable(text: &str) -> Option<&str> {
    let within = |start: &str, end: &str| text.strip_prefix(start)?.strip_suffix(end);
    let inner = within("[[", "]]").or_else(|| within("${", "}")).or_else(|| within("$", ""))?;
    inner.split(':').next()
}

/// Calls every Prometheus that a dashboard asks by the name of ours.
pub(super) fn name_ours(model: &mut Fields) {
    each(model.get_mut("panels"), &mut |panel| {
        settle(panel);
        let queries = panel.get_mut("targets").and_then(Value::as_array_mut);
        queries.into_iter().flatten().filter_map(Value::as_object_mut).for_each(settle);
    });
    for part in ["templating", "annotations"] {
        let list = model.get_mut(part).and_then(|part| part.get_mut("list")?.as_array_mut());
        list.into_iter().flatten().filter_map(Value::as_object_mut).for_each(settle);
    }
}

fn settle(holder: &mut Fields) {
    let Some(field) = holder.get_mut("datasource") else { return };
    if !field.is_null() && Source::of(field) == Source::Prometheus {
        *field = json!({"type": PROMETHEUS, "uid": PROMETHEUS});
    }
}
