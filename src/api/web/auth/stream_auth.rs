//! Authentication of streaming responses. A stream ends when the client's credential ends or its rights change; the
//! client then reconnects and is authorised again.

use super::Credential;
use crate::{AppState, error::Problem};
use axum::{extract::FromRequestParts, http::request::Parts};
use std::time::Duration;
use tokio::sync::mpsc;
use watchkeep_access::{Authenticated, Identity};
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, UnixMs};
use watchkeep_store::{Event, command::Space};

/// The clock may be changed, so a distant expiry is checked again at this interval.
const RECHECK_INTERVAL: Duration = Duration::from_secs(60);

/// The client of a streaming response.
pub struct StreamAuth {
    state: AppState,
    credential: Credential,
    identity: Identity,
    until: Option<UnixMs>,
}

impl FromRequestParts<AppState> for StreamAuth {
    type Rejection = Problem;
    async fn from_request_parts(parts: &mut Parts, state: &AppState) -> Result<Self, Problem> {
        let unauthenticated = || Problem::sign_in("sign in first");
        let identity = parts.extensions.get::<Identity>().cloned().ok_or_else(unauthenticated)?;
        let credential = Credential::of(state, parts)?.ok_or_else(unauthenticated)?;
        let mut auth = Self { state: state.clone(), credential, identity, until: None };
        if auth.is_valid() { Ok(auth) } else { Err(unauthenticated()) }
    }
}

impl StreamAuth {
    /// The identity at the start of the stream.
    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// Resolves the credential again: whether it is still the same actor with the same rights.
    pub fn is_valid(&mut self) -> bool {
        // A node that was removed from its cluster must not show the cluster's data any more.
        if self.state.deps().is_err() {
            return false;
        }
        let Ok(Some(Authenticated { identity, until })) = self.credential.verify(&self.state)
        else {
            return false;
        };
        self.until = until;
        let current = (&identity.actor, &identity.access, &identity.external);
        current == (&self.identity.actor, &self.identity.access, &self.identity.external)
    }

    /// Whether the stream may go on, given these changes and the current time.
    pub fn is_valid_after(&mut self, changes: &[Event]) -> bool {
        let in_time = self.until.is_none_or(|until| now() < until);
        in_time && (!changes.iter().any(affects_rights) || self.is_valid())
    }

    /// Sleeps until the credential may have expired.
    pub async fn expiry(&self) {
        let left = self.until.map(|until| Duration::from_millis(until.since(now())));
        tokio::time::sleep(left.unwrap_or(RECHECK_INTERVAL).min(RECHECK_INTERVAL)).await;
    }

    /// Returns once the stream must end. `changes` are the store's events since it began.
    pub async fn ended(mut self, mut changes: mpsc::Receiver<Event>) {
        loop {
            let changed = tokio::select! {
                change = changes.recv() => match change {
                    Some(change) => vec![change],
                    None => return,
                },
                () = self.expiry() => Vec::new(),
            };
            if !self.is_valid_after(&changed) {
                return;
            }
        }
    }
}

/// Whether a change may affect rights: accounts, credentials, roles, the group mappings of external accounts, and the
/// projects that scopes select.
fn affects_rights(change: &Event) -> bool {
    let Event::Changed { keys, rows, .. } = change else { return true };
    let kinds =
        [Kind::User, Kind::Token, Kind::Role, Kind::Settings, Kind::Project, Kind::Department];
    keys.iter().any(|key| kinds.contains(&key.kind))
        || rows.iter().any(|(space, _)| matches!(space, Space::Session | Space::Credential))
}
