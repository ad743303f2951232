//! Writing down what people do about alerts, with the news of it for whoever was told.

use crate::{
    change,
    deps::{Deps, WRITE_DEADLINE},
    error::Problem,
};
use axum::http::StatusCode;
use watchkeep_health::alert::KnownAlert;
use watchkeep_model::{
    Kind, UnixMs, audit::Note, cluster::DeclaredState, fingerprint::Fingerprint, spec,
};
use watchkeep_notify::{
    cluster::overlay::Overlay,
    record::handling::{
        Act, ActionRequest, Handling, Holder, Person, {self},
    },
    sending::updates,
};
use watchkeep_store::WriteError;

/// Decided anew this often when others write at the same moment.
const TRIES: usize = 8;

/// Something that somebody does about an alert.
pub(crate) struct PendingAction<'a> {
    /// Which alert.
    pub(crate) fingerprint: Fingerprint,
    /// When it began to fire, for one without an open episode.
    pub(crate) starts_at: UnixMs,
    pub(crate) act: &'a Act,
}

/// Does it, whoever else writes at the same moment; who has it then. `starts_at` is when the alert
/// began to fire, for one without an open episode.
pub async fn put(
    deps: &Deps,
    fingerprint: Fingerprint,
    starts_at: UnixMs,
    act: &Act,
    note: Note,
) -> Result<Option<Holder>, Problem> {
    let holders = put_all(deps, &[PendingAction { fingerprint, starts_at, act }], &note).await?;
    Ok(holders.into_iter().next().flatten())
}

/// The same for several alerts in one write: all of it or nothing. Who has each of them then.
pub(crate) async fn put_all(
    deps: &Deps,
    all: &[PendingAction<'_>],
    note: &Note,
) -> Result<Vec<Option<Holder>>, Problem> {
    let Some(first) = all.first() else { return Ok(Vec::new()) };
    // What others did is seen, whatever node was asked.
    deps.store.barrier(WRITE_DEADLINE).await?;
    for _ in 0..TRIES {
        let (holders, (conditions, changes)) = draft(deps, all, note)?;
        if changes.is_empty() {
            return Ok(holders);
        }
        match deps.write(&first.act.by.id, "who has an alert", conditions, changes).await {
            Ok(_) => return Ok(holders),
            Err(WriteError::Precondition(_)) => {}
            Err(error) => return Err(error.into()),
        }
    }
    let detail = "too many people are changing this alert at once; try again";
    Err(Problem::new(StatusCode::SERVICE_UNAVAILABLE, "WK-2030", detail).retry(1))
}

/// What has to be written for it, as things are; nothing where all of it was done before.
fn draft(
    deps: &Deps,
    all: &[PendingAction<'_>],
    note: &Note,
) -> Result<(Vec<Option<Holder>>, watchkeep_notify::cluster::Writes), Problem> {
    let (mut overlay, mut holders) = (Overlay::new(&deps.store), Vec::new());
    for PendingAction { fingerprint, starts_at, act } in all {
        let read = handling::read(&overlay, *fingerprint)?;
        let firing = handling::firing(&overlay, *fingerprint, *starts_at)?;
        let revision = read.as_ref().map(|(revision, _)| *revision);
        let mut care = Handling::of(read.map(|(_, care)| care), firing, act.at);
        let is_new = care.act(act).map_err(|held| {
            let detail = format!("{held}; take it over if you mean to");
            Problem::new(StatusCode::CONFLICT, "WK-5001", detail)
        })?;
        holders.push(care.holder.clone());
        if !is_new {
            continue;
        }
        let (condition, kept) = care.write(*fingerprint, revision);
        let news = updates::of(&overlay, &deps.whole(), *fingerprint, act)?;
        overlay.add(news);
        overlay.add((vec![condition], vec![kept, (&said(note, *fingerprint, act)).into()]));
    }
    Ok((holders, overlay.writes()))
}

/// `note` about one alert, with what was done in words.
fn said(note: &Note, fingerprint: Fingerprint, act: &Act) -> Note {
    let to = match &act.wish {
        ActionRequest::Give(to) => format!("to {}", to.id),
        _ => String::new(),
    };
    let said = [to.as_str(), act.text.trim()].into_iter().filter(|text| !text.is_empty());
    let why = change::reason(&said.collect::<Vec<_>>().join(": "));
    Note { why, ..note.clone().about(format!("alert/{fingerprint}")) }
}

/// Whoever acts, by the name of their account. A contact of that name is the same person.
pub fn person(state: &DeclaredState, account: &str) -> Person {
    let contact = contact_title(state, account);
    let title = || Some(state.get(Kind::User, account)?.spec_as::<spec::User>().ok()?.title);
    let name = contact.or_else(title).filter(|title| !title.is_empty());
    Person { id: account.to_owned(), name: name.unwrap_or_else(|| account.to_owned()) }
}

/// A contact, which is an account where one has its name.
pub fn contact(state: &DeclaredState, name: &str) -> Person {
    let id = match state.get(Kind::User, name) {
        Some(_) => name.to_owned(),
        None => format!("contact/{name}"),
    };
    let title = contact_title(state, name).filter(|title| !title.is_empty());
    Person { id, name: title.unwrap_or_else(|| name.to_owned()) }
}

fn contact_title(state: &DeclaredState, name: &str) -> Option<String> {
    Some(state.get(Kind::Contact, name)?.spec_as::<spec::Contact>().ok()?.title)
}

/// When it began to fire, as Alertmanager has it.
pub fn started(alert: &KnownAlert) -> UnixMs {
    UnixMs::parse(&alert.starts_at).unwrap_or_default()
}
