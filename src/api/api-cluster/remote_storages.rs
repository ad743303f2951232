//! `/api/v1/observed/remote-storages`: the progress of each Prometheus with remote write.
//! `POST /api/v1/remote-storages/NAME/test`: tests whether a remote storage accepts writes.

mod connection_test;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{self as admission, Put, Request};
use watchkeep_health::remote::{self, Diagnosis, LastError, Sender, State};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    resource::Declared,
    shard::Shard,
    spec::{RemoteStorage, RoleName},
};
use watchkeep_render::thanos;
use watchkeep_web::{
    change,
    deps::Deps,
    error::Problem,
    extract::{Json, Path, ScopedDeps, parse_name},
    open::Open,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    let kind = Kind::RemoteStorage;
    router
        .add(Policy::Read(kind), routes!(observed_remote_storages))
        .add(Policy::Write(kind), routes!(test_remote_storage))
}

/// The state of remote write to a storage; with several Prometheus, the worst.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, utoipa::ToSchema,
)]
#[serde(rename_all = "lowercase")]
pub enum RemoteState {
    /// Everything has arrived.
    Current,
    /// No Prometheus has metrics about it.
    Unknown,
    /// Samples are waiting; none is lost.
    Behind,
    /// Samples were lost within the last hour, or are now.
    Losing,
}

impl From<State> for RemoteState {
    fn from(state: State) -> Self {
        match state {
            State::Current => Self::Current,
            State::Unknown => Self::Unknown,
            State::Behind => Self::Behind,
            State::Losing => Self::Losing,
        }
    }
}

/// A remote storage, as each Prometheus sees it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ObservedRemoteStorage {
    /// Name of the `remote-storage`.
    pub name: String,
    /// The worst of `senders`.
    #[schema(value_type = RemoteState)]
    pub state: Open<RemoteState>,
    /// The state, in a sentence.
    pub text: String,
    /// Whether old series are read back from it; never together with Thanos.
    pub reads: bool,
    /// Every Prometheus that sends there.
    pub senders: Vec<RemoteSender>,
}

/// The state of remote write in one Prometheus.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RemoteSender {
    /// Name of its node.
    pub node: String,
    /// Its component there: `prometheus`.
    pub component: String,
    #[schema(value_type = RemoteState)]
    pub state: Open<RemoteState>,
    /// The age of the oldest unsent sample; none while nothing has arrived since it started.
    pub behind_seconds: Option<u64>,
    /// Samples in its queue, not counting those still in the write-ahead log.
    pub pending: u64,
    /// Samples that the storage refused within the last hour.
    pub failed: u64,
    /// Samples that were dropped for another reason within the last hour.
    pub dropped: u64,
    /// The last error. Only for operators, since it quotes the log.
    pub error: Option<RemoteError>,
}

/// The last error of remote write.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RemoteError {
    /// RFC 3339.
    pub at: String,
    /// The class of the error, as in the result of a test.
    pub meaning: String,
    /// An explanation of that class.
    pub text: String,
    /// Prometheus' own message.
    pub said: String,
}

impl From<LastError> for RemoteError {
    fn from(error: LastError) -> Self {
        let meaning = Diagnosis::of_message(&error.message);
        let (meaning, text) = (meaning.as_str().to_owned(), meaning.explanation().to_owned());
        Self { at: error.at, meaning, text, said: error.message }
    }
}

impl RemoteSender {
    fn new(sender: Sender, state: &DeclaredState) -> Self {
        let member = state.members.get(&sender.node);
        Self {
            node: member.map_or_else(|| sender.node.to_string(), |member| member.name.clone()),
            component: sender.shard.prometheus().to_owned(),
            state: RemoteState::from(sender.state).into(),
            behind_seconds: sender.behind_seconds,
            pending: sender.pending,
            failed: sender.failed,
            dropped: sender.dropped,
            error: sender.error.map(Into::into),
        }
    }
}

/// Storage elsewhere, and how sending there goes.
#[utoipa::path(get, path = "/api/v1/observed/remote-storages", tag = "observed",
    responses((status = 200, description = "By name", body = Vec<ObservedRemoteStorage>)))]
async fn observed_remote_storages(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
) -> Result<axum::Json<Vec<ObservedRemoteStorage>>, Problem> {
    let state = deps.unconfined_state();
    let reads_logs = identity.access.is_everywhere(RoleName::Operator);
    let seen = remote::observe(&deps.replicas(), &state, reads_logs).await;
    let are_joined = has_thanos(&deps) || Shard::count(&state) > 1;
    let storages = seen.into_iter().map(|(name, senders)| {
        let senders = senders.into_iter().map(|sender| RemoteSender::new(sender, &state));
        let senders: Vec<RemoteSender> = senders.collect();
        let worst = senders.iter().filter_map(|sender| sender.state.known()).max();
        ObservedRemoteStorage {
            state: worst.unwrap_or(RemoteState::Unknown).into(),
            text: sentence(&senders),
            reads: !are_joined && is_read(&state, &name),
            name,
            senders,
        }
    });
    Ok(axum::Json(storages.collect()))
}

fn has_thanos(deps: &Deps) -> bool {
    let nodes = deps.cluster.nodes();
    let mut components = nodes.iter().flat_map(|node| &node.status.components);
    components.any(|component| component.name == thanos::QUERY)
}

fn is_read(state: &DeclaredState, name: &str) -> bool {
    state.get(Kind::RemoteStorage, name).is_some_and(|it| it.spec["read"].is_object())
}

/// Summarises the worst sender in one sentence.
fn sentence(senders: &[RemoteSender]) -> String {
    let worst = senders.iter().max_by_key(|sender| (sender.state.known(), sender.behind_seconds));
    let Some(worst) = worst else { return "no Prometheus runs".to_owned() };
    let lost: u64 = senders.iter().map(|sender| sender.failed + sender.dropped).sum();
    match (worst.state.known().unwrap_or(RemoteState::Unknown), worst.behind_seconds) {
        (RemoteState::Current, _) => "up to date".to_owned(),
        (RemoteState::Unknown, _) => "no metrics of it yet".to_owned(),
        (RemoteState::Behind, None) => {
            "nothing has arrived yet; after 2 hours without an answer samples are lost".to_owned()
        }
        (RemoteState::Behind, Some(seconds)) => format!(
            "{} behind, nothing lost; after 2 hours without an answer samples are lost",
            duration_text(seconds)
        ),
        (RemoteState::Losing, _) if lost > 0 => {
            format!("{lost} samples were lost within the last hour")
        }
        (RemoteState::Losing, seconds) => {
            let behind = duration_text(seconds.unwrap_or_default());
            format!("{behind} behind; samples older than 2 hours are being lost")
        }
    }
}

fn duration_text(seconds: u64) -> String {
    match seconds / 60 {
        0..=1 => format!("{seconds} seconds"),
        minutes @ 2..=119 => format!("{minutes} minutes"),
        minutes => format!("{} hours", minutes / 60),
    }
}

/// A storage to test.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct RemoteStorageDraft {
    /// As in a `remote-storage`, saved or not.
    spec: Value,
}

/// A storage's response to an empty write request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct RemoteStorageTest {
    /// It accepts writes.
    ok: bool,
    /// The class of the result: `good`, `login`, `path`, `busy`, `broken`, `redirect`, `refused`,
    /// `name`, `certificate`, `late`, `silent` or `inside`.
    meaning: String,
    /// An explanation of that class.
    text: String,
    /// The storage's status and message, or why there was no response.
    said: String,
    /// Name of the node that sent the request.
    node: String,
    /// Milliseconds.
    took_ms: u64,
}

/// Send an empty write request from this node, with the login, headers and TLS of the storage. Writes
/// nothing, here or there.
#[utoipa::path(post, path = "/api/v1/remote-storages/{name}/test", tag = "observed",
    params(("name" = String, Path, description = "Name that the storage has, or is to have")),
    request_body = RemoteStorageDraft,
    responses((status = 200, description = "What it answered", body = RemoteStorageTest)))]
async fn test_remote_storage(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    Json(draft): Json<RemoteStorageDraft>,
) -> Result<axum::Json<RemoteStorageTest>, Problem> {
    let kind = Kind::RemoteStorage;
    let name = parse_name(kind, &name)?;
    let declared = Declared { kind, name, labels: Labels::new(), spec: draft.spec };
    let state = deps.unconfined_state();
    let request = Request { puts: vec![Put::new(declared)], ..Request::default() };
    let plan = admission::plan(&state, &request);
    if !plan.errors.is_empty() {
        return Err(change::refused(&plan.errors));
    }
    // The test sends the secret to the draft's address, so the client must be allowed to point it there.
    deps.authorizer(&identity).check_secret_binding(&request.puts)?;
    let spec = request.puts.first().map(|put| put.declared.spec.clone()).unwrap_or_default();
    let storage: RemoteStorage =
        serde_json::from_value(spec).map_err(|error| Problem::malformed(error.to_string()))?;
    let outcome = connection_test::attempt(&deps, &state, &storage).await;
    let node = state.members.get(&deps.node).map(|member| member.name.clone());
    Ok(axum::Json(RemoteStorageTest {
        ok: outcome.meaning == Diagnosis::Accepted,
        meaning: outcome.meaning.as_str().to_owned(),
        text: outcome.meaning.explanation().to_owned(),
        said: outcome.message,
        node: node.unwrap_or_default(),
        took_ms: outcome.took_ms,
    }))
}
