//! The alert that always fires ([`heartbeat`]): a rule in each Prometheus, and a route with a receiver in each
//! Alertmanager.
//!
//! Each Alertmanager has to prove that it sends, so each has a receiver with a name of its own. With the same name and
//! route, they would share one notification log and only one would send.

use super::{
    ALERTMANAGER, Context, File, RenderError,
    routing::{Branch, Timing},
    rules, thanos, yaml,
};
use serde_json::{Value, json};
use watchkeep_model::duration::duration_ms;
use watchkeep_model::{
    heartbeat::{ALERT, AT, EVERY_MS, LEVEL, RECEIVER, SERIES, SOURCE, stores_samples},
    matcher::{Matcher, Op},
};

/// How often an Alertmanager flushes the heartbeat's group.
const FLUSH: &str = "10s";

/// The rule file of this node's Prometheus or Thanos Rule that is called `component`; `None` while there are nodes
/// whose Alertmanager has no route for it.
pub(super) fn rule_file(
    context: &Context<'_>,
    component: &str,
) -> Result<Option<(String, File)>, RenderError> {
    if context.state.meta.feature_level < LEVEL || context.is_off(&ALERTMANAGER) {
        return Ok(None);
    }
    let declared = duration_ms(&context.settings.prometheus.evaluation_interval);
    let interval = declared.unwrap_or(EVERY_MS).clamp(1, EVERY_MS);
    let source = format!("{}/{component}", context.member.id);
    let is_prometheus = component != thanos::RULE;
    // A rule of the same group has just recorded the sample. A scraped one may take a long interval to come after a start.
    // Thanos Rule stores nothing that rules need. With a selector its query reaches the shards, and fails like those of
    // the other rules when one is missing.
    let probe = match is_prometheus {
        true => format!(" and {}", stores_samples(interval)),
        false => " unless watchkeep_no_such_series".to_owned(),
    };
    let record = json!({"record": SERIES, "expr": "vector(time())", "labels": {SOURCE: source}});
    let half = |half: &str, when: &str| -> Value {
        let phase = format!("vector(time() * 1000 % {})", 2 * interval);
        json!({
            "alert": ALERT,
            "expr": format!("vector(time()) and {phase} {when} {interval}{probe}"),
            "labels": {SOURCE: source, "half": half},
            "annotations": {AT: "{{ $value }}"},
        })
    };
    let rules: Vec<Value> = is_prometheus
        .then_some(record)
        .into_iter()
        .chain([half("a", "<"), half("b", ">=")])
        .collect();
    let group = json!({
        "name": "_heartbeat",
        "interval": format!("{interval}ms"),
        "rules": rules,
    });
    // No declared group can have this name.
    let path = format!("{}/_heartbeat.yml", rules::DIR);
    let bytes = yaml::file(&path, &json!({"groups": [group]}))?;
    Ok(Some((path, File::new(bytes, None))))
}

/// Name of this node's receiver.
pub(super) fn receiver(context: &Context<'_>) -> String {
    format!("{RECEIVER}_{}", context.member.id)
}

/// The route for the heartbeat. It comes before all others.
pub(super) fn branch(context: &Context<'_>) -> Branch {
    let some = |text: &str| Some(text.to_owned());
    Branch {
        receiver: Some(receiver(context)),
        matchers: vec![Matcher::new("alertname", Op::Equal, ALERT).to_string()],
        timing: Timing {
            group_by: Some(vec!["alertname".to_owned()]),
            group_wait: some("0s"),
            group_interval: some(FLUSH),
            repeat_interval: some(FLUSH),
        },
        ..Branch::default()
    }
}

/// Excludes the heartbeat from an inhibition: one with the heartbeat as its source would never end.
pub(super) fn exclusion_matcher() -> String {
    Matcher::new("alertname", Op::NotEqual, ALERT).to_string()
}

#[cfg(test)]
mod tests {
    use crate::{checkers, fixture, render};
    use serde_json::json;
    use watchkeep_model::{Kind, NodeId};

    fn text(component: &str, file: &str, settings: serde_json::Value) -> String {
        let mut state = fixture::cluster(3);
        state.meta.feature_level = watchkeep_model::heartbeat::LEVEL;
        fixture::put(&mut state, Kind::Settings, "default", settings);
        fixture::put(
            &mut state,
            Kind::Inhibition,
            "all",
            json!({"source_matchers": ["severity=\"critical\""],
                   "target_matchers": ["severity!=\"critical\""]}),
        );
        let node = if component == "prometheus" {
            let placed = crate::Placement::of(&state).prometheus;
            *placed.values().next().unwrap()
        } else {
            NodeId(1)
        };
        let rendered = render(&state, node, &fixture::facts()).unwrap();
        let file = &rendered.components[component].files[file];
        String::from_utf8(file.bytes.to_vec()).unwrap()
    }

    #[test]
    fn evaluations_alternate_between_the_halves_at_any_interval() {
        for (declared, interval, period) in
            [("15s", "15000ms", "30000"), ("2s", "2000ms", "4000"), ("1m", "15000ms", "30000")]
        {
            let settings = json!({"prometheus": {"evaluation_interval": declared}});
            let rules = text("prometheus", "rules/_heartbeat.yml", settings);
            assert!(rules.contains(&format!("interval: {interval}")), "{rules}");
            assert!(rules.contains(&format!("% {period}) < ")), "{rules}");
            assert!(rules.contains(&format!("% {period}) >= ")), "{rules}");
        }
    }

    #[test]
    fn it_waits_until_every_alertmanager_has_a_route_for_it() {
        let rendered = render(&fixture::cluster(1), NodeId(1), &fixture::facts()).unwrap();
        let files = rendered.components["prometheus"].files.keys();
        assert!(files.into_iter().all(|path| !path.contains("heartbeat")));
    }

    #[test]
    fn each_alertmanager_sends_it_first_of_all_and_no_inhibition_holds_it_back() {
        let config = text("alertmanager", "alertmanager.yml", json!({}));
        let route = config.find("receiver: _heartbeat_1").unwrap();
        assert!(config[..route].ends_with("routes:\n  - "), "{config}");
        assert!(config.contains("/notify/_heartbeat\n"), "{config}");
        assert_eq!(config.matches("alertname!=\"WatchkeepHeartbeat\"").count(), 2, "{config}");
    }

    #[test]
    #[ignore = "needs the real programs: run scripts/test"]
    fn the_real_promtool_takes_the_rules() {
        let programs = checkers::programs();
        let dir = tempfile::tempdir().unwrap();
        let rules = text("prometheus", "rules/_heartbeat.yml", json!({}));
        watchkeep_base::atomic_file::write(&dir.path().join("rules.yml"), rules.as_bytes(), 0o644)
            .unwrap();
        let output = checkers::run(&watchkeep_model::process::RunOnce {
            exe: programs.join("promtool"),
            args: ["check", "rules", "rules.yml"].map(str::to_owned).to_vec(),
            env: std::collections::BTreeMap::new(),
            cwd: dir.path().to_owned(),
            binds: Vec::new(),
            run_as: None,
            timeout: std::time::Duration::from_secs(10),
            stdin: Vec::new(),
        });
        let printed = [output.stdout, output.stderr].concat();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&printed));
    }
}
