//! The one middleware that enforces policies. Every route goes through it (see `router`).

use super::{
    AppState, auth,
    consistency::ConsistencyQuery,
    error::Problem,
    listener::body::{AnonymousBodyTimeout, with_total_timeout},
};
use axum::{
    extract::{MatchedPath, Request, State},
    http::StatusCode,
    middleware::Next,
    response::{IntoResponse as _, Response},
};
use std::sync::Arc;
use watchkeep_access::{Identity, Policy, Via, audit, policy};
use watchkeep_model::audit::{Note, Verb};
use watchkeep_scope::Projects;

/// The projects that the client may see on this route; put there by the guard only.
#[derive(Clone)]
pub(crate) struct VisibleProjects(pub(crate) Projects);

/// Marks the response to an authenticated client, for `super::context`.
#[derive(Clone)]
pub(crate) struct AuthenticatedMarker;

pub(crate) async fn guard(
    State((state, policy)): State<(AppState, Policy)>,
    request: Request,
    next: Next,
) -> Response {
    let (mut parts, body) = request.into_parts();
    let origin = Arc::new(crate::origin::of(&parts));
    let route = declared_route(&parts);
    let mut actor = None;
    let mut authenticated = false;
    let mut response = match admit(&state, policy, &parts, &mut actor).await {
        Ok(identity) => {
            parts.extensions.insert(Arc::clone(&origin));
            authenticated = identity.is_some();
            if let Some(mut identity) = identity {
                identity.origin = Arc::clone(&origin);
                parts
                    .extensions
                    .insert(VisibleProjects(policy::visible_projects(policy, &identity.access)));
                parts.extensions.insert(identity);
            }
            let body = match (authenticated, parts.extensions.get::<AnonymousBodyTimeout>()) {
                (false, Some(AnonymousBodyTimeout(limit))) => with_total_timeout(body, *limit),
                _ => body,
            };
            next.run(Request::from_parts(parts, body)).await
        }
        Err(problem) => problem.into_response(),
    };
    if authenticated {
        response.extensions_mut().insert(AuthenticatedMarker);
    }
    if let (Some(actor), Some(problem)) = (actor, response.extensions().get::<Problem>())
        && matches!(problem.status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN)
    {
        let note = origin.note(&actor.actor, Verb::Request);
        let via = actor.via.map(|via| audit::via_text(via).to_owned());
        state.refusals().add(Note { via, ..note }, problem.code, &route);
    }
    response
}

/// The actor of a refused request, for the audit. Anonymous requests have none.
struct AuditActor {
    actor: String,
    via: Option<Via>,
}

/// The method and the path pattern. The audit groups repeated refusals by it.
fn declared_route(parts: &axum::http::request::Parts) -> String {
    let path = parts.extensions.get::<MatchedPath>();
    format!("{} {}", parts.method, path.map_or("", MatchedPath::as_str))
}

async fn admit(
    state: &AppState,
    policy: Policy,
    parts: &axum::http::request::Parts,
    actor: &mut Option<AuditActor>,
) -> Result<Option<Identity>, Problem> {
    if policy == Policy::Link {
        return Ok(None);
    }
    // Wall links are accepted only here, where the requested path is known.
    let identify = || match auth::wall::identify(state, parts) {
        Ok(None) => auth::identify(state, parts),
        wall_screen => wall_screen,
    };
    let mut found = identify();
    if auth::is_unknown(state, parts, &found)
        && let Ok(deps) = state.deps()
    {
        state.catch_up().wait(&deps.store).await;
        found = identify();
    }
    let identity = match found {
        Ok(identity) => {
            let known = identity.as_ref();
            *actor = known.map(|it| AuditActor { actor: it.actor.clone(), via: Some(it.via) });
            identity
        }
        // An open route stays open with an expired token, and without a store.
        Err(_) if policy == Policy::Open => None,
        Err(problem) => {
            *actor = Some(AuditActor { actor: auth::claimed_actor(state, parts), via: None });
            return Err(problem);
        }
    };
    let Some(identity) = identity else {
        return match policy {
            Policy::Open => Ok(None),
            _ => Err(unauthenticated(state)),
        };
    };
    if identity.via == Via::Session && !auth::is_safe(&parts.method) {
        auth::same_origin(parts)?;
    }
    match policy {
        Policy::Open | Policy::Link | Policy::SignedIn => {}
        Policy::Role(role) => identity.must_be(role, parts.uri.path())?,
        Policy::Within(role) => identity.must_be_somewhere(role, parts.uri.path())?,
        Policy::Read(kind) => identity.must_read(kind, parts.uri.path())?,
        Policy::Write(kind) => identity.must_change(kind, parts.uri.path())?,
        Policy::WriteSome => identity.must_change_something(parts.uri.path())?,
        Policy::Program(role) => {
            if identity.via == Via::Session {
                return Err(Problem::forbidden("this path requires a bearer token, not a session"));
            }
            identity.must_be(role, parts.uri.path())?;
        }
    }
    // Last, so that only authorised clients can wait here.
    ConsistencyQuery::of(parts)?.wait(state).await?;
    Ok(Some(identity))
}

/// Before the cluster is formed nobody can sign in, so report that instead of "sign in".
fn unauthenticated(state: &AppState) -> Problem {
    match state.deps() {
        Ok(_) => Problem::sign_in("sign in first"),
        Err(problem) => problem,
    }
}
