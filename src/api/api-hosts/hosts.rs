//! The reports of hosts, joined with their declarations: the field `observed` in the responses of `/api/v1/hosts` and
//! `/api/v1/exporters`.

use super::{
    deployments::{self, ObservedDeployment},
    exporters::{ObservedExporter, OnHosts},
    found::FoundService,
    version_rollouts::{self, ObservedRenewal},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_access::Identity;
use watchkeep_admission::kept_fault;
use watchkeep_admission::packs::OfferedPacks;
use watchkeep_discovery::REFUSED;
use watchkeep_model::{
    Kind, Resource,
    cluster::{DeclaredState, Member},
    host::{Choice, Disk, ExporterReport, HostFault, StoredHost, Wrong, node_row, wrong},
    shard::Shard,
    spec::{Exporter, HOST_EXPORTER, Host, RoleName},
};
use watchkeep_pack::Coverage;
use watchkeep_render::Placement;
use watchkeep_store::{Store, StoreError, command::Space};
use watchkeep_web::{
    AppState,
    cache::TimedCache,
    deps::{Deps, off_runtime},
    error::Problem,
    lenient,
    observed::Observed,
    open::Open,
};

/// An upper bound that is never reached.
const MAX_ROWS: usize = 100_000;

/// A host as its agent reports it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ObservedHost {
    /// The time of the report; RFC 3339. A host on which nothing changes reports once an hour.
    pub at: String,
    /// Version of the agent.
    pub version: String,
    /// `Debian GNU/Linux 13 (trixie)`
    pub os: String,
    /// `6.12.48+deb13-amd64`
    pub kernel: String,
    /// `x86_64`
    pub arch: String,
    pub processors: u32,
    pub memory_bytes: u64,
    /// Local file systems.
    #[serde(deserialize_with = "lenient::unread")]
    disks: Vec<Disk>,
    /// Its addresses, the most likely to be reachable first.
    pub addresses: Vec<String>,
    /// How far its clock is ahead of the cluster's; negative = behind.
    pub clock_ahead_ms: Option<i64>,
    /// The declared exporters that it has reported on, by name.
    #[serde(deserialize_with = "lenient::unread")]
    exporters: BTreeMap<String, ObservedExporter>,
    /// Services that run there and could be monitored, but are not.
    pub found: Vec<FoundService>,
    /// It runs Docker or Podman, which its agent reads only after `watchkeep agent allow-containers`.
    pub containers_need_permission: bool,
    /// Problems that need attention, the worst first.
    #[schemars(with = "Vec<Wrong>")]
    pub wrong: Vec<HostProblem>,
}

/// A [`Wrong`] whose kind a client need not know.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct HostProblem {
    pub what: Open<HostFault>,
    pub about: String,
    pub value: Option<i64>,
    pub message: String,
}

impl From<Wrong> for HostProblem {
    fn from(Wrong { what, about, value, message }: Wrong) -> Self {
        Self { what: what.into(), about, value, message }
    }
}

/// The observed state of an object.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub enum Observation {
    Host(Box<ObservedHost>),
    Exporter(Box<OnHosts>),
}

/// The latest reports of all hosts, by agent id.
#[derive(Debug, Default)]
pub(crate) struct Reports {
    /// The index as of which they were read.
    index: u64,
    stored: BTreeMap<String, StoredHost>,
    /// Machine id → names of the hosts that have it.
    machines: BTreeMap<String, Vec<String>>,
}

pub(crate) type Cache = TimedCache<Reports>;

/// Whether objects of this kind have an observed state.
pub const fn is_observed(kind: Kind) -> bool {
    matches!(kind, Kind::Host | Kind::Exporter)
}

/// The observed state of hosts and exporters, as one client sees it.
pub struct HostView {
    reports: Arc<Reports>,
    state: Arc<DeclaredState>,
    monitored: Coverage,
    deployments: BTreeMap<String, ObservedDeployment>,
    /// By program.
    renewals: BTreeMap<String, ObservedRenewal>,
    /// Whether the client may read logs.
    reads_logs: bool,
    /// Why a detected service could not be monitored, by host.
    refused: BTreeMap<String, String>,
}

impl HostView {
    /// Reflects every change that has been announced to clients.
    pub async fn of(state: &AppState, deps: &Deps, identity: &Identity) -> Result<Self, Problem> {
        let reports = Reports::current(&state.cache::<Cache>(), deps).await?;
        let reads_logs = identity.access.within(RoleName::Operator).is_all();
        let declared = deps.unconfined_state();
        let monitored = Coverage::of(declared.clone(), OfferedPacks::read(&deps.store)?.packs);
        let deployments = deployments::all(deps)?;
        let renewals = version_rollouts::all(deps, &reports, reads_logs)?;
        let refused = if reads_logs { refused(&deps.store)? } else { BTreeMap::new() };
        Ok(Self { reports, state: declared, monitored, deployments, renewals, reads_logs, refused })
    }

    /// A declared host or exporter with its latest report.
    pub fn with<'a>(&self, object: &'a Resource) -> Observed<Observation, &'a Resource> {
        let observed = match object.kind {
            Kind::Exporter => object
                .spec()
                .map(|spec| Observation::Exporter(Box::new(self.on_hosts(object, spec)))),
            _ => self
                .reports
                .of(object)
                .map(|stored| Observation::Host(Box::new(self.host(object, stored)))),
        };
        Observed { object, observed }
    }

    fn host(&self, object: &Resource, stored: &StoredHost) -> ObservedHost {
        let name = object.name.as_str();
        let report = stored.report.clone();
        let duplicates = self.reports.machines.get(&report.machine).into_iter().flatten();
        let duplicates: Vec<&str> =
            duplicates.map(String::as_str).filter(|other| *other != name).collect();
        let found = self.monitored.missing(object, &report);
        let refused = self.refused.get(&object.key().to_string()).map(|why| Wrong {
            what: HostFault::Service,
            about: why.clone(),
            value: None,
            message: why.clone(),
        });
        let exporters = report.exporters.into_iter().filter(|(name, _)| name != HOST_EXPORTER);
        let exporters =
            exporters.map(|(name, it)| (name, ObservedExporter::new(it, self.reads_logs)));
        ObservedHost {
            at: stored.at.to_string(),
            version: report.version,
            os: report.os,
            kernel: report.kernel,
            arch: report.arch,
            processors: report.processors,
            memory_bytes: report.memory_bytes,
            disks: report.disks,
            addresses: report.addresses.iter().map(ToString::to_string).collect(),
            clock_ahead_ms: report.clock_ahead_ms,
            exporters: exporters.collect(),
            found: found.into_iter().map(FoundService::from).collect(),
            containers_need_permission: report.containers.needs_permission,
            wrong: wrong(stored, &duplicates).into_iter().chain(refused).map(Into::into).collect(),
        }
    }

    fn on_hosts(&self, object: &Resource, spec: &Exporter) -> OnHosts {
        let choice = Choice::of(spec);
        let hosts = self.state.of(Kind::Host).filter(|host| choice.takes(host));
        let exporter_state = |stored: &StoredHost| {
            let reported = stored.report.exporters.get(object.name.as_str())?.clone();
            let report = ExporterReport { log: Vec::new(), ..reported };
            Some(ObservedExporter::new(report, self.reads_logs))
        };
        let on_host = |host: &Resource| self.reports.of(host).and_then(exporter_state);
        let placement = Placement::of(&self.state);
        let nodes = self.state.members.values();
        let nodes = nodes.filter(|it| spec.central && placement.has(it.id, Shard::FIRST));
        let on_node = |node: &Member| {
            let stored = self.reports.stored.get(&node_row(node.id));
            (node.name.clone(), stored.and_then(exporter_state))
        };
        let is_missing = |name: &&String| self.state.get(Kind::Host, name).is_none();
        OnHosts {
            hosts: hosts.map(|host| (host.name.to_string(), on_host(host))).collect(),
            nodes: nodes.map(on_node).collect(),
            missing: spec.hosts.iter().filter(is_missing).cloned().collect(),
            deployment: self.deployments.get(object.name.as_str()).cloned(),
            renewal: self.renewals.get(&spec.program).cloned(),
        }
    }
}

/// Why detected services are not monitored, by `host/NAME`.
fn refused(store: &Store) -> Result<BTreeMap<String, String>, StoreError> {
    let (faults, _) = kept_fault::all(store)?;
    let faults = faults.into_iter().filter(|fault| fault.code == REFUSED);
    Ok(faults.map(|fault| (fault.object, fault.message)).collect())
}

impl Reports {
    /// The cached reports, unless a host has changed or reported since.
    async fn current(last: &Cache, deps: &Deps) -> Result<Arc<Self>, Problem> {
        let reading = deps.clone();
        let read =
            async { off_runtime(move || Self::read(&reading)).await?.map_err(Problem::from) };
        let is_old = |known: &Self| deps.store.has_changed(known.index, Kind::Host, Space::Host);
        last.get_unless(is_old, read).await
    }

    fn read(deps: &Deps) -> Result<Self, StoreError> {
        let index = deps.store.state().index;
        let rows = deps.store.rows(Space::Host, b"", MAX_ROWS)?.into_iter();
        let parse = |key: &[u8], row: &[u8]| {
            Some((str::from_utf8(key).ok()?.to_owned(), serde_json::from_slice(row).ok()?))
        };
        let stored: BTreeMap<String, StoredHost> =
            rows.filter_map(|(key, _, row)| parse(&key, &row)).collect();
        let mut found = Self { index, stored, machines: BTreeMap::new() };
        for host in deps.unconfined_state().of(Kind::Host) {
            let machine = found.of(host).map(|stored| stored.report.machine.clone());
            if let Some(machine) = machine.filter(|machine| !machine.is_empty()) {
                found.machines.entry(machine).or_default().push(host.name.to_string());
            }
        }
        Ok(found)
    }

    /// The latest report of a declared host.
    pub(super) fn of(&self, host: &Resource) -> Option<&StoredHost> {
        self.stored.get(&host.spec::<Host>()?.agent)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_store::command::Change;
    use watchkeep_web::testing::site::bare_site;

    #[tokio::test]
    async fn reports_are_read_again_only_when_one_has_changed() {
        let site = bare_site().await;
        let deps = site.state.deps().unwrap();
        let last = Cache::default();
        let after = async |space: Space| {
            let put = Change::PutRow(space, "x".into(), "{}".into());
            deps.write("test", "", Vec::new(), vec![put]).await.unwrap();
            Reports::current(&last, deps).await.unwrap()
        };
        let first = after(Space::Host).await;
        assert!(Arc::ptr_eq(&first, &after(Space::Lease).await));
        assert!(!Arc::ptr_eq(&first, &after(Space::Host).await));
    }
}
