//! Serves requests that Thanos Query does not, in a cluster with several shards: sends them to one Prometheus of each
//! shard, and merges the responses.
//!
//! Queries for series need Thanos Query, or else the Prometheus that reads all shards. If neither responds they fail,
//! since the response of one shard would look complete.

use crate::{QueryError, Replicas, first_responding, merge, thanos_query::rewrite_warnings};
use bytes::Bytes;
use futures_util::future::join_all;
use http::{Request, Response, StatusCode};
use watchkeep_model::{
    NodeId,
    cluster::DeclaredState,
    shard::{Shard, Spread},
};
use watchkeep_render::{Placement, cross_target, entry, thanos};

/// # Errors
/// No shard responds, or no program that sees all of them.
pub(super) async fn send(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    let path = request.uri().path();
    if entry::serves(path) {
        return series(replicas, state, request).await;
    }
    if !merge::can_merge(path) {
        let detail = format!(
            "targets are spread over several shards, and no program answers {path} for all"
        );
        return Err(QueryError::Unavailable(detail));
    }
    let lists_rules = merge::is_about_rules(path) && cross_target::has_evaluator(state);
    let requests = Shard::all(state).map(Some).chain(lists_rules.then_some(None));
    let requests = requests.map(|shard| async move {
        (
            shard,
            first_responding(replicas, shard.map_or(thanos::RULE, Shard::prometheus), request)
                .await,
        )
    });
    let mut responses = Vec::new();
    let mut failures = Vec::new();
    for (shard, response) in join_all(requests).await {
        match response {
            Ok((node, response)) if response.status() == StatusCode::OK => {
                responses.push((node, response))
            }
            // All shards would refuse it.
            Ok((node, response)) if response.status().is_client_error() => {
                return Ok((node, response));
            }
            Ok((node, response)) => {
                failures.push((shard, format!("{node}: {}", response.status())))
            }
            Err(why) => failures.push((shard, why.to_string())),
        }
    }
    let Some(node) = responses.first().map(|(node, _)| *node) else {
        let reasons: Vec<String> = failures.into_iter().map(|(_, why)| why).collect();
        return Err(QueryError::Unavailable(reasons.join("; ")));
    };
    let missing = failures.into_iter().map(|(shard, why)| match shard.map(Shard::number) {
        Some(shard) => {
            format!("shard {shard} is not responding, its targets are missing here: {why}")
        }
        None => format!("rules across targets are missing here: {why}"),
    });
    let missing: Vec<String> = missing.collect();
    let bodies: Vec<Bytes> =
        responses.into_iter().map(|(_, response)| response.into_body()).collect();
    // The lists of a large site are tens of megabytes.
    let owned_path = path.to_owned();
    let join =
        move || merge::join(&owned_path, bodies.iter().map(|body| &body[..]), missing.into_iter());
    let joined = match tokio::task::spawn_blocking(join).await {
        Ok(joined) => joined.map_err(|why| why.to_string()),
        Err(why) => Err(why.to_string()),
    };
    let joined =
        joined.map_err(|why| QueryError::InvalidResponse(format!("{path} of a shard: {why}")))?;
    let response = Response::builder().header("content-type", "application/json").body(joined);
    response
        .map(|response| (node, response))
        .map_err(|why| QueryError::InvalidResponse(why.to_string()))
}

/// Queries the Prometheus that reads all shards. Its warnings about shards that it cannot read are rewritten to name
/// their nodes.
async fn series(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    let Ok((node, response)) = first_responding(replicas, entry::NAME, request).await else {
        // It is started with the second shard. Until that transition is over, the first shard scrapes everything.
        if Spread::of(state).before == Some(1) {
            return first_responding(replicas, Shard::FIRST.prometheus(), request).await;
        }
        let detail = "targets are spread over several shards, and nothing that sees all of them is \
                      responding";
        return Err(QueryError::Unavailable(detail.to_owned()));
    };
    let (parts, body) = response.into_parts();
    let named = Placement::of(state).prometheus.into_iter().filter_map(|((shard, _), at)| {
        Some((entry::read_path(shard), state.members.get(&at)?.name.clone()))
    });
    match rewrite_warnings(body, &named.collect::<Vec<_>>(), &[]) {
        Some(body) => Ok((node, Response::from_parts(parts, body))),
        None => Err(QueryError::Unavailable("no shard is responding".to_owned())),
    }
}
