//! The node's Unix socket. The kernel restricts who may connect (mode 0600), and the peer's user id is checked again.

use super::{auth::SocketPeer, listener};
use axum::{Router, http::Extensions};
use futures_util::future::BoxFuture;
use std::{
    fs, io,
    os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _},
    path::Path,
};
use tokio::net::UnixListener;
use watchkeep_base::shutdown::Shutdown;

/// Binds the socket, replacing one that a dead process left behind.
///
/// # Errors
/// `AddrInUse` if another process listens on it, or any error of the file system.
pub fn bind(path: &Path, own_uid: u32) -> io::Result<UnixListener> {
    if let Some(folder) = path.parent() {
        private_folder(folder, own_uid)?;
    }
    if path.exists() {
        if std::os::unix::net::UnixStream::connect(path).is_ok() {
            let text = format!("{}: another Watchkeep answers on this socket", path.display());
            return Err(io::Error::new(io::ErrorKind::AddrInUse, text));
        }
        fs::remove_file(path)?;
    }
    let listener = UnixListener::bind(path)?;
    fs::set_permissions(path, fs::Permissions::from_mode(0o600))?;
    Ok(listener)
}

/// Creates the socket's folder. Our folder directly below `/tmp` must be owned by us, and closed to others.
fn private_folder(folder: &Path, own_uid: u32) -> io::Result<()> {
    if !folder.starts_with("/tmp") || folder.exists() && !is_run_folder(folder, own_uid) {
        return fs::create_dir_all(folder);
    }
    match fs::DirBuilder::new().mode(0o700).create(folder) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(error),
        _ => {}
    }
    let found = fs::symlink_metadata(folder)?;
    if found.is_dir() && found.uid() == own_uid && found.mode() & 0o077 == 0 {
        return Ok(());
    }
    let text = format!("{}: must be a folder of our own with mode 0700", folder.display());
    Err(io::Error::new(io::ErrorKind::PermissionDenied, text))
}

fn is_run_folder(folder: &Path, own_uid: u32) -> bool {
    folder == Path::new(&format!("/tmp/watchkeep-{own_uid}"))
}

/// Serves the API on the socket until shutdown.
pub fn serve(listener: UnixListener, router: Router, shutdown: Shutdown) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let tasks = tokio_util::task::TaskTracker::new();
        loop {
            let stream = tokio::select! {
                () = shutdown.cancelled() => break,
                accepted = listener.accept() => match accepted {
                    Ok((stream, _)) => stream,
                    Err(error) => { listener::after_accept_error(&error).await; continue }
                },
            };
            match stream.peer_cred() {
                Ok(peer) => {
                    let peer = SocketPeer { uid: peer.uid() };
                    let router = router.clone();
                    let mark = move |extensions: &mut Extensions| {
                        extensions.insert(peer);
                    };
                    let timeouts = listener::Timeouts::default();
                    let serving =
                        listener::serve_stream(stream, router, mark, timeouts, shutdown.clone());
                    tasks.spawn(serving);
                }
                Err(error) => tracing::warn!(%error, "socket peer without credentials"),
            }
        }
        tasks.close();
        let _ = tokio::time::timeout(listener::DRAIN, tasks.wait()).await;
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_protocol::socket::path_for;

    #[tokio::test]
    async fn a_stale_socket_is_replaced_and_a_live_one_is_not() {
        let dir = tempfile::tempdir().unwrap();
        let path = path_for(dir.path(), 1000);
        drop(bind(&path, 1000).unwrap());
        let live = bind(&path, 1000).unwrap();
        assert_eq!(fs::metadata(&path).unwrap().mode() & 0o777, 0o600);
        assert_eq!(bind(&path, 1000).unwrap_err().kind(), io::ErrorKind::AddrInUse);
        drop(live);
    }
}
