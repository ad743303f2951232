//! Where there are several shards: what Thanos Query is not asked, one Prometheus of each is, and what
//! they say is joined to one answer.
//!
//! Series are Query's to tell, or where there is none those of the Prometheus that reads all shards. Where
//! neither answers nobody does, since the answer of one shard would look whole.

use super::{super::replicas::Replicas, QueryError, joined, one, query::in_words};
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
/// No shard answers, or nobody who sees all of them.
pub(super) async fn ask(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    let path = request.uri().path();
    if entry::answers(path) {
        return series(replicas, state, request).await;
    }
    if !joined::can_be(path) {
        let detail = format!(
            "targets are spread over several shards, and no program answers {path} for all"
        );
        return Err(QueryError::Silent(detail));
    }
    let lists_rules = joined::is_about_rules(path) && cross_target::has_evaluator(state);
    let asked = Shard::all(state).map(Some).chain(lists_rules.then_some(None));
    let asked = asked.map(|shard| async move {
        (shard, one(replicas, shard.map_or(thanos::RULE, Shard::prometheus), request).await)
    });
    let (mut heard, mut silent) = (Vec::new(), Vec::new());
    for (shard, answer) in join_all(asked).await {
        match answer {
            Ok((node, answer)) if answer.status() == StatusCode::OK => heard.push((node, answer)),
            // What one refuses all do.
            Ok((node, answer)) if answer.status().is_client_error() => return Ok((node, answer)),
            Ok((node, answer)) => silent.push((shard, format!("{node}: {}", answer.status()))),
            Err(why) => silent.push((shard, why.to_string())),
        }
    }
    let Some(node) = heard.first().map(|(node, _)| *node) else {
        let reasons: Vec<String> = silent.into_iter().map(|(_, why)| why).collect();
        return Err(QueryError::Silent(reasons.join("; ")));
    };
    let missing = silent.into_iter().map(|(shard, why)| match shard.map(Shard::number) {
        Some(shard) => {
            format!("shard {shard} is not responding, its targets are missing here: {why}")
        }
        None => format!("rules across targets are missing here: {why}"),
    });
    let missing: Vec<String> = missing.collect();
    let bodies: Vec<Bytes> = heard.into_iter().map(|(_, answer)| answer.into_body()).collect();
    // The lists of a large site are tens of megabytes.
    let of = path.to_owned();
    let join = move || joined::join(&of, bodies.iter().map(|body| &body[..]), missing.into_iter());
    let joined = match tokio::task::spawn_blocking(join).await {
        Ok(joined) => joined.map_err(|why| why.to_string()),
        Err(why) => Err(why.to_string()),
    };
    let joined =
        joined.map_err(|why| QueryError::Unreadable(format!("{path} of a shard: {why}")))?;
    let answer = Response::builder().header("content-type", "application/json").body(joined);
    answer.map(|answer| (node, answer)).map_err(|why| QueryError::Unreadable(why.to_string()))
}

/// Asks the Prometheus that reads all shards. It warns of each that it cannot read; that is said by the names of
/// the nodes.
async fn series(
    replicas: &Replicas,
    state: &DeclaredState,
    request: &Request<Bytes>,
) -> Result<(NodeId, Response<Bytes>), QueryError> {
    let Ok((node, answer)) = one(replicas, entry::NAME, request).await else {
        // It starts with the second shard, and until that has settled the first one scrapes everything.
        if Spread::of(state).before == Some(1) {
            return one(replicas, Shard::FIRST.prometheus(), request).await;
        }
        let detail = "targets are spread over several shards, and nothing that sees all of them is \
                      responding";
        return Err(QueryError::Silent(detail.to_owned()));
    };
    let (parts, body) = answer.into_parts();
    let named = Placement::of(state).prometheus.into_iter().filter_map(|((shard, _), at)| {
        Some((entry::read_path(shard), state.members.get(&at)?.name.clone()))
    });
    match in_words(body, &named.collect::<Vec<_>>(), &[]) {
        Some(body) => Ok((node, Response::from_parts(parts, body))),
        None => Err(QueryError::Silent("no shard is responding".to_owned())),
    }
}
