//! Authentication: takes the credential from a request (session cookie, bearer token or the node's Unix socket).
//! The `access` crate resolves it to an identity and its rights.

pub mod delegation;
mod same_origin;
pub mod stream_auth;
pub(crate) mod wall;

use super::{AppState, error::Problem};
use axum::http::{HeaderMap, Method, StatusCode, header, request::Parts};
pub use same_origin::{own_origin, same_origin};
use watchkeep_access::{Authenticated, Identity, Via, session, token, token_use};
use watchkeep_base::redact::Secret;
use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_scope::Access;

/// Name of the cookie that marks a browser from which the account has signed in before.
pub const DEVICE_COOKIE: &str = "wk_device";
/// Its name where browsers accept the `__Host-` prefix.
pub const STRICT_DEVICE_COOKIE: &str = "__Host-wk-device";

/// The peer of a connection over the node's own socket; put there by the listener only.
#[derive(Debug, Clone, Copy)]
pub struct SocketPeer {
    /// User id, as the kernel says.
    pub uid: u32,
}

/// The peer of a TCP connection; put there by the listener only.
#[derive(Debug, Clone, Copy)]
pub struct RemoteAddress(pub std::net::IpAddr);

/// The credential that a request presents.
#[derive(Clone)]
enum Credential {
    Socket(SocketPeer),
    Token(Secret<String>),
    Session(Secret<String>),
}

impl Credential {
    /// `None` if the request has no credential.
    fn of(state: &AppState, parts: &Parts) -> Result<Option<Self>, Problem> {
        if let Some(peer) = parts.extensions.get::<SocketPeer>() {
            return Ok(Some(Self::Socket(*peer)));
        }
        let mut headers = parts.headers.get_all(header::AUTHORIZATION).iter();
        if let Some(header) = headers.next() {
            // A reverse proxy might have checked a different one than we would use.
            if headers.next().is_some() {
                return Err(Problem::malformed("there are two Authorization headers"));
            }
            let secret = strip_scheme(header.to_str().unwrap_or_default());
            let secret = secret.ok_or_else(|| {
                Problem::sign_in("the Authorization header must be `Bearer TOKEN`")
            })?;
            return Ok(Some(Self::Token(Secret::new(secret.to_owned()))));
        }
        if let Some(secret) = crate::consul_compat::token(parts) {
            return Ok(Some(Self::Token(Secret::new(secret))));
        }
        let id = cookie(&parts.headers, state.settings().cookie_name());
        Ok(id.map(|id| Self::Session(Secret::new(id.to_owned()))))
    }

    /// Resolves the credential without recording its use. `None` if the session has ended.
    fn verify(&self, state: &AppState) -> Result<Option<Authenticated>, Problem> {
        match self {
            Self::Socket(peer) if peer.uid == 0 || peer.uid == state.settings().own_uid => {
                let actor = format!("local/{}", peer.uid);
                let access = Access::everywhere(RoleName::Admin);
                let identity = Identity::new(actor, access, Via::Socket);
                Ok(Some(Authenticated { identity, until: None }))
            }
            Self::Socket(peer) => {
                Err(Problem::forbidden(format!("user id {} may not use this socket", peer.uid)))
            }
            Self::Token(secret) => Ok(Some(token::find(&state.deps()?.store, secret.expose())?)),
            Self::Session(id) => Ok(session::find(&state.deps()?.store, id.expose())?),
        }
    }
}

/// Identifies the client and records the use of its credential. `None` without a credential, or if the session has ended.
///
/// # Errors
/// 401 for an invalid bearer token, 503 while the store is not open.
pub fn identify(state: &AppState, parts: &Parts) -> Result<Option<Identity>, Problem> {
    let Some(credential) = Credential::of(state, parts)? else { return Ok(None) };
    let Some(Authenticated { identity, .. }) = credential.verify(state)? else { return Ok(None) };
    match &credential {
        Credential::Socket(_) => {}
        Credential::Token(_) => {
            token_use::record(&state.deps()?.store, &identity.actor, &crate::origin::of(parts));
        }
        Credential::Session(id) => {
            let from = parts.extensions.get::<RemoteAddress>();
            let from = from.map(|RemoteAddress(address)| *address);
            session::record_use(&state.deps()?.store, id.expose(), from)?;
        }
    }
    Ok(Some(identity))
}

/// Whether the request has a token or session that this node does not know.
pub(crate) fn is_unknown<T>(
    state: &AppState,
    parts: &Parts,
    found: &Result<Option<T>, Problem>,
) -> bool {
    let refused = match found {
        Ok(found) => found.is_none(),
        Err(problem) => problem.status == StatusCode::UNAUTHORIZED,
    };
    refused
        && matches!(
            Credential::of(state, parts),
            Ok(Some(Credential::Token(_) | Credential::Session(_)))
        )
}

/// The actor to audit for a refused credential: an existing token's id or the socket's peer, never text that was sent.
pub(crate) fn claimed_actor(state: &AppState, parts: &Parts) -> String {
    let header = parts.headers.get(header::AUTHORIZATION).and_then(|value| value.to_str().ok());
    let id = header.and_then(strip_scheme).and_then(token::split).map(|(_, id, _)| id);
    let known = |id: &&str| {
        state.deps().is_ok_and(|deps| deps.unconfined_state().get(Kind::Token, id).is_some())
    };
    match (id.filter(known), parts.extensions.get::<SocketPeer>()) {
        (Some(id), _) => format!("token/{id}"),
        (None, Some(peer)) => format!("local/{}", peer.uid),
        (None, None) => String::new(),
    }
}

fn strip_scheme(header: &str) -> Option<&str> {
    let (scheme, rest) = header.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| rest.trim())
}

pub fn cookie<'h>(headers: &'h HeaderMap, name: &str) -> Option<&'h str> {
    headers
        .get_all(header::COOKIE)
        .iter()
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(';'))
        .find_map(|pair| pair.trim().strip_prefix(name)?.strip_prefix('='))
}

/// Whether a method changes nothing.
pub fn is_safe(method: &Method) -> bool {
    matches!(*method, Method::GET | Method::HEAD | Method::OPTIONS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cookies_are_found_among_others_and_by_whole_name() {
        let found = |line: &str| {
            let headers = HeaderMap::from_iter([(header::COOKIE, line.parse().unwrap())]);
            cookie(&headers, "wk_session").map(str::to_owned)
        };
        assert_eq!(found("a=b; wk_session=x1").as_deref(), Some("x1"));
        assert_eq!(found("xwk_session=x1; wk_session2=y"), None);
    }
}
