//! Monitors: the things that people watch, as a view over hosts, exporters, targets and jobs. Pure.
//!
//! | declared | one monitor for | first id | name |
//! | --- | --- | --- | --- |
//! | host | the machine | `host:web-3` | the host's |
//! | target | each address | `target:NAME:HASH` | its label `host` or `instance`, else the address |
//! | exporter | each host that runs it, and the nodes | `exporter:NAME:HOST` | the exporter's; `NAME@HOST` for several |
//! | exporter that `asks` | each address, from each place | `exporter:NAME:HOST:HASH` | the address |
//! | job | the job | `job:NAME` | the job's |
//!
//! An edit that would change an id stores the old one in the object's `ids` (`admission::succession`). So an id says where
//! a monitor began, and only [`Monitor::source`] says what declares it now.
//!
//! People see the title, which is the object's or else the name. Thresholds, maintenances and dependencies never select
//! by it, so it can change at any time. The labels agree with `render::targets`, which a test there checks.
//!
//! An exporter that `asks` is no monitor itself. On a host it is a poller, which that host's maintenances and
//! dependencies cover.

mod exporter;
mod matchers;
mod paused;
mod paused_alerts;
mod plain_probes;
mod relabel;
mod select;
mod source;
mod targets;
#[cfg(test)]
mod tests;

pub use matchers::{KnownBy, matcher_sets, may_own};
pub use paused::Paused;
pub use paused_alerts::PausedAlerts;
pub use plain_probes::PlainProbes;
pub use select::{Monitors, host_of};
pub use source::{Poller, job_label, relay_jobs};

use crate::{
    Kind, Resource,
    cluster::DeclaredState,
    fingerprint::Fingerprint,
    host, job,
    label::Labels,
    resource::Key,
    spec::{Exporter, HOST_EXPORTER, Host, Target},
    title::{MAX_ADDRESS_CHARS, MAX_CHARS, printable},
};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};
use targets::TargetMonitors;

/// Scrape jobs whose targets are machines, even before they have been scraped.
pub const MACHINE_JOBS: [&str; 2] = ["node", HOST_EXPORTER];
/// The job of the nodes and their programs.
pub const OWN_JOB: &str = "watchkeep";
/// The labels that tell the series of one monitor from those of all others.
pub const IDENTITY: [&str; 5] = ["project", "job", "instance", "exporter", "via"];

/// The one series of a scrape whose exporter runs but gives no metrics. Its value is an HTTP status: 504 or 500.
pub const UNREADABLE: &str = "watchkeep_target_unreadable";
/// The parameter with which a scrape asks the scrape port for [`UNREADABLE`] instead of a failure.
pub const UNREADABLE_PARAMETER: &str = "watchkeep_unreadable";
/// The parameter that names a metric, which the scrape port gives as 0 if the exporter does not respond in time.
pub const UP_METRIC_PARAMETER: &str = "watchkeep_up_metric";
/// Beside [`UNREADABLE_PARAMETER`]: the `host:port` at which the scrape port finds out whether the server hangs.
pub const SERVER_PARAMETER: &str = "watchkeep_server";
/// The metric that is 0 if it does. Agents of earlier releases would apply [`UP_METRIC_PARAMETER`] to a slow server, too.
pub const SERVER_METRIC_PARAMETER: &str = "watchkeep_server_metric";

/// The kinds that monitors are made from.
pub const SOURCES: [Kind; 6] =
    [Kind::Host, Kind::Target, Kind::Exporter, Kind::Job, Kind::Project, Kind::ScrapeJob];

/// One thing that is watched.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Monitor {
    /// Unique, stable, and safe in a URL's path.
    pub id: String,
    /// Objects may select it by this. Not unique: a machine and an application on it may share one.
    pub name: String,
    /// What people call it; never empty.
    pub title: String,
    /// The object that declares it.
    pub source: Key,
    /// What is scraped or probed; for an exporter, the host that runs it.
    pub address: String,
    /// Name of the machine that it is, or runs on, where that is declared.
    pub machine: Option<String>,
    /// The labels of its series. Of a job's relabelling, only that of `job` and `instance` is followed.
    pub labels: Labels,
    /// Further labels that tell it from monitors with the same [`IDENTITY`], such as two records of one name server.
    pub distinct: Vec<String>,
    /// What an aggregated alert must keep to be its own.
    pub known_by: KnownBy,
}

impl Monitor {
    /// Empty if it has no such label, as in Prometheus.
    #[must_use]
    pub fn label(&self, name: &str) -> &str {
        self.labels.get(name).map_or("", String::as_str)
    }

    /// Empty if it belongs to none.
    #[must_use]
    pub fn project(&self) -> &str {
        self.label("project")
    }

    /// The labels that select its series and no others. An empty value stands for a missing label.
    pub fn identity(&self) -> impl Iterator<Item = (&str, &str)> {
        let names = self.distinct.iter().map(String::as_str);
        names.chain(IDENTITY).map(|name| (name, self.label(name)))
    }

    #[must_use]
    pub fn is_machine(&self) -> bool {
        MACHINE_JOBS.contains(&self.label("job"))
    }
}

/// What a message calls the subject of an alert: the name of its node or machine, or else its address.
#[must_use]
pub fn place(labels: &Labels) -> Option<&str> {
    let label = |name: &str| labels.get(name).map(|it| it.trim()).filter(|it| !it.is_empty());
    let node = label("node").filter(|_| label("job") == Some(OWN_JOB));
    // The `host` of a probe is the machine that it is sent from.
    node.or_else(|| label("host").filter(|_| label("via").is_none())).or_else(|| label("instance"))
}

/// The name of the object that first declared the monitor with this id.
#[must_use]
pub fn first_source(id: &str) -> Option<&str> {
    id.split(':').nth(1)
}

/// The id that the monitor of a remote target would have if the nodes checked it; `None` for all other monitors.
#[must_use]
pub fn id_without_place(id: &str) -> Option<String> {
    let ["exporter", name, _, address] = id.split(':').collect::<Vec<_>>()[..] else { return None };
    Some(format!("target:{name}:{address}"))
}

/// The options of the website check in the spec of a target or an exporter; null if it has none.
#[must_use]
pub fn check_of(spec: &serde_json::Value) -> &serde_json::Value {
    &spec.get("asks").unwrap_or(spec)["check"]
}

/// Where the spec of a target or an exporter lists what is scraped or probed, as a JSON pointer.
#[must_use]
pub fn addresses_pointer(spec: &serde_json::Value) -> &'static str {
    if spec["asks"].is_object() { "/asks/targets" } else { "/targets" }
}

/// All monitors: hosts, then targets, then exporters, then jobs, each by name.
#[must_use]
pub fn all(state: &DeclaredState) -> Arc<Monitors> {
    let compute = |outdated: Option<&Monitors>| {
        let targets = TargetMonitors::of(state, outdated.map(|it| &it.targets));
        let mut monitors = read(state, &targets);
        monitors.targets = targets;
        monitors
    };
    state.cached(&SOURCES, compute)
}

/// The monitors of one object, without [`Monitor::distinct`] and [`Monitor::known_by`], which require [`all`].
#[must_use]
pub fn of_source(state: &DeclaredState, source: &Key) -> Vec<Monitor> {
    let Some(object) = state.get(source.kind, source.name.as_str()) else { return Vec::new() };
    match source.kind {
        Kind::Host => of_host(object, state).into_iter().collect(),
        Kind::Target => targets::monitors(object, state),
        Kind::Job => vec![of_job(object, state)],
        Kind::Exporter => {
            let Some(exporter) = object.spec::<Exporter>() else { return Vec::new() };
            let own = exporter::monitors(object, exporter, state);
            if exporter.asks.is_none() {
                return own;
            }
            exporter::remote_monitors(object, exporter, &own).collect()
        }
        _ => Vec::new(),
    }
}

fn read(state: &DeclaredState, targets: &TargetMonitors) -> Monitors {
    let hosts = state.of(Kind::Host).filter_map(|it| of_host(it, state)).map(Arc::new);
    let mut listed: Vec<_> = hosts.chain(targets.iter().cloned()).collect();
    let mut pollers = Vec::new();
    for object in state.of(Kind::Exporter) {
        let Some(exporter) = object.spec::<Exporter>() else { continue };
        let own = exporter::monitors(object, exporter, state);
        if exporter.asks.is_some() {
            listed.extend(exporter::remote_monitors(object, exporter, &own).map(Arc::new));
            pollers.extend(own.into_iter().filter(|it| it.machine.is_some()));
        } else {
            listed.extend(own.into_iter().map(Arc::new));
        }
    }
    listed.extend(state.of(Kind::Job).map(|it| Arc::new(of_job(it, state))));
    PlainProbes::of(state).label_monitors(&mut listed);
    distinguish(&mut listed);
    matchers::set_known_by(&mut listed, &pollers);
    let mut monitors: Monitors = listed.into_iter().collect();
    monitors.pollers = pollers;
    monitors
}

fn distinguish(monitors: &mut [Arc<Monitor>]) {
    let mut groups: HashMap<[&str; 5], Vec<usize>> = HashMap::new();
    for (at, monitor) in monitors.iter().enumerate() {
        groups.entry(IDENTITY.map(|name| monitor.label(name))).or_default().push(at);
    }
    let groups: Vec<Vec<usize>> = groups.into_values().filter(|group| group.len() > 1).collect();
    for group in groups {
        let twins = || group.iter().map(|at| &monitors[*at]);
        let names: BTreeSet<&String> = twins().flat_map(|it| it.labels.keys()).collect();
        let differs = |name: &&String| {
            !name.starts_with("__")
                && twins().any(|it| it.label(name) != monitors[group[0]].label(name))
        };
        let distinct: Vec<String> = names.into_iter().filter(differs).cloned().collect();
        for at in group {
            Arc::make_mut(&mut monitors[at]).distinct.clone_from(&distinct);
        }
    }
}

fn of_host(object: &Resource, state: &DeclaredState) -> Option<Monitor> {
    let name = object.name.as_str();
    let labels = host::dimensions(object, state);
    Some(Monitor {
        id: format!("host:{name}"),
        name: name.to_owned(),
        title: title(own_title(object), None, name),
        source: object.key(),
        address: object.spec::<Host>()?.address.clone(),
        machine: Some(name.to_owned()),
        distinct: Vec::new(),
        known_by: KnownBy::All,
        labels: with(labels, [("job", HOST_EXPORTER), ("instance", name)]),
    })
}

fn of_target(object: &Resource, target: &Target, address: &str, dimensions: &Labels) -> Monitor {
    let mut labels = with(Labels::new(), [("job", &target.job), ("instance", address)]);
    labels.extend(target.labels.clone());
    labels.extend(dimensions.clone());
    let machine = labels.get("host").cloned();
    // Labels are for all addresses of a target, so they cannot name one of several.
    let named = machine.as_ref().or_else(|| labels.get("instance"));
    let is_one = target.targets.len() == 1;
    let name = named.filter(|_| is_one).map_or(address, String::as_str);
    Monitor {
        id: lasting_id(&target.ids, format!("target:{}:{}", object.name, hash(address))),
        name: name.to_owned(),
        title: target.titles.get(address).cloned().unwrap_or_else(|| {
            let own = own_title(object).or_else(|| chosen_name(&object.labels));
            title(own, Some(address).filter(|_| !is_one), name)
        }),
        source: object.key(),
        address: address.to_owned(),
        machine,
        distinct: Vec::new(),
        known_by: KnownBy::All,
        labels,
    }
}

/// The monitor of a `job`.
#[must_use]
pub fn of_job(object: &Resource, state: &DeclaredState) -> Monitor {
    let name = object.name.as_str();
    let labels = state.project_labels(object.spec["project"].as_str().unwrap_or_default());
    Monitor {
        id: format!("job:{name}"),
        name: name.to_owned(),
        title: title(own_title(object), None, name),
        source: object.key(),
        address: name.to_owned(),
        machine: object.spec["host"].as_str().map(str::to_owned),
        distinct: Vec::new(),
        known_by: KnownBy::All,
        labels: with(labels, [("job", job::pool(&object.spec)), ("instance", name)]),
    }
}

fn lasting_id(ids: &BTreeMap<String, String>, derived: String) -> String {
    ids.get(&derived).cloned().unwrap_or(derived)
}

/// `part` tells apart the monitors of one object.
fn title(own: Option<&str>, part: Option<&str>, name: &str) -> String {
    match (own.map(|it| printable(it, MAX_CHARS)), part) {
        (Some(title), Some(part)) => format!("{title} ({part})"),
        (Some(title), None) => title,
        (None, _) => printable(name, MAX_ADDRESS_CHARS),
    }
}

fn own_title(object: &Resource) -> Option<&str> {
    object.spec["title"].as_str().map(str::trim).filter(|it| !it.is_empty())
}

/// The name that was typed into a pack's form. One that was derived from the address begins with the pack's name.
#[must_use]
pub fn chosen_name(object_labels: &Labels) -> Option<&str> {
    let pack = object_labels.get("pack")?;
    let service = object_labels.get("service")?;
    let is_derived =
        service.strip_prefix(pack).is_some_and(|it| it.is_empty() || it.starts_with('-'));
    (!is_derived).then_some(service)
}

fn with<const N: usize>(mut labels: Labels, more: [(&str, &str); N]) -> Labels {
    labels.extend(more.map(|(name, value)| (name.to_owned(), value.to_owned())));
    labels
}

fn hash(address: &str) -> Fingerprint {
    Fingerprint::of(&with(Labels::new(), [("", address)]))
}
