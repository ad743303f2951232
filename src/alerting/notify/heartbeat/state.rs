//! Which warnings were sent, in a row that any leader can read. It is written before and after sending, so a
//! warning is sent once, or twice if the leader dies in between.
//!
//! ```text
//!         stopped          accepted        healthy
//! nothing ───────► unsent ──────────► sent ───────► recovery sent, nothing
//!                    └──────────── healthy ──────────────▲
//! ```

use super::{evaluate::Verdict, failure::Failure};
use crate::cluster::{Rows, decode, encode};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{Revision, UnixMs, language::Language, observed::Fault};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};

/// The row is stored among the leases, where an older binary that does not know it leaves it alone.
const KEY: &[u8] = b"notify/heartbeat";

/// The stored state of all warnings.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct WarningRow {
    v: u8,
    /// Each Prometheus whose heartbeat has ever arrived.
    pub(super) known: BTreeSet<String>,
    /// By [`Failure::key`].
    #[serde(rename = "told")]
    pub(super) warnings: BTreeMap<String, WarningState>,
}

/// The state of the warning about one failure.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct WarningState {
    #[serde(rename = "trouble")]
    pub(super) failure: Failure,
    /// When it was detected.
    pub(super) since: UnixMs,
    /// At least one destination has accepted the warning.
    #[serde(rename = "is_told")]
    pub(super) is_sent: bool,
}

/// A change that must be reported.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Transition {
    /// A stage has stopped.
    Failed(Failure),
    /// The stage works again.
    Recovered(WarningState),
}

/// The stages without which no alert reaches anybody, as far as they have stopped.
///
/// # Errors
/// The store cannot be read.
pub fn alerting_faults(rows: &dyn Rows) -> Result<Vec<Fault>, StoreError> {
    let warnings = WarningRow::read(rows)?.1.warnings.into_values();
    let stops_all = |it: &WarningState| {
        matches!(it.failure, Failure::Prometheus { .. } | Failure::Alertmanager | Failure::Queue)
    };
    let fault = |it: WarningState| Fault {
        code: "WK-3204".to_owned(),
        object: format!("alerting/{}", it.failure.key()),
        message: it.failure.text(Language::En, false).summary,
        since: it.since,
    };
    Ok(warnings.filter(stops_all).map(fault).collect())
}

impl WarningRow {
    /// Reads the row, and the revision to pass to [`Self::write`].
    pub(super) fn read(rows: &dyn Rows) -> Result<(Option<Revision>, Self), StoreError> {
        let Some((revision, bytes)) = rows.row(Space::Lease, KEY)? else {
            return Ok((None, Self::default()));
        };
        // If the row cannot be read, the warnings are sent again.
        Ok((Some(revision), decode(&bytes, "heartbeat").unwrap_or_default()))
    }

    /// The write that stores the row, provided that it still has the revision `read`.
    pub(super) fn write(&self, read: Option<Revision>) -> (Precondition, Change) {
        let key = Bytes::from_static(KEY);
        let row = Self { v: 1, ..self.clone() };
        (
            Precondition::Row(Space::Lease, key.clone(), read),
            Change::PutRow(Space::Lease, key, encode(&row)),
        )
    }

    /// The changes to report, given the current verdict.
    pub(super) fn transitions(&self, verdict: &Verdict) -> Vec<Transition> {
        let is_new =
            |failure: &&Failure| self.warnings.get(&failure.key()).is_none_or(|it| !it.is_sent);
        let begun = verdict.stopped.iter().filter(is_new).cloned().map(Transition::Failed);
        let over = self.warnings.iter().filter(|(key, _)| verdict.healthy.contains(*key));
        begun.chain(over.map(|(_, warning)| Transition::Recovered(warning.clone()))).collect()
    }

    /// Records a failure before its warning is sent. One that is already recorded keeps its time.
    pub(super) fn begin(&mut self, failure: Failure, now: UnixMs) -> WarningState {
        let new = WarningState { failure, since: now, is_sent: false };
        self.warnings.entry(new.failure.key()).or_insert(new).clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn verdict(stopped: &[Failure], healthy: &[&str]) -> Verdict {
        Verdict {
            stopped: stopped.to_vec(),
            healthy: healthy.iter().map(|key| (*key).to_owned()).collect(),
        }
    }

    #[test]
    fn a_failure_is_reported_only_when_it_begins_and_when_it_ends() {
        let stopped = verdict(&[Failure::Queue], &[]);
        let mut row = WarningRow::default();
        assert_eq!(row.transitions(&stopped), [Transition::Failed(Failure::Queue)]);
        let first = row.begin(Failure::Queue, UnixMs(5));
        // The leader that recorded it has died, perhaps before sending.
        assert_eq!(row.transitions(&stopped), [Transition::Failed(Failure::Queue)]);
        assert_eq!(row.begin(Failure::Queue, UnixMs(9)), first);
        row.warnings.get_mut("queue").unwrap().is_sent = true;
        assert_eq!(row.transitions(&stopped), []);
        assert_eq!(row.transitions(&verdict(&[], &["alertmanager"])), [], "nobody knows");
        let over = WarningState { is_sent: true, ..first };
        assert_eq!(row.transitions(&verdict(&[], &["queue"])), [Transition::Recovered(over)]);
    }

    proptest! {
        /// For any sequence of verdicts, warnings and recoveries alternate.
        #[test]
        fn warnings_and_recoveries_alternate(steps in prop::collection::vec(0..3_u8, 0..40)) {
            let mut row = WarningRow::default();
            let mut sent = Vec::new();
            for step in steps {
                let now = match step {
                    0 => verdict(&[Failure::Alertmanager], &[]),
                    1 => verdict(&[], &["alertmanager"]),
                    _ => verdict(&[], &[]),
                };
                for transition in row.transitions(&now) {
                    match transition {
                        Transition::Failed(failure) => {
                            let key = failure.key();
                            row.begin(failure, UnixMs(1));
                            row.warnings.get_mut(&key).unwrap().is_sent = true;
                            sent.push(true);
                        }
                        Transition::Recovered(over) => {
                            row.warnings.remove(&over.failure.key());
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
