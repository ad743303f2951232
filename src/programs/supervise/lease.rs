//! Kills a cluster-wide singleton when its node's lease expires, even if the control plane is dead,
//! hung or stopped.
//!
//! ```text
//! control plane ──renews lease──► file: expiry time ◄──checks── launcher, which needs a valid lease
//!                                     ▲                             │ starts the watchdog, execs the program
//!                                     └──checks every second── watchdog ──expired──► SIGKILL
//! ```
//!
//! Expiry is measured in time since boot, which is unaffected by setting the clock and keeps
//! running while the machine is suspended.

use super::handle::ProcessHandle;
use super::identity;
use super::launch::{MARKER, command};
use procfs::Current as _;
use rustix::process::Signal;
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
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Lets the program with this lease run for `time` from now on. Blocking.
///
/// # Errors
/// The file cannot be written. The previous expiry time then applies.
pub fn extend(lease: &Path, time: Duration) -> io::Result<()> {
    let until = uptime()? + time.as_secs_f64();
    let new = lease.with_extension("new");
    // It means nothing after a crash of the machine, so it need not reach the disk.
    File::create(&new)?.write_all(format!("{} {until}", identity::boot_id()?).as_bytes())?;
    fs::rename(&new, lease)
}

/// If this process was started as a lease watchdog, runs it and returns its exit code.
#[must_use]
pub fn intercept() -> Option<ExitCode> {
    let mut args = env::args_os().skip(1);
    if args.next()? != SUBCOMMAND {
        return None;
    }
    let watched = WatchdogArguments::read(args).map(|watched| watched.run());
    if let Some(Ok(())) = watched {
        return Some(ExitCode::SUCCESS);
    }
    let _ = writeln!(io::stderr(), "watchkeep {SUBCOMMAND}: this is for watchkeep itself");
    Some(ExitCode::FAILURE)
}

/// Starts a watchdog that kills this process, which is about to exec the program, when the lease expires.
///
/// # Errors
/// The lease is not valid now, or the watchdog could not be started.
pub(super) fn watch(lease: &str, marker: Option<&String>) -> io::Result<Child> {
    if !is_valid(Path::new(lease)) {
        return Err(io::Error::other("this node does not have its lease now"));
    }
    let pid = std::process::id();
    let start_time = identity::start_time(pid)?;
    let args = [SUBCOMMAND.to_owned(), pid.to_string(), start_time.to_string(), lease.to_owned()];
    // The marker lets the sweep find the watchdog with the program's other descendants.
    let env: BTreeMap<String, String> =
        marker.map(|marker| (MARKER.to_owned(), marker.clone())).into_iter().collect();
    command(Path::new("/proc/self/exe"), args, &env).stdin(Stdio::null()).spawn()
}

/// Whether a program with this lease may run now.
fn is_valid(lease: &Path) -> bool {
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

/// The watchdog's arguments. None of them is secret.
struct WatchdogArguments {
    pid: u32,
    /// Identifies the process together with `pid`. An exec does not change it.
    start_time: u64,
    lease: PathBuf,
}

impl WatchdogArguments {
    fn read(mut args: impl Iterator<Item = OsString>) -> Option<Self> {
        let mut number = || args.next()?.into_string().ok()?.parse::<u64>().ok();
        let pid = u32::try_from(number()?).ok()?;
        let start_time = number()?;
        Some(Self { pid, start_time, lease: args.next()?.into() })
    }

    /// Waits until the program exits, or kills it when the lease expires.
    fn run(&self) -> io::Result<()> {
        let Some(process) = ProcessHandle::started_at(self.pid, self.start_time)? else {
            return Ok(());
        };
        while is_valid(&self.lease) {
            if process.exits_within(POLL_INTERVAL) {
                return Ok(());
            }
        }
        let _ = writeln!(io::stderr(), "killed: this node could not keep its lease");
        process.signal(Signal::KILL)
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
        assert!(!is_valid(&lease), "there is none");
        extend(&lease, Duration::from_secs(1000)).unwrap();
        assert!(is_valid(&lease));
        let text = fs::read_to_string(&lease).unwrap();
        let before = text.replace(&identity::boot_id().unwrap(), "before");
        for none in [before.as_str(), "", "x", &text[..text.len() / 2]] {
            atomic_file::write(&lease, none.as_bytes(), 0o600).unwrap();
            assert!(!is_valid(&lease), "{none}");
        }
        extend(&lease, Duration::ZERO).unwrap();
        assert!(!is_valid(&lease));
        assert!(watch(lease.to_str().unwrap(), None).is_err(), "nothing starts without it");
    }

    #[test]
    fn a_program_ends_with_its_lease_and_a_watch_with_its_program() {
        let dir = tempfile::tempdir().unwrap();
        let lease = dir.path().join("a.lease");
        let env = BTreeMap::<String, String>::new();
        let watched = |pid| {
            let start_time = identity::start_time(pid).unwrap();
            let args = [pid.to_string(), start_time.to_string()].map(OsString::from);
            let args = args.into_iter().chain([lease.clone().into_os_string()]);
            WatchdogArguments::read(args).unwrap()
        };

        extend(&lease, Duration::from_millis(500)).unwrap();
        let mut program = command("/bin/sleep".as_ref(), ["1000"], &env).spawn().unwrap();
        watched(program.id()).run().unwrap();
        assert_eq!(program.wait().unwrap().signal(), Some(9));

        extend(&lease, Duration::from_secs(1000)).unwrap();
        let mut program = command("/bin/sleep".as_ref(), ["1000"], &env).spawn().unwrap();
        let watched = watched(program.id());
        program.kill().unwrap();
        watched.run().unwrap();
        program.wait().unwrap();
    }
}
