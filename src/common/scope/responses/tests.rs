//! Responses with two projects, as a client of one of them sees them.

use super::*;

/// Occurs in every text that belongs to project `b` or to no project.
const CANARY: &str = "canary";

fn scope() -> Projects {
    Projects::only(["a", "a.b"])
}

#[track_caller]
/// Only the time interval `mine` is visible.
fn filter(
    kind: ResponseFilter,
    body: &[u8],
    bounds: &Bounds,
    projects: &Projects,
) -> Result<Option<Vec<u8>>, Unreadable> {
    super::filter(kind, body, bounds, projects, &|name| name == "mine")
}

#[test]
fn only_visible_time_intervals_are_named_in_muted_by() {
    let of = |muted: Value| json!({"labels": {"project": "a"}, "status": {"mutedBy": muted}});
    let original = of(json!(["mine", CANARY]));
    let shown = of(json!(["mine"]));
    assert_eq!(filtered(ResponseFilter::Received, &json!([original]), &scope()), json!([shown]));
    let group =
        |alert: Value| json!([{"labels": {}, "receiver": {"name": "x"}, "alerts": [alert]}]);
    assert_eq!(filtered(ResponseFilter::Groups, &group(original), &scope()), group(shown));
}

fn filtered(kind: ResponseFilter, response: &Value, projects: &Projects) -> Value {
    let body = filter(kind, response.to_string().as_bytes(), &Bounds::default(), projects);
    let body = body.unwrap().unwrap();
    if *projects == scope() {
        let text = String::from_utf8(body.clone()).unwrap();
        assert!(!text.contains(CANARY), "{text}");
    }
    serde_json::from_slice(&body).unwrap()
}

fn success(data: &Value) -> Value {
    json!({"status": "success", "data": data, "warnings": ["canary"]})
}

fn alert(project: Option<&str>) -> Value {
    match project {
        Some("b") => json!({"labels": {"alertname": "canary", "project": "b"}, "state": "firing"}),
        Some(project) => {
            json!({"labels": {"alertname": "x", "project": project}, "state": "firing"})
        }
        None => json!({"labels": {"alertname": "canary"}}),
    }
}

#[test]
fn rules_and_alerts_of_other_projects_are_removed_with_their_groups() {
    let rule = |project: &str, name: &str| {
        json!({"name": name, "type": "alerting", "labels": {"project": project},
            "alerts": [alert(Some(project)), alert(Some("b")), alert(None)]})
    };
    let recording = json!({"name": "canary:r", "type": "recording", "query": "canary"});
    let response = success(&json!({"groupNextToken": "canary", "groups": [
        {"name": "one", "file": "f", "interval": 15, "rules": [rule("a", "x"), rule("b", "canary")], "new": "canary"},
        {"name": "canary", "file": "canary", "rules": [rule("b", "y"), recording]},
        {"name": "empty canary", "rules": []},
    ]}));
    let shown = filtered(ResponseFilter::Rules, &response, &scope());
    let alerts = json!([alert(Some("a"))]);
    assert_eq!(
        shown["data"]["groups"],
        json!([{"name": "one", "file": "f", "interval": 15, "rules": [
            {"name": "x", "type": "alerting", "labels": {"project": "a"}, "alerts": alerts}
        ]}])
    );
    let response = success(&json!({"alerts": [alert(Some("a.b")), alert(Some("b")), alert(None)]}));
    assert_eq!(
        filtered(ResponseFilter::Alerts, &response, &scope()),
        json!({"status": "success", "data": {"alerts": [alert(Some("a.b"))]}})
    );
}

#[test]
fn dropped_targets_and_those_of_other_projects_are_removed() {
    let target = |project: &str, url: &str| {
        json!({"labels": {"project": project, "job": "j"}, "scrapeUrl": url,
            "discoveredLabels": {"__meta_filepath": "/canary", "project": "a"}})
    };
    let unlabelled =
        json!({"labels": {}, "scrapeUrl": "canary", "discoveredLabels": {"project": "a"}});
    let response = success(&json!({
        "activeTargets": [target("a", "u"), target("b", "canary"), unlabelled],
        "droppedTargets": [{"discoveredLabels": {"project": "a", "__address__": "canary"}}],
        "droppedTargetCounts": {"canary": 1},
    }));
    let shown = filtered(ResponseFilter::Targets, &response, &scope());
    let own =
        json!({"labels": {"project": "a", "job": "j"}, "scrapeUrl": "u", "discoveredLabels": {}});
    assert_eq!(
        shown["data"],
        json!({"activeTargets": [own], "droppedTargets": [], "droppedTargetCounts": {}})
    );
}

#[test]
fn metadata_is_built_from_the_targets_in_scope() {
    let item = |project: &str, metric: &str, help: &str| json!({"target": {"project": project}, "metric": metric, "type": "gauge", "help": help, "unit": ""});
    let items = json!([
        item("a", "m", "one"),
        item("b", "m", "canary"),
        item("a.b", "m", "one"),
        item("a", "m", "two"),
        item("b", "canary", "x"),
        item("a", "n", "three"),
    ]);
    let entry = |help: &str| json!({"type": "gauge", "help": help, "unit": ""});
    let shown = filtered(ResponseFilter::Metadata, &success(&items), &scope());
    assert_eq!(shown["data"], json!({"m": [entry("one"), entry("two")], "n": [entry("three")]}));
    let bounds = &Bounds { metric: None, metrics: Some(1), per_metric: Some(1) };
    let body =
        filter(ResponseFilter::Metadata, success(&items).to_string().as_bytes(), bounds, &scope());
    let shown: Value = serde_json::from_slice(&body.unwrap().unwrap()).unwrap();
    assert_eq!(shown["data"], json!({"m": [entry("one")]}));
    let unnamed = json!([{"target": {"project": "a"}, "type": "gauge", "help": "one", "unit": ""}]);
    let bounds = &Bounds { metric: Some("m".into()), ..Bounds::default() };
    let body = filter(
        ResponseFilter::Metadata,
        success(&unnamed).to_string().as_bytes(),
        bounds,
        &scope(),
    );
    let shown: Value = serde_json::from_slice(&body.unwrap().unwrap()).unwrap();
    assert_eq!(shown["data"], json!({"m": [entry("one")]}));
    let shown = filtered(ResponseFilter::TargetsMetadata, &success(&items), &scope());
    assert_eq!(shown["data"].as_array().unwrap().len(), 4);
}

#[test]
fn alertmanager_shows_alerts_of_the_scope_and_groups_that_have_some() {
    let response = json!([alert(Some("a")), alert(Some("b")), alert(None)]);
    assert_eq!(filtered(ResponseFilter::Received, &response, &scope()), json!([alert(Some("a"))]));
    let receiver = json!({"name": "r"});
    let response = json!([
        {"labels": {"x": "y"}, "receiver": receiver, "alerts": [alert(Some("b")), alert(Some("a"))]},
        {"labels": {"x": "canary"}, "receiver": {"name": "canary"}, "alerts": [alert(Some("b"))]},
    ]);
    assert_eq!(
        filtered(ResponseFilter::Groups, &response, &scope()),
        json!([{"labels": {"x": "y"}, "receiver": receiver, "alerts": [alert(Some("a"))]}])
    );
}

fn silence(matchers: &Value) -> Value {
    json!({"id": "1", "matchers": matchers, "comment": "c"})
}

#[test]
fn a_silence_shows_when_all_it_could_hide_is_in_scope() {
    let matcher = |name: &str, value: &str, regex: bool, equal: bool| json!({"name": name, "value": value, "isRegex": regex, "isEqual": equal});
    let severity = matcher("severity", "critical", false, true);
    for (matchers, visible) in [
        (json!([matcher("project", "a", false, true)]), true),
        (json!([severity, matcher("project", "a|a\\.b", true, true)]), true),
        (json!([{"name": "project", "value": "a", "isRegex": false}]), true),
        (
            json!([matcher("project", "a|b", true, true), matcher("project", "a", false, true)]),
            true,
        ),
        (json!([matcher("project", "b", false, true)]), false),
        (json!([matcher("project", "a|b", true, true)]), false),
        (json!([matcher("project", "a.b", true, true)]), false),
        (json!([matcher("project", "a|", true, true)]), false),
        (json!([matcher("project", "", false, true)]), false),
        (json!([matcher("project", "a", false, false)]), false),
        (json!([matcher("project", "b", true, false)]), false),
        (json!([matcher("environment", "a", false, true)]), false),
        (json!([severity]), false),
        (json!([]), false),
        (json!([{"name": "project", "value": "a"}]), false),
    ] {
        let silence = silence(&matchers);
        let list = filtered(ResponseFilter::Silences, &json!([silence]), &scope());
        assert_eq!(list.as_array().unwrap().len() == 1, visible, "{matchers}");
        let one = filter(
            ResponseFilter::Silence,
            silence.to_string().as_bytes(),
            &Bounds::default(),
            &scope(),
        );
        assert_eq!(one.unwrap().is_some(), visible, "{matchers}");
    }
}

#[test]
fn a_response_with_an_unknown_structure_is_not_shown() {
    let all = [
        ResponseFilter::Rules,
        ResponseFilter::Alerts,
        ResponseFilter::Targets,
        ResponseFilter::TargetsMetadata,
    ];
    let arrays = [
        ResponseFilter::Received,
        ResponseFilter::Groups,
        ResponseFilter::Silences,
        ResponseFilter::Silence,
    ];
    for kind in all.into_iter().chain(arrays).chain([ResponseFilter::Metadata]) {
        for body in ["", "canary", "3", "\"canary\"", "{\"status\":\"error\",\"data\":\"canary\"}"]
        {
            let shown = filter(kind, body.as_bytes(), &Bounds::default(), &scope());
            match shown {
                Err(Unreadable) | Ok(None) => {}
                Ok(Some(body)) => panic!("{kind:?} of {body:?}"),
            }
        }
    }
    let nobody = Projects::only::<&str>([]);
    let response = json!([alert(Some("a")), alert(None)]);
    assert_eq!(filtered(ResponseFilter::Received, &response, &nobody), json!([]));
}
