//! The files of a log: those that its name or pattern matches, and their rotated copies.

use super::super::trust;
use flate2::read::MultiGzDecoder;
use glob::Pattern;
use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, ErrorKind, Read, Seek as _, SeekFrom},
    os::unix::fs::MetadataExt as _,
    path::Path,
};

/// Of more files, those with the last names are read. All are open during a read.
const MAX_FILES: usize = 400;
const COMPRESSED: &str = ".gz";

pub(super) struct LogFile {
    pub(super) file: File,
    pub(super) name: String,
    /// Device and inode.
    pub(super) id: (u64, u64),
    pub(super) length: u64,
    /// Seconds and nanoseconds.
    pub(super) modified: (i64, i64),
    /// The name of the log that it is a rotated copy of.
    pub(super) copy_of: Option<String>,
}

impl LogFile {
    pub(super) fn new(file: File, name: String, copy_of: Option<String>) -> io::Result<Self> {
        let it = file.metadata()?;
        Ok(Self {
            file,
            name,
            id: (it.dev(), it.ino()),
            length: it.len(),
            modified: (it.mtime(), it.mtime_nsec()),
            copy_of,
        })
    }

    pub(super) fn is_compressed(&self) -> bool {
        self.name.ends_with(COMPRESSED)
    }

    /// Its text from `position` on.
    pub(super) fn text_from(&self, position: u64) -> io::Result<Box<dyn Read + '_>> {
        let mut file = &self.file;
        if !self.is_compressed() {
            file.seek(SeekFrom::Start(position))?;
            return Ok(Box::new(file));
        }
        file.rewind()?;
        let mut text = MultiGzDecoder::new(file);
        io::copy(&mut text.by_ref().take(position), &mut io::sink())?;
        Ok(Box::new(text))
    }
}

/// Links and special files are left out. If there is nothing else, the error says why.
pub(super) fn list(path: &Path) -> io::Result<Vec<LogFile>> {
    let (folder, own) = path
        .parent()
        .zip(path.file_name().and_then(|it| it.to_str()))
        .ok_or(ErrorKind::InvalidInput)?;
    let pattern = Pattern::new(own).ok();
    let matches = |name: &str| name == own || pattern.as_ref().is_some_and(|it| it.matches(name));
    let names: BTreeSet<String> =
        fs::read_dir(folder)?.filter_map(|it| it.ok()?.file_name().into_string().ok()).collect();
    let (mut files, mut refusal) = (Vec::new(), None);
    for name in names.iter().rev() {
        let copy_of = originals(name).find(|it| matches(it));
        // gzip removes the plain file when it has finished.
        let is_unfinished = name.strip_suffix(COMPRESSED).is_some_and(|it| names.contains(it));
        if is_unfinished
            || !(name == own || (files.len() < MAX_FILES && (copy_of.is_some() || matches(name))))
        {
            continue;
        }
        match trust::open_plain(&folder.join(name)) {
            Ok(file) => files.push(LogFile::new(file, name.clone(), copy_of.map(str::to_owned))?),
            Err(error) if name == own && error.kind() != ErrorKind::NotFound => return Err(error),
            Err(error) => refusal = Some(error),
        }
    }
    files.sort_by_key(|it| it.modified);
    refusal.filter(|_| files.is_empty()).map_or(Ok(files), Err)
}

/// The names from which rotation could have made this one, by adding a number or a date.
fn originals(name: &str) -> impl Iterator<Item = &str> {
    let name = name.trim_end_matches(COMPRESSED);
    let is_number = |text: &str| {
        text.starts_with(|c: char| c.is_ascii_digit())
            && text.bytes().all(|it| it.is_ascii_digit() || b".-_".contains(&it))
    };
    name.match_indices(['.', '-'])
        .filter(move |(at, _)| is_number(&name[at + 1..]))
        .map(|(at, _)| &name[..at])
}
