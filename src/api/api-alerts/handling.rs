//! `POST /api/v1/alerts/FINGERPRINT/…`: acknowledge, assign, comment on and release an alert. Whoever may silence an
//! alert may do these.

use super::alerts;
use axum::{extract::State, http::StatusCode};
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use watchkeep_access::{
    Identity, Policy,
    policy::{self, Ownership},
};
use watchkeep_base::clock::now;
use watchkeep_health::alert::{AlertState, KnownAlert};
use watchkeep_model::{Kind, audit::Verb, fingerprint::Fingerprint, label::Labels, spec};
use watchkeep_notify::record::handling::{
    self, Act, ActionRecord, ActionRequest, Holder, Person, TEXT_MAX,
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_web::{
    AppState,
    deps::Deps,
    error::Problem,
    extract::{Json, Path, ScopedDeps},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::alert_action::{contact, person, put, started};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    let may_silence = Policy::Write(Kind::Silence);
    router
        .add(may_silence, routes!(acknowledge_alert))
        .add(may_silence, routes!(assign_alert))
        .add(may_silence, routes!(comment_alert))
        .add(may_silence, routes!(release_alert))
}

/// Who has acknowledged an alert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Acknowledged {
    /// An account, `token/NAME`, `contact/NAME`, `channel/NAME`, or the address that was notified.
    pub by: String,
    /// The display name.
    pub name: String,
    /// Since when, RFC 3339.
    pub since: String,
}

impl From<Holder> for Acknowledged {
    fn from(Holder { person, since }: Holder) -> Self {
        Self { by: person.id, name: person.name, since: since.to_string() }
    }
}

/// Who holds the alert after the action.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct AlertHolder {
    /// None = nobody.
    pub acknowledged: Option<Acknowledged>,
}

/// Acknowledges an alert.
#[derive(Debug, Default, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct AcknowledgeAlert {
    /// Take it over if somebody else has acknowledged it; otherwise that is a conflict.
    take_over: bool,
    /// At most 2,000 characters.
    comment: String,
}

/// Assigns an alert to somebody.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AssignAlert {
    /// Name of an account or a contact.
    to: String,
    /// At most 2,000 characters.
    #[serde(default)]
    comment: String,
}

/// Comments on an alert.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct CommentAlert {
    /// 1 to 2,000 characters.
    text: String,
}

/// Withdraws the acknowledgement of an alert.
#[derive(Debug, Default, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct ReleaseAlert {
    /// At most 2,000 characters.
    comment: String,
}

/// Acknowledge an alert. Its notifications are not repeated while you hold it; its resolution is notified as usual.
#[utoipa::path(post, path = "/api/v1/alerts/{fingerprint}/acknowledge", tag = "alerts",
    params(("fingerprint" = String, Path, description = "Alertmanager's fingerprint")),
    request_body = AcknowledgeAlert,
    responses((status = 200, description = "You are handling it", body = AlertHolder)))]
async fn acknowledge_alert(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(fingerprint): Path<String>,
    Json(form): Json<AcknowledgeAlert>,
) -> Result<axum::Json<AlertHolder>, Problem> {
    let request = ActionRequest::Take { over: form.take_over };
    act(&state, deps, &identity, &fingerprint, request, form.comment).await
}

/// Assign an alert to an account or a contact, even if somebody else holds it.
#[utoipa::path(post, path = "/api/v1/alerts/{fingerprint}/assign", tag = "alerts",
    params(("fingerprint" = String, Path, description = "Alertmanager's fingerprint")),
    request_body = AssignAlert,
    responses((status = 200, description = "Assigned", body = AlertHolder)))]
async fn assign_alert(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(fingerprint): Path<String>,
    Json(form): Json<AssignAlert>,
) -> Result<axum::Json<AlertHolder>, Problem> {
    let request = ActionRequest::Give(assignee(&deps, &identity, &form.to)?);
    act(&state, deps, &identity, &fingerprint, request, form.comment).await
}

/// Comment on an alert, which may also be resolved.
#[utoipa::path(post, path = "/api/v1/alerts/{fingerprint}/comment", tag = "alerts",
    params(("fingerprint" = String, Path, description = "Alertmanager's fingerprint")),
    request_body = CommentAlert,
    responses((status = 200, description = "Comment added", body = AlertHolder)))]
async fn comment_alert(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(fingerprint): Path<String>,
    Json(form): Json<CommentAlert>,
) -> Result<axum::Json<AlertHolder>, Problem> {
    if form.text.trim().is_empty() {
        let item = ProblemItem::new("text", "WK-1005", "a comment needs a text");
        return Err(Problem::invalid(vec![item]));
    }
    act(&state, deps, &identity, &fingerprint, ActionRequest::Comment, form.text).await
}

/// Release an alert: nobody holds it, and its notifications are repeated again.
#[utoipa::path(post, path = "/api/v1/alerts/{fingerprint}/release", tag = "alerts",
    params(("fingerprint" = String, Path, description = "Alertmanager's fingerprint")),
    request_body = ReleaseAlert,
    responses((status = 200, description = "Nobody is handling it", body = AlertHolder)))]
async fn release_alert(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(fingerprint): Path<String>,
    Json(form): Json<ReleaseAlert>,
) -> Result<axum::Json<AlertHolder>, Problem> {
    act(&state, deps, &identity, &fingerprint, ActionRequest::Release, form.comment).await
}

async fn act(
    state: &AppState,
    deps: Deps,
    identity: &Identity,
    fingerprint: &str,
    request: ActionRequest,
    text: String,
) -> Result<axum::Json<AlertHolder>, Problem> {
    if text.chars().count() > TEXT_MAX {
        let message = format!("a comment may have at most {TEXT_MAX} characters");
        return Err(Problem::invalid(vec![ProblemItem::new("comment", "WK-1005", message)]));
    }
    let wanted = alerts::parse(fingerprint)?;
    // An alert that the client may see but not acknowledge gives 403, not 404.
    let deps = deps.confined(identity.access.visible());
    let alert = alerts::find(state, &deps, wanted).await?.alert;
    if !may_acknowledge(identity, &alert.labels) {
        let detail = "acknowledging an alert needs the permission to silence it";
        return Err(Problem::forbidden(detail));
    }
    let is_over = matches!(alert.state, AlertState::Resolved | AlertState::Inactive);
    if is_over && request != ActionRequest::Comment {
        let detail = format!("{} is no longer firing", alert.name);
        return Err(Problem::new(StatusCode::CONFLICT, "WK-5002", detail));
    }
    let by = person(&deps.unconfined_state(), &identity.actor);
    let act = Act { by, at: now(), request, text };
    let note = identity.note(verb(&act.request));
    let holder = put(&deps, wanted, started(&alert), &act, note).await?;
    Ok(axum::Json(AlertHolder { acknowledged: holder.map(Acknowledged::from) }))
}

const fn verb(request: &ActionRequest) -> Verb {
    match request {
        ActionRequest::Take { .. } => Verb::AlertAcknowledge,
        ActionRequest::Give(_) => Verb::AlertAssign,
        ActionRequest::Comment => Verb::AlertComment,
        ActionRequest::Release => Verb::AlertRelease,
    }
}

/// Whether the client may silence an alert with these labels, and so acknowledge it.
fn may_acknowledge(identity: &Identity, labels: &Labels) -> bool {
    let writable = |belonging| policy::writable(&identity.access, Kind::Silence, belonging);
    let is_owned = labels.get("project").is_some_and(|project| !project.is_empty());
    is_owned && writable(Ownership::Projects).holds_labels(labels)
        || writable(Ownership::Shared).is_all()
}

/// Resolves the name of an assignee. Of an account, only its existence is revealed.
fn assignee(deps: &Deps, identity: &Identity, name: &str) -> Result<Person, Problem> {
    let name = name.strip_prefix("contact/").unwrap_or(name);
    if deps.visibility(identity).state_for(Kind::Contact).get(Kind::Contact, name).is_some() {
        return Ok(contact(&deps.unconfined_state(), name));
    }
    if deps.unconfined_state().spec::<spec::User>(name).is_some_and(|account| !account.disabled) {
        return Ok(Person { id: name.to_owned(), name: name.to_owned() });
    }
    let message = format!("there is no contact or account `{name}`");
    Err(Problem::invalid(vec![ProblemItem::new("to", "WK-1010", message)]))
}

/// Who has acknowledged each of these alerts, by fingerprint.
pub fn assignees(
    deps: &Deps,
    alerts: &[&KnownAlert],
) -> Result<HashMap<String, Acknowledged>, Problem> {
    let firing = alerts.iter().filter_map(|alert| {
        let fingerprint: Fingerprint = alert.fingerprint.parse().ok()?;
        Some((fingerprint, started(alert)))
    });
    let holders = handling::holders(&deps.store, firing)?.into_iter();
    Ok(holders.map(|(fingerprint, holder)| (fingerprint.to_string(), holder.into())).collect())
}

/// Who holds an alert, and the actions taken on it.
pub(super) fn of(
    deps: &Deps,
    fingerprint: Fingerprint,
    alert: &KnownAlert,
) -> Result<(Option<Acknowledged>, Vec<ActionRecord>), Problem> {
    let holder = handling::holder(&deps.store, fingerprint, started(alert))?;
    let done = handling::read(&deps.store, fingerprint)?.map(|(_, handling)| handling.done);
    Ok((holder.map(Acknowledged::from), done.unwrap_or_default()))
}
