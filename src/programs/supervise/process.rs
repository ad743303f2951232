//! One live process, whose exit a task can wait for.

use super::handle::{POLL_INTERVAL, ProcessHandle};
use rustix::{io::Errno, process::Signal};
use std::{fmt, io, os::fd::OwnedFd, time::Duration};
use tokio::io::{Interest, unix::AsyncFd};

/// How a process ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Exit {
    /// By itself, with this code.
    Code(i32),
    /// By this signal.
    Signal(i32),
    /// Not our child (it was adopted after a restart), so its status went to another process.
    Unknown,
    OutOfMemory,
}

impl Exit {
    /// `has_killed`: the kernel has killed some process for memory while this one ran.
    pub(super) const fn unless_out_of_memory(self, has_killed: bool) -> Self {
        match self {
            Self::Signal(9) | Self::Unknown if has_killed => Self::OutOfMemory,
            other => other,
        }
    }
}

/// How many processes the kernel has killed for memory, in all control groups.
pub(super) fn oom_kills() -> Option<u64> {
    let counters = std::fs::read_to_string("/proc/vmstat").ok()?;
    counters.lines().find_map(|line| line.strip_prefix("oom_kill ")?.parse().ok())
}

impl fmt::Display for Exit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Code(code) => write!(f, "exited with code {code}"),
            Self::Signal(signal) => write!(f, "was ended by signal {signal}"),
            Self::Unknown => f.write_str("ended"),
            Self::OutOfMemory => f.write_str(
                "was killed, probably for lack of memory: give the machine or the service more, or monitor less",
            ),
        }
    }
}

/// A process that was alive when this was made. Dropping it leaves the process alone.
#[derive(Debug)]
pub(super) struct Process {
    pid: u32,
    handle: ProcessHandle,
    /// Becomes readable at the exit. `None` on a kernel without pidfds.
    pidfd: Option<AsyncFd<OwnedFd>>,
}

impl Process {
    /// The caller must be its parent, or check its identity after this call. Needs a tokio runtime.
    pub(super) fn open(pid: u32) -> io::Result<Self> {
        let handle = ProcessHandle::open(pid)?.ok_or(Errno::SRCH)?;
        let pidfd = handle.pidfd().map(|fd| watchable(fd.try_clone()?)).transpose()?;
        Ok(Self { pid, handle, pidfd })
    }

    pub(super) fn pid(&self) -> u32 {
        self.pid
    }

    /// Sends `signal`; a process that has ended is no error.
    pub(super) fn signal(&self, signal: Signal) -> io::Result<()> {
        self.handle.signal(signal)
    }

    /// Waits for the process to exit, and reaps it if it is our child. Cancel safe. Only the first call that returns has
    /// a child's exit status; later ones return `Unknown`.
    pub(super) async fn exited(&self) -> Exit {
        if let Some(pidfd) = &self.pidfd {
            // An error of the reactor (it is shutting down) must not look like an exit.
            let Ok(mut guard) = pidfd.readable().await else {
                return std::future::pending().await;
            };
            guard.retain_ready();
        } else {
            while !self.handle.has_exited() {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        }
        let Some(status) = self.handle.reap() else { return Exit::Unknown };
        let signal = || status.terminating_signal().map(Exit::Signal);
        status.exit_status().map(Exit::Code).or_else(signal).unwrap_or(Exit::Unknown)
    }
}

/// Opens the process `pid`, and kills it if `is_target` then confirms its identity.
pub(super) fn kill_if(pid: u32, is_target: impl FnOnce() -> bool) -> io::Result<bool> {
    let Some(process) = ProcessHandle::open(pid)?.filter(|_| is_target()) else { return Ok(false) };
    process.signal(Signal::KILL)?;
    // Wait for it to exit, because the caller needs its ports and files. The wait is bounded,
    // because it may be stuck in the kernel.
    process.exits_within(Duration::from_secs(2));
    Ok(true)
}

#[expect(
    deprecated,
    reason = "unsound only where a descriptor changes under its owner, which an OwnedFd's cannot; the replacement is unsafe to call"
)]
fn watchable(fd: OwnedFd) -> io::Result<AsyncFd<OwnedFd>> {
    AsyncFd::with_interest(fd, Interest::READABLE)
}
