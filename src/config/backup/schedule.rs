//! The record of the backups that were made, and when the next one is due.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use watchkeep_model::{Revision, UnixMs, duration::duration_ms, spec::BackupSettings};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};

/// Its key in [`Space::Cluster`]. Binaries that do not know it leave it alone.
const ROW: &[u8] = b"backups";
/// Exists once any backup has been made, also a downloaded one. The setup checklist reads it.
pub const BACKED_UP_ROW: &str = "first_steps/backed_up";
/// Delay before a retry after a failure.
const RETRY_MS: u64 = 5 * 60 * 1000;

/// The backups of one cluster in one place.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Record {
    /// A restored cluster has the row of another one.
    cluster_id: String,
    /// As [`Schedule::place`].
    place: String,
    /// The newest first.
    pub backups: Vec<Backup>,
    /// Why the last attempt failed, or left something undone.
    pub failure: Option<Failure>,
}

/// A backup that was stored and read back.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backup {
    /// Its file name.
    pub name: String,
    /// When it was made.
    pub at: UnixMs,
    pub bytes: u64,
    /// Names of the nodes that have a copy; empty for a bucket.
    pub nodes: Vec<String>,
}

/// Attempts that have failed in a row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    /// Time of the first failure.
    pub since: UnixMs,
    /// Time of the last failure.
    pub at: UnixMs,
    /// The error message of the last failure.
    pub reason: String,
}

/// The settings for backups, with their record.
#[derive(Debug, Clone)]
pub struct Schedule {
    /// As declared.
    pub settings: BackupSettings,
    /// Empty after a restore, and after a change of the place.
    pub record: Record,
    revision: Option<Revision>,
}

impl Schedule {
    /// `None` = no backups are scheduled.
    ///
    /// # Errors
    /// The store cannot be read.
    pub fn read(store: &Store) -> Result<Option<Self>, StoreError> {
        let state = store.state();
        let Some(settings) = state.settings().backups.clone() else { return Ok(None) };
        let (revision, row) = store.row(Space::Cluster, ROW)?.unzip();
        let stored = row.and_then(|row| serde_json::from_slice::<Record>(&row).ok());
        let mut schedule = Self { settings, record: Record::default(), revision };
        let cluster_id = state.meta.cluster_id.clone();
        let place = schedule.place();
        let stored = stored.filter(|it| it.cluster_id == cluster_id && it.place == place);
        schedule.record = stored.unwrap_or(Record { cluster_id, place, ..Record::default() });
        Ok(Some(schedule))
    }

    /// `nodes`, the path of a folder, or `s3://ENDPOINT/BUCKET/PREFIX`.
    #[must_use]
    pub fn place(&self) -> String {
        match (&self.settings.s3, &self.settings.directory) {
            (Some(s3), _) => format!("s3://{}/{}/{}", s3.endpoint, s3.bucket, s3.prefix)
                .trim_end_matches('/')
                .to_owned(),
            (None, Some(directory)) => directory.clone(),
            (None, None) => "nodes".to_owned(),
        }
    }

    /// Since when a backup is due; `None` = nothing has been tried yet.
    fn due(&self) -> Option<UnixMs> {
        let every_ms = duration_ms(&self.settings.every).unwrap_or(u64::MAX);
        let after_last =
            self.record.backups.first().map(|it| UnixMs(it.at.0.saturating_add(every_ms)));
        after_last.or_else(|| Some(self.record.failure.as_ref()?.since))
    }

    /// When the next attempt is made.
    #[must_use]
    pub fn next_attempt(&self, now: UnixMs) -> UnixMs {
        // A backup dated in the future comes from a wrong clock, and must not delay all further ones.
        let is_credible =
            self.record.backups.first().is_none_or(|last| last.at.0 <= now.0 + RETRY_MS);
        let due = self.due().filter(|_| is_credible).unwrap_or(now);
        let failure = self.record.failure.as_ref().filter(|it| it.at <= now && it.at >= due);
        failure.map_or(due, |failure| UnixMs(failure.at.0 + RETRY_MS))
    }

    /// For how long a backup has been due.
    #[must_use]
    pub fn overdue_ms(&self, now: UnixMs) -> u64 {
        self.due().map_or(0, |due| now.0.saturating_sub(due.0))
    }

    /// Records a backup, and forgets those beyond the number to keep.
    pub fn add(&mut self, backup: Backup) {
        self.record.backups.retain(|earlier| earlier.at < backup.at);
        self.record.backups.insert(0, backup);
        self.record.backups.truncate(usize::from(self.settings.keep).max(1));
        self.record.failure = None;
    }

    /// Records a failure.
    pub fn fail(&mut self, at: UnixMs, reason: String) {
        let since = self.record.failure.as_ref().map_or(at, |earlier| earlier.since);
        self.record.failure = Some(Failure { since, at, reason });
    }

    /// The write of the record, unless another node has written it since it was read.
    #[must_use]
    pub fn write(&self) -> (Precondition, Change) {
        let key = Bytes::from_static(ROW);
        let row = serde_json::to_vec(&self.record).unwrap_or_default();
        let unchanged = Precondition::Row(Space::Cluster, key.clone(), self.revision);
        (unchanged, Change::PutRow(Space::Cluster, key, row.into()))
    }
}

/// Records that a backup was made, in [`BACKED_UP_ROW`].
#[must_use]
pub fn backed_up(at: UnixMs) -> Change {
    let key = Bytes::from_static(BACKED_UP_ROW.as_bytes());
    Change::PutRow(Space::Cluster, key, at.to_string().into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const HOUR: u64 = 3_600_000;

    fn schedule() -> Schedule {
        let settings = json!({"passphrase_secret": "p", "every": "6h", "keep": 2});
        Schedule {
            settings: serde_json::from_value(settings).unwrap(),
            record: Record::default(),
            revision: None,
        }
    }

    fn backup(hour: u64) -> Backup {
        Backup { name: hour.to_string(), at: UnixMs(hour * HOUR), bytes: 1, nodes: Vec::new() }
    }

    #[test]
    fn the_first_is_due_at_once_and_a_failed_one_is_retried_and_stays_overdue() {
        let mut schedule = schedule();
        let at = |hour: u64| UnixMs(hour * HOUR);
        assert_eq!(schedule.next_attempt(at(1)), at(1));
        schedule.fail(at(1), "full".into());
        schedule.fail(at(2), "full".into());
        assert_eq!(schedule.next_attempt(at(2)), UnixMs(2 * HOUR + RETRY_MS));
        assert_eq!(schedule.overdue_ms(at(3)), 2 * HOUR);
        schedule.add(backup(3));
        assert_eq!((schedule.next_attempt(at(4)), schedule.overdue_ms(at(4))), (at(9), 0));
        schedule.fail(at(4), "one by hand".into());
        assert_eq!((schedule.next_attempt(at(5)), schedule.overdue_ms(at(10))), (at(9), HOUR));
    }

    #[test]
    fn the_newest_are_kept_and_a_wrong_clock_holds_up_nothing() {
        let mut schedule = schedule();
        [1, 2, 9000].into_iter().for_each(|hour| schedule.add(backup(hour)));
        assert_eq!(schedule.record.backups, [backup(9000), backup(2)]);
        assert_eq!(schedule.next_attempt(UnixMs(3 * HOUR)), UnixMs(3 * HOUR));
        schedule.add(backup(3));
        assert_eq!(schedule.record.backups, [backup(3), backup(2)]);
    }
}
