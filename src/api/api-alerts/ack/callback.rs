//! `/callback/CHANNEL`: chat and telephone services call this when a user acknowledges an alert with a button or a
//! key, and when a message could not be delivered. Each service signs its calls in its own way (`channel::callback`).

use super::{LinkedAlert, NoAlert, linked_alert, read_error, resolve_link};
use axum::{
    Extension,
    http::{HeaderMap, StatusCode, Uri, header},
    response::{IntoResponse as _, Response},
};
use bytes::Bytes;
use std::{sync::Arc, time::Duration};
use watchkeep_access::{Origin, Policy, audit::sanitize};
use watchkeep_base::clock::now;
use watchkeep_base::redact::Secret;
use watchkeep_channel::Account;
use watchkeep_channel::callback::{
    self, Acknowledgement, AlertRef, CallbackError, CallbackEvent, CallbackRequest,
    CallbackResponse, send_response,
};
use watchkeep_model::{audit::Verb, cluster::DeclaredState, language::Language, spec};
use watchkeep_notify::{
    content::link::portal,
    receipt::Filter,
    record::handling::{Act, ActionRequest, Person, began, holder},
    sending::requeue::put_back,
};
use watchkeep_store::WriteError;
use watchkeep_text::t;
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, Raw, ScopedDeps},
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::notifier;

/// A service may report on a message before its receipt is written, so the receipt is looked up this often.
const MAX_LOOKUPS: u32 = 8;
const LOOKUP_INTERVAL: Duration = Duration::from_millis(500);

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Link, routes!(call_back, check_callback))
}

/// The callback with which chat and telephone services report that a user acknowledged an alert.
#[utoipa::path(post, path = "/callback/{channel}", tag = "alerts",
    params(("channel" = String, Path, description = "Name of the channel")),
    request_body(description = "As the service sends it", content(
        (String = "application/json"), (String = "application/x-www-form-urlencoded"))),
    responses((status = 200, description = "What the service wants to hear", content(
        (String = "application/json"), (String = "text/plain"), (String = "text/xml")))))]
async fn call_back(
    ScopedDeps(deps): ScopedDeps,
    Extension(origin): Extension<Arc<Origin>>,
    Path(name): Path<String>,
    uri: Uri,
    headers: HeaderMap,
    Raw(body): Raw,
) -> Result<Response, Problem> {
    let state = deps.unconfined_state();
    let (channel, secret) = callback_channel(&deps, &state, &name)?;
    let query = uri.query().map_or_else(String::new, |query| format!("?{query}"));
    let portal = portal(&state, deps.node).unwrap_or_default();
    let url = format!("{portal}/callback/{name}{query}");
    let call = CallbackRequest { url: &url, headers: &headers, body: &body, now: now() };
    let acknowledgement = match callback::parse_callback(&channel, secret.expose(), &call)
        .map_err(callback_problem)?
    {
        CallbackEvent::Other => return Ok(StatusCode::OK.into_response()),
        CallbackEvent::RespondOnly(response) => return Ok(callback_response(response)),
        CallbackEvent::Undelivered { tracking_id, reason, response } => {
            let channels = Account::channels(&state, &name, &deps.secret_value);
            requeue(&deps, &channels, &tracking_id, &reason).await?;
            return Ok(callback_response(response));
        }
        CallbackEvent::Acknowledged(acknowledgement) => acknowledgement,
    };
    let outcome = acknowledge(&deps, &origin, &name, &channel, &acknowledgement).await;
    let (response, later) =
        acknowledgement.reply.respond(&reply_text(outcome, callback::language(&channel)));
    if let Some((url, body)) = later
        && !send_response(&state, &deps.lookup, &url, body).await
    {
        tracing::info!(channel = name, "whoever acknowledged an alert could not be answered");
    }
    Ok(callback_response(response))
}

/// The request with which WeCom verifies the callback's address.
#[utoipa::path(get, path = "/callback/{channel}", tag = "alerts",
    params(("channel" = String, Path, description = "Name of the channel")),
    responses((status = 200, description = "What the service wants to hear", body = String,
        content_type = "text/plain")))]
async fn check_callback(
    deps: ScopedDeps,
    origin: Extension<Arc<Origin>>,
    name: Path<String>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    call_back(deps, origin, name, uri, headers, Raw(Bytes::new())).await
}

/// A channel that accepts callbacks, and the secret that verifies them.
fn callback_channel(
    deps: &Deps,
    state: &DeclaredState,
    name: &str,
) -> Result<(spec::Channel, Secret<String>), Problem> {
    let missing = || Problem::missing("channel of this name that accepts calls");
    let channel: spec::Channel = state.spec(name).cloned().ok_or_else(missing)?;
    let secret = callback::secret(&channel).ok_or_else(missing)?;
    let value = (deps.secret_value)(secret).map_err(|why| {
        tracing::warn!(channel = name, %why, "a service that calls back cannot be known");
        missing()
    })?;
    Ok((channel, value))
}

fn callback_problem(why: CallbackError) -> Problem {
    match why {
        CallbackError::BadSignature => Problem::sign_in(why.to_string()),
        _ => Problem::malformed(why.to_string()),
    }
}

fn callback_response(CallbackResponse { kind, body }: CallbackResponse) -> Response {
    ([(header::CONTENT_TYPE, kind)], body).into_response()
}

/// Requeues a message that was not delivered, so that the next destination is tried. A service has one callback address
/// for all `channels` of an account.
async fn requeue(deps: &Deps, channels: &[&str], number: &str, why: &str) -> Result<(), Problem> {
    for _ in 0..MAX_LOOKUPS {
        if let Some((conditions, changes)) = put_back(&deps.store, channels, number, why)? {
            match deps.write("notify", "a message did not arrive", conditions, changes).await {
                Ok(_) => return Ok(()),
                Err(WriteError::Precondition(_)) => {}
                Err(error) => return Err(error.into()),
            }
        }
        tokio::time::sleep(LOOKUP_INTERVAL).await;
    }
    tracing::warn!(?channels, number, why, "a message did not arrive that is not known");
    Ok(())
}

/// Acknowledges the alert. Returns who holds it now, and whether that is the user who pressed the button.
async fn acknowledge(
    deps: &Deps,
    origin: &Origin,
    name: &str,
    channel: &spec::Channel,
    acknowledgement: &Acknowledgement,
) -> Result<(Person, bool), NoAlert> {
    let LinkedAlert { episode, recipient, .. } = match &acknowledgement.alert {
        AlertRef::Ticket(text) => resolve_link(deps, text)?,
        // A service's signature is valid only for alerts that were sent over its channel.
        AlertRef::Item(item) => {
            let filter = Filter {
                fingerprint: Some(item.fingerprint),
                channel: Some(name.to_owned()),
                ..Filter::default()
            };
            let page = notifier::of(deps).receipts(&filter, None, 1).map_err(read_error)?;
            linked_alert(deps, *item, page.receipts.first().ok_or(NoAlert::Unknown)?)?
        }
    };
    let by = acknowledgement.by.as_ref().map_or(recipient, |(id, display_name)| {
        let id = sanitize(id);
        let display_name = sanitize(display_name);
        let display_name = if display_name.is_empty() { id.clone() } else { display_name };
        Person { id: format!("{}/{id}", channel.kind().as_str()), name: display_name }
    });
    let request = ActionRequest::Take { over: false };
    let act = Act { by: by.clone(), at: now(), request, text: String::new() };
    let mut note = origin.note(&by.id, Verb::AlertAcknowledge);
    note.via = Some("chat".to_owned());
    let fingerprint = episode.alert.fingerprint;
    let began = began(&episode.span);
    let held_by = match watchkeep_web_alerts::alert_action::put(
        deps,
        fingerprint,
        began,
        &act,
        note,
    )
    .await
    {
        Ok(held_by) => held_by,
        // Somebody else acknowledged it first.
        Err(problem) if problem.code == "WK-5001" => {
            holder(&deps.store, fingerprint, began).map_err(read_error)?
        }
        Err(problem) => {
            let cause = problem.log.as_deref().unwrap_or(&problem.detail);
            tracing::warn!(%fingerprint, code = problem.code, cause, "alert not taken in a chat");
            return Err(NoAlert::Unavailable);
        }
    };
    let held_by = held_by.ok_or(NoAlert::Unavailable)?.person;
    let is_caller = held_by.id == by.id;
    Ok((held_by, is_caller))
}

/// The reply to the user who pressed the button.
fn reply_text(outcome: Result<(Person, bool), NoAlert>, language: Language) -> String {
    match outcome {
        Ok((_, true)) => t!(language, ack.yours).to_owned(),
        Ok((person, false)) => t!(language, ack.held_by_other, name = person.name),
        Err(NoAlert::Resolved) => t!(language, ack.resolved).to_owned(),
        Err(NoAlert::Unknown) => t!(language, ack.invalid).to_owned(),
        Err(NoAlert::Unavailable) => {
            format!("{} {}", t!(language, ack.unavailable), t!(language, ack.unavailable_advice))
        }
    }
}
