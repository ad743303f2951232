//! Changes the objects of a choice in the same write that changes, moves, renames or removes its subject.

use super::{KINDS, Stored, Subject, read, stored, supposed};
use crate::{
    Put, Request, plan,
    plan::{Action, Plan},
};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    resource::{Declared, Key},
    spec::RuleGroup,
};
use watchkeep_pack::MONITOR_KINDS;
use watchkeep_scope::owner;

/// Needs no rights of its own: it keeps the recipients, and the alerts that they were chosen for.
pub(crate) fn follow(state: &DeclaredState, request: &mut Request) {
    let deleted = request.deletes.iter().map(|it| it.key.clone());
    // An exported file also has the objects of the choice, as they are.
    let differs = |Put { declared, .. }: &&Put| {
        let stored = state.get(declared.kind, declared.name.as_str());
        stored.is_none_or(|it| *it.spec != declared.spec || it.labels != declared.labels)
    };
    let changed: BTreeSet<Key> =
        request.puts.iter().filter(differs).map(Put::key).chain(deleted).collect();
    let kinds: BTreeSet<Kind> = changed.iter().map(|it| it.kind).collect();
    let affected = Subject::all(state).filter(|it| {
        (changed.contains(&it.key) || kinds.iter().any(|kind| depends_on(it, *kind)))
            && stored::first_receiver(state, it) == it.name()
            && !is_written(it, &changed, request)
    });
    let affected: Vec<Subject> = affected.collect();
    if affected.is_empty() {
        return;
    }
    let after =
        if request.partial { plan(state, request).candidate } else { supposed(state, request) };
    for subject in affected {
        let successor = successor(state, &after, &subject, &changed)
            .filter(|it| !is_written(it, &changed, request));
        let Some(mut documents) = updated(state, &after, &subject, successor.as_ref()) else {
            continue;
        };
        // A partial write would move the subject away from its recipients' project, and leave a stale policy behind.
        let is_foreign = |it: &Declared| {
            it.kind == Kind::Receiver
                && !owner::misused(it.kind, it.name.as_str(), &it.spec, &after).is_empty()
        };
        if request.partial && documents.iter().any(is_foreign) {
            documents.clear();
        }
        let keys = stored::keys(&subject);
        request.puts.retain(|put| !keys.contains(&put.key()));
        stored::replace(state, &subject, documents, request);
    }
}

/// Warns of each choice that a plan turns into an ordinary policy.
pub(crate) fn detached(before: &DeclaredState, plan: &Plan) -> Vec<String> {
    let changed = plan.objects.iter().filter(|it| it.action == Action::Update);
    let changed: BTreeSet<&Key> = changed.map(|it| &it.key).collect();
    let is_detached = |it: &Subject| {
        stored::keys(it).iter().chain([&it.key]).any(|key| changed.contains(key))
            && read(&plan.candidate, it) == Stored::Custom
            && read(before, it) != Stored::Custom
    };
    let warning = |it: Subject| {
        let (policy, subject) = (it.name(), it.id());
        format!("policy/{policy} no longer follows {subject}: check that it matches its alerts")
    };
    Subject::all(before).filter(is_detached).map(warning).collect()
}

/// Receivers are titled after their recipients, and a monitor's labels come from several objects.
fn depends_on(subject: &Subject, kind: Kind) -> bool {
    let affects_monitors =
        MONITOR_KINDS.contains(&kind) || matches!(kind, Kind::Project | Kind::ScrapeJob);
    KINDS.contains(&kind) || (affects_monitors && MONITOR_KINDS.contains(&subject.key.kind))
}

/// Whether the request itself decides on the subject's recipients.
fn is_written(subject: &Subject, changed: &BTreeSet<Key>, request: &Request) -> bool {
    request.choices.iter().any(|(chosen, _)| chosen == subject)
        || stored::keys(subject).iter().any(|key| changed.contains(key))
        || (subject.is_default() && changed.contains(&subject.key))
}

/// `None` if the objects stay as they are.
fn updated(
    before: &DeclaredState,
    after: &DeclaredState,
    subject: &Subject,
    successor: Option<&Subject>,
) -> Option<Vec<Declared>> {
    let Stored::Chosen(choice) = read(before, subject) else { return None };
    let Some(successor) = successor else { return Some(Vec::new()) };
    // The deletion of a recipient is refused, with a better message than these documents would cause.
    for recipient in choice.first.iter().chain(&choice.next) {
        let (kind, name) = recipient.split_once('/')?;
        after.get(kind.parse().ok()?, name)?;
    }
    let (old, new) = (subject.scope(before)?, successor.scope(after)?);
    // One project's developer may have chosen, and must not get the alerts of hosts that other projects add.
    if old.project().is_some() && new.projects.len() > 1 {
        return None;
    }
    let old = stored::documents(before, (subject, subject), &old, &choice).ok()?;
    let new = stored::documents(after, (subject, successor), &new, &choice).ok()?;
    (old != new).then_some(new)
}

/// What the subject is after the change.
fn successor(
    before: &DeclaredState,
    after: &DeclaredState,
    subject: &Subject,
    changed: &BTreeSet<Key>,
) -> Option<Subject> {
    if subject.scope(after).is_some() {
        return Some(subject.clone());
    }
    // A rule moves to another group, or a check between the nodes and a host.
    let is_alike = |key: &&Key| match (subject.key.kind, key.kind) {
        (Kind::RuleGroup, Kind::RuleGroup) => true,
        (Kind::Target, Kind::Exporter) | (Kind::Exporter, Kind::Target) => {
            key.name == subject.key.name
        }
        _ => false,
    };
    let moved = changed
        .iter()
        .filter(is_alike)
        .map(|key| Subject { key: key.clone(), alert: subject.alert.clone() });
    let is_free = |it: &Subject| {
        stored::keys(it).iter().all(|key| before.get(key.kind, key.name.as_str()).is_none())
    };
    let mut candidates = moved.chain(renamed(before, after, subject));
    candidates.find(|it| it.scope(before).is_none() && it.scope(after).is_some() && is_free(it))
}

/// The alert that has taken the subject's place in its group.
fn renamed(before: &DeclaredState, after: &DeclaredState, subject: &Subject) -> Option<Subject> {
    let Key { kind, name } = &subject.key;
    let old = &before.get(*kind, name.as_str())?.spec::<RuleGroup>()?.rules;
    let new = &after.spec::<RuleGroup>(name.as_str())?.rules;
    let position = old.iter().position(|it| it.alert.as_ref() == Some(&subject.alert))?;
    let alert = new.get(position).filter(|_| old.len() == new.len())?.alert.clone()?;
    Some(Subject { key: subject.key.clone(), alert })
}
