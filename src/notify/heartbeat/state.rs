//! What people were told of: a row that whoever leads finds. It is written before anybody is told and
//! again afterwards, so that a trouble is told once, and twice where a leader dies in between.
//!
//! ```text
//!         stopped                 somebody has it              well
//! nothing ───────► to be told ──────────────────► told ──► told that it is over, nothing
//!                      └───────────── well ─────────────────────▲
//! ```

use super::{evaluate::Verdict, trouble::Trouble};
use crate::cluster::{Rows, decode, encode};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{Revision, UnixMs};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};

/// Among the leases, where a binary that does not know it leaves it alone.
const KEY: &[u8] = b"notify/heartbeat";

/// The row.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct WarningRow {
    v: u8,
    /// Each Prometheus whose heartbeat has arrived at any time.
    pub(super) known: BTreeSet<String>,
    /// By [`Trouble::key`].
    pub(super) told: BTreeMap<String, WarningState>,
}

/// One trouble.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct WarningState {
    pub(super) trouble: Trouble,
    /// When it was found.
    pub(super) since: UnixMs,
    /// Somebody has been told.
    pub(super) is_told: bool,
}

/// What there is to say.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum News {
    /// It has stopped.
    Begun(Trouble),
    /// It works again.
    Over(WarningState),
}

impl WarningRow {
    /// As it is now, for [`Self::write`].
    pub(super) fn read(rows: &dyn Rows) -> Result<(Option<Revision>, Self), StoreError> {
        let Some((revision, bytes)) = rows.row(Space::Lease, KEY)? else {
            return Ok((None, Self::default()));
        };
        // One that cannot be read is told anew.
        Ok((Some(revision), decode(&bytes, "heartbeat").unwrap_or_default()))
    }

    /// The write of it, if nobody else wrote meanwhile.
    pub(super) fn write(&self, read: Option<Revision>) -> (Precondition, Change) {
        let key = Bytes::from_static(KEY);
        let row = Self { v: 1, ..self.clone() };
        (
            Precondition::Row(Space::Lease, key.clone(), read),
            Change::PutRow(Space::Lease, key, encode(&row)),
        )
    }

    /// What is to be told, by what is so now.
    pub(super) fn news(&self, now: &Verdict) -> Vec<News> {
        let is_new =
            |trouble: &&Trouble| self.told.get(&trouble.key()).is_none_or(|told| !told.is_told);
        let begun = now.stopped.iter().filter(is_new).cloned().map(News::Begun);
        let over = self.told.iter().filter(|(key, _)| now.well.contains(*key));
        begun.chain(over.map(|(_, told)| News::Over(told.clone()))).collect()
    }

    /// Notes a trouble before anybody is told; that of before keeps its time.
    pub(super) fn begin(&mut self, trouble: Trouble, now: UnixMs) -> WarningState {
        let new = WarningState { trouble, since: now, is_told: false };
        self.told.entry(new.trouble.key()).or_insert(new).clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn verdict(stopped: &[Trouble], well: &[&str]) -> Verdict {
        Verdict {
            stopped: stopped.to_vec(),
            well: well.iter().map(|key| (*key).to_owned()).collect(),
        }
    }

    #[test]
    fn a_trouble_is_told_when_it_begins_and_when_it_ends_and_not_between() {
        let stopped = verdict(&[Trouble::Queue], &[]);
        let mut kept = WarningRow::default();
        assert_eq!(kept.news(&stopped), [News::Begun(Trouble::Queue)]);
        let first = kept.begin(Trouble::Queue, UnixMs(5));
        // Whoever noted it has died, perhaps before anybody was told.
        assert_eq!(kept.news(&stopped), [News::Begun(Trouble::Queue)]);
        assert_eq!(kept.begin(Trouble::Queue, UnixMs(9)), first);
        kept.told.get_mut("queue").unwrap().is_told = true;
        assert_eq!(kept.news(&stopped), []);
        assert_eq!(kept.news(&verdict(&[], &["alertmanager"])), [], "nobody knows");
        let over = WarningState { is_told: true, ..first };
        assert_eq!(kept.news(&verdict(&[], &["queue"])), [News::Over(over)]);
    }

    proptest! {
        /// Whatever comes and goes: beginnings and ends of a trouble take turns.
        #[test]
        fn beginnings_and_ends_take_turns(steps in prop::collection::vec(0..3_u8, 0..40)) {
            let mut kept = WarningRow::default();
            let mut told = Vec::new();
            for step in steps {
                let now = match step {
                    0 => verdict(&[Trouble::Alertmanager], &[]),
                    1 => verdict(&[], &["alertmanager"]),
                    _ => verdict(&[], &[]),
                };
                for news in kept.news(&now) {
                    match news {
                        News::Begun(trouble) => {
                            let key = trouble.key();
                            kept.begin(trouble, UnixMs(1));
                            kept.told.get_mut(&key).unwrap().is_told = true;
                            told.push(true);
                        }
                        News::Over(over) => {
                            kept.told.remove(&over.trouble.key());
                            told.push(false);
                        }
                    }
                }
            }
            prop_assert!(told.first().is_none_or(|first| *first));
            prop_assert!(told.windows(2).all(|pair| pair[0] != pair[1]), "{told:?}");
        }
    }
}
