//! The table of everything that a node does in the background: each task's name, where it runs, and whether the node is
//! ready without it. The names are those of `watchkeep status` and of the metrics `watchkeep_task_*`.
//!
//! Three groups start earlier: the portal's listeners (`node::open_public_side`), the supervisor's tasks
//! (`Supervisor::open`), and the notifier's (`notify/start.rs`).
//! Not listed are the loops that only hand each connection or batch to a task of its own, in `peer` and `notify`. They live
//! as long as their handles, and a panic ends only that connection or batch.

use super::{Node, hosts::take_back, members, status_port::StatusPort};
use crate::{
    boot::FirstPassword,
    listeners, notifier,
    repair::{MemberList, ProgramRepair, RepairReporter},
    status::StatusSource,
};
use std::{sync::Arc, time::Duration};
use tokio::{net::TcpListener, sync::watch};
use watchkeep_access::{
    audit::{refusals::RefusalWriter, repeats::RepeatDetector},
    housekeeping::Housekeeping,
};
use watchkeep_admission::{address_passwords::PasswordMover, built_in, pack_alerts};
use watchkeep_agent::service::{Deployments, Roster, VersionRollouts};
use watchkeep_api_query::grafana::GrafanaCheck;
use watchkeep_api_status::Publisher;
use watchkeep_discovery::{Finder, Puller};
use watchkeep_health::{failing_rules, limits::LimitCheck, monitor::record::Recorder, unnotified};
use watchkeep_job::JobClock;
use watchkeep_membership::{
    address_book::AddressBook,
    level::LevelRaiser,
    relocation::Relocation,
    status::{absent::AbsenceLog, board::StatusBroadcast, ports::PortCheck},
    sync::MembershipSync,
    time_keeper::TimeKeeper,
};
use watchkeep_observe::{metadata::MetadataRefresh, rules::FiringTracker};
use watchkeep_peer::{local_port, renewal::CertificateUsers, server::PeerServer};
use watchkeep_provision::share::Share;
use watchkeep_reconcile::{
    checker::Checkers, dashboards::DashboardFiles, database, disk_caps::DiskCaps, lease::Leases,
    muted_parents::MutedParents, safety::Safety, singleton, spread::ShardTransition,
    uploads::UploadProgress, virtual_ip, worker::Reconciler,
};
use watchkeep_region::{RegionPolling, RegionSync};
use watchkeep_report::ScheduledMessages;
use watchkeep_silence::sync::Syncer;
use watchkeep_task::{Runner, TaskSpec};
use watchkeep_upgrade::{coordinator::Coordinator, staging::NodeUpgrade};
use watchkeep_web::deps::Deps;

/// For rounds that copy programs between machines, or query a month of metrics.
const LONG_ROUND: Duration = Duration::from_hours(1);

const fn every_node(name: &'static str) -> TaskSpec {
    TaskSpec::every_node(name)
}

const fn leader(name: &'static str) -> TaskSpec {
    TaskSpec::leader(name)
}

impl Node {
    /// Before the node is admitted to the cluster.
    pub(super) fn start_first_tasks(&self) {
        let clock = self.clock_check();
        self.runner.spawn(every_node("clock"), clock.clone());
        let quorum = self.caught_up.quorum_watch(self.store.clone(), move || clock.is_outvoted());
        self.runner.spawn(every_node("quorum").vital(), quorum);
    }

    /// The node's own programs and hosts.
    pub(super) fn start_machine_tasks(
        &self,
        reconciler: Reconciler,
        (local, routes): (TcpListener, axum::Router),
        certificates: CertificateUsers,
    ) {
        let runner = &self.runner;
        let store = || self.store.clone();
        self.reconciler_runner.spawn(every_node("reconciler").vital(), reconciler);
        listeners::serve(runner, "local-port", local, move |listener, stop| {
            local_port::serve(listener, routes.clone(), stop)
        });
        let exporters = self.node_exporters(certificates.scrape.clone());
        runner.serve(every_node("node-exporters"), move |stop| exporters.clone().run(stop));
        runner
            .spawn(every_node("certificates").round_limit(LONG_ROUND), self.renewal(certificates));
        let programs = self.supervisor.statuses();
        let components = self.data.join("components");
        let report = self.notes.reporter("grafana/database", "WK-3041");
        runner.serve(every_node("grafana-database"), move |stop| {
            database::run(programs.clone(), components.clone(), report.clone(), stop)
        });
        let grafana = self.grafana_port();
        self.public_side
            .runner
            .serve(every_node("grafana-port"), move |stop| grafana.clone().run(stop));
        runner.spawn(leader("deployments"), Deployments(store()));
        let rollouts = VersionRollouts {
            store: store(),
            programs: self.host_programs.subscribe(),
            take_back: take_back(store()),
        };
        runner.spawn(leader("exporter-versions"), rollouts);
    }

    /// Before the port for hosts opens.
    pub(super) fn start_host_roster(&self) {
        let roster = Roster {
            store: self.store.clone(),
            open: self.notify.secrets.source(),
            host_table: self.host_table.clone(),
        };
        self.runner.spawn(every_node("host-roster").vital(), roster);
    }

    /// Members, keys, upgrades and storage.
    pub(super) fn start_cluster_tasks(
        &self,
        source: &StatusSource,
        peer: &PeerServer,
    ) -> anyhow::Result<()> {
        let runner = &self.runner;
        let store = || self.store.clone();
        let me = self.me.id;
        let board = || self.board.clone();
        let view = || Arc::new(self.view());
        let transport = Arc::clone(&self.transport);
        let source = source.watch();
        runner.spawn(
            every_node("status").vital(),
            StatusBroadcast { board: board(), store: store(), transport, source },
        );
        runner.spawn(
            every_node("address-book").vital(),
            AddressBook::new(store(), self.client.clone()),
        );
        runner.spawn(every_node("absent-members"), AbsenceLog::new(board(), store(), me));
        runner.spawn(
            every_node("member-ports"),
            PortCheck { me, board: board(), store: store(), notes: self.notes.clone() },
        );
        runner.spawn(every_node("keys"), self.replacer()?);
        runner.spawn(leader("membership"), MembershipSync::new(store(), me, self.timeouts()));
        runner.spawn(leader("relocation"), Relocation::new(store(), view()));
        runner.spawn(leader("shards"), ShardTransition { store: store(), fleet: view() });
        runner.spawn(leader("feature-level"), LevelRaiser::new(store(), members::levels(board())));
        runner.spawn(leader("upgrade-plan"), Coordinator { store: store(), cluster: view() });
        let key = self.formed.data_key.clone();
        let report_fault = Arc::new(self.notes.reporter("garage", "WK-3040"));
        runner.spawn(
            leader("garage"),
            watchkeep_garage::LayoutSync { store: store(), cluster: view(), key, report_fault },
        );
        runner.spawn(every_node("region-polling"), RegionPolling(Arc::clone(&self.regions)));
        runner.spawn(leader("region-sync"), RegionSync(Arc::clone(&self.regions)));

        let held = watch::Sender::new(None);
        let ports = self.virtual_ports(peer, held.subscribe());
        self.public_side
            .runner
            .serve(every_node("virtual-ports"), move |stop| ports.clone().run(stop));
        runner.spawn(every_node("virtual-certificate"), self.virtual_certificate());
        let report = Box::new(self.notes.reporter("settings/default", "WK-3035"));
        let address = Arc::new(virtual_ip::AddressHolder::new(store(), me, held, report));
        runner.serve(every_node("virtual-address"), move |stop| {
            let address = Arc::clone(&address);
            async move { address.run(stop).await }
        });
        Ok(())
    }

    pub(super) fn start_repair_tasks(&self, status: &StatusSource) {
        let data_dir = || self.data.path.clone();
        self.runner.spawn(every_node("store-comparison"), self.store_comparison());
        self.runner.spawn(every_node("damaged-members"), self.rejoin_gate());
        self.runner.spawn(
            every_node("member-list"),
            MemberList { store: self.store.clone(), data_dir: data_dir() },
        );
        let programs = ProgramRepair {
            status: status.clone(),
            data_dir: data_dir(),
            trust: self.trust.clone(),
        };
        self.runner.spawn(every_node("program-repair").round_limit(LONG_ROUND), programs);
        let reporter = RepairReporter {
            node_name: self.me.name.clone(),
            data_dir: data_dir(),
            store: self.store.clone(),
            pushes: self.notify.pushes.clone(),
            notes: self.notes.clone(),
        };
        self.runner.spawn(every_node("repair-reports"), reporter);
    }

    /// Alerts, rules and targets.
    pub(super) fn start_monitoring_tasks(&self, deps: &Deps, checkers: Checkers) {
        let runner = &self.runner;
        let store = || self.store.clone();
        let admission = || deps.admission.clone();
        let view = || Arc::new(self.view());
        let prometheus = || Arc::new(self.replicas());
        let pushes = || self.notify.pushes.clone();
        let firings = FiringTracker {
            node: self.me.id,
            store: store(),
            prometheus: prometheus(),
            rounds: self.notify.rounds(),
            report_fault: Box::new(self.notes.reporter("firings", "WK-3082")),
        };
        runner.spawn(leader("firings").vital(), firings);
        runner.spawn(leader("silences").vital(), Syncer { store: store(), alertmanagers: view() });
        runner.spawn(leader("job-clock").vital(), JobClock::new(store()));
        runner.spawn(leader("built-in-rules"), built_in::Keeper::new(store()));
        runner.spawn(leader("pack-alerts"), pack_alerts::Keeper(admission()));
        runner.spawn(
            leader("failing-rules"),
            failing_rules::RuleHealthCheck { store: store(), prometheus: prometheus() },
        );
        runner.spawn(
            leader("series-limits"),
            LimitCheck {
                store: store(),
                prometheus: prometheus(),
                replicas: self.replicas(),
                memory_bytes: crate::machine::memory_bytes(),
                report: Box::new(self.notes.reporter("series", "WK-1071")),
            },
        );
        let report = Box::new(self.notes.reporter("unnotified", "WK-3080"));
        runner.spawn(
            leader("unnotified-outages"),
            unnotified::OutageCheck {
                store: store(),
                observer: self.state.cache(),
                replicas: self.replicas(),
                pushes: pushes(),
                report,
                report_missing_rules: Box::new(self.notes.reporter("missing-alerts", "WK-1061")),
            },
        );
        let sender = Arc::clone(&self.state.settings().brand.name);
        runner.spawn(
            leader("summaries").round_limit(LONG_ROUND),
            ScheduledMessages {
                store: store(),
                observer: self.state.cache(),
                replicas: self.replicas(),
                pushes: pushes(),
                sender,
            },
        );
        runner.spawn(
            every_node("metric-metadata"),
            MetadataRefresh { metadata: deps.metadata.clone(), prometheus: prometheus() },
        );
        let report = Box::new(
            self.notes.reporter("component/grafana", watchkeep_render::grafana::FAILS_CHECK),
        );
        runner.spawn(every_node("grafana-check"), GrafanaCheck { deps: deps.clone(), report });
        let secrets = self.notify.secrets.source();
        let lookup = notifier::lookup();
        runner.spawn(
            leader("sources"),
            Puller { store: store(), admission: admission(), secrets, lookup },
        );
        runner
            .spawn(leader("detected-services"), Finder { store: store(), admission: admission() });
        runner.spawn(
            leader("address-passwords"),
            PasswordMover { admission: admission(), vault: deps.vault() },
        );
        let safety = Safety { store: store(), admission: admission(), checkers, fleet: view() };
        runner.serve(every_node("safety"), move |stop| safety.clone().run(stop));
    }

    pub(super) fn start_status_pages(&self, deps: Deps) {
        self.runner
            .spawn(every_node("status-pages"), Publisher { state: self.state.clone(), deps });
        if let Some(address) = self.options.public.status_listen {
            let service = self.http_service(watchkeep_api_status::router(&self.state));
            let port = StatusPort { address, service, notes: self.notes.clone() };
            self.public_side
                .runner
                .serve(every_node("status-port"), move |stop| port.clone().run(stop));
        }
    }

    /// Availability, sessions, the audit and backups.
    pub(super) fn start_record_tasks(&self, deps: Deps) {
        let runner = &self.runner;
        let store = || self.store.clone();
        runner.spawn(
            leader("availability").round_limit(LONG_ROUND),
            Recorder { store: store(), observer: self.state.cache(), replicas: self.replicas() },
        );
        runner.spawn(leader("time"), TimeKeeper(store()));
        runner.spawn(leader("housekeeping"), Housekeeping(store()));
        runner.spawn(
            every_node("refusals"),
            RefusalWriter { refusals: Arc::clone(self.state.refusals()), store: store() },
        );
        runner.spawn(
            every_node("repeated-writes"),
            RepeatDetector::new(store(), Box::new(self.notes.reporter("audit", "WK-3031"))),
        );
        // It checks the leadership itself, so that a backup outlasts a moment without it.
        runner.serve(every_node("backups"), move |stop| {
            watchkeep_backup::job::run(deps.for_backups(), stop)
        });
    }

    /// A new binary proves itself by coming this far.
    pub(super) fn start_tasks_when_ready(
        &self,
        first_password: FirstPassword,
        upgrade: Option<NodeUpgrade>,
    ) {
        self.runner.spawn(every_node("first-password"), first_password);
        if let Some(upgrade) = upgrade {
            self.runner.spawn(every_node("upgrade").round_limit(LONG_ROUND), upgrade);
        }
    }
}

/// These need the facts of the machine, which exist once the bundles are unpacked.
pub(super) fn start_when_unpacked(runner: &Runner, share: Share, leases: Leases) {
    let store = || share.store.clone();
    let facts = share.facts.clone();
    runner
        .spawn(every_node("muted-parents"), MutedParents { store: store(), facts: facts.clone() });
    runner.spawn(
        every_node("block-uploads"),
        UploadProgress { store: store(), facts: facts.clone() },
    );
    let report_fault = Box::new(share.notes.reporter("disk", "WK-3212"));
    runner.spawn(
        every_node("disk-caps"),
        DiskCaps { me: share.me, store: store(), facts: facts.clone(), report_fault },
    );
    runner.spawn(every_node("dashboard-files"), DashboardFiles::new(store(), facts.subscribe()));
    runner.serve(every_node("singletons"), move |stop| {
        singleton::run(leases.clone(), facts.clone(), stop)
    });
    runner.spawn(every_node("programs").round_limit(LONG_ROUND), share);
}
