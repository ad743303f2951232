//! A formed node: runs its listeners, reconciler, notifier and status until the shutdown signal or a
//! storage failure. `node` starts it; each file of this folder covers one phase or port.

mod ending;
mod endpoints;
mod grafana_port;
mod hosts;
mod joining;
mod members;
mod reconciling;
mod repairs;
mod startup;
mod status_port;
mod tasks;
mod upgrading;
mod virtual_ip;

use super::{
    bootstrap::{OpenNode, Unpacking},
    cluster::view::ClusterView,
    installer::OwnProgram,
    leftovers,
    listeners::PublicListener,
    login::Login,
    machine::{self, DataDir},
    node::{self, PublicSide, Signals},
    notifier,
    options::NodeOptions,
    renewal::Renewal,
    status::StatusSource,
};
use endpoints::component_targets;
use std::sync::Arc;
use tokio::{
    net::TcpListener,
    sync::{Notify as Wake, watch},
};
use watchkeep_admission::Admission;
use watchkeep_agent::service::HostTable;
use watchkeep_backup::copies::{Copies, LocalCopies};
use watchkeep_base::{clock::now, shutdown::Shutdown};
use watchkeep_bundle::{Item, Trust};
use watchkeep_health::describe::AlertDescriber;
use watchkeep_membership::{
    Timeouts,
    status::{board::Board, notes::Notes},
};
use watchkeep_model::{cluster::Member, rpc::Transport};
use watchkeep_notify::{Cluster as _, Notify, OverStore, Tuning};
use watchkeep_observe::metadata::Metadata;
use watchkeep_peer::{
    cert,
    client::PeerClient,
    formation::{Current, Formation, FormedNode},
    forward::{Allowlists, Forwarder},
    renewal::CertificateUsers,
    server::PeerServer,
};
use watchkeep_provision::components;
use watchkeep_reconcile::{caught_up::CaughtUp, checker::Checkers, status::Reports};
use watchkeep_region::Regions;
use watchkeep_render::{ALERTMANAGER, NodeFacts, known};
use watchkeep_replica::Replicas;
use watchkeep_scope::{Projects, ScopeCache};
use watchkeep_store::Store;
use watchkeep_supervise::{Supervisor, inherited_sockets::PersistentListeners};
use watchkeep_task::Runner;
use watchkeep_tsdb::replicas::{LocalBlocks, ReplicaBlocks};
use watchkeep_upgrade::files::Files;
use watchkeep_web::{AppState, deps::Deps};

/// What a formed node is made of.
pub(super) struct Node {
    options: NodeOptions,
    data: DataDir,
    state: AppState,
    startup_status: watch::Sender<String>,
    signals: Signals,
    /// Ends all work; the same as in `signals`.
    shutdown: Shutdown,
    runner: Runner,
    /// Separate, since the reconciler has to stop before the programs do.
    reconciler_runner: Runner,
    public_side: PublicSide,
    /// The hosts, with what each has to run.
    host_table: watch::Sender<HostTable>,
    me: Member,
    /// As of the start.
    formed: FormedNode,
    current: watch::Sender<Arc<Current>>,
    /// The step of a replacement of the keys whose certificates are in use.
    active_key_step: watch::Sender<u64>,
    /// What is known of this machine; `None` until the bundles are unpacked.
    facts: watch::Sender<Option<Arc<NodeFacts>>>,
    formation: Formation,
    client: PeerClient,
    transport: Arc<dyn Transport>,
    store: Store,
    supervisor: Arc<Supervisor>,
    notify: Arc<Notify>,
    forwarder: Forwarder,
    login: Login,
    board: Board,
    reports: Reports,
    caught_up: CaughtUp,
    notes: Notes,
    /// The programs that hosts can download from this node.
    host_programs: watch::Sender<Vec<Item>>,
    public: Arc<PublicListener>,
    /// The keys that this node trusts in addition to the cluster's.
    trust: Trust,
    /// Notified when a bundle was uploaded or a download has ended.
    bundle_arrived: Arc<Wake>,
    /// This node's Watchkeep binaries, for upgrades.
    binaries: Files,
    /// Other clusters that this one is the centre of.
    regions: Arc<Regions>,
    /// The blocks of this node's Prometheus.
    blocks: LocalBlocks,
}

impl Node {
    /// Builds the parts; nothing is served yet.
    pub(super) async fn assemble(
        options: NodeOptions,
        data: DataDir,
        (public, public_side): (PublicListener, PublicSide),
        (state, startup_status): (AppState, watch::Sender<String>),
        started: OpenNode,
        signals: Signals,
    ) -> anyhow::Result<(Self, Unpacking)> {
        let OpenNode { me, formed, formation, client, store, notes, unpacking } = started;
        let shutdown = signals.work.clone();
        let trust = components::trust(&options.bundle)?;
        let binaries = Files::new(&data.path, me.id);
        let transport: Arc<dyn Transport> = Arc::new(client.clone());
        let tasks = public_side.runner.health().clone();
        let supervisor = Arc::new(leftovers::adopt(&data, me.id, tasks.clone()).await?);
        for protection in supervisor.protections() {
            tracing::info!(protection, "protection of supervised programs");
        }
        let over_store = OverStore::new(store.clone(), Arc::clone(&transport), me.id);
        let outside = notifier::outside(&options.notify, &options.brand);
        let seal = notifier::seal(&formed);
        let base = Runner::new(tasks, shutdown.clone());
        let [runner, reconciler_runner] =
            [(); 2].map(|()| base.group(over_store.leadership(), |it| it.is_leader));
        let tuning = Tuning::default();
        let notify = Notify::start(over_store, outside, seal, &data.path, tuning, &runner).await?;
        let caught_up = CaughtUp::default();
        let measured = caught_up.clone();
        let programs = supervisor.statuses();
        notify.follow(supervisor.statuses(), move || measured.of_replicas(&programs.borrow()));
        if options.components.off.contains(ALERTMANAGER.build) {
            notify.use_external_alertmanager();
        }
        let allowlists = Allowlists { for_all: known::is_open, for_nodes: known::is_open_to_nodes };
        let forwarder = Forwarder::new(allowlists);
        let login = Login::ensure(&data.path)?;
        forwarder.set_targets(component_targets(&me, "", &login));
        let regions = Regions::new(store.clone(), notify.secrets.source(), notifier::lookup());
        let blocks = LocalBlocks::open(data.join("components"))?;
        let current =
            Current { record: formed.record.clone(), authority: formed.authority.clone() };
        let node = Self {
            options,
            data,
            state,
            startup_status,
            signals,
            shutdown,
            runner,
            reconciler_runner,
            public_side,
            host_table: watch::Sender::default(),
            me,
            current: watch::Sender::new(Arc::new(current)),
            active_key_step: watch::Sender::new(formed.record.replacement.step),
            facts: watch::Sender::default(),
            formed,
            formation,
            client,
            transport,
            store,
            supervisor,
            notify: Arc::new(notify),
            forwarder,
            login,
            board: Board::default(),
            reports: Reports::default(),
            caught_up,
            notes,
            host_programs: watch::Sender::default(),
            public: Arc::new(public),
            trust,
            bundle_arrived: Arc::default(),
            binaries,
            regions: Arc::new(regions),
            blocks,
        };
        node.start_first_tasks();
        Ok((node, unpacking))
    }

    /// Serves until the end, then stops in order. `persistent_listeners` stay open across an upgrade.
    pub(super) async fn serve(
        self,
        (scrape, local): (TcpListener, TcpListener),
        persistent_listeners: PersistentListeners,
        peer: &PeerServer,
        unpacking: Unpacking,
    ) -> anyhow::Result<()> {
        let gate = self.serve_members(peer)?;
        match self.formed.record.founders() {
            Some(founders) => self.store.initialize(founders).await?,
            None => {
                if !self.store.state().members.contains_key(&self.me.id) {
                    node::mark_started()?;
                }
                if let Some(end) = self.wait_until_admitted().await {
                    return self.end_early(end).await;
                }
            }
        }
        self.startup_status.send_replace("formed".into());
        self.start_host_roster();
        self.serve_hosts(peer)?;
        let (local_routes, facts) = self.local_port()?;
        let (reconciling, reconciler) = self.reconcile(facts, unpacking)?;
        let status = self.status_source();
        let (metrics, scrape) =
            self.open_scrape_port(scrape, self.outbound_hosts(peer), &status)?;
        let deps = self.deps(&reconciling.checkers, metrics);
        self.notify
            .describer
            .set(Box::new(AlertDescriber { store: self.store.clone(), replicas: self.replicas() }));
        self.notify.graphs.set_prometheus(Arc::new(self.replicas()));

        let certificates =
            CertificateUsers { client: self.client.clone(), server: peer.clone(), scrape, gate };
        self.start_machine_tasks(reconciler, (local, local_routes), certificates);
        self.start_cluster_tasks(&status, peer)?;
        self.start_repair_tasks(&status);
        self.start_monitoring_tasks(&deps, reconciling.checkers.clone());
        self.start_record_tasks(deps.clone());
        self.start_status_pages(deps.clone());
        let admission = deps.admission.clone();
        self.state.open(deps);
        self.startup_status.send_replace(format!("serving at {}", self.me.url));
        node::mark_started()?;

        let startup =
            self.finish_startup(&admission, reconciling.facts.clone(), persistent_listeners);
        let end = tokio::select! {
            startup = startup => startup.map(|()| None)?,
            end = self.end() => Some(end),
        };
        let end = match end {
            Some(end) => end,
            None => self.end().await,
        };
        self.stop(end, reconciling).await
    }

    fn replicas(&self) -> Replicas {
        Replicas { cluster: Arc::new(self.view()), me: self.me.id }
    }

    fn status_source(&self) -> StatusSource {
        StatusSource {
            node: self.me.id,
            store: self.store.clone(),
            supervisor: Arc::clone(&self.supervisor),
            reports: self.reports.clone(),
            notify: Arc::clone(&self.notify.metrics),
            notes: self.notes.clone(),
            client: self.client.clone(),
            tasks: self.runner.health().clone(),
            board: self.board.clone(),
            started: now(),
        }
    }

    fn backups(&self) -> LocalCopies {
        LocalCopies::new(self.data.join("backups"))
    }

    fn timeouts(&self) -> Timeouts {
        Timeouts::from(self.options.profile)
    }

    fn renewal(&self, users: CertificateUsers) -> Renewal {
        Renewal {
            current: self.current.subscribe(),
            active_key_step: self.active_key_step.clone(),
            facts: self.facts.clone(),
            me: self.me.clone(),
            data_dir: self.data.path.clone(),
            run_as: machine::component_user(&self.data.path),
            public: Arc::clone(&self.public),
            users: Arc::new(users),
        }
    }

    /// The other nodes as this one sees them.
    fn view(&self) -> ClusterView {
        ClusterView {
            me: self.me.id,
            board: self.board.clone(),
            client: self.client.clone(),
            forwarder: self.forwarder.clone(),
            logs_dir: self.data.join("logs"),
        }
    }

    /// What the routes need.
    fn deps(&self, checkers: &Checkers, metrics: Arc<dyn Fn() -> String + Send + Sync>) -> Deps {
        let metadata = Metadata::default();
        let admission = Admission::new(self.store.clone(), Arc::new(checkers.clone()))
            .with_facts(Arc::new(metadata.clone()));
        let current = self.current.subscribe();
        let upgrades = self.intake();
        let secrets = self.notify.secrets.clone();
        Deps {
            node: self.me.id,
            store: self.store.clone(),
            admission,
            cluster: Arc::new(self.view()),
            notifier: watchkeep_web_alerts::notifier::handle(Arc::new(notifier::SharedNotifier(
                Arc::clone(&self.notify),
            ))),
            metadata,
            metrics,
            ca_hash: Arc::new(move || {
                cert::ca_hash(current.borrow().authority.der()).unwrap_or_default()
            }),
            data_key: self.formed.data_key.clone(),
            secret_value: self.notify.secrets.source(),
            seal_secret: Arc::new(move |secret, created, value, actor| {
                secrets.first(secret, created, value, actor).map_err(|error| error.to_string())
            }),
            run_trial: self.trials().on_any_node(Arc::clone(&self.transport)),
            installer: Arc::new(OwnProgram::new(
                Arc::clone(&self.public),
                self.options.embedded.is_none(),
                upgrades.clone(),
            )),
            upgrades,
            blocks: ReplicaBlocks {
                me: self.me.id,
                local: self.blocks.clone(),
                transport: Arc::clone(&self.transport),
            },
            backups: Copies {
                me: self.me.id,
                local: self.backups(),
                transport: Arc::clone(&self.transport),
            },
            lookup: notifier::lookup(),
            regions: Arc::clone(&self.regions),
            tasks: self.runner.health().clone(),
            visible: Projects::All,
            scope_cache: ScopeCache::default(),
        }
    }
}
