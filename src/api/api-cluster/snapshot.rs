//! `GET /api/v1/snapshot`: a backup of everything the cluster keeps, sealed with a passphrase.

use axum::{
    body::{Body, Bytes},
    http::{HeaderMap, header},
    response::{IntoResponse as _, Response},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use std::io::{self, Write};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use watchkeep_access::{Identity, Policy};
use watchkeep_backup::{
    file::{SHORTEST_PASSPHRASE, seal},
    schedule::backed_up,
};
use watchkeep_base::{clock::now, redact::Secret};
use watchkeep_model::{audit::Verb, spec::RoleName};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_web::{
    deps::WRITE_DEADLINE, error::Problem, extract::ScopedDeps, router::GuardedRouter, routes,
};

/// Carries the passphrase, base64 of its UTF-8.
const PASSPHRASE_HEADER: &str = "x-wk-passphrase";

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Role(RoleName::Admin), routes!(save))
}

/// Everything the cluster keeps, as of now, sealed with the passphrase in the header
/// `X-WK-Passphrase` (base64, at least 12 characters). `watchkeep snapshot restore` opens it.
#[utoipa::path(get, path = "/api/v1/snapshot", tag = "cluster",
    params(("x-wk-passphrase" = String, Header, description = "Passphrase, base64")),
    responses((status = 200, description = "The sealed backup", content_type = "application/octet-stream")))]
async fn save(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let passphrase = passphrase(&headers)?;
    let index = deps.store.barrier(WRITE_DEADLINE).await?;
    // Written first, so that no backup goes unrecorded.
    let note = identity.note(Verb::SnapshotSave).about(format!("index {index}"));
    let changes = vec![(&note).into(), backed_up(now())];
    deps.write(&identity.actor, "backup made", Vec::new(), changes).await?;
    let file = deps.store.backup().await?;
    tracing::info!(actor = identity.actor, index, "backup made");
    let key = deps.data_key.to_base64();
    let (sender, chunks) = mpsc::channel(4);
    tokio::task::spawn_blocking(move || {
        let sealed = seal(file, &key, &passphrase, Chunks(&sender));
        if let Err(error) = sealed {
            // Abort the response, so that the client does not take it for complete.
            tracing::warn!(%error, "backup broke off");
            let _ = sender.blocking_send(Err(error));
        }
    });
    let name = format!("attachment; filename=\"watchkeep-{index}.wkbackup\"");
    let head = [
        (header::CONTENT_TYPE, "application/octet-stream".to_owned()),
        (header::CONTENT_DISPOSITION, name),
        (header::CACHE_CONTROL, "no-store".to_owned()),
    ];
    Ok((head, Body::from_stream(ReceiverStream::new(chunks))).into_response())
}

fn passphrase(headers: &HeaderMap) -> Result<Secret<String>, Problem> {
    let invalid =
        |what: String| Problem::invalid(vec![ProblemItem::new(PASSPHRASE_HEADER, "WK-1005", what)]);
    let text = headers.get(PASSPHRASE_HEADER).and_then(|value| STANDARD.decode(value).ok());
    let text = text.and_then(|bytes| String::from_utf8(bytes).ok()).map(Secret::new);
    let text = text.ok_or_else(|| invalid("must be there, as base64 of UTF-8".into()))?;
    if text.expose().chars().count() < SHORTEST_PASSPHRASE {
        return Err(invalid(format!("must have at least {SHORTEST_PASSPHRASE} characters")));
    }
    Ok(text)
}

/// Writes into the response's body; fails when the client has gone.
struct Chunks<'a>(&'a mpsc::Sender<io::Result<Bytes>>);

impl Write for Chunks<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let sent = self.0.blocking_send(Ok(Bytes::copy_from_slice(bytes)));
        sent.map(|()| bytes.len()).map_err(|_| io::ErrorKind::BrokenPipe.into())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
