//! A request to change declared objects.

use super::{
    document::Positions,
    recipients::{Choice, Subject},
    sync_export::SourceRecord,
};
use std::collections::BTreeSet;
use watchkeep_access::Identity;
use watchkeep_model::{
    Kind, Name, Revision, UnixMs,
    cluster::DeclaredState,
    resource::{Declared, Key},
};
use watchkeep_scope::Projects;
use watchkeep_store::command::Change;

/// What must be true of an object before it is changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Expect {
    /// Nothing.
    #[default]
    Any,
    /// It does not exist (`If-None-Match: *`).
    Absent,
    /// It last changed at this revision (`If-Match`).
    Revision(Revision),
}

impl Expect {
    /// The object is still as in `state`.
    #[must_use]
    pub fn current(state: &DeclaredState, key: &Key) -> Self {
        state
            .get(key.kind, key.name.as_str())
            .map_or(Self::Absent, |it| Self::Revision(it.revision))
    }
}

/// One object to create or replace.
#[derive(Debug, Clone, PartialEq)]
pub struct Put {
    /// Its new content.
    pub declared: Declared,
    /// Guard against lost updates.
    pub expect: Expect,
    /// The positions of its parts in the source text, for error messages.
    pub places: Positions,
}

/// One object to remove. It need not exist, unless a revision is expected.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delete {
    pub key: Key,
    /// Guard against lost updates.
    pub expect: Expect,
}

/// A batch of changes: all or nothing, or with `partial` all valid ones.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Request {
    /// Objects to create or replace; each key at most once.
    pub puts: Vec<Put>,
    /// Objects to remove; none of them also in `puts`.
    pub deletes: Vec<Delete>,
    /// Recipients to choose, which [`super::recipients::add_choices`] turns into puts and deletes.
    pub choices: Vec<(Subject, Choice)>,
    /// Private rows written together with it, when something is written at all.
    pub rows: Vec<Change>,
    /// Each is stored only if this request creates its object.
    pub source_records: Vec<SourceRecord>,
    /// Secrets among `puts` that get a new value in `rows`. They count as changed, also if their spec does not.
    pub new_values: BTreeSet<Key>,
    /// Those of `puts` whose content comes from the product, not from the author, who needs no right for them.
    pub supplied: BTreeSet<Key>,
    /// Status pages among `puts` whose notes are merged with the stored ones, which their author may not have seen.
    pub merged_pages: BTreeSet<Key>,
    /// Accounts without a password, which do not count as a remaining admin. Filled in by
    /// [`super::Admission`].
    pub without_password: BTreeSet<Name>,
    /// Expressions that our parser does not know and Prometheus does. Filled in by
    /// [`super::Admission`].
    pub newer_promql: BTreeSet<String>,
    /// Leave out invalid objects instead of refusing the whole request.
    pub partial: bool,
    /// It restores earlier versions of objects, which are stored exactly as they were.
    pub is_undo: bool,
    /// It mirrors another system. A monitor that it removes may return, and keeps its pause.
    pub is_discovery: bool,
    /// Its author may change the settings. Filled in by [`super::authorize`].
    pub by_admin: bool,
    /// Whose rights limit what follows from it; `None` for the cluster's own writes. Filled in by [`super::authorize`].
    pub author: Option<Identity>,
    /// The projects that errors may name: those that its author sees. Filled in by [`super::authorize`].
    pub visible_projects: Option<Projects>,
    /// Account, `system`, or `node/ID`.
    pub actor: String,
    /// Shown in the history; may be empty.
    pub why: String,
    /// Random, or derived from the client's `Idempotency-Key`. A repeated id gets the first outcome.
    pub request: u128,
    /// The caller's clock.
    pub at: UnixMs,
}

impl Put {
    /// An unconditional put of an object that did not come from a text.
    #[must_use]
    pub fn new(declared: Declared) -> Self {
        Self { declared, expect: Expect::Any, places: Positions::default() }
    }

    /// Adds fields that are optional now but were required once, because older members read the stored
    /// object.
    pub(super) fn add_legacy_fields(&mut self) {
        if self.declared.kind == Kind::RuleGroup
            && let Some(group) = self.declared.spec.as_object_mut()
        {
            group.entry("project").or_insert_with(|| "".into());
        }
    }

    /// Kind and name.
    #[must_use]
    pub fn key(&self) -> Key {
        Key { kind: self.declared.kind, name: self.declared.name.clone() }
    }
}
