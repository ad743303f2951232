//! The links of *Share* (`/goto/…`). Grafana's database is lost when it moves, so each account keeps a copy of its newest.

use super::call::{Call, local_redirect};
use axum::{
    extract::{Path, State},
    http::{HeaderValue, Method, StatusCode, header::LOCATION},
    response::{IntoResponse as _, Response},
};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use watchkeep_access::account_data::{Owner, of_all_accounts};
use watchkeep_web::{AppState, deps::off_runtime, error::Problem};

/// The key in the account's data.
const DATA_KEY: &str = "grafana-links";
const LEVEL: u32 = 8;
/// Some hundred links. The row is replicated to all nodes.
const MAX_BYTES: usize = 64 * 1024;

#[derive(Serialize, Deserialize)]
struct ShortLink {
    /// Level 8.
    uid: String,
    /// Without the first slash. Level 8.
    path: String,
}

impl ShortLink {
    fn created_by(call: &Call, response: &[u8]) -> Option<Self> {
        let text = |body: &[u8], pointer| {
            Some(serde_json::from_slice::<Value>(body).ok()?.pointer(pointer)?.as_str()?.to_owned())
        };
        match call.path() {
            _ if call.parts.method != Method::POST => None,
            "/api/short-urls" => {
                Some(Self { uid: text(response, "/uid")?, path: text(&call.body, "/path")? })
            }
            path if path.starts_with("/apis/shorturl.grafana.app/") => Some(Self {
                uid: text(response, "/metadata/name")?,
                path: text(response, "/spec/path")?,
            }),
            _ => None,
        }
    }

    const fn size(&self) -> usize {
        self.uid.len() + self.path.len()
    }
}

/// Copies the link that a request has just created, if it has.
pub(super) async fn copy(state: &AppState, call: &Call, response: &[u8]) -> Result<(), Problem> {
    let Some(link) = ShortLink::created_by(call, response).filter(|it| it.size() < MAX_BYTES / 4)
    else {
        return Ok(());
    };
    let deps = state.deps()?;
    let declared = deps.unconfined_state();
    let owner = Owner::of(&declared, &call.visitor.identity)
        .filter(|_| declared.meta.feature_level >= LEVEL);
    let Some(owner) = owner else { return Ok(()) };
    let older =
        owner.read::<Vec<ShortLink>>(&deps.store, DATA_KEY)?.into_iter().flat_map(|it| it.value);
    let mut bytes = 0;
    let newest = std::iter::once(link).chain(older).take_while(|it| {
        bytes += it.size();
        bytes <= MAX_BYTES
    });
    let put = owner.put(DATA_KEY, newest.collect::<Vec<_>>(), None);
    deps.write(&call.visitor.identity.actor, "a link in Grafana", Vec::new(), vec![put]).await?;
    Ok(())
}

/// The page behind the link checks the visitor's rights.
pub(super) async fn follow(
    State(state): State<AppState>,
    Path(uid): Path<String>,
    call: Call,
) -> Result<Response, Problem> {
    let store = state.deps()?.store.clone();
    let all = off_runtime(move || of_all_accounts::<Vec<ShortLink>>(&store, DATA_KEY)).await??;
    let link = all.into_iter().flatten().find(|it| it.uid == uid);
    match link.and_then(|it| local_redirect(&HeaderValue::try_from(format!("/{}", it.path)).ok()?))
    {
        Some(location) => Ok((StatusCode::FOUND, [(LOCATION, location)]).into_response()),
        None => call.pass(&state).await,
    }
}
