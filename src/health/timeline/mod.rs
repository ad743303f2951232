//! The life of one alert: when it was pending and fired, who was told how, what held it back.

mod states;

use states::Firing;
use watchkeep_channel::outcome::Outcome;
use watchkeep_model::{UnixMs, label::Labels};
use watchkeep_notify::{
    receipt::{Receipt, State},
    record::{
        episode::Episode,
        handling::{ActionRecord, AlertAction},
    },
};
use watchkeep_observe::rules::Transition;
use watchkeep_silence::declared::{DeclaredSilence, Phase, all_hold, prepare};

/// One thing that happened to an alert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry<'a> {
    pub at: UnixMs,
    /// `pending`, `firing`, `received`, `queued`, `sent`, `delivered`, `failed`, `silenced`,
    /// `resolved`; `inactive` where it was pending and cleared before it fired. What people did:
    /// `acknowledged`, `assigned`, `commented`, `released`.
    pub what: &'static str,
    /// Who did it, where people did.
    pub by: Option<&'a str>,
    /// Who was to be notified.
    pub receiver: Option<&'a str>,
    /// Over what.
    pub channel: Option<&'a str>,
    /// To whom, where a channel has several: an address. Who was given the alert. May be empty.
    pub to: &'a str,
    /// Which attempt this was, from 1; only of `sent`.
    pub attempt: Option<u32>,
    /// What came of `delivered`: `delivered`, `accepted` (queued by the other side), `merged`
    /// (another message said it). Of `resolved`: why the firing ended.
    pub end: Option<&'static str>,
    /// What else there is to say: the answer to an attempt, the reason of a failure, the value with
    /// which it was pending or fired, a comment. May be empty.
    pub text: String,
    /// The answer that `text` repeats.
    pub answer: Option<&'a Outcome>,
}

impl Entry<'_> {
    fn plain(at: UnixMs, what: &'static str, text: impl Into<String>) -> Self {
        let (by, receiver, channel, to, attempt, end, answer) = Default::default();
        Self { at, what, by, receiver, channel, to, attempt, end, text: text.into(), answer }
    }

    /// What comes first when two things happen in the same millisecond.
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

/// What is known of an alert.
pub struct TimelineSources<'a> {
    pub labels: &'a Labels,
    /// What the notifier was told of.
    pub episodes: &'a [Episode],
    /// What became of its notifications.
    pub receipts: &'a [Receipt],
    /// Its changes of state in Prometheus, oldest first; the oldest may be missing.
    pub states: &'a [Transition],
    /// All there are, of any alerts.
    pub silences: &'a [DeclaredSilence],
    /// What people did about it.
    pub done: &'a [ActionRecord],
}

/// Everything known of an alert, oldest first.
pub fn timeline<'a>(known: &TimelineSources<'a>, now: UnixMs) -> Vec<Entry<'a>> {
    let mut entries = Vec::new();
    let firings = states::of_states(known.episodes, known.states, &mut entries);
    for episode in known.episodes {
        of_episode(episode, &mut entries);
    }
    for receipt in known.receipts.iter().filter(|receipt| !receipt.test) {
        of_receipt(receipt, &mut entries);
    }
    for silence in known.silences {
        entries.extend(of_silence(silence, known.labels, &firings, now));
    }
    entries.extend(known.done.iter().map(of_people));
    entries.sort_by_key(|entry| (entry.at, entry.rank()));
    entries
}

fn of_episode<'a>(episode: &'a Episode, entries: &mut Vec<Entry<'a>>) {
    for (receiver, told) in &episode.notified {
        let received = Entry::plain(told.firing, "received", "");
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
        let answer = attempt.outcome.as_ref();
        let sent = entry(attempt.at, "sent", answer.map_or("", |outcome| &outcome.reason));
        entries.push(Entry { attempt: Some(attempt.n), answer, ..sent });
    }
    let Some(ended) = receipt.ended else { return };
    let end = match receipt.state {
        State::Delivered => "delivered",
        State::Accepted => "accepted",
        State::Merged => "merged",
        State::Failed => {
            let last = receipt.attempts.last().and_then(|attempt| attempt.outcome.as_ref());
            let answer = last.filter(|answer| answer.reason == receipt.reason);
            return entries.push(Entry { answer, ..entry(ended, "failed", &receipt.reason) });
        }
        State::Pending => return,
    };
    entries.push(Entry { end: Some(end), ..entry(ended, "delivered", "") });
}

fn of_people(done: &ActionRecord) -> Entry<'_> {
    let what = match done.what {
        AlertAction::Acknowledged => "acknowledged",
        AlertAction::Assigned => "assigned",
        AlertAction::Commented => "commented",
        AlertAction::Released => "released",
    };
    Entry {
        by: Some(&done.by.name),
        to: done.to.as_ref().map_or("", |to| &to.name),
        ..Entry::plain(done.at, what, done.text.as_str())
    }
}

/// When it began to hold back an alert that fired.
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
        // Held back from the start: nobody was told, so there is no episode.
        None if firings.is_empty() => silence.starts,
        None => return None,
    };
    let DeclaredSilence { name, by, comment, ends, .. } = silence;
    let text = format!("silence {name} by {by} until {ends}: {comment}");
    Some(Entry::plain(began, "silenced", text))
}

#[cfg(test)]
mod tests;
