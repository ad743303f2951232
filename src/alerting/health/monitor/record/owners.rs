//! The row by which a monitor finds its pages from before a move to another project. Pure.
//!
//! It holds when the monitor was created, and each [`Owner`] that it has been recorded under, the latest last.

use watchkeep_model::UnixMs;

/// The end of a page's key: the hashes of a project, series and id.
pub(super) type Owner = [u8; 24];

const MAX_FORMER: usize = 16;

/// The owners before `current`. None if the row is of a removed monitor whose name another project has taken.
pub(super) fn former(row: &[u8], created: UnixMs, current: Owner) -> Vec<Owner> {
    let Some((head, owners)) = row.split_first_chunk::<8>() else { return Vec::new() };
    // The undo of a removal creates the monitor again, in its last project.
    if u64::from_be_bytes(*head) != created.0 && !owners.ends_with(&current) {
        return Vec::new();
    }
    let owners = owners.chunks(size_of::<Owner>()).filter_map(|it| Owner::try_from(it).ok());
    owners.filter(|it| *it != current).collect()
}

pub(super) fn updated(row: &[u8], created: UnixMs, current: Owner) -> Vec<u8> {
    let former = former(row, created, current);
    let kept = &former[former.len().saturating_sub(MAX_FORMER)..];
    [created.0.to_be_bytes().as_slice(), kept.as_flattened(), current.as_slice()].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_past_follows_moves_and_undos_but_not_a_reused_name() {
        let ([shop, bank, other], [first, again]) =
            ([[1; 24], [2; 24], [3; 24]], [1, 2].map(UnixMs));
        let moved = updated(&updated(&[], first, shop), first, bank);
        assert_eq!(updated(&moved, first, bank), moved);
        assert_eq!(former(&moved, first, other), [shop, bank]);
        assert_eq!(former(&moved, first, shop), [bank]);
        assert_eq!(former(&moved, again, bank), [shop]);
        assert!(former(&moved, again, shop).is_empty());
        assert!(former(&updated(&moved, again, other), again, other).is_empty());
    }
}
