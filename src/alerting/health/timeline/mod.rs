//! The timeline of one alert: when it was pending and fired, who was notified and how, and what silenced it.

mod states;

use states::Firing;
use watchkeep_channel::outcome::Outcome;
use watchkeep_model::{
    UnixMs,
    label::Labels,
    matcher::all_hold,
    silence::{DeclaredSilence, Phase, prepare},
};
use watchkeep_notify::{
    receipt::{Receipt, State},
    record::{
        episode::Episode,
        handling::{ActionRecord, AlertAction},
    },
};
use watchkeep_observe::rules::Transition;

/// One thing that happened to an alert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry<'a> {
    pub at: UnixMs,
    /// `pending`, `firing`, `received`, `queued`, `sent`, `delivered`, `failed`, `silenced`,
    /// `resolved`; `inactive` where it was pending and cleared before it fired. What people did:
    /// `acknowledged`, `assigned`, `commented`, `released`.
    pub what: &'static str,
    /// The person who acted, for an action.
    pub by: Option<&'a str>,
    /// Who was to be notified.
    pub receiver: Option<&'a str>,
    pub channel: Option<&'a str>,
    /// The address, if a channel has several; or the person to whom the alert was assigned. May be empty.
    pub to: &'a str,
    /// For `sent`: the number of the attempt, from 1.
    pub attempt: Option<u32>,
    /// For `delivered`: `delivered`, `accepted` (queued by the service) or `merged` (included in another message).
    /// For `resolved`: why the firing ended.
    pub end: Option<&'static str>,
    /// The response to an attempt, the reason for a failure, the value with which the alert was pending or fired, or a
    /// comment. May be empty.
    pub text: String,
    /// The outcome of the attempt that `text` describes.
    pub outcome: Option<&'a Outcome>,
}

impl Entry<'_> {
    fn plain(at: UnixMs, what: &'static str, text: impl Into<String>) -> Self {
        let (by, receiver, channel, to, attempt, end, outcome) = Default::default();
        Self { at, what, by, receiver, channel, to, attempt, end, text: text.into(), outcome }
    }

    /// The order of entries that have the same timestamp.
    fn rank(&self) -> usize {
        const ORDER: [&str; 10] = [
            "inactive",
            "pending",
            "firing",
            "silenced",
            "received",
            "queued",
            "sent",
            "resolved",
            "delivered",
            "failed",
        ];
        ORDER.iter().position(|what| *what == self.what).unwrap_or(ORDER.len())
    }
}

/// The records from which a timeline is built.
pub struct TimelineSources<'a> {
    pub labels: &'a Labels,
    /// The notifier's records of its firings.
    pub episodes: &'a [Episode],
    /// The outcomes of its notifications.
    pub receipts: &'a [Receipt],
    /// Its changes of state in Prometheus, oldest first; the oldest may be missing.
    pub states: &'a [Transition],
    /// All silences, including those that do not match it.
    pub silences: &'a [DeclaredSilence],
    /// Acknowledgements, assignments and comments.
    pub actions: &'a [ActionRecord],
}

/// The timeline of an alert, oldest first.
pub fn timeline<'a>(sources: &TimelineSources<'a>, now: UnixMs) -> Vec<Entry<'a>> {
    let mut entries = Vec::new();
    let firings = states::of_states(sources.episodes, sources.states, &mut entries);
    for episode in sources.episodes {
        of_episode(episode, &mut entries);
    }
    for receipt in sources.receipts.iter().filter(|receipt| !receipt.test) {
        of_receipt(receipt, &mut entries);
    }
    for silence in sources.silences {
        entries.extend(of_silence(silence, sources.labels, &firings, now));
    }
    entries.extend(sources.actions.iter().map(of_action));
    entries.sort_by_key(|entry| (entry.at, entry.rank()));
    entries
}

fn of_episode<'a>(episode: &'a Episode, entries: &mut Vec<Entry<'a>>) {
    for (receiver, notified) in episode.receivers() {
        let received = Entry::plain(notified.firing, "received", "");
        entries.push(Entry { receiver: Some(receiver), ..received });
    }
}

fn of_receipt<'a>(receipt: &'a Receipt, entries: &mut Vec<Entry<'a>>) {
    let entry = |at, what, text: &str| Entry {
        receiver: Some(&*receipt.receiver),
        channel: Some(&*receipt.channel),
        to: &receipt.to,
        ..Entry::plain(at, what, text)
    };
    entries.push(entry(receipt.created, "queued", ""));
    for attempt in &receipt.attempts {
        let outcome = attempt.outcome.as_ref();
        let sent = entry(attempt.at, "sent", outcome.map_or("", |outcome| &outcome.reason));
        entries.push(Entry { attempt: Some(attempt.n), outcome, ..sent });
    }
    let Some(ended) = receipt.ended else { return };
    let end = match receipt.state {
        State::Delivered => "delivered",
        State::Accepted => "accepted",
        State::Merged => "merged",
        State::Failed => {
            let last = receipt.attempts.last().and_then(|attempt| attempt.outcome.as_ref());
            let outcome = last.filter(|outcome| outcome.reason == receipt.reason);
            return entries.push(Entry { outcome, ..entry(ended, "failed", &receipt.reason) });
        }
        State::Pending => return,
    };
    entries.push(Entry { end: Some(end), ..entry(ended, "delivered", "") });
}

fn of_action(action: &ActionRecord) -> Entry<'_> {
    let what = match action.what {
        AlertAction::Acknowledged => "acknowledged",
        AlertAction::Assigned => "assigned",
        AlertAction::Commented => "commented",
        AlertAction::Released => "released",
    };
    Entry {
        by: Some(&action.by.name),
        to: action.to.as_ref().map_or("", |to| &to.name),
        ..Entry::plain(action.at, what, action.text.as_str())
    }
}

/// The entry for the time at which a silence began to suppress the firing alert.
fn of_silence<'a>(
    silence: &'a DeclaredSilence,
    labels: &Labels,
    firings: &[Firing],
    now: UnixMs,
) -> Option<Entry<'a>> {
    if silence.phase(now) == Phase::Pending || !all_hold(&prepare(&silence.matchers)?, labels) {
        return None;
    }
    let overlaps = |firing: &&Firing| {
        firing.from < silence.ends && firing.to.is_none_or(|end| end > silence.starts)
    };
    let began = match firings.iter().filter(overlaps).map(|firing| firing.from).min() {
        Some(from) => from.max(silence.starts),
        // It was silenced from the start: nobody was notified, so there is no episode.
        None if firings.is_empty() => silence.starts,
        None => return None,
    };
    let DeclaredSilence { name, by, comment, ends, .. } = silence;
    let text = format!("silence {name} by {by} until {ends}: {comment}");
    Some(Entry::plain(began, "silenced", text))
}

#[cfg(test)]
mod tests;
