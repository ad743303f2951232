//! Damages the files of a stopped node.

use std::{
    fs,
    os::unix::fs::{MetadataExt as _, chown},
    path::{Path, PathBuf},
};

pub const WAL: &str = "components/prometheus/data/wal";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Harm {
    /// In every URL of a channel to the inbox.
    FlippedBit,
    /// 2 kB near its beginning.
    Overwritten,
    /// One byte in every thousand.
    Scattered,
    Cut,
    Empty,
    Deleted,
}

/// `name` is a path in the data directory, or the name of an unpacked program. A folder stands for its first file.
pub fn inflict(data_dir: &Path, name: &str, harm: Harm) {
    let path = match data_dir.join(name) {
        folder if folder.is_dir() => {
            files(&folder).into_iter().filter(|it| it.metadata().unwrap().len() > 0).min().unwrap()
        }
        file if file.exists() => file,
        _ => {
            let is_named = |it: &PathBuf| it.to_str().unwrap().ends_with(name);
            files(&data_dir.join("components-store"))
                .into_iter()
                .filter(is_named)
                .max_by_key(|it| it.metadata().unwrap().len())
                .unwrap()
        }
    };
    let original = fs::read(&path).unwrap();
    let metadata = path.metadata().unwrap();
    // Programs are hard links that other tests share.
    fs::remove_file(&path).unwrap();
    let mut bytes = original.clone();
    match harm {
        Harm::FlippedBit => flip_urls(&mut bytes),
        Harm::Overwritten => bytes.iter_mut().skip(64).take(2048).for_each(|it| *it = 0x55),
        Harm::Scattered => bytes.iter_mut().step_by(1000).skip(1).for_each(|it| *it = !*it),
        Harm::Cut => bytes.truncate(original.len() / 3),
        Harm::Empty => bytes.clear(),
        Harm::Deleted => return,
    }
    assert!(bytes != original, "{name} is unharmed");
    watchkeep_base::atomic_file::write(&path, &bytes, metadata.mode() & 0o777).unwrap();
    chown(&path, Some(metadata.uid()), Some(metadata.gid())).unwrap();
}

fn flip_urls(bytes: &mut [u8]) {
    const PATH: &[u8] = b"/hook/";
    for at in PATH.len()..bytes.len() {
        if bytes[..at].ends_with(PATH) {
            bytes[at] ^= 2;
        }
    }
}

/// Changes an object so that all checksums hold, as a bit does that flips in memory.
pub fn falsify(data_dir: &Path, key: &str) {
    use redb::ReadableTable as _;
    let database = redb::Database::open(data_dir.join("state.redb")).unwrap();
    let transaction = database.begin_write().unwrap();
    let mut table =
        transaction.open_table(redb::TableDefinition::<&[u8], &[u8]>::new("resources")).unwrap();
    let mut value = table.get(key.as_bytes()).unwrap().unwrap().value().to_vec();
    flip_urls(&mut value);
    table.insert(key.as_bytes(), value.as_slice()).unwrap();
    drop(table);
    transaction.commit().unwrap();
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let entries =
        fs::read_dir(folder).unwrap().map(|it| it.unwrap().path()).filter(|it| !it.is_symlink());
    entries.flat_map(|it| if it.is_dir() { files(&it) } else { vec![it] }).collect()
}
