//! What more than one shard needs: somebody who sees all of them, and rules that each shard can evaluate by
//! itself. Pure.

use super::{
    code::Code,
    field_error::{FieldError, Findings},
    rules::apart,
};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    resource::Key,
    shard::{MOST, Shard, Spread},
    spec::{RuleGroup, Settings, Target},
};
use watchkeep_render::{NodeFacts, entry, thanos};

/// The setting, below the spec of the settings object.
const SETTING: &str = "prometheus/shards";

/// Refuses rules of a group that would go wrong on the shards of `state`.
pub(super) fn check_group(group: &RuleGroup, state: &DeclaredState, findings: &mut Findings) {
    let n_shards = Spread::of(state).scraping();
    if n_shards < 2 {
        return;
    }
    for (position, part) in needing_all(group) {
        let message = format!(
            "{part}: each of the {n_shards} shards evaluates rules only over its own targets; keep \
             the label `instance`, or use one shard (`{SETTING}` in the settings)"
        );
        findings.spec(format_args!("rules/{position}/expr"), Code::NeedsAllShards, message);
    }
}

/// Refuses a number of shards that cannot be, or on which rules of `state` would go wrong.
pub(super) fn check_settings(settings: &Settings, state: &DeclaredState, findings: &mut Findings) {
    let n_shards = settings.prometheus.shards;
    if !(1..=MOST).contains(&n_shards) {
        let message = format!("{n_shards} is not between 1 and {MOST}");
        findings.spec(SETTING, Code::BadValue, message);
    }
    for resource in state.of(Kind::Target) {
        let shard = resource.spec.get("shard").and_then(serde_json::Value::as_u64);
        if let Some(shard) = shard.filter(|shard| *shard >= u64::from(n_shards)) {
            let message = format!(
                "{} names shard {shard}, which there would not be any more: change it first, or in \
                 the same batch",
                resource.key()
            );
            findings.spec(SETTING, Code::BadValue, message);
        }
    }
    if n_shards < 2 {
        return;
    }
    for resource in state.of(Kind::RuleGroup) {
        let Ok(group) = resource.spec_as::<RuleGroup>() else { continue };
        for (position, part) in needing_all(&group) {
            let message = format!(
                "each shard would evaluate rules only over its own targets, and \
                 {}/rules/{position} has {part}: change or disable it first, or in the same batch",
                resource.key()
            );
            findings.spec(SETTING, Code::NeedsAllShards, message);
        }
    }
}

/// Refuses a target that names a shard that there is not.
pub(super) fn check_target(target: &Target, state: &DeclaredState, findings: &mut Findings) {
    let n_shards = Shard::wanted(state);
    if let Some(shard) = target.shard.filter(|shard| *shard >= n_shards) {
        let message = match n_shards {
            1 => format!("there is one shard, number 0, and no number {shard}"),
            _ => format!("{shard} is not between 0 and {}", n_shards - 1),
        };
        findings.spec("shard", Code::BadValue, message);
    }
}

/// The rules that run and need the targets of all shards, and what in them does.
fn needing_all(group: &RuleGroup) -> impl Iterator<Item = (usize, String)> {
    let rules = group.rules.iter().enumerate().filter(|(_, rule)| !rule.disabled);
    rules.filter_map(|(position, rule)| Some((position, apart::needs_all(&rule.expr)?)))
}

/// Whether there are more shards after a change than before.
pub(super) fn grow(before: &DeclaredState, after: &DeclaredState) -> bool {
    Shard::wanted(after) > Shard::wanted(before)
}

/// Refuses more shards where some node may run nothing that sees all of them: it has an older version, and
/// `facts`, of the node that judges, have no Thanos.
pub(super) fn without_entry(
    state: &DeclaredState,
    facts: Option<&NodeFacts>,
) -> Option<(Key, FieldError)> {
    let has_thanos = facts.is_some_and(|facts| facts.builds.contains_key(thanos::BUILD));
    if has_thanos || state.meta.feature_level >= entry::LEVEL {
        return None;
    }
    let key = Key { kind: Kind::Settings, name: "default".parse().ok()? };
    let message = format!(
        "below feature level {}, more than one shard requires Thanos, and this node has none: take \
         the step (`watchkeep members level`), or import a bundle with it (`watchkeep bundle import \
         FILE`), and apply this again",
        entry::LEVEL
    );
    let error = FieldError::new(format!("{key}/spec/{SETTING}"), Code::NeedsThanos, message);
    Some((key, error))
}
