//! The files of a log: those that its name or pattern matches, and their rotated copies.

use super::super::{definition::LogFiles, trust};
use flate2::read::MultiGzDecoder;
use glob::Pattern;
use lzma_rust2::XzReader;
use rustix::fs::{Mode, OFlags};
use ruzstd::decoding::StreamingDecoder;
use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, BufRead as _, BufReader, ErrorKind, Read, Seek as _, SeekFrom},
    os::{fd::AsRawFd as _, unix::fs::MetadataExt as _},
    path::Path,
};

/// Of more files, those with the last names are read. All are open during a read.
const MAX_FILES: usize = 400;
const COMPRESSED: [&str; 3] = [".gz", ".xz", ".zst"];
/// Searched for rotated copies if the check names no `olddir`.
const USUAL_OLDDIRS: [&str; 2] = ["old", "archive"];
/// So many bytes are compared to tell whether one file is a copy of another.
const HEAD_BYTES: u64 = 4096;
/// The memory that a compressed file may demand, since other users write it. Enough for each level of xz and zstd.
const MAX_WINDOW_BYTES: u32 = 128 << 20;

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
        uncompressed_name(&self.name).is_some()
    }

    /// Whether it has text, and `other` begins with the same.
    pub(super) fn begins_like(&self, other: &Self) -> bool {
        self.head()
            .is_ok_and(|own| !own.is_empty() && other.head().is_ok_and(|it| it.starts_with(&own)))
    }

    fn head(&self) -> io::Result<Vec<u8>> {
        let mut head = Vec::new();
        self.text_from(0)?.take(HEAD_BYTES).read_to_end(&mut head)?;
        Ok(head)
    }

    /// Its text from `position` on.
    pub(super) fn text_from(&self, position: u64) -> io::Result<Box<dyn Read + '_>> {
        let mut file = &self.file;
        if !self.is_compressed() {
            file.seek(SeekFrom::Start(position))?;
            return Ok(Box::new(file));
        }
        file.rewind()?;
        let mut text = decompress(file)?;
        io::copy(&mut (&mut text).take(position), &mut io::sink())?;
        Ok(text)
    }
}

/// The content decides: without `compressext`, logrotate may call any format `.gz`.
fn decompress(file: &File) -> io::Result<Box<dyn Read + '_>> {
    let mut file = BufReader::new(file);
    let first_byte = file.fill_buf()?.first().copied();
    Ok(match first_byte {
        Some(0xfd) => Box::new(XzReader::new_mem_limit(file, true, MAX_WINDOW_BYTES / 1024)),
        Some(0x28) => Box::new(
            StreamingDecoder::new_with_max_window_size(file, MAX_WINDOW_BYTES.into())
                .map_err(|_| ErrorKind::InvalidData)?,
        ),
        _ => Box::new(MultiGzDecoder::new(file)),
    })
}

fn uncompressed_name(name: &str) -> Option<&str> {
    COMPRESSED.iter().find_map(|ending| name.strip_suffix(ending))
}

/// The oldest comes first. Links and special files are left out. If there is nothing else, the error says why.
pub(super) fn list(LogFiles { path, olddir }: &LogFiles) -> io::Result<Vec<LogFile>> {
    let (folder, own) = path
        .parent()
        .zip(path.file_name().and_then(|it| it.to_str()))
        .ok_or(ErrorKind::InvalidInput)?;
    let mut files = list_folder(folder, own, MAX_FILES)?;
    let olddirs = match olddir {
        Some(olddir) => vec![folder.join(olddir)],
        None => USUAL_OLDDIRS.map(|it| folder.join(it)).into(),
    };
    for olddir in olddirs {
        if olddir != folder {
            let found = list_olddir(&olddir, own, MAX_FILES.saturating_sub(files.len()));
            files.extend(found.into_iter().flatten().filter(|it| it.copy_of.is_some()));
        }
    }
    files.sort_by_key(|it| it.modified);
    Ok(files)
}

/// Reads through a descriptor, since the log's owner could replace the folder with a link at any moment.
fn list_olddir(olddir: &Path, own: &str, limit: usize) -> io::Result<Vec<LogFile>> {
    let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    // With a final slash, a link would be followed.
    let folder = rustix::fs::open(olddir.components().as_path(), flags, Mode::empty())?;
    list_folder(Path::new(&format!("/proc/self/fd/{}", folder.as_raw_fd())), own, limit)
}

fn list_folder(folder: &Path, own: &str, limit: usize) -> io::Result<Vec<LogFile>> {
    let pattern = Pattern::new(own).ok();
    let matches = |name: &str| name == own || pattern.as_ref().is_some_and(|it| it.matches(name));
    let names: BTreeSet<String> =
        fs::read_dir(folder)?.filter_map(|it| it.ok()?.file_name().into_string().ok()).collect();
    let mut files = Vec::new();
    let mut refusal = None;
    for name in names.iter().rev() {
        let copy_of = originals(name).into_iter().find(|it| matches(it));
        // The plain file is removed when its compression has finished.
        let is_unfinished = uncompressed_name(name).is_some_and(|it| names.contains(it));
        let is_wanted =
            name == own || (files.len() < limit && (copy_of.is_some() || matches(name)));
        if is_unfinished || !is_wanted {
            continue;
        }
        match trust::open_plain(&folder.join(name)) {
            Ok(file) => files.push(LogFile::new(file, name.clone(), copy_of)?),
            Err(error) if name == own && error.kind() != ErrorKind::NotFound => return Err(error),
            Err(error) => refusal = Some(error),
        }
    }
    refusal.filter(|_| files.is_empty()).map_or(Ok(files), Err)
}

/// The names from which rotation could have made this one, by adding a number or a date at the end or before the
/// extension.
fn originals(name: &str) -> Vec<String> {
    let name = uncompressed_name(name).unwrap_or(name);
    let mut originals: Vec<String> = split_number(name).map(|(base, _)| base.to_owned()).collect();
    if let Some((stem, extension)) = name.rsplit_once('.') {
        // `app-2.log` is the log of another instance.
        let rotated = split_number(stem)
            .filter(|(_, it)| it.starts_with('.') || it.len() >= "-20270101".len());
        originals.extend(rotated.map(|(base, _)| format!("{base}.{extension}")));
    }
    originals
}

/// Each way to split off a final number or date, with its separator.
fn split_number(name: &str) -> impl Iterator<Item = (&str, &str)> {
    name.match_indices(['.', '-']).map(move |(at, _)| name.split_at(at)).filter(|(_, number)| {
        number[1..].starts_with(|c: char| c.is_ascii_digit())
            && number.bytes().all(|it| it.is_ascii_digit() || b".-_".contains(&it))
    })
}
