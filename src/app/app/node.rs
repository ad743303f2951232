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
    bootstrap::Bootstrap,
    first::First,
    leftovers,
    listeners::PublicListener,
    machine::{self, DataDir},
    member_marker,
    options::NodeOptions,
    ports, removed, repair,
    serve::Node,
    stop_signal::StopSignal,
};
use anyhow::Context as _;
use std::{
    fs::File,
    os::unix::fs::OpenOptionsExt as _,
    path::{Path, PathBuf},
};
use tokio::{net::TcpListener, sync::watch};
use watchkeep_backup::{staging, swap};
use watchkeep_base::{shutdown::Shutdown, systemd};
use watchkeep_peer::{formation, identity::NodeDir, server::PeerServer};
use watchkeep_preflight::Finding;
use watchkeep_reconcile::virtual_ip;
use watchkeep_render::ALERTMANAGER;
use watchkeep_supervise as supervise;
use watchkeep_task::{Runner, TaskHealth, TaskSpec};
use watchkeep_telemetry::{log_file, metrics::Latency};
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
    let tls = public.tls.clone();
    let routes = router.clone();
    crate::listeners::serve(&runner, "public-port", listener, move |listener, stop| {
        let limits =
            web::listener::ListenerLimits { proxies: proxies.clone(), ..Default::default() };
        web::listener::serve(listener, tls.clone(), routes.clone(), limits, stop)
    });
    let routes = router.clone();
    runner.serve(TaskSpec::every_node("socket"), move |stop| {
        let socket = socket.take().map_or_else(|| web::socket::bind(&path, own_uid), Ok);
        let routes = routes.clone();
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
