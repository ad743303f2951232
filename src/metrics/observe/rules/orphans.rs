//! Targets that are gone, but whose series Prometheus has not ended. Pure.
//!
//! Prometheus ends a series only if the same process has read it, and its scrape pool still exists. Otherwise it goes on
//! evaluating the last samples for five minutes, and fires alerts about something that it no longer watches. If the target
//! is added again, they go on until it has been scraped, and the rules have been evaluated after that.

use super::{cause::plan::instance_matcher, snapshot::LOOKBACK_MS};
use crate::prometheus::{QueryRequest, Target, TargetList, UnixSeconds};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use watchkeep_model::{
    NodeId, UnixMs,
    cluster::DeclaredState,
    duration::duration_ms,
    label::Labels,
    spec::{Region, ScrapeJob},
};

/// Of one replica: for each instance with an orphan, all its targets, and whether they are orphans.
#[derive(Debug)]
pub(super) struct Orphans(HashMap<String, Vec<(Labels, bool)>>);

/// The response of `/api/v1/scrape_pools`.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct PoolList {
    scrape_pools: BTreeSet<String>,
}

/// Where one replica can have orphans. Without this, a large site would have all its targets queried in every round.
#[derive(Debug, Default, Clone)]
pub(super) struct Suspects {
    pools: BTreeSet<String>,
    /// When the replica started, or last lost a pool.
    pub(super) since: UnixMs,
    /// `None` before the first search.
    pub(super) instances: Option<BTreeSet<String>>,
    /// The orphans that were found last, each with the time of its last scrape.
    confirmed: HashMap<Labels, UnixMs>,
}

/// By node and component. The leader keeps it between rounds.
pub(super) type SuspectsByReplica = BTreeMap<(NodeId, &'static str), Suspects>;

impl Suspects {
    /// A start or the loss of a pool makes every target a suspect again.
    pub(super) fn update(&mut self, started: UnixMs, pools: Option<PoolList>, now: UnixMs) {
        let mut since = self.since.max(started);
        if let Some(PoolList { scrape_pools }) = pools {
            if !self.pools.is_subset(&scrape_pools) {
                since = now;
            }
            self.pools = scrape_pools;
        }
        if since != self.since {
            (self.since, self.instances) = (since, None);
        }
    }

    pub(super) fn need_search(&self, now: UnixMs) -> bool {
        now.since(self.since) < LIFETIME_MS
            && self.instances.as_ref().is_none_or(|it| !it.is_empty())
    }
}

/// How long orphans are looked for. Their alerts outlive their samples, until the next evaluation.
const LIFETIME_MS: u64 = 2 * LOOKBACK_MS;

/// A Prometheus that starts has its targets within this time.
const DISCOVERY_MS: u64 = 10_000;

/// When a scrape is overdue. It begins within one interval, and may take as long.
const fn patience_ms(interval_ms: u64) -> u64 {
    DISCOVERY_MS + 2 * interval_ms
}

/// The longest interval at which an `up` series may arrive without a target of its own: those that regions and jobs with
/// `honor_labels` copy from another Prometheus are in no list. It is at least the interval of the settings.
pub(super) fn unlisted_interval_ms(state: &DeclaredState) -> u64 {
    let regions = state.specs::<Region>().map(Region::interval);
    let jobs = state.specs::<ScrapeJob>().filter_map(|ScrapeJob(job)| {
        job.get("scrape_interval")?.as_str().filter(|_| job.contains_key("honor_labels"))
    });
    let global = state.settings().prometheus.scrape_interval.as_str();
    regions.chain(jobs).chain([global]).filter_map(duration_ms).max().unwrap_or(0)
}

/// The time frame of one search for orphans.
#[derive(Debug, Clone, Copy)]
pub(super) struct Search {
    /// When the replica started.
    pub(super) started: UnixMs,
    /// See [`Suspects::since`].
    pub(super) since: UnixMs,
    pub(super) now: UnixMs,
    /// Scrapes more recent than this do not count, since the rules may not have seen them.
    pub(super) lag_ms: u64,
    /// See [`unlisted_interval_ms`].
    pub(super) interval_ms: u64,
}

impl Search {
    fn evaluated_until(self) -> UnixMs {
        UnixMs(self.now.0.saturating_sub(self.lag_ms))
    }

    /// The query for the targets that were current at `since` and have not been up after it, each with the time of its last
    /// scrape. They only get fewer, so `instances` are those of the last result. Pushed series have no target.
    pub(super) fn request(self, instances: Option<&BTreeSet<String>>) -> QueryRequest {
        let Self { since, now, lag_ms, .. } = self;
        let selector = instances.map(instance_matcher).unwrap_or_default();
        let up = format!("up{{sender=\"\", {selector}}}");
        let at = UnixSeconds(since);
        let range = now.since(since).saturating_sub(lag_ms).max(1);
        let query = format!(
            "(timestamp({up} offset {lag_ms}ms) or timestamp({up} @ {at})) and {up} @ {at} \
             unless max_over_time({up}[{range}ms] offset {lag_ms}ms) == 1"
        );
        QueryRequest::instant(&query).at(now)
    }

    /// Whether a target that was last scraped then is still being scraped. A failed scrape, too, can be the last one
    /// without a stale marker.
    pub(super) fn is_recent(self, last_scrape: UnixMs) -> bool {
        last_scrape > self.started
            && self.evaluated_until().since(last_scrape) <= patience_ms(self.interval_ms)
    }
}

impl Orphans {
    /// `unscraped` is the result of [`Search::request`] without the recent scrapes. A listed target may be in it only because
    /// its interval is long. Otherwise it was removed and added again: it was an orphan before, or its scrape is overdue.
    pub(super) fn new(
        search: Search,
        unscraped: Vec<(Labels, UnixMs)>,
        list: TargetList,
        suspects: &mut Suspects,
    ) -> Self {
        let instance = |labels: &Labels| labels.get("instance").cloned().unwrap_or_default();
        let mut all: HashMap<String, Vec<(Labels, bool)>> = HashMap::new();
        for (labels, _) in &unscraped {
            all.entry(instance(labels)).or_default().push((labels.clone(), true));
        }
        let last_scrapes: HashMap<Labels, UnixMs> = unscraped.into_iter().collect();
        let previous = std::mem::replace(&mut suspects.confirmed, last_scrapes.clone());
        for Target { labels, scrape_interval, .. } in list.active_targets {
            let Some(targets) = all.get_mut(&instance(&labels)) else { continue };
            let idle_ms = |at: &UnixMs| search.evaluated_until().since(search.started.max(*at));
            let is_overdue = (last_scrapes.get(&labels).zip(duration_ms(&scrape_interval)))
                .is_some_and(|(at, interval_ms)| idle_ms(at) > patience_ms(interval_ms));
            let is_still_orphan = (last_scrapes.get(&labels).zip(previous.get(&labels)))
                .is_some_and(|(at, known)| at <= known);
            if !is_overdue && !is_still_orphan {
                suspects.confirmed.remove(&labels);
                targets.push((labels, false));
            }
        }
        Self(all)
    }

    /// Whether a series or alert comes from an orphan: of the targets whose labels it has, the one with the most.
    pub(super) fn owns(&self, labels: &Labels) -> bool {
        let targets = labels.get("instance").and_then(|it| self.0.get(it)).into_iter().flatten();
        let is_in = |target: &Labels| target.iter().all(|(name, it)| labels.get(name) == Some(it));
        targets
            .filter(|(target, _)| is_in(target))
            .max_by_key(|(target, is_orphan)| (target.len(), !is_orphan))
            .is_some_and(|(_, is_orphan)| *is_orphan)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::{Kind, fixture};

    fn labels(instance: &str, more: &[&str]) -> Labels {
        let more = more.iter().map(|name| ((*name).to_owned(), "x".to_owned()));
        more.chain([("instance".to_owned(), instance.to_owned())]).collect()
    }

    #[test]
    fn a_series_that_is_copied_rarely_is_given_its_own_interval() {
        let mut state = fixture::empty();
        let mut put = |kind, spec| {
            fixture::put(&mut state, kind, "one", spec);
            unlisted_interval_ms(&state) / 1_000
        };
        assert_eq!(put(Kind::ScrapeJob, json!({"scrape_interval": "2m"})), 15);
        let region = json!({"servers": ["https://east.example"], "token_secret": "east"});
        assert_eq!(put(Kind::Region, region), 30);
        assert_eq!(
            put(Kind::ScrapeJob, json!({"scrape_interval": "2m", "honor_labels": true})),
            120
        );
    }

    #[test]
    fn only_a_start_or_a_lost_pool_begins_a_search() {
        let mut suspects = Suspects::default();
        let mut searches = |started, pools: Option<&[&str]>, now| {
            let names = |pools: &[&str]| pools.iter().map(|&it| it.to_owned()).collect();
            let pools = pools.map(|it| PoolList { scrape_pools: names(it) });
            suspects.update(UnixMs(started), pools, UnixMs(now));
            let searches = suspects.need_search(UnixMs(now));
            suspects.instances = Some(BTreeSet::new());
            searches
        };
        assert!(!searches(1, Some(&["a"]), 1 + LIFETIME_MS), "it started long ago");
        assert!(!searches(1, Some(&["a", "b"]), 700_000) && !searches(1, None, 701_000));
        assert!(searches(1, Some(&["b"]), 702_000) && !searches(1, Some(&["b"]), 703_000));
        assert!(searches(704_000, Some(&["b"]), 705_000));
    }

    #[test]
    fn an_orphan_that_is_added_again_stays_one_until_it_is_scraped() {
        let started = UnixMs(10_000);
        let now = UnixMs(65_000);
        let search = Search { started, since: started, now, lag_ms: 16_000, interval_ms: 15_000 };
        let backup = labels("backup", &[]);
        let mut suspects = Suspects::default();
        let mut is_orphan = |is_listed: bool, last_scrape: u64| {
            let target = Target {
                labels: backup.clone(),
                scrape_interval: "15s".into(),
                ..Target::default()
            };
            let list =
                TargetList { active_targets: is_listed.then_some(target).into_iter().collect() };
            let unscraped = vec![(backup.clone(), UnixMs(last_scrape))];
            Orphans::new(search, unscraped, list, &mut suspects).owns(&backup)
        };
        // Each state lasts two rounds, since a round remembers the one before.
        let listed = [true, true, false, false, true, true];
        assert_eq!(listed.map(|it| is_orphan(it, 1_000)), [false, false, true, true, true, true]);
        assert!(!is_orphan(true, 45_000), "a failed scrape counts, too");
    }

    #[test]
    fn an_alert_is_an_orphans_only_if_no_listed_target_fits_as_well() {
        let started = UnixMs(1_000);
        let now = UnixMs(121_000);
        let search = Search { started, since: started, now, lag_ms: 0, interval_ms: 15_000 };
        let unscraped = [
            (labels("removed", &["job"]), 0),
            (labels("slow", &[]), 0),
            (labels("restored", &[]), 0),
            (labels("more", &[]), 0),
            (labels("fewer", &["rack"]), 0),
            (labels("failed, then removed", &[]), 10_000),
            (labels("failed, then restored", &[]), 10_000),
            (labels("failing slowly", &[]), 70_000),
        ];
        let unscraped = unscraped.map(|(labels, at)| (labels, UnixMs(at)));
        let listed = [
            (labels("slow", &[]), "5m"),
            (labels("restored", &[]), "15s"),
            (labels("more", &["rack"]), "15s"),
            (labels("fewer", &[]), "15s"),
            (labels("failed, then restored", &[]), "15s"),
            (labels("failing slowly", &[]), "30s"),
        ];
        let target = |(labels, it): (Labels, &str)| Target {
            labels,
            scrape_interval: it.into(),
            ..Target::default()
        };
        let list = TargetList { active_targets: listed.map(target).into() };
        assert_eq!(
            [500, 80_000, 81_000].map(|at| search.is_recent(UnixMs(at))),
            [false, false, true]
        );
        let orphans = Orphans::new(search, unscraped.into(), list, &mut Suspects::default());
        let owns = |instance, more: &[&str]| {
            orphans.owns(&labels(instance, &[more, &["alertname"]].concat()))
        };
        assert!(owns("removed", &["job"]) && owns("more", &[]) && owns("fewer", &["rack"]));
        assert!(!owns("slow", &[]) && !owns("more", &["rack"]) && !owns("fewer", &[]));
        assert!(owns("restored", &[]), "its samples are from before it was removed");
        assert!(owns("failed, then removed", &[]) && owns("failed, then restored", &[]));
        assert!(!owns("failing slowly", &[]));
        assert!(!owns("removed", &[]), "an aggregate may have other sources");
    }
}
