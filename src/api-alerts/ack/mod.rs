//! `/ack`: the page behind the link in a message. Whoever was told takes the alert there, or silences it,
//! without signing in.
//!
//! Opening it changes nothing: chat programs open links to show what they lead to. Only the button
//! does. A link shows its own alert and no other, and nothing more once that is over. Its signature is
//! in the query, which no log, problem or audit record of ours names.

mod callback;
mod page;
mod silence;
mod words;

use axum::{
    Extension,
    extract::State,
    http::HeaderMap,
    response::{IntoResponse as _, Redirect, Response},
};
use page::{AlertView, NoAlert};
use serde::Deserialize;
use std::sync::Arc;
use watchkeep_access::{Origin, Policy};
use watchkeep_base::clock::now;
use watchkeep_channel::message::Item;
use watchkeep_model::{
    Kind, Resource, UnixMs, audit::Verb, cluster::DeclaredState, language::Language, spec,
};
use watchkeep_notify::{
    content::link::{PURPOSE, Signer},
    receipt::Receipt,
    record::{
        episode::Episode,
        handling::{Act, ActionRequest, Holder, Person, began, holder, is_open},
    },
};
use watchkeep_web::{
    AppState,
    deps::Deps,
    extract::{Query, ScopedDeps},
    language,
    router::GuardedRouter,
    routes,
};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    callback::routes(router.add(Policy::Link, routes!(ack_page, ack)))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default)]
pub(crate) struct AckQuery {
    /// What the message holds.
    t: String,
    /// Also from whoever has it.
    over: Option<String>,
    /// Silence it in place of taking it: for `1h`, `4h`, or until `tomorrow`.
    silence: Option<String>,
}

/// The alert of a link, and for whom the link was made.
struct LinkedAlert {
    episode: Episode,
    told: Person,
    holder: Option<Holder>,
}

/// Asks whether to take the alert of a message. Changes nothing.
#[utoipa::path(get, path = "/ack", tag = "alerts", params(AckQuery),
    responses(
        (status = 200, description = "The question", body = String, content_type = "text/html"),
        (status = "4XX", description = "The link leads nowhere, or no more", body = String,
            content_type = "text/html")))]
async fn ack_page(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Query(query): Query<AckQuery>,
    headers: HeaderMap,
) -> Response {
    let language = language::of(None, language::of_site(&deps), &headers);
    let product = &state.settings().brand.name;
    match look(&deps, &query.t) {
        Ok(looked) => {
            let labels = &looked.episode.alert.labels;
            let silenced = silence::until(&deps.unconfined_state(), labels, now(), language);
            let shown = AlertView { silenced, ..shown(&state, &looked, &query.t) };
            shown.answer(language, product)
        }
        Err(nothing) => nothing.answer(language, product),
    }
}

/// Takes the alert of a message for whoever was told, or silences it for a while.
#[utoipa::path(post, path = "/ack", tag = "alerts", params(AckQuery),
    responses(
        (status = 303, description = "Back to the page, which says who has it"),
        (status = "4XX", description = "The link leads nowhere, or no more", body = String,
            content_type = "text/html")))]
async fn ack(
    State(state): State<AppState>,
    ScopedDeps(deps): ScopedDeps,
    Extension(origin): Extension<Arc<Origin>>,
    Query(query): Query<AckQuery>,
    headers: HeaderMap,
) -> Response {
    let language = language::of(None, language::of_site(&deps), &headers);
    let done = match &query.silence {
        Some(length) => silence::put(&deps, &origin, &query.t, length, language).await,
        None => take(&deps, &origin, &query).await,
    };
    match done {
        Ok(()) => Redirect::to(&format!("?t={}", query.t)).into_response(),
        Err(nothing) => nothing.answer(language, &state.settings().brand.name),
    }
}

async fn take(deps: &Deps, origin: &Origin, query: &AckQuery) -> Result<(), NoAlert> {
    let LinkedAlert { episode, told, .. } = look(deps, &query.t)?;
    let wish = ActionRequest::Take { over: query.over.is_some() };
    let act = Act { by: told, at: now(), wish, text: String::new() };
    let mut note = origin.note(&act.by.id, Verb::AlertAcknowledge);
    note.via = Some("link".to_owned());
    let fingerprint = episode.alert.fingerprint;
    match watchkeep_web::alert_action::put(deps, fingerprint, began(&episode.span), &act, note)
        .await
    {
        Ok(_) => Ok(()),
        // The page says who was faster.
        Err(problem) if problem.code == "WK-5001" => Ok(()),
        Err(problem) => {
            let cause = problem.log.as_deref().unwrap_or(&problem.detail);
            tracing::warn!(%fingerprint, code = problem.code, cause, "alert not taken by its link");
            Err(NoAlert::NotNow)
        }
    }
}

fn failed(error: String) -> NoAlert {
    tracing::error!(error, "the alert of a link cannot be read");
    NoAlert::NotNow
}

/// What a link leads to, while its alert fires.
fn look(deps: &Deps, text: &str) -> Result<LinkedAlert, NoAlert> {
    let ticket = Signer::new(deps.data_key.derive(PURPOSE)).read(text).ok_or(NoAlert::Unknown)?;
    let receipt = deps.notify.receipt(ticket.message).map_err(failed)?.ok_or(NoAlert::Over)?;
    look_at(deps, ticket.item, &receipt)
}

/// An alert that fires, of which `receipt` is.
fn look_at(deps: &Deps, item: Item, receipt: &Receipt) -> Result<LinkedAlert, NoAlert> {
    let fingerprint = item.fingerprint;
    let episodes = deps.notify.episodes(fingerprint).map_err(failed)?;
    let is_meant = |episode: &Episode| episode.item() == item && is_open(episode);
    let episode = episodes.into_iter().next().filter(is_meant).ok_or(NoAlert::Over)?;
    let holder = holder(&deps.store, fingerprint, began(&episode.span));
    let holder = holder.map_err(|error| failed(error.to_string()))?;
    Ok(LinkedAlert { told: told(&deps.unconfined_state(), receipt), episode, holder })
}

/// Whom a message went to: the contact with that address, the address, or all who read a channel.
fn told(state: &DeclaredState, receipt: &Receipt) -> Person {
    if let Some(person) = &receipt.person {
        return watchkeep_web::alert_action::contact(state, &person.contact);
    }
    if receipt.to.is_empty() {
        let name = receipt.channel.as_str();
        let declared = state.get(Kind::Channel, name);
        let channel = declared.and_then(|it| it.spec_as::<spec::Channel>().ok());
        let title = channel.map(|it| it.common().title.to_owned()).filter(|it| !it.is_empty());
        let name = title.unwrap_or_else(|| name.to_owned());
        return Person { id: format!("channel/{}", receipt.channel), name };
    }
    let has_address = |contact: &&Resource| {
        let spec = contact.spec_as::<spec::Contact>().ok();
        spec.and_then(|spec| spec.mail).is_some_and(|mail| mail.eq_ignore_ascii_case(&receipt.to))
    };
    match state.of(Kind::Contact).find(has_address) {
        Some(contact) => watchkeep_web::alert_action::contact(state, contact.name.as_str()),
        None => Person { id: receipt.to.clone(), name: receipt.to.clone() },
    }
}

fn shown(state: &AppState, looked: &LinkedAlert, link: &str) -> AlertView {
    let LinkedAlert { episode, told, holder } = looked;
    let alert = &episode.alert;
    let holder = holder.as_ref();
    AlertView {
        link: link.to_owned(),
        name: alert.label("alertname").to_owned(),
        severity: alert.label("severity").to_owned(),
        place: watchkeep_model::monitor::place(&alert.labels).unwrap_or_default().to_owned(),
        summary: alert.annotations.get("summary").cloned().unwrap_or_default(),
        since: episode.span.starts_at,
        now: now(),
        told: told.name.clone(),
        holder: holder.map(|holder| holder.person.name.clone()),
        is_theirs: holder.is_some_and(|holder| holder.person.id == told.id),
        silenced: None,
        portal: format!("{}alerts/{}", state.settings().base_path, alert.fingerprint),
    }
}

/// For how long, in the largest unit that says it.
fn lasted(since: UnixMs, now: UnixMs, language: Language) -> String {
    let minutes = now.since(since) / 60_000;
    match minutes {
        0..=119 => words::minutes(language, minutes),
        120..=2_879 => words::hours(language, minutes / 60),
        _ => words::days(language, minutes / 1_440),
    }
}
