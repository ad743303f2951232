//! Finds out whether all blocks of each Prometheus on this node are in the object store. Only then may it use the
//! shorter local retention. If uploads stop, it returns to the long retention.
//!
//! ```text
//! blocks in its data folder ───────┐
//! the sidecar's list of uploads ───┴─► all uploaded? ──► NodeFacts::uploaded ──► retention
//! ```
//! Blocks that were compacted before there was an object store are never uploaded, so the retention stays long
//! until they have expired.

use serde::Deserialize;
use std::{collections::BTreeSet, fs, path::Path, sync::Arc, time::Duration};
use tokio::{sync::watch, time::sleep};
use watchkeep_base::{atomic_file, clock::now_unix_ms};
use watchkeep_model::{cluster::DeclaredState, shard};
use watchkeep_render::{NodeFacts, thanos};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_mins(1);
/// Blocks are uploaded within minutes. One that is still missing after this time may never be uploaded.
const LATE_MS: u64 = 6 * 60 * 60 * 1000;

/// The Thanos sidecar's list of the blocks that it has uploaded.
#[derive(Default, Deserialize)]
struct Uploaded {
    #[serde(default)]
    uploaded: BTreeSet<String>,
}

/// Keeps `uploaded` in the facts of the node up to date.
pub struct UploadProgress {
    pub store: Store,
    pub facts: watch::Sender<Option<Arc<NodeFacts>>>,
}

#[async_trait]
impl Task for UploadProgress {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let Some(current) = self.facts.borrow().clone() else { return Ok(()) };
        let state = self.store.state();
        let uploaded =
            tokio::task::spawn_blocking(move || fully_uploaded(&state, &current.components_dir))
                .await?;
        self.facts.send_if_modified(|facts| {
            let Some(known) = facts.as_deref().filter(|it| it.uploaded != uploaded) else {
                return false;
            };
            tracing::info!(?uploaded, "these keep their blocks for a shorter time");
            *facts = Some(Arc::new(NodeFacts { uploaded, ..known.clone() }));
            true
        });
        Ok(())
    }
}

/// The component names of the Prometheus instances whose blocks are all uploaded. Empty if no local retention is
/// set. Blocking.
#[must_use]
pub fn fully_uploaded(state: &DeclaredState, components_dir: &Path) -> BTreeSet<String> {
    let storage = state.settings().storage.as_ref();
    let Some(storage) = storage.filter(|storage| storage.local_retention.is_some()) else {
        return BTreeSet::new();
    };
    let list = thanos::list_of_uploaded(storage);
    let all =
        shard::PROMETHEUS.into_iter().filter(|name| is_fully_uploaded(components_dir, name, &list));
    all.map(str::to_owned).collect()
}

/// The result is stored in a marker file, so that a restart of the node does not restart Prometheus. The marker
/// holds the name of `list`, and so is only valid for the same object store.
fn is_fully_uploaded(components_dir: &Path, name: &str, list: &str) -> bool {
    let marker = components_dir.join(format!("{name}.uploaded"));
    let before = fs::read_to_string(&marker).is_ok_and(|place| place == list);
    let data = components_dir.join(name).join("data");
    let read: Option<Uploaded> =
        fs::read(data.join(list)).ok().and_then(|text| serde_json::from_slice(&text).ok());
    let Uploaded { uploaded } = read.unwrap_or_default();
    let entries = fs::read_dir(&data).into_iter().flatten().flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let blocks: Vec<(bool, u64)> =
        names.filter_map(|name| Some((uploaded.contains(&name), created_ms(&name)?))).collect();
    let now = may_shorten_retention(before, &blocks, now_unix_ms());
    if now != before {
        let written = match now {
            true => atomic_file::write(&marker, list.as_bytes(), 0o644),
            false => fs::remove_file(&marker),
        };
        if let Err(error) = written {
            tracing::warn!(component = name, %error, "cannot note whether all was uploaded");
        }
    }
    now
}

/// All blocks must have been uploaded at one time (`before`, or now). After that, new blocks may be missing until
/// they are late. `blocks` says of each whether it is uploaded, and when it was created.
fn may_shorten_retention(before: bool, blocks: &[(bool, u64)], now_ms: u64) -> bool {
    let mut missing =
        blocks.iter().filter(|(is_uploaded, _)| !is_uploaded).map(|(_, created)| created);
    let is_complete = !blocks.is_empty() && missing.clone().next().is_none();
    let is_late = missing.any(|created| now_ms.saturating_sub(*created) >= LATE_MS);
    !is_late && (before || is_complete)
}

/// The creation time of a block, from its name, which is a ULID. `None` if the name is not that of a block.
fn created_ms(name: &str) -> Option<u64> {
    const DIGITS: &[u8] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";
    let digit = |byte| DIGITS.iter().position(|it| *it == byte);
    if name.len() != 26 || name.bytes().any(|byte| digit(byte).is_none()) {
        return None;
    }
    let mut time = name.bytes().take(10).filter_map(digit);
    time.try_fold(0, |ms: u64, digit| ms.checked_mul(32)?.checked_add(u64::try_from(digit).ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::{
        Kind,
        fixture::{cluster, put, with_bucket},
    };

    const HOUR: u64 = 60 * 60 * 1000;

    #[test]
    fn the_creation_time_is_read_from_the_names_of_blocks_only() {
        assert_eq!(created_ms("01ARYZ6S41TSV4RRFFQ69G5FAV"), Some(1_469_918_176_385));
        for other in [
            "wal",
            "chunks_head",
            "thanos",
            "01ARZ3NDEKTSV4RRFFQ69G5FA",
            "01ARZ3NDEKTSV4RRFFQ69G5FAU",
        ] {
            assert_eq!(created_ms(other), None, "{other}");
        }
    }

    #[test]
    fn all_blocks_must_be_uploaded_once_and_none_late_afterwards() {
        let now = 100 * HOUR;
        let uploaded = (true, HOUR);
        let new = (false, now - HOUR);
        let late = (false, now - 6 * HOUR);
        for (before, blocks, expected) in [
            (false, vec![], false),
            (false, vec![uploaded], true),
            (false, vec![uploaded, new], false),
            (true, vec![uploaded, new], true),
            (true, vec![uploaded, late], false),
            (true, vec![], true),
        ] {
            assert_eq!(
                may_shorten_retention(before, &blocks, now),
                expected,
                "{before} {blocks:?}"
            );
        }
    }

    #[test]
    fn the_result_is_for_one_bucket_and_survives_a_restart() {
        let dir = tempfile::tempdir().unwrap();
        let mut state = cluster(1);
        let mut settings = with_bucket();
        put(&mut state, Kind::Settings, "default", settings.clone());
        let fully_uploaded = |state: &DeclaredState| {
            fully_uploaded(state, dir.path()).into_iter().collect::<Vec<_>>()
        };
        assert!(fully_uploaded(&state).is_empty());

        let data = dir.path().join("prometheus/data");
        let block = "01ARZ3NDEKTSV4RRFFQ69G5FAV";
        fs::create_dir_all(data.join(block)).unwrap();
        assert!(fully_uploaded(&state).is_empty(), "it is not uploaded");
        let storage = state.settings().storage.clone().unwrap();
        let list = json!({"version": 1, "uploaded": [block]}).to_string();
        let list_file = data.join(thanos::list_of_uploaded(&storage));
        atomic_file::write(&list_file, list.as_bytes(), 0o644).unwrap();
        assert_eq!(fully_uploaded(&state), ["prometheus"]);
        fs::remove_dir(data.join(block)).unwrap();
        assert_eq!(fully_uploaded(&state), ["prometheus"], "remembered");

        settings["storage"]["place"]["bucket"] = json!("another");
        put(&mut state, Kind::Settings, "default", settings.clone());
        assert!(fully_uploaded(&state).is_empty());
        settings["storage"].as_object_mut().unwrap().remove("local_retention");
        put(&mut state, Kind::Settings, "default", settings);
        assert!(fully_uploaded(&state).is_empty());
    }
}
