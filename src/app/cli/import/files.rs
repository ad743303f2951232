//! Reads the files of an import. All sizes are checked before the first file is opened.

use crate::exit::Stop;
use anyhow::Context as _;
use base64::Engine as _;
use serde_json::{Value, json};
use std::{
    fs::{self, File},
    io::{self, Read},
    path::{Path, PathBuf},
};
use watchkeep_protocol::import_limits::UploadSize;

const STANDARD_INPUT: &str = "-";
/// Folders within folders are read to this depth.
const MAX_DEPTH: usize = 8;

/// All files with their names, as the server takes them.
pub(super) fn read_all(paths: &[PathBuf]) -> Result<Vec<Value>, Stop> {
    let mut listing = Listing::default();
    for path in paths {
        listing.add(path, 0)?;
    }
    if listing.paths.is_empty() {
        return Err(Stop::Usage("no files to import".to_owned()));
    }
    // A pipe has no size beforehand, so what is really read is counted again.
    let mut size = UploadSize::default();
    let mut files = Vec::new();
    for path in &listing.paths {
        let name = path.display().to_string();
        let bytes = read(path, size.remaining_bytes() + 1);
        let bytes = bytes.with_context(|| format!("reading {name}"))?;
        size.add(&name, bytes.len() as u64)?;
        let content = base64::engine::general_purpose::STANDARD.encode(bytes);
        files.push(json!({ "file": name, "content": content }));
    }
    Ok(files)
}

fn read(path: &Path, max_bytes: u64) -> io::Result<Vec<u8>> {
    let source: Box<dyn Read> = if path == Path::new(STANDARD_INPUT) {
        Box::new(io::stdin())
    } else {
        Box::new(File::open(path)?)
    };
    let mut bytes = Vec::new();
    source.take(max_bytes).read_to_end(&mut bytes)?;
    Ok(bytes)
}

#[derive(Default)]
struct Listing {
    paths: Vec<PathBuf>,
    size: UploadSize,
}

impl Listing {
    /// Adds a file, or the files of a folder in the order of their names. Hidden files, sockets and
    /// pipes in a folder are skipped.
    fn add(&mut self, path: &Path, depth: usize) -> anyhow::Result<()> {
        if path == Path::new(STANDARD_INPUT) {
            self.paths.push(path.to_owned());
            return Ok(());
        }
        let reading = || format!("reading {}", path.display());
        let metadata = fs::metadata(path).with_context(reading)?;
        if metadata.is_dir() {
            if depth <= MAX_DEPTH {
                for entry in visible_entries(path).with_context(reading)? {
                    self.add(&entry, depth + 1)?;
                }
            }
        } else if metadata.is_file() || depth == 0 {
            let name = path.display().to_string();
            self.size.add(&name, metadata.len())?;
            self.paths.push(path.to_owned());
        }
        Ok(())
    }
}

fn visible_entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if !entry.file_name().to_string_lossy().starts_with('.') {
            paths.push(entry.path());
        }
    }
    paths.sort();
    Ok(paths)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_protocol::import_limits::MAX_FILES;

    /// A file of this size that takes no space.
    fn sparse(folder: &Path, name: &str, bytes: u64) {
        File::create(folder.join(name)).unwrap().set_len(bytes).unwrap();
    }

    fn refusal(path: &Path) -> String {
        match read_all(&[path.to_owned()]) {
            Err(Stop::Failed(error)) => error.to_string(),
            other => panic!("{:?}", other.map(|files| files.len())),
        }
    }

    #[test]
    fn a_file_above_the_limit_is_refused_by_its_size_and_named() {
        let folder = tempfile::tempdir().unwrap();
        sparse(folder.path(), "big.csv", 200 << 20);
        let message = refusal(folder.path());
        assert!(message.ends_with("big.csv is too large: one import takes at most 16 MiB"));
        // The listing opens no file.
        assert!(Listing::default().add(folder.path(), 0).is_err());
    }

    #[test]
    fn the_limits_hold_for_all_files_together() {
        let folder = tempfile::tempdir().unwrap();
        for name in ["a.csv", "b.csv"] {
            sparse(folder.path(), name, 9 << 20);
        }
        assert!(refusal(folder.path()).contains("b.csv the files are too large"));
        let folder = tempfile::tempdir().unwrap();
        for number in 0..=MAX_FILES {
            sparse(folder.path(), &number.to_string(), 0);
        }
        assert!(refusal(folder.path()).contains("too many files"));
    }

    #[test]
    fn a_stream_is_read_up_to_the_limit_only() {
        assert!(refusal(Path::new("/dev/zero")).contains("/dev/zero is too large"));
    }

    #[test]
    fn a_folder_gives_its_visible_files_in_order() {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir(folder.path().join("a")).unwrap();
        for name in ["b.yml", ".hidden", "a/c.yml"] {
            sparse(folder.path(), name, 1);
        }
        let files = read_all(&[folder.path().to_owned()]).unwrap();
        let names: Vec<_> =
            files.iter().map(|it| Path::new(it["file"].as_str().unwrap())).collect();
        assert_eq!(names, ["a/c.yml", "b.yml"].map(|name| folder.path().join(name)));
    }
}
