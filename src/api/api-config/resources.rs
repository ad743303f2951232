//! `/api/v1/KINDS` and `/api/v1/KINDS/NAME`: the declared objects, with one pair of paths for each kind.

use crate::secrets;
use watchkeep_web::{
    AppState,
    change::{self, Author, strip_tag},
    context::INDEX,
    deps::Deps,
    error::Problem,
    extract::{Json, Path, Query, ScopedDeps, parse_name},
    list::{self, ListQuery, Page, Selector},
    route::by_hand,
    router::GuardedRouter,
};
use watchkeep_web_alerts::{silenced, unalerted};

use axum::{
    extract::{FromRequest as _, Request, State},
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse as _, Response},
    routing::{delete, get, put},
};
use serde_json::Value;
use std::sync::Arc;
use utoipa::openapi::HttpMethod;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{Action, Expect, Outcome, Put, project_hint};
use watchkeep_api_hosts::hosts;
use watchkeep_model::{
    Kind, Resource, Revision,
    cluster::DeclaredState,
    resource::{Declared, Key},
};

pub(crate) fn routes(mut router: GuardedRouter) -> GuardedRouter {
    for kind in Kind::ALL.iter().copied() {
        let reader = Policy::Read(kind);
        let many = format!("/api/v1/{}", kind.plural());
        let list =
            move |state, deps, identity, query| list_objects(kind, state, deps, identity, query);
        let operation = move || crate::operations::list_operation(kind);
        router = router.add(reader, by_hand(HttpMethod::Get, &many, operation, get(list)));

        let one = format!("{many}/{{name}}");
        let read = move |state, deps, identity, path, headers| {
            read_object(kind, state, deps, identity, path, headers)
        };
        let operation = move || crate::operations::read_operation(kind);
        router = router.add(reader, by_hand(HttpMethod::Get, &one, operation, get(read)));

        let writer = Policy::Write(kind);
        // A token without its secret is of no use: it is made by `POST /api/v1/tokens`.
        if kind != Kind::Token {
            let write = move |state, deps, identity, path, request| {
                put_object(kind, state, deps, identity, path, request)
            };
            let operation = move || crate::operations::put_operation(kind);
            router = router.add(writer, by_hand(HttpMethod::Put, &one, operation, put(write)));
        }
        let remove =
            move |deps, identity, path, request| delete_object(kind, deps, identity, path, request);
        let operation = move || crate::operations::delete_operation(kind);
        router = router.add(writer, by_hand(HttpMethod::Delete, &one, operation, delete(remove)));
    }
    router
}

async fn list_objects(
    kind: Kind,
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Query(query): Query<ListQuery>,
) -> Result<Response, Problem> {
    let declared = deps.visibility(&identity).state_for(kind);
    let window = query.window()?;
    let mut found = select(&declared, kind, &query)?;
    list::sort(&mut found, query.sort.as_deref())?;
    let page = Page::cut(found, window);
    let index = [(INDEX, declared.index.to_string())];
    if hosts::is_observed(kind) {
        let view = hosts::HostView::of(&state, &deps, &identity).await?;
        return Ok((index, axum::Json(page.map(|object| view.with(object)))).into_response());
    }
    if kind == Kind::Secret {
        return Ok((index, axum::Json(page.map(|it| secrets::view(&deps, it)))).into_response());
    }
    Ok((index, axum::Json(page)).into_response())
}

/// The objects of a kind that match a query, ordered by name.
fn select<'s>(
    state: &'s DeclaredState,
    kind: Kind,
    query: &ListQuery,
) -> Result<Vec<&'s Resource>, Problem> {
    let selector = Selector::parse(query.label.as_deref())?;
    let scope = query.scope();
    let wanted = |object: &&Resource| {
        let in_scope = || list::dimensions(state, object).is_none_or(|labels| scope.holds(&labels));
        selector.holds(&object.labels)
            && (scope.is_everything() || in_scope())
            && (query.q.is_none() || has_words(object, query.q.as_deref()))
    };
    Ok(state.of(kind).filter(wanted).collect())
}

fn has_words(object: &Resource, q: Option<&str>) -> bool {
    let spec = object.spec.to_string();
    let labels = object.labels.values().map(String::as_str);
    list::matches_words(q, [object.name.as_str(), &spec].into_iter().chain(labels))
}

/// 404; for a project, with a hint at those that the client sees.
pub(super) fn missing(deps: &Deps, kind: Kind, name: &str) -> Problem {
    let hint = (kind == Kind::Project).then(|| project_hint(name, &deps.state(), &deps.visible));
    let hint = hint.map(|hint| format!("; {hint}")).unwrap_or_default();
    Problem::missing(format!("{kind} {name}{hint}"))
}

async fn read_object(
    kind: Kind,
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let declared = deps.visibility(&identity).state_for(kind);
    let name = parse_name(kind, &name)?;
    let object =
        declared.get(kind, name.as_str()).ok_or_else(|| missing(&deps, kind, name.as_str()))?;
    let index = declared.index.to_string();
    let known = headers.get(header::IF_NONE_MATCH).and_then(|value| value.to_str().ok());
    let tag = etag(object);
    if hosts::is_observed(kind) {
        // Its observed state changes without a new revision, so there is no 304.
        let view = hosts::HostView::of(&state, &deps, &identity).await?;
        let headers = [(header::ETAG, tag), (INDEX, index)];
        return Ok((headers, axum::Json(view.with(object))).into_response());
    }
    if kind == Kind::Secret {
        let headers = [(header::ETAG, tag), (INDEX, index)];
        return Ok((headers, axum::Json(secrets::view(&deps, object))).into_response());
    }
    if known.is_some_and(|known| known.split(',').any(|k| strip_tag(k) == strip_tag(&tag))) {
        return Ok(
            (StatusCode::NOT_MODIFIED, [(header::ETAG, tag), (INDEX, index)]).into_response()
        );
    }
    Ok(([(header::ETAG, tag), (INDEX, index)], axum::Json(object)).into_response())
}

async fn put_object(
    kind: Kind,
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    request: Request,
) -> Result<Response, Problem> {
    let (parts, body) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let expect = change::expectation(&parts.headers)?;
    let request = Request::from_parts(parts, body);
    let Json(body) = Json::<Value>::from_request(request, &state).await?;
    let declared = document_of(kind, &name, body)?;
    let name = declared.name.clone();
    let puts = vec![Put { expect, ..Put::new(declared) }];
    let request = watchkeep_admission::Request { puts, ..author.request("") };
    let outcome = change::submit(&deps, &author, request).await?;
    if kind == Kind::Silence {
        Box::pin(silenced::comment_on_alerts(&deps, &author, &outcome)).await;
    }
    let created = outcome.plan.objects.iter().any(|object| object.action == Action::Create);
    let status = if created { StatusCode::CREATED } else { StatusCode::OK };
    let key = Key { kind, name };
    let (object, index) = as_written(&deps, &key, &outcome)?;
    let headers = [(header::ETAG, etag(&object)), (INDEX, index.to_string())];
    let warnings = unalerted::headers(&deps, outcome).await?;
    Ok((status, headers, warnings, axum::Json(&*object)).into_response())
}

/// The object as this write left it, and the write's index. Not its current state: with the ETag of a later write by
/// somebody else, the author's next change would overwrite that write unseen.
fn as_written(deps: &Deps, key: &Key, outcome: &Outcome) -> Result<(Arc<Resource>, u64), Problem> {
    let of = |state: &DeclaredState| state.resources.get(&key.kind)?.get(&key.name).cloned();
    let gone = || Problem::missing(format!("{key} any more"));
    let Some(written) = &outcome.written else {
        return Ok((of(&outcome.base_state).ok_or_else(gone)?, outcome.base_state.index));
    };
    let current = of(&deps.state());
    if let Some(object) = current.as_ref().filter(|object| object.revision.0 <= written.index) {
        return Ok((Arc::clone(object), written.index));
    }
    let upto = Some(Revision(written.index + 1));
    let found = deps.store.history(Some(key), upto, 1).map_err(|error| {
        Problem::internal(format!("the history of {key} cannot be read: {error}"))
    })?;
    let at_write = found.into_iter().next().and_then(|entry| entry.after);
    Ok((at_write.or(current).ok_or_else(gone)?, written.index))
}

/// The body as a document. Kind and name may be omitted, but must not contradict the path.
fn document_of(kind: Kind, name: &str, mut body: Value) -> Result<Declared, Problem> {
    let object = body.as_object_mut();
    let object = object.ok_or_else(|| Problem::malformed("the body must be a JSON object"))?;
    for (field, of_path) in [("kind", kind.singular()), ("name", name)] {
        let of_body = object.entry(field).or_insert_with(|| of_path.into());
        if *of_body != of_path {
            let detail = format!("the body's {field} is {of_body}, the path's is {of_path}");
            return Err(Problem::malformed(detail));
        }
    }
    watchkeep_admission::document::parse_value(body).map_err(|errors| change::refused(&errors))
}

async fn delete_object(
    kind: Kind,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    request: Request,
) -> Result<Response, Problem> {
    let (parts, _) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let expect = change::expectation(&parts.headers)?;
    if expect == Expect::Absent {
        return Err(Problem::malformed("If-None-Match cannot be used with DELETE"));
    }
    let key = Key { kind, name: parse_name(kind, &name)? };
    let change::Deleted { written, outcome } = change::delete(&deps, &author, key, expect).await?;
    let warnings = match outcome {
        Some(outcome) => Some(unalerted::headers(&deps, outcome).await?),
        None => None,
    };
    Ok((StatusCode::NO_CONTENT, warnings, [(INDEX, written.index.to_string())]).into_response())
}

/// The ETag of an object: its revision, quoted.
pub(crate) fn etag(object: &Resource) -> String {
    format!("\"{}\"", object.revision)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn etags_are_compared_by_the_revision_within() {
        for tag in ["\"12\"", "W/\"12\"", " 12 "] {
            assert_eq!(strip_tag(tag), "12");
        }
    }
}
