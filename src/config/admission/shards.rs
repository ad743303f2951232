//! Checks that the cluster has what several shards need: a program that queries all of them, and Thanos Rule for
//! rules across targets. Pure.

use super::{
    code::Code,
    field_error::{FieldError, Findings},
    plan::{Action, Plan},
};
use std::collections::BTreeSet;
use watchkeep_model::spec::Target;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    resource::Key,
    shard::{MOST, Shard},
    spec::{RuleGroup, Settings},
};
use watchkeep_render::{NodeFacts, cross_target, entry, thanos};

/// The setting, below the spec of the settings object.
const SETTING: &str = "prometheus/shards";

/// Rejects an invalid number of shards.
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
}

/// Rejects a target that names a shard that does not exist.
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

/// Errors for what a change needs with several shards but the cluster lacks. `facts` are this node's.
pub(super) fn unmet(
    state: &DeclaredState,
    plan: &Plan,
    facts: Option<&NodeFacts>,
) -> Vec<(Key, FieldError)> {
    let grows = Shard::wanted(&plan.candidate) > Shard::wanted(state);
    if let Some(refused) = without_entry(state, facts).filter(|_| grows) {
        return vec![refused];
    }
    let remedy = match (has_thanos(facts), state.meta.feature_level >= cross_target::LEVEL) {
        (true, true) => return Vec::new(),
        (true, false) => {
            "Thanos lifts this once all nodes are upgraded (`watchkeep members level`)"
        }
        (false, _) => "Thanos lifts this: import a bundle with it (`watchkeep bundle import FILE`)",
    };
    let changed: BTreeSet<&Key> =
        plan.objects.iter().filter(|it| it.action != Action::Unchanged).map(|it| &it.key).collect();
    let mut errors = Vec::new();
    for resource in plan.candidate.of(Kind::RuleGroup) {
        let key = resource.key();
        let is_changed = changed.contains(&key);
        let group = resource.spec::<RuleGroup>().filter(|_| is_changed || grows);
        for (position, part) in group.into_iter().flat_map(needing_all) {
            let (blamed, path, subject) = match settings_key().filter(|_| !is_changed) {
                Some(settings) => (settings, SETTING.to_owned(), format!("{key}/rules/{position}")),
                None => (key.clone(), format!("rules/{position}/expr"), "this rule".to_owned()),
            };
            let message = format!(
                "{subject} has {part}, and each shard evaluates rules only over its own targets. {remedy}"
            );
            let error =
                FieldError::new(format!("{blamed}/spec/{path}"), Code::NeedsAllShards, message);
            errors.push((blamed, error));
        }
    }
    errors
}

/// The enabled rules that need the targets of all shards, each with the part that causes it.
fn needing_all(group: &RuleGroup) -> impl Iterator<Item = (usize, String)> {
    let rules = group.rules.iter().enumerate().filter(|(_, rule)| !rule.disabled);
    rules.filter_map(|(position, rule)| Some((position, cross_target::needs_all(&rule.expr)?)))
}

fn has_thanos(facts: Option<&NodeFacts>) -> bool {
    facts.is_some_and(|facts| facts.builds.contains_key(thanos::BUILD))
}

fn settings_key() -> Option<Key> {
    Some(Key { kind: Kind::Settings, name: "default".parse().ok()? })
}

/// Rejects more shards if some node may be unable to query all of them: it may have an older version,
/// and this node's `facts` have no Thanos.
pub(super) fn without_entry(
    state: &DeclaredState,
    facts: Option<&NodeFacts>,
) -> Option<(Key, FieldError)> {
    if has_thanos(facts) || state.meta.feature_level >= entry::LEVEL {
        return None;
    }
    let key = settings_key()?;
    let message = format!(
        "below feature level {}, more than one shard requires Thanos, and this node has none: take \
         the step (`watchkeep members level`), or import a bundle with it (`watchkeep bundle import \
         FILE`), and apply this again",
        entry::LEVEL
    );
    let error = FieldError::new(format!("{key}/spec/{SETTING}"), Code::NeedsThanos, message);
    Some((key, error))
}
