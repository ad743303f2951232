//! The metrics page of a sender, which Prometheus scrapes: its state, and the groups that it has pushed.

use crate::{Sender, gateway, room};
use std::fmt::Write as _;
use watchkeep_base::clock::now;
use watchkeep_job::JobState;
use watchkeep_model::{
    Kind,
    job::{SENDER_UP, scrape_name},
};
use watchkeep_store::{Store, StoreError};

/// How long a refused push keeps its alert firing.
const REFUSED_MS: u64 = 5 * 60_000;

/// For the scrape port; `None` if `name` is not that of a sender.
#[must_use]
pub fn metrics(store: &Store, name: &str) -> Option<String> {
    let state = store.state();
    let job = state.get(Kind::Job, name.strip_prefix(&scrape_name(""))?)?;
    let sender = Sender::of(job, &state)?;
    let text = JobState::read(store, job)
        .and_then(|it| it.map(|it| text(store, &sender, &it)).transpose());
    text.inspect_err(|error| tracing::warn!(%error, "a sender cannot be read")).ok()?
}

fn text(store: &Store, sender: &Sender, state: &JobState) -> Result<String, StoreError> {
    let now = now();
    let groups = gateway::groups(store, sender)?.into_iter().map(|row| row.group);
    let groups: Vec<_> = groups.filter(|group| group.is_live(sender, now)).collect();
    let last = state.last.as_ref();
    let is_late = state.timing.is_late;
    let written = last.and_then(|it| it.series).filter(|_| !is_late).unwrap_or(0);
    let in_groups: usize = groups.iter().map(|group| group.series).sum();
    let series = written + in_groups;
    // Only remote write counts against the limit of all senders.
    let room =
        if written > 0 { room::of(store, sender)?.saturating_add(in_groups) } else { usize::MAX };
    let is_refused = state.log.as_ref().is_some_and(|it| now.since(it.at) < REFUSED_MS);
    let mut text = String::new();
    for (name, value) in [
        (SENDER_UP, (is_late || last.is_some()).then_some(u64::from(!is_late))),
        ("watchkeep_sender_refused", Some(is_refused.into())),
        ("watchkeep_sender_series", Some(series as u64)),
        ("watchkeep_sender_max_series", Some(sender.limits.max_series.min(room) as u64)),
        ("watchkeep_sender_last_push_timestamp_seconds", last.map(|it| it.at.0 / 1000)),
    ] {
        if let Some(value) = value {
            let _ = writeln!(text, "# TYPE {name} gauge\n{name} {value}");
        }
    }
    text.extend(groups.into_iter().map(|group| group.text));
    Ok(text)
}
