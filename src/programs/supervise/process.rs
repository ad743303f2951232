//! One live process, held by a pidfd: signals and waits cannot reach a later owner of its id.

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::io::Errno;
use rustix::process::{
    Pid, PidfdFlags, Signal, WaitId, WaitIdOptions, pidfd_open, pidfd_send_signal, waitid,
};
use std::fmt;
use std::io;
use std::os::fd::{AsFd, OwnedFd};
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
    fd: AsyncFd<OwnedFd>,
}

impl Process {
    /// Opens a pidfd for `pid`. The caller must ensure that it is the right process, by being its
    /// parent or by checking its identity after this call.
    /// Needs a tokio runtime.
    pub(super) fn open(pid: u32) -> io::Result<Self> {
        let fd = pidfd_open(to_pid(pid)?, PidfdFlags::NONBLOCK)?;
        Ok(Self { pid, fd: watchable(fd)? })
    }

    pub(super) fn pid(&self) -> u32 {
        self.pid
    }

    /// Sends `signal`; a process that has ended is no error.
    pub(super) fn signal(&self, signal: Signal) -> io::Result<()> {
        send(self.fd.get_ref(), signal)
    }

    /// Waits for the process to exit, and reaps it if it is our child. Cancel safe. Only the first call that returns has
    /// a child's exit status; later ones return `Unknown`.
    pub(super) async fn exited(&self) -> Exit {
        // An error of the reactor (it is shutting down) must not look like an exit.
        let Ok(mut guard) = self.fd.readable().await else {
            return std::future::pending().await;
        };
        guard.retain_ready();
        reap(self.fd.get_ref())
    }
}

/// Opens a pidfd for `pid`, and kills the process if `is_target` then confirms its identity.
pub(super) fn kill_if(pid: u32, is_target: impl FnOnce() -> bool) -> io::Result<bool> {
    let fd = match pidfd_open(to_pid(pid)?, PidfdFlags::empty()) {
        Err(Errno::SRCH) => return Ok(false),
        other => other?,
    };
    if !is_target() {
        return Ok(false);
    }
    send(&fd, Signal::KILL)?;
    // Wait for it to exit, because the caller needs its ports and files. The wait is bounded,
    // because it may be stuck in the kernel.
    let deadline = Timespec { tv_sec: 2, tv_nsec: 0 };
    let mut ended = [PollFd::new(&fd, PollFlags::IN)];
    poll(&mut ended, Some(&deadline))?;
    Ok(true)
}

#[expect(
    deprecated,
    reason = "unsound only where a descriptor changes under its owner, which an OwnedFd's cannot; the replacement is unsafe to call"
)]
fn watchable(fd: OwnedFd) -> io::Result<AsyncFd<OwnedFd>> {
    AsyncFd::with_interest(fd, Interest::READABLE)
}

fn send(fd: impl AsFd, signal: Signal) -> io::Result<()> {
    match pidfd_send_signal(fd, signal) {
        Err(Errno::SRCH) => Ok(()),
        other => Ok(other?),
    }
}

fn reap(fd: &OwnedFd) -> Exit {
    match waitid(WaitId::PidFd(fd.as_fd()), WaitIdOptions::EXITED | WaitIdOptions::NOHANG) {
        Ok(Some(status)) => status
            .exit_status()
            .map(Exit::Code)
            .or_else(|| status.terminating_signal().map(Exit::Signal))
            .unwrap_or(Exit::Unknown),
        Ok(None) | Err(_) => Exit::Unknown,
    }
}

pub(super) fn to_pid(pid: u32) -> io::Result<Pid> {
    i32::try_from(pid)
        .ok()
        .and_then(Pid::from_raw)
        .ok_or_else(|| io::Error::new(io::ErrorKind::InvalidInput, "not a process id"))
}
