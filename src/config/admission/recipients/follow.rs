//! Changes the objects of a choice in the same write that changes, moves, renames or removes its subject.

use super::{Stored, Subject, impact::Impact, read, stored, supposed};
use crate::{
    Code, Put, Request, plan,
    plan::{Action, Plan},
};
use std::collections::BTreeSet;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    monitor,
    resource::{Declared, Key},
    spec::{Receiver, RuleGroup},
};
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
    let mut subjects =
        Subject::all(state).filter(|it| stored::first_receiver(state, it) == it.name()).peekable();
    if subjects.peek().is_none() {
        return;
    }
    let after = supposed(state, request);
    let impact = Impact::new(state, &after, &changed);
    let affected = subjects.filter(|it| impact.affects(it) && !is_written(it, &changed, request));
    let affected: Vec<Subject> = affected.collect();
    if affected.is_empty() {
        return;
    }
    let after = if request.partial { plan(state, request).candidate } else { after };
    let mut replacements = Vec::new();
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
        replacements.push((subject, documents));
    }
    let keys: BTreeSet<Key> = replacements.iter().flat_map(|(it, _)| stored::keys(it)).collect();
    request.puts.retain(|put| !keys.contains(&put.key()));
    stored::replace(state, replacements, request);
}

/// Warns of each choice that a plan turns into an ordinary policy, and of each whose subject changes projects.
#[must_use]
pub fn detached(before: &DeclaredState, plan: &Plan) -> Vec<String> {
    let changed =
        plan.objects.iter().filter(|it| matches!(it.action, Action::Update | Action::Delete));
    let changed: BTreeSet<&Key> = changed.map(|it| &it.key).collect();
    let is_changed =
        |it: &Subject| stored::keys(it).iter().chain([&it.key]).any(|key| changed.contains(key));
    let subjects = Subject::all(before).filter(is_changed);
    subjects.filter_map(|it| warning(before, &plan.candidate, &it)).collect()
}

fn warning(before: &DeclaredState, after: &DeclaredState, subject: &Subject) -> Option<String> {
    let policy = subject.name();
    let id = subject.id();
    if read(before, subject) == Stored::Custom {
        return None;
    }
    let has_policy = after.get(Kind::Policy, &policy).is_some();
    if has_policy && read(after, subject) == Stored::Custom {
        return Some(format!(
            "policy/{policy} no longer follows {id}: check that it matches its alerts"
        ));
    }
    let scope = subject.scope(after)?;
    if scope.projects == subject.scope(before)?.projects {
        return None;
    }
    let effect = match after.spec::<Receiver>(&policy).filter(|_| has_policy) {
        Some(_) if read(after, subject) != read(before, subject) => return None,
        Some(receiver) => {
            format!("still notifies {} instead of that project's recipients", receiver.title)
        }
        None => "loses its own recipients".to_owned(),
    };
    let code = Code::Detached.as_str();
    Some(format!(
        "{} moves to another project and {effect}: check who is notified ({code})",
        scope.title
    ))
}

/// Whether the request itself decides on the subject's recipients.
fn is_written(subject: &Subject, changed: &BTreeSet<Key>, request: &Request) -> bool {
    stored::keys(subject).iter().any(|key| changed.contains(key))
        || request.choices.iter().any(|(chosen, _)| chosen == subject)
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
    let old = subject.scope(before)?;
    let new = successor.scope(after)?;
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
    // A rule moves to another group, a check between the nodes and a host, or a monitor to an object of another name.
    let ids = |state, key: &Key| {
        monitor::of_source(state, key).into_iter().map(|it| it.id).collect::<BTreeSet<_>>()
    };
    let own_ids = ids(before, &subject.key);
    let is_alike = |key: &&Key| match (subject.key.kind, key.kind) {
        (Kind::RuleGroup, Kind::RuleGroup) => true,
        (Kind::Target | Kind::Exporter, Kind::Target | Kind::Exporter) => {
            let has_ids =
                after.get(key.kind, key.name.as_str()).is_some_and(|it| it.spec["ids"].is_object());
            key.name == subject.key.name || has_ids && ids(after, key) == own_ids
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
