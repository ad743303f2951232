//! Root's permission to read the socket of Docker or Podman, which is the file of the check `containers`, and to
//! connect to containers.

use crate::{checks::FOLDER, install, listening::engine_process};
use anyhow::{Context as _, bail};
use std::{
    fs::DirBuilder,
    os::unix::fs::DirBuilderExt as _,
    path::{Path, PathBuf},
};
use watchkeep_base::atomic_file;

pub(super) const CHECK: &str = "containers";
const CHECK_FILE: &str = "containers.toml";
/// A check's file from before 0.5.0 allowed only reading. This is no key in it, which agents refuse after a downgrade.
const CONNECT_FILE: &str = "containers.connect";
const DOCKER_SOCKET: &str = "/run/docker.sock";
const PODMAN_SOCKET: &str = "/run/podman/podman.sock";

#[must_use]
pub fn file() -> PathBuf {
    Path::new(FOLDER).join(CHECK_FILE)
}

pub(super) fn is_granted(folder: &Path) -> bool {
    [CHECK_FILE, CONNECT_FILE].iter().all(|it| folder.join(it).exists())
}

/// Whether this machine has an engine whose services the agent may not monitor.
#[must_use]
pub fn is_missing() -> bool {
    (engine_process().is_some() || file().exists()) && !is_granted(Path::new(FOLDER))
}

/// Allows `socket`, or else the usual one. A file that exists is root's own, and stays as it is.
pub async fn grant(socket: Option<PathBuf>) -> anyhow::Result<()> {
    grant_in(Path::new(FOLDER), socket).await
}

pub(super) async fn grant_in(folder: &Path, socket: Option<PathBuf>) -> anyhow::Result<()> {
    let file = folder.join(CHECK_FILE);
    let socket = match (file.exists(), socket) {
        (true, None) => None,
        (true, Some(_)) => bail!("{} names the socket already: omit --socket", file.display()),
        (false, Some(socket)) if !socket.exists() => bail!("{} does not exist", socket.display()),
        (false, Some(socket)) => Some(std::path::absolute(socket)?),
        (false, None) => Some(PathBuf::from(usual_socket().await?)),
    };
    if let Some(socket) = socket {
        // A JSON string is a TOML string.
        write(folder, CHECK_FILE, &format!("containers = {}\n", serde_json::to_string(&socket)?))?;
    }
    write(folder, CONNECT_FILE, "While this file exists, the agent may connect to containers.\n")
}

fn write(folder: &Path, name: &str, text: &str) -> anyhow::Result<()> {
    let file = folder.join(name);
    DirBuilder::new()
        .recursive(true)
        .mode(0o755)
        .create(folder)
        .and_then(|()| atomic_file::write(&file, text.as_bytes(), 0o644))
        .with_context(|| format!("cannot write {}", file.display()))
}

async fn usual_socket() -> anyhow::Result<&'static str> {
    if Path::new(DOCKER_SOCKET).exists() {
        return Ok(DOCKER_SOCKET);
    }
    // Podman has no daemon, and its socket is off by default.
    install::run(&["systemctl", "enable", "--now", "podman.socket"]).await?;
    if !Path::new(PODMAN_SOCKET).exists() {
        bail!(
            "there is neither {DOCKER_SOCKET} nor {PODMAN_SOCKET}: start the engine, and run \
             `watchkeep agent allow-containers`, with --socket if it has another"
        );
    }
    Ok(PODMAN_SOCKET)
}
