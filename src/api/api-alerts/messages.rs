//! `POST /api/v1/messages`: a program sends a message to a receiver. It needs the same rights as a test message.
//! `/preview` renders a receiver's template for an alert.

use axum::http::{HeaderMap, StatusCode, Uri};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_access::{Identity, Policy};
use watchkeep_admission::authorize::may_touch;
use watchkeep_model::{
    Kind, UnixMs,
    resource::Key,
    wall_clock,
    wording::{self, TemplateAlert},
};
use watchkeep_notify::{
    content::link::zone,
    sending::push::{Push, PushError},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_web::{
    change,
    error::Problem,
    extract::{Json, ScopedDeps, parse_name},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::notifier;

/// In characters.
const TITLE_MAX: usize = 200;
/// In characters.
const TEXT_MAX: usize = 10_000;
const LINKS_MAX: usize = 10;
/// In bytes.
const LINK_MAX: usize = 2_000;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    let may_write = Policy::Write(Kind::Receiver);
    router.add(may_write, routes!(push_message)).add(may_write, routes!(preview_message))
}

/// A message for a receiver.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewMessage {
    /// Name of the receiver.
    receiver: String,
    /// One line, at most 200 characters.
    title: String,
    /// At most 10,000 characters.
    #[serde(default)]
    text: String,
    /// `critical`, `warning` or `info`, which is the default.
    #[serde(default)]
    severity: MessageSeverity,
    /// At most 10.
    #[serde(default)]
    links: Vec<MessageLink>,
}

#[derive(Debug, Clone, Copy, Default, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum MessageSeverity {
    Critical,
    Warning,
    #[default]
    Info,
}

/// A link in a message.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MessageLink {
    /// `https://…` or `http://…`
    url: String,
    /// The link's text.
    #[serde(default)]
    title: String,
}

/// A queued message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct PushedMessage {
    /// `GET /api/v1/receipts?fingerprint=ID` shows its delivery.
    pub id: String,
    /// It was already accepted with the same idempotency key, and is not sent again.
    pub repeated: bool,
}

/// Send a message to a receiver, over all of its channels.
///
/// It is queued durably. With `Idempotency-Key` the request can be repeated for a week, and the message is sent once.
#[utoipa::path(post, path = "/api/v1/messages", tag = "alerts", request_body = NewMessage,
    params(("Idempotency-Key" = Option<String>, Header, description = "The same for the same message")),
    responses((status = 202, description = "It is on its way", body = PushedMessage)))]
async fn push_message(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    headers: HeaderMap,
    Json(form): Json<NewMessage>,
) -> Result<(StatusCode, axum::Json<PushedMessage>), Problem> {
    let key = change::header_text(&headers, "idempotency-key")?.map(str::to_owned);
    let receiver = Key { kind: Kind::Receiver, name: parse_name(Kind::Receiver, &form.receiver)? };
    let visible = deps.visibility(&identity).state_for(Kind::Receiver);
    if visible.get(Kind::Receiver, receiver.name.as_str()).is_none() {
        return Err(Problem::missing(format!("receiver `{}`", form.receiver)));
    }
    may_touch(&deps.unconfined_state(), &receiver, &identity)?;
    let errors = check(&form);
    if !errors.is_empty() {
        return Err(Problem::invalid(errors));
    }
    let push = Push {
        receiver: form.receiver,
        title: form.title.trim().to_owned(),
        text: form.text,
        severity: match form.severity {
            MessageSeverity::Critical => "critical",
            MessageSeverity::Warning => "warning",
            MessageSeverity::Info => "info",
        },
        links: form.links.into_iter().map(|link| (link.title, link.url)).collect(),
        sender: identity.actor,
        key,
    };
    let pushed = notifier::of(&deps).push(push).await.map_err(refused)?;
    let response = PushedMessage { id: pushed.id.to_string(), repeated: pushed.repeated };
    Ok((StatusCode::ACCEPTED, axum::Json(response)))
}

/// A template that is not saved yet, and an alert to try it on.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct TemplateDraft {
    /// As in `spec.template` of a receiver.
    template: String,
    /// Defaults to a sample alert.
    #[serde(default)]
    alert: SampleAlert,
}

/// An alert, with its labels and annotations as `/api/v1/alerts` has them.
#[derive(Debug, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct SampleAlert {
    labels: BTreeMap<String, String>,
    annotations: BTreeMap<String, String>,
    /// Whether it is resolved.
    resolved: bool,
    /// RFC 3339.
    since: String,
}

impl Default for SampleAlert {
    fn default() -> Self {
        let own = |(name, text): (&str, &str)| (name.to_owned(), text.to_owned());
        let labels =
            [("alertname", "DiskFull"), ("severity", "critical"), ("instance", "db-1:9100")];
        Self {
            labels: labels.map(own).into(),
            annotations: [("summary", "The disk of db-1 is 95% full")].map(own).into(),
            resolved: false,
            since: "2026-01-31T08:15:00Z".to_owned(),
        }
    }
}

/// A template rendered for an alert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct TemplatePreview {
    /// The rendered text; empty if the default text would be sent.
    text: String,
    /// Why the template failed.
    error: Option<TemplateFault>,
}

/// Where and why a template fails.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct TemplateFault {
    /// From 1.
    line: usize,
    /// In English.
    message: String,
}

/// Fill in a receiver's template without saving it or sending anything.
#[utoipa::path(post, path = "/api/v1/messages/preview", tag = "alerts", request_body = TemplateDraft,
    responses((status = 200, description = "What it says, or why not", body = TemplatePreview)))]
async fn preview_message(
    ScopedDeps(deps): ScopedDeps,
    Json(draft): Json<TemplateDraft>,
) -> axum::Json<TemplatePreview> {
    let TemplateDraft { template, alert } = draft;
    let SampleAlert { labels, annotations, resolved, since } = alert;
    let status = if resolved { "resolved" } else { "firing" };
    // In the site's time zone, as in messages.
    let since = match UnixMs::parse(&since) {
        Ok(at) => wall_clock::rfc3339(at, zone(&deps.unconfined_state()).as_ref()),
        Err(_) => since,
    };
    let about = TemplateAlert { status, since: &since, labels: &labels, annotations: &annotations };
    let filled = wording::check(&template).and_then(|()| wording::fill(&template, about));
    axum::Json(match filled {
        Ok(text) => TemplatePreview { text, error: None },
        Err(fault) => {
            let error = TemplateFault { line: fault.line, message: fault.reason };
            TemplatePreview { text: String::new(), error: Some(error) }
        }
    })
}

fn check(form: &NewMessage) -> Vec<ProblemItem> {
    let mut errors = Vec::new();
    let mut add_error = |path: String, message: &str| {
        errors.push(ProblemItem::new(path, "WK-1005", message));
    };
    if form.title.trim().is_empty() || form.title.chars().count() > TITLE_MAX {
        add_error("title".into(), "must have 1 to 200 characters");
    }
    if form.text.chars().count() > TEXT_MAX {
        add_error("text".into(), "must have at most 10,000 characters");
    }
    if form.links.len() > LINKS_MAX {
        add_error("links".into(), "must be at most 10");
    }
    for (position, link) in form.links.iter().enumerate() {
        let uri = link.url.parse::<Uri>().ok().filter(|uri| uri.host().is_some());
        let is_web = uri.is_some_and(|uri| matches!(uri.scheme_str(), Some("https" | "http")));
        if !is_web || link.url.len() > LINK_MAX {
            add_error(
                format!("links/{position}/url"),
                "must be an address as https://wiki.example/page",
            );
        }
        if link.title.chars().count() > TITLE_MAX {
            add_error(format!("links/{position}/title"), "must have at most 200 characters");
        }
    }
    errors
}

pub(crate) fn refused(error: PushError) -> Problem {
    let detail = error.to_string();
    match error {
        PushError::Missing(name) => Problem::missing(format!("receiver `{name}`")),
        PushError::Nobody(_) => {
            Problem::invalid(vec![ProblemItem::new("receiver", "WK-1010", detail)])
        }
        PushError::Reused => Problem::new(StatusCode::CONFLICT, "WK-5003", detail),
        _ => Problem::new(StatusCode::SERVICE_UNAVAILABLE, "WK-2030", detail).retry(2),
    }
}
