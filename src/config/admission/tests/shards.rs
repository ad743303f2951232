//! The errors for more than one shard, whether the settings or the rules change.

use super::{messages, request, shop};
use crate::{
    plan,
    shards::{unmet, without_entry},
};
use watchkeep_render::{cross_target, entry, fixture};

const TWO: &str = "kind: settings\nname: default\nspec: {prometheus: {shards: 2}}\n---\n";
const OF_EACH: &str =
    "kind: rule-group\nname: web\nspec: {project: web, rules: [{alert: Down, expr: up == 0}]}\n";
const OF_ALL: &str =
    "kind: rule-group\nname: all\nspec: {project: web, rules: [{alert: Many, expr: sum(x) > 9}]}\n";

#[test]
fn rules_across_targets_need_thanos_with_several_shards() {
    let mut state = shop();
    state.meta.feature_level = cross_target::LEVEL;
    let refusals = |state: &_, yaml: &str, facts| -> Vec<String> {
        let errors = unmet(state, &plan(state, &request(yaml)), Some(&facts)).into_iter();
        errors.map(|(_, it)| format!("{} {} {}", it.path, it.code.as_str(), it.message)).collect()
    };
    let kept = refusals(&state, TWO, fixture::facts());
    assert_eq!(kept.len(), 2);
    let expected = "settings/default/spec/prometheus/shards WK-1032 rule-group/web/rules/0 has";
    assert!(kept[0].starts_with(expected) && kept[0].contains("Thanos lifts this"), "{kept:?}");
    assert_eq!(refusals(&state, TWO, fixture::with_thanos()), [""; 0]);

    let both = format!("{TWO}{OF_EACH}");
    assert_eq!(refusals(&state, &both, fixture::facts()), [""; 0]);
    let mut sharded = plan(&state, &request(&both)).candidate;
    let later = refusals(&sharded, OF_ALL, fixture::facts());
    assert!(later[0].starts_with("rule-group/all/spec/rules/0/expr WK-1032"), "{later:?}");
    assert_eq!(refusals(&sharded, OF_ALL, fixture::with_thanos()), [""; 0]);
    sharded.meta.feature_level -= 1;
    assert!(refusals(&sharded, OF_ALL, fixture::with_thanos())[0].contains("members level"));
    for odd in ["0", "9"] {
        let odd = plan(&state, &request(&TWO.replace('2', odd)));
        assert!(messages(&odd)[0].ends_with("shards: WK-1005"), "{:?}", odd.errors);
    }
}

#[test]
fn more_shards_wait_for_thanos_while_some_node_may_have_an_older_version() {
    let mut state = shop();
    let older = entry::LEVEL - 1;
    for (level, facts, expected) in [
        (older, fixture::facts(), Some("WK-1033")),
        (older, fixture::with_thanos(), None),
        (entry::LEVEL, fixture::facts(), None),
    ] {
        state.meta.feature_level = level;
        let refused = without_entry(&state, Some(&facts)).map(|(_, error)| error);
        assert_eq!(refused.as_ref().map(|error| error.code.as_str()), expected);
        assert!(refused.is_none_or(|error| error.message.contains("watchkeep bundle import")));
    }
}
