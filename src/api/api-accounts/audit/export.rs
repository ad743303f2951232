//! Exports the whole audit as JSON lines, with the hashes. `watchkeep audit verify FILE` checks its chain without a
//! cluster.

use super::ROWS_PER_READ;
use axum::{
    body::{Body, Bytes},
    http::header,
    response::{IntoResponse as _, Response},
};
use std::io;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use watchkeep_access::Identity;
use watchkeep_model::audit::{self, AuditFileHead, Verb};
use watchkeep_store::Store;
use watchkeep_web::{deps::WRITE_DEADLINE, error::Problem, extract::ScopedDeps};

/// The whole audit, oldest first, one JSON object per line: first the chain's anchor, then the records as they were
/// stored. Each has its hash: SHA-256 over the bytes of the previous hash and the exact text of `record`.
#[utoipa::path(get, path = "/api/v1/audit/export", tag = "audit",
    responses((status = 200, description = "JSON lines", content_type = "application/x-ndjson")))]
pub(super) async fn export_audit(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
) -> Result<Response, Problem> {
    // Written first, so that no export goes unrecorded.
    let note = identity.note(Verb::AuditExport);
    deps.write(&identity.actor, "audit exported", Vec::new(), vec![(&note).into()]).await?;
    deps.store.barrier(WRITE_DEADLINE).await?;
    let cluster = deps.unconfined_state().meta.cluster_id.clone();
    let store = deps.store.clone();
    let (sender, chunks) = mpsc::channel(4);
    tokio::task::spawn_blocking(move || {
        if let Err(error) = write(&store, &cluster, &sender) {
            // Abort the response, so that the client does not take it for complete.
            tracing::warn!(%error, "export of the audit broke off");
            let _ = sender.blocking_send(Err(error));
        }
    });
    let head = [
        (header::CONTENT_TYPE, "application/x-ndjson"),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"watchkeep-audit.jsonl\""),
    ];
    Ok((head, Body::from_stream(ReceiverStream::new(chunks))).into_response())
}

fn write(store: &Store, cluster: &str, sender: &mpsc::Sender<io::Result<Bytes>>) -> io::Result<()> {
    let closed = |_| io::Error::from(io::ErrorKind::BrokenPipe);
    let ends = store.audit_ends().map_err(io::Error::other)?;
    let head = AuditFileHead::new(cluster, ends.anchor);
    sender
        .blocking_send(Ok(format!("{}\n", serde_json::to_string(&head)?).into()))
        .map_err(closed)?;
    let mut last = ends.anchor.seq;
    while last < ends.head.seq {
        let rows = store.audit_after(last, ROWS_PER_READ).map_err(io::Error::other)?;
        let Some(newest) = rows.last() else {
            return Err(io::Error::other("records were removed meanwhile"));
        };
        last = newest.seq;
        let lines: String = rows.iter().map(|row| audit::line(&row.hash, &row.text)).collect();
        sender.blocking_send(Ok(lines.into())).map_err(closed)?;
    }
    Ok(())
}
