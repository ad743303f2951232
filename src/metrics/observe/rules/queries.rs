//! What one round reads from the replicas.
//!
//! It reads the active alerts of each replica, which costs next to nothing while there are few, however many rules
//! there are. Rules and series are read only for alerts that have changed.

use super::{
    ending::ReplicaRules,
    observed::{ExternalLabels, SeenRules, merge_alert},
    orphans::{self, Orphans, Search, Suspects, SuspectsByReplica},
    response,
    snapshot::{Alerts, Coverage, Gaps, Snapshot},
    unreadable::ReadFailures,
};
use crate::prometheus::{
    self, ACTIVE_TARGETS, Prometheus, QueryError, QueryRequest, QueryResult, Replica, Series, data,
    form,
};
use futures_util::future::join_all;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Mutex, PoisonError},
    time::Duration,
};
use watchkeep_base::clock::now;
use watchkeep_model::{
    NodeId, UnixMs,
    cluster::DeclaredState,
    duration::duration_ms,
    label::Labels,
    shard::{self, Shard},
};

pub(super) const QUERY_TIMEOUT: Duration = Duration::from_secs(5);
/// With more changed rules than this, all rules are read.
const MAX_NAMED: usize = 30;

pub(super) struct RoundQueries<'a> {
    prometheus: &'a dyn Prometheus,
    pub(super) state: &'a DeclaredState,
    pub(super) external: &'a ExternalLabels,
    /// By node and component.
    orphans: BTreeMap<(NodeId, &'static str), Orphans>,
    failures: Mutex<ReadFailures>,
}

impl<'a> RoundQueries<'a> {
    /// Reads the orphans first, since every later query leaves their alerts out.
    pub(super) async fn begin(
        prometheus: &'a dyn Prometheus,
        state: &'a DeclaredState,
        external: &'a ExternalLabels,
        replicas: &[Replica],
        suspects: &mut SuspectsByReplica,
    ) -> Self {
        let mut queries = Self {
            prometheus,
            state,
            external,
            orphans: BTreeMap::new(),
            failures: Mutex::default(),
        };
        let scraping = replicas.iter().filter(|it| it.has_caught_up && it.component != shard::RULE);
        let read = async |replica: Replica| {
            let key = (replica.node, replica.component);
            let mut suspects = suspects.get(&key).cloned().unwrap_or_default();
            let orphans = queries.orphans_of(replica, &mut suspects).await;
            (key, suspects, orphans)
        };
        for (key, remaining, orphans) in join_all(scraping.copied().map(read)).await {
            suspects.insert(key, remaining);
            queries.orphans.extend(orphans.map(|it| (key, it)));
        }
        queries
    }

    /// If the replica does not respond, its alerts count as they are.
    async fn orphans_of(&self, replica: Replica, suspects: &mut Suspects) -> Option<Orphans> {
        let started = replica.ready_since?;
        let pools = self.query(replica, &QueryRequest::get("/api/v1/scrape_pools")).await;
        suspects.update(started, pools.ok(), now());
        if !suspects.need_search(now()) {
            return None;
        }
        let settings = &self.state.settings().prometheus;
        let search = Search {
            started,
            since: suspects.since,
            now: now(),
            lag_ms: duration_ms(&settings.evaluation_interval).unwrap_or(0) + 1_000,
            interval_ms: orphans::unlisted_interval_ms(self.state),
        };
        let request = search.request(suspects.instances.as_ref());
        let found = self.query::<QueryResult>(replica, &request).await.ok()?.result;
        suspects.instances =
            Some(found.iter().filter_map(|it| it.metric.get("instance").cloned()).collect());
        #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a timestamp")]
        let time = |seconds: f64| UnixMs((seconds * 1_000.0) as u64);
        let last_scrapes =
            found.into_iter().filter_map(|it| Some((it.metric, time(it.value?.value))));
        let unscraped: Vec<_> = last_scrapes.filter(|(_, at)| !search.is_recent(*at)).collect();
        if unscraped.is_empty() {
            return None;
        }
        let request = QueryRequest::get(ACTIVE_TARGETS);
        let list = self.query(replica, &request).await.ok()?;
        Some(Orphans::new(search, unscraped, list, suspects))
    }

    fn is_orphan(&self, replica: Replica, labels: &Labels) -> bool {
        self.orphans.get(&(replica.node, replica.component)).is_some_and(|it| it.owns(labels))
    }

    pub(super) async fn snapshot(&self, mut replicas: Vec<Replica>, gaps: &mut Gaps) -> Snapshot {
        let at = now();
        let request = QueryRequest::get("/api/v1/alerts");
        let read = async |replica: Replica| {
            // A dead machine would hold up every round for the time-out.
            replica.ready_since?;
            let response = self.query::<response::Alerts>(replica, &request).await;
            let response = response.map_err(|error| self.record_failure(replica, error)).ok()?;
            let mut alerts = Alerts::new();
            for alert in
                response.alerts.into_iter().filter(|it| !self.is_orphan(replica, &it.labels))
            {
                merge_alert(&mut alerts, alert, self.external);
            }
            Some(alerts)
        };
        let responses = join_all(replicas.iter().copied().map(read)).await;
        // A query to a node that is cut off may be served when it is back, with the alerts that the cut has caused.
        let current = self.prometheus.replicas();
        replicas.iter_mut().for_each(|it| it.has_caught_up &= current.contains(it));
        let shards = Shard::all(self.state).filter(|shard| shard.scrapes(self.state));
        let shards: Vec<&str> = shards.map(Shard::prometheus).collect();
        let mut snapshot =
            Snapshot::new(at, &shards, replicas.into_iter().zip(responses).collect(), gaps);
        if !self.orphans.is_empty() {
            // A webhook may be about an orphan, so it has to wait for a round.
            snapshot.coverage = snapshot.coverage.min(Coverage::Complete);
        }
        snapshot
    }

    /// The rules with these names, of each replica in the snapshot. A shard that has stopped responding is missing.
    pub(super) async fn rules(
        &self,
        snapshot: &mut Snapshot,
        names: &BTreeSet<String>,
    ) -> Vec<ReplicaRules> {
        if names.is_empty() {
            return Vec::new();
        }
        let request = QueryRequest::get(format!("/api/v1/rules{}", rule_filter("alert", names)));
        let read = async |replica: Replica| {
            let response = self.query::<response::Rules>(replica, &request).await;
            let response = response.map_err(|error| self.record_failure(replica, error)).ok()?;
            let mut rules = SeenRules::default();
            for mut group in response.groups {
                for rule in &mut group.rules {
                    rule.alerts.retain(|it| !self.is_orphan(replica, &it.labels));
                }
                rules.add(group, self.external);
            }
            Some(ReplicaRules { replica, rules, findings: BTreeMap::new() })
        };
        let responses = join_all(snapshot.replicas.iter().copied().map(read)).await;
        let found: Vec<ReplicaRules> = responses.into_iter().flatten().collect();
        let has_responded =
            |replica: &Replica| found.iter().any(|it| it.replica.component == replica.component);
        if !snapshot.replicas.iter().all(has_responded) {
            snapshot.coverage = Coverage::Missing;
        }
        found
    }

    /// The recording rules with these names whose results the replica's rules read.
    pub(super) async fn recordings(
        &self,
        replica: Replica,
        names: &BTreeSet<String>,
    ) -> Result<SeenRules, QueryError> {
        let request = QueryRequest::get(format!("/api/v1/rules{}", rule_filter("record", names)));
        let mut groups = self.query::<response::Rules>(replica, &request).await?.groups;
        // Thanos Rule also reads what the shards record, and they all have the same rules.
        let is_shard = |it: &Replica| it.has_caught_up && it.component != shard::RULE;
        if replica.component == shard::RULE
            && let Some(shard) = self.prometheus.replicas().into_iter().find(is_shard)
        {
            groups.extend(self.query::<response::Rules>(shard, &request).await?.groups);
        }
        let mut rules = SeenRules::default();
        groups.into_iter().for_each(|group| rules.add(group, self.external));
        Ok(rules)
    }

    /// Evaluates a query over the series that the replica's rules read. For Thanos Rule, those are all.
    pub(super) async fn series(
        &self,
        replica: Replica,
        query: &str,
        at: UnixMs,
    ) -> Result<Vec<Series>, QueryError> {
        let request = QueryRequest::instant(query).at(at);
        match replica.component {
            shard::RULE => prometheus::series(self.prometheus, &request, QUERY_TIMEOUT).await,
            _ => Ok(self.query::<QueryResult>(replica, &request).await?.result),
        }
    }

    pub(super) fn into_failures(self) -> ReadFailures {
        self.failures.into_inner().unwrap_or_else(PoisonError::into_inner)
    }

    fn record_failure(&self, replica: Replica, error: QueryError) {
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        failures.insert((replica.node, replica.component), error);
    }

    async fn query<T: serde::de::DeserializeOwned>(
        &self,
        replica: Replica,
        request: &QueryRequest,
    ) -> Result<T, QueryError> {
        data(self.prometheus, replica, request, QUERY_TIMEOUT).await.inspect_err(|error| {
            tracing::debug!(node = %replica.node, replica.component, %error, "a replica did not respond");
        })
    }
}

pub(super) fn rule_filter(kind: &str, names: &BTreeSet<String>) -> String {
    if names.len() > MAX_NAMED {
        return format!("?type={kind}");
    }
    let fields: Vec<(&str, &str)> =
        names.iter().map(|name| ("rule_name[]", name.as_str())).collect();
    format!("?type={kind}&{}", form(&fields))
}
