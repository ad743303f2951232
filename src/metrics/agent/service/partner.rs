//! Which exporters on the nodes fall back to which other node. Pure.

use watchkeep_model::{
    NodeId,
    cluster::DeclaredState,
    shard::Shard,
    spec::{Exporter, RemoteTargets},
};
use watchkeep_pack::Packs;
use watchkeep_peer::fallback::{Route, Subject};
use watchkeep_render::Placement;

/// For the scrape of `/exporters/NAME/metrics` on `node`.
#[must_use]
pub fn fallback_route(state: &DeclaredState, node: NodeId, name: &str) -> Option<Route> {
    let poller = name.strip_suffix(&RemoteTargets::place(""));
    let exporter = state.spec::<Exporter>(poller.unwrap_or(name)).filter(|it| it.central)?;
    // The scrape of a poller itself reads nothing.
    if poller.is_some() != exporter.asks.is_some() {
        return None;
    }
    let packs = Packs::of(state);
    let pack = packs.of_job(&exporter.program).filter(|it| it.offers_central())?;
    let subject = match pack.monitor.up.clone() {
        Some(up_metric) => Subject::Server { up_metric },
        None => Subject::Device,
    };
    let placement = Placement::of(state);
    let mut members = state.members.values();
    let partner = members.find(|it| it.id != node && placement.has(it.id, Shard::FIRST))?;
    Some(Route { node: state.members.get(&node)?.clone(), partner: partner.clone(), subject })
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{Kind, fixture, language::Language};
    use watchkeep_pack::built_in;

    #[test]
    fn every_pack_on_the_nodes_falls_back_to_the_other_replica() {
        for pack in built_in::all().iter().filter(|it| it.offers_central()) {
            let form = pack.example(false).unwrap();
            let objects = pack.declare(&pack.name, form, Language::En).unwrap().own;
            let mut exporter = objects.into_iter().find(|it| it.kind == Kind::Exporter).unwrap();
            exporter.spec["central"] = true.into();
            let route = |n_nodes, name: &str| {
                let mut state = fixture::cluster(n_nodes);
                state.suppose(&exporter);
                fallback_route(&state, NodeId(1), name)
            };
            let mut name = exporter.name.to_string();
            if exporter.spec["asks"].is_object() {
                assert!(route(2, &name).is_none(), "{name}");
                name = RemoteTargets::place(&name);
            }
            assert!(route(1, &name).is_none(), "{name}");
            assert_eq!(route(2, &name).unwrap().partner.id, NodeId(2), "{name}");
        }
    }
}
