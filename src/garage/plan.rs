//! Which Garage should hold how much, against who does. Pure.

use super::api::{Change, Role};
use std::collections::BTreeMap;
use watchkeep_model::{NodeId, spec::SitePlace};

const GIB: u64 = 1 << 30;

/// How much a bucket may have in it.
pub(super) fn room(place: &SitePlace, roles: &[Role]) -> u64 {
    let n_holding = roles.iter().filter(|role| role.capacity.is_some()).count() as u64;
    u64::from(place.size_gib) * GIB * n_holding / u64::from(place.copies).max(1)
}

/// What has to change for every node to hold its part. `garages` are those of the members, by their ids
/// where they answer. A member that is silent keeps its part. None as long as there are too few for all
/// copies: what is there stays where it is.
pub(super) fn changes(
    place: &SitePlace,
    garages: &BTreeMap<NodeId, Option<String>>,
    roles: &[Role],
) -> Vec<Change> {
    let of = |node: NodeId| roles.iter().find(|role| role.zone == node.to_string());
    let known = |node: NodeId| {
        let id = garages.get(&node)?.clone().or_else(|| Some(of(node)?.id.clone()))?;
        Some((node, id))
    };
    let there: Vec<(NodeId, String)> = garages.keys().filter_map(|node| known(*node)).collect();
    let holds = |node: NodeId| of(node).is_some_and(|role| role.capacity.is_some());
    let only = match place.copies {
        1 => there.iter().find(|(node, _)| holds(*node)).or(there.first()).map(|(node, _)| *node),
        _ => None,
    };
    let wanted: Vec<Role> = there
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
    if wanted.iter().filter(|role| role.capacity.is_some()).count() < usize::from(place.copies) {
        return Vec::new();
    }
    let left = roles.iter().filter(|role| wanted.iter().all(|it| it.id != role.id));
    let left = left.map(|role| Change::Remove { id: role.id.clone(), remove: true });
    let new = wanted.iter().filter(|role| !roles.contains(role)).cloned().map(Change::Set);
    left.chain(new).collect()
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

    fn held() -> [Role; 3] {
        [role("a", 1, Some(5)), role("b", 2, Some(5)), role("c", 3, Some(5))]
    }

    #[test]
    fn each_node_gets_its_part_once_all_are_there() {
        assert_eq!(changes(&THREE, &garages(&[(1, "a"), (2, ""), (3, "c")]), &[]), []);
        let all = garages(&[(1, "a"), (2, "b"), (3, "c")]);
        assert_eq!(changes(&THREE, &all, &[]), held().map(Change::Set));
        assert_eq!(changes(&THREE, &all, &held()), []);
        assert_eq!(room(&THREE, &held()), 5 * GIB);
        let larger = SitePlace { size_gib: 6, ..THREE };
        assert_eq!(changes(&larger, &all, &held()).len(), 3);
    }

    #[test]
    fn who_is_silent_keeps_its_part_and_who_is_replaced_gives_it_to_the_new_one() {
        assert_eq!(changes(&THREE, &garages(&[(1, "a"), (2, ""), (3, "c")]), &held()), []);
        let gone = Change::Remove { id: "b".into(), remove: true };
        let lost_its_disk = garages(&[(1, "a"), (2, "new"), (3, "c")]);
        let new = Change::Set(role("new", 2, Some(5)));
        assert_eq!(changes(&THREE, &lost_its_disk, &held()), [gone.clone(), new]);
        assert_eq!(changes(&THREE, &garages(&[(1, "a"), (3, "c")]), &held()), [], "too few");
        let another_machine = garages(&[(1, "a"), (3, "c"), (4, "d")]);
        let new = Change::Set(role("d", 4, Some(5)));
        assert_eq!(changes(&THREE, &another_machine, &held()), [gone, new]);
    }

    #[test]
    fn a_single_copy_stays_where_it_is_and_other_nodes_reach_it() {
        let single = SitePlace { size_gib: 5, copies: 1 };
        let held = [role("b", 2, Some(5))];
        let new = Change::Set(role("a", 1, None));
        assert_eq!(changes(&single, &garages(&[(1, "a"), (2, "b")]), &held), [new]);
    }
}
