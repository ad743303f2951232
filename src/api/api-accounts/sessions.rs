//! `/api/v1/sessions`: lists and ends sessions. Users see and end their own, admins everybody's. A session is identified
//! by a handle; its cookie is never shown.

use axum::{
    extract::State,
    http::{HeaderMap, StatusCode},
};
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy, Via, session, token_use};
use watchkeep_model::{Kind, audit::Verb, spec::RoleName};
use watchkeep_web::{
    AppState, auth,
    deps::Deps,
    error::Problem,
    extract::{Path, Query, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// The most sessions that one command ends.
const SESSIONS_PER_WRITE: usize = 200;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::SignedIn, routes!(list_sessions, end_sessions))
        .add(Policy::SignedIn, routes!(end_session))
        .add(Policy::Role(RoleName::Admin), routes!(token_uses))
}

/// An open session.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct SessionLine {
    /// Its handle, which is not the cookie.
    pub id: String,
    pub user: String,
    /// When it was opened.
    pub created: String,
    /// Last use, at most half an hour old.
    pub last: String,
    /// When it ends at the latest.
    pub expires: String,
    /// Address it was opened from.
    pub from: Option<String>,
    /// Address it was last used from.
    pub last_from: Option<String>,
    /// The client's User-Agent.
    pub agent: Option<String>,
    /// It is the session of this request.
    pub current: bool,
}

/// Sessions, newest use first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Sessions {
    /// Newest use first.
    pub items: Vec<SessionLine>,
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct SessionQuery {
    /// Of this account instead of one's own, `*` for all: admins only.
    user: Option<String>,
}

impl SessionQuery {
    /// The selected sessions.
    fn of<'a>(&'a self, identity: &'a Identity) -> Result<session::Selection<'a>, Problem> {
        let Some(user) = self.user.as_deref().filter(|user| *user != identity.actor) else {
            return Ok(session::Selection::Own(identity));
        };
        identity.must_be(RoleName::Admin, "other people's sessions")?;
        Ok(if user == "*" { session::Selection::All } else { session::Selection::Named(user) })
    }
}

/// The handle of the request's own session.
fn current(state: &AppState, identity: &Identity, headers: &HeaderMap) -> Option<String> {
    let cookie = auth::cookie(headers, state.settings().cookie_name());
    cookie.filter(|_| identity.via == Via::Session).map(session::handle)
}

/// Sessions that are open: one's own, or as admin anybody's.
#[utoipa::path(get, path = "/api/v1/sessions", tag = "session", params(SessionQuery),
    responses((status = 200, description = "Newest use first", body = Sessions)))]
async fn list_sessions(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(selection): Query<SessionQuery>,
    headers: HeaderMap,
) -> Result<axum::Json<Sessions>, Problem> {
    let current = current(&state, &identity, &headers);
    let selection = selection.of(&identity)?;
    let line = |it: session::SessionView| SessionLine {
        current: current.as_ref() == Some(&it.handle),
        id: it.handle,
        user: it.user,
        created: it.created.to_string(),
        last: it.last.to_string(),
        expires: it.expires.to_string(),
        from: it.from,
        last_from: it.last_from,
        agent: it.agent,
    };
    let items = session::all(&deps.store, selection)?.into_iter().map(line).collect();
    Ok(axum::Json(Sessions { items }))
}

/// End one session, at once and on every node: one's own, or as admin anybody's.
#[utoipa::path(delete, path = "/api/v1/sessions/{id}", tag = "session",
    params(("id" = String, Path, description = "Id of the session")),
    responses((status = 204, description = "Ended")))]
async fn end_session(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(id): Path<String>,
) -> Result<StatusCode, Problem> {
    let is_admin = identity.access.is_everywhere(RoleName::Admin);
    let selection =
        if is_admin { session::Selection::All } else { session::Selection::Own(&identity) };
    let mut found = session::all(&deps.store, selection)?;
    found.retain(|session| session.handle == id);
    if found.is_empty() {
        let shown: String = id.chars().take(40).collect();
        return Err(Problem::missing(format!("session {shown}")));
    }
    end(&deps, &identity, &found).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Sessions that were ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Ended {
    /// How many.
    pub n_ended: usize,
}

/// Sign out everywhere else: ends all sessions except the request's own. An admin can end another account's with
/// `user`, or everybody's with `*`.
#[utoipa::path(delete, path = "/api/v1/sessions", tag = "session", params(SessionQuery),
    responses((status = 200, description = "Ended", body = Ended)))]
async fn end_sessions(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(selection): Query<SessionQuery>,
    headers: HeaderMap,
) -> Result<axum::Json<Ended>, Problem> {
    let current = current(&state, &identity, &headers);
    let mut found = session::all(&deps.store, selection.of(&identity)?)?;
    found.retain(|session| Some(&session.handle) != current.as_ref());
    end(&deps, &identity, &found).await?;
    Ok(axum::Json(Ended { n_ended: found.len() }))
}

async fn end(
    deps: &Deps,
    identity: &Identity,
    all: &[session::SessionView],
) -> Result<(), Problem> {
    for chunk in all.chunks(SESSIONS_PER_WRITE) {
        let mut changes = Vec::with_capacity(2 * chunk.len());
        for it in chunk {
            let about = format!("session/{} of {}", it.handle, it.user);
            let note = identity.note(Verb::SessionEnd).about(about);
            changes.extend([it.end(), (&note).into()]);
        }
        deps.write(&identity.actor, "session ended", Vec::new(), changes).await?;
    }
    Ok(())
}

/// When a token was last used.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct TokenUse {
    /// Name of the token.
    pub name: String,
    /// Last use, at most an hour old; none = never.
    pub last: Option<String>,
    /// Addresses it came from, newest first, at most 8.
    pub from: Vec<String>,
}

/// Uses of all tokens.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct TokenUses {
    /// By name.
    pub items: Vec<TokenUse>,
}

/// When API tokens were last used, and from where.
#[utoipa::path(get, path = "/api/v1/token-uses", tag = "tokens",
    responses((status = 200, description = "By name", body = TokenUses)))]
async fn token_uses(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<TokenUses>, Problem> {
    let state = deps.unconfined_state();
    let line = |token: &watchkeep_model::Resource| {
        let used = token_use::read(&deps.store, token.name.as_str())?.unwrap_or_default();
        let last = (used.last.0 > 0).then(|| used.last.to_string());
        Ok(TokenUse { name: token.name.to_string(), last, from: used.from })
    };
    let items = state.of(Kind::Token).map(line).collect::<Result<_, Problem>>()?;
    Ok(axum::Json(TokenUses { items }))
}
