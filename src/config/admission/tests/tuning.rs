//! Thresholds and website checks: what is refused, and that they fit the packs.

use super::{messages, shop};
use crate::{Plan, Put, Request, plan, rule_checks};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Kind, cluster::DeclaredState, fixture::put, label::Labels, language::Language, metric::NoFacts,
    resource::Declared,
};
use watchkeep_pack::{Declaration, FieldError};

fn planned(state: &DeclaredState, kind: Kind, spec: Value) -> Plan {
    let declared = Declared { kind, name: "x".parse().unwrap(), labels: Labels::new(), spec };
    plan(state, &Request { puts: vec![Put::new(declared)], ..Request::default() })
}

#[test]
fn a_threshold_must_fit_a_rule_that_its_project_may_affect() {
    let mut state = shop();
    let rules = json!([{"alert": "Full", "expr": "free < 10 and ro == 0"},
        {"alert": "Down", "expr": "up == 0"}, {"alert": "Sum", "expr": "sum by (job) (x) > 1"}]);
    put(&mut state, Kind::RuleGroup, "shared", json!({"rules": rules}));
    let rules = json!([{"alert": "Theirs", "expr": "sum(x) > 1"}]);
    put(&mut state, Kind::RuleGroup, "theirs", json!({"project": "infra", "rules": rules}));
    for (spec, expected) in [
        (json!({"alert": "Full", "project": "web", "matchers": ["a=\"b\""], "value": 5}), ""),
        (json!({"alert": "Down", "never": true}), ""),
        (json!({"alert": "Theirs", "project": "infra", "value": 5}), ""),
        (json!({"alert": "Full"}), "value: WK-1005"),
        (json!({"alert": "Full", "value": 5, "never": true}), "value: WK-1005"),
        (json!({"alert": "Full", "monitors": vec!["a"; 250], "value": 5}), "monitors: WK-1005"),
        (json!({"alert": "Down", "value": 5}), "value: WK-1005"),
        (json!({"alert": "Missing", "value": 5}), "alert: WK-1010"),
        (json!({"alert": "Theirs", "project": "web", "value": 5}), "alert: WK-1010"),
        (json!({"alert": "Full", "matchers": ["a"], "value": 5}), "matchers/0: WK-1021"),
        (json!({"alert": "Sum", "matchers": ["job=a", "a=b"], "value": 5}), "matchers/1: WK-1023"),
        (json!({"alert": "Sum", "monitors": ["web-1"], "value": 5}), "monitors: WK-1023"),
        (json!({"alert": "Sum", "project": "web", "value": 5}), "project: WK-1023"),
    ] {
        let found = messages(&planned(&state, Kind::Threshold, spec.clone())).join("; ");
        assert_eq!(found.replace("threshold/x/spec/", ""), expected, "{spec}");
    }
    let target = json!({"job": "node", "project": "infra", "targets": ["db-7:9100"]});
    put(&mut state, Kind::Target, "db", target);
    for (project, n_warnings) in [("infra", 0), ("web", 1)] {
        let spec =
            json!({"alert": "Full", "project": project, "monitors": ["db-7:9100"], "value": 5});
        let warnings = rule_checks::warnings(&planned(&state, Kind::Threshold, spec), &NoFacts);
        assert_eq!(warnings.len(), n_warnings, "{warnings:?}");
    }
}

#[test]
fn every_rule_of_the_packs_takes_never_and_a_value_unless_it_tests_for_equality() {
    let mut n_values = 0;
    for pack in watchkeep_pack::built_in::all() {
        for rule in super::packs::rules(pack).into_iter().filter(|it| it["alert"].is_string()) {
            let mut state = shop();
            put(&mut state, Kind::RuleGroup, "pack", json!({"rules": [rule]}));
            let errors = |field: &str, value: Value| {
                let spec = json!({"alert": rule["alert"], "project": "web", "monitors": ["a"], field: value});
                planned(&state, Kind::Threshold, spec).errors
            };
            assert_eq!(errors("never", json!(true)), [], "{rule}");
            let takes_value = errors("value", json!(7)).is_empty();
            assert!(takes_value || rule["expr"].as_str().unwrap().contains("=="), "{rule}");
            n_values += usize::from(takes_value);
        }
    }
    assert!(n_values >= 35, "{n_values}");
}

fn website(mut values: Value, secret: Option<&str>) -> Result<Declaration, Vec<FieldError>> {
    let pack = watchkeep_pack::built_in::get("http").unwrap();
    values["targets"] = json!("https://shop.example/");
    values["project"] = json!("web");
    let secrets: BTreeMap<_, _> = secret
        .map(|field| (field.to_owned(), Secret::new("hush".to_owned())))
        .into_iter()
        .collect();
    let form_values = pack.form_values(serde_json::from_value(values).unwrap(), secrets)?;
    Ok(pack.declare(&"site".parse().unwrap(), form_values, Language::En).unwrap())
}

#[test]
fn the_form_of_websites_makes_a_valid_check() {
    let check = |values: Value, secret| {
        let Declaration { own, shared, .. } = website(values, secret).unwrap();
        let check = own.last().unwrap().spec["check"].clone();
        let puts = own.into_iter().chain(shared).map(Put::new).collect();
        assert_eq!(plan(&shop(), &Request { puts, ..Request::default() }).errors, []);
        check
    };
    assert_eq!(check(json!({"insecure": "false"}), None), Value::Null);
    let values = json!({"status": "200-299, 401", "contains": "OK", "user": "ann", "insecure": "true",
        "headers": "Accept: a/b\nX-Time: 1:2", "alert_after": "5m"});
    let expected = json!({"status": ["200-299", "401"], "contains": "OK", "insecure_skip_verify": true,
        "basic_auth": {"username": "ann", "password_secret": "site-password"},
        "headers": {"Accept": "a/b", "X-Time": "1:2"}, "alert_after": "5m"});
    assert_eq!(check(values, Some("password")), expected);
    let expected = json!({"json": {"path": "a.b", "equals": "UP"},
        "authorization": {"credentials_secret": "site-token"}});
    assert_eq!(check(json!({"json_path": "a.b", "json_value": "UP"}), Some("token")), expected);
    for (values, field) in
        [(json!({"user": "ann"}), "password"), (json!({"headers": "a"}), "headers")]
    {
        assert_eq!(website(values, None).unwrap_err()[0].field, field);
    }
}

#[test]
fn a_check_that_cannot_work_or_uses_what_is_not_its_own_is_refused() {
    let mut state = shop();
    let Declaration { own, shared, .. } = website(json!({"contains": "OK"}), None).unwrap();
    own.iter().chain(&shared).for_each(|declared| state.suppose(declared));
    put(&mut state, Kind::Secret, "theirs", json!({"project": "infra"}));
    let refused = |field: &str, value: &Value| {
        let mut spec = json!({"job": "blackbox-http", "project": "web", "targets": ["a.example:80"], "check": {}});
        spec[field] = value.clone();
        messages(&planned(&state, Kind::Target, spec)).join("; ").replace("target/x/spec/", "")
    };
    for (check, expected) in [
        (json!({"status": ["200", "299-200"]}), "status/1: WK-1005"),
        (json!({"contains": ""}), "contains: WK-1005"),
        (json!({"contains": "a", "json": {"path": "a", "equals": "b"}}), "json: WK-1005"),
        (json!({"json": {"path": "a..b", "equals": "b"}}), "json/path: WK-1005"),
        (json!({"method": "CONNECT"}), "method: WK-1005"),
        (json!({"method": "HEAD", "excludes": "a"}), "method: WK-1005"),
        (json!({"headers": {"Cookie": "a"}}), "headers/Cookie: WK-1005"),
        (json!({"headers": {"A": "a\r\nB: b"}}), "headers/A: WK-1005"),
        (json!({"ca": "none"}), "ca: WK-1005"),
        (json!({"interval": "5m"}), "interval: WK-1022"),
        (json!({"alert_after": "soon"}), "alert_after: WK-1022"),
        (
            json!({"authorization": {"credentials_secret": "theirs"}}),
            "authorization/credentials_secret: WK-1012",
        ),
    ] {
        assert_eq!(refused("check", &check), format!("check/{expected}"));
    }
    assert_eq!(refused("job", &json!("node")), "check: WK-1005");
    assert_eq!(refused("targets", &json!(["https://shop.example/"])), "targets/0: WK-1025");
    assert_eq!(
        refused("labels", &json!({"__param_module": "check:site"})),
        "labels/__param_module: WK-1023"
    );
}
