//! A handle on one process, whose signals and waits do not reach a later owner of its id.
//!
//! It holds a pidfd where the kernel has them, from Linux 5.3 on. Elsewhere it compares the start time before each use,
//! and polls. The id could then be reused only between that comparison and the signal, and never for our own child.

use procfs::{ProcError, process::Stat};
use rustix::{
    event::{PollFd, PollFlags, Timespec, poll},
    io::Errno,
    process::{
        Pid, PidfdFlags, Signal, WaitId, WaitIdOptions, WaitIdStatus, kill_process, pidfd_open,
        pidfd_send_signal, waitid,
    },
};
use std::{
    io,
    os::fd::OwnedFd,
    time::{Duration, Instant},
};

/// Between two checks of a process without a pidfd.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Debug)]
pub(super) struct ProcessHandle {
    pid: Pid,
    start_time: u64,
    pidfd: Option<OwnedFd>,
}

impl ProcessHandle {
    /// `None` if there is no such process. The caller must be its parent, or check its identity after this call.
    pub(super) fn open(pid: u32) -> io::Result<Option<Self>> {
        let pid = i32::try_from(pid).ok().and_then(Pid::from_raw);
        let pid = pid.ok_or_else(|| io::Error::other("not a process id"))?;
        // Any error means polling: the filters of old container engines refuse unknown calls with EPERM.
        let pidfd = pidfd_open(pid, PidfdFlags::empty()).ok();
        Ok(stat(pid)?.map(|stat| Self { pid, start_time: stat.starttime, pidfd }))
    }

    /// `None` unless the process with this id has this start time.
    pub(super) fn started_at(pid: u32, start_time: u64) -> io::Result<Option<Self>> {
        Ok(Self::open(pid)?.filter(|it| it.start_time == start_time))
    }

    pub(super) const fn pidfd(&self) -> Option<&OwnedFd> {
        self.pidfd.as_ref()
    }

    /// A process that has exited is no error.
    pub(super) fn signal(&self, signal: Signal) -> io::Result<()> {
        let sent = match &self.pidfd {
            Some(pidfd) => pidfd_send_signal(pidfd, signal),
            None if self.stat()?.is_some() => kill_process(self.pid, signal),
            None => Ok(()),
        };
        match sent {
            Err(Errno::SRCH) => Ok(()),
            other => Ok(other?),
        }
    }

    /// A failure to read `/proc`, such as a lack of file descriptors, is no exit.
    pub(super) fn has_exited(&self) -> bool {
        // The first thread is a zombie while the others may still hold ports and files.
        let is_zombie = |stat: Stat| matches!(stat.state, 'Z' | 'X') && stat.num_threads <= 1;
        self.stat().is_ok_and(|stat| stat.is_none_or(is_zombie))
    }

    /// Blocks for `limit` at most.
    pub(super) fn exits_within(&self, limit: Duration) -> bool {
        if let (Some(pidfd), Ok(limit)) = (&self.pidfd, Timespec::try_from(limit)) {
            let mut exited = [PollFd::new(pidfd, PollFlags::IN)];
            return poll(&mut exited, Some(&limit)).is_ok_and(|ready| ready > 0);
        }
        let began = Instant::now();
        while !self.has_exited() {
            let Some(left) = limit.checked_sub(began.elapsed()) else { return false };
            std::thread::sleep(left.min(POLL_INTERVAL));
        }
        true
    }

    /// The status of our child that has exited, once. It waits by id, since Linux 5.3 cannot wait by pidfd.
    pub(super) fn reap(&self) -> Option<WaitIdStatus> {
        self.stat().ok()??;
        waitid(WaitId::Pid(self.pid), WaitIdOptions::EXITED | WaitIdOptions::NOHANG).ok()?
    }

    /// `None` once the id is free, or belongs to another process.
    fn stat(&self) -> io::Result<Option<Stat>> {
        Ok(stat(self.pid)?.filter(|stat| stat.starttime == self.start_time))
    }
}

fn stat(pid: Pid) -> io::Result<Option<Stat>> {
    match procfs::process::Process::new(pid.as_raw_pid()).and_then(|entry| entry.stat()) {
        Ok(stat) => Ok(Some(stat)),
        Err(ProcError::NotFound(_)) => Ok(None),
        Err(ProcError::Io(error, _)) if Errno::from_io_error(&error) == Some(Errno::SRCH) => {
            Ok(None)
        }
        Err(error) => Err(io::Error::other(error)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::launch::command;
    use std::collections::BTreeMap;
    use watchkeep_base::eventually::PATIENCE;

    #[test]
    fn without_a_pidfd_only_the_process_with_the_start_time_is_signalled_and_reaped() {
        let env = BTreeMap::<String, String>::new();
        let mut child = command("/bin/sleep".as_ref(), ["1000"], &env).spawn().unwrap();
        let open =
            || ProcessHandle { pidfd: None, ..ProcessHandle::open(child.id()).unwrap().unwrap() };
        let current = open();
        let former = ProcessHandle { start_time: current.start_time - 1, ..open() };
        former.signal(Signal::KILL).unwrap();
        assert!(former.has_exited() && !current.exits_within(POLL_INTERVAL));

        current.signal(Signal::TERM).unwrap();
        assert!(current.exits_within(PATIENCE));
        assert!(former.reap().is_none());
        assert_eq!(current.reap().unwrap().terminating_signal(), Some(15));
        assert!(current.has_exited() && current.signal(Signal::KILL).is_ok());
        assert!(child.wait().is_err(), "it is reaped");
    }
}
