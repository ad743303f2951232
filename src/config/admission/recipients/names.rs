//! Reserves the names of a choice's objects for the project of its subject.

use super::{LABEL, Subject, stored, supposed};
use crate::{Put, Request};
use std::cell::LazyCell;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    resource::{Declared, Key},
};
use watchkeep_pack::MONITOR_KINDS;
use watchkeep_scope::Owner;

/// The new objects that are named like those of a choice, but are not for a subject of their own project. Stored
/// objects keep their names.
pub(crate) fn misnamed(
    state: &DeclaredState,
    request: &Request,
    is_checked: impl Fn(Kind) -> bool,
) -> Vec<Key> {
    let after = LazyCell::new(|| supposed(state, request));
    let is_misnamed = |put: &&Put| {
        let Declared { kind, name, .. } = &put.declared;
        is_reserved(*kind, name.as_str())
            && is_checked(*kind)
            && state.get(*kind, name.as_str()).is_none()
            && !is_for_own_subject(&after, put)
    };
    request.puts.iter().filter(is_misnamed).map(Put::key).collect()
}

fn is_reserved(kind: Kind, name: &str) -> bool {
    let ((Kind::Policy, Some(("who", stem))) | (Kind::Receiver, Some(("who" | "then", stem)))) =
        (kind, name.split_once('.'))
    else {
        return false;
    };
    let mut kinds =
        MONITOR_KINDS.into_iter().chain([Kind::Project, Kind::RuleGroup, Kind::Settings]);
    kinds.any(|kind| stem.starts_with(&format!("{kind}.")))
}

fn is_for_own_subject(state: &DeclaredState, put: &Put) -> bool {
    let Declared { kind, name, labels, spec } = &put.declared;
    let subject = labels.get(LABEL).and_then(|it| Subject::parse(it));
    let subject = subject.filter(|it| stored::keys(it).contains(&put.key()));
    subject.and_then(|it| it.scope(state)).is_some_and(|scope| {
        Owner::of(*kind, name.as_str(), spec, state)
            == Owner::Projects(scope.projects.into_iter().collect())
    })
}
