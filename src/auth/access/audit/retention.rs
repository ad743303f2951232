//! Retention of audit records. The leader removes those beyond the limits of `settings.audit`, and records that it
//! did. The remaining records still form a hash chain, which starts at the anchor.

use crate::write;
use watchkeep_base::clock::now;
use watchkeep_model::{
    UnixMs,
    audit::{Note, Record, Verb},
    cluster::AUDIT_LEVEL,
    spec::AuditSettings,
};
use watchkeep_store::{Store, StoreError, command::Change};

const DAY_MS: u64 = 24 * 3_600_000;

fn settings(store: &Store) -> AuditSettings {
    store.state().settings().audit.clone()
}

/// Removes the records that have expired at `at`, and returns how many. If the write fails, they are left for the next
/// run.
pub async fn prune(store: &Store, at: UnixMs) -> Result<u64, StoreError> {
    let level = store.state().meta.feature_level;
    if (1..AUDIT_LEVEL).contains(&level) {
        return Ok(0);
    }
    let first_anchor = store.audit_ends()?.anchor.seq;
    let Some(below) = cutoff(store, &settings(store), at)? else { return Ok(0) };
    loop {
        let before = store.audit_ends()?.anchor.seq;
        let note =
            Note::done(now(), "system", Verb::AuditPrune).about(format!("records below {below}"));
        let mut changes = vec![Change::PruneAudit(below)];
        if before == first_anchor {
            changes.push((&note).into());
        }
        if let Err(error) = write(store, "system", "audit pruned", Vec::new(), changes).await {
            tracing::debug!(%error, "audit not pruned");
        }
        let after = store.audit_ends()?.anchor.seq;
        if after == before || after + 1 >= below {
            return Ok(after - first_anchor);
        }
    }
}

/// The sequence number below which records are removed. `None` while too few have expired to be worth an audit record.
fn cutoff(store: &Store, limits: &AuditSettings, at: UnixMs) -> Result<Option<u64>, StoreError> {
    let ends = store.audit_ends()?;
    let n_kept = ends.head.seq - ends.anchor.seq;
    let max_records = u64::from(limits.records);
    let too_many =
        (n_kept > max_records + max_records / 100).then(|| ends.head.seq + 1 - max_records);
    let limit = |days: u64| UnixMs(at.0.saturating_sub(days * DAY_MS));
    let days = u64::from(limits.days);
    let too_old = if is_older(store, ends.anchor.seq + 1, limit(days + 1))? {
        Some(first_since(store, (ends.anchor.seq + 1, ends.head.seq), limit(days))?)
    } else {
        None
    };
    Ok(too_many.max(too_old))
}

/// The first record in the range that is not older than `limit`; the last one if all are. It does not bisect: one
/// record from a boot in 1970 would take all earlier ones with it.
fn first_since(store: &Store, range: (u64, u64), limit: UnixMs) -> Result<u64, StoreError> {
    let (mut seq, last) = range;
    while seq < last && is_older(store, seq, limit)? {
        seq += 1;
    }
    Ok(seq)
}

fn is_older(store: &Store, seq: u64, limit: UnixMs) -> Result<bool, StoreError> {
    let rows = store.audit_after(seq - 1, 1)?;
    let record = rows.first().and_then(|row| serde_json::from_str::<Record>(&row.text).ok());
    Ok(record.is_some_and(|record| record.note.at < limit))
}
