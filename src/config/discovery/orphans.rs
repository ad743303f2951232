//! Decides when the monitor of a removed container becomes dormant, resumes, or is deleted. Pure.

use serde_json::json;
use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap},
};
use watchkeep_admission::{Delete, Expect, Put};
use watchkeep_base::timings::Timings;
use watchkeep_model::{
    Kind, Resource, UnixMs,
    cluster::DeclaredState,
    dependency::Graph,
    host::{StoredHost, dormant},
    maintenance::DeclaredMaintenance,
    monitor::{self, Monitor, Paused},
    reference::references,
    resource::{Declared, Key},
    spec::{APPLICATION_PROGRAM, CHECK_PROGRAM, Exporter},
};
use watchkeep_pack::{PACK, SERVICE};

const DORMANT_MS: u64 = dormant::DAYS * 86_400_000;
/// Per host, which must not be able to fill the store. The oldest go first.
const MAX_DORMANT: usize = 100;

/// What is to happen to the monitor of a container.
pub(super) struct Orphan {
    pub(super) pack: String,
    pub(super) container: String,
    pub(super) step: Step,
}

pub(super) enum Step {
    Pause(Put),
    Resume(Delete),
    Remove(Vec<Delete>),
}

pub(super) struct Dormant<'s> {
    monitor: Monitor,
    pub(super) exporter: &'s Resource,
    pause: &'s Resource,
}

/// The newest first. The key is empty for an exporter that has moved to the nodes.
pub(super) fn dormant_by_host(state: &DeclaredState) -> HashMap<String, Vec<Dormant<'_>>> {
    let pauses = dormant::pauses(state);
    let mut by_host: HashMap<String, Vec<Dormant<'_>>> = HashMap::new();
    for monitor in Paused::of(state).monitors().filter(|it| it.source.kind == Kind::Exporter) {
        let Some(&pause) = pauses.get(monitor.id.as_str()) else { continue };
        let Some(exporter) = state.get(Kind::Exporter, monitor.source.name.as_str()) else {
            continue;
        };
        let host = monitor.machine.clone().unwrap_or_default();
        by_host.entry(host).or_default().push(Dormant {
            monitor: monitor.clone(),
            exporter,
            pause,
        });
    }
    for of_host in by_host.values_mut() {
        of_host.sort_by_key(|it| Reverse(it.pause.created));
    }
    by_host
}

impl Dormant<'_> {
    /// The pause, if the monitor was changed to read something other than the awaited container. What a check reads is
    /// not declared.
    pub(super) fn outdated_pause(&self) -> Option<Delete> {
        let spec = self.exporter.spec::<Exporter>()?;
        let is_current = spec.program == CHECK_PROGRAM
            || spec.container().as_ref() == self.pause.labels.get(dormant::LABEL);
        (!is_current).then(|| delete(self.pause))
    }
}

/// A report is untrusted: it affects only what a pack has declared for a container of that one host.
pub(super) fn of_host(
    state: &DeclaredState,
    host: &Resource,
    stored: &StoredHost,
    dormant: &[Dormant<'_>],
    now: UnixMs,
    pruning_time: UnixMs,
) -> Vec<Orphan> {
    let is_own = |exporter: &Resource| {
        exporter.labels.contains_key(SERVICE)
            && exporter
                .spec::<Exporter>()
                .is_some_and(|it| it.has_one_place() && it.hosts == [host.name.as_str()])
    };
    let mut found = Vec::new();
    for (position, Dormant { monitor, exporter, pause }) in dormant.iter().enumerate() {
        let is_expired = pruning_time.since(pause.created) >= DORMANT_MS || position >= MAX_DORMANT;
        let Some(container) = pause.labels.get(dormant::LABEL) else { continue };
        if is_running(exporter, container, stored) {
            found.extend(orphan(exporter, container, Step::Resume(delete(pause))));
        } else if is_expired && is_own(exporter) && !is_in_maintenance(state, monitor, now) {
            let mut deletes = deletes(state, exporter);
            deletes.push(delete(pause));
            found.extend(orphan(exporter, container, Step::Remove(deletes)));
        }
    }
    for name in &stored.report.containers.orphans {
        // An older report may be about an earlier exporter of this name.
        let exporter = state.get(Kind::Exporter, name).filter(|it| it.updated <= stored.at);
        let Some(exporter) = exporter.filter(|it| is_own(it)) else { continue };
        let Some(container) = container_of(exporter, stored) else { continue };
        if !is_running(exporter, &container, stored)
            && dormant.iter().all(|it| it.exporter.name != exporter.name)
            && let Some(pause) = pause(state, exporter, &container, now)
        {
            found.extend(orphan(exporter, &container, Step::Pause(pause)));
        }
    }
    found
}

fn container_of(exporter: &Resource, stored: &StoredHost) -> Option<String> {
    let spec = exporter.spec::<Exporter>()?;
    if spec.program == CHECK_PROGRAM {
        return stored.report.containers.orphaned_logs.get(exporter.name.as_str()).cloned();
    }
    spec.container()
}

fn orphan(exporter: &Resource, container: &str, step: Step) -> Option<Orphan> {
    Some(Orphan { pack: exporter.labels.get(PACK)?.clone(), container: container.to_owned(), step })
}

fn is_running(exporter: &Resource, container: &str, stored: &StoredHost) -> bool {
    let Some(spec) = exporter.spec::<Exporter>() else { return false };
    stored.report.containers.services.iter().any(|it| {
        (it.name == container || it.aliases.iter().any(|alias| alias == container))
            && (it.is_application || spec.program != APPLICATION_PROGRAM)
    })
}

/// `None` during a maintenance.
fn pause(state: &DeclaredState, exporter: &Resource, container: &str, now: UnixMs) -> Option<Put> {
    let monitor = monitor::of_source(state, &exporter.key()).pop();
    let monitor = monitor.filter(|it| !is_in_maintenance(state, it, now))?;
    let declared = Declared {
        kind: Kind::Pause,
        name: format!("dormant.{:.200}.{}", exporter.name.as_str(), state.index).parse().ok()?,
        labels: [(dormant::LABEL.to_owned(), container.to_owned())].into(),
        spec: json!(monitor.pause()),
    };
    Some(Put { expect: Expect::Absent, ..Put::new(declared) })
}

/// The wait for a container starts anew at the end of a window, so that one which does not return alerts first.
fn is_in_maintenance(state: &DeclaredState, monitor: &Monitor, now: UnixMs) -> bool {
    let wait_ms = Timings::get().container_removed.as_secs() * 1000;
    let since = UnixMs(now.0.saturating_sub(wait_ms));
    DeclaredMaintenance::all(state)
        .filter(|it| it.schedule.windows(since, now).next().is_some())
        .any(|it| it.covered(&Graph::of(state)).iter().any(|covered| covered.id == monitor.id))
}

fn delete(object: &Resource) -> Delete {
    Delete { key: object.key(), expect: Expect::Revision(object.revision) }
}

/// The objects of an exporter's service, except those that others use.
fn deletes(state: &DeclaredState, exporter: &Resource) -> Vec<Delete> {
    let is_own = |it: &&Resource| {
        let is_part = it.kind != Kind::Exporter || it.name == exporter.name;
        is_part
            && [PACK, SERVICE]
                .iter()
                .all(|label| it.labels.get(*label) == exporter.labels.get(*label))
    };
    let objects = Kind::ALL.iter().flat_map(|kind| state.of(*kind));
    let (own, others): (Vec<&Resource>, Vec<&Resource>) = objects.partition(is_own);
    let used: BTreeSet<Key> = others
        .iter()
        .flat_map(|it| references(it.kind, &it.spec))
        .filter_map(|it| it.key())
        .collect();
    let unused = own.into_iter().filter(|it| !used.contains(&it.key()));
    unused.map(delete).collect()
}
