//! `/ack`: the page behind the link in a message. The recipient can acknowledge or silence the alert there, without
//! signing in.
//!
//! A GET changes nothing, since chat programs fetch links for previews; only the buttons do. A link shows only its own
//! alert, and nothing once that is resolved. Its signature is in the query string, which appears in no log, problem or
//! audit record.

mod callback;
mod page;
mod silence;

use crate::alerts::monitor::describe;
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
use watchkeep_channel::{
    format_time,
    message::{FIRST_COMMAND, FIRST_STEP, Item, summary},
};
use watchkeep_health::{alert_text::AlertTexts, describe::add_first_step, past_alert::of_episode};
use watchkeep_model::{
    Kind, Resource, UnixMs, audit::Verb, cluster::DeclaredState, language::Language,
    monitor::place, spec,
};
use watchkeep_notify::{
    content::link::{PURPOSE, Signer, zone},
    receipt::Receipt,
    record::{
        episode::Episode,
        handling::{Act, ActionRequest, Holder, Person, began, holder, is_open},
    },
};
use watchkeep_text::t;
use watchkeep_web::{
    AppState,
    deps::Deps,
    extract::{Query, ScopedDeps},
    language,
    router::GuardedRouter,
    routes,
};
use watchkeep_web_alerts::notifier;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    callback::routes(router.add(Policy::Link, routes!(ack_page, ack)))
}

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default)]
pub(crate) struct AckQuery {
    /// The signed ticket from the message.
    t: String,
    /// Take the alert over from the person who has acknowledged it.
    over: Option<String>,
    /// Silence the alert instead of acknowledging it: for `1h`, `4h`, or until `tomorrow`.
    silence: Option<String>,
}

/// The alert of a link, the link's recipient, and who holds the alert.
struct LinkedAlert {
    episode: Episode,
    recipient: Person,
    holder: Option<Holder>,
}

/// Shows the alert of a message, with buttons to acknowledge or silence it. Changes nothing.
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
    match resolve_link(&deps, &query.t) {
        Ok(linked) => {
            let view = alert_view(&state, &deps, &linked, &query.t, language).await;
            view.to_response(language, product)
        }
        Err(no_alert) => no_alert.to_response(language, product),
    }
}

/// Acknowledges the alert of a message in the name of its recipient, or silences it for a while.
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
    let result = match &query.silence {
        Some(length) => silence::put(&deps, &origin, &query.t, length, language).await,
        None => acknowledge(&deps, &origin, &query).await,
    };
    match result {
        Ok(()) => Redirect::to(&format!("?t={}", query.t)).into_response(),
        Err(no_alert) => no_alert.to_response(language, &state.settings().brand.name),
    }
}

async fn acknowledge(deps: &Deps, origin: &Origin, query: &AckQuery) -> Result<(), NoAlert> {
    let LinkedAlert { episode, recipient, .. } = resolve_link(deps, &query.t)?;
    let request = ActionRequest::Take { over: query.over.is_some() };
    let act = Act { by: recipient, at: now(), request, text: String::new() };
    let mut note = origin.note(&act.by.id, Verb::AlertAcknowledge);
    note.via = Some("link".to_owned());
    let fingerprint = episode.alert.fingerprint;
    match watchkeep_web_alerts::alert_action::put(
        deps,
        fingerprint,
        began(&episode.span),
        &act,
        note,
    )
    .await
    {
        Ok(_) => Ok(()),
        // Somebody else was first; the page shows who.
        Err(problem) if problem.code == "WK-5001" => Ok(()),
        Err(problem) => {
            let cause = problem.log.as_deref().unwrap_or(&problem.detail);
            tracing::warn!(%fingerprint, code = problem.code, cause, "alert not taken by its link");
            Err(NoAlert::Unavailable)
        }
    }
}

fn read_error(error: impl std::fmt::Display) -> NoAlert {
    tracing::error!(%error, "the alert of a link cannot be read");
    NoAlert::Unavailable
}

/// Verifies a link and returns its alert, if that still fires.
fn resolve_link(deps: &Deps, text: &str) -> Result<LinkedAlert, NoAlert> {
    let ticket = Signer::new(deps.data_key.derive(PURPOSE)).read(text).ok_or(NoAlert::Unknown)?;
    let receipt =
        notifier::of(deps).receipt(ticket.message).map_err(read_error)?.ok_or(NoAlert::Resolved)?;
    linked_alert(deps, ticket.item, &receipt)
}

/// The alert `item` of the message with this receipt, if it still fires.
fn linked_alert(deps: &Deps, item: Item, receipt: &Receipt) -> Result<LinkedAlert, NoAlert> {
    let fingerprint = item.fingerprint;
    let episodes = notifier::of(deps).episodes(fingerprint).map_err(read_error)?;
    let is_current = |episode: &Episode| episode.item() == item && is_open(episode);
    let episode = episodes.into_iter().next().filter(is_current).ok_or(NoAlert::Resolved)?;
    let holder = holder(&deps.store, fingerprint, began(&episode.span));
    let holder = holder.map_err(read_error)?;
    Ok(LinkedAlert { recipient: recipient(&deps.unconfined_state(), receipt), episode, holder })
}

/// The recipient of a message: the contact with its address, else the address itself, else the channel.
fn recipient(state: &DeclaredState, receipt: &Receipt) -> Person {
    if let Some(person) = &receipt.person {
        return watchkeep_web_alerts::alert_action::contact(state, &person.contact);
    }
    if receipt.to.is_empty() {
        let name = receipt.channel.as_str();
        let channel = state.spec::<spec::Channel>(name);
        let title = channel.map(|it| it.common().title.to_owned()).filter(|it| !it.is_empty());
        let name = title.unwrap_or_else(|| name.to_owned());
        return Person { id: format!("channel/{}", receipt.channel), name };
    }
    let has_address = |contact: &&Resource| {
        let mail = contact.spec::<spec::Contact>().and_then(|spec| spec.mail.as_ref());
        mail.is_some_and(|mail| mail.eq_ignore_ascii_case(&receipt.to))
    };
    match state.of(Kind::Contact).find(has_address) {
        Some(contact) => watchkeep_web_alerts::alert_action::contact(state, contact.name.as_str()),
        None => Person { id: receipt.to.clone(), name: receipt.to.clone() },
    }
}

async fn alert_view(
    state: &AppState,
    deps: &Deps,
    linked: &LinkedAlert,
    link: &str,
    language: Language,
) -> AlertView {
    let LinkedAlert { episode, recipient, holder } = linked;
    let mut alerts = [of_episode(episode)];
    let title = describe(deps, &mut alerts, Some(language)).await.pop().flatten();
    let [mut alert] = alerts;
    // Without a finding: whoever has the link may be in a channel that leaves them out.
    add_first_step(&deps.unconfined_state(), &alert.labels, &mut alert.annotations, Some(language));
    let declared = deps.unconfined_state();
    let holder = holder.as_ref();
    let texts = AlertTexts::of(&declared);
    let monitor = texts.monitor(&alert.labels);
    let place = monitor.map(|it| it.title.as_str()).or_else(|| place(&alert.labels));
    let began = episode.failing_since.unwrap_or(episode.span.starts_at);
    let time = format_time(began, language, zone(&declared).as_ref());
    let page = monitor.map_or_else(
        || format!("alerts/{}", alert.fingerprint),
        |it| format!("monitors/{}", it.id),
    );
    AlertView {
        link: link.to_owned(),
        title: title.unwrap_or_else(|| alert.name.clone()),
        name: alert.name.clone(),
        severity: severity(language, &alert.severity).to_owned(),
        place: place.unwrap_or_default().to_owned(),
        summary: summary(&alert.annotations).unwrap_or_default().to_owned(),
        first_step: alert.annotations.get(FIRST_STEP).cloned(),
        first_command: alert.annotations.get(FIRST_COMMAND).cloned(),
        since: t!(language, ack.since, time, lasted = lasted(began, now(), language)),
        recipient: recipient.name.clone(),
        holder: holder.map(|holder| holder.person.name.clone()),
        held_by_recipient: holder.is_some_and(|holder| holder.person.id == recipient.id),
        silenced: silence::until(&declared, &alert.labels, now(), language),
        portal: format!("{}{page}", state.settings().base_path),
    }
}

/// How long the problem has lasted, in a suitable unit.
fn lasted(since: UnixMs, now: UnixMs, language: Language) -> String {
    let minutes = now.since(since) / 60_000;
    match minutes {
        0..=119 => t!(language, common.minutes, n = minutes),
        120..=2_879 => t!(language, common.hours, n = minutes / 60),
        _ => t!(language, common.days, n = minutes / 1_440),
    }
}

fn severity(language: Language, label: &str) -> &str {
    match label {
        "critical" => t!(language, common.critical),
        "warning" => t!(language, common.warning),
        "info" => t!(language, common.info),
        _ => label,
    }
}
