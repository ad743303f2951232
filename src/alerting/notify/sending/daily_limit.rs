//! The most messages that a channel sends in 24 hours. The sender counts in memory, and stores the counts with each
//! claim of an attempt, so that the next leader goes on from them.

use crate::cluster::{Cluster, decode, encode};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, HashMap},
    sync::{Mutex, MutexGuard, PoisonError},
};
use watchkeep_channel as channel;
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState};
use watchkeep_store::{
    StoreError,
    command::{Change, Space},
};

/// For channels that cost money and set no `daily_limit`.
const PAID_DEFAULT: u64 = 100;
/// Among the leases, where an older binary leaves the rows alone.
const PREFIX: &str = "notify/daily/";
const HOUR_MS: u64 = 3_600_000;

/// The limit of the channel `name`, if it has one.
pub(crate) fn of(state: &DeclaredState, name: &str) -> Option<u64> {
    let spec = &state.get(Kind::Channel, name)?.spec;
    let is_paid = spec["type"].as_str().is_some_and(channel::is_paid);
    spec["daily_limit"].as_u64().or(is_paid.then_some(PAID_DEFAULT))
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
struct Row {
    /// Messages by the hour since 1970. Level 5.
    hours: BTreeMap<u64, u64>,
}

impl Row {
    fn reserve(&mut self, limit: u64, now: UnixMs) -> bool {
        let hour = now.0 / HOUR_MS;
        // The oldest hour counts until all of it is 24 hours old.
        self.hours.retain(|counted, _| counted + 24 >= hour);
        let has_room = self.hours.values().sum::<u64>() < limit;
        if has_room {
            *self.hours.entry(hour).or_default() += 1;
        }
        has_room
    }
}

/// By channel.
#[derive(Default)]
pub(crate) struct DailyCounts(Mutex<HashMap<String, Row>>);

impl DailyCounts {
    fn lock(&self) -> MutexGuard<'_, HashMap<String, Row>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Counts one message, and returns the write that stores the count; `None` = the limit is reached.
    pub(crate) fn reserve(
        &self,
        cluster: &dyn Cluster,
        channel: &str,
        limit: u64,
        now: UnixMs,
    ) -> Result<Option<Change>, StoreError> {
        let key = Bytes::from(format!("{PREFIX}{channel}"));
        let stored = match (cluster.row(Space::Lease, &key)?, cluster.rows_under_spool()) {
            // A node without quorum goes on from the cluster's count.
            (None, Some(cluster_rows)) => cluster_rows.row(Space::Lease, &key)?,
            (own, _) => own,
        };
        let stored = || stored.and_then(|(_, row)| decode(&row, "daily count")).unwrap_or_default();
        let mut counts = self.lock();
        let row = counts.entry(channel.to_owned()).or_insert_with(stored);
        Ok(row.reserve(limit, now).then(|| Change::PutRow(Space::Lease, key, encode(row))))
    }

    /// Takes back a message that never reached the service, so that an outage does not use up the limit.
    pub(crate) fn refund(&self, channel: &str) {
        let mut counts = self.lock();
        let latest =
            counts.get_mut(channel).and_then(|row| row.hours.values_mut().rfind(|n| **n > 0));
        if let Some(count) = latest {
            *count -= 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_24_hours_see_more_than_the_limit_and_the_next_day_has_room_again() {
        let mut row = Row::default();
        let minutes = (0..3 * 24 * 60).map(|minute| UnixMs(minute * 60_000));
        let sent: Vec<UnixMs> = minutes.filter(|now| row.reserve(100, *now)).collect();
        assert_eq!(sent.len(), 300);
        assert!(sent.windows(101).all(|many| many[100].since(many[0]) >= 24 * HOUR_MS));
    }
}
