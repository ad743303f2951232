//! Replaces this process with a new binary through exec, keeping its id, children and standard output.
//! A separate watchdog rolls back, because a successor that hangs or dies cannot do so itself.
//!
//! ```text
//!  we ──start──► watchdog, a separate process ───── polls the mark file, the process and the time
//!  │ exec                                            │ mark gone: confirmed or cancelled ─► exits
//!  successor ──is healthy──► removes the mark        │ dead, or late and killed: writes the verdict
//!                                                    └─► starts the previous binary, unless another process does
//! ```
//!
//! The watchdog is the previous binary and reads nothing that the successor wrote, so it works
//! however broken the successor is. A service manager (systemd, a test) restarts a dead program
//! itself, which the watchdog sees from the lock. It starts the program only if nothing else does.

use super::{handle::ProcessHandle, identity, inherited_sockets::PersistentListeners};
use rustix::{
    fs::{FlockOperation, flock},
    io::Errno,
    process::Signal,
};
use std::{
    env,
    ffi::OsString,
    fs::{self, File},
    io::{self, Write},
    os::unix::process::CommandExt,
    path::{Path, PathBuf},
    process::{Command, ExitCode, Stdio},
    time::{Duration, Instant},
};
use tokio::io::{AsyncBufReadExt, BufReader};
use watchkeep_base::{atomic_file, systemd};

/// The hidden subcommand.
const SUBCOMMAND: &str = "successor-watch";
/// The watchdog's first line of output: it has opened the process and is running.
const WATCHING: &str = "watching\n";
/// How often the mark is checked.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
const LOCK_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long a killed process may take to exit.
const EXIT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the watchdog waits for another process to restart the program.
const RESTART_WAIT: Duration = Duration::from_secs(3);
/// The same under systemd. Longer, because systemd would not know of a process that we start.
const SYSTEMD_RESTART_WAIT: Duration = Duration::from_secs(60);
const LATE: &str = "late";
const DIED: &str = "died";

/// How a successor failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// It exited or was killed before it was confirmed healthy.
    Died,
    /// It ran, but was not confirmed healthy in time.
    Late,
}

/// The settings of the watchdog.
#[derive(Debug, Clone)]
pub struct Watch {
    /// A file that exists until the successor is confirmed healthy.
    pub mark: PathBuf,
    /// A file that the program holds locked while it runs, whoever started it.
    pub lock: PathBuf,
    /// The binary to roll back to.
    pub before: PathBuf,
    /// The time that the successor has, from the start of the watchdog.
    pub timeout: Duration,
}

impl Watch {
    /// Starts `program` as the watchdog of this process, and returns its id once it is running.
    /// `args` are this process's arguments, for a rollback.
    ///
    /// # Errors
    /// It could not be started, or did not begin.
    pub async fn start(
        &self,
        program: &Path,
        args: impl IntoIterator<Item = OsString>,
    ) -> io::Result<u32> {
        let pid = std::process::id();
        let mut command = inheriting(program);
        command.arg(SUBCOMMAND).arg(pid.to_string());
        command.arg(identity::start_time(pid)?.to_string());
        command.arg(self.timeout.as_secs().to_string());
        command.args([&self.mark, &self.lock, &self.before]).args(args);
        command.stdin(Stdio::null()).stdout(Stdio::piped());
        let mut watch = tokio::process::Command::from(command).spawn()?;
        let (Some(id), Some(stdout)) = (watch.id(), watch.stdout.take()) else {
            return Err(io::Error::other("the watch ended at once"));
        };
        let mut text = String::new();
        BufReader::new(stdout).read_line(&mut text).await?;
        if text == WATCHING { Ok(id) } else { Err(io::Error::other("the watch did not begin")) }
    }
}

/// The watchdog's verdict on a failed successor; `None` if there is none yet.
#[must_use]
pub fn verdict(mark: &Path) -> Option<Verdict> {
    let text = fs::read_to_string(verdict_path(mark)).ok()?;
    Some(if text == LATE { Verdict::Late } else { Verdict::Died })
}

/// Ends the watchdog by removing its mark: the successor is healthy, or no longer wanted.
///
/// # Errors
/// The mark cannot be removed, and the watchdog keeps running.
pub fn cancel(mark: &Path) -> io::Result<()> {
    for path in [mark, &verdict_path(mark)] {
        match fs::remove_file(path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

/// Reaps a child that an earlier program in this process started. Does nothing if it is not our
/// child or does not exit soon.
pub async fn reap(pid: u32) {
    if let Ok(process) = super::process::Process::open(pid) {
        let _ = tokio::time::timeout(EXIT_TIMEOUT, process.exited()).await;
    }
}

/// Execs `program` with this process's arguments and environment, keeping `ports` open. Returns only
/// on failure. Then signal handlers are reset and standard input is replaced, but nothing else has changed.
#[must_use]
pub fn exec_into(program: &Path, ports: &PersistentListeners) -> io::Error {
    let mut args = env::args_os();
    let mut command = inheriting(program);
    if let Some(name) = args.next() {
        command.arg0(name);
    }
    if let Err(error) = ports.pass_to(&mut command) {
        tracing::warn!(%error, "the ports close until the next program opens them");
    }
    command.args(args).exec()
}

/// If this process was started as a successor watchdog, runs it and returns its exit code.
#[must_use]
pub fn intercept() -> Option<ExitCode> {
    let mut args = env::args_os().skip(1);
    if args.next()? != SUBCOMMAND {
        return None;
    }
    let Some(arguments) = WatchdogArguments::read(args) else {
        let _ = writeln!(io::stderr(), "watchkeep {SUBCOMMAND}: this is for watchkeep itself");
        return Some(ExitCode::FAILURE);
    };
    Some(arguments.run())
}

#[expect(clippy::disallowed_methods, reason = "this crate is where programs are started")]
fn inheriting(program: &Path) -> Command {
    Command::new(program)
}

fn verdict_path(mark: &Path) -> PathBuf {
    mark.with_extension("ended")
}

/// The watchdog's arguments. None of them is secret.
#[derive(Debug, PartialEq, Eq)]
struct WatchdogArguments {
    pid: u32,
    /// Identifies the process together with `pid`. An exec does not change it.
    start_time: u64,
    timeout: Duration,
    mark: PathBuf,
    lock: PathBuf,
    before: PathBuf,
    args: Vec<OsString>,
}

impl WatchdogArguments {
    fn read(mut args: impl Iterator<Item = OsString>) -> Option<Self> {
        let mut number = || args.next()?.into_string().ok()?.parse::<u64>().ok();
        let pid = number()?;
        let start_time = number()?;
        let seconds = number()?;
        let mut path = || args.next().map(PathBuf::from);
        let mark = path()?;
        let lock = path()?;
        let before = path()?;
        let pid = u32::try_from(pid).ok()?;
        let timeout = Duration::from_secs(seconds);
        Some(Self { pid, start_time, timeout, mark, lock, before, args: args.collect() })
    }

    fn run(self) -> ExitCode {
        // Escape a Ctrl-C at the program's terminal. This fails harmlessly for a group leader.
        let _ = rustix::process::setsid();
        let process = self.open_process();
        if announce_start().is_err() {
            return ExitCode::FAILURE;
        }
        let Some(verdict) = self.outcome(process.as_ref()) else { return ExitCode::SUCCESS };
        let text = if verdict == Verdict::Late { LATE } else { DIED };
        // Write the verdict first, because a service manager may restart the program at once.
        let _ = atomic_file::write(&verdict_path(&self.mark), text.as_bytes(), 0o600);
        if let (Verdict::Late, Some(process)) = (verdict, &process) {
            let _ = process.signal(Signal::KILL);
            process.exits_within(EXIT_TIMEOUT);
        }
        self.roll_back()
    }

    /// `None` if the watched process has exited.
    fn open_process(&self) -> Option<ProcessHandle> {
        ProcessHandle::started_at(self.pid, self.start_time).ok()?
    }

    /// Waits for the outcome; `None` if the mark was removed.
    fn outcome(&self, process: Option<&ProcessHandle>) -> Option<Verdict> {
        let end = Instant::now() + self.timeout;
        loop {
            let ended = process.is_none_or(|it| it.exits_within(POLL_INTERVAL));
            if !self.mark.exists() {
                return None;
            }
            if ended {
                return Some(Verdict::Died);
            }
            if Instant::now() >= end {
                return Some(Verdict::Late);
            }
        }
    }

    /// Execs the previous binary, unless another process starts the program first.
    fn roll_back(&self) -> ExitCode {
        // systemd before 248 does not set the variable.
        let by_systemd = systemd::started_file().is_some()
            || env::var("SYSTEMD_EXEC_PID").is_ok_and(|pid| pid == self.pid.to_string());
        let end = Instant::now() + if by_systemd { SYSTEMD_RESTART_WAIT } else { RESTART_WAIT };
        while Instant::now() < end {
            if is_locked(&self.lock) || !self.mark.exists() {
                return ExitCode::SUCCESS;
            }
            std::thread::sleep(LOCK_POLL_INTERVAL);
        }
        let error = inheriting(&self.before).args(&self.args).exec();
        let before = self.before.display();
        let _ = writeln!(io::stderr(), "watchkeep {SUBCOMMAND}: cannot start {before}: {error}");
        ExitCode::FAILURE
    }
}

/// Signals readiness to the parent, then redirects stdout to stderr for a later rollback.
fn announce_start() -> io::Result<()> {
    let mut out = io::stdout().lock();
    out.write_all(WATCHING.as_bytes())?;
    out.flush()?;
    Ok(rustix::stdio::dup2_stdout(io::stderr())?)
}

/// Whether some process holds the lock.
fn is_locked(path: &Path) -> bool {
    let Ok(file) = File::open(path) else { return false };
    flock(&file, FlockOperation::NonBlockingLockExclusive) == Err(Errno::WOULDBLOCK)
}

#[cfg(test)]
#[path = "successor_tests.rs"]
mod tests;
