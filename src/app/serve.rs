//! A formed node: listeners, reconciler, notifier, and what it says of itself, until the shutdown
//! signal or the failure of its storage. `node` starts it; the parts of its life are the files of this
//! folder.

mod ending;
mod endpoints;
mod grafana_port;
mod hosts;
mod joining;
mod members;
mod startup;
mod tasks;
mod upgrading;
mod virtual_ip;

use super::{
    cluster::{board::Board, view::ClusterView},
    components,
    installer::OwnProgram,
    leftovers,
    listeners::PublicListener,
    login::Login,
    machine::{self, DataDir},
    node::{OpenNode, Signals, Unpacking},
    notes::Notes,
    notifier, observer,
    options::NodeOptions,
    renewal::Renewal,
};
use endpoints::component_targets;
use std::sync::Arc;
use tokio::{
    net::TcpListener,
    sync::{Notify as Wake, watch},
    task::JoinSet,
};
use watchkeep_access as access;
use watchkeep_admission::{Admission, pack_alerts};
use watchkeep_backup::copies::{Copies, LocalCopies};
use watchkeep_base::shutdown::Shutdown;
use watchkeep_bundle::{Item, Trust};
use watchkeep_discovery::{Finder, Puller};
use watchkeep_garage as garage;
use watchkeep_health::describe::AlertDescriber;
use watchkeep_health::{Replicas, daily::Summaries, unnotified};
use watchkeep_history::replicas::{LocalBlocks, ReplicaBlocks};
use watchkeep_membership::{Patience, keeper::Keeper, level::Raiser, relocation};
use watchkeep_model::{cluster::Member, rpc::Transport};
use watchkeep_notify::{Notify, OverStore, Tuning};
use watchkeep_observe::metadata::Metadata;
use watchkeep_peer::{
    cert,
    client::PeerClient,
    formation::{Current, Formation, FormedNode},
    forward::{Forwarder, Passing},
    renewal::CertificateUsers,
    server::PeerServer,
};
use watchkeep_reconcile::{
    caught_up::CaughtUp, checker::Checkers, safety::Safety, spread::Settler, status::Reports,
};
use watchkeep_region::Regions;
use watchkeep_render::{ALERTMANAGER, NodeFacts, known};
use watchkeep_scope::{Parts, Projects};
use watchkeep_silence::sync::Syncer;
use watchkeep_store::Store;
use watchkeep_supervise::{Supervisor, inherited_sockets::PersistentListeners};
use watchkeep_upgrade::{conductor::Conductor, files::Files};
use watchkeep_web::{self as web, AppState, deps::Cluster};

/// What a formed node is made of.
pub(super) struct Node {
    options: NodeOptions,
    data: DataDir,
    front: AppState,
    say: watch::Sender<String>,
    signals: Signals,
    /// Ends all work; the same as in `signals`.
    shutdown: Shutdown,
    me: Member,
    /// As of the start.
    formed: FormedNode,
    current: watch::Sender<Arc<Current>>,
    /// The step of a replacement of the keys whose certificates are in use.
    shown_step: watch::Sender<u64>,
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
    /// Programs that are here for hosts.
    shelf: watch::Sender<Vec<Item>>,
    /// Its certificate is swapped through it.
    public: Arc<PublicListener>,
    /// Whose bundles this node takes, besides those that the cluster trusts.
    trust: Trust,
    /// Somebody has brought a bundle.
    brought: Arc<Wake>,
    /// Its own binaries.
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
        public: PublicListener,
        (front, say): (AppState, watch::Sender<String>),
        started: OpenNode,
        signals: Signals,
    ) -> anyhow::Result<(Self, Unpacking)> {
        let OpenNode { me, formed, formation, client, store, notes, unpacking } = started;
        let shutdown = signals.work.clone();
        let (trust, binaries) =
            (components::trust(&options.bundle)?, Files::new(&data.path, me.id));
        let transport: Arc<dyn Transport> = Arc::new(client.clone());
        let supervisor = Arc::new(leftovers::hold(&data, me.id).await?);
        for protection in supervisor.protections() {
            tracing::info!(protection, "protection of supervised programs");
        }
        let over_store = OverStore::new(store.clone(), Arc::clone(&transport), me.id);
        let (outside, seal) =
            (notifier::outside(&options.notify, &options.brand), notifier::seal(&formed));
        let tuning = Tuning::default();
        let notify =
            Notify::start(over_store, outside, seal, &data.path, tuning, &shutdown).await?;
        let caught_up = CaughtUp::default();
        tokio::spawn(caught_up.follow_quorum(store.clone(), shutdown.clone()));
        let (measured, programs) = (caught_up.clone(), supervisor.statuses());
        notify.follow(supervisor.statuses(), move || measured.of_replicas(&programs.borrow()));
        if options.components.off.contains(ALERTMANAGER.build) {
            notify.leave_alerts_to_the_site();
        }
        let passing = Passing { for_all: known::is_open, for_nodes: known::is_open_to_nodes };
        let forwarder = Forwarder::new(passing);
        let login = Login::ensure(&data.path)?;
        forwarder.set_targets(component_targets(&me, "", &login));
        let regions = Regions::new(store.clone(), notify.secrets.source(), notifier::lookup());
        let blocks = LocalBlocks::open(data.join("components"))?;
        let current =
            Current { record: formed.record.clone(), authority: formed.authority.clone() };
        let node = Self {
            options,
            data,
            front,
            say,
            signals,
            shutdown,
            me,
            current: watch::Sender::new(Arc::new(current)),
            shown_step: watch::Sender::new(formed.record.replacement.step),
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
            shelf: watch::Sender::default(),
            public: Arc::new(public),
            trust,
            brought: Arc::default(),
            binaries,
            regions: Arc::new(regions),
            blocks,
        };
        Ok((node, unpacking))
    }

    /// Serves until the end, then stops in order. `lasting` are the ports that an upgrade leaves open.
    pub(super) async fn serve(
        self,
        (scrape, local): (TcpListener, TcpListener),
        lasting: PersistentListeners,
        peer: &PeerServer,
        unpacking: Unpacking,
        mut tasks: JoinSet<()>,
    ) -> anyhow::Result<()> {
        let gate = self.serve_members(peer)?;
        match self.formed.record.founders() {
            Some(founders) => self.store.initialize(founders).await?,
            None => {
                if let Some(end) = self.until_let_in().await {
                    return self.end_early(end, tasks).await;
                }
            }
        }
        self.say.send_replace("formed".into());
        self.serve_hosts(peer, &mut tasks)?;
        let facts = self.open_local_port(local, &mut tasks)?;
        let reconciling = self.reconcile(facts, unpacking)?;
        let (metrics, scrape) = self.show(scrape, self.outbound_hosts(peer), &mut tasks)?;
        self.run_exporters(scrape.clone(), &mut tasks);
        let shown =
            CertificateUsers { client: self.client.clone(), server: peer.clone(), scrape, gate };
        tasks.spawn(self.renewal(shown).run(self.shutdown.clone()));
        tasks.spawn(self.replacer()?.run(self.shutdown.clone()));
        let view = self.view();
        let (admission, metadata) = self.watch_over(&view, &reconciling.checkers, &mut tasks);
        self.open_front(view, admission.clone(), metadata, metrics, &mut tasks);
        self.open_grafana(reconciling.facts.clone(), &mut tasks);
        self.keep_one_address(peer, reconciling.facts.clone(), &mut tasks);
        let facts = reconciling.facts.clone();
        let settled = async { self.settle_in(&admission, facts, lasting, &mut tasks).await };
        let end = tokio::select! {
            settled = settled => settled.map(|()| None)?,
            end = self.end() => Some(end),
        };
        let end = match end {
            Some(end) => end,
            None => self.end().await,
        };
        self.stop(end, reconciling, tasks).await
    }

    /// Starts what the leader does for all nodes, and what judges changes.
    fn watch_over(
        &self,
        view: &ClusterView,
        checkers: &Checkers,
        tasks: &mut JoinSet<()>,
    ) -> (Admission, Metadata) {
        let alertmanagers = Arc::new(view.clone());
        let silences = Syncer { store: self.store.clone(), alertmanagers };
        tasks.spawn(silences.run(self.shutdown.clone()));
        let cluster: Arc<dyn Cluster> = Arc::new(view.clone());
        let series = Replicas { cluster: cluster.clone(), me: self.me.id };
        let describer = AlertDescriber { store: self.store.clone(), replicas: series.clone() };
        self.notify.describer.set(Box::new(describer));
        self.notify.graphs.ask(Arc::new(series));
        let (store, rounds) = (self.store.clone(), self.notify.rounds());
        let metadata = observer::start(cluster, self.me.id, store, rounds, tasks, &self.shutdown);
        let admission = Admission::new(self.store.clone(), Arc::new(checkers.clone()))
            .with_facts(Arc::new(metadata.clone()));
        let safety = Safety {
            store: self.store.clone(),
            admission: admission.clone(),
            checkers: checkers.clone(),
            fleet: Arc::new(view.clone()),
        };
        tasks.spawn(safety.run(self.shutdown.clone()));
        let puller = Puller {
            store: self.store.clone(),
            admission: admission.clone(),
            secrets: self.notify.secrets.source(),
            lookup: notifier::lookup(),
        };
        tasks.spawn(puller.run(self.shutdown.clone()));
        let finder = Finder { store: self.store.clone(), admission: admission.clone() };
        tasks.spawn(finder.run(self.shutdown.clone()));
        tasks.spawn(pack_alerts::Keeper(admission.clone()).run(self.shutdown.clone()));
        let settler = Settler { store: self.store.clone(), fleet: Arc::new(view.clone()) };
        tasks.spawn(settler.run(self.shutdown.clone()));
        let summaries = Summaries {
            store: self.store.clone(),
            replicas: Replicas { cluster: Arc::new(view.clone()), me: self.me.id },
            pushes: self.notify.pushes.clone(),
            sender: Arc::clone(&self.front.settings().brand.name),
        };
        tasks.spawn(summaries.run(self.shutdown.clone()));
        let notes = self.notes.clone();
        let outages = unnotified::Checker {
            store: self.store.clone(),
            replicas: Replicas { cluster: Arc::new(view.clone()), me: self.me.id },
            pushes: self.notify.pushes.clone(),
            report: Box::new(move |text| notes.set("unnotified", text.map(|it| ("WK-3080", it)))),
        };
        tasks.spawn(outages.run(self.shutdown.clone()));
        let keeper = Keeper::new(self.store.clone(), self.me.id, self.patience());
        tasks.spawn(keeper.run(self.shutdown.clone()));
        let nodes = Arc::new(view.clone());
        tasks.spawn(relocation::run(self.store.clone(), nodes, self.shutdown.clone()));
        let raiser = Raiser::new(self.store.clone(), members::levels(self.board.clone()));
        tasks.spawn(raiser.run(self.shutdown.clone()));
        let conductor = Conductor { store: self.store.clone(), cluster: Arc::new(view.clone()) };
        tasks.spawn(conductor.run(self.shutdown.clone()));
        let notes = self.notes.clone();
        let garages = garage::Keeper {
            store: self.store.clone(),
            cluster: Arc::new(view.clone()),
            key: self.formed.data_key.clone(),
            say: Arc::new(move |text| notes.set("garage", text.map(|text| ("WK-3040", text)))),
        };
        tasks.spawn(garages.run(self.shutdown.clone()));
        tasks.spawn(Arc::clone(&self.regions).run(self.shutdown.clone()));
        (admission, metadata)
    }

    fn backups(&self) -> LocalCopies {
        LocalCopies::new(self.data.join("backups"))
    }

    fn patience(&self) -> Patience {
        Patience::from(self.options.profile)
    }

    fn renewal(&self, shown: CertificateUsers) -> Renewal {
        Renewal {
            current: self.current.subscribe(),
            shown_step: self.shown_step.clone(),
            facts: self.facts.clone(),
            me: self.me.clone(),
            data_dir: self.data.path.clone(),
            run_as: machine::component_user(&self.data.path),
            public: Arc::clone(&self.public),
            shown,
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

    fn open_front(
        &self,
        view: ClusterView,
        admission: Admission,
        metadata: Metadata,
        metrics: Arc<dyn Fn() -> String + Send + Sync>,
        tasks: &mut JoinSet<()>,
    ) {
        let current = self.current.subscribe();
        let upgrades = self.intake();
        let deps = web::deps::Deps {
            node: self.me.id,
            store: self.store.clone(),
            admission,
            cluster: Arc::new(view),
            notify: Arc::new(notifier::SharedNotifier(Arc::clone(&self.notify))),
            metadata,
            metrics,
            ca_hash: Arc::new(move || {
                cert::ca_hash(current.borrow().authority.der()).unwrap_or_default()
            }),
            data_key: self.formed.data_key.clone(),
            secret_value: self.notify.secrets.source(),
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
            seen: Projects::All,
            parts: Parts::default(),
        };
        let (store, shutdown) = (self.store.clone(), self.shutdown.clone());
        tasks.spawn(access::housekeeping::run(store.clone(), shutdown.clone()));
        let refusals = Arc::clone(self.front.refusals());
        tasks.spawn(access::audit::refusals::run(refusals, store, shutdown));
        tasks.spawn(watchkeep_api_cluster::backups::run(deps.clone(), self.shutdown.clone()));
        self.front.open(deps);
    }
}
