//! Silences: a preview of what one would hide, their states, and expiring one.

use super::alerts::{self, Alert, monitor::Monitors};
use axum::http::HeaderMap;
use axum::{extract::Request, http::StatusCode};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, time::Duration};
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::{Expect, Put};
use watchkeep_base::clock::now;
use watchkeep_health::alert::{AlertState, KnownAlert};
use watchkeep_model::{
    Kind, NodeId, UnixMs,
    matcher::all_hold,
    resource::Declared,
    silence::{Phase, prepare},
    spec::{self, RoleName, SilenceMatcher},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_render::suppression::Suppression;
use watchkeep_replica as replica;
use watchkeep_silence::{DeclaredSilence, RemoteSilence, remote::PATH};
use watchkeep_web::{
    change::{self, Author},
    deps::Deps,
    error::Problem,
    extract::{Json, Path, ScopedDeps},
    lenient,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::alerts::firing;

/// An Alertmanager that takes longer counts as not responding.
const TIMEOUT: Duration = Duration::from_secs(3);
/// Alerts shown in a preview.
const MAX_PREVIEW_ALERTS: usize = 20;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    let writer = Policy::Write(Kind::Silence);
    router
        .add(Policy::Within(RoleName::Viewer), routes!(preview_silence))
        .add(Policy::Within(RoleName::Viewer), routes!(observed_silences))
        .add(writer, routes!(expire_silence))
}

/// The matchers of a silence that is not saved yet.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Matchers {
    /// As in a silence's spec.
    #[schema(value_type = Vec<MatcherForm>)]
    matchers: Vec<SilenceMatcher>,
}

/// As in a silence's spec.
#[derive(utoipa::ToSchema)]
#[expect(dead_code, reason = "describes the model's own type in the document")]
struct MatcherForm {
    name: String,
    value: String,
    #[schema(rename = "isRegex", default = false)]
    is_regex: Option<bool>,
    #[schema(rename = "isEqual", default = true)]
    is_equal: Option<bool>,
}

/// What a silence would hide now.
#[derive(Debug, Clone, PartialEq, Serialize, utoipa::ToSchema)]
pub(crate) struct Preview {
    /// Alerts it would hide.
    total: usize,
    /// The first of them, most severe first.
    alerts: Vec<Alert>,
    /// How many of them are critical and belong to another project than the silence's. That is the project that its
    /// matchers name, else the one with most of these alerts.
    critical_elsewhere: usize,
}

/// What would a silence with these matchers hide right now?
#[utoipa::path(post, path = "/api/v1/silences/preview", tag = "silences",
    request_body = Matchers, responses((status = 200, description = "It would hide", body = Preview)))]
async fn preview_silence(
    headers: HeaderMap,
    ScopedDeps(deps): ScopedDeps,
    Json(form): Json<Matchers>,
) -> Result<axum::Json<Preview>, Problem> {
    let prepared =
        prepare(&form.matchers).filter(|matchers| !matchers.is_empty()).ok_or_else(|| {
            let message = "at least one matcher is required, and patterns must be RE2";
            Problem::invalid(vec![ProblemItem::new("matchers", "WK-1005", message)])
        })?;
    let all = firing(&deps).await?.alerts;
    let mut hidden: Vec<KnownAlert> = all
        .into_iter()
        .filter(|alert| deps.visible.holds_labels(&alert.labels))
        .filter(|alert| all_hold(&prepared, &alert.labels))
        .collect();
    alerts::sort(&mut hidden, None)?;
    let main_project = main_project(&form.matchers, &hidden);
    let elsewhere = |alert: &&KnownAlert| {
        alert.severity == "critical" && Some(&alert.project) != main_project.as_ref()
    };
    let critical_elsewhere = hidden.iter().filter(elsewhere).count();
    let total = hidden.len();
    let monitors = Monitors::current(&deps, &headers).await?;
    let alerts =
        hidden.into_iter().take(MAX_PREVIEW_ALERTS).map(|it| Alert::new(it, &monitors)).collect();
    Ok(axum::Json(Preview { total, alerts, critical_elsewhere }))
}

/// The project a silence is meant for.
fn main_project(matchers: &[SilenceMatcher], hidden: &[KnownAlert]) -> Option<String> {
    let named = matchers.iter().find(|m| m.name == "project" && m.is_equal && !m.is_regex);
    if let Some(named) = named {
        return Some(named.value.clone());
    }
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for alert in hidden {
        *counts.entry(&alert.project).or_default() += 1;
    }
    counts.into_iter().max_by_key(|(_, n)| *n).map(|(project, _)| project.to_owned())
}

/// All declared silences and their states.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Silences {
    /// Active ones first, then those that begin later, then ended ones; the next to end first,
    /// the last ended first.
    pub items: Vec<SilenceState>,
    /// How many hide alerts now.
    pub active: usize,
}

/// One declared silence.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct SilenceState {
    /// Name of the object.
    pub name: String,
    /// `active`, `pending` or `expired`.
    pub state: String,
    /// As declared.
    #[schema(value_type = Vec<MatcherForm>)]
    #[serde(deserialize_with = "lenient::unread")]
    matchers: Vec<SilenceMatcher>,
    /// RFC 3339.
    pub starts_at: String,
    /// RFC 3339.
    pub ends_at: String,
    pub comment: String,
    /// Who changed it last.
    pub by: String,
    /// Alerts it hides now.
    pub hides: usize,
    /// Names of the nodes whose Alertmanager responds but does not have it as declared.
    pub missing_on: Vec<String>,
    /// Why it is not in effect; none = it is.
    pub error: Option<String>,
}

/// What is silenced, and whether every Alertmanager has it.
#[utoipa::path(get, path = "/api/v1/observed/silences", tag = "silences",
    responses((status = 200, description = "Declared silences", body = Silences)))]
async fn observed_silences(ScopedDeps(deps): ScopedDeps) -> Result<axum::Json<Silences>, Problem> {
    let (remote, alerts) = tokio::join!(fetch_all(&deps), firing(&deps));
    let state = deps.state();
    let now = now();
    let n_hidden = count_hidden(&Suppression::at(&state, now), &alerts.unwrap_or_default().alerts);
    let mut all: Vec<DeclaredSilence> = DeclaredSilence::all(&state);
    all.sort_by_key(|silence| match silence.phase(now) {
        Phase::Expired => (Phase::Expired, u64::MAX - silence.ends.0),
        phase => (phase, silence.ends.0),
    });
    let name = |node: &NodeId| {
        state.members.get(node).map_or_else(|| node.to_string(), |member| member.name.clone())
    };
    let items: Vec<SilenceState> = all
        .into_iter()
        .map(|silence| {
            let missing = missing(&silence, &remote, now).iter().map(name).collect();
            let hides = n_hidden.get(&silence.name).copied().unwrap_or(0);
            observed(silence, &remote, missing, hides, now)
        })
        .collect();
    let active = items.iter().filter(|item| item.state == Phase::Active.as_str()).count();
    Ok(axum::Json(Silences { items, active }))
}

/// By the name of the silence.
fn count_hidden(suppression: &Suppression<'_>, alerts: &[KnownAlert]) -> BTreeMap<String, usize> {
    let mut counts = BTreeMap::new();
    let silenced = alerts.iter().filter(|it| it.state == AlertState::Silenced);
    for silence in silenced.flat_map(|it| suppression.silences(&it.labels)) {
        *counts.entry(silence.name.clone()).or_default() += 1;
    }
    counts
}

pub(super) type SilencesByNode = BTreeMap<NodeId, Vec<RemoteSilence>>;

/// The silences of every Alertmanager that responds.
pub async fn fetch_all(deps: &Deps) -> SilencesByNode {
    let requests =
        replica::candidates(&deps.replicas(), "alertmanager").into_iter().map(|node| async move {
            let call = deps.cluster.forward(node, "alertmanager", replica::get(PATH));
            let response = tokio::time::timeout(TIMEOUT, call).await.ok()?.ok()?;
            if !response.status().is_success() {
                return None;
            }
            let remote = serde_json::from_slice(response.body())
                .inspect_err(|error| tracing::warn!(%node, %error, "silences could not be read"))
                .ok()?;
            Some((node, remote))
        });
    futures_util::future::join_all(requests).await.into_iter().flatten().collect()
}

/// The nodes whose Alertmanager responded and does not have this silence.
pub(super) fn missing(
    silence: &DeclaredSilence,
    remote: &SilencesByNode,
    now: UnixMs,
) -> Vec<NodeId> {
    if silence.phase(now) == Phase::Expired {
        return Vec::new();
    }
    let has = |remote: &&RemoteSilence| {
        remote.is_alive()
            && remote.object() == Some(silence.name.as_str())
            && remote.matches(silence, now)
    };
    let without = remote.iter().filter(|(_, all)| !all.iter().any(|remote| has(&remote)));
    without.map(|(node, _)| *node).collect()
}

fn observed(
    silence: DeclaredSilence,
    remote: &SilencesByNode,
    missing_on: Vec<String>,
    hides: usize,
    now: UnixMs,
) -> SilenceState {
    let phase = silence.phase(now);
    let error = if phase == Phase::Expired {
        None
    } else if remote.is_empty() {
        Some("no Alertmanager is responding".to_owned())
    } else if missing_on.len() == remote.len() {
        Some("no Alertmanager has it yet".to_owned())
    } else {
        None
    };
    SilenceState {
        state: phase.as_str().to_owned(),
        hides,
        name: silence.name,
        matchers: silence.matchers,
        starts_at: silence.starts.to_string(),
        ends_at: silence.ends.to_string(),
        comment: silence.comment,
        by: silence.by,
        missing_on,
        error,
    }
}

/// End a silence now. The object stays, as a record of what was silenced.
#[utoipa::path(post, path = "/api/v1/silences/{name}/expire", tag = "silences",
    params(("name" = String, Path, description = "Name of the silence")),
    responses((status = 204, description = "Ended")))]
async fn expire_silence(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(name): Path<String>,
    request: Request,
) -> Result<StatusCode, Problem> {
    let (parts, _) = request.into_parts();
    let author = Author::of(identity, &parts)?;
    expire(&deps, &author, &name).await
}

/// Sets the silence's end to now, unless it has already ended.
pub async fn expire(deps: &Deps, author: &Author, name: &str) -> Result<StatusCode, Problem> {
    let name = watchkeep_web::extract::parse_name(Kind::Silence, name)?;
    let state = deps.state();
    let object = state
        .get(Kind::Silence, name.as_str())
        .ok_or_else(|| Problem::missing(format!("silence {name}")))?;
    let mut silence: spec::Silence =
        object.try_spec().cloned().map_err(|error| Problem::internal(error.to_string()))?;
    let end = now();
    let ended = UnixMs::parse(&silence.ends_at).is_ok_and(|ends| ends <= end);
    if ended {
        return Ok(StatusCode::NO_CONTENT);
    }
    if UnixMs::parse(&silence.starts_at).is_ok_and(|starts| starts >= end) {
        // It never began.
        silence.starts_at = UnixMs(end.0.saturating_sub(1)).to_string();
    }
    silence.ends_at = end.to_string();
    let declared = Declared {
        kind: Kind::Silence,
        name,
        labels: object.labels.clone(),
        spec: serde_json::to_value(silence)
            .map_err(|error| Problem::internal(error.to_string()))?,
    };
    let put = Put { expect: Expect::Revision(object.revision), ..Put::new(declared) };
    let request = watchkeep_admission::Request { puts: vec![put], ..author.request("ended") };
    change::submit(deps, author, request).await?;
    Ok(StatusCode::NO_CONTENT)
}
