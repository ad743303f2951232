//! This process goes on as another program: same process id, same children, same standard output. And
//! a watch over that from outside, since a program that hangs or has died cannot undo it.
//!
//! ```text
//!  we ──start──► watch, a process of its own ───── looks at three things: mark, process, time
//!  │ exec                                           │ mark gone: proven, or called off ─► ends
//!  successor ──has proven itself──► mark removed    │ dead, or late and killed: says so beside the mark
//!                                                   └─► starts what ran before, unless somebody else does
//! ```
//!
//! The watch is the program that ran until now and reads nothing that the successor wrote, so the
//! successor may be as broken as it likes. Whoever manages services (systemd, a test) starts a dead
//! program again by itself, and sees it by its lock; only where nobody does is it the watch who does.

use super::{identity, inherited_sockets::PersistentListeners, process::to_pid};
use rustix::{
    event::{PollFd, PollFlags, Timespec, poll},
    fs::{FlockOperation, flock},
    io::Errno,
    process::{PidfdFlags, Signal, pidfd_open, pidfd_send_signal},
};
use std::{
    env,
    ffi::OsString,
    fs::{self, File},
    io::{self, Write},
    os::{fd::OwnedFd, unix::process::CommandExt},
    path::{Path, PathBuf},
    process::{Command, ExitCode, Stdio},
    time::{Duration, Instant},
};
use tokio::io::{AsyncBufReadExt, BufReader};
use watchkeep_base::atomic_file;

/// The hidden subcommand.
const SUBCOMMAND: &str = "successor-watch";
/// Its first line: it holds the process and has begun.
const WATCHING: &str = "watching\n";
/// Between two looks at the mark, and at the lock.
const LOOK: Timespec = Timespec { tv_sec: 0, tv_nsec: 200_000_000 };
const LOOK_AGAIN: Duration = Duration::from_millis(100);
/// For a killed process to be gone.
const GONE: Duration = Duration::from_secs(5);
/// How long it is left to others to start a dead program again.
const OTHERS: Duration = Duration::from_secs(3);
/// The same where systemd has started it: a second start would be one that systemd knows nothing of.
const SYSTEMD: Duration = Duration::from_secs(60);
const LATE: &str = "late";
const DIED: &str = "died";

/// What a successor did not do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// It ended, by itself or by somebody's hand, before it had proven itself.
    Died,
    /// It ran, and had not proven itself in time.
    Late,
}

/// How a successor is watched.
#[derive(Debug, Clone)]
pub struct Watch {
    /// A file that exists until the successor has proven itself.
    pub mark: PathBuf,
    /// A file that the program holds locked while it runs, whoever started it.
    pub lock: PathBuf,
    /// The program that comes back.
    pub before: PathBuf,
    /// From the start of the watch on.
    pub patience: Duration,
}

impl Watch {
    /// Starts the watch over this very process with the image in `program`; returns its process id
    /// once it has begun. `args` are those of this process, for the program that comes back.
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
        command.arg(self.patience.as_secs().to_string());
        command.args([&self.mark, &self.lock, &self.before]).args(args);
        command.stdin(Stdio::null()).stdout(Stdio::piped());
        let mut watch = tokio::process::Command::from(command).spawn()?;
        let (Some(id), Some(stdout)) = (watch.id(), watch.stdout.take()) else {
            return Err(io::Error::other("the watch ended at once"));
        };
        let mut said = String::new();
        BufReader::new(stdout).read_line(&mut said).await?;
        if said == WATCHING { Ok(id) } else { Err(io::Error::other("the watch did not begin")) }
    }
}

/// What the watch has said of a successor that did not prove itself; `None` = nothing (yet).
#[must_use]
pub fn verdict(mark: &Path) -> Option<Verdict> {
    let said = fs::read_to_string(beside(mark)).ok()?;
    Some(if said == LATE { Verdict::Late } else { Verdict::Died })
}

/// Ends the watch with this mark: the successor has proven itself, or is no longer wanted.
///
/// # Errors
/// The mark cannot be removed; the watch goes on.
pub fn call_off(mark: &Path) -> io::Result<()> {
    for path in [mark, &beside(mark)] {
        match fs::remove_file(path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

/// Takes note of the end of a child that an earlier program in this process has started. One that is
/// not our child, or goes on for long, is left alone.
pub async fn reap(pid: u32) {
    if let Ok(process) = super::process::Process::open(pid) {
        let _ = tokio::time::timeout(GONE, process.exited()).await;
    }
}

/// This process goes on as `program`, with its own arguments and environment, and `ports` stay open. Returns only
/// when that cannot be: then everything is as it was, but for signals, which have their defaults again, and
/// standard input.
#[must_use]
pub fn go_on_as(program: &Path, ports: &PersistentListeners) -> io::Error {
    let mut args = env::args_os();
    let mut command = inheriting(program);
    if let Some(name) = args.next() {
        command.arg0(name);
    }
    if let Err(error) = ports.leave_to(&mut command) {
        tracing::warn!(%error, "the ports close until the next program opens them");
    }
    command.args(args).exec()
}

/// `Some(exit code)` when this process was started as a watch; it has then done its work.
#[must_use]
pub fn intercept() -> Option<ExitCode> {
    let mut args = env::args_os().skip(1);
    if args.next()? != SUBCOMMAND {
        return None;
    }
    let Some(orders) = Orders::read(args) else {
        let _ = writeln!(io::stderr(), "watchkeep {SUBCOMMAND}: this is for watchkeep itself");
        return Some(ExitCode::FAILURE);
    };
    Some(orders.carry_out())
}

#[expect(clippy::disallowed_methods, reason = "src/supervise is where programs are started")]
fn inheriting(program: &Path) -> Command {
    Command::new(program)
}

fn beside(mark: &Path) -> PathBuf {
    mark.with_extension("ended")
}

/// What a watch is told in its arguments. None of it is secret.
#[derive(Debug, PartialEq, Eq)]
struct Orders {
    pid: u32,
    /// Of the process that is meant; an exec does not change it.
    start_time: u64,
    patience: Duration,
    mark: PathBuf,
    lock: PathBuf,
    before: PathBuf,
    args: Vec<OsString>,
}

impl Orders {
    fn read(mut args: impl Iterator<Item = OsString>) -> Option<Self> {
        let mut number = || args.next()?.into_string().ok()?.parse::<u64>().ok();
        let (pid, start_time, seconds) = (number()?, number()?, number()?);
        let mut path = || args.next().map(PathBuf::from);
        let (mark, lock, before) = (path()?, path()?, path()?);
        let (pid, patience) = (u32::try_from(pid).ok()?, Duration::from_secs(seconds));
        Some(Self { pid, start_time, patience, mark, lock, before, args: args.collect() })
    }

    fn carry_out(self) -> ExitCode {
        // A Ctrl-C at the terminal of the program is not for us. A group leader cannot leave.
        let _ = rustix::process::setsid();
        let process = self.hold();
        if begin().is_err() {
            return ExitCode::FAILURE;
        }
        let Some(verdict) = self.outcome(process.as_ref()) else { return ExitCode::SUCCESS };
        let said = if verdict == Verdict::Late { LATE } else { DIED };
        // Said first: whoever starts the program again may be faster than we are.
        let _ = atomic_file::write(&beside(&self.mark), said.as_bytes(), 0o600);
        if let (Verdict::Late, Some(process)) = (verdict, &process) {
            let _ = pidfd_send_signal(process, Signal::KILL);
            let end = Instant::now() + GONE;
            while !has_ended(process) && Instant::now() < end {}
        }
        self.bring_back()
    }

    /// The process that is meant; `None` = it has ended.
    fn hold(&self) -> Option<OwnedFd> {
        let process = pidfd_open(to_pid(self.pid).ok()?, PidfdFlags::empty()).ok()?;
        (identity::start_time(self.pid).ok() == Some(self.start_time)).then_some(process)
    }

    /// `None` = it has proven itself, or nobody wants to know any more.
    fn outcome(&self, process: Option<&OwnedFd>) -> Option<Verdict> {
        let end = Instant::now() + self.patience;
        loop {
            let ended = process.is_none_or(has_ended);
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

    /// Becomes what ran before, if nobody else starts it.
    fn bring_back(&self) -> ExitCode {
        let by_systemd = env::var("SYSTEMD_EXEC_PID").is_ok_and(|pid| pid == self.pid.to_string());
        let end = Instant::now() + if by_systemd { SYSTEMD } else { OTHERS };
        while Instant::now() < end {
            if is_locked(&self.lock) || !self.mark.exists() {
                return ExitCode::SUCCESS;
            }
            std::thread::sleep(LOOK_AGAIN);
        }
        let error = inheriting(&self.before).args(&self.args).exec();
        let before = self.before.display();
        let _ = writeln!(io::stderr(), "watchkeep {SUBCOMMAND}: cannot start {before}: {error}");
        ExitCode::FAILURE
    }
}

/// Tells who started us; what we may become later writes where our errors go.
fn begin() -> io::Result<()> {
    let mut out = io::stdout().lock();
    out.write_all(WATCHING.as_bytes())?;
    out.flush()?;
    Ok(rustix::stdio::dup2_stdout(io::stderr())?)
}

/// Whether it has, after waiting for that for a moment.
fn has_ended(process: &OwnedFd) -> bool {
    let mut ended = [PollFd::new(process, PollFlags::IN)];
    poll(&mut ended, Some(&LOOK)).is_ok_and(|n| n > 0)
}

/// Whether some process holds the lock.
fn is_locked(path: &Path) -> bool {
    let Ok(file) = File::open(path) else { return false };
    flock(&file, FlockOperation::NonBlockingLockExclusive) == Err(Errno::WOULDBLOCK)
}

#[cfg(test)]
#[path = "successor_tests.rs"]
mod tests;
