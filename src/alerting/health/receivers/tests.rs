//! Audiences of rules, and the queries for their series.

use super::{lookup, *};
use serde_json::json;
use watchkeep_model::fixture;
use watchkeep_render::routing;

fn labels(pairs: &[(&str, &str)]) -> Labels {
    pairs.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
}

fn rule(project: &str, expr: &str) -> AlertingRule {
    let labels = labels(&[("alertname", "Down"), ("severity", "critical")]);
    let project = project.to_owned();
    let expr = expr.to_owned();
    AlertingRule { expr, labels, project, read_all_projects: false }
}

/// `shop` has a policy, and in `lab` only the job `db` has a route.
fn site() -> DeclaredState {
    let mut state = fixture::empty();
    for (kind, name, spec) in [
        (Kind::Project, "shop", json!({})),
        (Kind::Project, "lab", json!({})),
        (Kind::Receiver, "ops", json!({"channels": []})),
        (Kind::Receiver, "dba", json!({"channels": []})),
        (Kind::Policy, "shop", json!({"projects": ["shop"], "receiver": "ops"})),
        (
            Kind::Route,
            "db",
            json!({"project": "lab", "matchers": ["job=\"db\""], "receiver": "dba"}),
        ),
    ] {
        fixture::put(&mut state, kind, name, spec);
    }
    state
}

fn audiences(rule: &AlertingRule, series: &[Labels]) -> Vec<String> {
    let state = site();
    let tree = routing::tree(&state).unwrap();
    let found = rule.audiences(&state, &Matching::of(&tree).unwrap(), series).into_iter();
    let line = |it: Audience| {
        format!("{}: {}", it.project.as_deref().unwrap_or("any"), it.receivers.join(" "))
    };
    found.map(line).collect()
}

#[test]
fn each_project_of_the_series_has_its_own_audience() {
    let of = |project, job| labels(&[("project", project), ("job", job)]);
    let series =
        [of("shop", "web"), of("shop", "db"), of("lab", "web"), of("lab", "db"), Labels::new()];
    assert_eq!(audiences(&rule("", "up"), &series), [": ", "lab: ", "lab: dba", "shop: ops"]);
    assert_eq!(audiences(&rule("lab", "up"), &[labels(&[("job", "db")])]), ["lab: dba"]);
    let wide = AlertingRule { read_all_projects: true, ..rule("shop", "up") };
    assert_eq!(audiences(&wide, &series[3..]), ["lab: dba", "shop: ops"]);
}

#[test]
fn without_series_the_labels_of_the_rule_decide() {
    assert_eq!(audiences(&rule("", "up"), &[]), ["any: ops"]);
    assert_eq!(audiences(&rule("shop", "up"), &[]), ["shop: ops"]);
    assert_eq!(audiences(&rule("lab", "up"), &[]), ["lab: "]);
}

#[test]
fn prometheus_is_queried_only_for_labels_that_routes_test_and_the_rule_leaves_open() {
    let routed = lookup::routed_labels(&routing::tree(&site()).unwrap());
    let query = |rule: &AlertingRule| lookup::query(rule, &routed);
    assert_eq!(query(&rule("", "up")).unwrap(), "group by (job, project) (up)");
    let mut own = rule("shop", "up");
    assert_eq!(query(&own).unwrap(), "group by (job) (up)");
    own.labels.insert("job".to_owned(), "db".to_owned());
    assert_eq!(query(&own), None);
}

#[test]
fn the_watched_series_do_not_depend_on_the_condition() {
    let by = ["project".to_owned()].into();
    for (expression, watched) in [
        ("free < 10 and readonly == 0", "free < bool 10 and readonly == bool 0"),
        ("count(up == 0) > 3", "count(up == bool 0) > bool 3"),
        ("a > 1 unless b or c", "a > bool 1 or c"),
        ("absent(up{job=\"db\"})", "absent(up{job=\"db\",watchkeep_absent!=\"\"})"),
    ] {
        let wanted = format!("group by (project) ({watched})");
        assert_eq!(watched::query(expression, &by), Some(wanted));
    }
    assert_eq!((watched::query("1 + 1", &by), watched::query("sum(", &by)), (None, None));
}
