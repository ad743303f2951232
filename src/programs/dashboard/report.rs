//! Reports for each panel whether the portal draws it, so that nothing is dropped silently.

use super::{
    ignored, list, panels,
    source::{Source, speaks_promql},
};
use serde_json::Value;
use std::{collections::BTreeMap, fmt};

/// The report on one panel.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PanelReport {
    /// Its id in the dashboard.
    pub id: Option<u64>,
    /// May be empty.
    pub title: String,
    /// Its type: `timeseries`, ….
    pub kind: String,
    /// Why it is not drawn as in Grafana; `None` = it is.
    pub unsupported: Option<Unsupported>,
}

/// Why a panel is not drawn as in Grafana.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unsupported {
    /// This panel type is not supported; empty = the panel has no type.
    Type(String),
    /// A query uses this datasource, which is not Prometheus.
    Source(String),
    /// It shows the result of another panel.
    OtherPanel,
    /// It is a library panel that did not come with the dashboard.
    Library,
    /// It is drawn without these overrides, transformations or options.
    Settings(Vec<String>),
}

impl fmt::Display for Unsupported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Type(kind) if kind.is_empty() => f.write_str("it has no type"),
            Self::Type(kind) => write!(f, "panels of type `{kind}` are not supported"),
            Self::Source(name) => write!(f, "it queries `{name}`, not Prometheus"),
            Self::OtherPanel => f.write_str("it shows the result of another panel"),
            Self::Library => f.write_str("it is a library panel that is not in the file"),
            Self::Settings(paths) => {
                write!(f, "its values may differ from Grafana's: `{}` ignored", paths.join("`, `"))
            }
        }
    }
}

/// The plugin of each datasource variable.
type Plugins<'m> = BTreeMap<&'m str, &'m str>;

/// Reports on every panel of a classic model, except rows.
#[must_use]
pub fn report(model: &Value) -> Vec<PanelReport> {
    let variables = list(&model["templating"]["list"]).iter();
    let plugins: Plugins<'_> = variables.filter_map(plugin).collect();
    let report_panel = |panel: &Value| {
        let text = |field: &str| panel[field].as_str().unwrap_or_default().to_owned();
        PanelReport {
            id: panel["id"].as_u64(),
            title: text("title"),
            kind: text("type"),
            unsupported: unsupported(panel, &plugins),
        }
    };
    panels(model).into_iter().map(report_panel).collect()
}

fn plugin(variable: &Value) -> Option<(&str, &str)> {
    let plugin = variable["query"].as_str().filter(|_| variable["type"] == "datasource")?;
    Some((variable["name"].as_str()?, plugin))
}

fn unsupported(panel: &Value, plugins: &Plugins<'_>) -> Option<Unsupported> {
    let kind = panel["type"].as_str().unwrap_or_default();
    if kind.is_empty() && panel["libraryPanel"].is_object() {
        return Some(Unsupported::Library);
    }
    if kind == "text" {
        return None;
    }
    if !ignored::is_data_panel(kind) {
        return Some(Unsupported::Type(kind.to_owned()));
    }
    let own = &panel["datasource"];
    let visible = list(&panel["targets"]).iter().filter(|query| query["hide"] != true);
    let mut sources = visible.map(|query| match &query["datasource"] {
        Value::Null => own,
        source => source,
    });
    sources.find_map(|source| unsupported_source(source, plugins)).or_else(|| {
        let paths = ignored::settings(panel);
        (!paths.is_empty()).then_some(Unsupported::Settings(paths))
    })
}

/// The reason why `source` is unsupported, if it is not Prometheus.
fn unsupported_source(source: &Value, plugins: &Plugins<'_>) -> Option<Unsupported> {
    match Source::of(source) {
        Source::Prometheus | Source::Mixed => None,
        Source::Panel => Some(Unsupported::OtherPanel),
        Source::Other(name) => Some(Unsupported::Source(name.to_owned())),
        Source::Variable(name) => {
            let plugin = plugins.get(name).filter(|plugin| !speaks_promql(plugin))?;
            Some(Unsupported::Source((*plugin).to_owned()))
        }
    }
}
