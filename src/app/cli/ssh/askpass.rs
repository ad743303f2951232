//! Brings ssh's prompts to this process. Without a terminal, ssh runs `SSH_ASKPASS` for each. That is this binary, which
//! passes the prompt on over a socket, so that no secret is in an argument, a variable or a file.

use super::OwnBinary;
use rustix::process::{Pid, getsid};
use std::{
    collections::BTreeMap,
    env,
    hash::{BuildHasher as _, RandomState},
    io::{self, Write as _},
    net::Shutdown,
    os::{linux::net::SocketAddrExt as _, unix::net},
    process::ExitCode,
};
use tokio::{
    io::AsyncReadExt as _,
    net::{UnixListener, UnixStream},
};

const SOCKET: &str = "WATCHKEEP_ASKPASS";

/// `Some` if ssh has started this process for a prompt.
pub(crate) fn intercept() -> Option<ExitCode> {
    let name = env::var(SOCKET).ok()?;
    let prompt = env::args_os().nth(1)?;
    let relay = || {
        let mut stream =
            net::UnixStream::connect_addr(&net::SocketAddr::from_abstract_name(&name)?)?;
        stream.write_all(prompt.to_string_lossy().as_bytes())?;
        stream.shutdown(Shutdown::Write)?;
        io::copy(&mut stream, &mut io::stdout())?;
        writeln!(io::stdout())
    };
    Some(if relay().is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// The prompts of one ssh.
pub(super) struct Askpass {
    name: String,
    listener: UnixListener,
}

impl Askpass {
    pub(super) fn listen() -> io::Result<Self> {
        let name =
            format!("watchkeep-askpass-{:x}", RandomState::new().hash_one(std::process::id()));
        let listener = net::UnixListener::bind_addr(&net::SocketAddr::from_abstract_name(&name)?)?;
        listener.set_nonblocking(true)?;
        Ok(Self { name, listener: UnixListener::from_std(listener)? })
    }

    /// The environment for ssh, which also needs the user's key agent and home.
    pub(super) fn env(&self) -> BTreeMap<String, String> {
        let mut all: BTreeMap<String, String> = env::vars().collect();
        all.remove("SSH_ASKPASS_REQUIRE");
        all.insert("SSH_ASKPASS".into(), OwnBinary::path());
        all.insert(SOCKET.into(), self.name.clone());
        // OpenSSH before 8.4 uses the program only with a display.
        let display = all.remove("DISPLAY").filter(|it| !it.is_empty());
        all.insert("DISPLAY".into(), display.unwrap_or_else(|| "none".into()));
        all
    }

    /// The next prompt, and where to reply. Any process can connect, so only those in the session of `ssh` count.
    pub(super) async fn next(&self, ssh: Option<u32>) -> io::Result<(String, UnixStream)> {
        let ssh = ssh.and_then(|it| Pid::from_raw(it.cast_signed()));
        loop {
            let (mut stream, _) = self.listener.accept().await?;
            let peer = stream.peer_cred()?.pid().and_then(Pid::from_raw);
            if peer.is_some() && getsid(peer).is_ok_and(|it| Some(it) == ssh) {
                let mut prompt = String::new();
                stream.read_to_string(&mut prompt).await?;
                return Ok((prompt, stream));
            }
        }
    }
}
