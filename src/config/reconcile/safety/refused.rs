//! Undoes a revision that a node's checker or program refuses.

use super::{
    MAX_STATUS_AGE_MS, NodeObservation, Safety,
    culprit::{Suspect, UNDO_ACTOR, culprit, same},
    now,
    previous_state::{self, Change},
    undo::Undone,
};
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use watchkeep_admission::{Checker as _, blame};
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::{
    Kind, NodeId, Revision,
    cluster::DeclaredState,
    observed::{ConfigRefusal, ConfigStatus},
};
use watchkeep_render::{Component, NodeFacts, render};
use watchkeep_store::HistoryEntry;

const RECHECK_INTERVAL: Duration = Duration::from_secs(2);
/// With more revisions than this since the last good one, the cause is too uncertain to undo any.
const MAX_SUSPECTS: usize = 50;

/// Identifies a refusal: node, component, the index it began with, and the last undo.
type Streak = (NodeId, String, u64, Revision);

/// Runs for ever; acts only while this node leads.
pub(super) async fn watch(safety: &Safety) {
    let mut changed = safety.fleet.changed();
    let mut settled = BTreeSet::new();
    loop {
        changed.mark_unchanged();
        if !safety.is_leader() {
            settled.clear();
        } else if safety.settings().undo {
            for case in cases(safety.fleet.nodes()) {
                if case.judge(safety, &mut settled).await {
                    // Everything known is from before the undo.
                    break;
                }
            }
        }
        tokio::select! {
            moved = changed.changed() => if moved.is_err() { return },
            () = tokio::time::sleep(RECHECK_INTERVAL) => {}
        }
    }
}

/// A component that had a good configuration and refuses a newer one.
struct Case {
    node: NodeId,
    config: ConfigStatus,
    refusal: ConfigRefusal,
}

/// The refusals in fresh statuses, of components that have had a good configuration.
fn cases(nodes: Vec<NodeObservation>) -> Vec<Case> {
    let fresh = nodes.into_iter().filter(|node| node.age_ms <= MAX_STATUS_AGE_MS);
    let cases = fresh.flat_map(|NodeObservation { status, .. }| {
        let node = status.id;
        status.configs.into_iter().filter_map(move |config| {
            let refusal = config.refusal.clone()?;
            (config.live_index > 0).then_some(Case { node, config, refusal })
        })
    });
    cases.collect()
}

impl Case {
    /// Returns whether something was undone.
    async fn judge(&self, safety: &Safety, settled: &mut BTreeSet<Streak>) -> bool {
        let Some((_, facts)) = safety.checkers.node_facts() else { return false };
        let state = safety.store.state();
        let good = Revision(self.config.live_index);
        let Ok(mut entries) = safety.store.history_since(good) else { return false };
        entries.retain(|entry| entry.revision.0 <= state.index);
        let ours = entries.iter().find(|entry| entry.actor == UNDO_ACTOR);
        let undone = ours.map_or(Revision(0), |entry| entry.revision);
        let component = self.config.component.clone();
        let streak = (self.node, component, self.refusal.since_index, undone);
        // The status is from before the last undo, which may have fixed it.
        if self.config.rendered_index < undone.0 || settled.contains(&streak) {
            return false;
        }
        let Some(change) = self.culprit(state, entries, facts).await else {
            settled.insert(streak);
            return false;
        };
        match safety.undo(&change, &self.reason(safety)).await {
            Ok(Undone::At(_)) => true,
            Ok(Undone::Nothing) => false,
            Ok(Undone::Cannot) => {
                settled.insert(streak);
                false
            }
            Err(error) => {
                tracing::warn!(error = %ErrorChain(&error), "a refused change is undone later");
                false
            }
        }
    }

    async fn culprit(
        &self,
        state: Arc<DeclaredState>,
        entries: Vec<HistoryEntry>,
        facts: NodeFacts,
    ) -> Option<Change> {
        let node = self.node;
        let config = self.config.clone();
        let since = Revision(self.refusal.since_index);
        let search = move || to_blame(&state, entries, &config, since, node, &facts);
        tokio::task::spawn_blocking(search).await.ok().flatten()
    }

    fn reason(&self, safety: &Safety) -> String {
        let state = safety.store.state();
        let name = state.members.get(&self.node).map(|member| member.name.as_str());
        let name = name.unwrap_or("a node");
        let message = self.config.refused.as_deref().unwrap_or_default();
        format!("{} on {name} refused it: {message}", self.config.component)
    }
}

/// The change that is to blame for the refusal in `config`, which `node` has had since `since`, as far as that change
/// is still in force. `entries` are all above the last good index, newest first. Blocking: it renders once for each
/// change.
pub(crate) fn to_blame(
    state: &DeclaredState,
    entries: Vec<HistoryEntry>,
    config: &ConfigStatus,
    since: Revision,
    node: NodeId,
    facts: &NodeFacts,
) -> Option<Change> {
    let message = config.refused.as_deref().unwrap_or_default();
    let rendered = |state: &DeclaredState| {
        render(state, node, facts).ok()?.components.remove(&config.component)
    };
    let traced = rendered(state).map(|now| blame::blamed(&now, message)).unwrap_or_default();
    let suspected = suspected(previous_state::changes(state, entries), since, rendered)?;
    let judged: Vec<Suspect> = suspected
        .iter()
        .filter(|(change, _)| !change.in_force(state).is_empty())
        .map(|(change, rendered)| {
            let keys = rendered.as_ref().map(|rendered| blame::blamed(rendered, message));
            Suspect::of(change, message, &keys.unwrap_or_default())
        })
        .collect();
    let revision = culprit(&judged, !traced.is_empty(), now())?;
    suspected
        .into_iter()
        .map(|it| it.0)
        .find(|change| change.revision == revision)
        .filter(|it| !only_deletes_load(it))
}

/// Fewer rules or targets cannot make a configuration invalid, and may be what saves Prometheus.
fn only_deletes_load(change: &Change) -> bool {
    change
        .entries
        .iter()
        .all(|it| it.after.is_none() && matches!(it.key.kind, Kind::RuleGroup | Kind::Target))
}

/// The changes up to `since` that altered the component's configuration, newest first, each with the
/// result; `None` if there are too many.
fn suspected(
    changes: Vec<Change>,
    since: Revision,
    rendered: impl Fn(&DeclaredState) -> Option<Component>,
) -> Option<Vec<(Change, Option<Component>)>> {
    let changes: Vec<Change> =
        changes.into_iter().filter(|change| change.revision <= since).collect();
    if changes.len() > MAX_SUSPECTS {
        return None;
    }
    let mut suspected = Vec::new();
    let mut after = changes.first().map(|newest| rendered(&newest.after))?;
    for change in changes {
        let before = rendered(&change.before);
        if !same(before.as_ref(), after.as_ref()) {
            suspected.push((change, after));
        }
        after = before;
    }
    Some(suspected)
}

#[cfg(test)]
mod two_leaders;

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::Kind;
    use watchkeep_render::fixture;

    #[test]
    fn suspects_are_those_that_changed_what_the_component_is_given_before_it_refused() {
        let mut state = fixture::cluster(1);
        fixture::shop(&mut state);
        let writes = [
            (Kind::ScrapeJob, "web", json!({"scheme": "https"})),
            (Kind::Contact, "bob", json!({})),
            (Kind::Route, "late", json!({"receiver": "on-call"})),
            (
                Kind::RuleGroup,
                "r",
                json!({"project": "web", "rules": [{"record": "a", "expr": "b"}]}),
            ),
            (Kind::ScrapeJob, "later", json!({})),
        ];
        let mut entries: Vec<_> = writes
            .into_iter()
            .map(|it| previous_state::tests::write(&mut state, "ann", 1, it))
            .collect();
        let since = entries[3].revision;
        entries.reverse();
        let found = suspected(previous_state::changes(&state, entries), since, |state| {
            let mut rendered = render(state, NodeId(1), &fixture::facts()).unwrap();
            rendered.components.remove("prometheus")
        });
        let objects: Vec<String> =
            found.unwrap().iter().map(|(change, _)| change.entries[0].key.to_string()).collect();
        assert_eq!(objects, ["rule-group/r", "scrape-job/web"]);
    }
}
