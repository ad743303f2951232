//! `POST /alertmanager/api/v2/silences` and `DELETE /alertmanager/api/v2/silence/ID`. Silences from amtool and other
//! clients become declared `silence` objects, so they are validated, recorded in the history and renewed like the
//! others. The id is Alertmanager's, or the object's name while Alertmanager has none.

use super::proxy;
use axum::{
    extract::{FromRequest as _, Request, State},
    http::StatusCode,
    routing::{delete, get, post},
};
use serde::Deserialize;
use serde_json::{Value, json};
use std::time::{Duration, Instant};
use utoipa::openapi::{
    ContentBuilder, HttpMethod, ObjectBuilder, Required, ResponseBuilder,
    path::{OperationBuilder, ParameterBuilder, ParameterIn},
    schema::Type,
};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::Put;
use watchkeep_api_alerts::silences;
use watchkeep_base::unguessable;
use watchkeep_model::{
    Kind, Name,
    label::Labels,
    resource::Declared,
    spec::{Silence, SilenceMatcher},
};
use watchkeep_silence::RemoteSilence;
use watchkeep_web::{
    AppState,
    change::{self, Author},
    deps::Deps,
    error::Problem,
    extract::{Json, Path, ScopedDeps},
    route::by_hand,
    router::GuardedRouter,
};
use watchkeep_web_alerts::silenced;

/// How long to wait for a declared silence to reach an Alertmanager.
const ARRIVAL_TIMEOUT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(150);

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    let writer = Policy::Write(Kind::Silence);
    let create =
        || operation("alertmanager_post_silence", "Make or change a silence (API v2).").build();
    let expire = || {
        let operation = operation("alertmanager_delete_silence", "End a silence (API v2).");
        operation.parameter(id()).build()
    };
    let list =
        || operation("alertmanager_get_silences", "Silences as an Alertmanager has them.").build();
    let read = || {
        let operation =
            operation("alertmanager_get_silence", "A silence as an Alertmanager has it.");
        operation.parameter(id()).build()
    };
    let many = "/alertmanager/api/v2/silences";
    let one = "/alertmanager/api/v2/silence/{id}";
    let reader = Policy::Read(Kind::Silence);
    // The proxy's wildcard does not match a path that has a route of its own.
    router
        .add(reader, by_hand(HttpMethod::Get, many, list, get(proxy::read_alertmanager)))
        .add(reader, by_hand(HttpMethod::Get, one, read, get(proxy::read_alertmanager)))
        .add(writer, by_hand(HttpMethod::Post, many, create, post(post_silence)))
        .add(writer, by_hand(HttpMethod::Delete, one, expire, delete(delete_silence)))
}

/// Describes a route that responds in Alertmanager's formats, errors included.
pub(crate) fn operation(id: &str, summary: &str) -> OperationBuilder {
    let json = || ContentBuilder::new().build();
    let done = ResponseBuilder::new().description("As Alertmanager answers");
    let done = done.content("application/json", json());
    let refused = ResponseBuilder::new().description("Why it is refused, as a JSON string");
    let refused = refused.content("application/json", json());
    OperationBuilder::new()
        .operation_id(Some(id))
        .summary(Some(summary))
        .tag("proxy")
        .response("200", done.build())
        .response("4XX", refused.build())
}

fn id() -> ParameterBuilder {
    let id = ParameterBuilder::new().name("id").parameter_in(ParameterIn::Path);
    let text = ObjectBuilder::new().schema_type(Type::String);
    id.required(Required::True).description(Some("Its id")).schema(Some(text))
}

/// A silence as Alertmanager's API takes it. `createdBy` is ignored: the author is the authenticated client.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Postable {
    #[serde(default)]
    id: String,
    matchers: Vec<SilenceMatcher>,
    starts_at: String,
    ends_at: String,
    comment: String,
}

async fn post_silence(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    request: Request,
) -> Result<axum::Json<Value>, Problem> {
    let (parts, body) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let request = Request::from_parts(parts, body);
    let Json(form) = Json::<Postable>::from_request(request, &state).await?;
    let name = match form.id.as_str() {
        "" => new_name()?,
        id => name_of(&deps, id).await?,
    };
    let Postable { matchers, starts_at, ends_at, comment, .. } = form;
    let spec = Silence { matchers, starts_at, ends_at, comment };
    let spec = serde_json::to_value(spec).map_err(|error| Problem::internal(error.to_string()))?;
    let labels = deps
        .state()
        .get(Kind::Silence, name.as_str())
        .map_or_else(Labels::new, |object| object.labels.clone());
    let declared = Declared { kind: Kind::Silence, name: name.clone(), labels, spec };
    let puts = vec![Put::new(declared)];
    let request = watchkeep_admission::Request { puts, ..author.request("silenced") };
    let outcome = change::submit(&deps, &author, request).await?;
    Box::pin(silenced::comment_on_alerts(&deps, &author, &outcome)).await;
    Ok(axum::Json(json!({ "silenceID": wait_for_id(&deps, &name).await })))
}

async fn delete_silence(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(id): Path<String>,
    request: Request,
) -> Result<StatusCode, Problem> {
    let (parts, _) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    let name = name_of(&deps, &id).await?;
    silences::expire(&deps, &author, name.as_str()).await?;
    Ok(StatusCode::OK)
}

fn new_name() -> Result<Name, Problem> {
    let name = format!("s-{:016x}", unguessable::id128() >> 64);
    name.parse().map_err(|error: watchkeep_model::name::NameError| Problem::internal(error.text))
}

/// The object behind an id of Alertmanager's, or the object of that name.
async fn name_of(deps: &Deps, id: &str) -> Result<Name, Problem> {
    let missing = || Problem::missing(format!("silence {id}"));
    let remote = silences::fetch_all(deps).await;
    let found =
        remote.values().flatten().find(|remote| remote.id == id).and_then(RemoteSilence::object);
    let name: Name = found.unwrap_or(id).parse().map_err(|_| missing())?;
    deps.state().get(Kind::Silence, name.as_str()).map(|_| name).ok_or_else(missing)
}

/// Waits for the silence's id in an Alertmanager; returns its name if none has it in time.
async fn wait_for_id(deps: &Deps, name: &Name) -> String {
    let deadline = Instant::now() + ARRIVAL_TIMEOUT;
    loop {
        let is_ours =
            |remote: &&RemoteSilence| remote.is_alive() && remote.object() == Some(name.as_str());
        let remote = silences::fetch_all(deps).await;
        if let Some(remote) = remote.values().flatten().find(is_ours) {
            return remote.id.clone();
        }
        if remote.is_empty() || Instant::now() >= deadline {
            return name.to_string();
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
