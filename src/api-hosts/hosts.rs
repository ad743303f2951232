//! What hosts say of themselves, beside what is declared of them: `observed` in the answers of
//! `/api/v1/hosts` and `/api/v1/exporters`.

use super::{
    deployments::{self, ObservedDeployment},
    exporters::{ObservedExporter, OnHosts},
    found::FoundService,
    version_rollouts::{self, ObservedRenewal},
};
use schemars::JsonSchema;
use serde::Serialize;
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
};

/// More than there ever are.
const ROWS: usize = 100_000;

/// How a host is, in the words of its agent.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
pub struct ObservedHost {
    /// When it said so; RFC 3339. A host on which nothing changes says so once an hour.
    at: String,
    /// Version of the agent.
    version: String,
    /// `Debian GNU/Linux 13 (trixie)`
    os: String,
    /// `6.12.48+deb13-amd64`
    kernel: String,
    /// `x86_64`
    arch: String,
    /// How many.
    processors: u32,
    /// All of it.
    memory_bytes: u64,
    /// Local file systems.
    disks: Vec<Disk>,
    /// At which it can be reached, the likeliest first.
    addresses: Vec<String>,
    /// How far its clock is ahead of the cluster's; negative = behind.
    clock_ahead_ms: Option<i64>,
    /// The exporters that were declared for it and that it knows of, by name.
    exporters: BTreeMap<String, ObservedExporter>,
    /// What runs there and could be monitored, but is not.
    found: Vec<FoundService>,
    /// What somebody should look at, the worst first.
    wrong: Vec<Wrong>,
}

/// What is seen of an object.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub(super) enum Observation {
    Host(Box<ObservedHost>),
    Exporter(Box<OnHosts>),
}

/// An object with what is seen of it.
#[derive(Debug, Serialize)]
pub struct ObservedObject<'a> {
    #[serde(flatten)]
    object: &'a Resource,
    #[serde(skip_serializing_if = "Option::is_none")]
    observed: Option<Observation>,
}

/// What all hosts have said, by the id of their agent.
#[derive(Debug, Default)]
pub(crate) struct Reports {
    /// The index as of which they were read.
    index: u64,
    kept: BTreeMap<String, StoredHost>,
    /// Machine id → names of the hosts that have it.
    machines: BTreeMap<String, Vec<String>>,
}

/// The last look at them.
pub(crate) type Cache = TimedCache<Reports>;

/// Whether more is seen of objects of this kind than is declared.
pub const fn is_observed(kind: Kind) -> bool {
    matches!(kind, Kind::Host | Kind::Exporter)
}

/// What somebody sees of hosts, and of what runs there.
pub struct HostView {
    reports: Arc<Reports>,
    state: Arc<DeclaredState>,
    monitored: Coverage,
    deployments: BTreeMap<String, ObservedDeployment>,
    /// By program.
    renewals: BTreeMap<String, ObservedRenewal>,
    /// Whether they read logs.
    reads_logs: bool,
    /// What was found and cannot be monitored, by host.
    refused: BTreeMap<String, String>,
}

impl HostView {
    /// With everything that clients have been told of by now.
    pub async fn of(state: &AppState, deps: &Deps, identity: &Identity) -> Result<Self, Problem> {
        let reports = Reports::now(&state.cache::<Cache>(), deps).await?;
        let reads_logs = identity.access.within(RoleName::Operator).is_all();
        let declared = deps.unconfined_state();
        let monitored = Coverage::of(declared.clone(), OfferedPacks::read(&deps.store)?.packs);
        let deployments = deployments::all(deps)?;
        let renewals = version_rollouts::all(deps, &reports, reads_logs)?;
        let refused = if reads_logs { refused(&deps.store)? } else { BTreeMap::new() };
        Ok(Self { reports, state: declared, monitored, deployments, renewals, reads_logs, refused })
    }

    /// A declared host or exporter with what was said last of it.
    pub fn with<'a>(&self, object: &'a Resource) -> ObservedObject<'a> {
        let observed = match object.kind {
            Kind::Exporter => object
                .spec_as()
                .ok()
                .map(|spec| Observation::Exporter(Box::new(self.on_hosts(object, &spec)))),
            _ => self
                .reports
                .of(object)
                .map(|kept| Observation::Host(Box::new(self.host(object, kept)))),
        };
        ObservedObject { object, observed }
    }

    fn host(&self, object: &Resource, kept: &StoredHost) -> ObservedHost {
        let (name, report) = (object.name.as_str(), kept.report.clone());
        let same = self.reports.machines.get(&report.machine).into_iter().flatten();
        let same: Vec<&str> = same.map(String::as_str).filter(|other| *other != name).collect();
        let found = self.monitored.missing(object, &report.listening);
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
            at: kept.at.to_string(),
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
            wrong: wrong(kept, &same).into_iter().chain(refused).collect(),
        }
    }

    fn on_hosts(&self, object: &Resource, spec: &Exporter) -> OnHosts {
        let choice = Choice::of(spec);
        let hosts = self.state.of(Kind::Host).filter(|host| choice.takes(host));
        let does = |kept: &StoredHost| {
            let said = kept.report.exporters.get(object.name.as_str())?.clone();
            let report = ExporterReport { log: Vec::new(), ..said };
            Some(ObservedExporter::new(report, self.reads_logs))
        };
        let said = |host: &Resource| self.reports.of(host).and_then(does);
        let placement = Placement::of(&self.state);
        let nodes = self.state.members.values();
        let nodes = nodes.filter(|it| spec.central && placement.has(it.id, Shard::FIRST));
        let on_node = |node: &Member| {
            let kept = self.reports.kept.get(&node_row(node.id));
            (node.name.clone(), kept.and_then(does))
        };
        let is_missing = |name: &&String| self.state.get(Kind::Host, name).is_none();
        OnHosts {
            hosts: hosts.map(|host| (host.name.to_string(), said(host))).collect(),
            nodes: nodes.map(on_node).collect(),
            missing: spec.hosts.iter().filter(is_missing).cloned().collect(),
            deployment: self.deployments.get(object.name.as_str()).cloned(),
            renewal: self.renewals.get(&spec.program).cloned(),
        }
    }
}

/// Why what was found on hosts is not monitored, by `host/NAME`.
fn refused(store: &Store) -> Result<BTreeMap<String, String>, StoreError> {
    let (faults, _) = kept_fault::all(store)?;
    let faults = faults.into_iter().filter(|fault| fault.code == REFUSED);
    Ok(faults.map(|fault| (fault.object, fault.message)).collect())
}

impl Reports {
    /// The last ones read, as long as no host has said more.
    async fn now(last: &Cache, deps: &Deps) -> Result<Arc<Self>, Problem> {
        let reading = deps.clone();
        let read =
            async { off_runtime(move || Self::read(&reading)).await?.map_err(Problem::from) };
        let is_old = |known: &Self| deps.store.has_changed(known.index, Kind::Host, Space::Host);
        last.get_unless(is_old, read).await
    }

    fn read(deps: &Deps) -> Result<Self, StoreError> {
        let index = deps.store.state().index;
        let rows = deps.store.rows(Space::Host, b"", ROWS)?.into_iter();
        let parse = |key: &[u8], row: &[u8]| {
            Some((str::from_utf8(key).ok()?.to_owned(), serde_json::from_slice(row).ok()?))
        };
        let kept: BTreeMap<String, StoredHost> =
            rows.filter_map(|(key, _, row)| parse(&key, &row)).collect();
        let mut found = Self { index, kept, machines: BTreeMap::new() };
        for host in deps.unconfined_state().of(Kind::Host) {
            let machine = found.of(host).map(|kept| kept.report.machine.clone());
            if let Some(machine) = machine.filter(|machine| !machine.is_empty()) {
                found.machines.entry(machine).or_default().push(host.name.to_string());
            }
        }
        Ok(found)
    }

    /// What a declared host has said.
    pub(super) fn of(&self, host: &Resource) -> Option<&StoredHost> {
        self.kept.get(&host.spec_as::<Host>().ok()?.agent)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_store::command::Change;
    use watchkeep_web::testing::site::bare_site;

    #[tokio::test]
    async fn reports_are_read_anew_when_one_has_changed_and_not_after_other_writes() {
        let site = bare_site().await;
        let deps = site.state.deps().unwrap();
        let last = Cache::default();
        let after = async |space: Space| {
            let put = Change::PutRow(space, "x".into(), "{}".into());
            deps.write("test", "", Vec::new(), vec![put]).await.unwrap();
            Reports::now(&last, deps).await.unwrap()
        };
        let first = after(Space::Host).await;
        assert!(Arc::ptr_eq(&first, &after(Space::Lease).await));
        assert!(!Arc::ptr_eq(&first, &after(Space::Host).await));
    }
}
