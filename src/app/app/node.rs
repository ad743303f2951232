//! A node from start to stop.
//!
//! ```text
//! data dir ─► ports ─► portal (says what is waited for) ─► formation ─► store ─► first rows
//!                 └► bundles (at the same time)                │
//!            ports 8421 8422 8423 ◄─ certificates ◄────────────┘
//!            supervisor ─► reconciler ─► board (status to the others) ─► notifier ─► open
//! ```
//!
//! Stop goes the other way round: leadership is handed over, ports close, programs stop in
//! order, the store closes. For a restart (see `stop_signal`) the programs keep running and are adopted,
//! as after a `kill -9`; for an upgrade the process then executes the new binary, and ports stay
//! open for it. A node that the cluster has removed stops the same way, but its public port stays
//! open to explain that.

use super::{
    first::First,
    leftovers,
    listeners::PublicListener,
    machine::{self, DataDir},
    member_marker,
    options::NodeOptions,
    ports, removed,
    repair::{self, Rejoin},
    serve::Node,
    stop_signal::StopSignal,
};
use anyhow::Context as _;
use std::{
    fs::File,
    os::unix::fs::OpenOptionsExt as _,
    path::{Path, PathBuf},
    sync::Arc,
};
use tokio::{net::TcpListener, sync::watch, task::JoinHandle};
use watchkeep_backup::{staging, swap};
use watchkeep_base::{shutdown::Shutdown, systemd};
use watchkeep_membership::status::notes::Notes;
use watchkeep_model::{
    NodeId,
    cluster::{FEATURE_LEVEL, Member, Ports},
};
use watchkeep_peer::{
    client::PeerClient,
    data_key::KeyFile,
    formation::{self, Formation, FormedNode, Plan},
    identity::NodeDir,
    place::{self, Before, Place, PlaceOptions},
    resolve::Endpoint,
    server::PeerServer,
    token::Token,
};
use watchkeep_preflight::Finding;
use watchkeep_provision::components::{self, ComponentsError, LocalPrograms};
use watchkeep_reconcile::virtual_ip;
use watchkeep_render::ALERTMANAGER;
use watchkeep_store::{self as store, Store, StoreError};
use watchkeep_supervise as supervise;
use watchkeep_task::{Runner, TaskHealth, TaskSpec};
use watchkeep_telemetry::{log_file, metrics::Latency, names};
use watchkeep_upgrade::probation;
use watchkeep_web::{self as web, AppState, brand::Brand};

/// The signals that end a node, in the order of its stop.
#[derive(Clone)]
pub(super) struct Signals {
    /// A request to stop or restart.
    pub(super) stop_signal: StopSignal,
    /// Everything but the public port ends.
    pub(super) work: Shutdown,
    /// The public port closes.
    pub(super) public: Shutdown,
}

/// Runs a node until `stop_signal` ends it.
///
/// # Errors
/// It cannot start. The message is for the operator.
pub async fn run(options: NodeOptions, stop_signal: StopSignal) -> anyhow::Result<()> {
    Box::pin(run_with(options, stop_signal, TaskHealth::default())).await
}

pub(crate) async fn run_with(
    options: NodeOptions,
    stop_signal: StopSignal,
    tasks: TaskHealth,
) -> anyhow::Result<()> {
    let signals = Signals { stop_signal, work: Shutdown::new(), public: Shutdown::new() };
    staging::check_finished(&options.data_dir)?;
    if options.cluster.len() < 2 {
        member_marker::check(&options.key_file, &options.data_dir)?;
    }
    let data = DataDir::take(&options.data_dir)?;
    tokio::spawn(cancel_probation_on_stop(signals.stop_signal.clone(), data.path.clone()));
    open_log_file(&data.path)?;
    if let Some(before) = swap::finish(&data.path)? {
        tracing::warn!(before = %before.display(), "a recovery that broke off was finished");
    }
    let listeners = ports::bind(&options).await?;
    let persistent_listeners =
        listeners.persistent_listeners().context("cannot keep the ports open")?;
    let public = PublicListener::open(&options)?;
    let (startup_status, status) = watch::channel("starting".to_owned());
    tokio::spawn(show_in_systemd(status.clone()));
    let runner = Runner::new(tasks, signals.public.clone());
    let (state, public_side) =
        open_public_side(&options, &data, listeners.public, &public, status, runner)?;
    tracing::info!(
        version = env!("CARGO_PKG_VERSION"),
        commit = watchkeep_base::commit::get(),
        data_dir = %data.path.display(),
        public = %std::net::SocketAddr::new(options.listen, listeners.ports.public),
        "watchkeep starts"
    );

    let dir = repair::open_node_dir(&data.path)?;
    let refuse_start = async |reason: String| {
        if options.embedded.is_some() {
            anyhow::bail!("the cluster has removed this node: {reason}");
        }
        leftovers::end(&data, dir.node_id()).await;
        if systemd::started_file().is_some() {
            anyhow::bail!(reason);
        }
        removed::wait_for_stop(&reason, &startup_status, &signals, &public_side.runner).await
    };
    if let Some(reason) = dir.removed()? {
        return refuse_start(reason).await;
    }
    if formation::known(&dir)?.is_none() {
        First::read(options.first_options())?;
        tokio::spawn(log_preflight_problems(options.clone()));
    }
    let peer = PeerServer::start(listeners.peer, signals.work.clone())?;
    let bootstrap = Bootstrap { options: &options, data: &data, ports: listeners.ports };
    let started = tokio::select! {
        started = bootstrap.start(&peer, &startup_status) => started?,
        () = signals.stop_signal.shutdown.cancelled() => {
            if signals.stop_signal.stops_programs() {
                leftovers::end(&data, dir.node_id()).await;
            }
            signals.work.cancel();
            signals.public.cancel();
            public_side.runner.stopped().await;
            return Ok(());
        }
    };
    let expulsion = started.client.removed().borrow().clone();
    if let Some(expulsion) = expulsion {
        started.store.close().await?;
        return refuse_start(removed::record(&NodeDir::open(&data.path)?, &expulsion)?).await;
    }
    member_marker::write(&options.key_file, &data.path);
    public.set_virtual_address(virtual_ip::address(&started.store.state()));
    public.adopt(&started.formed.authority, &data.path, &started.me)?;
    let (node, unpacking) = Node::assemble(
        options,
        data,
        (public, public_side),
        (state, startup_status),
        started,
        signals,
    )
    .await?;
    Box::pin(node.serve(
        (listeners.scrape, listeners.local),
        persistent_listeners,
        &peer,
        unpacking,
    ))
    .await
}

async fn show_in_systemd(mut status: watch::Receiver<String>) {
    loop {
        systemd::set_status(&status.borrow_and_update());
        if status.changed().await.is_err() {
            return;
        }
    }
}

/// Waiting for other machines counts as started, or the first `systemctl start` of a cluster could not return.
pub(super) fn mark_started() -> anyhow::Result<()> {
    systemd::mark_started().context("cannot report the start to systemd")
}

/// Checks this machine for a node with these options. `others` are entries of `--cluster`.
pub(super) async fn preflight(options: &NodeOptions, others: &[String]) -> Vec<Finding> {
    let own = match options.listen.is_unspecified() {
        true => machine::address::candidates(options.listen),
        false => vec![options.listen],
    };
    watchkeep_preflight::findings(&options.data_dir, &own, options.ports, others).await
}

/// The problems do not stop the node: the other machines may not be up yet.
async fn log_preflight_problems(options: NodeOptions) {
    for finding in preflight(&options, &options.cluster).await.iter().filter(|it| !it.is_good) {
        tracing::warn!("preflight, {}: {}", finding.check, finding.message);
    }
}

/// Opens the public port and the command line's socket. Until the node is ready they report `status`.
fn open_public_side(
    options: &NodeOptions,
    data: &DataDir,
    listener: TcpListener,
    public: &PublicListener,
    status: watch::Receiver<String>,
    runner: Runner,
) -> anyhow::Result<(AppState, PublicSide)> {
    let brand = Brand::read(options.brand.name.as_deref(), options.brand.logo.as_deref())?;
    let own_uid = rustix::process::geteuid().as_raw();
    let proxies = options.public.trusted_proxies.clone();
    let state = AppState::new(
        web::Settings {
            version: env!("CARGO_PKG_VERSION").into(),
            tls: public.swap.is_some(),
            base_path: options.public.base_path.as_str().into(),
            own_uid,
            hsts: public.own,
            proxies: proxies.clone(),
            brand,
            own_alertmanager: options.components.off.contains(ALERTMANAGER.build),
        },
        status,
    );
    let latency = Latency::default();
    let router = web::latency::measured(watchkeep_api::build(&state).router, latency.clone());
    let path = watchkeep_protocol::socket::path_for(&data.path, own_uid);
    let mut socket = Some(
        web::socket::bind(&path, own_uid).context("cannot make the socket for the command line")?,
    );
    let (tls, routes) = (public.tls.clone(), router.clone());
    crate::listeners::serve(&runner, "public-port", listener, move |listener, stop| {
        let limits =
            web::listener::ListenerLimits { proxies: proxies.clone(), ..Default::default() };
        web::listener::serve(listener, tls.clone(), routes.clone(), limits, stop)
    });
    let routes = router.clone();
    runner.serve(TaskSpec::every_node("socket"), move |stop| {
        let (socket, routes) =
            (socket.take().map_or_else(|| web::socket::bind(&path, own_uid), Ok), routes.clone());
        async move {
            match socket {
                Ok(socket) => web::socket::serve(socket, routes, stop).await,
                Err(error) => {
                    tracing::error!(%error, "cannot make the socket for the command line")
                }
            }
        }
    });
    Ok((state, PublicSide { runner, router, latency }))
}

/// What serves people and programs. It starts before the cluster has formed, and ends last.
pub(super) struct PublicSide {
    pub(super) runner: Runner,
    pub(super) router: axum::Router,
    pub(super) latency: Latency,
}

/// Cancels the probation of an upgrade when the node is stopped with its programs, so that it is not restarted.
pub(super) async fn cancel_probation_on_stop(stop_signal: StopSignal, data_dir: PathBuf) {
    stop_signal.shutdown.cancelled().await;
    if stop_signal.stops_programs() {
        probation::cancel_watchdog(&data_dir);
    }
}

/// Copies the node's log to the folder of its programs' logs, with the same size limit.
fn open_log_file(data_dir: &Path) -> anyhow::Result<()> {
    let path = supervise::log_path(&data_dir.join("logs"), "watchkeep");
    let file = File::options().append(true).create(true).mode(0o640).open(&path);
    log_file::keep(file.with_context(|| format!("cannot write {}", path.display()))?);
    Ok(())
}

/// Forms or joins the cluster, and opens the store.
struct Bootstrap<'a> {
    options: &'a NodeOptions,
    data: &'a DataDir,
    ports: Ports,
}

/// A formed node whose store is open.
pub(super) struct OpenNode {
    pub(super) me: Member,
    pub(super) formed: FormedNode,
    /// Admits machines that present the formation token.
    pub(super) formation: Formation,
    pub(super) client: PeerClient,
    pub(super) store: Store,
    pub(super) notes: Notes,
    /// Bundles are unpacked in the background, so that the first write does not wait for them.
    pub(super) unpacking: Unpacking,
}

impl Bootstrap<'_> {
    async fn start(
        &self,
        peer: &PeerServer,
        startup_status: &watch::Sender<String>,
    ) -> anyhow::Result<OpenNode> {
        let (data_dir, bundle) = (self.data.path.clone(), self.options.bundle.clone());
        let notes = Notes::default();
        let unpack_notes = notes.clone();
        let unpacking = tokio::task::spawn_blocking(move || {
            components::open(&data_dir, &bundle, &unpack_notes)
        });
        loop {
            let (me, formed, formation) = self.form(peer, startup_status).await?;
            let client = PeerClient::new(&formed.identity)?;
            client.set_book(&formed.record.members.iter().map(|m| (m.id, m.clone())).collect());
            let options = store::Options {
                dir: self.data.path.clone(),
                node: me.id,
                profile: self.options.profile,
            };
            match Store::open(options, Arc::new(client.clone())).await {
                Ok(store) => {
                    Self::meet_members(&store, &client, &me).await?;
                    return Ok(OpenNode { me, formed, formation, client, store, notes, unpacking });
                }
                Err(StoreError::Damaged { path, reason }) => {
                    let rejoin = Rejoin {
                        data: self.data,
                        key_file: &self.options.key_file,
                        me: &me,
                        formed: &formed,
                        client: &client,
                        startup_status,
                    };
                    Box::pin(rejoin.run(&path, &reason)).await?;
                }
                Err(error) => return Err(error.into()),
            }
        }
    }

    async fn meet_members(store: &Store, client: &PeerClient, me: &Member) -> anyhow::Result<()> {
        let known = store.state();
        if known.meta.feature_level > FEATURE_LEVEL {
            anyhow::bail!(
                "the cluster is at feature level {}, this binary ({}) knows {FEATURE_LEVEL} at most; \
                 start the newer binary that ran here before",
                known.meta.feature_level,
                env!("CARGO_PKG_VERSION")
            );
        }
        if !known.members.is_empty() {
            client.set_book(&known.members);
            names::learn(known.members.values().map(|it| (it.id.0, it.name.clone())));
        }
        client.look_for_original(std::net::SocketAddr::new(me.address, me.ports.peer)).await;
        Ok(())
    }

    async fn form(
        &self,
        peer: &PeerServer,
        startup_status: &watch::Sender<String>,
    ) -> anyhow::Result<(Member, FormedNode, Formation)> {
        let options = self.options;
        let dir = NodeDir::open(&self.data.path)?;
        let keys = KeyFile::new(&options.key_file);
        let (entries, own, place) = self.place(&dir).await?;
        place.keep(&self.data.path).context("cannot keep the address of this node")?;
        let me = self.member(dir.node_id(), &place);
        let token = match &options.token_file {
            Some(path) if entries.len() > 1 => Some(Token::read(path)?),
            _ => None,
        };
        let is_alone = entries.len() < 2;
        let plan = Plan {
            me: me.clone(),
            cluster_name: options.cluster_name.clone(),
            entries,
            own,
            token,
            founding_obstacle: member_marker::obstacle(&options.key_file, &options.data_dir),
        };
        let formation =
            tokio::task::spawn_blocking(move || Formation::open(plan, dir, keys)).await??;
        let was_formed = formation.is_formed();
        peer.set_formation(formation.listener());
        if !was_formed && !is_alone {
            mark_started()?;
        }
        let mut status = formation.status();
        let forward_status = async {
            loop {
                let text = status.borrow_and_update().text.clone();
                if *startup_status.borrow() != text && !text.is_empty() {
                    startup_status.send_replace(text);
                }
                if status.changed().await.is_err() {
                    std::future::pending::<()>().await;
                }
            }
        };
        let formed = tokio::select! {
            formed = formation.run() => formed?,
            () = forward_status => unreachable!("it never ends"),
        };
        let note = match was_formed && !options.cluster.is_empty() {
            true => ", since an earlier start: --cluster and --token-file are ignored",
            false => "",
        };
        let (name, id) = (&formed.record.cluster_name, &formed.record.cluster_id);
        tracing::info!("member of cluster {name} ({id}){note}");
        Ok((me, formed, formation))
    }

    /// The member list, which entry is this node, and where the others reach it.
    async fn place(&self, dir: &NodeDir) -> anyhow::Result<(Vec<Endpoint>, usize, Place)> {
        let options = self.options;
        let entries = match options.cluster.is_empty() {
            true => Vec::new(),
            false => Endpoint::parse_list(&options.cluster.join(","), Ports::default().peer)?,
        };
        let candidates = machine::address::candidates(options.listen);
        let place_options = PlaceOptions {
            advertise: options.advertise.as_deref(),
            listen: options.listen,
            cluster: &entries,
            peer_port: self.ports.peer,
            candidates: &candidates,
            loopback: machine::loopback(options),
        };
        let known = formation::known(dir)?;
        let kept = Place::kept(&self.data.path);
        let kept = kept.or_else(|| known.as_ref().and_then(Place::of_member));
        let (place, own) =
            place::settle(&place_options, Before { kept, formed: known.is_some() }).await?;
        if place.guessed && candidates.len() > 1 {
            tracing::info!(
                address = %place.address, all = ?candidates,
                "machines that join will reach this node at its likeliest address; --advertise \
                 says another"
            );
        }
        Ok(match own {
            Some(own) => (entries, own, place),
            None => (vec![Endpoint { host: place.name.clone(), port: self.ports.peer }], 0, place),
        })
    }

    fn member(&self, id: NodeId, place: &Place) -> Member {
        let scheme =
            if self.options.public.tls == super::conf::TlsMode::Off { "http" } else { "https" };
        let public = std::net::SocketAddr::new(place.address, self.ports.public);
        Member {
            id,
            name: place.name.clone(),
            address: place.address,
            loopback: machine::loopback(self.options),
            ports: self.ports,
            url: format!(
                "{scheme}://{public}{}",
                self.options.public.base_path.without_trailing_slash()
            ),
            gone: false,
            join_order: None,
            former_ids: Vec::new(),
        }
    }
}

/// The task that imports and unpacks the bundles.
pub(super) type Unpacking = JoinHandle<Result<LocalPrograms, ComponentsError>>;
