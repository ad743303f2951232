//! The addresses that senders push metrics to.

use super::{find, rate_limit::RateLimit};
use axum::{
    body::{Body, to_bytes},
    extract::State,
    http::{HeaderMap, HeaderName, Method, StatusCode, Uri, header},
    routing::{MethodFilter, on},
};
use data_encoding::BASE64;
use utoipa::openapi::{
    HttpMethod, Required, Response,
    path::{Operation, OperationBuilder, ParameterBuilder, ParameterIn},
    schema::{Object, Type},
};
use watchkeep_access::Policy;
use watchkeep_base::clock::now;
use watchkeep_model::shard::Shard;
use watchkeep_push::{
    GroupRequest, MAX_GROUP_BODY_BYTES, MAX_WRITE_BODY_BYTES, PushError, Receiver, Replicas, Sender,
};
use watchkeep_render::Placement;
use watchkeep_web::{
    AppState, deps::Deps, error::Problem, extract::ScopedDeps, route::by_hand,
    router::GuardedRouter, routes,
};

/// For one sender on one node; many machines may share a token.
const GROUP_PUSHES_A_MINUTE: u32 = 600;

pub(super) fn routes(mut router: GuardedRouter) -> GuardedRouter {
    for (method, filter, id, summary, status) in [
        (HttpMethod::Put, MethodFilter::PUT, "put_group", "Replaces a group of metrics", "200"),
        (
            HttpMethod::Post,
            MethodFilter::POST,
            "post_group",
            "Replaces the metrics of the same names in a group",
            "200",
        ),
        (
            HttpMethod::Delete,
            MethodFilter::DELETE,
            "delete_group",
            "Deletes a group of metrics",
            "202",
        ),
    ] {
        let operation = move || describe(id, summary, status);
        router = router.add(
            Policy::Link,
            by_hand(method, "/push/metrics/{*group}", operation, on(filter, push_group)),
        );
    }
    router.add(Policy::Link, routes!(remote_write))
}

fn describe(id: &str, summary: &str, status: &str) -> Operation {
    let group = ParameterBuilder::new()
        .name("group")
        .parameter_in(ParameterIn::Path)
        .required(Required::True)
        .schema(Some(Object::with_type(Type::String)))
        .description(Some("`job/NAME`, and any pairs of `/LABEL/VALUE`"));
    OperationBuilder::new()
        .tag("observed")
        .operation_id(Some(id))
        .summary(Some(summary))
        .description(Some("Pushgateway's API. The sender's token is the bearer token, or the password of any user."))
        .parameter(group)
        .response(status, Response::new("It is stored"))
        .build()
}

/// Takes remote write 1.0 from a sender.
///
/// The sender's token is the bearer token, or the password of any user.
#[utoipa::path(post, path = "/push/write", tag = "observed",
    request_body(content = String, content_type = "application/x-protobuf", description = "A `WriteRequest`, in snappy's block format"),
    responses((status = 204, description = "A Prometheus has stored it")))]
async fn remote_write(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    headers: HeaderMap,
    body: Body,
) -> Result<StatusCode, Problem> {
    let sender = authenticate(&deps, &headers)?;
    let receiver = state.cache::<Receiver>();
    let body = read(body, MAX_WRITE_BODY_BYTES).await;
    let body =
        body.inspect_err(|it| receiver.note_refusal(&deps.store, &sender, it)).map_err(problem)?;
    let declared = deps.unconfined_state();
    let placement = Placement::of(&declared);
    let nodes = declared.members.keys().copied().filter(|node| placement.has(*node, Shard::FIRST));
    let replicas = Replicas { cluster: deps.cluster.clone(), nodes: nodes.collect() };
    let format = (text(&headers, header::CONTENT_TYPE), text(&headers, header::CONTENT_ENCODING));
    receiver.write((&deps.store, &replicas), &sender, format, body).await.map_err(problem)?;
    Ok(StatusCode::NO_CONTENT)
}

async fn push_group(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    (method, uri, headers): (Method, Uri, HeaderMap),
    body: Body,
) -> Result<StatusCode, Problem> {
    let sender = authenticate(&deps, &headers)?;
    let receiver = state.cache::<Receiver>();
    state.cache::<RateLimit>().count(sender.name(), GROUP_PUSHES_A_MINUTE, now())?;
    let body = read(body, MAX_GROUP_BODY_BYTES).await;
    let body =
        body.inspect_err(|it| receiver.note_refusal(&deps.store, &sender, it)).map_err(problem)?;
    let request = GroupRequest {
        method: &method,
        // An extractor would decode the slashes in values.
        path: uri.path().split_once("/push/metrics/").unwrap_or_default().1,
        content_type: text(&headers, header::CONTENT_TYPE),
        encoding: text(&headers, header::CONTENT_ENCODING),
        body: &body,
    };
    receiver.push(&deps.store, &sender, &request).await.map_err(problem)?;
    Ok(if method == Method::DELETE { StatusCode::ACCEPTED } else { StatusCode::OK })
}

fn text(headers: &HeaderMap, name: HeaderName) -> &str {
    headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

fn authenticate(deps: &Deps, headers: &HeaderMap) -> Result<Sender, Problem> {
    let (scheme, value) = text(headers, header::AUTHORIZATION).split_once(' ').unwrap_or_default();
    let password = || {
        let login = String::from_utf8(BASE64.decode(value.trim().as_bytes()).ok()?).ok()?;
        Some(login.split_once(':')?.1.to_owned())
    };
    let token =
        if scheme.eq_ignore_ascii_case("basic") { password() } else { Some(value.to_owned()) };
    let state = deps.unconfined_state();
    let sender = token.and_then(|token| Sender::of(find(deps, &state, token.trim())?, &state));
    sender.ok_or_else(|| {
        Problem::sign_in("send the token of a sender, as a bearer token or a password; `watchkeep job NAME` shows it")
    })
}

async fn read(body: Body, limit: usize) -> Result<bytes::Bytes, PushError> {
    to_bytes(body, limit).await.map_err(|error| {
        match error.into_inner().is::<http_body_util::LengthLimitError>() {
            true => PushError::TooLarge(format!("the body may have {} MiB", limit >> 20)),
            false => PushError::Unavailable("the body has not arrived in time".into()),
        }
    })
}

/// Senders repeat a request after 5xx, and drop it after 4xx.
fn problem(error: PushError) -> Problem {
    match error {
        PushError::Invalid(reason) => Problem::malformed(reason),
        PushError::TooLarge(reason) => {
            Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "WK-2004", reason)
        }
        PushError::Unsupported(reason) => {
            Problem::new(StatusCode::UNSUPPORTED_MEDIA_TYPE, "WK-2003", reason)
        }
        PushError::Unavailable(reason) => Problem::no_replica(reason),
        PushError::NotStored(reason) => {
            Problem::new(StatusCode::SERVICE_UNAVAILABLE, "WK-2030", reason).retry(2)
        }
    }
}
