//! Finds gaps and overlaps among the blocks in long-term storage, from a Store's list of them. Pure.
//!
//! Gaps raise no alert: one stays for as long as the series around it, so its alert would never end. What makes them
//! does: failing uploads, and missing replicas. Overlaps halt Compact, which has an alert.

use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    UnixMs,
    shard::{LABEL as SHARD, OF_RULE, PROMETHEUS, RULE},
};
use watchkeep_render::thanos::ORIGIN;

/// The Store's list of the blocks that it reads, without those that were merged into others.
pub(super) const PATH: &str = "/api/v1/blocks?view=loaded";

/// A block begins with its first sample, which may come a little after the end of the one before.
const SHORTEST_GAP_MS: i64 = 10 * 60 * 1000;
/// The most gaps, and the most overlaps, that are listed.
const MAX_SPANS: usize = 20;

/// Gaps and overlaps of the blocks in long-term storage.
#[derive(Debug, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct StorageBlocks {
    /// Periods for which no replica has a block, between periods that have one. The latest 20, the newest first.
    pub gaps: Vec<StorageSpan>,
    /// How many there are in all.
    pub gaps_total: usize,
    /// Periods that two blocks of one Prometheus cover; Compact halts at them. The latest 20, the newest first.
    pub overlaps: Vec<StorageSpan>,
    /// How many there are in all.
    pub overlaps_total: usize,
    /// Blocks that another Watchkeep cluster has uploaded, such as the one that this was restored from. Graphs here
    /// include them.
    pub foreign: usize,
}

/// A period in long-term storage.
#[derive(
    Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, utoipa::ToSchema,
)]
pub struct StorageSpan {
    /// Its beginning, RFC 3339.
    pub from: String,
    /// Its end, RFC 3339.
    pub to: String,
    /// `prometheus`, or that of another shard; none = all of them.
    pub program: Option<String>,
    /// The blocks that overlap.
    pub blocks: Vec<String>,
}

#[derive(Deserialize)]
struct BlocksResponse {
    data: BlockList,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct BlockList {
    blocks: Option<Vec<Block>>,
    refreshed_at: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Block {
    ulid: String,
    min_time: i64,
    /// The first moment after it.
    max_time: i64,
    thanos: Origin,
}

#[derive(Deserialize)]
struct Origin {
    /// None of a block that no Thanos has uploaded.
    labels: Option<BTreeMap<String, String>>,
    #[serde(default)]
    downsample: Downsample,
}

#[derive(Default, Deserialize)]
struct Downsample {
    #[serde(default)]
    resolution: i64,
}

impl Block {
    fn shard(&self) -> Option<&str> {
        self.label(SHARD)
    }

    fn label(&self, name: &str) -> Option<&str> {
        self.thanos.labels.as_ref()?.get(name).map(String::as_str)
    }

    fn is_of(&self, cluster: &str) -> bool {
        let origin = self.label(ORIGIN).and_then(|origin| origin.split('/').next());
        origin.is_none_or(|origin| origin == cluster)
    }
}

impl StorageBlocks {
    /// Parses the response of a Store of `cluster`; `None` if it has not synchronised yet, or the response is invalid.
    pub(super) fn read(response: &[u8], cluster: &str) -> Option<Self> {
        let BlockList { blocks, refreshed_at } =
            serde_json::from_slice::<BlocksResponse>(response).ok()?.data;
        // Go's zero time.
        let mut blocks = blocks.filter(|_| !refreshed_at.starts_with("0001-"))?;
        blocks.sort_by_key(|block| (block.min_time, block.max_time));
        let (gaps, gaps_total) = latest(gaps(&blocks));
        let (overlaps, overlaps_total) = latest(overlaps(&blocks));
        let foreign = blocks.iter().filter(|block| !block.is_of(cluster)).count();
        Some(Self { gaps, gaps_total, overlaps, overlaps_total, foreign })
    }
}

/// The last ones, and how many there are.
fn latest(mut spans: Vec<StorageSpan>) -> (Vec<StorageSpan>, usize) {
    let total = spans.len();
    spans.sort_by(|a, b| b.cmp(a));
    spans.truncate(MAX_SPANS);
    (spans, total)
}

fn span((from, to): (i64, i64), shard: Option<&str>, blocks: Vec<String>) -> StorageSpan {
    let time = |ms: i64| UnixMs(u64::try_from(ms).unwrap_or_default()).to_string();
    let number = shard.and_then(|shard| shard.parse::<usize>().ok());
    let program = number.and_then(|number| PROMETHEUS.get(number).copied());
    let program = program.or((shard == Some(OF_RULE)).then_some(RULE)).map(str::to_owned);
    StorageSpan { from: time(from), to: time(to), program, blocks }
}

/// Times that no replica has, in any resolution. `blocks` are in the order of their beginnings.
fn gaps(blocks: &[Block]) -> Vec<StorageSpan> {
    let of_all = holes(blocks.iter());
    let mut gaps: Vec<_> = of_all.iter().map(|hole| span(*hole, None, Vec::new())).collect();
    let shards: BTreeSet<&str> = blocks.iter().filter_map(Block::shard).collect();
    for shard in shards {
        let is_own = |block: &&Block| block.shard() == Some(shard);
        // A block without a shard label is from a time with one shard, and covers this shard's targets too.
        let covers = |block: &&Block| is_own(block) || block.shard().is_none();
        // Only gaps within the shard's own lifetime count.
        let first = blocks.iter().find(is_own).map_or(i64::MAX, |block| block.min_time);
        let last = blocks.iter().rfind(is_own).map_or(i64::MIN, |block| block.min_time);
        let own = holes(blocks.iter().filter(covers)).into_iter();
        let own = own.filter(|(from, to)| *from >= first && *to <= last);
        let own = own.filter(|hole| !of_all.contains(hole));
        gaps.extend(own.map(|hole| span(hole, Some(shard), Vec::new())));
    }
    gaps
}

fn holes<'a>(blocks: impl Iterator<Item = &'a Block>) -> Vec<(i64, i64)> {
    let mut holes = Vec::new();
    let mut end = None::<i64>;
    for block in blocks {
        if let Some(end) = end.filter(|end| block.min_time.saturating_sub(*end) >= SHORTEST_GAP_MS)
        {
            holes.push((end, block.min_time));
        }
        end = end.max(Some(block.max_time));
    }
    holes
}

/// Times that two blocks of the same labels and resolution have. `blocks` are in the order of their
/// beginnings.
fn overlaps(blocks: &[Block]) -> Vec<StorageSpan> {
    let mut overlaps = Vec::new();
    let mut last = BTreeMap::<_, &Block>::new();
    for block in blocks {
        let longest = last.entry((&block.thanos.labels, block.thanos.downsample.resolution));
        let longest = longest.or_insert(block);
        if longest.ulid != block.ulid && longest.max_time > block.min_time {
            let both = (block.min_time, block.max_time.min(longest.max_time));
            let names = vec![longest.ulid.clone(), block.ulid.clone()];
            overlaps.push(span(both, block.shard(), names));
        }
        if block.max_time > longest.max_time {
            *longest = block;
        }
    }
    overlaps
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    const HOUR: i64 = 3_600_000;

    /// Name, first and last hour, replica and shard.
    fn block(name: &str, hours: (i64, i64), replica: &str, shard: Option<&str>) -> Value {
        let mut labels = json!({"watchkeep_replica": replica});
        if let Some(shard) = shard {
            labels[SHARD] = json!(shard);
        }
        json!({"ulid": name, "minTime": hours.0 * HOUR, "maxTime": hours.1 * HOUR, "version": 1,
            "thanos": {"labels": labels, "downsample": {"resolution": 0}, "source": "sidecar"}})
    }

    fn read(blocks: &[Value]) -> StorageBlocks {
        let data = json!({"label": "", "blocks": blocks, "err": null,
            "refreshedAt": "2026-11-21T12:00:00.123456789Z"});
        let response = json!({"status": "success", "data": data}).to_string();
        StorageBlocks::read(response.as_bytes(), "ours").unwrap()
    }

    fn summary(spans: &[StorageSpan]) -> Vec<(&str, &str, Option<&str>)> {
        spans.iter().map(|it| (&it.from[11..16], &it.to[11..16], it.program.as_deref())).collect()
    }

    #[test]
    fn a_gap_is_what_neither_replica_has() {
        let known = read(&[
            block("1", (0, 2), "a", None),
            block("2", (8, 10), "a", None),
            block("3", (0, 4), "b", None),
            block("4", (6, 10), "b", None),
        ]);
        assert_eq!(summary(&known.gaps), [("04:00", "06:00", None)]);
        assert_eq!((known.gaps_total, known.overlaps_total), (1, 0));
    }

    #[test]
    fn a_shard_has_gaps_of_its_own_and_none_before_it_began() {
        let known = read(&[
            block("1", (0, 4), "a", None),
            block("2", (4, 12), "a", Some("0")),
            block("3", (4, 6), "a", Some("1")),
            block("4", (8, 12), "a", Some("1")),
            block("5", (10, 12), "a", Some("2")),
            block("6", (14, 16), "a", None),
            block("7", (12, 14), "a", Some("0")),
        ]);
        assert_eq!(summary(&known.gaps), [("06:00", "08:00", Some("prometheus_1"))]);
    }

    #[test]
    fn an_overlap_names_both_blocks_of_one_prometheus() {
        let mut coarse = block("5", (0, 8), "a", None);
        coarse["thanos"]["downsample"]["resolution"] = json!(300_000);
        let known = read(&[
            block("1", (0, 8), "a", None),
            block("2", (2, 4), "a", None),
            block("3", (6, 10), "a", None),
            block("4", (0, 10), "b", None),
            coarse,
        ]);
        assert_eq!(summary(&known.overlaps), [("06:00", "08:00", None), ("02:00", "04:00", None)]);
        assert_eq!(known.overlaps[0].blocks, ["1", "3"]);
        assert_eq!(known.gaps, []);
    }

    #[test]
    fn blocks_of_another_cluster_are_counted() {
        let by = |name: &str, origin: &str| {
            let mut block = block(name, (0, 2), "a", None);
            block["thanos"]["labels"][ORIGIN] = json!(origin);
            block
        };
        let known = read(&[by("1", "ours/1"), by("2", "theirs/1"), by("3", "ours2/1")]);
        assert_eq!((known.foreign, known.overlaps_total), (2, 0));
    }

    #[test]
    fn the_latest_are_listed_and_all_are_counted() {
        let blocks: Vec<_> = (0..30).map(|n| block("1", (n * 4, n * 4 + 2), "a", None)).collect();
        let known = read(&blocks);
        assert_eq!((known.gaps.len(), known.gaps_total), (MAX_SPANS, 29));
        assert!(known.gaps[0].from > known.gaps[1].from);
    }

    #[test]
    fn a_store_that_has_not_synchronised_yet_gives_nothing() {
        let data = json!({"blocks": [], "refreshedAt": "0001-01-01T00:00:00Z", "err": null});
        let response = json!({"status": "success", "data": data}).to_string();
        assert_eq!(StorageBlocks::read(response.as_bytes(), "ours"), None);
        assert_eq!(StorageBlocks::read(b"404 page not found", "ours"), None);
    }
}
