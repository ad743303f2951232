//! Records actions on alerts (acknowledge, assign, comment), and queues an update for those who were notified.

use axum::http::StatusCode;
use watchkeep_health::alert::KnownAlert;
use watchkeep_model::{
    UnixMs,
    audit::Note,
    cluster::DeclaredState,
    fingerprint::Fingerprint,
    person::{account_of, contact_of},
    spec,
};
use watchkeep_notify::{
    cluster::overlay::Overlay,
    record::handling::{
        Act, ActionRequest, Handling, Holder, Person, {self},
    },
    sending::updates,
};
use watchkeep_store::WriteError;
use watchkeep_web::{
    change,
    deps::{Deps, WRITE_DEADLINE},
    error::Problem,
};

/// Attempts when concurrent writes conflict.
const MAX_ATTEMPTS: usize = 8;

/// An action on an alert that has not been written yet.
pub(crate) struct PendingAction<'a> {
    pub(crate) fingerprint: Fingerprint,
    /// When it began to fire, for one without an open episode.
    pub(crate) starts_at: UnixMs,
    pub(crate) act: &'a Act,
}

/// Records one action, retrying on conflicts, and returns who holds the alert afterwards. `starts_at` is when the
/// alert began to fire, for one without an open episode.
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

/// Records actions on several alerts in one atomic write, and returns the holder of each.
pub(crate) async fn put_all(
    deps: &Deps,
    actions: &[PendingAction<'_>],
    note: &Note,
) -> Result<Vec<Option<Holder>>, Problem> {
    let Some(first) = actions.first() else { return Ok(Vec::new()) };
    // Catch up first, so that actions taken on other nodes are seen.
    deps.store.barrier(WRITE_DEADLINE).await?;
    for _ in 0..MAX_ATTEMPTS {
        let (holders, (conditions, changes)) = draft(deps, actions, note)?;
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

/// The writes that the actions need in the current state; none if all of them were already taken.
fn draft(
    deps: &Deps,
    actions: &[PendingAction<'_>],
    note: &Note,
) -> Result<(Vec<Option<Holder>>, watchkeep_notify::cluster::Writes), Problem> {
    let mut overlay = Overlay::new(&deps.store);
    let mut holders = Vec::new();
    for PendingAction { fingerprint, starts_at, act } in actions {
        let read = handling::read(&overlay, *fingerprint)?;
        let firing = handling::firing(&overlay, *fingerprint, *starts_at)?;
        let revision = read.as_ref().map(|(revision, _)| *revision);
        let mut handling = Handling::of(read.map(|(_, handling)| handling), firing, act.at);
        let is_new = handling.act(act).map_err(|held| {
            let detail = format!("{held}; take it over if you mean to");
            Problem::new(StatusCode::CONFLICT, "WK-5001", detail)
        })?;
        holders.push(handling.holder.clone());
        if !is_new {
            continue;
        }
        let (condition, row) = handling.write(*fingerprint, revision);
        let updates = updates::of(&overlay, &deps.unconfined_state(), *fingerprint, act)?;
        overlay.add(updates);
        overlay.add((vec![condition], vec![row, (&audit_note(note, *fingerprint, act)).into()]));
    }
    Ok((holders, overlay.writes()))
}

/// The audit note for one alert, with the assignee and the comment as its reason.
fn audit_note(note: &Note, fingerprint: Fingerprint, act: &Act) -> Note {
    let to = match &act.request {
        ActionRequest::Give(to) => format!("to {}", to.id),
        _ => String::new(),
    };
    let parts = [to.as_str(), act.text.trim()].into_iter().filter(|text| !text.is_empty());
    let why = change::reason(&parts.collect::<Vec<_>>().join(": "));
    Note { why, ..note.clone().about(format!("alert/{fingerprint}")) }
}

/// The person behind an account.
pub fn person(state: &DeclaredState, account: &str) -> Person {
    let contact = contact_of(state, account).and_then(|it| contact_title(state, it.name.as_str()));
    let title = || Some(state.spec::<spec::User>(account)?.title.clone());
    let name = contact.or_else(title).filter(|title| !title.is_empty());
    Person { id: account.to_owned(), name: name.unwrap_or_else(|| account.to_owned()) }
}

/// The person behind a contact, identified by their account if they have one.
pub fn contact(state: &DeclaredState, name: &str) -> Person {
    let id = match account_of(state, name) {
        Some(account) => account.to_owned(),
        None => format!("contact/{name}"),
    };
    let title = contact_title(state, name).filter(|title| !title.is_empty());
    Person { id, name: title.unwrap_or_else(|| name.to_owned()) }
}

fn contact_title(state: &DeclaredState, name: &str) -> Option<String> {
    Some(state.spec::<spec::Contact>(name)?.title.clone())
}

/// When it began to fire, as Alertmanager has it.
pub fn started(alert: &KnownAlert) -> UnixMs {
    UnixMs::parse(&alert.starts_at).unwrap_or_default()
}
