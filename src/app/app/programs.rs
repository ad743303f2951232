//! The long-running programs behind the command line: loads options, starts logs and the
//! runtime, listens for signals.

use super::{
    host, inspection, leftovers,
    machine::{DataDir, MachineError},
    member_marker, node, notifier,
    options::{NodeOptions, OptionsError},
    stop_signal::{StopSignal, Successor},
};
use std::{
    io,
    net::SocketAddr,
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::runtime::{Builder, Runtime};
use watchkeep_backup::{
    recover::{self, RecoverOptions, Recovery},
    restore::{self, RestoredCluster},
    source,
};
use watchkeep_base::{
    disk::{self, MAKE_ROOM},
    heap, open_files,
};
use watchkeep_cli::{
    DemoArgs,
    agent::{AgentArgs, AgentCommand},
    exit::{Exit, Outcome, Stop},
    install::Inspection,
    output,
    recover::RecoverArgs,
    restore::RestoreArgs,
    snapshot, umask,
    uninstall::LocalNode,
    up::UpArgs,
};
use watchkeep_demo as demo;
use watchkeep_peer::token::FormationToken;
use watchkeep_preflight::Finding;
use watchkeep_supervise::successor;
use watchkeep_telemetry::logs;
use watchkeep_upgrade::files::OWN;

/// How long shutdown waits for abandoned blocking work.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);

/// `watchkeep up`
///
/// # Errors
/// What keeps the node from starting.
pub fn up(args: UpArgs) -> Outcome {
    umask::reset();
    let options = NodeOptions::load(args).map_err(|error| match error {
        OptionsError::NoToken => Stop::Usage(error.to_string()),
        other => Stop::Failed(other.into()),
    })?;
    logs::start(&options.log.level, options.json_logs());
    open_files::allow_many();
    run(|stop_signal| node::run(options, stop_signal))
}

/// Checks that `watchkeep up` would accept these flags and the conf file that they name.
///
/// # Errors
/// What is wrong with them.
pub fn check_options(args: UpArgs) -> Result<(), Stop> {
    NodeOptions::load(args).map(drop).map_err(|error| Stop::Failed(error.into()))
}

/// `watchkeep check --machine`, for a node with these flags. `others` take the place of the conf file's `cluster`.
///
/// # Errors
/// The conf file is not valid.
pub fn preflight(flags: UpArgs, others: &[String]) -> Result<Vec<Finding>, Stop> {
    let options = NodeOptions::load(flags).map_err(|error| Stop::Failed(error.into()))?;
    let others = if others.is_empty() { &options.cluster } else { others };
    Ok(runtime()?.block_on(node::preflight(&options, others)))
}

/// For `watchkeep install`.
///
/// # Errors
/// The conf file is not valid, or the data directory cannot be read.
pub fn inspect(flags: UpArgs) -> Result<Inspection, Stop> {
    let cluster = flags.cluster.clone();
    let options = NodeOptions::load(flags).map_err(|error| Stop::Failed(error.into()))?;
    Ok(runtime()?.block_on(inspection::of(&options, &cluster))?)
}

/// `watchkeep agent`
///
/// # Errors
/// What keeps the agent from working.
pub fn agent(args: AgentArgs, servers: &[String], data_dir: Option<PathBuf>) -> Outcome {
    umask::reset();
    match args.command {
        None => {
            logs::start(&args.log, false);
            let settings = host::AgentSettings::new(args.host, servers, data_dir)?;
            run(|stop| settings.run(stop))
        }
        Some(AgentCommand::Install(args)) => {
            logs::start("warn", false);
            let settings = host::AgentSettings::new(args.host, servers, data_dir)?;
            run(|_| settings.install(args.containers))
        }
        Some(AgentCommand::AllowContainers(args)) => {
            logs::start("warn", false);
            run(|_| host::allow_containers(args.socket))
        }
        Some(AgentCommand::Uninstall(_)) => {
            logs::start("warn", false);
            run(|_| host::uninstall(data_dir))
        }
    }
}

/// `watchkeep snapshot restore`
///
/// # Errors
/// What keeps the backup from being restored; nothing is changed then.
pub fn restore(args: &RestoreArgs, data_dir: Option<PathBuf>) -> Result<RestoredCluster, Stop> {
    umask::reset();
    let flags = UpArgs {
        conf: args.conf.clone(),
        key_file: args.key_file.clone(),
        data_dir,
        ..UpArgs::default()
    };
    let options = NodeOptions::load(flags).map_err(|error| Stop::Failed(error.into()))?;
    let passphrase = snapshot::read_passphrase(&args.passphrase_file)?;
    let bucket = args.bucket()?;
    let fetch = |folder: &Path| -> anyhow::Result<PathBuf> {
        let file = match bucket {
            Some(bucket) => runtime()?.block_on(bucket.download(folder, &notifier::lookup()))?,
            None => source::local(&args.file)?,
        };
        output::note(&format!("restoring {}", file.file_name().unwrap_or_default().display()));
        Ok(file)
    };
    Ok(restore::restore(fetch, &options.data_dir, &options.key_file, &passphrase)?)
}

/// For `watchkeep uninstall`.
///
/// # Errors
/// The conf file is not valid.
pub fn locate(flags: UpArgs) -> Result<LocalNode, Stop> {
    let NodeOptions { data_dir, key_file, .. } = NodeOptions::load(flags)?;
    let key_files = member_marker::unshared_files(&key_file, &data_dir);
    Ok(LocalNode { is_running: DataDir::is_taken(&data_dir), data_dir, key_files })
}

/// For `watchkeep uninstall`, once the node has stopped.
///
/// # Errors
/// Its programs cannot be found or stopped.
pub fn end_programs(data_dir: &Path) -> anyhow::Result<()> {
    runtime()?.block_on(leftovers::end_all(data_dir))
}

/// `watchkeep recover`
///
/// # Errors
/// What keeps the node from recovering; it is as it was then.
pub fn recover(args: &RecoverArgs, data_dir: Option<PathBuf>) -> Result<Recovery, Stop> {
    let flags = UpArgs {
        conf: args.conf.clone(),
        key_file: args.key_file.clone(),
        data_dir,
        ..UpArgs::default()
    };
    let options = NodeOptions::load(flags).map_err(|error| Stop::Failed(error.into()))?;
    recover::check_data_dir(&options.data_dir)?;
    let data = DataDir::take(&options.data_dir).map_err(|error| match error {
        in_use @ MachineError::InUse { .. } => anyhow::anyhow!("{in_use}: stop it first"),
        other => other.into(),
    })?;
    let mode = RecoverOptions { from_this_node: args.from_this_node, drop_tail: args.drop_tail };
    Ok(recover::recover(&data.path, &options.key_file, mode)?)
}

/// `watchkeep demo`
///
/// # Errors
/// What keeps the demo from coming up.
pub fn demo(args: DemoArgs) -> Outcome {
    umask::reset();
    logs::start("warn", false);
    let Some(bundle) = args.bundle else {
        return Err(Stop::Usage(
            "the demo needs a bundle with the components: scripts/demo makes one, or\n\n    \
             watchkeep bundle build --from debian --allow-stale-index --out components.wkb\n    \
             watchkeep demo --bundle components.wkb"
                .into(),
        ));
    };
    if !args.network.is_loopback() {
        return Err(Stop::Usage("--network is for loopback addresses alone: 127.0.1.0".into()));
    }
    let dir = args.dir.unwrap_or_else(|| PathBuf::from("/tmp/watchkeep-demo"));
    run(|stop_signal| async move {
        let bundle = std::path::absolute(&bundle)?;
        let dir = std::path::absolute(&dir)?;
        let options = demo::run::Options {
            nodes: args.nodes,
            dir,
            ready_file: args.ready_file.map(std::path::absolute).transpose()?,
            bundle,
            formation_token: FormationToken::mint()?.reveal(),
            network: args.network,
            inbox: SocketAddr::new(demo::plan::address(args.network, 1), demo::run::INBOX.port()),
            program: std::env::current_exe()?,
            is_minimal: args.minimal,
            component_user: super::machine::plain_user(),
        };
        Ok(demo::run::run(options, stop_signal.shutdown).await?)
    })
}

/// A node as a part of another program, until it is asked to end. Blocking.
///
/// # Errors
/// What keeps it from running.
pub fn embedded(options: NodeOptions, stop_signal: StopSignal) -> anyhow::Result<()> {
    let runtime = runtime()?;
    let ended = runtime.block_on(node::run(options, stop_signal));
    runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
    ended
}

fn runtime() -> io::Result<Runtime> {
    let _ = rustls::crypto::ring::default_provider().install_default();
    Builder::new_multi_thread().worker_threads(2).enable_all().build()
}

/// Runs to the end, or until a signal asks for it.
fn run<F>(program: impl FnOnce(StopSignal) -> F) -> Outcome
where
    F: Future<Output = anyhow::Result<()>>,
{
    // An upgrade starts the new binary under a temporary name.
    if rustix::thread::name().is_ok_and(|name| name.to_bytes().starts_with(b".")) {
        let _ = rustix::thread::set_name(c"watchkeep");
    }
    let runtime = runtime()?;
    let ended = runtime.block_on(async {
        let stop_signal = StopSignal::default();
        tokio::spawn(stop_signal.clone().listen());
        tokio::spawn(tidy_memory());
        program(stop_signal.clone()).await?;
        // Done inside the runtime, where signals are still handled.
        match stop_signal.successor() {
            Some(successor) => Err(exec_into(&successor)),
            None => Ok(()),
        }
    });
    runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
    ended.map(|()| Exit::Done).map_err(|error| {
        let full = error.chain().any(disk::is_full) && !format!("{error:#}").contains(MAKE_ROOM);
        Stop::Failed(if full { error.context(MAKE_ROOM) } else { error })
    })
}

/// Executes the new binary. If that fails it executes the current one again, which then finds out what became of
/// the upgrade. Returns only if both fail.
fn exec_into(Successor { program, ports }: &Successor) -> anyhow::Error {
    let error = successor::exec_into(program, ports);
    tracing::error!(%error, program = %program.display(), "cannot go on as the new binary");
    successor::exec_into(Path::new(OWN), ports).into()
}

/// Regularly returns free heap memory, such as that left by a large request, to the system.
async fn tidy_memory() {
    let mut ticks = tokio::time::interval(Duration::from_secs(30));
    loop {
        ticks.tick().await;
        let _ = tokio::task::spawn_blocking(heap::give_back).await;
    }
}
