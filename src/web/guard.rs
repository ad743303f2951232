//! The one middleware that enforces policies. Every route goes through it (see `router`).

use super::{
    AppState, auth,
    consistency::ConsistencyQuery,
    error::Problem,
    listener::body::{OpenBody, whole_within},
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

/// The projects that a request is about at most; put there by the guard only.
#[derive(Clone)]
pub(crate) struct VisibleProjects(pub(crate) Projects);

/// Marks the answer to somebody who showed who they are; for `super::context`.
#[derive(Clone)]
pub(crate) struct AuthenticatedMarker;

pub(crate) async fn guard(
    State((front, policy)): State<(AppState, Policy)>,
    request: Request,
    next: Next,
) -> Response {
    let (mut parts, body) = request.into_parts();
    let origin = Arc::new(crate::origin::of(&parts));
    let route = declared_route(&parts);
    let (mut who, mut known) = (None, false);
    let mut answer = match admit(&front, policy, &parts, &mut who).await {
        Ok(identity) => {
            parts.extensions.insert(Arc::clone(&origin));
            known = identity.is_some();
            if let Some(mut identity) = identity {
                identity.origin = Arc::clone(&origin);
                parts.extensions.insert(VisibleProjects(policy::seen(policy, &identity.access)));
                parts.extensions.insert(identity);
            }
            let body = match (known, parts.extensions.get::<OpenBody>()) {
                (false, Some(OpenBody(limit))) => whole_within(body, *limit),
                _ => body,
            };
            next.run(Request::from_parts(parts, body)).await
        }
        Err(problem) => problem.into_response(),
    };
    if known {
        answer.extensions_mut().insert(AuthenticatedMarker);
    }
    if let (Some(who), Some(problem)) = (who, answer.extensions().get::<Problem>())
        && matches!(problem.status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN)
    {
        let said = origin.note(&who.actor, Verb::Request);
        let via = who.via.map(|via| audit::via_text(via).to_owned());
        front.refusals().add(Note { via, ..said }, problem.code, &route);
    }
    answer
}

/// Who was refused, for the audit: nobody who said nothing.
struct AuditActor {
    actor: String,
    via: Option<Via>,
}

/// The route as it is declared: what floods are told apart by.
fn declared_route(parts: &axum::http::request::Parts) -> String {
    let path = parts.extensions.get::<MatchedPath>();
    format!("{} {}", parts.method, path.map_or("", MatchedPath::as_str))
}

async fn admit(
    front: &AppState,
    policy: Policy,
    parts: &axum::http::request::Parts,
    who: &mut Option<AuditActor>,
) -> Result<Option<Identity>, Problem> {
    if policy == Policy::Link {
        return Ok(None);
    }
    // The link of a screen counts here alone, where it is known what is asked for.
    let look = || match auth::wall::visitor(front, parts) {
        Ok(None) => auth::identify(front, parts),
        visitor => visitor,
    };
    let mut found = look();
    if auth::is_unknown(front, parts, &found)
        && let Ok(deps) = front.deps()
    {
        front.late().wait(&deps.store).await;
        found = look();
    }
    let identity = match found {
        Ok(identity) => {
            let known = identity.as_ref();
            *who = known.map(|it| AuditActor { actor: it.actor.clone(), via: Some(it.via) });
            identity
        }
        // An open route stays open to somebody whose token has ended, or without a store.
        Err(_) if policy == Policy::Open => None,
        Err(problem) => {
            *who = Some(AuditActor { actor: auth::claimed(front, parts), via: None });
            return Err(problem);
        }
    };
    let Some(identity) = identity else {
        return match policy {
            Policy::Open => Ok(None),
            _ => Err(nobody(front)),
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
    // Last of all: nobody waits here without a right to the answer.
    ConsistencyQuery::of(parts)?.wait(front).await?;
    Ok(Some(identity))
}

/// Before formation nobody can be signed in: say that rather than "sign in".
fn nobody(front: &AppState) -> Problem {
    match front.deps() {
        Ok(_) => Problem::sign_in("sign in first"),
        Err(problem) => problem,
    }
}
