//! The blocks of the Prometheus on any node: lists them, and adds one.
//!
//! A block is assembled beside Prometheus' folder and then renamed into it, since Prometheus does not start
//! with an incomplete one.

use crate::{
    block::{self, Meta},
    folder::Folder,
};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeSet,
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use watchkeep_base::{atomic_file, disk, random};
use watchkeep_model::{
    NodeId,
    rpc::{CallError, Lane, Refusal, Service, Transport},
    shard::Shard,
};

/// The prefix of the methods of [`LocalBlocks`].
pub const METHODS: &str = "history/";
const CALL: &str = "history/call";
const FILE: &str = "history/file";
const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// For a chunk file of 512 MiB at 300 KB/s.
pub const FILE_TIMEOUT: Duration = Duration::from_mins(30);

/// A block that a Prometheus has.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredBlock {
    /// Its first millisecond.
    pub min_time: i64,
    /// The first millisecond after it.
    pub max_time: i64,
    /// The size of its files.
    pub bytes: u64,
    /// The ids of the unmerged blocks whose samples it holds.
    pub sources: Vec<String>,
    /// Whether the sidecar has uploaded it.
    pub is_uploaded: bool,
}

#[derive(Serialize, Deserialize)]
enum Request {
    List { component: String, upload_list: Option<String> },
    Put { id: String, path: String },
    Commit(Box<Meta>),
}

/// The blocks on this node.
#[derive(Debug, Clone)]
pub struct LocalBlocks {
    components_dir: PathBuf,
}

impl LocalBlocks {
    /// Removes what an interrupted import has left. Blocking.
    ///
    /// # Errors
    /// The staging folder cannot be removed.
    pub fn open(components_dir: PathBuf) -> io::Result<Self> {
        let blocks = Self { components_dir };
        match fs::remove_dir_all(blocks.staging()) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => Ok(blocks),
        }
    }

    fn staging(&self) -> PathBuf {
        self.components_dir.join("history-import")
    }

    fn data(&self, component: &str) -> PathBuf {
        self.components_dir.join(component).join("data")
    }

    /// A new path for an incoming file.
    pub fn incoming(&self) -> io::Result<PathBuf> {
        fs::create_dir_all(self.staging())?;
        Ok(self.staging().join(format!("{:016x}.tmp", random::next_u64())))
    }

    async fn serve(self, request: Bytes, file: Option<PathBuf>) -> Result<Bytes, Refusal> {
        let work = move || self.execute(serde_json::from_slice(&request)?, file.as_deref());
        let result =
            tokio::task::spawn_blocking(work).await.unwrap_or_else(|error| Err(error.into()));
        result.map(Bytes::from).map_err(|error| Refusal(disk::advised(error).to_string()))
    }

    fn execute(&self, request: Request, file: Option<&Path>) -> io::Result<Vec<u8>> {
        // Queries read all shards, so the history of all targets can go into the first.
        let data = self.data(Shard::FIRST.prometheus());
        match (request, file) {
            (Request::List { component, upload_list }, _)
                if Shard::of_prometheus(&component).is_some() =>
            {
                return Ok(serde_json::to_vec(&list(
                    &self.data(&component),
                    upload_list.as_deref(),
                )?)?);
            }
            (Request::Put { id, path }, Some(file))
                if block::is_id(&id) && block::is_data_file(&path) =>
            {
                Folder::open(&self.staging(), &data)?.put(&id, &path, &mut File::open(file)?)?;
            }
            (Request::Commit(meta), _) if block::is_id(&meta.ulid) => {
                fs::create_dir_all(self.staging())?;
                Folder::open(&self.staging(), &data)?.commit(&meta)?;
                let assembled = self.staging().join(&meta.ulid);
                let target = data.join(&meta.ulid);
                // An interrupted run may have reached this replica and not the other one.
                if target.exists() {
                    fs::remove_dir_all(assembled)?;
                } else {
                    fs::rename(assembled, target)?;
                }
                atomic_file::sync_dir(&data)?;
            }
            _ => return Err(io::Error::other("the request is not valid")),
        }
        Ok(Vec::new())
    }
}

fn list(data: &Path, upload_list: Option<&str>) -> io::Result<Vec<StoredBlock>> {
    #[derive(Default, Deserialize)]
    struct UploadList {
        uploaded: BTreeSet<String>,
    }
    let text = upload_list.and_then(|name| fs::read(data.join(name)).ok()).unwrap_or_default();
    let UploadList { uploaded } = serde_json::from_slice(&text).unwrap_or_default();
    // Prometheus may delete a block while it is read.
    let blocks = block::scan(data)?.into_values().flatten().map(|block| StoredBlock {
        min_time: block.meta.min_time,
        max_time: block.meta.max_time,
        bytes: block.bytes(),
        is_uploaded: uploaded.contains(&block.meta.ulid),
        sources: block.meta.compaction.sources,
    });
    Ok(blocks.collect())
}

impl Service for LocalBlocks {
    fn handle(
        &self,
        _: NodeId,
        _: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        Box::pin(self.clone().serve(body, None))
    }

    fn file_destination(&self, _: &str) -> Option<PathBuf> {
        self.incoming().ok()
    }

    fn handle_file(
        &self,
        _: NodeId,
        _: &str,
        header: Bytes,
        path: PathBuf,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let served = self.clone().serve(header, Some(path.clone()));
        Box::pin(async move {
            let result = served.await;
            // What remains is removed at the next start.
            let _ = tokio::fs::remove_file(path).await;
            result
        })
    }
}

/// Why a request about the blocks of a node failed.
#[derive(Debug, thiserror::Error)]
pub enum BlockRequestError {
    /// This node could not execute it.
    #[error(transparent)]
    Local(#[from] Refusal),
    #[error(transparent)]
    Call(#[from] CallError),
    #[error(transparent)]
    Json(#[from] serde_json::Error),
}

/// The blocks on all nodes, as seen from one.
#[derive(Clone)]
pub struct ReplicaBlocks {
    /// This node.
    pub me: NodeId,
    /// The blocks on this node.
    pub local: LocalBlocks,
    /// For calls to the other nodes.
    pub transport: Arc<dyn Transport>,
}

impl ReplicaBlocks {
    /// The blocks of a Prometheus. `upload_list` is the file in which its sidecar notes uploads.
    ///
    /// # Errors
    /// The node does not respond, or cannot read them.
    pub async fn list(
        &self,
        node: NodeId,
        shard: Shard,
        upload_list: Option<String>,
    ) -> Result<Vec<StoredBlock>, BlockRequestError> {
        let request = Request::List { component: shard.prometheus().to_owned(), upload_list };
        Ok(serde_json::from_slice(&self.send(node, &request, None).await?)?)
    }

    /// Copies one file of a block to a node.
    ///
    /// # Errors
    /// The node does not respond, or cannot write it.
    pub async fn put(
        &self,
        node: NodeId,
        id: &str,
        path: &str,
        file: &Path,
    ) -> Result<(), BlockRequestError> {
        let request = Request::Put { id: id.to_owned(), path: path.to_owned() };
        self.send(node, &request, Some(file.to_owned())).await.map(drop)
    }

    /// Hands a block whose files have arrived to the Prometheus of a node, which loads it within a minute.
    ///
    /// # Errors
    /// The node does not respond, or lacks a file.
    pub async fn commit(&self, node: NodeId, meta: &Meta) -> Result<(), BlockRequestError> {
        self.send(node, &Request::Commit(Box::new(meta.clone())), None).await.map(drop)
    }

    async fn send(
        &self,
        node: NodeId,
        request: &Request,
        file: Option<PathBuf>,
    ) -> Result<Bytes, BlockRequestError> {
        let body = Bytes::from(serde_json::to_vec(request)?);
        if node == self.me {
            return Ok(self.local.clone().serve(body, file).await?);
        }
        let response = match file {
            Some(file) => self.transport.send_file(node, FILE, body, file, FILE_TIMEOUT).await,
            None => self.transport.call(node, Lane::Bulk, CALL, body, CALL_TIMEOUT).await,
        };
        Ok(response?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::block::{
        Block,
        tests::{ID, write_block},
    };

    #[test]
    fn prometheus_gets_a_block_whole_or_not_at_all() {
        let dir = tempfile::tempdir().unwrap();
        let source = Block::read(&write_block(&dir.path().join("old"), ID)).unwrap();
        let open = || LocalBlocks::open(dir.path().to_owned()).unwrap();
        let local = open();
        let data = dir.path().join("prometheus/data");
        fs::create_dir_all(&data).unwrap();
        let put = |path: &str| {
            local.incoming().unwrap();
            let request = Request::Put { id: ID.to_owned(), path: path.to_owned() };
            local.execute(request, Some(&source.dir.join(path)))
        };
        let commit = || local.execute(Request::Commit(Box::new(source.meta.clone())), None);

        assert!(put("../index").is_err());
        put("index").unwrap();
        // A restart forgets the first file.
        open();
        put("chunks/000001").unwrap();
        assert!(commit().unwrap_err().to_string().starts_with("index has not arrived"));
        assert_eq!(list(&data, None).unwrap(), []);

        for _ in 0..2 {
            put("index").unwrap();
            put("chunks/000001").unwrap();
            commit().unwrap();
            assert_eq!(Block::read(&data.join(ID)).unwrap().meta, source.meta);
            assert_eq!(fs::read_dir(local.staging()).unwrap().count(), 0);
        }
        atomic_file::write(
            &data.join("list"),
            format!(r#"{{"uploaded": ["{ID}"]}}"#).as_bytes(),
            0o644,
        )
        .unwrap();
        assert!(list(&data, Some("list")).unwrap()[0].is_uploaded);
        assert!(!list(&data, None).unwrap()[0].is_uploaded);
    }
}
