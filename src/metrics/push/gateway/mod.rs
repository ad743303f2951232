//! Pushgateway's API. Each group is one row, with its metrics as Prometheus will read them.

mod protobuf;
mod request;

pub use request::{GroupRequest, MAX_BODY_BYTES};

use crate::{PushError, Sender, series::Limit};
use bytes::Bytes;
use data_encoding::HEXLOWER;
use http::Method;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::{collections::BTreeSet, time::Duration};
use tokio::time::Instant;
use watchkeep_base::clock::now;
use watchkeep_job::{Event, row_key};
use watchkeep_model::{Revision, UnixMs, exposition::Exposition};
use watchkeep_store::{
    Store, StoreError, WriteError,
    command::{Change, Command, Precondition, Space},
};

/// Limit for one group, a little below the store's limit for a row.
const MAX_ROW_BYTES: usize = 250 << 10;
/// Limit for all groups of one sender, because every push and every scrape reads them all.
const MAX_STORED_BYTES: usize = 2 << 20;
const PAGE: usize = 16;
const DEADLINE: Duration = Duration::from_secs(25);

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Group {
    /// Level 5.
    at: UnixMs,
    /// Level 5.
    pub(crate) series: usize,
    /// Level 5.
    pub(crate) text: String,
}

impl Group {
    pub(crate) fn is_live(&self, sender: &Sender, now: UnixMs) -> bool {
        self.at >= sender.created && now.since(self.at) < sender.limits.expiry_ms
    }
}

pub(crate) struct Row {
    key: Bytes,
    revision: Revision,
    pub(crate) group: Group,
}

/// The sender's groups, including expired ones.
pub(crate) fn groups(store: &Store, sender: &Sender) -> Result<Vec<Row>, StoreError> {
    let prefix = row_key(sender.name.as_str(), "group/").into_bytes();
    let mut rows = Vec::new();
    let mut start = prefix.clone();
    loop {
        let page = store.rows(Space::Job, &start, PAGE)?;
        let page: Vec<_> = page.into_iter().filter(|(key, ..)| key.starts_with(&prefix)).collect();
        let is_last = page.len() < PAGE;
        for (key, revision, value) in page {
            start = [&key[..], &[0]].concat();
            rows.push(Row {
                key,
                revision,
                group: serde_json::from_slice(&value).unwrap_or_default(),
            });
        }
        if is_last {
            return Ok(rows);
        }
    }
}

pub(crate) async fn apply(
    store: &Store,
    sender: &Sender,
    request: &GroupRequest<'_>,
) -> Result<(), PushError> {
    let grouping = request.grouping()?;
    let hash = Sha256::digest(serde_json::to_vec(&grouping).unwrap_or_default());
    let key = row_key(sender.name.as_str(), &format!("group/{}", HEXLOWER.encode(&hash[..16])));
    let pushed = request.metrics(&grouping, sender)?;
    let not_stored = |error: WriteError| PushError::NotStored(error.to_string());
    let until = Instant::now() + DEADLINE;
    loop {
        let command = command(store, sender, key.clone().into(), request.method, &pushed)?;
        let left = until.saturating_duration_since(Instant::now());
        match store.write(command, left).await {
            Ok(_) => return Ok(()),
            // Another push to these groups came first.
            Err(WriteError::Precondition(_)) if !left.is_zero() => {
                store.barrier(left).await.map_err(not_stored)?;
            }
            Err(error) => return Err(not_stored(error)),
        }
    }
}

/// The command for a push. It also deletes the sender's expired groups.
fn command(
    store: &Store,
    sender: &Sender,
    key: Bytes,
    method: &Method,
    pushed: &Exposition,
) -> Result<Command, PushError> {
    let now = now();
    let mut conditions = Vec::new();
    let mut changes = Vec::new();
    let mut own = None;
    let mut series = 0;
    let mut bytes = 0;
    for row in groups(store, sender)? {
        if row.key == key {
            own = Some(row);
        } else if row.group.is_live(sender, now) {
            (series, bytes) = (series + row.group.series, bytes + row.group.text.len());
        } else {
            conditions.push(Precondition::Row(Space::Job, row.key.clone(), Some(row.revision)));
            changes.push(Change::DeleteRow(Space::Job, row.key));
        }
    }
    let internal = |error: serde_json::Error| PushError::Unavailable(error.to_string());
    if method == Method::DELETE {
        changes.push(Change::DeleteRow(Space::Job, key));
    } else {
        let mut metrics = pushed.clone();
        if method == Method::POST {
            conditions.push(Precondition::Row(
                Space::Job,
                key.clone(),
                own.as_ref().map(|it| it.revision),
            ));
            let before = own.filter(|it| it.group.is_live(sender, now));
            keep_others(&mut metrics, before.as_ref().map_or("", |it| &it.group.text));
        }
        let group = Group { at: now, series: metrics.samples.len(), text: metrics.to_string() };
        let value = serde_json::to_vec(&group).map_err(internal)?;
        if series + group.series > sender.limits.max_series {
            return Err(PushError::Invalid(sender.over_limit(Limit::Own)));
        } else if value.len() > MAX_ROW_BYTES || bytes + group.text.len() > MAX_STORED_BYTES {
            return Err(request::too_large());
        }
        changes.push(Change::PutRow(Space::Job, key, value.into()));
        changes.extend(
            watchkeep_job::changes(sender.name.as_str(), Event::Push(None), now, "")
                .map_err(internal)?,
        );
    }
    Command::new(format!("job/{}", sender.name), "a push", conditions, changes)
        .map_err(|error| PushError::Unavailable(error.to_string()))
}

/// Adds the metrics of `stored` that have other names.
fn keep_others(metrics: &mut Exposition, stored: &str) {
    let mut before = Exposition::default();
    // It was written by this module.
    let _ = before.read(stored, usize::MAX);
    let names: BTreeSet<&String> = metrics.samples.iter().map(|it| &it.name).collect();
    before.samples.retain(|it| !names.contains(&it.name));
    metrics.samples.append(&mut before.samples);
    before.types.append(&mut metrics.types);
    metrics.types = before.types;
}
