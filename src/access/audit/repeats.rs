//! Notices who writes the same again and again: two parts that undo each other's work, or a script
//! that runs in circles. Nothing fails by it, but it fills the log and pushes everything else out
//! of the audit. It is shown and not stopped: who of two is right only their owner knows.
//!
//! Counted by the records of the audit, which everything that changes something leaves, and by this
//! node's own clock, since those of the writers may differ.

use std::{
    collections::{BTreeMap, VecDeque},
    time::Duration,
};
use watchkeep_model::{
    audit::{Ending, Record, Verb},
    cluster::DeclaredState,
};
use watchkeep_store::{Store, StoreError};
use watchkeep_task::{RoundResult, Task};

/// Between two looks, and how many of them are added up: a minute.
const LOOK: Duration = Duration::from_secs(10);
const LOOKS: usize = 6;
/// So many times a minute nobody means to do the same; at this rate the audit holds a day and a
/// half.
const MANY: u32 = 100;
/// Records read at a look; a writer that leaves more is seen by these.
const READ: u64 = 5_000;

/// Who did what about what.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct RepeatKey {
    actor: String,
    verb: Verb,
    about: String,
}

/// How often, look by look.
#[derive(Default)]
struct Tally {
    looks: VecDeque<BTreeMap<RepeatKey, u32>>,
}

/// Hears what is to be said now; `None` = nobody repeats anything.
pub type Say = Box<dyn Fn(Option<String>) + Send + Sync>;

/// Every node counts, and the leader reports.
pub struct RepeatDetector {
    store: Store,
    report: Say,
    tally: Tally,
    last_seq: u64,
}

impl RepeatDetector {
    #[must_use]
    pub fn new(store: Store, report: Say) -> Self {
        let last_seq = store.audit_ends().map_or(0, |ends| ends.head.seq);
        Self { store, report, tally: Tally::default(), last_seq }
    }
}

impl Task for RepeatDetector {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(LOOK).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let (store, after) = (self.store.clone(), self.last_seq);
        let (records, head) = tokio::task::spawn_blocking(move || newer(&store, after)).await??;
        self.last_seq = head;
        let was_repeating = self.tally.worst().is_some();
        self.tally.look(&records);
        let worst = self.tally.worst();
        if let Some((deed, n)) = worst.as_ref().filter(|_| !was_repeating) {
            tracing::warn!(?deed, n, "the same was written again and again for a minute");
        }
        let worst = worst.filter(|_| self.store.raft().borrow().is_leader);
        (self.report)(worst.map(|(deed, n)| words(&deed, n, &self.store.state())));
        Ok(())
    }
}

/// What came after record `seen`, and the newest number.
fn newer(store: &Store, seen: u64) -> Result<(Vec<Record>, u64), StoreError> {
    let head = store.audit_ends()?.head.seq;
    let from = seen.max(head.saturating_sub(READ));
    let limit = usize::try_from(head.saturating_sub(from)).unwrap_or_default();
    let rows = if limit == 0 { Vec::new() } else { store.audit_after(from, limit)? };
    Ok((rows.iter().filter_map(|row| serde_json::from_str(&row.text).ok()).collect(), head))
}

impl Tally {
    fn look(&mut self, records: &[Record]) {
        let mut counts = BTreeMap::new();
        // Refusals are merged before they are written.
        for record in records.iter().filter(|record| record.note.outcome == Ending::Done) {
            *counts.entry(RepeatKey::of(record)).or_insert(0) += 1;
        }
        self.looks.push_back(counts);
        if self.looks.len() > LOOKS {
            self.looks.pop_front();
        }
    }

    /// What was done most often, where that is too often.
    fn worst(&self) -> Option<(RepeatKey, u32)> {
        let mut sums: BTreeMap<&RepeatKey, u32> = BTreeMap::new();
        for (deed, n) in self.looks.iter().flatten() {
            *sums.entry(deed).or_insert(0) += n;
        }
        let worst = sums.into_iter().max_by_key(|(_, n)| *n)?;
        (worst.1 >= MANY).then(|| (worst.0.clone(), worst.1))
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

fn words(deed: &RepeatKey, n: u32, state: &DeclaredState) -> String {
    let RepeatKey { actor, verb, about } = deed;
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
    fn the_same_by_the_same_many_times_a_minute_is_noticed_and_forgotten_a_minute_later() {
        let mut tally = Tally::default();
        let state = fixture::cluster(3);
        let member = state.members.values().next().unwrap();
        let actor = format!("node/{}", member.id);
        for _ in 0..5 {
            assert_eq!(tally.worst(), None);
            tally.look(&records(20, &actor, |_| "4 components".into()));
        }
        let (deed, n) = tally.worst().unwrap();
        assert_eq!(n, 100);
        let text = words(&deed, n, &state);
        assert!(text.contains(&member.name) && text.contains("bundle-add"), "{text}");
        for _ in 0..LOOKS {
            tally.look(&[]);
        }
        assert_eq!(tally.worst(), None);
    }

    #[test]
    fn many_different_things_are_no_repetition() {
        let mut tally = Tally::default();
        tally.look(&records(5_000, "ann", |n| format!("target/t{n}")));
        assert_eq!(tally.worst(), None);
    }
}
