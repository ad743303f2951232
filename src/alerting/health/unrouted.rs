//! Alerts that reach nobody: those that fire, and those that a change would set up. Pure.

use super::{
    alert::{AlertState, KnownAlert},
    receivers::alert_labels,
};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_admission::recipients::{lacks_addresses, title};
use watchkeep_model::{
    Kind, Resource, UnixMs,
    cluster::DeclaredState,
    host,
    label::{DIMENSIONS, Labels},
    observed::Fault,
    spec::{Exporter, RuleGroup, Target},
};
use watchkeep_pack::PACK;
use watchkeep_render::routing::{self, Matching};

const CODE: &str = "WK-5020";
const ADVICE: &str = "check that the recipients have addresses, add a policy or route, or set \
    `alertmanager.default_receiver` in the settings";
/// The most alerts that a message names.
const MAX_NAMED: usize = 5;

/// Alerts of one project that would reach nobody.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Unrouted {
    /// Empty = no project.
    pub project: String,
    /// Their names; empty = any critical alert.
    pub alerts: BTreeSet<String>,
}

impl Unrouted {
    /// The warning, in English.
    #[must_use]
    pub fn message(&self) -> String {
        let alerts = match self.alerts.is_empty() {
            true => "critical alerts".to_owned(),
            false => names(self.alerts.iter().map(String::as_str)),
        };
        format!("nobody would be notified of {alerts} {}: {ADVICE} ({CODE})", place(&self.project))
    }
}

/// The fault of default recipients without an address, whether or not an alert fires.
#[must_use]
pub fn default_fault(state: &DeclaredState) -> Option<Fault> {
    let name = state.settings().alertmanager.default_receiver.as_deref()?;
    let receiver = state.get(Kind::Receiver, name)?;
    lacks_addresses(state, name).then(|| Fault {
        code: CODE.to_owned(),
        object: "settings/default".to_owned(),
        message: format!(
            "the default recipients ({}) cannot be notified: add an address or a mail channel, or \
             choose others",
            title(state, Kind::Receiver, name)
        ),
        since: receiver.updated,
    })
}

/// One fault for each project with firing alerts that go to no receiver with an address.
#[must_use]
pub fn faults(state: &DeclaredState, alerts: &[KnownAlert]) -> Vec<Fault> {
    let mut by_project: BTreeMap<&str, Vec<&KnownAlert>> = BTreeMap::new();
    for alert in alerts {
        if alert.state == AlertState::Firing
            && alert.receivers.iter().all(|it| lacks_addresses(state, it))
            && wants_receiver(&alert.labels)
        {
            let is_declared = state.get(Kind::Project, &alert.project).is_some();
            by_project
                .entry(if is_declared { &alert.project } else { "" })
                .or_default()
                .push(alert);
        }
    }
    let fault = |(project, alerts): (&str, Vec<&KnownAlert>)| {
        let starts = alerts.iter().filter_map(|alert| UnixMs::parse(&alert.starts_at).ok());
        let names = names(alerts.iter().map(|alert| alert.name.as_str()));
        Fault {
            code: CODE.to_owned(),
            object: match project {
                "" => "settings/default".to_owned(),
                _ => format!("project/{project}"),
            },
            message: format!("nobody is notified of {names}, firing {}: {ADVICE}", place(project)),
            since: starts.min().unwrap_or_default(),
        }
    };
    by_project.into_iter().map(fault).collect()
}

/// The alerts that `changed` objects of `state` set up and that certainly reach nobody. A route on a
/// label that only the series have, such as `instance`, counts as reaching its receiver.
#[must_use]
pub fn planned(state: &DeclaredState, changed: &[&Resource]) -> Vec<Unrouted> {
    let affects_default =
        changed.iter().any(|it| matches!(it.kind, Kind::Settings | Kind::Receiver | Kind::Channel));
    let default = default_fault(state).filter(|_| affects_default).map(|_| (None, Labels::new()));
    let sources: BTreeSet<(Option<&String>, Labels)> = changed
        .iter()
        .flat_map(|it| series_dimensions(state, it).into_iter().map(|of| (it.labels.get(PACK), of)))
        .chain(default)
        .collect();
    let groups: Vec<&&Resource> = changed.iter().filter(|it| it.kind == Kind::RuleGroup).collect();
    if sources.is_empty() && groups.is_empty() {
        return Vec::new();
    }
    let Ok(tree) = routing::tree(state) else { return Vec::new() };
    let Ok(matching) = Matching::of(&tree) else { return Vec::new() };
    let mut found: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let mut check = |mut labels: Labels, dimensions: Option<&Labels>| {
        for (name, value) in dimensions.into_iter().flatten() {
            labels.entry(name.clone()).or_insert_with(|| value.clone());
        }
        let is_unknown = |name: &str| match labels.get(name) {
            Some(value) => value.contains("{{"),
            None if DIMENSIONS.contains(&name) => dimensions.is_none(),
            None => name != "severity",
        };
        let receivers = matching.possible_receivers(&labels, &is_unknown);
        if wants_receiver(&labels) && receivers.iter().all(|it| lacks_addresses(state, it)) {
            let project = labels.remove("project").unwrap_or_default();
            found.entry(project).or_default().extend(labels.remove("alertname"));
        }
    };
    for (pack, dimensions) in &sources {
        let of_pack = |group: &&Resource| pack.is_some() && group.labels.get(PACK) == *pack;
        let mut alerts: Vec<Labels> =
            state.of(Kind::RuleGroup).filter(of_pack).flat_map(alerts).collect();
        if alerts.is_empty() {
            alerts.push(Labels::from([("severity".to_owned(), "critical".to_owned())]));
        }
        alerts.into_iter().for_each(|labels| check(labels, Some(dimensions)));
    }
    let packs: BTreeSet<&String> = sources.iter().filter_map(|(pack, _)| *pack).collect();
    for group in groups {
        // The rules of a pack were checked above, for the service that is set up.
        if group.labels.get(PACK).is_some_and(|pack| packs.contains(pack)) {
            continue;
        }
        let project = group.spec["project"].as_str().filter(|project| !project.is_empty());
        let dimensions = project.map(|project| state.project_labels(project));
        alerts(group).into_iter().for_each(|labels| check(labels, dimensions.as_ref()));
    }
    found.into_iter().map(|(project, alerts)| Unrouted { project, alerts }).collect()
}

/// By Prometheus' convention, an alert with `severity: none` is meant for no person.
fn wants_receiver(labels: &Labels) -> bool {
    labels.get("severity").is_none_or(|severity| severity != "none")
}

/// The labels of each alerting rule that a group runs.
fn alerts(group: &Resource) -> Vec<Labels> {
    let Some(group) = group.spec::<RuleGroup>() else { return Vec::new() };
    let enabled = group.rules.iter().filter(|rule| !rule.disabled);
    enabled.filter_map(|rule| alert_labels(group, rule)).collect()
}

/// The dimension labels of the series that a target or an exporter brings.
fn series_dimensions(state: &DeclaredState, object: &Resource) -> Vec<Labels> {
    let with = |inherited: Labels, own: &Labels| -> Labels {
        let own = own.iter().filter(|(name, _)| DIMENSIONS.contains(&name.as_str()));
        own.map(|(name, value)| (name.clone(), value.clone())).chain(inherited).collect()
    };
    if object.kind == Kind::Target
        && let Ok(target) = object.parse_spec::<Target>()
    {
        return vec![with(state.project_labels(&target.project), &target.labels)];
    }
    if object.kind == Kind::Job {
        return vec![state.project_labels(object.spec["project"].as_str().unwrap_or_default())];
    }
    let Some(exporter) = object.spec::<Exporter>() else { return Vec::new() };
    if let Some(project) = &exporter.project {
        return vec![with(state.project_labels(project), &exporter.labels)];
    }
    let choice = host::Choice::of(exporter);
    let hosts = state.of(Kind::Host).filter(|it| choice.takes(it));
    let places = hosts.map(|it| Some(it.name.as_str())).chain(exporter.central.then_some(None));
    places.map(|it| with(exporter.inherited_labels(it, state), &exporter.labels)).collect()
}

fn place(project: &str) -> String {
    match project {
        "" => "without a project".to_owned(),
        _ => format!("in project {project}"),
    }
}

fn names<'a>(names: impl Iterator<Item = &'a str>) -> String {
    let names: Vec<&str> = names.collect::<BTreeSet<_>>().into_iter().collect();
    match names.split_at_checked(MAX_NAMED) {
        Some((first, rest @ [_, ..])) => format!("{} and {} more", first.join(", "), rest.len()),
        _ => names.join(", "),
    }
}
