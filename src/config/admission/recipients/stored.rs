//! Writes a choice as receivers and a policy, and reads it back.

use super::{Choice, LABEL, Scope, Subject, subject::order, supposed};
use crate::{Delete, Expect, Put, Request};
use serde_json::{Value, json};
use std::collections::{BTreeSet, HashSet};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    matcher::Matcher,
    reference::references,
    resource::{Declared, Key},
    spec::{Policy, PolicyLine, PolicyStep, Receiver, Target},
};

/// What is stored for a subject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Stored {
    /// Empty if nothing is chosen.
    Chosen(Choice),
    /// Its objects say something that a choice cannot.
    Custom,
}

#[must_use]
pub fn read(state: &DeclaredState, subject: &Subject) -> Stored {
    choice(state, subject).map_or(Stored::Custom, Stored::Chosen)
}

fn choice(state: &DeclaredState, subject: &Subject) -> Option<Choice> {
    let first = || recipients(state, &first_receiver(state, subject));
    if subject.is_default() {
        return Some(Choice { first: first(), ..Choice::default() });
    }
    let mut objects =
        keys(subject).into_iter().filter_map(|key| state.get(key.kind, key.name.as_str()));
    if objects.any(|it| it.labels.get(LABEL) != Some(&subject.id())) {
        return None;
    }
    let Some(stored) = state.spec::<Policy>(&subject.name()) else {
        return Some(Choice::default());
    };
    let mut choice = Choice { first: first(), ..Choice::default() };
    if let Some(step) = stored.lines.first().and_then(|line| line.steps.first()) {
        choice.minutes = step.after.strip_suffix('m')?.parse().ok()?;
        choice.next = recipients(state, &step.receiver);
    }
    let mut expected = policy(subject, &subject.scope(state)?, &choice, stored.order);
    // Releases before 0.6.0 did not tell a plain probe from a check of its address.
    let is_probe = |matcher: &String| matcher.starts_with("probe=");
    if !stored.matchers.iter().any(is_probe) {
        expected.matchers.retain(|it| !is_probe(it));
    }
    // Nor did they follow a job's relabelling: they wrote the addresses for `instance`.
    if let Some(target) =
        state.spec::<Target>(subject.key.name.as_str()).filter(|_| subject.key.kind == Kind::Target)
    {
        let addresses: BTreeSet<&str> = target.targets.iter().map(String::as_str).collect();
        let former = Matcher::any_of("instance", &Vec::from_iter(addresses)).to_string();
        let position = stored.matchers.iter().position(|it| *it == former);
        if let Some(matcher) = position.and_then(|at| expected.matchers.get_mut(at)) {
            *matcher = former;
        }
    }
    (*stored == Policy { title: stored.title.clone(), ..expected }).then_some(choice)
}

/// Any receiver can be the default. Others may use it too, so a new choice copies it.
pub(super) fn first_receiver(state: &DeclaredState, subject: &Subject) -> String {
    let default = || state.settings().alertmanager.default_receiver.clone().unwrap_or_default();
    if subject.is_default() { default() } else { subject.name() }
}

fn recipients(state: &DeclaredState, receiver: &str) -> Vec<String> {
    let members = state.spec::<Receiver>(receiver).into_iter().flat_map(members);
    members.map(|(kind, name)| format!("{kind}/{name}")).collect()
}

pub(super) fn members(receiver: &Receiver) -> Vec<(Kind, &str)> {
    let lists = [
        (Kind::Contact, receiver.contacts.as_slice()),
        (Kind::Rotation, receiver.rotation.as_slice()),
        (Kind::Team, receiver.teams.as_slice()),
        (Kind::Channel, receiver.channels.as_slice()),
    ];
    lists
        .into_iter()
        .flat_map(|(kind, names)| names.iter().map(move |it| (kind, it.as_str())))
        .collect()
}

/// An object's display name.
#[must_use]
pub fn title(state: &DeclaredState, kind: Kind, name: &str) -> String {
    let title = state.get(kind, name).and_then(|it| it.spec["title"].as_str());
    title.filter(|it| !it.is_empty()).unwrap_or(name).to_owned()
}

/// The policy, the first receiver, and that of the step.
pub(super) fn keys(subject: &Subject) -> Vec<Key> {
    let names = [
        (Kind::Policy, subject.name()),
        (Kind::Receiver, subject.name()),
        (Kind::Receiver, subject.step_name()),
    ];
    names
        .into_iter()
        .filter_map(|(kind, name)| Some(Key { kind, name: name.parse().ok()? }))
        .collect()
}

/// The objects of a choice for `subject`. They keep the order, fallbacks and templates of those of `former`, which
/// differs from `subject` after a rename.
pub(super) fn documents(
    state: &DeclaredState,
    (former, subject): (&Subject, &Subject),
    scope: &Scope,
    choice: &Choice,
) -> Result<Vec<Declared>, &'static str> {
    if !choice.next.is_empty() && (choice.first.is_empty() || subject.is_default()) {
        return Err("`next` requires `first`, and is not available for the default");
    }
    let order = state.spec::<Policy>(&former.name()).map_or(order(subject.key.kind), |it| it.order);
    let has_policy = !choice.first.is_empty() && !subject.is_default();
    let specs = [
        has_policy.then(|| json!(policy(subject, scope, choice, order))),
        receiver(state, &first_receiver(state, former), scope, &choice.first)?,
        receiver(state, &former.step_name(), scope, &choice.next)?,
    ];
    let document = |(Key { kind, name }, spec): (Key, Option<Value>)| {
        let mut labels =
            state.get(kind, name.as_str()).map(|it| it.labels.clone()).unwrap_or_default();
        labels.insert(LABEL.to_owned(), subject.id());
        Some(Declared { kind, name, labels, spec: spec? })
    };
    Ok(keys(subject).into_iter().zip(specs).filter_map(document).collect())
}

fn policy(subject: &Subject, scope: &Scope, choice: &Choice, order: i32) -> Policy {
    let step = PolicyStep {
        after: format!("{}m", choice.minutes),
        receiver: subject.step_name(),
        rotation: None,
    };
    let line = PolicyLine { receiver: subject.name(), steps: vec![step], ..PolicyLine::default() };
    Policy {
        title: scope.title.clone(),
        order,
        projects: scope.project().map(str::to_owned).into_iter().collect(),
        matchers: scope.matchers.clone(),
        receiver: subject.name(),
        lines: if choice.next.is_empty() { Vec::new() } else { vec![line] },
        ..Policy::default()
    }
}

fn receiver(
    state: &DeclaredState,
    former: &str,
    scope: &Scope,
    recipients: &[String],
) -> Result<Option<Value>, &'static str> {
    let mut spec = Receiver { project: scope.project().map(str::to_owned), ..Receiver::default() };
    for recipient in recipients {
        match recipient.split_once('/') {
            Some(("contact", name)) => spec.contacts.push(name.to_owned()),
            Some(("team", name)) => spec.teams.push(name.to_owned()),
            Some(("channel", name)) => spec.channels.push(name.to_owned()),
            Some(("rotation", name)) if spec.rotation.is_none() => {
                spec.rotation = Some(name.to_owned())
            }
            _ => {
                return Err(
                    "a list takes contact/NAME, team/NAME, channel/NAME, and one rotation/NAME",
                );
            }
        }
    }
    let titles: Vec<_> =
        members(&spec).into_iter().map(|(kind, name)| title(state, kind, name)).collect();
    spec.title = titles.join(", ");
    if let Some(former) = state.spec::<Receiver>(former) {
        spec.fallback =
            former.fallback.iter().filter(|it| !spec.channels.contains(it)).cloned().collect();
        spec.template.clone_from(&former.template);
    }
    Ok((!recipients.is_empty()).then(|| json!(spec)))
}

/// The settings, with the choice as their default receiver.
pub(super) fn settings(state: &DeclaredState, subject: &Subject, choice: &Choice) -> Declared {
    let Key { kind, name } = subject.key.clone();
    let stored = state.get(kind, name.as_str());
    let mut spec = stored.map_or_else(|| json!({}), |it| (*it.spec).clone());
    spec["alertmanager"]["default_receiver"] =
        json!((!choice.first.is_empty()).then(|| subject.name()));
    Declared { kind, name, labels: stored.map(|it| it.labels.clone()).unwrap_or_default(), spec }
}

/// Puts the documents of each subject, and deletes its other objects unless something else has come to use them.
pub(super) fn replace(
    state: &DeclaredState,
    replacements: Vec<(Subject, Vec<Declared>)>,
    request: &mut Request,
) {
    let expect = |key: &Key| Expect::current(state, key);
    let mut unused = Vec::new();
    for (subject, documents) in replacements {
        let mut rest = keys(&subject);
        for put in documents.into_iter().map(Put::new) {
            rest.retain(|key| *key != put.key());
            request.puts.push(Put { expect: expect(&put.key()), ..put });
        }
        unused.extend(rest);
    }
    unused.retain(|key| expect(key) != Expect::Absent);
    if unused.is_empty() {
        return;
    }
    let after = supposed(state, request).without(&unused);
    let users = [Kind::Policy, Kind::Route, Kind::Team, Kind::Settings]
        .into_iter()
        .flat_map(|kind| after.of(kind));
    let used: HashSet<Key> =
        users.flat_map(|it| references(it.kind, &it.spec)).filter_map(|it| it.key()).collect();
    unused.retain(|key| !used.contains(key));
    request.deletes.extend(unused.into_iter().map(|key| Delete { expect: expect(&key), key }));
}
