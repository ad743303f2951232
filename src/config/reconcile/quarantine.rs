//! Quarantines objects that were valid when they were written and are refused now, for example by a new build or
//! because a file is gone. They are left out of what this node renders, so that everything else stays live and can
//! still be changed.
//!
//! Invariants: an object is left out only if the checker accepts the rest without it, and only if
//! the cause is not a change that the leader will undo. It comes back once the checker accepts it;
//! that is tried when it, the machine or the build changes, and every few minutes. Nothing is
//! persisted: a restart reaches the same result.

use super::{checker::Checkers, safety::refused::to_blame, status::ComponentReport};
use futures_util::future::BoxFuture;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::time::Instant;
use watchkeep_admission::{CheckFailure, blame};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{
    NodeId, Revision, UnixMs,
    cluster::DeclaredState,
    observed::{Fault, RefusedBy},
    resource::Key,
};
use watchkeep_render::{Component, NodeFacts, known, render};
use watchkeep_store::Store;

/// How often quarantined objects are checked again.
const RETRY_INTERVAL: Duration = Duration::from_secs(300);
/// The most objects that are left out one by one because the checker's message names them.
const MAX_NAMED_OBJECTS: usize = 20;

/// The objects that are left out on this node.
#[derive(Default)]
pub struct Quarantine {
    left_out: BTreeMap<Key, LeftOut>,
    facts: Option<Arc<NodeFacts>>,
    next_try: Option<Instant>,
    /// Refusals that leaving out objects does not fix, by component and the index they began with.
    unfixable: BTreeSet<(String, u64)>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct LeftOut {
    /// The revision that was refused.
    revision: Revision,
    component: String,
    message: String,
    since: UnixMs,
}

/// The input of [`Quarantine::update`].
pub struct CheckInput<'a> {
    pub node: NodeId,
    pub store: &'a Store,
    pub state: &'a Arc<DeclaredState>,
    pub facts: &'a Arc<NodeFacts>,
    pub checkers: &'a Checkers,
    pub reports: BTreeMap<String, ComponentReport>,
}

impl Quarantine {
    /// `state` without the quarantined objects. This is what must be rendered.
    #[must_use]
    pub fn rest(&self, state: &Arc<DeclaredState>) -> Arc<DeclaredState> {
        if self.left_out.is_empty() {
            return Arc::clone(state);
        }
        Arc::new(state.without(self.left_out.keys()))
    }

    /// The faults to show with a component.
    #[must_use]
    pub fn faults(&self, component: &str) -> Vec<Fault> {
        let of_component = self.left_out.iter().filter(|(_, it)| it.component == component);
        let fault = |(key, it): (&Key, &LeftOut)| Fault {
            code: "WK-3017".into(),
            object: key.to_string(),
            message: format!(
                "left out of {component} on this node, everything else is live: {}",
                it.message
            ),
            since: it.since,
        };
        of_component.map(fault).collect()
    }

    /// Readmits objects that pass again and leaves out those that now fail. Returns whether anything
    /// changed. Runs checkers.
    pub async fn update(&mut self, input: &CheckInput<'_>) -> bool {
        let before: Vec<Key> = self.left_out.keys().cloned().collect();
        self.readmit(input).await;
        for (name, report) in &input.reports {
            let refusal = report.config.refusal.as_ref();
            let Some(refusal) = refusal.filter(|it| it.by == RefusedBy::Checker) else { continue };
            let case = (name.clone(), refusal.since_index);
            if self.unfixable.contains(&case) || will_be_undone(input, report, refusal.since_index)
            {
                continue;
            }
            // The report may be older than the quarantine, which may have fixed the refusal already.
            let rest = input.state.without(self.left_out.keys());
            if refused(input, &rest, name).await.is_none() {
                continue;
            }
            let found = find(input, &self.left_out, name).await;
            if found.is_empty() {
                self.unfixable.insert(case);
            }
            self.left_out.extend(found);
            self.next_try = Some(Instant::now() + RETRY_INTERVAL);
        }
        before.iter().ne(self.left_out.keys())
    }

    async fn readmit(&mut self, input: &CheckInput<'_>) {
        let facts_changed = self.facts.as_ref().is_some_and(|old| !Arc::ptr_eq(old, input.facts));
        self.facts = Some(Arc::clone(input.facts));
        if facts_changed {
            self.unfixable.clear();
        }
        // An object that was changed or deleted leaves the quarantine.
        self.left_out.retain(|key, it| {
            let current = input.state.get(key.kind, key.name.as_str());
            current.is_some_and(|current| current.revision == it.revision)
        });
        if !facts_changed && self.next_try.is_none_or(|at| Instant::now() < at) {
            return;
        }
        self.next_try = Some(Instant::now() + RETRY_INTERVAL);
        for key in self.left_out.keys().cloned().collect::<Vec<_>>() {
            let Some(it) = self.left_out.remove(&key) else { continue };
            let state = input.state.without(self.left_out.keys());
            if refused(input, &state, &it.component).await.is_some() {
                self.left_out.insert(key, it);
            }
        }
    }
}

/// Whether the refusal is caused by a change that the leader will undo.
fn will_be_undone(input: &CheckInput<'_>, report: &ComponentReport, since: u64) -> bool {
    let config = &report.config;
    if config.live_index == 0 {
        return false;
    }
    let Ok(mut entries) = input.store.history_since(Revision(config.live_index)) else {
        return true;
    };
    entries.retain(|entry| entry.revision.0 <= input.state.index);
    to_blame(input.state, entries, config, Revision(since), input.node, input.facts).is_some()
}

/// The component as rendered from `state` and the checker's message, if the checker refuses it.
async fn refused(
    input: &CheckInput<'_>,
    state: &DeclaredState,
    component: &str,
) -> Option<(Component, String)> {
    let component = render(state, input.node, input.facts).ok()?.components.remove(component)?;
    match input.checkers.check(&component).await {
        Err(CheckFailure::Refused { check, output }) => {
            Some((component, format!("{check}: {output}")))
        }
        _ => None,
    }
}

/// The objects that a checker's message points to, and the message.
type Complaint = (Vec<Key>, String);
/// Runs the checker without these objects; `None` if it accepts the rest.
type CheckWithout<'a> = dyn Fn(BTreeSet<Key>) -> BoxFuture<'a, Option<Complaint>> + Sync + 'a;

/// The objects without which the checker accepts the rest; empty if there are none.
async fn find(
    input: &CheckInput<'_>,
    already: &BTreeMap<Key, LeftOut>,
    component: &str,
) -> BTreeMap<Key, LeftOut> {
    let base = input.state.without(already.keys());
    let check = |excluded: BTreeSet<Key>| -> BoxFuture<'_, Option<Complaint>> {
        let rest = base.without(&excluded);
        Box::pin(async move {
            let (component, message) = refused(input, &rest, component).await?;
            Some((blame::blamed(&component, &message), message))
        })
    };
    let bad = search(&candidates(&base, component), &check).await;
    let left_out = |(key, message): (Key, String)| {
        let revision = input.state.get(key.kind, key.name.as_str())?.revision;
        let since = UnixMs(now_unix_ms());
        Some((key, LeftOut { revision, component: component.to_owned(), message, since }))
    };
    bad.into_iter().filter_map(left_out).collect()
}

/// The objects that a component's files are rendered from. Any of them can be left out.
fn candidates(state: &DeclaredState, component: &str) -> Vec<Key> {
    let kinds = known::known(component).map_or(&[][..], |known| known.source_kinds);
    kinds.iter().flat_map(|kind| state.of(*kind)).map(watchkeep_model::Resource::key).collect()
}

/// A minimal set of `candidates` that must be left out for `check` to pass, each with the checker's message. Empty
/// if leaving objects out does not help.
async fn search(candidates: &[Key], check: &CheckWithout<'_>) -> BTreeMap<Key, String> {
    let all: BTreeSet<Key> = candidates.iter().cloned().collect();
    let mut bad = search_by_message(&all, check).await;
    if bad.is_empty() {
        if check(all.clone()).await.is_some() {
            return BTreeMap::new();
        }
        bad = bisect(candidates, &all, check).await;
    }
    // Put back valid objects that were only blamed together with invalid ones.
    for key in bad.keys().cloned().collect::<Vec<_>>() {
        let others: BTreeSet<Key> = bad.keys().filter(|other| **other != key).cloned().collect();
        if check(others).await.is_none() {
            bad.remove(&key);
        }
    }
    let excluded: BTreeSet<Key> = bad.keys().cloned().collect();
    if check(excluded).await.is_some() { BTreeMap::new() } else { bad }
}

/// Leaves out the objects that the messages point to, until the check passes.
async fn search_by_message(all: &BTreeSet<Key>, check: &CheckWithout<'_>) -> BTreeMap<Key, String> {
    let mut bad = BTreeMap::new();
    for _ in 0..MAX_NAMED_OBJECTS {
        let excluded: BTreeSet<Key> = bad.keys().cloned().collect();
        let Some((keys, message)) = check(excluded).await else { return bad };
        let before = bad.len();
        for key in keys.into_iter().filter(|key| all.contains(key)) {
            bad.entry(key).or_insert_with(|| message.clone());
        }
        if bad.len() == before {
            break;
        }
    }
    BTreeMap::new()
}

/// Checks ever smaller parts of the candidates, with all others left out.
async fn bisect(
    candidates: &[Key],
    all: &BTreeSet<Key>,
    check: &CheckWithout<'_>,
) -> BTreeMap<Key, String> {
    let mut bad = BTreeMap::new();
    let mut parts = vec![candidates];
    while let Some(part) = parts.pop() {
        let excluded: BTreeSet<Key> =
            all.iter().filter(|key| !part.contains(key)).cloned().collect();
        let Some((_, message)) = check(excluded).await else { continue };
        match part {
            [] => {}
            [one] => {
                bad.insert(one.clone(), message);
            }
            more => {
                let (left, right) = more.split_at(more.len() / 2);
                parts.extend([left, right]);
            }
        }
    }
    bad
}

#[cfg(test)]
#[path = "quarantine_tests.rs"]
mod tests;
