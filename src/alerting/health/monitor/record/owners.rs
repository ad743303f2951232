//! The row by which a monitor finds its pages from before an edit or a move. Pure.
//!
//! It holds when the monitor was created, and each [`Owner`] that it has been recorded under, the latest last.

use watchkeep_model::UnixMs;

/// The end of a page's key: the hashes of a project, series and id.
pub(super) type Owner = [u8; 24];

const MAX_FORMER: usize = 16;

/// The owners before `current`: those of the row, and the `recent` ones that it may lack. The row does not count if it is
/// of a removed monitor whose name another project has taken.
pub(super) fn former(row: &[u8], created: UnixMs, recent: &[Owner], current: Owner) -> Vec<Owner> {
    // The undo of a removal creates the monitor again, in its last project. An edit can move it to a new object.
    let is_same_monitor = |(head, owners): &(&[u8; 8], &[u8])| {
        u64::from_be_bytes(**head) == created.0
            || recent.iter().chain([&current]).any(|it| owners.ends_with(it))
    };
    let noted =
        row.split_first_chunk::<8>().filter(is_same_monitor).map_or(&[][..], |(_, owners)| owners);
    let noted = noted.chunks(size_of::<Owner>()).filter_map(|it| Owner::try_from(it).ok());
    let all = noted.filter(|it| !recent.contains(it)).chain(recent.iter().copied());
    all.filter(|it| *it != current).collect()
}

pub(super) fn updated(row: &[u8], created: UnixMs, recent: &[Owner], current: Owner) -> Vec<u8> {
    let former = former(row, created, recent, current);
    let kept = &former[former.len().saturating_sub(MAX_FORMER)..];
    [created.0.to_be_bytes().as_slice(), kept.as_flattened(), current.as_slice()].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_past_follows_moves_and_undos_but_not_a_reused_name() {
        let [shop, bank, other] = [[1; 24], [2; 24], [3; 24]];
        let [first, again] = [1, 2].map(UnixMs);
        let moved = updated(&updated(&[], first, &[], shop), first, &[], bank);
        assert_eq!(updated(&moved, first, &[], bank), moved);
        assert_eq!(former(&moved, first, &[], other), [shop, bank]);
        assert_eq!(former(&moved, first, &[], shop), [bank]);
        assert_eq!(former(&moved, again, &[bank], other), [shop, bank]);
        assert_eq!(former(&[], first, &[shop], bank), [shop]);
        assert_eq!(former(&moved, again, &[], bank), [shop]);
        assert!(former(&moved, again, &[], shop).is_empty());
        assert!(former(&updated(&moved, again, &[], other), again, &[], other).is_empty());
    }
}
