//! More than one shard: what stands in the way is named, from whichever side it comes.

use super::{messages, request, shop};
use crate::{plan, shards::without_entry};
use watchkeep_render::{entry, fixture};

const TWO: &str = "kind: settings\nname: default\nspec: {prometheus: {shards: 2}}\n---\n";
const OF_EACH: &str =
    "kind: rule-group\nname: web\nspec: {project: web, rules: [{alert: Down, expr: up == 0}]}\n";
const OF_ALL: &str =
    "kind: rule-group\nname: all\nspec: {project: web, rules: [{alert: Many, expr: sum(x) > 9}]}\n";

#[test]
fn rules_about_several_targets_and_several_shards_exclude_each_other() {
    let state = shop();
    let kept = plan(&state, &request(TWO));
    assert_eq!(messages(&kept), ["settings/default/spec/prometheus/shards: WK-1032"; 2]);
    assert!(kept.errors[0].message.contains("rule-group/web/rules/0"), "{:?}", kept.errors);
    let both = plan(&state, &request(&format!("{TWO}{OF_EACH}")));
    assert_eq!(both.errors, []);
    let later = plan(&both.candidate, &request(OF_ALL));
    assert_eq!(messages(&later), ["rule-group/all/spec/rules/0/expr: WK-1032"]);
    assert_eq!(plan(&state, &request(OF_ALL)).errors, [], "one shard has all targets");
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
