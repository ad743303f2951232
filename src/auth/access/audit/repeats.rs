//! Detects an actor that makes the same write over and over: two components that undo each other's work, or a looping
//! script. Nothing fails because of it, but it fills the log and pushes other records out of the audit. It is reported
//! but not stopped, since only the owner knows which of two writers is right.
//!
//! Writes are counted from the audit records, which every change leaves, and by this node's clock, since the writers'
//! clocks may differ.

use std::{
    collections::{BTreeMap, VecDeque},
    time::Duration,
};
use watchkeep_model::{
    audit::{Ending, Record, Verb},
    cluster::DeclaredState,
};
use watchkeep_store::{Store, StoreError};
use watchkeep_task::{RoundResult, Task, async_trait};

const POLL_INTERVAL: Duration = Duration::from_secs(10);
/// How many polls are added up: a minute.
const WINDOW_POLLS: usize = 6;
/// This many identical writes a minute are not intended. At this rate the audit holds only a day and a half.
const THRESHOLD: u32 = 100;
/// The most records read per poll. The newest are enough to detect a faster writer.
const MAX_RECORDS: u64 = 5_000;

/// What makes two writes the same.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct RepeatKey {
    actor: String,
    verb: Verb,
    about: String,
}

/// The counts of each poll in the window.
#[derive(Default)]
struct Tally {
    polls: VecDeque<BTreeMap<RepeatKey, u32>>,
}

/// Receives the current warning; `None` = there is none.
pub type ReportWarning = Box<dyn Fn(Option<String>) + Send + Sync>;

/// Every node counts, and the leader reports.
pub struct RepeatDetector {
    store: Store,
    report: ReportWarning,
    tally: Tally,
    last_seq: u64,
}

impl RepeatDetector {
    #[must_use]
    pub fn new(store: Store, report: ReportWarning) -> Self {
        let last_seq = store.audit_ends().map_or(0, |ends| ends.head.seq);
        Self { store, report, tally: Tally::default(), last_seq }
    }
}

#[async_trait]
impl Task for RepeatDetector {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(POLL_INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let store = self.store.clone();
        let after = self.last_seq;
        let (records, head) =
            tokio::task::spawn_blocking(move || records_after(&store, after)).await??;
        self.last_seq = head;
        let was_repeating = self.tally.worst().is_some();
        self.tally.add_poll(&records);
        let worst = self.tally.worst();
        if let Some((key, n)) = worst.as_ref().filter(|_| !was_repeating) {
            tracing::warn!(deed = ?key, n, "the same was written again and again for a minute");
        }
        let worst = worst.filter(|_| self.store.raft().borrow().is_leader);
        (self.report)(worst.map(|(key, n)| warning(&key, n, &self.store.state())));
        Ok(())
    }
}

/// The records after number `seen`, and the newest number.
fn records_after(store: &Store, seen: u64) -> Result<(Vec<Record>, u64), StoreError> {
    let head = store.audit_ends()?.head.seq;
    let from = seen.max(head.saturating_sub(MAX_RECORDS));
    let limit = usize::try_from(head.saturating_sub(from)).unwrap_or_default();
    let rows = if limit == 0 { Vec::new() } else { store.audit_after(from, limit)? };
    Ok((rows.iter().filter_map(|row| serde_json::from_str(&row.text).ok()).collect(), head))
}

impl Tally {
    fn add_poll(&mut self, records: &[Record]) {
        let mut counts = BTreeMap::new();
        // Refusals are merged before they are written.
        for record in records.iter().filter(|record| record.note.outcome == Ending::Done) {
            *counts.entry(RepeatKey::of(record)).or_insert(0) += 1;
        }
        self.polls.push_back(counts);
        if self.polls.len() > WINDOW_POLLS {
            self.polls.pop_front();
        }
    }

    /// The most frequent write, if it reaches the threshold.
    fn worst(&self) -> Option<(RepeatKey, u32)> {
        let mut sums: BTreeMap<&RepeatKey, u32> = BTreeMap::new();
        for (key, n) in self.polls.iter().flatten() {
            *sums.entry(key).or_insert(0) += n;
        }
        let worst = sums.into_iter().max_by_key(|(_, n)| *n)?;
        (worst.1 >= THRESHOLD).then(|| (worst.0.clone(), worst.1))
    }
}

impl RepeatKey {
    fn of(record: &Record) -> Self {
        let objects = record.objects.iter().map(|it| format!("{}/{}", it.kind, it.name));
        let about = record.note.about.clone().into_iter().chain(objects).take(3);
        Self {
            actor: record.note.actor.clone(),
            verb: record.note.verb,
            about: about.collect::<Vec<_>>().join(", "),
        }
    }
}

fn warning(key: &RepeatKey, n: u32, state: &DeclaredState) -> String {
    let RepeatKey { actor, verb, about } = key;
    let node = actor.strip_prefix("node/").and_then(|id| state.members.get(&id.parse().ok()?));
    let who = node.map_or_else(|| actor.clone(), |member| format!("node {}", member.name));
    let verb = serde_json::to_value(verb).unwrap_or_default();
    format!(
        "{who} did the same {n} times within a minute: {} about {about}. Two that undo each \
         other's work, or a script that runs in circles? Each time takes the place of another \
         record in the audit",
        verb.as_str().unwrap_or("change")
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{UnixMs, audit::Note, fixture};

    fn records(n: u64, actor: &str, about: impl Fn(u64) -> String) -> Vec<Record> {
        let note = |n| Note::done(UnixMs(0), actor, Verb::BundleAdd).about(about(n));
        let record = |n| Record { seq: n, index: n, objects: vec![], n_objects: 0, note: note(n) };
        (0..n).map(record).collect()
    }

    #[test]
    fn a_repeated_write_is_detected_and_cleared_a_minute_later() {
        let mut tally = Tally::default();
        let state = fixture::cluster(3);
        let member = state.members.values().next().unwrap();
        let actor = format!("node/{}", member.id);
        for _ in 0..5 {
            assert_eq!(tally.worst(), None);
            tally.add_poll(&records(20, &actor, |_| "4 components".into()));
        }
        let (key, n) = tally.worst().unwrap();
        assert_eq!(n, 100);
        let text = warning(&key, n, &state);
        assert!(text.contains(&member.name) && text.contains("bundle-add"), "{text}");
        for _ in 0..WINDOW_POLLS {
            tally.add_poll(&[]);
        }
        assert_eq!(tally.worst(), None);
    }

    #[test]
    fn many_different_writes_are_not_a_repetition() {
        let mut tally = Tally::default();
        tally.add_poll(&records(5_000, "ann", |n| format!("target/t{n}")));
        assert_eq!(tally.worst(), None);
    }
}
