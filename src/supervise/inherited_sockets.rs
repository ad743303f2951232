//! Ports that stay open while this process goes on as another program: whoever connects meanwhile waits, and
//! is not refused.
//!
//! ```text
//! listeners ─► message in a socket pair ─► exec: its other end is stdin ─► listeners ─► stdin is empty
//! ```
//! All descriptors of ours close with an exec, so no child and no watch has one of a port, and no program has to
//! believe in a number. Invariant: they are left only to a program that says that it takes them. Another one would
//! hold the ports without knowing, and find them in use.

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

/// Holds the id of the process whose stdin has listeners. Children inherit it, and have another id.
const MARK: &str = "WATCHKEEP_LISTENERS";
/// More than anybody leaves.
const MAX: usize = 16;

/// Listeners that stay open when whoever accepts on them closes them. Cheap to clone; they close with the last
/// one.
#[derive(Debug, Clone, Default)]
pub struct PersistentListeners(Arc<[TcpListener]>);

impl PersistentListeners {
    /// Of these sockets.
    ///
    /// # Errors
    /// There are too many open files.
    pub fn of(listeners: &[&impl AsFd]) -> io::Result<Self> {
        let again = listeners.iter().map(|it| it.as_fd().try_clone_to_owned());
        again.map(|it| it.map(TcpListener::from)).collect::<io::Result<_>>().map(Self)
    }

    /// Has the program that this process becomes by `command` find them.
    pub(super) fn leave_to(&self, command: &mut Command) -> io::Result<()> {
        command.env_remove(MARK);
        if !self.0.is_empty() {
            command.stdin(packed(&self.0)?).env(MARK, process::id().to_string());
        }
        Ok(())
    }
}

/// Listeners that the program before has left in this process.
#[derive(Debug)]
pub struct InheritedListeners(Vec<TcpListener>);

impl InheritedListeners {
    /// Those at these addresses; the others close, since they may be in the way of what is bound next. To be
    /// asked once: they are taken from standard input.
    #[must_use]
    pub fn at(wanted: &[SocketAddr]) -> Self {
        let is_ours = env::var(MARK).is_ok_and(|id| id == process::id().to_string());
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
    let found = unpacked(&io::stdin());
    rustix::stdio::dup2_stdin(File::open("/dev/null")?)?;
    found
}

/// The end of a socket pair in which they wait.
fn packed(listeners: &[TcpListener]) -> io::Result<OwnedFd> {
    let (from, to) = UnixStream::pair()?;
    let sockets: Vec<BorrowedFd<'_>> = listeners.iter().map(AsFd::as_fd).collect();
    let mut space = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(MAX))];
    let mut message = SendAncillaryBuffer::new(&mut space);
    if !message.push(SendAncillaryMessage::ScmRights(&sockets)) {
        return Err(io::Error::other("too many listeners"));
    }
    // They travel with a byte.
    sendmsg(&from, &[IoSlice::new(b"\n")], &mut message, SendFlags::empty())?;
    Ok(to.into())
}

fn unpacked(from: &impl AsFd) -> io::Result<Vec<TcpListener>> {
    let mut space = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(MAX))];
    let mut message = RecvAncillaryBuffer::new(&mut space);
    let (mut byte, flags) = ([0_u8], RecvFlags::CMSG_CLOEXEC | RecvFlags::DONTWAIT);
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
    fn who_connects_while_nobody_accepts_is_served_by_the_next_one() {
        let (listener, address) = listener();
        let lasting = PersistentListeners::of(&[&listener]).unwrap();
        drop(listener);
        let early = TcpStream::connect(address).unwrap();
        let waiting = packed(&lasting.0).unwrap();
        drop(lasting);
        let late = TcpStream::connect(address).unwrap();
        let found = unpacked(&waiting).unwrap();
        assert!(fcntl_getfd(&found[0]).unwrap().contains(FdFlags::CLOEXEC), "children have it");
        for client in [early, late] {
            assert_eq!(found[0].accept().unwrap().1, client.local_addr().unwrap());
        }
    }

    #[tokio::test]
    async fn only_what_listens_where_it_is_wanted_is_taken() {
        let [(wanted, here), (other, elsewhere)] = [listener(), listener()];
        let connected = TcpListener::from(OwnedFd::from(TcpStream::connect(here).unwrap()));
        let waiting = packed(&[wanted, other, connected]).unwrap();
        let found = unpacked(&waiting).unwrap();
        assert_eq!(found.len(), 2, "a connection is no listener");
        let mut left = InheritedListeners::among(&[here], found);
        assert_eq!(left.0.len(), 1, "the other one is closed");
        assert!(left.take(elsewhere).is_none());
        assert_eq!(left.take(here).unwrap().local_addr().unwrap(), here);
        assert!(left.take(here).is_none(), "it is taken");
    }

    #[test]
    fn the_next_program_is_told_only_of_what_there_is() {
        let is_told = |lasting: &PersistentListeners| {
            let mut command = super::super::launch::command("/bin/true".as_ref(), [""; 0], []);
            lasting.leave_to(&mut command).unwrap();
            command.get_envs().any(|(name, value)| name == MARK && value.is_some())
        };
        assert!(!is_told(&PersistentListeners::default()));
        assert!(is_told(&PersistentListeners::of(&[&listener().0]).unwrap()));
        unpacked(&File::open("/dev/null").unwrap()).unwrap_err();
    }
}
