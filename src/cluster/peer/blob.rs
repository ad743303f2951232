//! Serves and fetches blobs between nodes: `GET /peer/v1/blobs/SHA256`. The hash is verified before the file is
//! moved into place.

use super::client::PeerClient;
use axum::{
    Router,
    body::Body,
    extract::{Path as UrlPath, State},
    handler::Handler as _,
    response::{IntoResponse, Response},
    routing::get_service,
};
use data_encoding::HEXLOWER;
use futures_util::TryStreamExt;
use http::{Request, StatusCode, header};
use ring::digest::{Context, SHA256};
use std::{
    io,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::{
    fs,
    io::{AsyncReadExt, AsyncWriteExt},
    time::timeout,
};
use tokio_util::io::{ReaderStream, StreamReader};
use watchkeep_base::atomic_file;
use watchkeep_model::{NodeId, rpc::CallError};

/// The size of each read and write. Large, since every file operation waits for another thread, which is slow on a
/// busy machine.
pub(super) const CHUNK_BYTES: usize = 1 << 20;
/// A transfer fails if no byte arrives for this long.
const STALL_TIMEOUT: Duration = Duration::from_secs(30);

/// Finds a blob's file by its SHA-256 in lower-case hex.
pub type FindBlob = Arc<dyn Fn(&str) -> Option<PathBuf> + Send + Sync>;

/// Why a blob was not fetched; nothing is left behind.
#[derive(Debug, thiserror::Error)]
pub enum BlobError {
    #[error("`{0}` is not a SHA-256 in lower-case hex")]
    Name(String),
    /// The peer did not respond.
    #[error(transparent)]
    Call(#[from] CallError),
    /// The peer does not have it, or refuses.
    #[error("node {from} does not give blob {sha256}: {status}")]
    Refused { from: NodeId, sha256: String, status: StatusCode },
    /// The content does not match the hash.
    #[error("node {from} sent something other than blob {sha256}: its copy is damaged")]
    Damaged { from: NodeId, sha256: String },
    #[error("blob {sha256} is longer than the {max_bytes} bytes announced")]
    TooLong { sha256: String, max_bytes: u64 },
    #[error("cannot store blob {sha256}")]
    Io { sha256: String, source: io::Error },
}

/// The route for the cluster port.
pub fn router(find: FindBlob) -> Router {
    Router::new().route("/peer/v1/blobs/{sha256}", get_service(serve.with_state(find)))
}

/// Whether it is 64 lower-case hex digits, which rules out path traversal.
#[must_use]
pub fn is_name(text: &str) -> bool {
    text.len() == 64 && text.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'))
}

/// The URL path of a blob.
#[must_use]
pub fn path(sha256: &str) -> String {
    format!("/peer/v1/blobs/{sha256}")
}

async fn serve(State(find): State<FindBlob>, UrlPath(sha256): UrlPath<String>) -> Response {
    if !is_name(&sha256) {
        return (StatusCode::BAD_REQUEST, "no SHA-256").into_response();
    }
    let Some(path) = find(&sha256) else { return StatusCode::NOT_FOUND.into_response() };
    let Ok(file) = fs::File::open(&path).await else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let Ok(meta) = file.metadata().await else {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    };
    let body = Body::from_stream(ReaderStream::with_capacity(file, CHUNK_BYTES));
    ([(header::CONTENT_LENGTH, meta.len())], body).into_response()
}

/// Fetches a blob of at most `max_bytes` from a node. `destination` appears complete and verified, or not at all.
/// Cancel safe.
pub async fn fetch_blob(
    client: &PeerClient,
    from: NodeId,
    sha256: &str,
    max_bytes: u64,
    destination: &Path,
) -> Result<(), BlobError> {
    if !is_name(sha256) {
        return Err(BlobError::Name(sha256.to_owned()));
    }
    let failed = |source| BlobError::Io { sha256: sha256.to_owned(), source };
    let mut request = Request::new(Body::empty());
    *request.uri_mut() = path(sha256).parse().map_err(|_| BlobError::Name(sha256.to_owned()))?;
    let response = client.request(from, request).await?;
    if response.status() != StatusCode::OK {
        let sha256 = sha256.to_owned();
        let status = response.status();
        return Err(BlobError::Refused { from, sha256, status });
    }
    let partial = Partial::beside(destination).map_err(failed)?;
    let (hash, length) =
        receive(response.into_body(), &partial.0, max_bytes).await.map_err(failed)?;
    if length > max_bytes {
        return Err(BlobError::TooLong { sha256: sha256.to_owned(), max_bytes });
    }
    if hash != sha256 {
        return Err(BlobError::Damaged { from, sha256: sha256.to_owned() });
    }
    let temporary = partial.0.clone();
    let target = destination.to_owned();
    tokio::task::spawn_blocking(move || {
        std::fs::rename(temporary, &target)?;
        atomic_file::sync_dir(target.parent().unwrap_or(Path::new(".")))
    })
    .await
    .map_err(|error| failed(io::Error::other(error)))?
    .map_err(failed)
}

/// Writes the body to a new file and syncs it. Returns its hash and its length, which is `max_bytes + 1` if the body
/// is too long. Fails if the transfer stalls.
pub async fn receive(body: Body, path: &Path, max_bytes: u64) -> io::Result<(String, u64)> {
    let stream = body.into_data_stream().map_err(io::Error::other);
    let mut reader = StreamReader::new(stream).take(max_bytes.saturating_add(1));
    let mut options = fs::OpenOptions::new();
    let mut file = options.create_new(true).write(true).mode(0o600).open(path).await?;
    let mut hash = Context::new(&SHA256);
    let mut length = 0u64;
    let mut part = Vec::with_capacity(CHUNK_BYTES);
    loop {
        let n = timeout(STALL_TIMEOUT, reader.read_buf(&mut part))
            .await
            .map_err(|_| io::Error::other("nothing came for 30 s"))??;
        if part.len() >= CHUNK_BYTES || n == 0 {
            hash.update(&part);
            file.write_all(&part).await?;
            length += part.len() as u64;
            part.clear();
        }
        if n == 0 {
            break;
        }
    }
    file.sync_all().await?;
    Ok((HEXLOWER.encode(hash.finish().as_ref()), length))
}

/// A temporary file that is deleted on drop unless it was renamed.
struct Partial(PathBuf);

impl Partial {
    fn beside(destination: &Path) -> io::Result<Self> {
        let mut suffix = [0u8; 8];
        getrandom::fill(&mut suffix).map_err(io::Error::other)?;
        let name = destination.file_name().unwrap_or_default().to_string_lossy();
        let name = format!(".{name}.{}.tmp", HEXLOWER.encode(&suffix));
        Ok(Self(destination.with_file_name(name)))
    }
}

impl Drop for Partial {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.0);
    }
}
