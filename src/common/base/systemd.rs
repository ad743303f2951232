//! What a node or an agent reports to the systemd that runs it. Without one, these functions do nothing.
//!
//! The units are not of `Type=notify`: a rollback to 0.3.0, which sends no readiness, would never finish starting. They
//! run `watchkeep service wait` instead, which waits for the file of [`mark_started`], and which older binaries reject
//! at once.

use crate::atomic_file;
use std::{
    env, io,
    os::{
        fd::AsFd as _,
        linux::net::SocketAddrExt as _,
        unix::net::{SocketAddr, UnixDatagram, UnixStream},
    },
    path::{Path, PathBuf},
    sync::LazyLock,
};

/// The priorities of the journal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Priority {
    Error = 3,
    Warning = 4,
    Info = 6,
    Debug = 7,
}

/// Whether systemd is the service manager of this machine.
#[must_use]
pub fn is_running() -> bool {
    Path::new("/run/systemd/system").is_dir()
}

/// Whether standard error goes to the journal. systemd before 231 does not set `JOURNAL_STREAM`.
#[must_use]
pub fn is_journal() -> bool {
    static IS_JOURNAL: LazyLock<bool> = LazyLock::new(|| {
        let stream = io::stderr().as_fd().try_clone_to_owned().map(UnixStream::from);
        let peer = stream.and_then(|it| it.peer_addr()).ok();
        let path = peer.as_ref().and_then(|it| it.as_pathname()?.to_str());
        // The journal of a namespace is in `journal.NAME`.
        path.is_some_and(|it| it.starts_with("/run/systemd/journal"))
    });
    *IS_JOURNAL
}

/// `text` as the journal takes it: each line with its priority.
#[must_use]
pub fn journal_lines(priority: Priority, text: &str) -> String {
    text.lines().map(|line| format!("<{}>{line}\n", priority as u8)).collect()
}

/// The file that exists once the service has started; `None` outside of our units.
#[must_use]
pub fn started_file() -> Option<PathBuf> {
    env::var_os("WATCHKEEP_STARTED_FILE").map(PathBuf::from)
}

/// Lets `systemctl start` return.
///
/// # Errors
/// The file cannot be written.
pub fn mark_started() -> io::Result<()> {
    started_file().map_or(Ok(()), |path| atomic_file::write(&path, b"", 0o644))
}

/// Sets the line that `systemctl status` shows.
pub fn set_status(text: &str) {
    let send = |socket: String| {
        let address = match socket.strip_prefix('@') {
            Some(name) => SocketAddr::from_abstract_name(name)?,
            None => SocketAddr::from_pathname(&socket)?,
        };
        let datagram = UnixDatagram::unbound()?;
        datagram.set_nonblocking(true)?;
        datagram.send_to_addr(format!("STATUS={}", text.replace('\n', " ")).as_bytes(), &address)
    };
    // The line is only a convenience.
    let _ = env::var("NOTIFY_SOCKET").map(send);
}
