//! Root's permission to read the socket of Docker or Podman, which is the file of the check `containers`.

use crate::{checks::FOLDER, install, listening::engine_process};
use anyhow::{Context as _, bail};
use std::{
    fs::DirBuilder,
    os::unix::fs::DirBuilderExt as _,
    path::{Path, PathBuf},
};
use watchkeep_base::atomic_file;

pub(super) const CHECK: &str = "containers";
const DOCKER_SOCKET: &str = "/run/docker.sock";
const PODMAN_SOCKET: &str = "/run/podman/podman.sock";

#[must_use]
pub fn file() -> PathBuf {
    Path::new(FOLDER).join(format!("{CHECK}.toml"))
}

/// Whether this machine runs an engine that the agent may not read.
#[must_use]
pub fn is_missing() -> bool {
    engine_process().is_some() && !file().exists()
}

/// Allows `socket`, or else the usual one. A file that exists is root's own, and stays as it is.
pub async fn grant(socket: Option<PathBuf>) -> anyhow::Result<()> {
    let file = file();
    let socket = match (file.exists(), socket) {
        (true, None) => return Ok(()),
        (true, Some(_)) => bail!("{} exists: change the socket there", file.display()),
        (false, Some(socket)) if !socket.exists() => bail!("{} does not exist", socket.display()),
        (false, Some(socket)) => std::path::absolute(socket)?,
        (false, None) => usual_socket().await?.into(),
    };
    // A JSON string is a TOML string.
    let text = format!("containers = {}\n", serde_json::to_string(&socket)?);
    DirBuilder::new()
        .recursive(true)
        .mode(0o755)
        .create(FOLDER)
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
