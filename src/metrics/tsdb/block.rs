//! A block of Prometheus' TSDB: its `meta.json` and its files.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
};

/// Describes the block; it is written last.
pub const META: &str = "meta.json";
/// The series, their labels, and where their chunks are.
pub const INDEX: &str = "index";
/// The folder with the samples.
pub const CHUNKS: &str = "chunks";
/// The size of a `tombstones` file without entries: magic number, version and checksum.
const EMPTY_TOMBSTONES: u64 = 9;

/// Whether `name` is a ULID, as blocks are named.
#[must_use]
pub fn is_id(name: &str) -> bool {
    name.len() == 26 && name.bytes().all(|byte| b"0123456789ABCDEFGHJKMNPQRSTVWXYZ".contains(&byte))
}

/// Whether `path` names the index or a chunk file of a block.
#[must_use]
pub fn is_data_file(path: &str) -> bool {
    let is_number =
        |name: &str| (1..=10).contains(&name.len()) && name.bytes().all(|it| it.is_ascii_digit());
    path == INDEX || path.strip_prefix("chunks/").is_some_and(is_number)
}

/// `meta.json`. Fields that are not needed here are kept.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Meta {
    /// The id.
    pub ulid: String,
    /// Time of the first sample, in milliseconds.
    pub min_time: i64,
    /// The first millisecond after the block.
    pub max_time: i64,
    /// The blocks that it was merged from.
    #[serde(default)]
    pub compaction: Compaction,
    /// What Thanos adds; Prometheus ignores it.
    #[serde(default)]
    pub thanos: Thanos,
    /// Version of the format.
    pub version: u32,
    /// Counts of series, chunks and samples.
    #[serde(default)]
    pub stats: Map<String, Value>,
}

/// What a block was merged from.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Compaction {
    /// 1 for a block that was never merged.
    pub level: u32,
    /// The ids of the unmerged blocks whose samples it holds.
    pub sources: Vec<String>,
    /// Prometheus has merged it into another block, and is about to delete it.
    #[serde(skip_serializing)]
    pub deletable: bool,
}

/// Thanos' part of `meta.json`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Thanos {
    /// External labels.
    pub labels: BTreeMap<String, String>,
    /// The resolution.
    pub downsample: Downsample,
    /// The component that uploaded it.
    pub source: String,
    /// The index and the chunk files.
    pub files: Vec<BlockFile>,
}

/// The resolution of a block.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Downsample {
    /// Milliseconds; 0 for samples as they were scraped.
    pub resolution: i64,
}

/// One file of a block.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct BlockFile {
    /// Its path within the block.
    pub rel_path: String,
    pub size_bytes: u64,
}

impl Meta {
    /// Validates the `meta.json` that commits the block `id`.
    pub fn check(&self, id: &str) -> Result<(), &'static str> {
        let files = &self.thanos.files;
        if self.ulid != id {
            Err("its `ulid` is that of another block")
        } else if self.version != 1 {
            Err("its `version` is not 1")
        } else if self.min_time >= self.max_time {
            Err("its `minTime` is not before its `maxTime`")
        } else if !self.compaction.sources.iter().all(|source| is_id(source)) {
            Err("`compaction.sources` must be ids of blocks")
        } else if !files.iter().all(|file| is_data_file(&file.rel_path))
            || !files.iter().any(|file| file.rel_path == INDEX)
            || files.len() < 2
        {
            Err("`thanos.files` must list the index and the chunk files")
        } else {
            Ok(())
        }
    }
}

/// Why a block cannot be imported, and what to do.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotImportable {
    #[error("meta.json: {0}")]
    InvalidMeta(&'static str),
    #[error("it is a downsampled block of Thanos; import the raw blocks")]
    Downsampled,
    #[error(
        "it holds deleted series; send the old Prometheus \
         `POST /api/v1/admin/tsdb/clean_tombstones`, and import again"
    )]
    Tombstones,
}

/// A block on disk.
#[derive(Debug, Clone, PartialEq)]
pub struct Block {
    pub dir: PathBuf,
    /// Its `meta.json`, with the files that it has now.
    pub meta: Meta,
}

impl Block {
    /// Reads `meta.json` and lists the files. Blocking.
    ///
    /// # Errors
    /// A part is missing or cannot be read; the message names it.
    pub fn read(dir: &Path) -> io::Result<Self> {
        let in_part = |part: &'static str| {
            move |error: io::Error| io::Error::new(error.kind(), format!("{part}: {error}"))
        };
        let text = fs::read(dir.join(META)).map_err(in_part(META))?;
        let mut meta: Meta =
            serde_json::from_slice(&text).map_err(io::Error::from).map_err(in_part(META))?;
        let mut files = Vec::new();
        for entry in fs::read_dir(dir.join(CHUNKS)).map_err(in_part(CHUNKS))? {
            let entry = entry.map_err(in_part(CHUNKS))?;
            let rel_path = format!("{CHUNKS}/{}", entry.file_name().to_string_lossy());
            if is_data_file(&rel_path) {
                let size_bytes = fs::metadata(entry.path()).map_err(in_part(CHUNKS))?.len();
                files.push(BlockFile { rel_path, size_bytes });
            }
        }
        files.sort_by(|a, b| a.rel_path.cmp(&b.rel_path));
        let size_bytes = fs::metadata(dir.join(INDEX)).map_err(in_part(INDEX))?.len();
        files.push(BlockFile { rel_path: INDEX.to_owned(), size_bytes });
        meta.thanos.files = files;
        if meta.compaction.sources.is_empty() {
            meta.compaction.sources.push(meta.ulid.clone());
        }
        Ok(Self { dir: dir.to_owned(), meta })
    }

    /// The size of its files.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.meta.thanos.files.iter().map(|file| file.size_bytes).sum()
    }

    /// The sizes of its chunk files, in the order in which the index refers to them.
    #[must_use]
    pub fn chunk_file_sizes(&self) -> Vec<u64> {
        let chunks = self.meta.thanos.files.iter().filter(|file| file.rel_path != INDEX);
        chunks.map(|file| file.size_bytes).collect()
    }

    /// Checks that the block can be moved. Blocking.
    ///
    /// # Errors
    /// Why it cannot, and what to do.
    pub fn check_importable(&self) -> Result<(), NotImportable> {
        self.meta.check(&self.meta.ulid).map_err(NotImportable::InvalidMeta)?;
        if self.meta.thanos.downsample.resolution != 0 {
            return Err(NotImportable::Downsampled);
        }
        // Tombstones refer to series by their place in the index, and Thanos ignores them.
        if fs::metadata(self.dir.join("tombstones")).is_ok_and(|it| it.len() > EMPTY_TOMBSTONES) {
            return Err(NotImportable::Tombstones);
        }
        Ok(())
    }
}

/// The blocks in a data folder, by their ids, without those that Prometheus is about to delete. Blocking.
///
/// # Errors
/// The folder cannot be listed.
pub fn scan(data: &Path) -> io::Result<BTreeMap<String, io::Result<Block>>> {
    let mut blocks = BTreeMap::new();
    for entry in fs::read_dir(data)? {
        let entry = entry?;
        let Some(id) = entry.file_name().into_string().ok().filter(|name| is_id(name)) else {
            continue;
        };
        let block = Block::read(&entry.path());
        if !block.as_ref().is_ok_and(|block| block.meta.compaction.deletable) {
            blocks.insert(id, block);
        }
    }
    Ok(blocks)
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_base::atomic_file;

    pub(crate) const ID: &str = "01ARZ3NDEKTSV4RRFFQ69G5FAV";

    /// A block whose files hold no series: enough for all that does not read them.
    pub(crate) fn write_block(data: &Path, id: &str) -> PathBuf {
        let dir = data.join(id);
        fs::create_dir_all(dir.join(CHUNKS)).unwrap();
        let meta = json!({"ulid": id, "minTime": 10, "maxTime": 20, "version": 1}).to_string();
        for (path, text) in [(META, meta.as_str()), (INDEX, "index"), ("chunks/000001", "samples")]
        {
            atomic_file::write(&dir.join(path), text.as_bytes(), 0o644).unwrap();
        }
        dir
    }

    #[test]
    fn only_the_files_of_a_block_have_valid_names() {
        assert!(is_data_file("index") && is_data_file("chunks/000001"));
        for path in ["", "meta.json", "chunks/", "chunks/../index", "/index", "chunks/1/2"] {
            assert!(!is_data_file(path), "{path}");
        }
    }

    #[test]
    fn a_scan_finds_blocks_and_names_what_is_wrong_with_one() {
        let data = tempfile::tempdir().unwrap();
        let dir = write_block(data.path(), ID);
        fs::create_dir(data.path().join("wal")).unwrap();
        let read = || scan(data.path()).unwrap().remove(ID).unwrap();
        assert_eq!(scan(data.path()).unwrap().len(), 1);
        let block = read().unwrap();
        assert_eq!((block.bytes(), block.chunk_file_sizes()), (12, vec![7]));
        assert_eq!(block.meta.compaction.sources, [ID]);
        assert_eq!(block.check_importable(), Ok(()));

        atomic_file::write(&dir.join("tombstones"), &[0; 20], 0o644).unwrap();
        assert_eq!(block.check_importable(), Err(NotImportable::Tombstones));
        fs::remove_file(dir.join(INDEX)).unwrap();
        assert!(read().unwrap_err().to_string().starts_with("index: "));
    }
}
