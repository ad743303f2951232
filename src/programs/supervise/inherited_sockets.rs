//! Keeps listening sockets open while this process replaces itself with exec. Clients that connect
//! meanwhile wait and are not refused.
//!
//! ```text
//! listeners ─► message in a socket pair ─► exec: its other end is stdin ─► listeners ─► stdin is empty
//! ```
//! All our descriptors are close-on-exec, so no child or watchdog inherits a port, and no program has
//! to trust a descriptor number. Invariant: listeners are passed only to a program that declares it
//! takes them. Any other would hold the ports unknowingly and then fail to bind them.

use rustix::net::sockopt::socket_acceptconn;
use rustix::net::{
    RecvAncillaryBuffer, RecvAncillaryMessage, RecvFlags, SendAncillaryBuffer,
    SendAncillaryMessage, SendFlags, recvmsg, sendmsg,
};
use std::env;
use std::fs::File;
use std::io::{self, IoSlice, IoSliceMut};
use std::mem::MaybeUninit;
use std::net::{SocketAddr, TcpListener};
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::process::{self, Command};
use std::sync::Arc;

/// Holds the id of the process whose stdin has listeners. Children inherit it, but their id differs.
const PID_VARIABLE: &str = "WATCHKEEP_LISTENERS";
/// More listeners than are ever passed.
const MAX_LISTENERS: usize = 16;

/// Duplicates of listeners, which stay open when the server closes its own. Cheap to clone; they
/// close with the last clone.
#[derive(Debug, Clone, Default)]
pub struct PersistentListeners(Arc<[TcpListener]>);

impl PersistentListeners {
    /// Duplicates these sockets.
    ///
    /// # Errors
    /// There are too many open files.
    pub fn of(listeners: &[&impl AsFd]) -> io::Result<Self> {
        let duplicates = listeners.iter().map(|it| it.as_fd().try_clone_to_owned());
        duplicates.map(|it| it.map(TcpListener::from)).collect::<io::Result<_>>().map(Self)
    }

    /// Passes the listeners to the program that `command` will exec.
    pub(super) fn pass_to(&self, command: &mut Command) -> io::Result<()> {
        command.env_remove(PID_VARIABLE);
        if !self.0.is_empty() {
            command.stdin(pack(&self.0)?).env(PID_VARIABLE, process::id().to_string());
        }
        Ok(())
    }
}

/// Listeners passed on by the previous program in this process.
#[derive(Debug)]
pub struct InheritedListeners(Vec<TcpListener>);

impl InheritedListeners {
    /// Takes the listeners at these addresses and closes the others, which might block a later bind.
    /// Call it only once, because it consumes standard input.
    #[must_use]
    pub fn at(wanted: &[SocketAddr]) -> Self {
        let is_ours = env::var(PID_VARIABLE).is_ok_and(|id| id == process::id().to_string());
        let found = if is_ours { from_stdin() } else { Ok(Vec::new()) };
        let found = found.unwrap_or_else(|error| {
            tracing::warn!(%error, "the ports did not stay open");
            Vec::new()
        });
        Self::among(wanted, found)
    }

    fn among(wanted: &[SocketAddr], mut found: Vec<TcpListener>) -> Self {
        found.retain(|it| it.local_addr().is_ok_and(|address| wanted.contains(&address)));
        Self(found)
    }

    /// The one at this address. Must be called on a runtime.
    pub fn take(&mut self, address: SocketAddr) -> Option<tokio::net::TcpListener> {
        let is_there = |it: &TcpListener| it.local_addr().is_ok_and(|there| there == address);
        let listener = self.0.swap_remove(self.0.iter().position(is_there)?);
        listener.set_nonblocking(true).ok()?;
        tokio::net::TcpListener::from_std(listener).ok()
    }
}

fn from_stdin() -> io::Result<Vec<TcpListener>> {
    let found = unpack(&io::stdin());
    rustix::stdio::dup2_stdin(File::open("/dev/null")?)?;
    found
}

/// Sends the listeners into a socket pair and returns its receiving end.
fn pack(listeners: &[TcpListener]) -> io::Result<OwnedFd> {
    let (from, to) = UnixStream::pair()?;
    let sockets: Vec<BorrowedFd<'_>> = listeners.iter().map(AsFd::as_fd).collect();
    let mut space = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(MAX_LISTENERS))];
    let mut message = SendAncillaryBuffer::new(&mut space);
    if !message.push(SendAncillaryMessage::ScmRights(&sockets)) {
        return Err(io::Error::other("too many listeners"));
    }
    // Ancillary data needs at least one byte of payload.
    sendmsg(&from, &[IoSlice::new(b"\n")], &mut message, SendFlags::empty())?;
    Ok(to.into())
}

fn unpack(from: &impl AsFd) -> io::Result<Vec<TcpListener>> {
    let mut space = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(MAX_LISTENERS))];
    let mut message = RecvAncillaryBuffer::new(&mut space);
    let mut byte = [0_u8];
    let flags = RecvFlags::CMSG_CLOEXEC | RecvFlags::DONTWAIT;
    recvmsg(from, &mut [IoSliceMut::new(&mut byte)], &mut message, flags)?;
    let mut sockets = Vec::new();
    for part in message.drain() {
        if let RecvAncillaryMessage::ScmRights(some) = part {
            sockets.extend(some);
        }
    }
    sockets.retain(|socket| socket_acceptconn(socket).unwrap_or(false));
    Ok(sockets.into_iter().map(TcpListener::from).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustix::io::{FdFlags, fcntl_getfd};
    use std::net::TcpStream;

    fn listener() -> (TcpListener, SocketAddr) {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        (listener, address)
    }

    #[test]
    fn connections_made_during_the_handover_are_accepted_afterwards() {
        let (listener, address) = listener();
        let persistent = PersistentListeners::of(&[&listener]).unwrap();
        drop(listener);
        let early = TcpStream::connect(address).unwrap();
        let waiting = pack(&persistent.0).unwrap();
        drop(persistent);
        let late = TcpStream::connect(address).unwrap();
        let found = unpack(&waiting).unwrap();
        assert!(fcntl_getfd(&found[0]).unwrap().contains(FdFlags::CLOEXEC), "children have it");
        for client in [early, late] {
            assert_eq!(found[0].accept().unwrap().1, client.local_addr().unwrap());
        }
    }

    #[tokio::test]
    async fn only_listeners_at_the_wanted_addresses_are_taken() {
        let [(wanted, here), (other, elsewhere)] = [listener(), listener()];
        let connected = TcpListener::from(OwnedFd::from(TcpStream::connect(here).unwrap()));
        let waiting = pack(&[wanted, other, connected]).unwrap();
        let found = unpack(&waiting).unwrap();
        assert_eq!(found.len(), 2, "a connection is no listener");
        let mut left = InheritedListeners::among(&[here], found);
        assert_eq!(left.0.len(), 1, "the other one is closed");
        assert!(left.take(elsewhere).is_none());
        assert_eq!(left.take(here).unwrap().local_addr().unwrap(), here);
        assert!(left.take(here).is_none(), "it is taken");
    }

    #[test]
    fn the_variable_is_set_only_if_there_are_listeners() {
        let has_variable = |persistent: &PersistentListeners| {
            let mut command = super::super::launch::command("/bin/true".as_ref(), [""; 0], []);
            persistent.pass_to(&mut command).unwrap();
            command.get_envs().any(|(name, value)| name == PID_VARIABLE && value.is_some())
        };
        assert!(!has_variable(&PersistentListeners::default()));
        assert!(has_variable(&PersistentListeners::of(&[&listener().0]).unwrap()));
        unpack(&File::open("/dev/null").unwrap()).unwrap_err();
    }
}
