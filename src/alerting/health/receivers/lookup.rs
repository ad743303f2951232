//! Queries Prometheus for the series of rules, and caches the resulting audiences briefly.

use super::{AlertingRule, Audience, watched};
use futures_util::{StreamExt as _, stream};
use std::{
    collections::{BTreeSet, HashMap},
    sync::{Arc, Mutex, MutexGuard, PoisonError, Weak},
    time::Duration,
};
use tokio::time::{Instant, timeout_at};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::{self, DIMENSIONS, Labels},
    matcher::Matcher,
};
use watchkeep_observe::prometheus::{self, Prometheus, QueryRequest};
use watchkeep_render::routing::{self, Branch, Matching};

/// Each query costs as much as an evaluation of its rule.
const MAX_AGE: Duration = Duration::from_secs(20);
/// For all queries of one request. The rules that remain are routed by their own labels until the next request.
const TIMEOUT: Duration = Duration::from_secs(5);
const CONCURRENT_QUERIES: usize = 4;

/// The audiences of rules in the current declared state.
#[derive(Default)]
pub struct AudienceCache(Mutex<HashMap<AlertingRule, Entry>>);

/// Identifies a set of declared objects. The state itself cannot: every write makes a new one, even that of a receipt.
struct Version;

fn version(state: &DeclaredState) -> Weak<Version> {
    Arc::downgrade(&state.cached(Kind::ALL, |_| Version))
}

struct Entry {
    state: Weak<Version>,
    at: Instant,
    audiences: Arc<[Audience]>,
}

impl AudienceCache {
    /// The audiences of each rule, in all projects. Rules are missing only if the routing tree cannot be built.
    pub async fn get(
        &self,
        prometheus: &dyn Prometheus,
        state: &Arc<DeclaredState>,
        mut rules: Vec<AlertingRule>,
    ) -> HashMap<AlertingRule, Arc<[Audience]>> {
        let mut found = self.fresh(state, &rules);
        rules.retain(|rule| !found.contains_key(rule));
        if rules.is_empty() {
            return found;
        }
        let Ok(tree) = routing::tree(state) else { return found };
        let routed = routed_labels(&tree);
        let deadline = Instant::now() + TIMEOUT;
        let mut queries = Vec::new();
        for rule in rules {
            let query = query(&rule, &routed);
            queries.push(async move { (rule, series(prometheus, query, deadline).await) });
        }
        let results: Vec<_> = stream::iter(queries).buffered(CONCURRENT_QUERIES).collect().await;
        let of = Arc::clone(state);
        let routing = tokio::task::spawn_blocking(move || route(&of, &tree, results));
        for (rule, audiences, was_queried) in routing.await.unwrap_or_default() {
            if was_queried {
                let state = version(state);
                let audiences = Arc::clone(&audiences);
                self.entries().insert(rule.clone(), Entry { state, at: Instant::now(), audiences });
            }
            found.insert(rule, audiences);
        }
        found
    }

    fn fresh(
        &self,
        state: &Arc<DeclaredState>,
        rules: &[AlertingRule],
    ) -> HashMap<AlertingRule, Arc<[Audience]>> {
        let mut entries = self.entries();
        let state = version(state);
        entries.retain(|_, entry| entry.at.elapsed() < MAX_AGE && entry.state.ptr_eq(&state));
        let known = |rule| entries.get_key_value(rule);
        let known = rules.iter().filter_map(known);
        known.map(|(rule, entry)| (rule.clone(), Arc::clone(&entry.audiences))).collect()
    }

    fn entries(&self) -> MutexGuard<'_, HashMap<AlertingRule, Entry>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn route(
    state: &DeclaredState,
    tree: &Branch,
    results: Vec<(AlertingRule, Option<Vec<Labels>>)>,
) -> Vec<(AlertingRule, Arc<[Audience]>, bool)> {
    let Ok(matching) = Matching::of(tree) else { return Vec::new() };
    let route = |(rule, series): (AlertingRule, Option<Vec<Labels>>)| {
        let audiences = rule.audiences(state, &matching, series.as_deref().unwrap_or_default());
        (rule, audiences.into(), series.is_some())
    };
    results.into_iter().map(route).collect()
}

/// The names of the labels that any route tests, and `project`.
pub(super) fn routed_labels(tree: &Branch) -> BTreeSet<String> {
    let mut names = BTreeSet::from(["project".to_owned()]);
    let mut branches = vec![tree];
    while let Some(branch) = branches.pop() {
        let matchers = branch.matchers.iter().filter_map(|text| Matcher::parse(text).ok());
        names
            .extend(matchers.map(|matcher| matcher.name).filter(|name| label::is_label_name(name)));
        branches.extend(&branch.children);
    }
    names
}

/// `None` if the rule and its project set every label that routes depend on.
pub(super) fn query(rule: &AlertingRule, routed: &BTreeSet<String>) -> Option<String> {
    let is_fixed = |name: &&String| {
        rule.labels.contains_key(*name)
            || (!rule.spans_projects() && DIMENSIONS.contains(&name.as_str()))
    };
    let by: BTreeSet<String> = routed.iter().filter(|name| !is_fixed(name)).cloned().collect();
    watched::query(&rule.expr, Some(&by).filter(|by| !by.is_empty())?)
}

/// `None` if there was no time left to send the query. One that fails has no series, so it is not repeated at once.
async fn series(
    prometheus: &dyn Prometheus,
    query: Option<String>,
    deadline: Instant,
) -> Option<Vec<Labels>> {
    let Some(query) = query else { return Some(Vec::new()) };
    if Instant::now() >= deadline {
        return None;
    }
    let request = QueryRequest::instant(&query);
    let result = timeout_at(deadline, prometheus::series(prometheus, &request, TIMEOUT)).await;
    Some(result.into_iter().flatten().flatten().map(|series| series.metric).collect())
}
