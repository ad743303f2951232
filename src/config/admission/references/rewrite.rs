//! An object as it must be to select the same monitors after a write.

use crate::{succession::Succession, undo};
use serde::Deserialize as _;
use serde_json::json;
use std::{
    collections::{BTreeMap, HashSet},
    slice,
};
use watchkeep_model::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    dependency,
    label::Labels,
    maintenance::COPIED_FROM,
    monitor::{Monitor, Monitors},
    resource::Declared,
    spec::{Dependency, StatusPage},
};

pub(super) struct Rewriter<'a> {
    pub(super) before: &'a Monitors,
    pub(super) after: &'a Monitors,
    pub(super) succession: &'a Succession,
}

pub(super) struct Rewritten {
    /// The object if it changes, and its copies for other projects.
    pub(super) documents: Vec<Declared>,
    /// It does more than name the same monitors by their ids.
    pub(super) needs_right: bool,
}

/// One object while it is rewritten.
struct Draft<'a> {
    object: Declared,
    project: Option<&'a str>,
    /// The ids of the monitors that leave its project, by their new one.
    moved: BTreeMap<&'a str, Vec<&'a str>>,
    has_new_id: bool,
}

impl<'a> Rewriter<'a> {
    /// `state` has the names that are taken.
    pub(super) fn rewrite(&self, object: &'a Resource, state: &DeclaredState) -> Rewritten {
        let project = object.spec["project"].as_str();
        let mut draft = Draft {
            object: undo::declared(object),
            project,
            moved: BTreeMap::new(),
            has_new_id: false,
        };
        match object.kind {
            Kind::StatusPage => object.spec().into_iter().for_each(|it| self.page(it, &mut draft)),
            Kind::Dependency => {
                object.spec().into_iter().for_each(|it| self.dependency(it, &mut draft))
            }
            _ => self.list(&mut draft, |_| true),
        }
        let needs_right = draft.has_new_id || !draft.moved.is_empty();
        let mut documents = draft.into_documents(state);
        documents.retain(|it| it.name != object.name || it.spec != *object.spec);
        Rewritten { documents, needs_right }
    }

    fn page(&self, page: &StatusPage, draft: &mut Draft<'_>) {
        for (at, group) in page.groups.iter().enumerate() {
            for (position, service) in group.services.iter().enumerate() {
                if let Some(id) = self.single(draft, |all| page.monitor(service, all)) {
                    draft.object.spec["groups"][at]["services"][position]["monitor"] = id.into();
                }
            }
        }
    }

    /// Only an operator can decide that one project's outage holds back another's alerts. So the monitors behind a parent
    /// take their dependency only to the project that it moves to as well.
    fn dependency(&self, spec: &Dependency, draft: &mut Draft<'a>) {
        if let Some(id) = self.single(draft, |all| dependency::parent(all, spec)) {
            draft.object.spec["parent"] = id.into();
        }
        let parent = dependency::parent(self.before, spec).and_then(|it| self.succession.after(it));
        self.list(draft, |project| parent.is_some_and(|it| it.project() == project));
    }

    /// The id to write for a reference to one monitor, if it would not `find` that any more.
    fn single(
        &self,
        draft: &mut Draft<'_>,
        find: impl Fn(&'a Monitors) -> Option<&'a Monitor>,
    ) -> Option<&'a str> {
        let old = find(self.before)?;
        let new = self.succession.after(old)?;
        if find(self.after).is_some_and(|it| it.id == new.id) {
            return None;
        }
        draft.has_new_id |= new.id != old.id;
        Some(&new.id)
    }

    fn list(&self, draft: &mut Draft<'a>, can_move_to: impl Fn(&str) -> bool) {
        let names = Vec::<String>::deserialize(&draft.object.spec["monitors"]).unwrap_or_default();
        let mut staying = Vec::new();
        for name in &names {
            let selected = self.after.select(draft.project, slice::from_ref(name));
            let selected: HashSet<&String> = selected.into_iter().map(|it| &it.id).collect();
            let mut is_replaced = false;
            for old in self.before.select(draft.project, slice::from_ref(name)) {
                let Some(new) = self.succession.after(old).filter(|it| !selected.contains(&it.id))
                else {
                    continue;
                };
                if draft.project.is_some_and(|own| own != new.project())
                    && can_move_to(new.project())
                {
                    draft.moved.entry(new.project()).or_default().push(&new.id);
                } else {
                    staying.push(new.id.clone());
                }
                draft.has_new_id |= new.id != old.id;
                is_replaced = true;
            }
            // The name of a removed monitor stays, for an undo or its return.
            if !is_replaced || !selected.is_empty() {
                staying.push(name.clone());
            }
        }
        if staying != names {
            draft.object.spec["monitors"] = json!(staying);
        }
    }
}

impl Draft<'_> {
    fn into_documents(self, state: &DeclaredState) -> Vec<Declared> {
        let Self { object, moved, .. } = self;
        // If none stays, the object itself moves. A threshold without monitors would apply to its whole project.
        let stays = moved.is_empty() || object.spec["monitors"][0].is_string();
        let mut documents = Vec::from_iter(stays.then(|| object.clone()));
        for (project, ids) in moved {
            let mut copy = object.clone();
            copy.spec["monitors"] = json!(ids);
            copy.spec["project"] = json!((!project.is_empty()).then_some(project));
            if !documents.is_empty() {
                let is_free = |name: &Name| {
                    state.get(object.kind, name.as_str()).is_none()
                        && documents.iter().all(|it| it.name != *name)
                };
                let mut names = (2..u16::MAX).filter_map(|number| {
                    format!("{:.240}.{number}", object.name.as_str()).parse().ok()
                });
                let Some(name) = names.find(is_free) else { continue };
                copy.name = name;
                // With the original's labels, the next `apply --prune` of its file would delete the copy.
                let first = object
                    .labels
                    .get(COPIED_FROM)
                    .cloned()
                    .unwrap_or_else(|| object.name.to_string());
                copy.labels = Labels::from([(COPIED_FROM.to_owned(), first)]);
            }
            documents.push(copy);
        }
        documents
    }
}
