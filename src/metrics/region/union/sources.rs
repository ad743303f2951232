//! Reads this cluster's own sidecars, Thanos Rule and Store.

use super::{
    frames::{self, Items, Sender},
    messages::{Call, Item},
};
use crate::obstacle::RegionObstacle;
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use std::net::SocketAddr;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{NodeId, cluster::DeclaredState};
use watchkeep_peer::cluster::Cluster;
use watchkeep_render::thanos;

/// The items of all sources, in any order. A source that fails becomes a warning.
pub(super) fn read(
    cluster: &dyn Cluster,
    me: NodeId,
    state: &DeclaredState,
    mut call: Call,
) -> Items {
    call.selection.without_labels = thanos::REPLICA_LABELS.map(str::to_owned).to_vec();
    let path = format!("/thanos.Store/{}", call.method.as_str());
    let request = Bytes::from(frames::frame(&call.encode()));
    let responses = sources(state, me, call.selection.start).into_iter().map(|(address, title)| {
        let chunks = cluster.grpc(address, &path, request.clone()).map_err(move |error| {
            tracing::debug!(%address, %error, "a source of series has failed");
            RegionObstacle::Lost
        });
        let items = frames::read(chunks.boxed(), Sender::Thanos(call.method));
        items.map(move |item| item.unwrap_or_else(|obstacle| warning(&title, obstacle)))
    });
    stream::select_all(responses).boxed()
}

fn warning(title: &str, obstacle: RegionObstacle) -> Item {
    Item::Warning(format!("data that only {title} has may be missing: {}", obstacle.text()))
}

/// The address and title of each source that can have samples since `start_ms`.
fn sources(state: &DeclaredState, me: NodeId, start_ms: i64) -> Vec<(SocketAddr, String)> {
    let replicas = thanos::sources(state).into_iter().map(|it| {
        let program = if it.component == thanos::RULE { "Thanos Rule" } else { "Prometheus" };
        (it.address, format!("{program} on {}", it.member.name))
    });
    let age_ms = now_unix_ms().saturating_sub(u64::try_from(start_ms).unwrap_or(0));
    let needs_store = thanos::has_storage(state) && age_ms >= thanos::STORE_LAG_HOURS * 3_600_000;
    let member = state.members.get(&me).filter(|_| needs_store);
    replicas
        .chain(member.map(|it| (thanos::store_of(it), "long-term storage".to_owned())))
        .collect()
}
