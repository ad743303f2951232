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
//! order, the store closes. For a restart (see `asked`) the programs go on and are adopted, as
//! after a `kill -9`; for an upgrade the process then goes on as the new binary, and ports stay
//! open for it. A node that the cluster has removed stops the same way, but its public port stays
//! and says so.

use super::{
    components::{self, ComponentsError, LocalPrograms},
    first::First,
    leftovers,
    listeners::PublicListener,
    machine::{self, DataDir},
    member_marker,
    notes::Notes,
    options::NodeOptions,
    ports, preflight, removed,
    serve::Node,
    stop_signal::StopSignal,
    swap,
};
use anyhow::Context as _;
use std::{
    fs::File,
    os::unix::fs::OpenOptionsExt as _,
    path::{Path, PathBuf},
    sync::Arc,
};
use tokio::{net::TcpListener, sync::watch, task::JoinHandle};
use watchkeep_base::shutdown::Shutdown;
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
use watchkeep_reconcile::virtual_ip;
use watchkeep_render::ALERTMANAGER;
use watchkeep_store::{self as store, Store};
use watchkeep_supervise as supervise;
use watchkeep_task::{Runner, TaskHealth, TaskSpec};
use watchkeep_telemetry::log_file;
use watchkeep_telemetry::metrics::Latency;
use watchkeep_upgrade::probation;
use watchkeep_web::{self as web, AppState, brand::Brand};

/// The signals that end a node, in the order of its stop.
#[derive(Clone)]
pub(super) struct Signals {
    /// Somebody wants it to stop.
    pub(super) asked: StopSignal,
    /// Everything but the public port ends.
    pub(super) work: Shutdown,
    /// The public port closes.
    pub(super) public: Shutdown,
}

/// Runs a node until `asked` to stop.
///
/// # Errors
/// What keeps it from starting, in words for an operator.
pub async fn run(options: NodeOptions, asked: StopSignal) -> anyhow::Result<()> {
    run_with(options, asked, TaskHealth::default()).await
}

pub(crate) async fn run_with(
    options: NodeOptions,
    asked: StopSignal,
    tasks: TaskHealth,
) -> anyhow::Result<()> {
    let signals = Signals { asked, work: Shutdown::new(), public: Shutdown::new() };
    if options.cluster.len() < 2 {
        member_marker::check(&options.key_file, &options.data_dir)?;
    }
    let data = DataDir::take(&options.data_dir)?;
    tokio::spawn(end_for_good(signals.asked.clone(), data.path.clone()));
    keep_log(&data.path)?;
    if let Some(before) = swap::finish(&data.path)? {
        tracing::warn!(before = %before.display(), "a recovery that broke off was finished");
    }
    let listeners = ports::bind(&options).await?;
    let lasting = listeners.lasting().context("cannot keep the ports open")?;
    let public = PublicListener::open(&options)?;
    let (say, status) = watch::channel("starting".to_owned());
    let runner = Runner::new(tasks, signals.public.clone());
    let (front, public_side) = show(&options, &data, listeners.public, &public, status, runner)?;
    tracing::info!(
        version = env!("CARGO_PKG_VERSION"),
        commit = watchkeep_base::commit::get(),
        data_dir = %data.path.display(),
        public = %std::net::SocketAddr::new(options.listen, listeners.ports.public),
        "watchkeep starts"
    );

    let dir = NodeDir::open(&data.path)?;
    if let Some(reason) = dir.removed()? {
        if options.embedded.is_some() {
            anyhow::bail!("the cluster has removed this node: {reason}");
        }
        leftovers::end(&data, dir.node_id()).await;
        return removed::stay(&reason, &say, &signals, &public_side.runner).await;
    }
    if formation::known(&dir)?.is_none() {
        First::read(options.begins_with())?;
        tokio::spawn(preflight::warn(options.clone()));
    }
    let peer = PeerServer::start(listeners.peer, signals.work.clone())?;
    let ground = Ground { options: &options, data: &data, ports: listeners.ports };
    let started = tokio::select! {
        started = ground.start(&peer, &say) => started?,
        () = signals.asked.to_end.cancelled() => {
            if signals.asked.programs_end() {
                leftovers::end(&data, dir.node_id()).await;
            }
            signals.work.cancel();
            signals.public.cancel();
            public_side.runner.stopped().await;
            return Ok(());
        }
    };
    member_marker::write(&options.key_file, &data.path);
    public.is_also_at(virtual_ip::address(&started.store.state()));
    public.adopt(&started.formed.authority, &data.path, &started.me)?;
    let (node, unpacking) =
        Node::assemble(options, data, (public, public_side), (front, say), started, signals)
            .await?;
    node.serve((listeners.scrape, listeners.local), lasting, &peer, unpacking).await
}

/// Lets people and the command line see how the node comes up: `status` says what is waited for.
fn show(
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
    let front = AppState::new(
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
    let router = web::latency::measured(watchkeep_api::build(&front).router, latency.clone());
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
    Ok((front, PublicSide { runner, router, latency }))
}

/// What serves people and programs. It starts before the cluster has formed, and ends last.
pub(super) struct PublicSide {
    pub(super) runner: Runner,
    pub(super) router: axum::Router,
    pub(super) latency: Latency,
}

/// Nobody brings a node back that was told to end with its programs.
pub(super) async fn end_for_good(asked: StopSignal, data_dir: PathBuf) {
    asked.to_end.cancelled().await;
    if asked.programs_end() {
        probation::call_off(&data_dir);
    }
}

/// Everything that this node says is also where the logs of its programs are, and kept as short.
fn keep_log(data_dir: &Path) -> anyhow::Result<()> {
    let path = supervise::log_path(&data_dir.join("logs"), "watchkeep");
    let file = File::options().append(true).create(true).mode(0o640).open(&path);
    log_file::keep(file.with_context(|| format!("cannot write {}", path.display()))?);
    Ok(())
}

/// What formation starts from.
struct Ground<'a> {
    options: &'a NodeOptions,
    data: &'a DataDir,
    ports: Ports,
}

/// A formed node whose store is open.
pub(super) struct OpenNode {
    pub(super) me: Member,
    pub(super) formed: FormedNode,
    /// Lets machines in that show the formation token.
    pub(super) formation: Formation,
    pub(super) client: PeerClient,
    pub(super) store: Store,
    pub(super) notes: Notes,
    /// Bundles are looked at and unpacked meanwhile: a first write does not wait for that.
    pub(super) unpacking: Unpacking,
}

impl Ground<'_> {
    async fn start(
        &self,
        peer: &PeerServer,
        say: &watch::Sender<String>,
    ) -> anyhow::Result<OpenNode> {
        let (data_dir, bundle) = (self.data.path.clone(), self.options.bundle.clone());
        let notes = Notes::default();
        let said = notes.clone();
        let unpacking =
            tokio::task::spawn_blocking(move || components::open(&data_dir, &bundle, &said));
        let (me, formed, formation) = self.form(peer, say).await?;
        let client = PeerClient::new(&formed.identity)?;
        client.set_book(&formed.record.members.iter().map(|m| (m.id, m.clone())).collect());
        let options = store::Options {
            dir: self.data.path.clone(),
            node: me.id,
            profile: self.options.profile,
        };
        let store = Store::open(options, Arc::new(client.clone())).await?;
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
        }
        Ok(OpenNode { me, formed, formation, client, store, notes, unpacking })
    }

    async fn form(
        &self,
        peer: &PeerServer,
        say: &watch::Sender<String>,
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
        let mut status = formation.status();
        let speaking = async {
            loop {
                let text = status.borrow_and_update().text.clone();
                if *say.borrow() != text && !text.is_empty() {
                    say.send_replace(text);
                }
                if status.changed().await.is_err() {
                    std::future::pending::<()>().await;
                }
            }
        };
        let formed = tokio::select! {
            formed = formation.run() => formed?,
            () = speaking => unreachable!("it never ends"),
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
        let told = PlaceOptions {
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
        let (place, own) = place::settle(&told, Before { kept, formed: known.is_some() }).await?;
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
            url: format!("{scheme}://{public}{}", self.options.public.base_path.without_end()),
            gone: false,
            join_order: None,
        }
    }
}

/// Known once all bundles are looked at.
pub(super) type Unpacking = JoinHandle<Result<LocalPrograms, ComponentsError>>;
