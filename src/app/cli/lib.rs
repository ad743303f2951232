//! The command line: clap types, and one file for each subcommand. No logic beyond printing.
//!
//! Results go to standard output, and progress and warnings to standard error. The long-running programs (`up`, `demo`)
//! are passed in as [`Programs`], since their crates depend on this one.

mod account;
pub mod agent;
mod alerts;
mod api;
pub mod apply;
mod audit;
mod bundle;
pub mod check;
mod client;
mod cluster;
mod deploy;
pub mod exit;
mod help;
mod host;
mod import;
pub mod install;
mod job;
mod keys;
mod level;
mod maintenance;
mod manual;
mod monitor;
mod notify;
mod objects;
mod on_call;
pub mod output;
mod pack;
pub mod recover;
mod region;
mod remote_storages;
pub mod restore;
mod secret;
mod self_check;
mod service;
mod session;
mod settings;
pub mod snapshot;
mod source;
mod ssh;
mod status;
mod status_page;
mod storage;
mod support;
mod system;
mod table;
pub mod terminal;
mod token;
mod topology;
pub mod umask;
pub mod uninstall;
mod unused_flags;
pub mod up;
mod upgrade;

use clap::{Args, CommandFactory as _, FromArgMatches as _, Parser, Subcommand};
use exit::{Exit, Outcome, Stop};
use output::Format;
use recover::RecoverArgs;
use restore::RestoreArgs;
use snapshot::SnapshotCommand;
use std::{
    net::Ipv4Addr,
    path::{Path, PathBuf},
    process::ExitCode,
    sync::OnceLock,
};
use watchkeep_backup::{recover::Recovery, restore::RestoredCluster};
use watchkeep_supervise::{launcher, lease, successor};

/// A highly available monitoring platform in one file.
#[derive(Debug, Parser)]
#[command(name = "watchkeep", version = version(), max_term_width = 80, propagate_version = true)]
#[command(after_help = "Example:
  watchkeep install --online   run a node on this machine, as a service
  watchkeep status             show the state of the cluster
  watchkeep manual             how to do what, by topic

Exit codes: 0 done, 1 failed, 2 usage, 3 a check found problems.")]
struct Cli {
    #[command(flatten)]
    common: Common,
    /// Tables with all columns, exact times and one line for each row
    #[arg(long, global = true)]
    wide: bool,
    #[command(subcommand)]
    command: Command,
}

/// Flags of every command.
#[derive(Debug, Clone, Args)]
pub(crate) struct Common {
    /// How data is printed
    #[arg(long, global = true, value_enum, default_value_t, env = "WATCHKEEP_OUTPUT")]
    pub(crate) output: Format,
    /// Nodes to connect to, instead of the local node's socket
    #[arg(
        long,
        global = true,
        env = "WATCHKEEP_SERVER",
        value_name = "URLS",
        value_delimiter = ','
    )]
    pub(crate) server: Vec<String>,
    /// CA certificate of the servers (PEM)
    #[arg(long, global = true, env = "WATCHKEEP_CA", value_name = "FILE")]
    pub(crate) ca: Option<PathBuf>,
    /// Data directory with the local node's socket [default: /var/lib/watchkeep]
    #[arg(long, global = true, env = "WATCHKEEP_DATA_DIR", value_name = "DIR")]
    pub(crate) data_dir: Option<PathBuf>,
    /// API token for `--server`; from the environment only, so that it is in no process list
    #[arg(skip)]
    pub(crate) token: Option<String>,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Run a node
    Up(Box<up::UpArgs>),
    /// Run three nodes, sample monitors and an inbox on this machine
    Demo(DemoArgs),
    /// Run on a monitored machine, and keep its exporters running
    Agent(agent::AgentArgs),
    /// Add machines to monitor, and list them
    Host(host::HostArgs),
    /// Monitor a database, web server, website or device
    Monitor(Box<monitor::MonitorArgs>),
    /// Show the last run and the address of a job or a sender
    Job(job::JobArgs),
    /// Run a command, and report it as a run of a job
    Run(job::RunArgs),
    /// Write, check, install and update packs
    Pack(pack::PackArgs),
    /// Roll an exporter out to many hosts, in waves
    Deploy(Box<deploy::DeployArgs>),
    /// Create, list and revoke tokens
    Token(token::TokenArgs),
    /// Sign in to a cluster from another machine
    Login(account::LoginArgs),
    /// Sign out
    Logout(account::LogoutArgs),
    /// Manage accounts and their passwords
    User(account::UserArgs),
    /// Make the cluster match the files
    Apply(apply::ApplyArgs),
    /// Show where targets come from, such as a CMDB; check one now
    Source(source::SourceArgs),
    /// Import lists of hosts, rules and configurations
    Import(import::ImportArgs),
    /// Show what `apply` would change
    Diff(apply::DiffArgs),
    /// Print what is declared, as files for `apply`
    Export(apply::ExportArgs),
    /// Show declared objects
    Get(objects::GetArgs),
    /// Delete a declared object
    Delete(objects::DeleteArgs),
    /// Show the settings of the cluster, and change single ones
    Settings(settings::SettingsArgs),
    /// Show who changed what
    History(objects::HistoryArgs),
    /// Undo a revision
    Revert(objects::RevertArgs),
    /// Show the audit log; export and verify it
    Audit(audit::AuditArgs),
    /// Show who is signed in, and end sessions
    Session(session::SessionArgs),
    /// Check files or this machine, without a cluster
    Check(check::CheckArgs),
    /// Show the cluster: nodes, components, faults
    Status(status::StatusArgs),
    /// Show the cluster's members and the addresses of their portals
    Members(cluster::MembersArgs),
    /// Watch other clusters from this one
    Region(region::RegionArgs),
    /// Show and test long-term storage
    Storage(storage::StorageArgs),
    /// Show the cluster's CA, and replace it and the data key
    Keys(keys::KeysArgs),
    /// Show the topology of the cluster, and change it
    Topology(topology::TopologyArgs),
    /// Back up everything the cluster keeps, and restore it anywhere
    Snapshot(snapshot::SnapshotArgs),
    /// Start a new cluster from this node when most others are lost
    Recover(RecoverArgs),
    /// Write a support archive, without secrets
    Support(support::SupportArgs),
    /// Show a component's log
    Logs(cluster::LogsArgs),
    /// Show, acknowledge and silence alerts
    #[command(alias = "alerts")]
    Alert(alerts::AlertArgs),
    /// Start, schedule and end maintenance of monitors
    Maintenance(maintenance::MaintenanceArgs),
    /// List public status pages, and write notes on them
    StatusPage(status_page::StatusPageArgs),
    /// Show who is on call
    OnCall(on_call::OnCallArgs),
    /// Send a message to a receiver, for example from a script
    Notify(notify::NotifyArgs),
    /// Set values of secrets
    Secret(secret::SecretArgs),
    /// Show whether notifications were delivered
    Receipts(alerts::ReceiptsArgs),
    /// Build, check and load bundles of components
    Bundle(bundle::BundleArgs),
    /// Upgrade all nodes, one at a time, and go back
    Upgrade(upgrade::UpgradeArgs),
    /// Set up a cluster over SSH, or a service here; make a package
    Install(Box<install::InstallArgs>),
    /// Remove the node from this machine
    Uninstall(uninstall::UninstallArgs),
    /// Say what may come next on a command line: for the completion of shells
    #[command(hide = true)]
    Complete(install::CompleteArgs),
    /// Say what this binary is: for the one that it may take the place of
    #[command(hide = true)]
    SelfCheck(self_check::SelfCheckArgs),
    /// Steps of the systemd units and of `install --ssh`
    #[command(hide = true, subcommand)]
    Service(service::ServiceCommand),
    /// Print a page of the manual
    Manual(manual::ManualArgs),
}

/// Flags of `watchkeep demo`.
#[derive(Debug, Clone, Args)]
#[command(after_help = "Example:
  watchkeep demo --dir /tmp/demo --ready-file /tmp/demo.json")]
pub struct DemoArgs {
    /// Nodes, each on its own loopback address
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=7))]
    pub nodes: u8,
    /// Folder for everything; removed at the end if the demo created it
    #[arg(long, value_name = "DIR")]
    pub dir: Option<PathBuf>,
    /// Written as JSON once everything runs
    #[arg(long, value_name = "FILE")]
    pub ready_file: Option<PathBuf>,
    /// Bundle to take components from
    #[arg(long, env = "WATCHKEEP_BUNDLE", value_name = "FILE")]
    pub bundle: Option<PathBuf>,
    /// Loopback network of all its addresses, where another demo runs beside it
    #[arg(long, hide = true, value_name = "ADDRESS", default_value = "127.0.0.0")]
    pub network: Ipv4Addr,
    /// Two sample hosts and no website, service or history, for tests
    #[arg(long, hide = true)]
    pub minimal: bool,
}

/// The long-running programs behind the command line.
#[derive(Clone, Copy)]
pub struct Programs {
    /// `watchkeep up`
    pub up: fn(up::UpArgs) -> Outcome,
    /// Checks that `watchkeep up` would accept these flags
    pub check_options: fn(up::UpArgs) -> Result<(), Stop>,
    /// `watchkeep check --machine`, for a node with these flags and these other members
    pub preflight: fn(up::UpArgs, &[String]) -> Result<Vec<watchkeep_preflight::Finding>, Stop>,
    /// What `watchkeep install` has to know of this machine, for a node with these flags
    pub inspect: fn(up::UpArgs) -> Result<install::Inspection, Stop>,
    /// `watchkeep agent`, with these nodes and this data directory
    pub agent: fn(agent::AgentArgs, &[String], Option<PathBuf>) -> Outcome,
    /// `watchkeep demo`
    pub demo: fn(DemoArgs) -> Outcome,
    /// `watchkeep snapshot restore`, into this data directory
    pub restore: fn(&RestoreArgs, Option<PathBuf>) -> Result<RestoredCluster, Stop>,
    /// `watchkeep recover`, of this data directory
    pub recover: fn(&RecoverArgs, Option<PathBuf>) -> Result<Recovery, Stop>,
    /// Finds the files of a node with these flags
    pub locate: fn(up::UpArgs) -> Result<uninstall::LocalNode, Stop>,
    /// Stops what the node of this data directory has left running
    pub end_programs: fn(&Path) -> anyhow::Result<()>,
}

/// Runs the program with the process' arguments.
#[must_use]
pub fn main(programs: Programs) -> ExitCode {
    // Before anything else: a launcher must still be a process of one thread.
    let helper = launcher::intercept().or_else(successor::intercept).or_else(lease::intercept);
    if let Some(code) = helper.or_else(ssh::askpass::intercept) {
        return code;
    }
    let mut command = command();
    let matches = command.get_matches_mut();
    if let Err(text) = unused_flags::check(&command, &matches) {
        return finish(Err(Stop::Usage(text))).into();
    }
    // The tree of all commands is large, and a node runs for months.
    drop(command);
    let mut cli = match Cli::from_arg_matches(&matches) {
        Ok(cli) => cli,
        Err(error) => error.exit(),
    };
    drop(matches);
    cli.common.token = std::env::var("WATCHKEEP_TOKEN").ok().filter(|token| !token.is_empty());
    table::set_wide(cli.wide);
    finish(run(&cli.common, cli.command, programs)).into()
}

/// The command line; help shows the names of environment variables, not what they hold.
fn command() -> clap::Command {
    fn quiet(command: clap::Command) -> clap::Command {
        let command = command.mut_args(|arg| arg.hide_env_values(true));
        command.mut_subcommands(quiet)
    }
    help::grouped(quiet(Cli::command()))
}

/// `0.3.0 (1a2b3c4)`. Scripts take the second word of `--version` for the version.
fn version() -> &'static str {
    static TEXT: OnceLock<String> = OnceLock::new();
    let version = env!("CARGO_PKG_VERSION");
    match watchkeep_base::commit::get() {
        Some(commit) => TEXT.get_or_init(|| format!("{version} ({commit})")),
        None => version,
    }
}

fn run(common: &Common, command: Command, programs: Programs) -> Outcome {
    match command {
        Command::Up(args) => (programs.up)(*args),
        Command::Demo(args) => (programs.demo)(args),
        Command::Agent(args) => (programs.agent)(args, &common.server, common.data_dir.clone()),
        Command::Host(args) => host::run(common, args),
        Command::Settings(args) => settings::run(common, &args),
        Command::Monitor(args) => monitor::run(common, &args),
        Command::Job(args) => job::show(common, &args),
        Command::Run(args) => job::run(common, &args),
        Command::Pack(args) => pack::run(common, &args),
        Command::Deploy(args) => deploy::run(common, &args),
        Command::Token(args) => token::run(common, args),
        Command::Login(args) => account::login(common, &args),
        Command::Logout(_) => account::logout(common),
        Command::User(args) => account::user(common, args),
        Command::Apply(args) => apply::apply(common, &args),
        Command::Import(args) => import::run(common, &args),
        Command::Diff(args) => apply::diff(common, &args),
        Command::Export(args) => apply::export(common, &args),
        Command::Get(args) => objects::get(common, &args),
        Command::Delete(args) => objects::delete(common, &args),
        Command::History(args) => objects::history(common, &args),
        Command::Revert(args) => objects::revert(common, &args),
        Command::Audit(args) => audit::run(common, &args),
        Command::Session(args) => session::run(common, args),
        Command::Check(args) => check::run(common, &args, &programs),
        Command::Support(args) => support::run(common, &args, &programs),
        Command::Source(args) => source::run(common, &args),
        Command::Status(_) => status::run(common),
        Command::Members(args) => cluster::members(common, &args),
        Command::Region(args) => region::run(common, &args),
        Command::Storage(args) => storage::run(common, &args),
        Command::Keys(args) => keys::run(common, &args),
        Command::Topology(args) => topology::run(common, &args),
        Command::Snapshot(args) => match &args.command {
            SnapshotCommand::Save(args) => snapshot::save(common, args),
            SnapshotCommand::List => snapshot::scheduled(common, reqwest::Method::GET),
            SnapshotCommand::Now => snapshot::scheduled(common, reqwest::Method::POST),
            SnapshotCommand::Restore(args) => restore::run(common, args, programs),
        },
        Command::Recover(args) => {
            recover::print(common, &args, &(programs.recover)(&args, common.data_dir.clone())?)
        }
        Command::Logs(args) => cluster::logs(common, &args),
        Command::Alert(args) => alerts::alert(common, args),
        Command::Maintenance(args) => maintenance::run(common, &args),
        Command::StatusPage(args) => status_page::run(common, &args),
        Command::OnCall(args) => on_call::on_call(common, &args),
        Command::Notify(args) => notify::notify(common, args),
        Command::Secret(args) => secret::run(common, args),
        Command::Receipts(args) => alerts::receipts(common, &args),
        Command::Bundle(args) => bundle::run(common, args),
        Command::Upgrade(args) => upgrade::run(common, &args),
        Command::Install(args) => install::run(common, &args),
        Command::Uninstall(args) => uninstall::run(common, &args, &programs),
        Command::Complete(args) => install::complete(&args),
        Command::SelfCheck(args) => self_check::run(args, &programs),
        Command::Service(command) => service::run(&command, &programs),
        Command::Manual(args) => manual::run(common, &args),
    }
}

fn finish(outcome: Outcome) -> Exit {
    match outcome {
        Ok(exit) => exit,
        Err(Stop::Usage(text)) => {
            output::error(&text);
            Exit::Usage
        }
        Err(Stop::Failed(error)) if output::is_broken_pipe(&error) => Exit::Done,
        Err(Stop::Failed(error)) => {
            output::error(&format!("{error:#}"));
            Exit::Failed
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_well_formed() {
        Cli::command().debug_assert();
    }

    /// Help of every command in one text, as people see it on 80 columns.
    fn all_help() -> String {
        fn walk(command: &mut clap::Command, path: &str, text: &mut String) {
            let path = format!("{path} {}", command.get_name());
            let help = command.clone().term_width(80).render_help();
            text.push_str(&format!("$ {} --help\n{help}\n", path.trim_start()));
            for sub in command.get_subcommands_mut().filter(|sub| !sub.is_hide_set()) {
                walk(sub, &path, text);
            }
        }
        let mut command = command();
        command.build();
        let mut text = String::new();
        walk(&mut command, "", &mut text);
        text
    }

    #[test]
    fn the_committed_help_is_what_the_program_prints() {
        let path = watchkeep_base::testing::repository_path("tests/golden/help.txt");
        let text = all_help();
        assert!(text.lines().all(|line| line.chars().count() <= 80 || line.contains("wkb")));
        if std::env::var_os("BLESS").is_some() {
            watchkeep_base::atomic_file::write(&path, text.as_bytes(), 0o644).unwrap();
        }
        let committed = std::fs::read_to_string(&path).unwrap_or_default();
        assert!(committed == text, "tests/golden/help.txt differs; bless with BLESS=1");
    }

    #[test]
    fn every_command_says_what_it_does_with_an_example() {
        fn walk(command: &clap::Command, path: &str, missing: &mut Vec<String>) {
            let path = format!("{path} {}", command.get_name());
            if command.get_about().is_none() {
                missing.push(format!("{path}: about"));
            }
            let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
            if command.get_subcommands().next().is_none() && !help.contains("watchkeep ") {
                missing.push(format!("{path}: example"));
            }
            for sub in command.get_subcommands().filter(|sub| !sub.is_hide_set()) {
                walk(sub, &path, missing);
            }
        }
        let mut missing = Vec::new();
        walk(&Cli::command(), "", &mut missing);
        assert!(missing.is_empty(), "{missing:#?}");
    }
}
