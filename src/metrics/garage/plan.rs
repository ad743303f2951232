//! Compares the desired Garage layout with the current one. Pure.

use super::api::{Change, Role};
use std::collections::BTreeMap;
use watchkeep_model::{NodeId, spec::SitePlace};

const GIB: u64 = 1 << 30;

/// The bucket's quota in bytes.
pub(super) fn quota(place: &SitePlace, roles: &[Role]) -> u64 {
    let n_holding = roles.iter().filter(|role| role.capacity.is_some()).count() as u64;
    u64::from(place.size_gib) * GIB * n_holding / u64::from(place.copies).max(1)
}

/// The layout changes that give every node its role. `garages` has each member's Garage id, if it responds. A member
/// that does not respond keeps its role. With too few nodes for all copies, nothing changes.
pub(super) fn changes(
    place: &SitePlace,
    garages: &BTreeMap<NodeId, Option<String>>,
    roles: &[Role],
) -> Vec<Change> {
    let role_of = |node: NodeId| roles.iter().find(|role| role.zone == node.to_string());
    let with_id = |node: NodeId| {
        let id = garages.get(&node)?.clone().or_else(|| Some(role_of(node)?.id.clone()))?;
        Some((node, id))
    };
    let present: Vec<(NodeId, String)> = garages.keys().filter_map(|node| with_id(*node)).collect();
    let stores_data = |node: NodeId| role_of(node).is_some_and(|role| role.capacity.is_some());
    let only = match place.copies {
        1 => present
            .iter()
            .find(|(node, _)| stores_data(*node))
            .or(present.first())
            .map(|(node, _)| *node),
        _ => None,
    };
    let desired: Vec<Role> = present
        .into_iter()
        .map(|(node, id)| Role {
            id,
            zone: node.to_string(),
            capacity: only
                .is_none_or(|only| only == node)
                .then_some(u64::from(place.size_gib) * GIB),
            tags: Vec::new(),
        })
        .collect();
    if desired.iter().filter(|role| role.capacity.is_some()).count() < usize::from(place.copies) {
        return Vec::new();
    }
    let removed = roles.iter().filter(|role| desired.iter().all(|it| it.id != role.id));
    let removed = removed.map(|role| Change::Remove { id: role.id.clone(), remove: true });
    let new = desired.iter().filter(|role| !roles.contains(role)).cloned().map(Change::Set);
    removed.chain(new).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn role(id: &str, node: u64, gib: Option<u64>) -> Role {
        let capacity = gib.map(|gib| gib * GIB);
        Role { id: id.into(), zone: node.to_string(), capacity, tags: Vec::new() }
    }

    fn garages(all: &[(u64, &str)]) -> BTreeMap<NodeId, Option<String>> {
        let id = |id: &str| (!id.is_empty()).then(|| id.to_owned());
        all.iter().map(|(node, garage)| (NodeId(*node), id(garage))).collect()
    }

    const THREE: SitePlace = SitePlace { size_gib: 5, copies: 3 };

    fn current() -> [Role; 3] {
        [role("a", 1, Some(5)), role("b", 2, Some(5)), role("c", 3, Some(5))]
    }

    #[test]
    fn roles_are_assigned_once_all_nodes_respond() {
        assert_eq!(changes(&THREE, &garages(&[(1, "a"), (2, ""), (3, "c")]), &[]), []);
        let all = garages(&[(1, "a"), (2, "b"), (3, "c")]);
        assert_eq!(changes(&THREE, &all, &[]), current().map(Change::Set));
        assert_eq!(changes(&THREE, &all, &current()), []);
        assert_eq!(quota(&THREE, &current()), 5 * GIB);
        let larger = SitePlace { size_gib: 6, ..THREE };
        assert_eq!(changes(&larger, &all, &current()).len(), 3);
    }

    #[test]
    fn a_down_node_keeps_its_role_and_a_replacement_takes_it_over() {
        assert_eq!(changes(&THREE, &garages(&[(1, "a"), (2, ""), (3, "c")]), &current()), []);
        let gone = Change::Remove { id: "b".into(), remove: true };
        let lost_its_disk = garages(&[(1, "a"), (2, "new"), (3, "c")]);
        let new = Change::Set(role("new", 2, Some(5)));
        assert_eq!(changes(&THREE, &lost_its_disk, &current()), [gone.clone(), new]);
        assert_eq!(changes(&THREE, &garages(&[(1, "a"), (3, "c")]), &current()), [], "too few");
        let another_machine = garages(&[(1, "a"), (3, "c"), (4, "d")]);
        let new = Change::Set(role("d", 4, Some(5)));
        assert_eq!(changes(&THREE, &another_machine, &current()), [gone, new]);
    }

    #[test]
    fn a_single_copy_stays_where_it_is_and_other_nodes_reach_it() {
        let single = SitePlace { size_gib: 5, copies: 1 };
        let current = [role("b", 2, Some(5))];
        let new = Change::Set(role("a", 1, None));
        assert_eq!(changes(&single, &garages(&[(1, "a"), (2, "b")]), &current), [new]);
    }
}
