//! The state of Thanos' programs and of Garage, from their metrics and logs. Pure.

use serde::{Deserialize, Serialize};
use std::time::Duration;
use watchkeep_model::{
    NodeId, UnixMs,
    shard::{PROMETHEUS, SIDECARS},
};
use watchkeep_observe::exposition::{sample, samples};
use watchkeep_web::open::Open;

/// A sidecar looks for new blocks twice a minute, and logs its error each time.
const RECENT_MS: u64 = 3 * 60 * 1000;

/// What a Prometheus has uploaded to long-term storage.
#[derive(Debug, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct StorageUploads {
    /// Name of its node.
    pub node: String,
    /// `prometheus`, or that of another shard.
    pub program: String,
    /// Blocks since the sidecar started.
    pub blocks: u64,
    /// The last successful upload, RFC 3339; none = not since the sidecar started.
    pub last: Option<String>,
    /// Why uploads fail at the moment, for operators; empty = they do not.
    pub error: String,
    /// Whether any upload has failed since the sidecar started.
    pub has_failed: bool,
}

/// A Store, which serves queries from long-term storage.
#[derive(Debug, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct StorageReader {
    /// Name of its node.
    pub node: String,
    /// The blocks that it has loaded.
    pub blocks: u64,
    /// Blocks that Watchkeep did not upload, and that it ignores.
    pub left_out: u64,
    /// Why it does not respond, or why its last synchronisation failed, for operators; empty = neither.
    pub error: String,
    /// Whether any synchronisation has failed since it started.
    #[serde(skip)]
    pub(super) has_failed: bool,
}

/// Compact: merges and deletes blocks in long-term storage.
#[derive(Debug, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct StorageCompact {
    /// Name of its node.
    pub node: String,
    /// It has halted, and needs an operator.
    pub halted: bool,
    /// Its completed iterations since it started.
    pub runs: u64,
    /// Its compactions since it started.
    pub made: u64,
    /// Compactions that it has planned.
    pub waiting: u64,
    /// Why it has halted, why its last iteration failed, or why it does not respond, for operators; empty = none of these.
    pub error: String,
    #[serde(skip)]
    pub(super) is_silent: bool,
    /// Whether any iteration has failed since it started.
    #[serde(skip)]
    pub(super) has_failed: bool,
}

/// A node that holds part of the site's own long-term storage.
#[derive(Debug, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct StorageNode {
    pub node: String,
    #[schema(value_type = StorageNodeState)]
    pub state: Open<StorageNodeState>,
    /// Free bytes on its disk; none = unknown.
    pub free: Option<u64>,
    /// The data blocks of Garage that belong on it.
    pub pieces: u64,
    /// The blocks that it has yet to check, and to fetch if they are missing. Each new one is checked some minutes later.
    pub waiting: u64,
    /// Why it does not respond; empty = it does.
    pub error: String,
}

/// The state of such a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum StorageNodeState {
    /// It holds its share.
    Ready,
    /// It keeps what it has, but its disk is full.
    Full,
    /// It is not in Garage's layout yet.
    New,
    /// Garage or the node does not respond.
    Silent,
    /// Garage does not run there: no bundle brought it, or it has not been started yet.
    Missing,
}

/// A disk with less free space may not take another block of metrics.
const MIN_FREE_BYTES: u64 = 1 << 30;

impl StorageNode {
    /// From the metrics of its Garage; `None` = Garage does not run there.
    pub(super) fn new(name: &str, id: NodeId, metrics: Option<Result<String, String>>) -> Self {
        let is_running = metrics.is_some();
        let (text, error) = split(metrics.unwrap_or_else(|| Ok(String::new())));
        let free = samples(&text, "garage_local_disk_avail").map(|(_, bytes)| bytes);
        let free = free.reduce(f64::min).map(whole);
        let zone = format!("role_zone=\"{id}\"");
        let mut parts = samples(&text, "cluster_layout_node_connected");
        let state = match (is_running, error.is_empty()) {
            (false, _) => StorageNodeState::Missing,
            (true, false) => StorageNodeState::Silent,
            _ if !parts.any(|(labels, _)| labels.contains(&zone)) => StorageNodeState::New,
            _ if free.is_some_and(|free| free < MIN_FREE_BYTES) => StorageNodeState::Full,
            _ => StorageNodeState::Ready,
        };
        Self {
            node: name.to_owned(),
            state: state.into(),
            free,
            pieces: total(&text, "block_rc_size"),
            waiting: total(&text, "block_resync_queue_length"),
            error,
        }
    }
}

impl StorageUploads {
    pub(super) fn new(node: &str, sidecar: &str, metrics: Result<String, String>) -> Self {
        let position = SIDECARS.iter().position(|name| *name == sidecar).unwrap_or_default();
        let (text, error) = split(metrics);
        let last = samples(&text, "thanos_objstore_bucket_last_successful_upload_time")
            .map(|(_, seconds)| seconds)
            .fold(0.0, f64::max);
        let last = Duration::try_from_secs_f64(last).ok().filter(|last| !last.is_zero());
        let last = last.and_then(|last| u64::try_from(last.as_millis()).ok());
        Self {
            node: node.to_owned(),
            program: PROMETHEUS[position].into(),
            blocks: total(&text, "thanos_shipper_uploads_total"),
            last: last.map(|ms| UnixMs(ms).to_string()),
            error,
            has_failed: total(&text, "thanos_shipper_dir_sync_failures_total") > 0,
        }
    }
}

impl StorageReader {
    pub(super) fn new(node: &str, metrics: Result<String, String>) -> Self {
        let (text, error) = split(metrics);
        let excluded = |labels: &str| labels.contains("state=\"label-excluded\"");
        let left_out = samples(&text, "thanos_blocks_meta_synced")
            .find_map(|(labels, n)| excluded(labels).then_some(n));
        Self {
            node: node.to_owned(),
            blocks: total(&text, "thanos_bucket_store_blocks_loaded"),
            left_out: left_out.map_or(0, whole),
            error,
            has_failed: total(&text, "thanos_blocks_meta_sync_failures_total") > 0,
        }
    }
}

impl StorageCompact {
    pub(super) fn new(node: &str, metrics: Result<String, String>) -> Self {
        let (text, error) = split(metrics);
        Self {
            node: node.to_owned(),
            halted: total(&text, "thanos_compact_halted") > 0,
            runs: total(&text, "thanos_compact_iterations_total"),
            made: total(&text, "thanos_compact_group_compactions_total"),
            waiting: total(&text, "thanos_compact_todo_compactions"),
            is_silent: !error.is_empty(),
            error,
            has_failed: total(&text, "thanos_compact_retries_total") > 0,
        }
    }
}

fn split(metrics: Result<String, String>) -> (String, String) {
    match metrics {
        Ok(text) => (text, String::new()),
        Err(error) => (String::new(), error),
    }
}

/// The sum over all series of a metric.
fn total(metrics: &str, name: &str) -> u64 {
    let labelled: f64 = samples(metrics, name).map(|(_, value)| value).sum();
    whole(labelled + sample(metrics, name).unwrap_or_default())
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "counts and bytes")]
const fn whole(value: f64) -> u64 {
    value as u64
}

/// A line of a log.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Line {
    ts: String,
    level: String,
    msg: String,
    err: String,
}

/// The lines of a log, the last one first.
fn lines(log: &str) -> impl Iterator<Item = Line> {
    log.lines().rev().filter_map(|line| serde_json::from_str(line).ok())
}

/// Its errors, the last one first.
fn errors(log: &str) -> impl Iterator<Item = Line> {
    lines(log).filter(|it| matches!(it.level.as_str(), "warn" | "error") && !it.err.is_empty())
}

/// The last error, if it is from the last minutes.
pub(super) fn recent_error(log: &str, now: UnixMs) -> Option<String> {
    let last = errors(log).next()?;
    let is_recent = UnixMs::parse(&last.ts).is_ok_and(|at| now.since(at) < RECENT_MS);
    is_recent.then_some(last.err)
}

/// Why a Store's last synchronisation failed; `None` if it succeeded.
pub(super) fn sync_error(log: &str) -> Option<String> {
    last_try(log, ["syncing blocks failed", "successfully synchronized block metadata"])
}

/// Why Compact's last iteration failed with an error that it retries; `None` if it succeeded.
pub(super) fn retriable_error(log: &str) -> Option<String> {
    // Its first attempt may come before Garage has the key, and the next one five minutes later. If the key stays
    // missing, every Store says so.
    let error = last_try(log, ["retriable error", "downsampling iterations done"]);
    error.filter(|error| !error.contains("No such key: GK"))
}

/// The error of the last attempt, given the messages that are logged on failure and on success.
fn last_try(log: &str, messages: [&str; 2]) -> Option<String> {
    let last = lines(log).find(|it| messages.contains(&it.msg.as_str()))?;
    Some(last.err).filter(|why| !why.is_empty())
}

/// Why Compact has halted.
pub(super) fn halt_reason(log: &str) -> Option<String> {
    errors(log).find(|it| it.msg.contains("halting")).map(|it| it.err)
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOG: &str = r#"{"level":"error","ts":"2026-11-21T11:00:00.1Z","msg":"critical error detected; halting","err":"overlaps"}
{"level":"info","ts":"2026-11-21T11:59:00.1Z","msg":"cleaning"}
{"level":"warn","ts":"2026-11-21T11:59:30.1Z","err":"upload 01: no such bucket","uploaded":0}
not of Thanos
"#;

    #[test]
    fn a_compactor_that_started_before_garage_is_not_failing() {
        let log = |error: &str| {
            format!(
                r#"{{"level":"error","ts":"2026-11-21T11:00:00Z","msg":"retriable error","err":"{error}"}}"#
            )
        };
        assert_eq!(retriable_error(&log("iter bucket: Forbidden: No such key: GK2d17")), None);
        assert_eq!(retriable_error(&log("iter bucket: timeout")).unwrap(), "iter bucket: timeout");
    }

    #[test]
    fn uploads_are_read_from_metrics() {
        let text = "thanos_shipper_uploads_total 3\nthanos_shipper_dir_sync_failures_total 0\n\
            thanos_objstore_bucket_last_successful_upload_time{bucket=\"b\"} 1.7636400005e+09\n";
        let report = StorageUploads::new("a", "thanos_sidecar_1", Ok(text.to_owned()));
        assert_eq!(
            (report.program.as_str(), report.blocks, report.has_failed),
            ("prometheus_1", 3, false)
        );
        assert_eq!(report.last.as_deref(), Some("2025-11-20T12:00:00.500Z"));
        let none = "thanos_objstore_bucket_last_successful_upload_time{bucket=\"b\"} 0\n";
        assert_eq!(StorageUploads::new("a", "thanos_sidecar", Ok(none.to_owned())).last, None);
        let silent = StorageUploads::new("a", "thanos_sidecar", Err("refused".to_owned()));
        assert_eq!((silent.blocks, silent.error.as_str()), (0, "refused"));
    }

    #[test]
    fn a_store_reports_ignored_blocks_and_failed_synchronisations() {
        let text = "thanos_bucket_store_blocks_loaded 7\nthanos_blocks_meta_sync_failures_total 1\n\
            thanos_blocks_meta_synced{state=\"loaded\"} 7\n\
            thanos_blocks_meta_synced{state=\"label-excluded\"} 3\n";
        let report = StorageReader::new("a", Ok(text.to_owned()));
        assert_eq!((report.blocks, report.left_out, report.has_failed), (7, 3, true));

        let log = r#"{"level":"warn","msg":"syncing blocks failed","err":"no such bucket"}
{"level":"warn","msg":"of a query","err":"context canceled"}
"#;
        assert_eq!(sync_error(log).as_deref(), Some("no such bucket"));
        let well = r#"{"level":"info","msg":"successfully synchronized block metadata"}"#;
        assert_eq!(sync_error(&format!("{log}{well}\n")), None);
    }

    #[test]
    fn compact_reports_its_work_and_a_halt() {
        let text = "thanos_compact_halted 1\nthanos_compact_iterations_total 4\n\
            thanos_compact_group_compactions_total{resolution=\"0\"} 2\n\
            thanos_compact_group_compactions_total{resolution=\"300000\"} 1\n";
        let report = StorageCompact::new("a", Ok(text.to_owned()));
        assert_eq!((report.halted, report.runs, report.made, report.waiting), (true, 4, 3, 0));
        assert!(StorageCompact::new("a", Err("refused".to_owned())).is_silent);

        let log =
            r#"{"level":"error","msg":"retriable error","err":"compaction: sync: Access Denied."}"#;
        assert_eq!(retriable_error(log).as_deref(), Some("compaction: sync: Access Denied."));
        let done = r#"{"level":"info","msg":"downsampling iterations done"}"#;
        assert_eq!(retriable_error(&format!("{log}\n{done}\n")), None);
    }

    #[test]
    fn a_garage_node_reports_its_state() {
        let text = |zone: u64, free: &str| {
            format!(
                "block_rc_size 9\nblock_resync_queue_length 2\n\
                 cluster_layout_node_connected{{id=\"ab\",role_zone=\"{zone}\"}} 1\n\
                 garage_local_disk_avail{{volume=\"data\"}} {free}\n\
                 garage_local_disk_avail{{volume=\"metadata\"}} 8e10\n"
            )
        };
        let state = |metrics| StorageNode::new("a", NodeId(7), metrics).state;
        let ready = StorageNode::new("a", NodeId(7), Some(Ok(text(7, "81003266048"))));
        assert_eq!(
            (ready.state, ready.pieces, ready.waiting),
            (StorageNodeState::Ready.into(), 9, 2)
        );
        assert_eq!(ready.free, Some(80_000_000_000));
        assert_eq!(state(Some(Ok(text(7, "1000")))), StorageNodeState::Full);
        assert_eq!(state(Some(Ok(text(70, "8e10")))), StorageNodeState::New);
        assert_eq!(state(Some(Err("refused".to_owned()))), StorageNodeState::Silent);
        assert_eq!(state(None), StorageNodeState::Missing);
    }

    #[test]
    fn the_reason_is_in_the_log() {
        assert_eq!(halt_reason(LOG).as_deref(), Some("overlaps"));
        let at = |text| UnixMs::parse(text).unwrap();
        let recent = recent_error(LOG, at("2026-11-21T12:00:00Z"));
        assert_eq!(recent.as_deref(), Some("upload 01: no such bucket"));
        assert_eq!(recent_error(LOG, at("2026-11-21T12:10:00Z")), None);
    }
}
