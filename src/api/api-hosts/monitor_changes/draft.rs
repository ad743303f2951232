//! The state as an action changes it step by step, and the request that results.

use super::{Prepared, Titles};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_access::Identity;
use watchkeep_admission::{Delete, Expect, Put, Request, authorize::may_touch};
use watchkeep_model::{
    Resource,
    cluster::DeclaredState,
    monitor::{self, Monitor, Monitors},
    resource::{Declared, Key},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_web::error::Problem;

pub(super) struct Draft<'s> {
    pub(super) before: &'s DeclaredState,
    pub(super) after: DeclaredState,
    pub(super) identity: &'s Identity,
    pub(super) selected: Vec<&'s Monitor>,
    pub(super) titles: Titles,
    pub(super) warnings: Vec<String>,
    /// What the request is written over.
    stored: &'s DeclaredState,
    changed: BTreeSet<Key>,
}

impl<'s> Draft<'s> {
    pub(super) fn new(
        before: &'s DeclaredState,
        identity: &'s Identity,
        selected: Vec<&'s Monitor>,
    ) -> Self {
        Self {
            before,
            after: before.clone(),
            identity,
            selected,
            titles: Titles::default(),
            warnings: Vec::new(),
            stored: before,
            changed: BTreeSet::new(),
        }
    }

    /// The same draft for a further step, which begins with `state`: a copy of `after`. `all` are its monitors.
    pub(super) fn continued(self, state: &'s DeclaredState, all: &'s Monitors) -> Self {
        let mut ids: BTreeSet<&String> = self.selected.iter().map(|it| &it.id).collect();
        Self {
            before: state,
            selected: all.iter().filter(|it| ids.remove(&it.id)).collect(),
            ..self
        }
    }

    /// The objects that declare the selected monitors, each with at least one.
    pub(super) fn sources(&self) -> Vec<(&'s Resource, Vec<&'s Monitor>)> {
        let mut groups: BTreeMap<&Key, Vec<&'s Monitor>> = BTreeMap::new();
        for &monitor in &self.selected {
            groups.entry(&monitor.source).or_default().push(monitor);
        }
        let state = self.before;
        groups
            .into_iter()
            .filter_map(|(key, all)| Some((state.get(key.kind, key.name.as_str())?, all)))
            .collect()
    }

    /// Refuses a part of an object's monitors, since the change would reach the others, too.
    pub(super) fn require_all(&self, monitors: &[&Monitor]) -> Result<(), Problem> {
        let first = monitors[0];
        if monitor::of_source(self.before, &first.source).len() == monitors.len() {
            return Ok(());
        }
        Err(refusal(
            first,
            &format!("{} has more monitors: select all of them, or edit it", first.source),
        ))
    }

    /// Admission would skip the deletion of an object that the client cannot see, and report success.
    pub(super) fn require_right(&self, key: &Key, monitor: &Monitor) -> Result<(), Problem> {
        may_touch(self.before, key, self.identity).map_err(|_| {
            Problem::forbidden(format!(
                "{}: your role may not change its {}; ask an operator",
                monitor.title, key.kind
            ))
        })
    }

    pub(super) fn put(&mut self, object: &Declared, monitor: &Monitor) {
        self.after.suppose(object);
        self.record(Key { kind: object.kind, name: object.name.clone() }, monitor);
    }

    pub(super) fn delete(&mut self, key: Key, monitor: &Monitor) {
        self.after = self.after.without([&key]);
        self.record(key, monitor);
    }

    fn record(&mut self, key: Key, monitor: &Monitor) {
        self.titles.0.entry(key.to_string()).or_insert_with(|| monitor.title.clone());
        self.changed.insert(key);
    }

    pub(super) fn finish(self, mut request: Request) -> Prepared {
        for key in self.changed {
            let expect = Expect::current(self.stored, &key);
            match self.after.get(key.kind, key.name.as_str()) {
                Some(it) => {
                    request.puts.push(Put { expect, ..Put::new(with_spec(it, (*it.spec).clone())) })
                }
                None => request.deletes.push(Delete { key, expect }),
            }
        }
        Prepared { request, titles: self.titles, warnings: self.warnings }
    }
}

pub(super) fn with_spec(object: &Resource, spec: Value) -> Declared {
    Declared { kind: object.kind, name: object.name.clone(), labels: object.labels.clone(), spec }
}

pub(super) fn refusal(monitor: &Monitor, reason: &str) -> Problem {
    Problem::invalid(vec![ProblemItem::new(
        "monitors",
        "WK-1005",
        format!("{}: {reason}", monitor.title),
    )])
}
