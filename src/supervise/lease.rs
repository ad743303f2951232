//! Programs of which a cluster must not have two end with the lease of their node, also when nobody is
//! left here who could stop them: the control plane is dead, hangs or is stopped.
//!
//! ```text
//! control plane ──lease renewed──► file: until when ◄──looks── launcher, which starts nothing without it
//!                                      ▲                          │ starts the watch, becomes the program
//!                                      └──looks every second── watch ──time is over──► SIGKILL
//! ```
//!
//! The time is that since the machine started: setting the clock does not change it, and it goes on
//! while the machine sleeps.

use super::identity;
use super::launch::{MARKER, command};
use super::process::to_pid;
use procfs::Current as _;
use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::process::{PidfdFlags, Signal, pidfd_open, pidfd_send_signal};
use std::collections::BTreeMap;
use std::env;
use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, ExitCode, Stdio};
use std::time::Duration;

/// The hidden subcommand.
const SUBCOMMAND: &str = "lease-watch";
const LOOK: Timespec = Timespec { tv_sec: 1, tv_nsec: 0 };

/// Lets the program with this lease run for `time` from now on. Blocking.
///
/// # Errors
/// The file cannot be written: the program ends when the time before is over.
pub fn extend(lease: &Path, time: Duration) -> io::Result<()> {
    let until = uptime()? + time.as_secs_f64();
    let new = lease.with_extension("new");
    // It means nothing after a crash of the machine, so it need not reach the disk.
    File::create(&new)?.write_all(format!("{} {until}", identity::boot_id()?).as_bytes())?;
    fs::rename(&new, lease)
}

/// `Some(exit code)` when this process was started as a watch; it has then done its work.
#[must_use]
pub fn intercept() -> Option<ExitCode> {
    let mut args = env::args_os().skip(1);
    if args.next()? != SUBCOMMAND {
        return None;
    }
    let watched = WatchArguments::read(args).map(|watched| watched.until_the_end());
    if let Some(Ok(())) = watched {
        return Some(ExitCode::SUCCESS);
    }
    let _ = writeln!(io::stderr(), "watchkeep {SUBCOMMAND}: this is for watchkeep itself");
    Some(ExitCode::FAILURE)
}

/// Has this process, which is about to become the program, ended with its lease.
///
/// # Errors
/// There is no lease now, or nobody could watch.
pub(super) fn watch(lease: &str, marker: Option<&String>) -> io::Result<Child> {
    if !holds(Path::new(lease)) {
        return Err(io::Error::other("this node does not have its lease now"));
    }
    let pid = std::process::id();
    let start_time = identity::start_time(pid)?;
    let args = [SUBCOMMAND.to_owned(), pid.to_string(), start_time.to_string(), lease.to_owned()];
    // What is left of the program is found by it.
    let env: BTreeMap<String, String> =
        marker.map(|marker| (MARKER.to_owned(), marker.clone())).into_iter().collect();
    command(Path::new("/proc/self/exe"), args, &env).stdin(Stdio::null()).spawn()
}

/// Whether a program with this lease may run now.
fn holds(lease: &Path) -> bool {
    let read = || {
        let text = fs::read_to_string(lease).ok()?;
        let (boot, until) = text.split_once(' ')?;
        let is_over = uptime().ok()? >= until.parse::<f64>().ok()?;
        Some(boot == identity::boot_id().ok()? && !is_over)
    };
    read().unwrap_or(false)
}

/// Seconds since the machine started.
fn uptime() -> io::Result<f64> {
    procfs::Uptime::current().map(|up| up.uptime).map_err(io::Error::other)
}

/// What a watch is told in its arguments. None of it is secret.
struct WatchArguments {
    pid: u32,
    /// Of the process that is meant; an exec does not change it.
    start_time: u64,
    lease: PathBuf,
}

impl WatchArguments {
    fn read(mut args: impl Iterator<Item = OsString>) -> Option<Self> {
        let mut number = || args.next()?.into_string().ok()?.parse::<u64>().ok();
        let (pid, start_time) = (u32::try_from(number()?).ok()?, number()?);
        Some(Self { pid, start_time, lease: args.next()?.into() })
    }

    /// Of the program, or of its lease.
    fn until_the_end(&self) -> io::Result<()> {
        let Ok(process) = pidfd_open(to_pid(self.pid)?, PidfdFlags::empty()) else { return Ok(()) };
        if identity::start_time(self.pid).ok() != Some(self.start_time) {
            return Ok(());
        }
        while holds(&self.lease) {
            let mut ended = [PollFd::new(&process, PollFlags::IN)];
            if poll(&mut ended, Some(&LOOK)).is_ok_and(|n| n > 0) {
                return Ok(());
            }
        }
        let _ = writeln!(io::stderr(), "killed: this node could not keep its lease");
        Ok(pidfd_send_signal(&process, Signal::KILL)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::process::ExitStatusExt as _;
    use watchkeep_base::atomic_file;

    #[test]
    fn a_lease_is_good_for_its_time_and_for_this_start_of_the_machine() {
        let dir = tempfile::tempdir().unwrap();
        let lease = dir.path().join("a.lease");
        assert!(!holds(&lease), "there is none");
        extend(&lease, Duration::from_secs(1000)).unwrap();
        assert!(holds(&lease));
        let text = fs::read_to_string(&lease).unwrap();
        let before = text.replace(&identity::boot_id().unwrap(), "before");
        for none in [before.as_str(), "", "x", &text[..text.len() / 2]] {
            atomic_file::write(&lease, none.as_bytes(), 0o600).unwrap();
            assert!(!holds(&lease), "{none}");
        }
        extend(&lease, Duration::ZERO).unwrap();
        assert!(!holds(&lease));
        assert!(watch(lease.to_str().unwrap(), None).is_err(), "nothing starts without it");
    }

    #[test]
    fn a_program_ends_with_its_lease_and_a_watch_with_its_program() {
        let dir = tempfile::tempdir().unwrap();
        let lease = dir.path().join("a.lease");
        let env = BTreeMap::<String, String>::new();
        let watched = |pid| {
            let start_time = identity::start_time(pid).unwrap();
            let words = [pid.to_string(), start_time.to_string()].map(OsString::from);
            let words = words.into_iter().chain([lease.clone().into_os_string()]);
            WatchArguments::read(words).unwrap()
        };

        extend(&lease, Duration::from_millis(500)).unwrap();
        let mut program = command("/bin/sleep".as_ref(), ["1000"], &env).spawn().unwrap();
        watched(program.id()).until_the_end().unwrap();
        assert_eq!(program.wait().unwrap().signal(), Some(9));

        extend(&lease, Duration::from_secs(1000)).unwrap();
        let mut program = command("/bin/sleep".as_ref(), ["1000"], &env).spawn().unwrap();
        let watched = watched(program.id());
        program.kill().unwrap();
        watched.until_the_end().unwrap();
        program.wait().unwrap();
    }
}
