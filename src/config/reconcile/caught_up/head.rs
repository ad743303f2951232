//! Moves parts of a Prometheus' data directory aside. Blocking.

use serde::Deserialize;
use std::{fs, io, path::Path};

/// These name series by numbers that the WAL defines. After cutting a damaged WAL, Prometheus gives the lost numbers to
/// other series, which get these samples at its next start. It rebuilds its head from the WAL alone.
const CHUNKS: [&str; 2] = ["chunks_head", "wbl"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Part {
    Chunks,
    /// The chunks and the WAL.
    Head,
    /// The head, and the blocks that end after this time.
    After {
        now_ms: u64,
    },
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct BlockMeta {
    max_time: u64,
}

/// Samples from the future are kept for good, a damaged head until the next one.
pub fn move_aside(data_dir: &Path, part: Part) -> io::Result<()> {
    let aside = match part {
        Part::After { now_ms } => {
            data_dir.with_file_name(format!("future-samples-{}", now_ms / 1000))
        }
        Part::Chunks | Part::Head => {
            let aside = data_dir.with_file_name("damaged-head");
            if aside.exists() {
                fs::remove_dir_all(&aside)?;
            }
            aside
        }
    };
    fs::create_dir_all(&aside)?;
    // The chunks go first: a crash must not leave them without their WAL.
    for name in CHUNKS.into_iter().chain((part != Part::Chunks).then_some("wal")) {
        if data_dir.join(name).exists() {
            fs::rename(data_dir.join(name), aside.join(name))?;
        }
    }
    let Part::After { now_ms } = part else { return Ok(()) };
    for entry in fs::read_dir(data_dir)? {
        let entry = entry?;
        let meta = fs::read(entry.path().join("meta.json"))
            .ok()
            .and_then(|it| serde_json::from_slice(&it).ok());
        if meta.is_some_and(|it: BlockMeta| it.max_time > now_ms) {
            fs::rename(entry.path(), aside.join(entry.file_name()))?;
        }
    }
    Ok(())
}
