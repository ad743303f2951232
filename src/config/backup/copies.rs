//! Copies of a backup in a folder on each node. This also works with a shared folder, where later nodes find the copy
//! already in place.

use crate::file;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::{
    fs::{self, DirBuilder, File},
    io,
    os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _},
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use watchkeep_base::{atomic_file, random};
use watchkeep_model::{
    NodeId,
    rpc::{Lane, Refusal, Service, Transport},
};

/// The prefix of the methods of [`LocalCopies`].
pub const METHODS: &str = "backup/";
const PUT: &str = "backup/put";
const PRUNE: &str = "backup/prune";
const PUT_TIMEOUT: Duration = Duration::from_mins(10);
const PRUNE_TIMEOUT: Duration = Duration::from_secs(10);
/// Suffix of files that are being written.
const PARTIAL: &str = ".wkbackup-partial";
/// A partial file of this age was left by a crash.
const ABANDONED: Duration = Duration::from_hours(1);

/// A backup in a folder.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct CopyRequest {
    /// `None` = the node's own folder for backups.
    pub directory: Option<String>,
    /// From [`file::name`].
    pub name: String,
    /// Checksum of the file.
    pub sha256: String,
}

/// The backups on this node.
#[derive(Debug, Clone)]
pub struct LocalCopies {
    own_folder: PathBuf,
}

/// A file that is removed when this is dropped.
#[derive(Debug)]
pub struct PartialFile(pub PathBuf);

impl Drop for PartialFile {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.0);
    }
}

impl LocalCopies {
    /// `own_folder` is created when it is needed.
    #[must_use]
    pub const fn new(own_folder: PathBuf) -> Self {
        Self { own_folder }
    }

    /// Creates a new file in the node's own folder. Blocking.
    pub fn partial(&self) -> io::Result<(PartialFile, File)> {
        create_in(&self.own_folder)
    }

    fn folder(&self, request: &CopyRequest) -> io::Result<PathBuf> {
        file::parts(&request.name).ok_or_else(|| io::Error::other("not the name of a backup"))?;
        Ok(request.directory.as_ref().map_or_else(|| self.own_folder.clone(), PathBuf::from))
    }

    /// The copy gets its name only after it has been read back.
    fn put(&self, request: &CopyRequest, source: &Path) -> io::Result<()> {
        let folder = self.folder(request)?;
        let path = folder.join(&request.name);
        if file::sha256(&path).is_ok_and(|found| found == request.sha256) {
            return Ok(());
        }
        // Creating it would hide that a disk is not mounted.
        if request.directory.is_some() && !folder.is_dir() {
            return Err(io::Error::other("there is no such folder; create or mount it"));
        }
        let (partial, mut copy) = create_in(&folder)?;
        io::copy(&mut File::open(source)?, &mut copy)?;
        copy.sync_all()?;
        if file::sha256(&partial.0)? != request.sha256 {
            return Err(io::Error::other("the copy differs when it is read back"));
        }
        fs::rename(&partial.0, path)?;
        atomic_file::sync_dir(&folder)
    }

    /// Removes the backups that are older than that of the request.
    fn prune(&self, oldest_kept: &CopyRequest) -> io::Result<()> {
        for entry in fs::read_dir(self.folder(oldest_kept)?)?.flatten() {
            if file::is_expired(&entry.file_name().to_string_lossy(), &oldest_kept.name) {
                match fs::remove_file(entry.path()) {
                    Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                    _ => {}
                }
            }
        }
        Ok(())
    }

    async fn serve(self, request: Bytes, source: Option<PathBuf>) -> Result<Bytes, Refusal> {
        let work = move || {
            let request: CopyRequest =
                serde_json::from_slice(&request).map_err(|it| it.to_string())?;
            let done = source.map_or_else(|| self.prune(&request), |it| self.put(&request, &it));
            let folder = self.folder(&request).unwrap_or_default();
            done.map_err(|error| format!("{}: {error}", folder.display()))
        };
        let done = tokio::task::spawn_blocking(work).await.unwrap_or_else(|it| Err(it.to_string()));
        done.map(|()| Bytes::new()).map_err(Refusal)
    }
}

fn partial_path(folder: &Path) -> io::Result<PathBuf> {
    DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    for entry in fs::read_dir(folder)?.flatten() {
        let age =
            entry.metadata().and_then(|it| it.modified()).ok().and_then(|it| it.elapsed().ok());
        if entry.file_name().to_string_lossy().ends_with(PARTIAL) && age > Some(ABANDONED) {
            let _ = fs::remove_file(entry.path());
        }
    }
    Ok(folder.join(format!(".{:016x}{PARTIAL}", random::next_u64())))
}

fn create_in(folder: &Path) -> io::Result<(PartialFile, File)> {
    let path = partial_path(folder)?;
    let file = File::options().write(true).create_new(true).mode(0o600).open(&path)?;
    Ok((PartialFile(path), file))
}

impl Service for LocalCopies {
    fn handle(
        &self,
        _: NodeId,
        _: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        Box::pin(self.clone().serve(body, None))
    }

    fn file_destination(&self, _: &str) -> Option<PathBuf> {
        partial_path(&self.own_folder).ok()
    }

    fn handle_file(
        &self,
        _: NodeId,
        _: &str,
        header: Bytes,
        path: PathBuf,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let local = self.clone();
        let received = PartialFile(path);
        Box::pin(async move {
            let received = received;
            local.serve(header, Some(received.0.clone())).await
        })
    }
}

/// The backups on all nodes, as seen from one. Errors are messages for the user.
#[derive(Clone)]
pub struct Copies {
    /// This node.
    pub me: NodeId,
    /// The backups on this node.
    pub local: LocalCopies,
    /// For calls to the other nodes.
    pub transport: Arc<dyn Transport>,
}

impl Copies {
    /// Copies `source` to a node, which reads it back.
    ///
    /// # Errors
    /// The node does not respond, or cannot write it.
    pub(crate) async fn put(
        &self,
        node: NodeId,
        request: &CopyRequest,
        source: &Path,
    ) -> Result<(), String> {
        self.send(node, request, Some(source.to_owned())).await
    }

    /// Removes from a node the backups that are older than `oldest_kept`.
    ///
    /// # Errors
    /// The node does not respond, or cannot remove one.
    pub(crate) async fn prune(
        &self,
        node: NodeId,
        oldest_kept: &CopyRequest,
    ) -> Result<(), String> {
        self.send(node, oldest_kept, None).await
    }

    async fn send(
        &self,
        node: NodeId,
        request: &CopyRequest,
        source: Option<PathBuf>,
    ) -> Result<(), String> {
        let body = Bytes::from(serde_json::to_vec(request).map_err(|error| error.to_string())?);
        if node == self.me {
            return self
                .local
                .clone()
                .serve(body, source)
                .await
                .map(drop)
                .map_err(|Refusal(why)| why);
        }
        let response = match source {
            Some(source) => self.transport.send_file(node, PUT, body, source, PUT_TIMEOUT).await,
            None => self.transport.call(node, Lane::Bulk, PRUNE, body, PRUNE_TIMEOUT).await,
        };
        response.map(drop).map_err(|error| match error {
            watchkeep_model::rpc::CallError::Refused { message, .. } => message,
            other => other.to_string(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::UnixMs;

    #[test]
    fn a_copy_gets_its_name_only_if_it_reads_back_the_same() {
        let dir = tempfile::tempdir().unwrap();
        let source = dir.path().join("source");
        let folder = dir.path().join("backups");
        atomic_file::write(&source, b"sealed", 0o600).unwrap();
        let local = LocalCopies::new(folder.clone());
        let request = |ms| CopyRequest {
            directory: None,
            name: file::name("0123456789", UnixMs(ms)),
            sha256: file::sha256(&source).unwrap(),
        };
        let names = || -> Vec<_> {
            fs::read_dir(&folder).unwrap().flatten().map(|it| it.file_name()).collect()
        };
        assert!(local.put(&CopyRequest { sha256: "0".repeat(64), ..request(1) }, &source).is_err());
        assert!(local.put(&CopyRequest { name: "../x".into(), ..request(1) }, &source).is_err());
        let not_mounted = Some(dir.path().join("mnt/backup").display().to_string());
        assert!(local.put(&CopyRequest { directory: not_mounted, ..request(1) }, &source).is_err());
        assert!(names().is_empty() && !dir.path().join("mnt").exists());

        for ms in [1, 2, 2] {
            local.put(&request(ms), &source).unwrap();
        }
        local.prune(&request(2)).unwrap();
        assert_eq!(names(), [request(2).name.as_str()]);
    }
}
