//! Conversion of realistic exports.

mod built_in;
mod ignored;
mod random;

use super::{ConvertError, convert, panels, report};
use serde_json::{Value, json};

fn classic(export: Value) -> Value {
    Value::Object(convert(export).unwrap().model)
}

/// `title: why` of the panels that are not drawn.
fn unsupported_panels(model: &Value) -> Vec<String> {
    let panels = report(model).into_iter();
    panels.filter_map(|panel| Some(format!("{}: {}", panel.title, panel.unsupported?))).collect()
}

#[test]
fn wrappers_are_removed() {
    let model = json!({"title": "A", "uid": "a", "panels": [], "version": 3});
    let resource = |version: &str, spec: Value| json!({"apiVersion": version, "kind": "Dashboard", "metadata": {"name": "a"}, "spec": spec});
    let without_uid = json!({"title": "A", "panels": [], "version": 3});
    for export in [
        model.clone(),
        json!({"meta": {"slug": "a"}, "dashboard": model}),
        json!({"dashboard": model, "overwrite": true, "folderId": 0}),
        resource("dashboard.grafana.app/v1beta1", without_uid.clone()),
        resource("dashboard.grafana.app/v0alpha1", model.clone()),
        json!({"apiVersion": "grafana.integreatly.org/v1beta1", "kind": "GrafanaDashboard",
               "spec": {"json": model.to_string()}}),
    ] {
        assert!(super::is_dashboard(&export), "{export}");
        assert_eq!(classic(export.clone()), model, "{export}");
    }
    let refused = |export: Value| convert(export).unwrap_err();
    for nothing in [json!([]), json!({}), json!({"dashboard": 1}), json!({"kind": "x"})] {
        assert_eq!(refused(nothing), ConvertError::NoDashboard);
    }
    for (export, format) in [
        (resource("dashboard.grafana.app/v3", json!({})), "dashboard.grafana.app/v3"),
        (json!({"kind": "Dashboard", "spec": {"layouts": [], "panels": {}}}), "Perses"),
        (json!({"kind": "GrafanaDashboard", "spec": {"url": "x"}}), "GrafanaDashboard without"),
    ] {
        let message = refused(export).to_string();
        assert!(message.contains(format), "{message}");
    }
}

#[test]
fn inputs_are_substituted_and_prometheus_datasources_renamed() {
    let model = classic(json!({
        "__inputs": [
            {"name": "DS_PROM", "type": "datasource", "pluginId": "prometheus"},
            {"name": "DS_LOKI", "type": "datasource", "pluginId": "loki"},
            {"name": "VAR_JOB", "type": "constant", "value": "node"},
        ],
        "__requires": [{"type": "grafana"}],
        "id": 7, "title": "${VAR_JOB} at ${site}", "schemaVersion": 39,
        "templating": {"list": [
            {"type": "constant", "name": "job", "query": "${VAR_JOB}"},
            {"type": "datasource", "name": "logs", "query": "loki"},
            {"type": "datasource", "name": "ds", "query": "prometheus"},
        ]},
        "panels": [
            {"id": 1, "type": "graph", "title": "old", "datasource": "${DS_PROM}"},
            {"id": 2, "type": "stat", "title": "new",
             "datasource": {"type": "prometheus", "uid": "${DS_PROM}"},
             "targets": [{"datasource": {"type": "prometheus", "uid": "P1809F7CD0C75ACF3"}}]},
            {"id": 3, "type": "table", "title": "logs", "datasource": "${DS_LOKI}",
             "targets": [{"expr": "{}"}]},
            {"id": 4, "type": "gauge", "title": "chosen", "datasource": "$ds",
             "targets": [{"expr": "up"}]},
            {"id": 5, "type": "gauge", "title": "chosen logs",
             "datasource": {"uid": "${logs}"}, "targets": [{"expr": "up"}]},
        ],
    }));
    let ours = json!({"type": "prometheus", "uid": "prometheus"});
    assert_eq!(model["title"], "node at ${site}");
    assert_eq!(model["templating"]["list"][0]["query"], "node");
    assert_eq!(
        (&model["panels"][0]["datasource"], &model["panels"][1]["datasource"]),
        (&ours, &ours)
    );
    assert_eq!(model["panels"][1]["targets"][0]["datasource"], ours);
    assert_eq!(model["panels"][3]["datasource"], "$ds");
    for gone in ["__inputs", "__requires", "id"] {
        assert!(model.get(gone).is_none(), "{gone}");
    }
    assert_eq!(
        unsupported_panels(&model),
        [
            "logs: it queries `loki`, not Prometheus",
            "chosen logs: it queries `loki`, not Prometheus"
        ]
    );
}

#[test]
fn substitution_stops_at_the_size_limit() {
    let value = "x".repeat(900_000);
    let model = classic(json!({
        "__inputs": [{"name": "A", "type": "constant", "value": value}],
        "title": "${A}${A}${", "panels": [],
    }));
    assert_eq!(model["title"], format!("{value}${{A}}${{"));
}

#[test]
fn legacy_rows_become_panels_in_24_columns() {
    let panel = |title: &str, span: Value| json!({"type": "graph", "title": title, "span": span});
    let rows = json!([
        {"title": "One", "height": "250px", "panels":
            [panel("a", json!(6)), panel("b", json!(6)), panel("c", json!(null))]},
        {"title": "Two", "collapse": true, "panels": [panel("d", json!(12))]},
        {"title": "Three", "repeat": "job", "height": 380, "panels": []},
    ]);
    let model = classic(json!({"title": "Old", "schemaVersion": 14, "rows": rows}));
    let place = |panel: &Value| {
        let at = &panel["gridPos"];
        format!(
            "{} {},{} {}x{}",
            panel["title"].as_str().unwrap(),
            at["x"],
            at["y"],
            at["w"],
            at["h"]
        )
    };
    let places: Vec<String> = model["panels"].as_array().unwrap().iter().map(place).collect();
    assert_eq!(
        places,
        [
            "One 0,0 24x1",
            "a 0,1 12x7",
            "b 12,1 12x7",
            "c 0,8 8x7",
            "Two 0,15 24x1",
            "Three 0,16 24x1"
        ]
    );
    assert_eq!(place(&model["panels"][4]["panels"][0]), "d 0,16 24x7");
    assert_eq!(model["panels"][5]["repeat"], "job");
    assert!(model.get("rows").is_none() && model["panels"][1].get("span").is_none());
    assert_eq!(panels(&model).len(), 4);
    // Grafana hid these row titles.
    let plain = classic(json!({"rows": [{"title": "One", "panels": [panel("a", json!(6))]}]}));
    assert_eq!(
        (plain["panels"].as_array().unwrap().len(), &plain["panels"][0]["id"]),
        (1, &json!(1))
    );
}

#[test]
fn panels_get_unique_ids_and_missing_positions() {
    let model = classic(json!({"panels": [
        {"id": 4, "type": "stat", "gridPos": {"x": 0, "y": 0, "w": 4, "h": 8}},
        {"id": 4, "type": "stat"},
        {"type": "row", "panels": [{"type": "stat", "id": 1}]},
    ]}));
    let all = model["panels"].as_array().unwrap();
    let ids: Vec<&Value> = all.iter().map(|panel| &panel["id"]).collect();
    assert_eq!(ids, [&json!(4), &json!(5), &json!(6)]);
    assert_eq!(all[1]["gridPos"], json!({"x": 0, "y": 8, "w": 12, "h": 8}));
    assert_eq!(all[2]["panels"][0]["gridPos"]["y"], 17);
}

#[test]
fn the_top_left_panel_gets_the_default_position_that_grafana_omits() {
    let beside = json!({"x": 6, "w": 6, "h": 3});
    let model = classic(json!({"panels": [
        {"type": "stat"}, {"type": "stat", "gridPos": beside}, {"type": "stat"}]}));
    let places: Vec<&Value> =
        model["panels"].as_array().unwrap().iter().map(|it| &it["gridPos"]).collect();
    let first = json!({"x": 0, "y": 0, "w": 6, "h": 3});
    assert_eq!(places, [&first, &beside, &json!({"x": 0, "y": 3, "w": 12, "h": 8})]);
}

#[test]
fn saved_copies_of_repeated_panels_are_not_repeated_again() {
    let panel =
        |title: &str, of: Value| json!({"type": "stat", "title": title, "repeatPanelId": of});
    let row = json!({"type": "row", "title": "r", "panels": [panel("c", json!(1)), panel("d", json!(null))]});
    let model = classic(json!({"panels": [panel("a", json!(null)), panel("b", json!(1)), row]}));
    let titles: Vec<&Value> = panels(&model).into_iter().map(|panel| &panel["title"]).collect();
    assert_eq!(titles, ["a", "d"]);
}

#[test]
fn library_panels_are_inlined_or_reported() {
    let of = |uid: &str| json!({"libraryPanel": {"uid": uid, "name": uid}, "title": uid});
    let model = classic(json!({
        "__elements": {"cpu": {"uid": "cpu", "model": {"type": "stat", "title": "x", "options": {}}}},
        "title": "L", "panels": [of("cpu"), of("gone")],
    }));
    assert_eq!(
        (&model["panels"][0]["type"], &model["panels"][0]["title"]),
        (&json!("stat"), &json!("cpu"))
    );
    assert_eq!(unsupported_panels(&model), ["gone: it is a library panel that is not in the file"]);
}

#[test]
fn unsupported_panels_are_reported_with_a_reason() {
    let panel = |title: &str, kind: &str, source: Value, targets: Value| json!({"title": title, "type": kind, "datasource": source, "targets": targets});
    let model = json!({"panels": [
        panel("fine", "timeseries", json!(null), json!([{"expr": "up"}])),
        panel("text", "text", json!("-- Grafana --"), json!(null)),
        panel("map", "geomap", json!(null), json!([{"expr": "up"}])),
        panel("none", "", json!(null), json!([])),
        panel("copy", "stat", json!({"uid": "-- Dashboard --", "type": "datasource"}), json!([{"panelId": 1}])),
        panel("mixed", "stat", json!("-- Mixed --"),
            json!([{"datasource": {"type": "prometheus"}}, {"datasource": {"type": "loki"}}])),
        panel("hidden", "stat", json!("-- Mixed --"), json!([{"datasource": {"type": "loki"}, "hide": true}])),
        panel("old name", "graph", json!("My Elasticsearch"), json!([{}])),
        {"type": "row", "title": "row", "panels": [panel("news", "news", json!(null), json!(null))]},
    ]});
    assert_eq!(
        unsupported_panels(&model),
        [
            "map: panels of type `geomap` are not supported",
            "none: it has no type",
            "copy: it shows the result of another panel",
            "mixed: it queries `loki`, not Prometheus",
            "old name: it queries `My Elasticsearch`, not Prometheus",
            "news: panels of type `news` are not supported",
        ]
    );
}

/// One query and one variable as v2beta1 has them, and as v2alpha1 had them.
fn newer(is_v2alpha1: bool) -> Value {
    let (query, viz, variable) = if is_v2alpha1 {
        (
            json!({"refId": "A", "hidden": false, "datasource": {"type": "prometheus", "uid": "P1"},
                   "query": {"kind": "prometheus", "spec": {"expr": "up"}}}),
            json!({"kind": "timeseries", "spec": {"pluginVersion": "12", "options": {"a": 1}, "fieldConfig": {}}}),
            json!({"kind": "prometheus", "spec": {"query": "label_values(up, job)"}}),
        )
    } else {
        (
            json!({"refId": "A", "hidden": false, "query": {"kind": "DataQuery", "group": "prometheus",
                   "datasource": {"name": "P1"}, "spec": {"expr": "up"}}}),
            json!({"kind": "VizConfig", "group": "timeseries", "version": "12",
                   "spec": {"options": {"a": 1}, "fieldConfig": {}}}),
            json!({"kind": "DataQuery", "group": "prometheus", "spec": {"query": "label_values(up, job)"}}),
        )
    };
    let panel = json!({"kind": "Panel", "spec": {"id": 3, "title": "Up", "vizConfig": viz, "data":
        {"kind": "QueryGroup", "spec": {"queries": [{"kind": "PanelQuery", "spec": query}],
            "transformations": [], "queryOptions": {"interval": "1m"}}}}});
    let text = json!({"kind": "Panel", "spec": {"id": 4, "title": "Note",
        "vizConfig": {"kind": "text", "spec": {"options": {"content": "x"}}}}});
    let item = |name: &str, y: u64| {
        json!({"kind": "GridLayoutItem", "spec": {"x": 0, "y": y, "width": 12,
        "height": 8, "element": {"kind": "ElementReference", "name": name}}})
    };
    let grid = |items: Value| json!({"kind": "GridLayout", "spec": {"items": items}});
    let row = |title: &str, collapse: bool, layout: Value| {
        json!({"kind": "RowsLayoutRow",
        "spec": {"title": title, "collapse": collapse, "layout": layout}})
    };
    json!({"title": "N", "tags": ["t"], "cursorSync": "Crosshair", "annotations": [], "links": [],
    "timeSettings": {"from": "now-1h", "to": "now", "autoRefresh": "30s", "timezone": "utc"},
    "variables": [{"kind": "QueryVariable", "spec": {"name": "job", "query": variable,
        "hide": "hideLabel", "refresh": "onTimeRangeChanged", "sort": "alphabeticalAsc", "multi": true}}],
    "elements": {"panel-3": panel, "panel-4": text, "panel-5": {"kind": "Panel", "spec": {}}},
    "layout": {"kind": "RowsLayout", "spec": {"rows": [
        row("Open", false, grid(json!([item("panel-3", 0)]))),
        row("Closed", true, grid(json!([item("panel-4", 5), item("gone", 9)]))),
    ]}}})
}

#[test]
fn elements_and_a_layout_become_panels() {
    let expected = json!({
        "title": "N", "tags": ["t"], "links": [], "graphTooltip": 1, "schemaVersion": 42,
        "time": {"from": "now-1h", "to": "now"}, "timepicker": {}, "refresh": "30s", "timezone": "utc",
        "annotations": {"list": []},
        "templating": {"list": [{"type": "query", "name": "job", "hide": 1, "refresh": 2, "sort": 1,
            "multi": true, "query": {"query": "label_values(up, job)"},
            "datasource": {"type": "prometheus", "uid": "prometheus"}}]},
        "panels": [
            {"id": 5, "type": "row", "title": "Open", "collapsed": false, "panels": [],
             "gridPos": {"x": 0, "y": 0, "w": 24, "h": 1}},
            {"id": 3, "type": "timeseries", "title": "Up", "pluginVersion": "12", "options": {"a": 1},
             "fieldConfig": {}, "interval": "1m", "transformations": [],
             "targets": [{"refId": "A", "hide": false, "expr": "up",
                "datasource": {"type": "prometheus", "uid": "prometheus"}}],
             "gridPos": {"x": 0, "y": 1, "w": 12, "h": 8}},
            {"id": 6, "type": "row", "title": "Closed", "collapsed": true,
             "gridPos": {"x": 0, "y": 9, "w": 24, "h": 1},
             "panels": [{"id": 4, "type": "text", "title": "Note", "options": {"content": "x"},
                "gridPos": {"x": 0, "y": 10, "w": 12, "h": 8}}]},
        ],
    });
    for is_v2alpha1 in [true, false] {
        let read = convert(newer(is_v2alpha1)).unwrap();
        assert_eq!(Value::Object(read.model), expected, "{is_v2alpha1}");
        assert_eq!(read.notes, ["panels that are not in the layout are left out: 1"]);
    }
    let tabs = json!({"elements": {}, "layout": {"kind": "TabsLayout", "spec": {"tabs": [
        {"spec": {"title": "A", "layout": {"kind": "AutoGridLayout", "spec": {"items": []}}}},
        {"spec": {"title": "B", "layout": {"kind": "RowsLayout", "spec": {"rows": [
            {"spec": {"title": "1", "layout": {"kind": "GridLayout", "spec": {"items": []}}}}]}}}},
    ]}}});
    let model = classic(tabs);
    let row = |at: usize| (&model["panels"][at]["title"], &model["panels"][at]["collapsed"]);
    assert_eq!(row(0), (&json!("A"), &json!(false)));
    assert_eq!(row(1), (&json!("B · 1"), &json!(true)));
}
