//! Serves the queries of Thanos Rule. They see at least one replica of every shard, or fail: with a shard missing, `sum`
//! would drop and `absent` would fire. Rule keeps the state of its alerts while its queries fail.

use crate::{
    QueryError, ready,
    replicas::{RECENT_MS, Replicas, has_caught_up},
    thanos_query,
};
use bytes::Bytes;
use http::{Request, Response};
use std::collections::BTreeSet;
use watchkeep_model::{
    cluster::DeclaredState,
    observed::ProcessState,
    shard::{Shard, Spread},
};
use watchkeep_render::thanos::{self, Source};

/// The readiness of a source, according to the status of its node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Readiness {
    Ready,
    /// It responds, and has not caught up yet.
    Starting,
    Down,
    /// The node has sent no recent status. Its programs may still run.
    Unknown,
}

/// Runs an instant query over all shards.
///
/// # Errors
/// Thanos Query does not respond, or some shard has no replica with current data.
pub async fn query(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Result<Response<Bytes>, QueryError> {
    let no_query = || QueryError::Unavailable(format!("no {} is responding", thanos::QUERY));
    let node = ready(replicas, thanos::QUERY).ok_or_else(no_query)?;
    let sources = readiness(replicas, state);
    let has_ready = |name| {
        sources.iter().any(|(it, readiness)| it.component == name && *readiness == Readiness::Ready)
    };
    // Otherwise every rule would wait for a dead machine, one after the other.
    let skipped = sources
        .iter()
        .filter(|(it, readiness)| *readiness == Readiness::Unknown && has_ready(it.component));
    let skipped: Vec<Source<'_>> = skipped.map(|(source, _)| *source).collect();
    let response = thanos_query::hedged(replicas, state, node, request, &skipped)
        .await
        .ok_or_else(no_query)?;
    if !response.status().is_success() {
        return Ok(response);
    }
    let (warnings, body) = thanos_query::take_warnings(response.body());
    let is_usable = |source: &Source<'_>, readiness| {
        let name = thanos_query::name_in_warnings(source.address);
        matches!(readiness, Readiness::Ready | Readiness::Unknown)
            && !warnings.iter().any(|warning| warning.contains(&name))
    };
    match lacking(state, &sources, is_usable).first() {
        Some(name) => {
            Err(QueryError::Unavailable(format!("no replica of {name} has current data")))
        }
        None => Ok(Response::new(body)),
    }
}

/// The programs without a ready replica, which keep rules across targets from being evaluated.
#[must_use]
pub fn missing(replicas: &Replicas, state: &DeclaredState) -> Vec<&'static str> {
    let sources = readiness(replicas, state);
    lacking(state, &sources, |_, it| matches!(it, Readiness::Ready | Readiness::Starting))
}

/// The programs without a usable replica. While the number of shards changes, only the old shards are needed, since they
/// still scrape every target.
fn lacking(
    state: &DeclaredState,
    sources: &[(Source<'_>, Readiness)],
    is_usable: impl Fn(&Source<'_>, Readiness) -> bool,
) -> Vec<&'static str> {
    let present = sources.iter().filter(|(source, readiness)| is_usable(source, *readiness));
    let present: BTreeSet<&str> = present.map(|(source, _)| source.component).collect();
    let spread = Spread::of(state);
    let shards = Shard::any().take(spread.before.unwrap_or(spread.wanted).into());
    shards.map(Shard::prometheus).chain([thanos::RULE]).filter(|it| !present.contains(it)).collect()
}

fn readiness<'a>(replicas: &Replicas, state: &'a DeclaredState) -> Vec<(Source<'a>, Readiness)> {
    let nodes = replicas.cluster.nodes();
    let of = |source: &Source<'_>| {
        let node = nodes.iter().find(|it| it.status.id == source.member.id);
        let Some(node) = node.filter(|it| it.age_ms < RECENT_MS) else {
            return Readiness::Unknown;
        };
        let ready = |name: &str| {
            node.status
                .components
                .iter()
                .find(|it| it.name == name && it.state == ProcessState::Ready)
        };
        let sidecar = Shard::of_prometheus(source.component).map(Shard::sidecar);
        match ready(source.component).filter(|_| sidecar.is_none_or(|it| ready(it).is_some())) {
            None => Readiness::Down,
            Some(it) if it.name != thanos::RULE && !has_caught_up(&node.status, &it.name) => {
                Readiness::Starting
            }
            Some(_) => Readiness::Ready,
        }
    };
    thanos::sources(state).into_iter().map(|source| (source, of(&source))).collect()
}
