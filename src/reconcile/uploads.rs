//! Whether all that a Prometheus of this node has is in the object store, too: only then it may keep its
//! blocks for a shorter time. When uploads do not arrive any more it keeps them for longer again.
//!
//! ```text
//! blocks in its folder ─┐
//! list of its sidecar ──┴─► all there? ──► NodeFacts::uploaded ──► retention
//! ```
//! What was merged before there was an object store is never uploaded: until it is gone nothing is
//! shortened.

use serde::Deserialize;
use std::{collections::BTreeSet, fs, path::Path, sync::Arc, time::Duration};
use tokio::{sync::watch, time::sleep};
use watchkeep_base::{atomic_file, clock::now_unix_ms};
use watchkeep_model::{cluster::DeclaredState, shard};
use watchkeep_render::{NodeFacts, thanos};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task};

const LOOK: Duration = Duration::from_mins(1);
/// Blocks are uploaded within minutes. One that is not there after so long may never be.
const LATE_MS: u64 = 6 * 60 * 60 * 1000;

/// The sidecar's list.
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

impl Task for UploadProgress {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        sleep(LOOK).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let Some(machine) = self.facts.borrow().clone() else { return Ok(()) };
        let state = self.store.state();
        let uploaded =
            tokio::task::spawn_blocking(move || seen(&state, &machine.components_dir)).await?;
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

/// The Prometheus of which all is there, as components. None where none is to keep less. Blocking.
#[must_use]
pub fn seen(state: &DeclaredState, components_dir: &Path) -> BTreeSet<String> {
    let storage = state.settings().storage.as_ref();
    let Some(storage) = storage.filter(|storage| storage.local_retention.is_some()) else {
        return BTreeSet::new();
    };
    let list = thanos::list_of_uploaded(storage);
    let all = shard::PROMETHEUS.into_iter().filter(|name| look(components_dir, name, &list));
    all.map(str::to_owned).collect()
}

/// Remembers its answer in a file with the place that it is about, so that a restart of ours restarts no
/// Prometheus.
fn look(components_dir: &Path, name: &str, list: &str) -> bool {
    let mark = components_dir.join(format!("{name}.uploaded"));
    let before = fs::read_to_string(&mark).is_ok_and(|place| place == list);
    let data = components_dir.join(name).join("data");
    let read: Option<Uploaded> =
        fs::read(data.join(list)).ok().and_then(|text| serde_json::from_slice(&text).ok());
    let Uploaded { uploaded } = read.unwrap_or_default();
    let entries = fs::read_dir(&data).into_iter().flatten().flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let blocks: Vec<(bool, u64)> =
        names.filter_map(|name| Some((uploaded.contains(&name), made_ms(&name)?))).collect();
    let now = judge(before, &blocks, now_unix_ms());
    if now != before {
        let noted = match now {
            true => atomic_file::write(&mark, list.as_bytes(), 0o644),
            false => fs::remove_file(&mark),
        };
        if let Err(error) = noted {
            tracing::warn!(component = name, %error, "cannot note whether all was uploaded");
        }
    }
    now
}

/// Of blocks, each with whether it was uploaded and when it was made.
fn judge(before: bool, blocks: &[(bool, u64)], now_ms: u64) -> bool {
    let mut missing = blocks.iter().filter(|(is_there, _)| !is_there).map(|(_, made)| made);
    let is_whole = !blocks.is_empty() && missing.clone().next().is_none();
    let is_late = missing.any(|made| now_ms.saturating_sub(*made) >= LATE_MS);
    !is_late && (before || is_whole)
}

/// When a block was made, by its name: a ULID begins with that. `None` = it is no block.
fn made_ms(name: &str) -> Option<u64> {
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
    fn a_block_says_when_it_was_made_and_other_folders_are_none() {
        assert_eq!(made_ms("01ARYZ6S41TSV4RRFFQ69G5FAV"), Some(1_469_918_176_385));
        for none in [
            "wal",
            "chunks_head",
            "thanos",
            "01ARZ3NDEKTSV4RRFFQ69G5FA",
            "01ARZ3NDEKTSV4RRFFQ69G5FAU",
        ] {
            assert_eq!(made_ms(none), None, "{none}");
        }
    }

    #[test]
    fn all_must_be_there_once_and_nothing_late_afterwards() {
        let now = 100 * HOUR;
        let (there, new, late) = ((true, HOUR), (false, now - HOUR), (false, now - 6 * HOUR));
        for (before, blocks, then) in [
            (false, vec![], false),
            (false, vec![there], true),
            (false, vec![there, new], false),
            (true, vec![there, new], true),
            (true, vec![there, late], false),
            (true, vec![], true),
        ] {
            assert_eq!(judge(before, &blocks, now), then, "{before} {blocks:?}");
        }
    }

    #[test]
    fn the_answer_is_about_one_place_and_outlives_a_restart() {
        let dir = tempfile::tempdir().unwrap();
        let mut state = cluster(1);
        let mut settings = with_bucket();
        put(&mut state, Kind::Settings, "default", settings.clone());
        let seen = |state: &DeclaredState| seen(state, dir.path()).into_iter().collect::<Vec<_>>();
        assert!(seen(&state).is_empty());

        let data = dir.path().join("prometheus/data");
        let block = "01ARZ3NDEKTSV4RRFFQ69G5FAV";
        fs::create_dir_all(data.join(block)).unwrap();
        assert!(seen(&state).is_empty(), "it is not uploaded");
        let storage = state.settings().storage.clone().unwrap();
        let list = json!({"version": 1, "uploaded": [block]}).to_string();
        let list_file = data.join(thanos::list_of_uploaded(&storage));
        atomic_file::write(&list_file, list.as_bytes(), 0o644).unwrap();
        assert_eq!(seen(&state), ["prometheus"]);
        fs::remove_dir(data.join(block)).unwrap();
        assert_eq!(seen(&state), ["prometheus"], "remembered");

        settings["storage"]["place"]["bucket"] = json!("another");
        put(&mut state, Kind::Settings, "default", settings.clone());
        assert!(seen(&state).is_empty());
        settings["storage"].as_object_mut().unwrap().remove("local_retention");
        put(&mut state, Kind::Settings, "default", settings);
        assert!(seen(&state).is_empty());
    }
}
