//! The state of the targets according to Prometheus.

use bytes::Bytes;
use flate2::read::GzDecoder;
use http::{
    HeaderValue, Response,
    header::{ACCEPT_ENCODING, CONTENT_ENCODING},
};
use std::{
    collections::HashMap,
    io::{BufReader, Read as _},
    time::Duration,
};
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind, NodeId, UnixMs, cluster::DeclaredState, label::Labels, limits::Excess,
};
use watchkeep_observe::prometheus::{ACTIVE_TARGETS, Envelope, Health, Target, TargetList};
use watchkeep_render::{OWN_JOB, job_of_pool, limits::Limits};
use watchkeep_replica::{self as replica, Replicas};

/// A Prometheus that takes longer is left out.
const TIMEOUT: Duration = Duration::from_secs(5);
/// Bytes of the list of targets.
const MAX_IN_MEMORY: u32 = 16 << 20;

/// The last scrape of one target.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct ObservedScrape {
    pub health: Health,
    pub labels: Labels,
    /// RFC 3339.
    pub last_scrape: Option<String>,
    pub scrape_ms: Option<f64>,
    pub error: Option<String>,
    /// The job of its scrape pool.
    pub scrape_job: String,
    /// Its response exceeded the default limit. Its health is then unknown.
    pub is_oversized: bool,
    /// Set while its metrics are dropped.
    pub excess: Option<Box<Excess>>,
}

/// By job, then by address.
type ByAddress = HashMap<String, HashMap<String, Vec<ObservedScrape>>>;

/// The last scrapes of all targets.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ObservedScrapes {
    /// An address has several targets if they differ only in their labels.
    by_address: ByAddress,
    /// When Prometheus responded; `None` if none did.
    pub as_of: Option<UnixMs>,
    /// The node whose Prometheus responded; with several shards, that of the first.
    pub replica: Option<NodeId>,
    /// How many shards have responded.
    pub(crate) n_shards: u16,
    /// The targets that were over a limit at that time.
    over_limit: Vec<Excess>,
}

impl ObservedScrapes {
    /// The scrape of the target with this job and address, whose series have the `declared` labels. Hosts and exporters
    /// are found by their labels `job` and `instance`.
    pub fn find(
        &self,
        job: &str,
        address: &str,
        declared: impl FnOnce() -> Labels,
    ) -> Option<&ObservedScrape> {
        match self.by_address.get(job)?.get(address).map_or(&[][..], Vec::as_slice) {
            // With a single target the labels are not compared: the job's relabelling may have changed them.
            [only] => Some(only),
            several => {
                let declared = declared();
                let matches = |scrape: &&ObservedScrape| {
                    declared.iter().all(|(name, value)| scrape.labels.get(name) == Some(value))
                };
                // Another target of this address may have the same labels, and more.
                several.iter().filter(matches).min_by_key(|it| it.labels.len())
            }
        }
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &ObservedScrape> {
        self.by_address.values().flat_map(HashMap::values).flatten()
    }

    pub(crate) fn has_limits_of(&self, state: &DeclaredState) -> bool {
        Limits::of(state).is_none_or(|it| it.usage.over == self.over_limit)
    }

    fn with_limits(mut self, state: &DeclaredState) -> Self {
        let Some(limits) = Limits::of(state) else { return self };
        self.over_limit.clone_from(&limits.usage.over);
        let over: HashMap<&Labels, &Excess> =
            limits.usage.over.iter().map(|it| (&it.target, it)).collect();
        for scrape in self.by_address.values_mut().flat_map(HashMap::values_mut).flatten() {
            if scrape.error.as_deref() == Some("body size limit exceeded")
                && limits.of_job(&scrape.scrape_job).is_some()
            {
                scrape.is_oversized = true;
                scrape.health = Health::Unknown;
            }
            if !over.is_empty() {
                scrape.excess = over
                    .get(&crate::limits::identity(&scrape.labels))
                    .map(|it| Box::new((*it).clone()));
            }
        }
        self
    }

    pub(crate) fn read(responses: &[(NodeId, Response<Bytes>)]) -> Self {
        let mut scrapes = Self::default();
        for (node, response) in responses {
            match active(response) {
                Ok(active) => {
                    active.into_iter().for_each(|target| scrapes.add(target));
                    scrapes.as_of = Some(now());
                    scrapes.n_shards += 1;
                    scrapes.replica.get_or_insert(*node);
                }
                Err(error) => {
                    tracing::warn!(%node, %error, "Prometheus' target list could not be read");
                }
            }
        }
        scrapes
    }

    /// A target that moves between shards is in both; the one that has scraped it wins.
    fn add(&mut self, active: Target) {
        let Some(((job, address), scrape)) = to_scrape(active) else { return };
        let known = self.by_address.entry(job).or_default().entry(address).or_default();
        match known.iter_mut().find(|known| known.labels == scrape.labels) {
            Some(known) if known.health == Health::Unknown => *known = scrape,
            Some(_) => {}
            None => known.push(scrape),
        }
    }
}

/// Queries one Prometheus of each shard. The targets of a shard that does not respond are missing.
pub async fn observe_scrapes(replicas: &Replicas, state: &DeclaredState) -> ObservedScrapes {
    let mut request = replica::get(ACTIVE_TARGETS);
    // Uncompressed, the list of 100,000 targets exceeds the limit for a response.
    request.headers_mut().insert(ACCEPT_ENCODING, HeaderValue::from_static("gzip"));
    let responses =
        replica::query_each_shard(replicas, state, &request, TIMEOUT + extra_timeout(state)).await;
    let read = tokio::task::spawn_blocking(move || ObservedScrapes::read(&responses)).await;
    read.unwrap_or_default().with_limits(state)
}

/// Extra time for listing the targets of a large site: a second for every 10,000.
pub fn extra_timeout(state: &DeclaredState) -> Duration {
    Duration::from_secs(state.of(Kind::Target).count() as u64 / 10_000)
}

fn active(response: &Response<Bytes>) -> serde_json::Result<Vec<Target>> {
    let body = &response.body()[..];
    let is_gzip =
        response.headers().get(CONTENT_ENCODING).is_some_and(|encoding| encoding == "gzip");
    let response: Envelope<TargetList> =
        if is_gzip { parse_gzip(body)? } else { serde_json::from_slice(body)? };
    Ok(response.into_data()?.active_targets)
}

/// Parsing from memory is several times faster than from a stream, which is only for the largest sites.
fn parse_gzip(body: &[u8]) -> serde_json::Result<Envelope<TargetList>> {
    // The last four bytes of gzip are the size of its content.
    let size = body.last_chunk().copied().map_or(0, u32::from_le_bytes);
    if size > MAX_IN_MEMORY
        && let Ok(list) = serde_json::from_reader(BufReader::new(GzDecoder::new(body)))
    {
        return Ok(list);
    }
    let mut text = Vec::with_capacity(size.min(MAX_IN_MEMORY) as usize);
    GzDecoder::new(body).read_to_end(&mut text).map_err(serde_json::Error::io)?;
    // The error of a scrape can quote bytes that are not UTF-8.
    match watchkeep_base::utf8::repair(&text) {
        Some(repaired) => serde_json::from_str(&repaired),
        None => serde_json::from_slice(&text),
    }
}

const NODE_RESTARTS: [&str; 3] = ["status 503", "connection refused", "connection reset"];

fn to_scrape(active: Target) -> Option<((String, String), ObservedScrape)> {
    let mut key = (job_of_pool(&active.scrape_pool).to_owned(), active.discovered_labels.address?);
    let mut health = active.health;
    // All exporters of a host share its address, and central ones have another one on each node.
    if key.0.strip_prefix(OWN_JOB).is_some_and(|rest| rest.starts_with(':')) {
        // An outbound host is scraped through a node, whose restart says nothing about it.
        let is_outbound = key.1.parse::<watchkeep_model::HostId>().is_ok();
        if is_outbound && NODE_RESTARTS.iter().any(|it| active.last_error.contains(it)) {
            health = Health::Unknown;
        }
        key = (active.labels.get("job")?.clone(), active.labels.get("instance")?.clone());
    }
    // Prometheus' zero time means: never.
    let scraped = !active.last_scrape.is_empty() && !active.last_scrape.starts_with("0001-");
    let scrape = ObservedScrape {
        health,
        labels: active.labels,
        last_scrape: scraped.then_some(active.last_scrape),
        scrape_ms: scraped.then_some(active.last_scrape_duration * 1000.0),
        error: (!active.last_error.is_empty()).then_some(active.last_error),
        scrape_job: job_of_pool(&active.scrape_pool).to_owned(),
        ..ObservedScrape::default()
    };
    Some((key, scrape))
}

#[cfg(test)]
mod tests {
    use super::*;
    use flate2::{Compression, write::GzEncoder};
    use std::io::Write as _;

    #[test]
    fn responses_are_gzipped_and_the_shard_that_has_scraped_a_target_wins() {
        let response = |node: u64, targets: &[(&str, &str, &str)]| {
            let active = targets.iter().map(|(pool, address, health)| {
                serde_json::json!({"discoveredLabels": {"__address__": address, "env": "x"},
                    "labels": {"instance": address}, "scrapePool": pool, "health": health})
            });
            let active: Vec<_> = active.collect();
            let text = serde_json::json!({"data": {"activeTargets": active}}).to_string();
            let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
            packed.write_all(text.as_bytes()).unwrap();
            let response = Response::builder().header(CONTENT_ENCODING, "gzip");
            (NodeId(node), response.body(Bytes::from(packed.finish().unwrap())).unwrap())
        };
        let scrapes = ObservedScrapes::read(&[
            response(1, &[("node@@staying", "a:1", "up"), ("node@@moving", "b:1", "up")]),
            response(2, &[("node", "b:1", "unknown"), ("node", "c:1", "down")]),
            response(3, &[("node@@moving", "c:1", "unknown")]),
        ]);
        let health = |address| scrapes.find("node", address, Labels::new).unwrap().health;
        assert_eq!(["a:1", "b:1", "c:1"].map(health), [Health::Up, Health::Up, Health::Down]);
        assert_eq!(scrapes.replica, Some(NodeId(1)));
    }

    #[test]
    fn a_target_is_not_taken_for_another_with_one_more_label() {
        let all = [Labels::from([("probe".to_owned(), "plain".to_owned())]), Labels::new()];
        let observed =
            all.clone().map(|labels| ObservedScrape { labels, ..ObservedScrape::default() });
        let mut scrapes = ObservedScrapes::default();
        scrapes.by_address.entry("http".into()).or_default().insert("a".into(), observed.into());
        for labels in all {
            assert_eq!(scrapes.find("http", "a", || labels.clone()).unwrap().labels, labels);
        }
    }

    #[test]
    fn a_response_is_indexed_by_job_and_address() {
        let text = r#"{"status":"success","data":{"activeTargets":[
          {"discoveredLabels":{"__address__":"127.0.0.11:9100"},"labels":{"job":"node","instance":"127.0.0.11:9100"},
           "scrapePool":"node","scrapeUrl":"http://127.0.0.11:9100/metrics","globalUrl":"x","lastError":"",
           "lastScrape":"2026-11-22T00:17:09.1Z","lastScrapeDuration":0.0125,"health":"up","scrapeInterval":"15s","scrapeTimeout":"10s"},
          {"discoveredLabels":{"__address__":"127.0.0.12:9100"},"labels":{},"scrapePool":"node",
           "lastError":"","lastScrape":"0001-01-01T00:00:00Z","lastScrapeDuration":0,"health":"unknown"}],
          "droppedTargets":[],"droppedTargetCounts":{}}}"#;
        let response: Envelope<TargetList> = serde_json::from_str(text).unwrap();
        let scrapes: HashMap<_, _> =
            response.data.unwrap().active_targets.into_iter().filter_map(to_scrape).collect();
        let up = &scrapes[&("node".to_owned(), "127.0.0.11:9100".to_owned())];
        assert_eq!((up.health, up.scrape_ms), (Health::Up, Some(12.5)));
        let never = &scrapes[&("node".to_owned(), "127.0.0.12:9100".to_owned())];
        assert_eq!((never.last_scrape.as_deref(), never.scrape_ms), (None, None));
    }
}
