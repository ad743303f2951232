//! The monitors that a pack's alerts leave out: what we predict is what the real promtool evaluates.

use super::thresholds::promtool_test;
use crate::{
    exemptions::Exemptions,
    fixture::{self, put},
};
use serde_json::{Value, json};
use std::sync::Arc;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState, monitor, resource::Declared};
use watchkeep_pack::without_poller_outages;

/// The machines `a` and `b` of the project `shop` and `c` of `bank`, added in that order.
fn site(fallback: &Value, own_group: &Value) -> DeclaredState {
    let mut state = fixture::cluster(1);
    put(&mut state, Kind::ScrapeJob, "node", json!({}));
    for (created, name, project) in [(1, "a", "shop"), (2, "b", "shop"), (3, "c", "bank")] {
        put(&mut state, Kind::Project, project, json!({}));
        put(
            &mut state,
            Kind::Target,
            name,
            json!({"job": "node", "project": project, "targets": [name]}),
        );
        let target = state.resources.get_mut(&Kind::Target).unwrap().get_mut(name).unwrap();
        Arc::make_mut(target).created = UnixMs(created);
    }
    let rules = json!([{"alert": "HostDown", "expr": "up == 0 # a comment"}, {"alert": "Busy", "expr": "load > 1"}]);
    state.suppose(&Declared {
        kind: Kind::RuleGroup,
        name: "shared".parse().unwrap(),
        labels: [("pack".to_owned(), "node".to_owned())].into(),
        spec: json!({"rules": rules, "fallback": fallback}),
    });
    put(
        &mut state,
        Kind::Threshold,
        "busy",
        json!({"alert": "Busy", "monitors": ["b"], "value": 2}),
    );
    put(&mut state, Kind::RuleGroup, "own", own_group.clone());
    state
}

#[test]
#[ignore = "needs promtool"]
fn a_packs_alert_leaves_out_only_the_monitors_that_are_exempt() {
    let own = |mut rule: Value| {
        rule["alert"] = "Own".into();
        json!({"project": "shop", "rules": [rule]})
    };
    let imported = json!({"project": "shop", "rules": [], "replaces_packs": {"shop": ["node"], "bank": ["node"]}});
    for (fallback, own_group, down, busy) in [
        (json!({}), own(json!({"expr": "up == 0", "for": "5m"})), "c", "abc"),
        (json!({}), own(json!({"expr": r#"up{instance=~"a|c"} < 1"#})), "bc", "abc"),
        (json!(null), own(json!({"expr": "up == 0"})), "abc", "abc"),
        (json!({}), own(json!({"expr": "up == 0", "for": "1h"})), "abc", "abc"),
        (json!({}), own(json!({"expr": "up == 0", "disabled": true})), "abc", "abc"),
        (json!({}), own(json!({"expr": "up == 0", "labels": {"severity": "info"}})), "abc", "abc"),
        (json!({}), own(json!({"expr": "probe_success == 0"})), "abc", "abc"),
        (json!({}), imported, "abc", "c"),
        (json!({"since": UnixMs(1)}), json!({"rules": []}), "bc", "c"),
        (json!({"since": UnixMs(3)}), json!({"rules": []}), "", ""),
    ] {
        let state = site(&fallback, &own_group);
        let all = monitor::all(&state);
        let mut input = Vec::new();
        let mut expected = Vec::new();
        for (alert, metric, value, instances) in
            [("HostDown", "up", "0", down), ("Busy", "load", "9", busy)]
        {
            let alerted = all
                .iter()
                .filter(|it| Exemptions::of(&state).find("shared", alert, &it.labels).is_none());
            assert_eq!(
                alerted.map(|it| it.name.as_str()).collect::<String>(),
                instances,
                "{fallback} {own_group}"
            );
            input.extend(all.iter().map(|it| {
                let series = format!(
                    r#"{metric}{{job="node",project="{}",instance="{}"}}"#,
                    it.project(),
                    it.name
                );
                json!({"series": series, "values": value})
            }));
            expected.push(has_instances(&format!(r#"ALERTS{{alertname="{alert}"}}"#), instances));
        }
        promtool_test(&state, &input, &expected);
    }
}

#[test]
#[ignore = "needs promtool"]
fn the_past_of_a_device_leaves_out_the_outages_of_its_own_poller() {
    let input = [
        (r#"exporter="snmp",instance="snmp""#, "0"),
        (r#"exporter="snmp",instance="live""#, "1"),
        (r#"exporter="other",instance="other""#, "1"),
        (r#"exporter="other",instance="dead""#, "0"),
        (r#"via="snmp",instance="a""#, "0"),
        (r#"via="snmp",host="live",instance="b""#, "0"),
        (r#"via="other",instance="c""#, "0"),
        (r#"via="other",host="dead",instance="d""#, "0"),
    ];
    let input =
        input.map(|(labels, value)| json!({"series": format!("up{{{labels}}}"), "values": value}));
    let observed = without_poller_outages(r#"up{via!=""}"#, &["snmp", "other"].into());
    promtool_test(
        &site(&Value::Null, &json!({"rules": []})),
        &input,
        &[has_instances(&observed, "bc")],
    );
}

/// Each letter is an instance.
fn has_instances(expr: &str, instances: &str) -> Value {
    let samples: Value = instances
        .chars()
        .map(|it| json!({"labels": format!(r#"{{instance="{it}"}}"#), "value": 1}))
        .collect();
    json!({"expr": format!("count by (instance) ({expr})"), "eval_time": "0m", "exp_samples": samples})
}
