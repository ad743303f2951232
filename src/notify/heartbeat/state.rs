//! Which warnings were sent, in a row that any leader can read. It is written before and after sending, so a
//! warning is sent once, or twice if the leader dies in between.
//!
//! ```text
//!         stopped          accepted        healthy
//! nothing ───────► unsent ──────────► sent ───────► recovery sent, nothing
//!                    └──────────── healthy ──────────────▲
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
    #[serde(rename = "told")]
    pub(super) warnings: BTreeMap<String, WarningState>,
}

/// One trouble.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct WarningState {
    pub(super) trouble: Trouble,
    /// When it was found.
    pub(super) since: UnixMs,
    /// At least one destination has accepted the warning.
    #[serde(rename = "is_told")]
    pub(super) is_sent: bool,
}

/// A change that must be reported.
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
        // If the row cannot be read, the warnings are sent again.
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

    /// The changes to report, given the current verdict.
    pub(super) fn news(&self, now: &Verdict) -> Vec<News> {
        let is_new =
            |trouble: &&Trouble| self.warnings.get(&trouble.key()).is_none_or(|it| !it.is_sent);
        let begun = now.stopped.iter().filter(is_new).cloned().map(News::Begun);
        let over = self.warnings.iter().filter(|(key, _)| now.healthy.contains(*key));
        begun.chain(over.map(|(_, warning)| News::Over(warning.clone()))).collect()
    }

    /// Records a trouble before its warning is sent. One that is already recorded keeps its time.
    pub(super) fn begin(&mut self, trouble: Trouble, now: UnixMs) -> WarningState {
        let new = WarningState { trouble, since: now, is_sent: false };
        self.warnings.entry(new.trouble.key()).or_insert(new).clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn verdict(stopped: &[Trouble], healthy: &[&str]) -> Verdict {
        Verdict {
            stopped: stopped.to_vec(),
            healthy: healthy.iter().map(|key| (*key).to_owned()).collect(),
        }
    }

    #[test]
    fn a_trouble_is_reported_only_when_it_begins_and_when_it_ends() {
        let stopped = verdict(&[Trouble::Queue], &[]);
        let mut row = WarningRow::default();
        assert_eq!(row.news(&stopped), [News::Begun(Trouble::Queue)]);
        let first = row.begin(Trouble::Queue, UnixMs(5));
        // The leader that recorded it has died, perhaps before sending.
        assert_eq!(row.news(&stopped), [News::Begun(Trouble::Queue)]);
        assert_eq!(row.begin(Trouble::Queue, UnixMs(9)), first);
        row.warnings.get_mut("queue").unwrap().is_sent = true;
        assert_eq!(row.news(&stopped), []);
        assert_eq!(row.news(&verdict(&[], &["alertmanager"])), [], "nobody knows");
        let over = WarningState { is_sent: true, ..first };
        assert_eq!(row.news(&verdict(&[], &["queue"])), [News::Over(over)]);
    }

    proptest! {
        /// Whatever comes and goes: beginnings and ends of a trouble take turns.
        #[test]
        fn beginnings_and_ends_take_turns(steps in prop::collection::vec(0..3_u8, 0..40)) {
            let mut row = WarningRow::default();
            let mut sent = Vec::new();
            for step in steps {
                let now = match step {
                    0 => verdict(&[Trouble::Alertmanager], &[]),
                    1 => verdict(&[], &["alertmanager"]),
                    _ => verdict(&[], &[]),
                };
                for news in row.news(&now) {
                    match news {
                        News::Begun(trouble) => {
                            let key = trouble.key();
                            row.begin(trouble, UnixMs(1));
                            row.warnings.get_mut(&key).unwrap().is_sent = true;
                            sent.push(true);
                        }
                        News::Over(over) => {
                            row.warnings.remove(&over.trouble.key());
                            sent.push(false);
                        }
                    }
                }
            }
            prop_assert!(sent.first().is_none_or(|first| *first));
            prop_assert!(sent.windows(2).all(|pair| pair[0] != pair[1]), "{sent:?}");
        }
    }
}
