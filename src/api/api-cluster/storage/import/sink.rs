//! Where imported blocks go: to long-term storage, or else to each Prometheus of the first shard.

use crate::storage_place::{self, OpenError};
use futures_util::{StreamExt as _, TryStreamExt as _, future::try_join_all, stream};
use std::{
    collections::{BTreeMap, BTreeSet},
    error::Error,
    fs::File,
    io,
    path::{Path, PathBuf},
};
use tokio_util::io::ReaderStream;
use watchkeep_base::disk;
use watchkeep_model::{NodeId, shard::Shard, spec::StoragePlace};
use watchkeep_render::{Placement, thanos};
use watchkeep_s3::{Bucket, Payload, S3Error};
use watchkeep_tsdb::{
    block::{META, Meta},
    folder::{self, Folder},
};
use watchkeep_web::deps::Deps;

const PARALLEL_REQUESTS: usize = 8;
const READ_BYTES: usize = 256 << 10;

/// A file that a client has sent. It is removed when this is dropped.
pub(super) struct ReceivedFile {
    pub(super) path: PathBuf,
    pub(super) sha256: String,
    pub(super) bytes: u64,
}

impl ReceivedFile {
    pub(super) const fn new(path: PathBuf) -> Self {
        Self { path, sha256: String::new(), bytes: 0 }
    }
}

impl Drop for ReceivedFile {
    fn drop(&mut self) {
        // What remains is removed at the next start.
        let _ = std::fs::remove_file(&self.path);
    }
}

/// Why blocks cannot be stored. The text is for the client.
#[derive(Debug, thiserror::Error)]
pub(super) enum SinkError {
    #[error("no node runs Prometheus")]
    NoPrometheus,
    #[error("no node runs Thanos Store, so nothing would read the blocks; see `watchkeep storage`")]
    NoStore,
    #[error(transparent)]
    Replica(Box<dyn Error + Send + Sync>),
    #[error("{}: {cause}", .path.display())]
    Directory { path: PathBuf, cause: io::Error },
    #[error(transparent)]
    Open(#[from] OpenError),
    #[error(transparent)]
    Bucket(#[from] S3Error),
    /// The file with this path is missing from the bucket, or has another size there.
    #[error("{}", folder::incomplete(.0))]
    Incomplete(String),
    #[error(transparent)]
    ReceivedFile(#[from] io::Error),
    #[error(transparent)]
    Meta(#[from] serde_json::Error),
}

impl SinkError {
    fn replica(error: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self::Replica(error.into())
    }
}

pub(super) enum Sink {
    Replicas(Vec<NodeId>),
    Directory(PathBuf),
    Bucket(Box<Bucket>),
}

impl Sink {
    pub(super) fn of(deps: &Deps) -> Result<Self, SinkError> {
        let state = deps.unconfined_state();
        let Some(place) = crate::storage::declared(&state) else {
            let replicas = Placement::of(&state).prometheus.into_iter();
            let nodes: Vec<NodeId> = replicas
                .filter(|((shard, _), _)| *shard == Shard::FIRST)
                .map(|(_, node)| node)
                .collect();
            return match nodes.is_empty() {
                true => Err(SinkError::NoPrometheus),
                false => Ok(Self::Replicas(nodes)),
            };
        };
        let nodes = deps.cluster.nodes();
        if !nodes.iter().flat_map(|node| &node.status.components).any(|it| it.name == thanos::STORE)
        {
            return Err(SinkError::NoStore);
        }
        Ok(match place {
            StoragePlace::Directory(place) => Self::Directory(place.directory.into()),
            StoragePlace::S3(place) => Self::Bucket(Box::new(storage_place::open(deps, &place)?)),
            StoragePlace::Site(_) => Self::Bucket(Box::new(storage_place::open_site(deps)?)),
        })
    }

    /// Which of `blocks`, given with their sources, need not be sent.
    pub(super) async fn present(
        &self,
        deps: &Deps,
        blocks: &BTreeMap<String, Vec<String>>,
    ) -> Result<BTreeSet<String>, SinkError> {
        let ids: Vec<String> = blocks.keys().cloned().collect();
        match self {
            Self::Replicas(nodes) => {
                let mut present: BTreeSet<String> = ids.into_iter().collect();
                for node in nodes {
                    let stored = deps
                        .blocks
                        .list(*node, Shard::FIRST, None)
                        .await
                        .map_err(SinkError::replica)?;
                    let sources: BTreeSet<&String> =
                        stored.iter().flat_map(|it| &it.sources).collect();
                    present.retain(|id| {
                        !blocks[id].is_empty() && blocks[id].iter().all(|it| sources.contains(it))
                    });
                }
                Ok(present)
            }
            Self::Directory(path) => {
                in_folder(path, move |folder| {
                    Ok(ids.into_iter().filter(|id| folder.has(id)).collect())
                })
                .await
            }
            Self::Bucket(bucket) => {
                let check = |id: String| async move {
                    Ok(bucket.size(&format!("{id}/{META}")).await?.map(|_| id))
                };
                let found: Result<Vec<Option<String>>, S3Error> = stream::iter(ids)
                    .map(check)
                    .buffer_unordered(PARALLEL_REQUESTS)
                    .try_collect()
                    .await;
                Ok(found?.into_iter().flatten().collect())
            }
        }
    }

    pub(super) async fn put(
        &self,
        deps: &Deps,
        id: &str,
        path: &str,
        file: &ReceivedFile,
    ) -> Result<(), SinkError> {
        match self {
            Self::Replicas(nodes) => {
                let copies = nodes.iter().map(|node| deps.blocks.put(*node, id, path, &file.path));
                try_join_all(copies).await.map(drop).map_err(SinkError::replica)
            }
            Self::Directory(directory) => {
                let id = id.to_owned();
                let path = path.to_owned();
                let source = file.path.clone();
                in_folder(directory, move |folder| folder.put(&id, &path, &mut File::open(source)?))
                    .await
            }
            Self::Bucket(bucket) => {
                let content = tokio::fs::File::open(&file.path).await?;
                let body =
                    reqwest::Body::wrap_stream(ReaderStream::with_capacity(content, READ_BYTES));
                let payload = Payload { body, sha256: file.sha256.clone(), bytes: file.bytes };
                Ok(bucket.put(&format!("{id}/{path}"), payload).await?)
            }
        }
    }

    pub(super) async fn commit(&self, deps: &Deps, meta: Meta) -> Result<(), SinkError> {
        match self {
            Self::Replicas(nodes) => {
                try_join_all(nodes.iter().map(|node| deps.blocks.commit(*node, &meta)))
                    .await
                    .map(drop)
                    .map_err(SinkError::replica)
            }
            Self::Directory(directory) => {
                in_folder(directory, move |folder| folder.commit(&meta)).await
            }
            Self::Bucket(bucket) => {
                for file in &meta.thanos.files {
                    let size = bucket.size(&format!("{}/{}", meta.ulid, file.rel_path)).await;
                    if size? != Some(file.size_bytes) {
                        return Err(SinkError::Incomplete(file.rel_path.clone()));
                    }
                }
                let content = serde_json::to_vec(&meta)?;
                Ok(bucket.put(&format!("{}/{META}", meta.ulid), Payload::of(content)).await?)
            }
        }
    }
}

async fn in_folder<T: Send + 'static>(
    path: &Path,
    work: impl FnOnce(&Folder) -> io::Result<T> + Send + 'static,
) -> Result<T, SinkError> {
    let owned = path.to_owned();
    let result = tokio::task::spawn_blocking(move || work(&Folder::open(&owned, &owned)?)).await;
    let result = result.unwrap_or_else(|error| Err(error.into()));
    result.map_err(|error| SinkError::Directory {
        path: path.to_owned(),
        cause: disk::advised(error),
    })
}
