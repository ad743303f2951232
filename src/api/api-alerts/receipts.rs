//! `/api/v1/receipts` and `POST /api/v1/notify/RECEIVER`: the two ends of the alert path.

use crate::alerts::monitor::Monitors;
use axum::{
    extract::Request,
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse as _, Response},
};
use futures_util::{StreamExt as _, TryStreamExt as _};
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Policy};
use watchkeep_channel::{cause::Cause, message::Item, outcome::Class};
use watchkeep_model::{label::Labels, spec::RoleName};
use watchkeep_notify::{
    Inbound,
    receipt::{
        Filter, Named, {self},
    },
    record::{
        delivery::{Attempt, DeliveryId},
        episode::read_episode,
        person::{InPerson, NotNotified},
    },
};
use watchkeep_scope::Projects;
use watchkeep_web::{
    deps::{Deps, off_runtime},
    error::Problem,
    extract::{Path, Query, ScopedDeps},
    list::{self, Scope},
    open::Open,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::notifier;

/// Each title takes a read of the store, and a receipt can have hundreds of alerts.
const MAX_TITLES: usize = 10;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Within(RoleName::Viewer), routes!(receipts))
        .add(Policy::Program(RoleName::Operator), routes!(accept))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ReceiptsQuery {
    /// Only of this alert.
    fingerprint: Option<String>,
    /// Only of this receiver.
    receiver: Option<String>,
    /// Only over this channel.
    channel: Option<String>,
    /// `pending`, `delivered`, `accepted`, `failed` or `merged`.
    state: Option<String>,
    /// Only of alerts of this department.
    department: Option<String>,
    /// Only of alerts of this project.
    project: Option<String>,
    /// Only of alerts of projects of this owner.
    owner: Option<String>,
    /// Only of alerts of this environment.
    environment: Option<String>,
    /// `next` of the previous page: only older ones.
    before: Option<String>,
    /// The same as `before`.
    cursor: Option<String>,
    /// Items per page, 1 to 1000.
    limit: Option<String>,
}

impl ReceiptsQuery {
    /// The filter, and the position at which the page starts.
    fn read(&self) -> Result<(Filter, Option<DeliveryId>), Problem> {
        let before = self.before.as_ref().or(self.cursor.as_ref());
        let scope = Scope {
            department: self.department.clone(),
            project: self.project.clone(),
            owner: self.owner.clone(),
            environment: self.environment.clone(),
        };
        let filter = Filter {
            fingerprint: parsed("fingerprint", &self.fingerprint, |text| text.parse().ok())?,
            receiver: self.receiver.clone(),
            channel: self.channel.clone(),
            state: parsed("state", &self.state, receipt::State::parse)?,
            labels: scope.labels(),
            ..Filter::default()
        };
        Ok((filter, parsed("before", &before.cloned(), |text| text.parse().ok())?))
    }
}

fn parsed<T>(
    name: &str,
    text: &Option<String>,
    read: impl Fn(&str) -> Option<T>,
) -> Result<Option<T>, Problem> {
    let Some(text) = text.as_deref().filter(|text| !text.is_empty()) else { return Ok(None) };
    let bad = || Problem::bad_query(format!("`{name}` is none that a receipt has"));
    read(text).map(Some).ok_or_else(bad)
}

/// A page of receipts.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Receipts {
    /// Newest first.
    pub items: Vec<Receipt>,
    /// Give it as `before` for the next page.
    pub next: Option<String>,
}

/// The outcome of one notification, over one channel to one recipient.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Receipt {
    /// Also in the header `webhook-id`, after `msg_`, and in a mail's Message-ID.
    pub id: String,
    /// When it was queued.
    pub at: String,
    /// When it ended; none while pending.
    pub ended: Option<String>,
    /// The name of a receiver, `rotation/NAME` for the contact on call, or `contact/NAME` for the owner of the alert's
    /// subject; empty for the test of a single channel.
    pub receiver: String,
    /// Name of the channel; empty when the receiver has no channel.
    pub channel: String,
    /// Type of the channel.
    #[serde(rename = "type")]
    pub kind: String,
    /// The recipient; empty for channels that have none. Confined clients get the name of `person` instead.
    pub to: String,
    /// `firing`, `repeat` or `resolved`.
    pub about: String,
    /// `pending`, `delivered`, `accepted` (the other side queued it), `failed` or `merged`.
    #[schema(value_type = String)]
    pub state: Open<receipt::State>,
    /// Further explanation of `state`.
    pub reason: String,
    /// The receipt of the message that this one was merged into.
    pub merged_into: Option<String>,
    /// The latest attempts, oldest first.
    pub attempts: Vec<ReceiptAttempt>,
    /// The number of all attempts.
    pub n_attempts: u32,
    /// The alerts in the message, up to a limit.
    pub alerts: Vec<ReceiptAlert>,
    /// The number of alerts that are not listed here.
    pub more: u64,
    /// It was a test message.
    pub test: bool,
    /// Delivered by a node without quorum.
    pub local: bool,
    /// The contact, if the channel reaches a person directly.
    pub person: Option<ReceiptPerson>,
}

/// A contact who is notified directly.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ReceiptPerson {
    /// Name of the contact.
    pub contact: String,
    /// Name of the rotation that has them on call; empty = a channel names them.
    pub rotation: String,
    /// End of the quiet hours for which it waits, or has waited, RFC 3339.
    pub quiet_until: Option<String>,
    /// Other members of the rotation, who were not notified.
    pub not_told: Vec<ReceiptNotTold>,
}

/// A contact who was not notified.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ReceiptNotTold {
    /// Name of the contact.
    pub contact: String,
    /// `not_on_call`, `away`, or `unreachable`: they were on call, but none of their channels worked.
    pub why: String,
}

/// One attempt.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ReceiptAttempt {
    /// From 1.
    pub n: u32,
    /// When it began.
    pub at: String,
    /// Milliseconds.
    pub took_ms: u64,
    /// `delivered`, `accepted`, `retry`, `limited`, `rejected`, `unknown`, or `sending`.
    #[schema(value_type = String)]
    pub outcome: Open<Class>,
    /// The service's response, as text.
    pub answer: String,
    /// The class of a failure: `gone`, `credentials`, `keyword`, `too_many`, … Empty if it has none.
    #[serde(default)]
    pub cause: String,
    /// The service's own code and text within `answer`.
    #[serde(default)]
    pub said: String,
    /// Id of the node that sent.
    pub node: String,
}

/// An alert as a receipt names it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct ReceiptAlert {
    /// Alertmanager's fingerprint.
    pub fingerprint: String,
    /// The label `alertname`.
    pub name: String,
    /// What was wrong, such as `Checkout is down`; only for rules of packs and of Watchkeep itself, and for the first ten
    /// alerts of a receipt in `/api/v1/receipts`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// `firing` or `resolved`.
    pub status: String,
    /// The label `project`; may be empty.
    pub project: String,
    /// The label `severity`; may be empty.
    pub severity: String,
    /// Name, severity, instance and dimensions.
    pub labels: Labels,
}

impl Receipt {
    /// The receipt as a client with these projects sees it. Alerts of other projects are not even counted.
    pub fn confined(receipt: &receipt::Receipt, visible: &Projects) -> Self {
        let alerts = receipt.alerts.iter().filter(|alert| visible.holds_labels(&alert.labels));
        Self {
            id: receipt.id.to_string(),
            at: receipt.created.to_string(),
            ended: receipt.ended.map(|at| at.to_string()),
            receiver: receipt.receiver.clone(),
            channel: receipt.channel.clone(),
            kind: receipt.kind.clone(),
            to: receipt.to.clone(),
            about: variant_name(&receipt.about),
            state: receipt.state.into(),
            reason: receipt.reason.clone(),
            merged_into: receipt.merged_into.map(|id| id.to_string()),
            attempts: receipt.attempts.iter().map(ReceiptAttempt::from).collect(),
            n_attempts: receipt.n_attempts,
            alerts: alerts.map(ReceiptAlert::from).collect(),
            more: if visible.is_all() { receipt.more } else { 0 },
            test: receipt.test,
            local: receipt.local,
            person: receipt.person.as_deref().map(ReceiptPerson::from),
        }
    }
}

impl From<&InPerson> for ReceiptPerson {
    fn from(person: &InPerson) -> Self {
        let not_notified = |it: &NotNotified| ReceiptNotTold {
            contact: it.contact.clone(),
            why: it.why.as_str().to_owned(),
        };
        Self {
            contact: person.contact.clone(),
            rotation: person.rotation.clone(),
            quiet_until: person.quiet_until.map(|at| at.to_string()),
            not_told: person.not_told.iter().map(not_notified).collect(),
        }
    }
}

impl From<&Attempt> for ReceiptAttempt {
    fn from(attempt: &Attempt) -> Self {
        let outcome = attempt.outcome.as_ref();
        Self {
            n: attempt.n,
            at: attempt.at.to_string(),
            took_ms: outcome.map_or(0, |outcome| outcome.took_ms),
            outcome: outcome.map_or_else(|| Open::named("sending"), |it| it.class.into()),
            answer: outcome.map_or_else(String::new, |outcome| outcome.reason.clone()),
            cause: outcome.and_then(|it| it.cause).map_or_else(String::new, Cause::as_text),
            said: outcome.map_or_else(String::new, |outcome| outcome.detail.clone()),
            node: attempt.node.to_string(),
        }
    }
}

impl From<&Named> for ReceiptAlert {
    fn from(alert: &Named) -> Self {
        let label = |name: &str| alert.labels.get(name).cloned().unwrap_or_default();
        Self {
            fingerprint: alert.fingerprint.to_string(),
            name: label("alertname"),
            title: None,
            status: variant_name(&alert.status),
            project: label("project"),
            severity: label("severity"),
            labels: alert.labels.clone(),
        }
    }
}

/// The serialised name of a unit variant.
fn variant_name(value: &impl Serialize) -> String {
    let value = serde_json::to_value(value).unwrap_or_default();
    value.as_str().unwrap_or_default().to_owned()
}

/// What became of notifications, newest first.
#[utoipa::path(get, path = "/api/v1/receipts", tag = "alerts", params(ReceiptsQuery),
    responses((status = 200, description = "Receipts", body = Receipts)))]
async fn receipts(
    ScopedDeps(deps): ScopedDeps,
    headers: HeaderMap,
    Query(query): Query<ReceiptsQuery>,
) -> Result<axum::Json<Receipts>, Problem> {
    let (_, limit) = list::window(query.limit.as_deref(), None)?;
    let (mut filter, before) = query.read()?;
    filter.projects = deps.visible.names();
    let page = notifier::of(&deps).receipts(&filter, before, limit)?;
    let monitors = Monitors::current(&deps, &headers).await?;
    let next = page.next;
    let items = move || {
        let masked = page.receipts.into_iter().map(|it| it.masked(&deps.visible));
        masked.map(|it| with_titles(&it, &deps, &monitors)).collect::<Vec<_>>()
    };
    Ok(axum::Json(Receipts {
        items: off_runtime(items).await?,
        next: next.map(|id| id.to_string()),
    }))
}

fn with_titles(stored: &receipt::Receipt, deps: &Deps, monitors: &Monitors) -> Receipt {
    let mut receipt = Receipt::confined(stored, &deps.visible);
    let visible = stored.alerts.iter().filter(|it| deps.visible.holds_labels(&it.labels));
    for (alert, named) in receipt.alerts.iter_mut().zip(visible).take(MAX_TITLES) {
        let item = Item { fingerprint: named.fingerprint, episode: named.episode };
        let episode = read_episode(&deps.store, item).ok().flatten();
        alert.title = monitors.past_title(&named.labels, episode.as_ref());
    }
    receipt
}

/// Alertmanager's webhook (version 4) for a receiver, at most 64 MiB, also with `Content-Encoding: gzip`. Never
/// responds with 429.
#[utoipa::path(post, path = "/api/v1/notify/{receiver}", tag = "alerts",
    params(("receiver" = String, Path, description = "Name of the receiver")),
    request_body(content = serde_json::Value, content_type = "application/json"),
    responses((status = 200, description = "Kept durably", body = String, content_type = "text/plain")))]
async fn accept(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(receiver): Path<String>,
    request: Request,
) -> Result<Response, Problem> {
    let (parts, body) = request.into_parts();
    let encoding = parts.headers.get(header::CONTENT_ENCODING);
    let inbound = Inbound {
        receiver,
        sender: identity.actor,
        encoding: encoding.map(|text| String::from_utf8_lossy(text.as_bytes()).into_owned()),
        body: body.into_data_stream().map_err(Into::into).boxed(),
    };
    let response = notifier::of(&deps).accept(inbound).await;
    match StatusCode::from_u16(response.status) {
        Ok(status) if status.is_success() => Ok((status, response.text).into_response()),
        Ok(StatusCode::BAD_REQUEST) => {
            Err(Problem::new(StatusCode::BAD_REQUEST, "WK-2040", response.text))
        }
        Ok(status @ StatusCode::PAYLOAD_TOO_LARGE) => {
            Err(Problem::new(status, "WK-2004", response.text))
        }
        Ok(status @ StatusCode::UNSUPPORTED_MEDIA_TYPE) => {
            Err(Problem::new(status, "WK-2003", response.text))
        }
        Ok(StatusCode::NOT_FOUND) => Err(Problem::missing(response.text)),
        _ => {
            let status = StatusCode::SERVICE_UNAVAILABLE;
            Err(Problem::new(status, "WK-2030", response.text).retry(2))
        }
    }
}
