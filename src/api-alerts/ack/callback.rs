//! `/callback/CHANNEL`: taking an alert where its message stands, by a button in the chat or a key during a call. The
//! service says so to this address, signed in its own way (`notify::channel::callback`), and also whom a message did
//! not reach.

use super::{
    LinkedAlert, NoAlert, failed, look, look_at,
    words::{theirs, words},
};
use axum::{
    Extension,
    http::{HeaderMap, StatusCode, Uri, header},
    response::{IntoResponse as _, Response},
};
use bytes::Bytes;
use std::{sync::Arc, time::Duration};
use watchkeep_access::{Origin, Policy, audit::cut};
use watchkeep_base::clock::now;
use watchkeep_base::redact::Secret;
use watchkeep_channel::callback::{
    self, Acknowledgement, AlertRef, CallbackError, CallbackEvent, CallbackRequest,
    CallbackResponse, send_response,
};
use watchkeep_model::{Kind, audit::Verb, cluster::DeclaredState, language::Language, spec};
use watchkeep_notify::{
    content::link::portal,
    receipt::Filter,
    record::handling::{Act, ActionRequest, Person, began, holder},
    sending::requeue::put_back,
};
use watchkeep_store::WriteError;
use watchkeep_web::{
    deps::Deps,
    error::Problem,
    extract::{Path, Raw, ScopedDeps},
    router::GuardedRouter,
    routes,
};

/// A service may speak of a message before its receipt is written here: it is looked for so often.
const LOOKS: u32 = 8;
const BETWEEN: Duration = Duration::from_millis(500);

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Link, routes!(call_back, check_callback))
}

/// Where chats and telephone services say that somebody acknowledges an alert there.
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
    let (channel, secret) = listening(&deps, &state, &name)?;
    let query = uri.query().map_or_else(String::new, |query| format!("?{query}"));
    let portal = portal(&state, deps.node).unwrap_or_default();
    let url = format!("{portal}/callback/{name}{query}");
    let call = CallbackRequest { url: &url, headers: &headers, body: &body, now: now() };
    let taken = match callback::parse_callback(&channel, secret.expose(), &call).map_err(unheard)? {
        CallbackEvent::Other => return Ok(StatusCode::OK.into_response()),
        CallbackEvent::RespondOnly(answer) => return Ok(answered(answer)),
        CallbackEvent::Undelivered { tracking_id: number, reason: why, response: answer } => {
            lose(&deps, &name, &number, &why).await?;
            return Ok(answered(answer));
        }
        CallbackEvent::Acknowledged(taken) => taken,
    };
    let came = take(&deps, &origin, &name, &channel, &taken).await;
    let (answer, later) = taken.reply.respond(&said(came, callback::language(&channel)));
    if let Some((url, body)) = later
        && !send_response(&state, &deps.lookup, &url, body).await
    {
        tracing::info!(channel = name, "whoever acknowledged an alert could not be answered");
    }
    Ok(answered(answer))
}

/// Where WeCom asks whether this is the right address.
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

/// A channel that is called back, and by what it knows its service.
fn listening(
    deps: &Deps,
    state: &DeclaredState,
    name: &str,
) -> Result<(spec::Channel, Secret<String>), Problem> {
    let missing = || Problem::missing("channel of this name that accepts calls");
    let declared = state.get(Kind::Channel, name).ok_or_else(missing)?;
    let channel: spec::Channel = declared.spec_as().map_err(|_| missing())?;
    let secret = callback::secret(&channel).ok_or_else(missing)?;
    let value = (deps.secret_value)(secret).map_err(|why| {
        tracing::warn!(channel = name, why, "a service that calls back cannot be known");
        missing()
    })?;
    Ok((channel, value))
}

fn unheard(why: CallbackError) -> Problem {
    match why {
        CallbackError::BadSignature => Problem::sign_in(why.to_string()),
        _ => Problem::malformed(why.to_string()),
    }
}

fn answered(CallbackResponse { kind, body }: CallbackResponse) -> Response {
    ([(header::CONTENT_TYPE, kind)], body).into_response()
}

/// Has another way follow for a message that nobody got.
async fn lose(deps: &Deps, channel: &str, number: &str, why: &str) -> Result<(), Problem> {
    for _ in 0..LOOKS {
        if let Some((conditions, changes)) = put_back(&deps.store, channel, number, why)? {
            match deps.write("notify", "a message did not arrive", conditions, changes).await {
                Ok(_) => return Ok(()),
                Err(WriteError::Precondition(_)) => {}
                Err(error) => return Err(error.into()),
            }
        }
        tokio::time::sleep(BETWEEN).await;
    }
    tracing::warn!(channel, number, why, "a message did not arrive that is not known");
    Ok(())
}

/// Who has the alert now, and whether that is whoever has asked.
async fn take(
    deps: &Deps,
    origin: &Origin,
    name: &str,
    channel: &spec::Channel,
    taken: &Acknowledgement,
) -> Result<(Person, bool), NoAlert> {
    let LinkedAlert { episode, told, .. } = match &taken.alert {
        AlertRef::Ticket(text) => look(deps, text)?,
        // Whoever may speak for a service speaks for what that was told, and for nothing else.
        AlertRef::Item(item) => {
            let filter = Filter {
                fingerprint: Some(item.fingerprint),
                channel: Some(name.to_owned()),
                ..Filter::default()
            };
            let page = deps.notify.receipts(&filter, None, 1).map_err(failed)?;
            look_at(deps, *item, page.receipts.first().ok_or(NoAlert::Unknown)?)?
        }
    };
    let by = taken.by.as_ref().map_or(told, |(id, called)| {
        let (id, called) = (cut(id), cut(called));
        let called = if called.is_empty() { id.clone() } else { called };
        Person { id: format!("{}/{id}", channel.kind().as_str()), name: called }
    });
    let wish = ActionRequest::Take { over: false };
    let act = Act { by: by.clone(), at: now(), wish, text: String::new() };
    let mut note = origin.note(&by.id, Verb::AlertAcknowledge);
    note.via = Some("chat".to_owned());
    let (fingerprint, began) = (episode.alert.fingerprint, began(&episode.span));
    let has = match watchkeep_web::alert_action::put(deps, fingerprint, began, &act, note).await {
        Ok(has) => has,
        // Somebody was faster.
        Err(problem) if problem.code == "WK-5001" => {
            holder(&deps.store, fingerprint, began).map_err(|error| failed(error.to_string()))?
        }
        Err(problem) => {
            let cause = problem.log.as_deref().unwrap_or(&problem.detail);
            tracing::warn!(%fingerprint, code = problem.code, cause, "alert not taken in a chat");
            return Err(NoAlert::NotNow);
        }
    };
    let has = has.ok_or(NoAlert::NotNow)?.person;
    let is_theirs = has.id == by.id;
    Ok((has, is_theirs))
}

/// For whoever has pressed the button.
fn said(came: Result<(Person, bool), NoAlert>, language: Language) -> String {
    let words = words(language);
    match came {
        Ok((_, true)) => words.yours.to_owned(),
        Ok((person, false)) => theirs(language, &person.name),
        Err(NoAlert::Over) => words.over.to_owned(),
        Err(NoAlert::Unknown) => words.unknown.to_owned(),
        Err(NoAlert::NotNow) => format!("{} {}", words.not_now, words.not_now_more),
    }
}
