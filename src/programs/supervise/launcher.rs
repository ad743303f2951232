//! `watchkeep component-exec`: turns a fresh process of ours into the supervised program.
//!
//! Reads its request from stdin, detaches, and calls `exec`, which keeps the process id and frees
//! our memory. It must run before any thread is started, because only a single-threaded process can
//! enter a user namespace. So the command line calls [`intercept`] first.

use super::{
    launch::{ANNOUNCEMENT, BUSY_RETRY_INTERVAL, BUSY_TRIES, Launch, MARKER, SUBCOMMAND, command},
    lease, namespace,
};
use rustix::{
    fs::StatVfsMountFlags,
    process::{Resource, Rlimit},
};
use std::{
    ffi::OsString,
    fs::{self, File},
    io::{self, Seek, Write},
    os::unix::{fs::PermissionsExt, process::CommandExt},
    path::{Path, PathBuf},
    process::ExitCode,
};
use watchkeep_base::{error_chain::ErrorChain, selinux};
use watchkeep_model::process::LEASE;

/// Under memory pressure the kernel takes a component before it takes us.
const OOM_SCORE_ADJ: &str = "200";
/// Exit code of a launcher that failed, as in `env(1)`.
const LAUNCH_FAILED: u8 = 125;

/// Why the program could not be started. Printed to stderr, which is the program's log.
#[derive(Debug, thiserror::Error)]
enum LaunchError {
    #[error("no complete orders on stdin; this command is for watchkeep itself")]
    Request(#[source] io::Error),
    #[error("cannot leave the session")]
    Session(#[source] io::Error),
    #[error("cannot enter the control group {}", path.display())]
    Cgroup { path: PathBuf, source: io::Error },
    #[error("it may run on one node at a time, and not here now")]
    Lease(#[source] io::Error),
    #[error("cannot show a folder at another place")]
    Binds(#[source] namespace::NamespaceError),
    #[error("cannot give up privileges")]
    Privileges(#[source] io::Error),
    #[error("cannot hand over standard input")]
    Stdin(#[source] io::Error),
    #[error("cannot run {} as uid {uid} in {}: {hint}", exe.display(), cwd.display())]
    Exec { exe: PathBuf, cwd: PathBuf, uid: u32, hint: &'static str, source: io::Error },
}

/// `Some(exit code)` when this process was started as a launcher; it has then done its work.
#[must_use]
pub fn intercept() -> Option<ExitCode> {
    let mut args = std::env::args_os().skip(1);
    (args.next()? == SUBCOMMAND).then(|| main(args))
}

/// The launcher. Returns only when the program could not be started. Takes no arguments.
pub fn main(args: impl IntoIterator<Item = OsString>) -> ExitCode {
    let error = match args.into_iter().next() {
        None => launch(),
        Some(_) => LaunchError::Request(io::Error::other("unexpected argument")),
    };
    let _ = writeln!(io::stderr(), "watchkeep {SUBCOMMAND}: {}", ErrorChain(&error));
    ExitCode::from(LAUNCH_FAILED)
}

/// The launcher's error message, if `code` and `stderr` show that the launcher itself failed.
pub(super) fn launch_error(code: Option<i32>, stderr: &str) -> Option<String> {
    let message =
        stderr.strip_prefix("watchkeep ")?.strip_prefix(SUBCOMMAND)?.strip_prefix(": ")?;
    (code == Some(i32::from(LAUNCH_FAILED))).then(|| message.trim().to_owned())
}

fn launch() -> LaunchError {
    match prepare() {
        Ok(mut program) => {
            let source = exec(&mut program.command);
            let Launch { exe, cwd, run_as, .. } = program.launch;
            let uid = run_as.map_or(rustix::process::getuid().as_raw(), |who| who.uid);
            let hint = hint(&exe, &source, Path::new("/"));
            LaunchError::Exec { hint, exe, cwd, uid, source }
        }
        Err(error) => error,
    }
}

/// Returns only when the program could not be started.
fn exec(command: &mut std::process::Command) -> io::Error {
    let mut tries = 1;
    loop {
        let error = command.exec();
        if error.kind() != io::ErrorKind::ExecutableFileBusy || tries >= BUSY_TRIES {
            return error;
        }
        tries += 1;
        std::thread::sleep(BUSY_RETRY_INTERVAL);
    }
}

/// Advice for a failed exec. `root` is `/` except in tests.
fn hint(exe: &Path, error: &io::Error, root: &Path) -> &'static str {
    let is_denied = error.kind() == io::ErrorKind::PermissionDenied;
    let disk = rustix::fs::statvfs(exe).ok().filter(|_| is_denied);
    if disk.is_some_and(|disk| disk.f_flag.contains(StatVfsMountFlags::NOEXEC)) {
        return "its disk is mounted `noexec`, so no program may run there";
    }
    // We already run as that user. If we can stat it and its mode allows it, SELinux is the cause.
    let is_world_executable =
        || fs::metadata(exe).is_ok_and(|file| file.permissions().mode() & 0o001 != 0);
    match is_denied && selinux::is_enforcing(root) {
        true if is_world_executable() => selinux::FORBIDS_PROGRAM,
        true => selinux::MAY_FORBID_PROGRAM,
        false => "is it executable, of this machine's architecture, and reachable for that user?",
    }
}

struct Program {
    launch: Launch,
    command: std::process::Command,
    /// Kills the program when its lease expires.
    _watchdog: Option<std::process::Child>,
}

fn prepare() -> Result<Program, LaunchError> {
    let (launch, stdin) = Launch::decode(io::stdin().lock()).map_err(LaunchError::Request)?;
    detach()?;
    if let Some(path) = &launch.cgroup {
        enter_cgroup(path)?;
    }
    let watch = launch.env.get(LEASE).map(|lease| lease::watch(lease, launch.env.get(MARKER)));
    let watch = watch.transpose().map_err(LaunchError::Lease)?;
    if !launch.binds.is_empty() {
        namespace::mount_binds(&launch.binds).map_err(LaunchError::Binds)?;
    }
    rustix::thread::set_no_new_privs(true).map_err(|e| LaunchError::Privileges(e.into()))?;
    hand_over_stdin(&stdin).map_err(LaunchError::Stdin)?;
    if launch.announce {
        let mut stdout = io::stdout().lock();
        stdout.write_all(ANNOUNCEMENT).and_then(|()| stdout.flush()).map_err(LaunchError::Stdin)?;
    }
    let mut command = command(&launch.exe, &launch.args, &launch.env);
    command.current_dir(&launch.cwd);
    if let Some(run_as) = launch.run_as {
        // std clears the supplementary groups when root changes user.
        if run_as.uid != rustix::process::geteuid().as_raw() {
            command.uid(run_as.uid);
        }
        if run_as.gid != rustix::process::getegid().as_raw() {
            command.gid(run_as.gid);
        }
    }
    Ok(Program { launch, command, _watchdog: watch })
}

/// Starts a new session (to escape our terminal's Ctrl-C and hang-up), disables core dumps (they
/// hold secrets), and raises the OOM score.
fn detach() -> Result<(), LaunchError> {
    match rustix::process::setsid() {
        // `setsid` fails for a group leader. Checkers are group leaders, so that they can be killed as a group.
        Ok(_) | Err(rustix::io::Errno::PERM) => {}
        Err(error) => return Err(LaunchError::Session(error.into())),
    }
    let no_core = Rlimit { current: Some(0), maximum: Some(0) };
    rustix::process::setrlimit(Resource::Core, no_core)
        .map_err(|e| LaunchError::Privileges(e.into()))?;
    // Refused in some containers; nothing depends on it.
    let _ = write_kernel_file("/proc/self/oom_score_adj".as_ref(), OOM_SCORE_ADJ);
    Ok(())
}

fn enter_cgroup(path: &Path) -> Result<(), LaunchError> {
    write_kernel_file(&path.join("cgroup.procs"), "0")
        .map_err(|source| LaunchError::Cgroup { path: path.to_owned(), source })
}

/// Writes in place, because kernel files need a single `write` and cannot be renamed.
pub(super) fn write_kernel_file(path: &Path, text: &str) -> io::Result<()> {
    fs::OpenOptions::new().write(true).open(path)?.write_all(text.as_bytes())
}

/// Replaces the request pipe with `/dev/null`, or with a file that holds `stdin`.
fn hand_over_stdin(stdin: &[u8]) -> io::Result<()> {
    let file = if stdin.is_empty() {
        File::open("/dev/null")?
    } else {
        let mut file = match rustix::fs::memfd_create("stdin", rustix::fs::MemfdFlags::CLOEXEC) {
            // Linux before 3.17. The input may hold secrets, so it stays off the disks.
            Err(rustix::io::Errno::NOSYS) => tempfile::tempfile_in("/dev/shm")?,
            fd => File::from(fd?),
        };
        file.write_all(stdin)?;
        file.rewind()?;
        file
    };
    Ok(rustix::stdio::dup2_stdin(&file)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_base::atomic_file;

    #[test]
    fn selinux_is_named_where_nothing_else_forbids_a_program() {
        let root = tempfile::tempdir().unwrap();
        let enforce = root.path().join("sys/fs/selinux/enforce");
        let exe = root.path().join("x");
        fs::create_dir_all(enforce.parent().unwrap()).unwrap();
        let denied = io::Error::from_raw_os_error(13);
        for (enforces, mode, error, begins) in [
            ("1", 0o755, &denied, "SELinux forbids it"),
            ("1", 0o644, &denied, "is it executable, and reachable for that user? If so, SELinux"),
            ("0", 0o755, &denied, "is it executable, of"),
            ("1", 0o755, &io::Error::from_raw_os_error(8), "is it executable, of"),
        ] {
            atomic_file::write(&enforce, enforces.as_bytes(), 0o644).unwrap();
            atomic_file::write(&exe, b"", mode).unwrap();
            let hint = hint(&exe, error, root.path());
            assert!(hint.starts_with(begins), "{enforces} {mode:o} {hint}");
        }
    }
}
