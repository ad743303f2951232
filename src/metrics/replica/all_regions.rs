//! Sends queries to the Thanos Query over all regions.

use crate::{Instance, Replicas, copy, ready, replicas::RECENT_MS, sorted, thanos_query};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Request, Response};
use std::net::SocketAddr;
use watchkeep_model::{NodeId, cluster::DeclaredState};
use watchkeep_render::thanos::REGIONS;

/// Whether it is ready on any node.
#[must_use]
pub fn is_ready(replicas: &Replicas) -> bool {
    ready(replicas, REGIONS).is_some()
}

/// Whether it has failed on a live node. The error stays through each new start, until it is ready.
#[must_use]
pub fn has_failed(replicas: &Replicas) -> bool {
    let nodes = replicas.cluster.nodes();
    let live = nodes.iter().filter(|it| it.age_ms < RECENT_MS);
    live.flat_map(|it| &it.status.components).any(|it| it.name == REGIONS && it.error.is_some())
}

/// The warnings of a response.
#[must_use]
pub fn warnings(body: &[u8]) -> Vec<String> {
    let list = thanos_query::last_fields(body).and_then(|(_, mut it)| it.remove("warnings"));
    list.and_then(|it| serde_json::from_value(it).ok()).unwrap_or_default()
}

/// The response of the first instance that is ready and reaches its node. Any other would report an empty result as a success.
pub fn send<'a>(
    replicas: &'a Replicas,
    state: &'a DeclaredState,
    request: &'a Request<Bytes>,
) -> BoxFuture<'a, Option<(NodeId, Response<Bytes>)>> {
    Box::pin(async move {
        for Instance { is_unready, node, .. } in sorted(replicas, REGIONS) {
            if is_unready {
                break;
            }
            let Ok(response) = replicas.cluster.forward(node, REGIONS, copy(request)).await else {
                continue;
            };
            if !lacks_source(state, node, response.body()) {
                return Some((node, response));
            }
        }
        None
    })
}

fn lacks_source(state: &DeclaredState, node: NodeId, body: &[u8]) -> bool {
    state.members.get(&node).is_some_and(|member| {
        let source = SocketAddr::new(member.address, member.ports.scrape);
        let name = thanos_query::name_in_warnings(source);
        // A region's own text must not fail the query for all others.
        warnings(body).iter().any(|it| it.contains(&name) && !it.starts_with("region "))
    })
}
