use super::{rules::RuleLimits, *};
use crate::fixture;
use serde_json::json;
use watchkeep_model::spec::RuleGroup;

#[test]
fn only_own_groups_without_outage_or_recording_rules_get_a_limit() {
    let mut state = fixture::cluster(1);
    state.meta.usage = Some(Arc::default());
    for (project, field, expr, expected) in [
        ("shop", "alert", "errors > 0", Some(5_000)),
        ("", "alert", "errors > 0", None),
        ("shop", "record", "errors", None),
        ("shop", "alert", "up == 0", None),
        ("shop", "alert", "min_over_time(redis_up[5m]) == 0", None),
        ("shop", "alert", r#"{__name__=~".+_up"} == 0"#, None),
    ] {
        let spec = json!({"project": project, "rules": [{field: "a", "expr": expr}]});
        fixture::put(&mut state, Kind::RuleGroup, "group", spec.clone());
        let mut group: RuleGroup = serde_json::from_value(spec).unwrap();
        RuleLimits::of(&state).apply(state.get(Kind::RuleGroup, "group").unwrap(), &mut group);
        assert_eq!(group.limit, expected, "{expr}");
        assert_eq!(group.rules[0].expr, expr);
    }
}

#[test]
fn queries_and_senders_of_an_older_cluster_keep_their_room() {
    let new = Usage { memory_bytes: 1 << 30, ..Usage::default() };
    for (usage, query_samples, pushed_series) in [
        (new.clone(), Some(4_000_000), Some(100_000)),
        (Usage { memory_bytes: 16 << 30, ..new.clone() }, None, Some(1_700_000)),
        (Usage { measuring_since: Some(UnixMs(1)), ..new.clone() }, None, None),
        (Usage { peak_series: 300_000, ..new }, None, Some(600_000)),
    ] {
        let mut state = fixture::cluster(1);
        state.meta.usage = Some(Arc::new(usage));
        let limits = Limits::of(&state).unwrap();
        assert_eq!(limits.query_samples(), query_samples);
        assert_eq!(limits.pushed_series(), pushed_series);
    }
}
