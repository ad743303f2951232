//! What an Alertmanager said and a replica of Prometheus does not confirm yet (see
//! [`super::verdict`]). Alertmanager does not say it twice, so it is kept in rows until it is
//! decided: the leader asks the replicas again every few seconds.
//!
//! The rows lie among the leases, where an older binary that leads for a while leaves them alone.

use super::{
    replica_alerts::ReplicaSource,
    table::{decode, encode},
    verdict::Doubt,
    worker::Submitter,
};
use crate::{
    cluster::Cluster,
    heartbeat,
    intake::submission::{Submission, in_parts},
};
use bytes::Bytes;
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_base::{clock::now_unix_ms, shutdown::Shutdown};
use watchkeep_channel::alert::{Alert, Status};
use watchkeep_model::{Revision, UnixMs};
use watchkeep_store::{StoreError, command::Space};

const PREFIX: &[u8] = b"notify/waiting/";
/// From one look to the next, at the least.
const EVERY: Duration = Duration::from_secs(2);
/// At the most: a look that takes long comes seldom.
const RAREST: Duration = Duration::from_secs(20);
/// A look takes at most this part of the time.
const SHARE: u32 = 20;
/// About the size of a row, in bytes.
const ROW_BYTES: usize = 128 << 10;
/// Rows looked at in one round.
const AT_ONCE: usize = 500;

/// A row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Row {
    /// Format of this row. Level 2.
    v: u8,
    /// A [`Submission`] as nodes hand it to the leader. Level 2.
    submission: Value,
    /// When the doubt ends. Level 2.
    until: UnixMs,
}

/// Where a submission has waited.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct StoredDoubt {
    pub(crate) key: Bytes,
    pub(crate) revision: Revision,
}

/// What a draft adds to these rows, and takes away.
#[derive(Debug, Default)]
pub(crate) struct Waiting {
    puts: BTreeMap<Bytes, Bytes>,
    done: Vec<StoredDoubt>,
}

impl Waiting {
    /// Of `submission`, `alerts` have to wait; `kept` is where it has waited until now.
    pub(crate) fn add(
        &mut self,
        submission: &Submission,
        alerts: Vec<Alert>,
        kept: Option<&StoredDoubt>,
    ) {
        let mut rows = rows(submission, alerts);
        if let Some(kept) = kept
            && rows.remove(&kept.key).is_none()
        {
            self.done.push(kept.clone());
        }
        self.puts.extend(rows);
    }

    /// Rows to be put.
    pub(crate) fn puts(&self) -> impl Iterator<Item = (&Bytes, &Bytes)> {
        self.puts.iter()
    }

    /// Rows of which everything is decided.
    pub(crate) fn done(&self) -> &[StoredDoubt] {
        &self.done
    }
}

/// One or more rows for `alerts`; the same alerts have the same keys, whoever says it again.
fn rows(submission: &Submission, alerts: Vec<Alert>) -> BTreeMap<Bytes, Bytes> {
    let for_ms = submission.doubt.map_or(0, |doubt| doubt.for_ms);
    let until = UnixMs(now_unix_ms().saturating_add(for_ms));
    let (over, firing): (Vec<_>, Vec<_>) =
        alerts.into_iter().partition(|alert| alert.status == Status::Resolved);
    let mut rows = BTreeMap::new();
    for (alerts, told) in [(over, Default::default()), (firing, submission.told.clone())] {
        if alerts.is_empty() {
            continue;
        }
        let webhook = crate::intake::payload::Webhook { alerts, ..submission.webhook.clone() };
        let whole = Submission { webhook, told, receipts: Vec::new(), ..submission.clone() };
        for submission in in_parts(whole, ROW_BYTES) {
            let key = key(&submission);
            let submission = serde_json::to_value(submission).expect("submissions are plain data");
            rows.insert(key, encode(&Row { v: 1, submission, until }));
        }
    }
    rows
}

fn key(submission: &Submission) -> Bytes {
    let mut hash = Sha256::new();
    hash.update(submission.receiver.as_bytes());
    hash.update(encode(&submission.told));
    hash.update(encode(&submission.doubt.map(|doubt| doubt.node)));
    for alert in &submission.webhook.alerts {
        hash.update([u8::from(alert.status == Status::Resolved)]);
        hash.update(alert.fingerprint.0.to_be_bytes());
    }
    let mut key = PREFIX.to_vec();
    key.extend_from_slice(&hash.finalize()[..16]);
    key.into()
}

/// Decides again, while this node leads, what waits.
pub(crate) async fn run(
    cluster: Arc<dyn Cluster>,
    submitter: Submitter,
    looker: Arc<ReplicaSource>,
    shutdown: Shutdown,
) {
    // When a replica was last seen to fire what is said to be over.
    let mut fired: BTreeMap<Bytes, UnixMs> = BTreeMap::new();
    let mut wait = EVERY;
    loop {
        tokio::select! {
            () = shutdown.cancelled() => return,
            () = tokio::time::sleep(wait) => {}
        }
        wait = EVERY;
        if !cluster.leadership().borrow().is_leader {
            fired.clear();
            continue;
        }
        let rows = match read(&*cluster) {
            Ok(rows) => rows,
            Err(error) => {
                tracing::error!(%error, "alerts that wait cannot be read");
                continue;
            }
        };
        fired.retain(|key, _| rows.iter().any(|(kept, ..)| kept.key == *key));
        if rows.is_empty() {
            continue;
        }
        let begun = Instant::now();
        let now = UnixMs(now_unix_ms());
        let sight = looker.look(&cluster.state(), &heartbeat::known(&*cluster)).await;
        let decided = rows.into_iter().map(|(kept, submission, until)| {
            let since = fired.get(&kept.key).copied().unwrap_or(now);
            let (submitter, sight) = (&submitter, sight.clone());
            async move {
                let submission = again(submission, until, now, since);
                let key = kept.key.clone();
                (key, submitter.decide(submission, sight, kept).await)
            }
        });
        for (key, decided) in join_all(decided).await {
            match decided {
                Ok(()) => {
                    fired.insert(key, now);
                }
                Err(error) => tracing::debug!(%error, "alerts wait on"),
            }
        }
        wait = (begun.elapsed() * SHARE).clamp(EVERY, RAREST);
    }
}

/// What has waited, as of `now`. An end lies where a replica was last seen to fire it.
fn again(mut submission: Submission, until: UnixMs, now: UnixMs, fired: UnixMs) -> Submission {
    submission.received = now;
    let left = |doubt: Doubt| Doubt { for_ms: until.since(now), ..doubt };
    submission.doubt = submission.doubt.map(left);
    for alert in &mut submission.webhook.alerts {
        alert.ends_at = alert.ends_at.map(|end| end.max(fired));
    }
    submission
}

fn read(cluster: &dyn Cluster) -> Result<Vec<(StoredDoubt, Submission, UnixMs)>, StoreError> {
    let rows = cluster.rows(Space::Lease, PREFIX, AT_ONCE)?;
    let own = rows.into_iter().take_while(|(key, ..)| key.starts_with(PREFIX));
    Ok(own
        .filter_map(|(key, revision, bytes)| {
            let row = decode::<Row>(&bytes, "waiting alerts")?;
            let submission = serde_json::from_value(row.submission)
                .inspect_err(|error| tracing::error!(%error, "waiting alerts cannot be read"));
            Some((StoredDoubt { key, revision }, submission.ok()?, row.until))
        })
        .collect())
}
