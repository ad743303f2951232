//! The long-running programs behind the command line: settles options, starts logs and the
//! runtime, listens for signals.

use super::{
    host, node,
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
use watchkeep_base::{
    disk::{self, MAKE_ROOM},
    heap, open_files,
};
use watchkeep_cli::{
    DemoArgs,
    agent::{AgentArgs, AgentCommand},
    check::Finding,
    exit::{Exit, Outcome, Stop},
    recover::{RecoverArgs, Recovery},
    snapshot::{self, RestoreArgs, RestoredCluster},
    umask,
    up::UpArgs,
};
use watchkeep_demo as demo;
use watchkeep_peer::token::FormationToken;
use watchkeep_supervise::successor;
use watchkeep_telemetry::logs;
use watchkeep_upgrade::files::OWN;

/// For blocking work that nobody waits for any more.
const LEFTOVERS: Duration = Duration::from_secs(2);

/// `watchkeep up`
///
/// # Errors
/// What keeps the node from starting.
pub fn up(args: UpArgs) -> Outcome {
    umask::reset();
    let options = NodeOptions::settle(args).map_err(|error| match error {
        OptionsError::NoToken => Stop::Usage(error.to_string()),
        other => Stop::Failed(other.into()),
    })?;
    logs::start(&options.log.level, options.json_logs());
    open_files::allow_many();
    run(|asked| node::run(options, asked))
}

/// Whether `watchkeep up` would take these flags, with the conf file that they name.
///
/// # Errors
/// What is wrong with them.
pub fn settle(args: UpArgs) -> Result<(), Stop> {
    NodeOptions::settle(args).map(drop).map_err(|error| Stop::Failed(error.into()))
}

/// `watchkeep check --machine`, for a node with these flags. `others` take the place of the conf file's `cluster`.
///
/// # Errors
/// The conf file is not valid.
pub fn preflight(flags: UpArgs, others: &[String]) -> Result<Vec<Finding>, Stop> {
    let options = NodeOptions::settle(flags).map_err(|error| Stop::Failed(error.into()))?;
    let others = if others.is_empty() { &options.cluster } else { others };
    Ok(runtime()?.block_on(super::preflight::findings(&options, others)))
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
            let settled = host::AgentSettings::new(args.host, servers, data_dir)?;
            run(|stop| settled.run(stop))
        }
        Some(AgentCommand::Install(args)) => {
            logs::start("warn", false);
            let settled = host::AgentSettings::new(args.host, servers, data_dir)?;
            run(|_| settled.install())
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
    let options = NodeOptions::settle(flags).map_err(|error| Stop::Failed(error.into()))?;
    let passphrase = snapshot::read_passphrase(&args.passphrase_file)?;
    let (data_dir, key_file) = (&options.data_dir, &options.key_file);
    Ok(super::restore::restore(&snapshot::newest(&args.file)?, data_dir, key_file, &passphrase)?)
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
    let options = NodeOptions::settle(flags).map_err(|error| Stop::Failed(error.into()))?;
    Ok(super::recover::recover(&options.data_dir, &options.key_file, args)?)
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
    run(|asked| async move {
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
        Ok(demo::run::run(options, asked.to_end).await?)
    })
}

/// A node as a part of another program, until it is asked to end. Blocking.
///
/// # Errors
/// What keeps it from running.
pub fn embedded(options: NodeOptions, asked: StopSignal) -> anyhow::Result<()> {
    let runtime = runtime()?;
    let ended = runtime.block_on(node::run(options, asked));
    runtime.shutdown_timeout(LEFTOVERS);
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
    let runtime = runtime()?;
    let ended = runtime.block_on(async {
        let asked = StopSignal::default();
        tokio::spawn(asked.clone().listen());
        tokio::spawn(tidy_memory());
        program(asked.clone()).await?;
        // Here, since signals are heard as long as this runs.
        match asked.successor() {
            Some(successor) => Err(exec_into(&successor)),
            None => Ok(()),
        }
    });
    runtime.shutdown_timeout(LEFTOVERS);
    ended.map(|()| Exit::Done).map_err(|error| {
        let full = error.chain().any(disk::is_full) && !format!("{error:#}").contains(MAKE_ROOM);
        Stop::Failed(if full { error.context(MAKE_ROOM) } else { error })
    })
}

/// Returns only when this process can neither go on as that program nor begin anew as itself, which then
/// finds out what became of the upgrade.
fn exec_into(Successor { program, ports }: &Successor) -> anyhow::Error {
    let error = successor::exec_into(program, ports);
    tracing::error!(%error, program = %program.display(), "cannot go on as the new binary");
    successor::exec_into(Path::new(OWN), ports).into()
}

/// A large request leaves holes in the heaps; they go back soon after.
async fn tidy_memory() {
    let mut ticks = tokio::time::interval(Duration::from_secs(30));
    loop {
        ticks.tick().await;
        let _ = tokio::task::spawn_blocking(heap::give_back).await;
    }
}
