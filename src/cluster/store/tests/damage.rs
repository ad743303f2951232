//! Files that are damaged while the node is stopped.

use super::{DEADLINE, command, put};
use crate::{
    Options, Profile, Store, StoreError,
    testing::{MemoryNetwork, single},
    verified,
};
use std::{fs, path::Path};
use watchkeep_model::{Kind, NodeId};

const FILES: [&str; 2] = ["state.redb", "raft-log.redb"];
const TITLE: &str = "the true title";

async fn open(dir: &Path) -> Result<Store, StoreError> {
    let options = Options { dir: dir.to_owned(), node: NodeId(1), profile: Profile::Fast };
    Store::open(options, MemoryNetwork::default().transport(NodeId(1))).await
}

/// Opens a copy in which `name` has this content. Unless that is found damaged, it must have the true value.
async fn is_found(original: &Path, name: &str, content: &[u8]) -> bool {
    let copy = tempfile::tempdir().unwrap();
    for file in FILES {
        fs::copy(original.join(file), copy.path().join(file)).unwrap();
    }
    #[expect(clippy::disallowed_methods, reason = "it is damage")]
    fs::write(copy.path().join(name), content).unwrap();
    match open(copy.path()).await {
        Ok(store) => {
            assert_eq!(store.state().get(Kind::Project, "a").unwrap().spec["title"], TITLE);
            store.close().await.unwrap();
            false
        }
        Err(StoreError::Damaged { path, .. }) => {
            assert!(path.ends_with(name));
            assert_eq!(verified::owner(copy.path()), Some(NodeId(1)));
            let again = open(copy.path()).await;
            assert!(
                matches!(again, Err(StoreError::Damaged { .. })),
                "{name} opens at the second attempt"
            );
            true
        }
        Err(other) => panic!("{other}"),
    }
}

#[tokio::test]
async fn damage_is_found_or_harmless() {
    let dir = tempfile::tempdir().unwrap();
    let store = single(dir.path()).await;
    store.write(command(vec![put("a", TITLE)]), DEADLINE).await.unwrap();
    store.close().await.unwrap();
    for name in FILES {
        let whole = fs::read(dir.path().join(name)).unwrap();
        assert!(!is_found(dir.path(), name, &whole).await);
        for length in [0, 5, 400, 4096, whole.len() / 2] {
            assert!(
                is_found(dir.path(), name, &whole[..length]).await,
                "{name} with {length} bytes"
            );
        }
        let mut flipped = whole.clone();
        for at in (0..whole.len()).filter(|at| whole[*at..].starts_with(TITLE.as_bytes())) {
            flipped[at] ^= 1;
        }
        assert!(is_found(dir.path(), name, &flipped).await, "{name}");
        // The header, and the beginning of each page that is in use.
        let pages = (4096..whole.len()).step_by(4096).filter(|at| whole[*at] != 0);
        for at in (0..320).step_by(16).chain(pages.flat_map(|at| [at, at + 3, at + 7])) {
            let mut flipped = whole.clone();
            flipped[at] ^= 0x10;
            is_found(dir.path(), name, &flipped).await;
        }
    }
}

#[tokio::test]
async fn a_store_that_is_marked_as_damaged_fails_and_stays_closed() {
    let dir = tempfile::tempdir().unwrap();
    let store = single(dir.path()).await;
    store.mark_damaged("contradicted");
    assert!(store.failed().borrow().is_some());
    store.close().await.unwrap();
    assert!(
        matches!(open(dir.path()).await, Err(StoreError::Damaged { reason, .. }) if reason == "contradicted")
    );
}
