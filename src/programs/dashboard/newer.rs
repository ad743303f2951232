//! Converts Grafana's newer format (`dashboard.grafana.app/v2…`: elements and a layout) to the classic model.
//!
//! Its schemas are `apps/dashboard/kinds/v2*/dashboard_spec.cue` in Grafana's repository. The first of
//! them, v2alpha1, has the plugin in `kind` and the datasource next to the query; later ones use `group`.

use super::{
    Fields,
    layout::{COLUMNS, Flow, GridPos, Section, length, stack},
    list,
};
use serde_json::{Value, json};

/// Fields that differ in the classic model; all others are copied.
const CHANGED: [&str; 6] =
    ["annotations", "cursorSync", "elements", "layout", "timeSettings", "variables"];
const VARIABLES: [(&str, &str); 9] = [
    ("QueryVariable", "query"),
    ("TextVariable", "textbox"),
    ("ConstantVariable", "constant"),
    ("DatasourceVariable", "datasource"),
    ("IntervalVariable", "interval"),
    ("CustomVariable", "custom"),
    ("GroupByVariable", "groupby"),
    ("AdhocVariable", "adhoc"),
    ("SwitchVariable", "switch"),
];
/// Variable fields that are numbers in the classic model, with the names for 0, 1, ….
const NUMBERED: [(&str, &[&str]); 3] = [
    ("hide", &["dontHide", "hideLabel", "hideVariable", "inControlsMenu"]),
    ("refresh", &["never", "onDashboardLoad", "onTimeRangeChanged"]),
    (
        "sort",
        &[
            "disabled",
            "alphabeticalAsc",
            "alphabeticalDesc",
            "numericalAsc",
            "numericalDesc",
            "alphabeticalCaseInsensitiveAsc",
            "alphabeticalCaseInsensitiveDesc",
            "naturalAsc",
            "naturalDesc",
        ],
    ),
];
/// Longest title of a row. Titles of nested rows are joined, and cut to this length.
const MAX_TITLE: usize = 80;

pub(super) fn is_newer_format(model: &Fields) -> bool {
    ["elements", "layout"].iter().all(|field| model.get(*field).is_some_and(Value::is_object))
}

pub(super) fn to_classic(newer: Fields, notes: &mut Vec<String>) -> Fields {
    let (mut changed, mut classic): (Fields, Fields) =
        newer.into_iter().partition(|(field, _)| CHANGED.contains(&field.as_str()));
    let mut elements = match changed.get_mut("elements").map(Value::take) {
        Some(Value::Object(elements)) => elements,
        _ => Fields::new(),
    };
    let changed = Value::Object(changed);
    let panels = stack(sections(&changed["layout"], &mut elements), 0);
    if !elements.is_empty() {
        let n_left = elements.len();
        notes.push(format!("panels that are not in the layout are left out: {n_left}"));
    }
    let layout = changed["layout"].to_string();
    if layout.contains("\"conditionalRendering\"") {
        notes.push("what is shown conditionally there is always shown here".to_owned());
    }
    if layout.contains("\"variables\"") {
        notes.push("variables of single rows and tabs are left out".to_owned());
    }
    let time = &changed["timeSettings"];
    let mut picker = Fields::new();
    let fields = "refresh_intervals:autoRefreshIntervals hidden:hideTimepicker nowDelay quick_ranges:quickRanges";
    copy_fields(time, fields, &mut picker);
    copy_fields(time, "timezone refresh:autoRefresh weekStart fiscalYearStartMonth", &mut classic);
    let of_time = |field: &str, default: &str| time[field].as_str().unwrap_or(default).to_owned();
    let tooltip = match changed["cursorSync"].as_str() {
        Some("Crosshair") => 1,
        Some("Tooltip") => 2,
        _ => 0,
    };
    let variables: Vec<Value> = list(&changed["variables"]).iter().filter_map(variable).collect();
    let annotations: Vec<Value> = list(&changed["annotations"]).iter().map(annotation).collect();
    for (field, value) in [
        ("time", json!({"from": of_time("from", "now-6h"), "to": of_time("to", "now")})),
        ("timepicker", Value::Object(picker)),
        ("graphTooltip", tooltip.into()),
        ("templating", json!({ "list": variables })),
        ("annotations", json!({ "list": annotations })),
        ("panels", panels.into()),
        ("schemaVersion", 42.into()),
    ] {
        classic.insert(field.to_owned(), value);
    }
    classic
}

/// Copies the listed fields if they are set. `title refresh:autoRefresh` copies `title`, and
/// `autoRefresh` as `refresh`.
fn copy_fields(from: &Value, fields: &str, into: &mut Fields) {
    for field in fields.split(' ') {
        let (to, field) = field.split_once(':').unwrap_or((field, field));
        if let Some(value) = from.get(field).filter(|value| !value.is_null()) {
            into.insert(to.to_owned(), value.clone());
        }
    }
}

/// The plugin of `part`: its `group` if its `kind` is the generic one, else its `kind`.
fn plugin<'v>(part: &'v Value, generic: &str) -> &'v str {
    let field = if part["kind"] == generic { "group" } else { "kind" };
    part[field].as_str().unwrap_or_default()
}

fn sections(layout: &Value, elements: &mut Fields) -> Vec<Section> {
    let spec = &layout["spec"];
    match layout["kind"].as_str().unwrap_or_default() {
        "RowsLayout" => list(&spec["rows"])
            .iter()
            .flat_map(|row| nested_sections(row, false, elements))
            .collect(),
        // Only one tab is visible at a time, so only the first tab's rows are expanded.
        "TabsLayout" => {
            let tabs = list(&spec["tabs"]).iter().enumerate();
            tabs.flat_map(|(at, tab)| nested_sections(tab, at > 0, elements)).collect()
        }
        "AutoGridLayout" => vec![auto_grid(spec, elements)],
        _ => grid(spec, elements),
    }
}

/// The sections of a row or tab. The classic model has no nested rows, so their titles are joined.
fn nested_sections(part: &Value, is_closed: bool, elements: &mut Fields) -> Vec<Section> {
    let spec = &part["spec"];
    let outer = spec["title"].as_str().unwrap_or_default();
    let mut sections = sections(&spec["layout"], elements);
    for section in &mut sections {
        let title = match section.title.take() {
            None if spec["hideHeader"] == true => None,
            None => Some(outer.to_owned()),
            Some(inner) if outer.is_empty() => Some(inner),
            Some(inner) => Some(format!("{outer} · {inner}")),
        };
        section.title = title.map(|title| title.chars().take(MAX_TITLE).collect());
        section.collapsed |= is_closed || spec["collapse"] == true;
        if section.repeat.is_null() {
            section.repeat = repeat(spec);
        }
    }
    sections
}

/// The variable that a row is repeated for.
fn repeat(spec: &Value) -> Value {
    let name = spec["repeat"]["value"].as_str().filter(|name| name.len() <= MAX_TITLE);
    name.map_or(Value::Null, Into::into)
}

fn grid(spec: &Value, elements: &mut Fields) -> Vec<Section> {
    let mut sections: Vec<Section> = Vec::new();
    for item in list(&spec["items"]) {
        let spec = &item["spec"];
        // The first v2alpha1 had rows among the panels.
        if item["kind"] == "GridLayoutRow" {
            let title = spec["title"].as_str().unwrap_or_default();
            let panels = list(&spec["elements"]).iter();
            sections.push(Section {
                title: Some(title.chars().take(MAX_TITLE).collect()),
                collapsed: spec["collapsed"] == true,
                repeat: repeat(spec),
                panels: panels.filter_map(|item| placed_panel(&item["spec"], elements)).collect(),
            });
            continue;
        }
        let Some(panel) = placed_panel(spec, elements) else { continue };
        match sections.last_mut() {
            Some(section) => section.panels.push(panel),
            None => sections.push(Section { panels: vec![panel], ..Section::default() }),
        }
    }
    // Keep a row even if it has no panels.
    if sections.is_empty() {
        sections.push(Section::default());
    }
    sections
}

fn placed_panel(spec: &Value, elements: &mut Fields) -> Option<(GridPos, Fields)> {
    let panel = take_panel(spec, elements)?;
    let at = |field: &str, default: u64| length(&spec[field]).unwrap_or(default);
    let x = at("x", 0);
    let y = at("y", 0);
    Some((GridPos { x, y, width: at("width", 12), height: at("height", 8) }, panel))
}

/// A grid that positions its panels automatically.
fn auto_grid(spec: &Value, elements: &mut Fields) -> Section {
    let columns = length(&spec["maxColumnCount"]).unwrap_or(3).clamp(1, 8);
    let height = match spec["rowHeightMode"].as_str() {
        Some("short") => 5,
        Some("tall") => 14,
        _ => 9,
    };
    let mut flow = Flow::default();
    let panels = list(&spec["items"]).iter().filter_map(|item| take_panel(&item["spec"], elements));
    let placed = panels.map(|panel| (flow.next(COLUMNS / columns, height), panel));
    Section { panels: placed.collect(), ..Section::default() }
}

/// Takes the panel of a layout item out of `elements`, so that each is placed only once.
fn take_panel(spec: &Value, elements: &mut Fields) -> Option<Fields> {
    let mut panel = panel(&elements.remove(spec["element"]["name"].as_str()?)?);
    copy_fields(&spec["repeat"], "repeat:value repeatDirection:direction maxPerRow", &mut panel);
    Some(panel)
}

fn panel(element: &Value) -> Fields {
    let spec = &element["spec"];
    let mut panel = Fields::new();
    copy_fields(spec, "id title description links transparent libraryPanel", &mut panel);
    let viz = &spec["vizConfig"];
    if viz.is_object() {
        panel.insert("type".to_owned(), plugin(viz, "VizConfig").into());
        copy_fields(viz, "pluginVersion:version", &mut panel);
        copy_fields(&viz["spec"], "pluginVersion options fieldConfig", &mut panel);
    }
    let data = &spec["data"]["spec"];
    if data.is_object() {
        let queries: Vec<Value> = list(&data["queries"]).iter().map(query).collect();
        panel.insert("targets".to_owned(), queries.into());
        let steps: Vec<Value> = list(&data["transformations"]).iter().map(transformation).collect();
        panel.insert("transformations".to_owned(), steps.into());
        let fields = "interval maxDataPoints timeFrom timeShift timeCompare hideTimeOverride cacheTimeout queryCachingTTL";
        copy_fields(&data["queryOptions"], fields, &mut panel);
    }
    panel
}

fn query(query: &Value) -> Value {
    let spec = &query["spec"];
    let mut target = spec["query"]["spec"].as_object().cloned().unwrap_or_default();
    copy_fields(spec, "refId hide:hidden", &mut target);
    target.insert("datasource".to_owned(), datasource(&spec["query"], spec));
    Value::Object(target)
}

fn transformation(step: &Value) -> Value {
    let mut classic = step["spec"].as_object().cloned().unwrap_or_default();
    classic.entry("id").or_insert_with(|| plugin(step, "Transformation").into());
    Value::Object(classic)
}

/// The datasource of a query. `parent` is the object that contains the query.
fn datasource(query: &Value, parent: &Value) -> Value {
    let instance = [&query["datasource"]["name"], &parent["datasource"]["uid"]];
    let instance = instance.into_iter().find_map(Value::as_str);
    json!({"type": plugin(query, "DataQuery"), "uid": instance})
}

fn variable(variable: &Value) -> Option<Value> {
    let kind = variable["kind"].as_str()?;
    let (_, classic_kind) = VARIABLES.iter().find(|(newer, _)| *newer == kind)?;
    let spec = &variable["spec"];
    let mut classic = spec.as_object()?.clone();
    classic.insert("type".to_owned(), (*classic_kind).into());
    for (field, words) in NUMBERED {
        let word = spec[field].as_str();
        if let Some(number) = word.and_then(|word| words.iter().position(|it| *it == word)) {
            classic.insert(field.to_owned(), number.into());
        }
    }
    match *classic_kind {
        "query" => {
            let query = &spec["query"];
            // A plain string if the dashboard was converted from an older format.
            let classic_query = query["spec"].get("__legacyStringValue").unwrap_or(&query["spec"]);
            classic.insert("query".to_owned(), classic_query.clone());
            classic.insert("datasource".to_owned(), datasource(query, spec));
        }
        "datasource" => copy_fields(spec, "query:pluginId", &mut classic),
        _ if variable["group"].is_string() => {
            let datasource =
                json!({"type": variable["group"], "uid": variable["datasource"]["name"]});
            classic.insert("datasource".to_owned(), datasource);
        }
        _ => {}
    }
    Some(Value::Object(classic))
}

fn annotation(annotation: &Value) -> Value {
    let spec = &annotation["spec"];
    let mut classic = spec.as_object().cloned().unwrap_or_default();
    classic.retain(|field, _| field != "query");
    classic.insert("datasource".to_owned(), datasource(&spec["query"], spec));
    copy_fields(&spec["query"], "target:spec", &mut classic);
    Value::Object(classic)
}
