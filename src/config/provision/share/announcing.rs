//! The rows in which nodes announce their components. Invariant: announcements converge, because no
//! node overwrites another's row, even if they describe the same program differently.
//!
//! One blob may be signed on one node and unsigned on another, or have another origin. So a row's
//! key includes a hash of its content. Older binaries key rows by the blob alone, and rewrite that
//! row unless some row matches theirs. This code also accepts any matching row.

use bytes::Bytes;
use data_encoding::HEXLOWER;
use sha2::{Digest as _, Sha256};
use watchkeep_bundle::Accepted;
use watchkeep_store::command::Space;

/// Where announcements are.
pub(super) const SPACE: Space = Space::Bundle;

/// Keys and values of the rows for items in `here` that have no identical row in `announced`.
pub(super) fn unannounced(
    here: &[Accepted],
    announced: &[Accepted],
) -> serde_json::Result<Vec<(Bytes, Vec<u8>)>> {
    let new = here.iter().filter(|row| !announced.contains(row));
    new.map(|row| serde_json::to_vec(row).map(|text| (key(row, &text), text))).collect()
}

fn key(row: &Accepted, text: &[u8]) -> Bytes {
    let content_hash = HEXLOWER.encode(&Sha256::digest(text)[..8]);
    format!("{}/{content_hash}", row.item.sha256).into()
}

/// One announcement for each blob. Prefers a signed one, which stays valid if unsigned bundles are
/// no longer accepted.
pub(super) fn one_per_blob(mut rows: Vec<Accepted>) -> Vec<Accepted> {
    rows.sort_by(|a, b| {
        let by = |row: &Accepted| (row.item.sha256.clone(), row.signer.is_none());
        by(a).cmp(&by(b))
    });
    rows.dedup_by(|later, first| later.item.sha256 == first.item.sha256);
    rows
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;
    use watchkeep_bundle::manifest::{Arch, Install, Item, ItemKind, Source};

    type Rows = BTreeMap<Bytes, Vec<u8>>;

    fn accepted(signer: Option<&str>) -> Accepted {
        let item = Item {
            name: "prometheus".parse().unwrap(),
            version: "3.5.0".into(),
            arch: Arch::Any,
            kind: ItemKind::Component,
            size: 1,
            sha256: "ab".repeat(32),
            licence: "Apache-2.0".into(),
            source: Source::Path { file: "prometheus".into() },
            path: format!("blobs/{}", "ab".repeat(32)),
            install: Install::default(),
        };
        Accepted { item, signer: signer.map(str::to_owned) }
    }

    fn read(rows: &Rows) -> Vec<Accepted> {
        rows.values().map(|text| serde_json::from_slice(text).unwrap()).collect()
    }

    /// Writes what a node would write now; how many rows.
    fn announce(rows: &mut Rows, here: &[Accepted]) -> usize {
        let new = unannounced(here, &read(rows)).unwrap();
        let n = new.len();
        rows.extend(new);
        n
    }

    /// As the first release did.
    fn announce_as_first_release(rows: &mut Rows, here: &[Accepted]) -> usize {
        let announced = read(rows);
        let new: Vec<_> = here.iter().filter(|row| !announced.contains(row)).collect();
        for row in &new {
            let key = Bytes::copy_from_slice(row.item.sha256.as_bytes());
            rows.insert(key, serde_json::to_vec(row).unwrap());
        }
        new.len()
    }

    #[test]
    fn nodes_with_one_program_from_different_bundles_announce_it_once_each() {
        let signed = accepted(Some("k1"));
        let unsigned = accepted(None);
        let mut elsewhere = signed.clone();
        elsewhere.item.licence = "MIT".into();
        let nodes = [[signed.clone()], [unsigned], [elsewhere]];
        let mut rows = Rows::new();
        let first: Vec<usize> = nodes.iter().map(|here| announce(&mut rows, here)).collect();
        assert_eq!(first, [1, 1, 1]);
        for here in &nodes {
            assert_eq!(announce(&mut rows, here), 0, "it was said");
        }
        assert_eq!(one_per_blob(read(&rows)).len(), 1);
        assert!(one_per_blob(read(&rows))[0].signer.is_some());
    }

    #[test]
    fn announcements_of_old_and_new_binaries_converge() {
        let signed = accepted(Some("k1"));
        let unsigned = accepted(None);
        for [old, new] in [[&signed, &unsigned], [&unsigned, &signed]] {
            let mut rows = Rows::new();
            for _ in 0..3 {
                announce_as_first_release(&mut rows, std::slice::from_ref(old));
                announce(&mut rows, std::slice::from_ref(new));
            }
            assert_eq!(announce_as_first_release(&mut rows, std::slice::from_ref(old)), 0);
            assert_eq!(announce(&mut rows, std::slice::from_ref(new)), 0);
        }
    }
}
