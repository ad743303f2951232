//! The files and folders of one file system.

use super::{
    ladder::{Fill, Ladder, Parts, add},
    sample::Moment,
};
use crate::{Consumer, Growth, Resource};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A file that a process has open for writing, or that is deleted.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct OpenFile {
    pub(crate) path: String,
    pub(crate) bytes: f64,
    pub(crate) is_deleted: bool,
    pub(crate) writers: BTreeSet<Consumer>,
}

/// How the bytes of a file system are measured.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Method {
    /// It has too many files for a walk.
    #[default]
    OpenFiles,
    Walk,
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Disk {
    pub(crate) bytes: Ladder,
    pub(crate) inodes: Ladder,
    pub(crate) method: Method,
    /// By path. A program that has filled the disk often ends before the last measurement.
    writers: BTreeMap<String, Writer>,
    deleted: BTreeSet<String>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Writer {
    consumer: Consumer,
    /// Of the file, when it was last seen open.
    bytes: f64,
}

/// Adds a file to itself, and to its folders below the mount point.
pub(crate) fn add_file(parts: &mut Parts, mountpoint: &str, path: &str, bytes: f64) {
    add(parts, &Consumer::File(path.to_owned()), bytes);
    for (at, _) in path.match_indices('/').filter(|(at, _)| *at > mountpoint.len()) {
        add(parts, &Consumer::Folder(path[..=at].to_owned()), bytes);
    }
}

impl Disk {
    /// `parts` include the deleted files among the `open` ones.
    pub(crate) fn record_bytes(
        &mut self,
        at: &Moment,
        fill: Fill,
        method: Method,
        parts: Parts,
        open: &[OpenFile],
    ) {
        // What only one of the methods sees would seem to have grown or gone.
        if method != self.method {
            self.bytes = Ladder::default();
            self.method = method;
        }
        self.writers.retain(|path, _| parts.contains_key(&Consumer::File(path.clone())));
        self.deleted.clear();
        // After a rotation, the deleted file and its successor have one name.
        let is_main = |file: &&OpenFile| {
            let total = parts.get(&Consumer::File(file.path.clone()));
            file.bytes >= fill.smallest_part() && total.is_some_and(|it| file.bytes > it / 2.0)
        };
        for OpenFile { path, bytes, is_deleted, writers } in open.iter().filter(is_main) {
            self.deleted.extend(is_deleted.then(|| path.clone()));
            if writers.len() > 1 {
                self.writers.remove(path);
            } else if let Some(consumer) = writers.first().cloned() {
                self.writers.insert(path.clone(), Writer { consumer, bytes: *bytes });
            }
        }
        self.bytes.record(at, fill, parts);
    }

    /// The large files of the last measurement.
    pub(crate) fn known_files(&self) -> impl Iterator<Item = &str> {
        let parts = self.bytes.parts().into_iter().flat_map(Parts::keys);
        parts.filter(|it| matches!(it, Consumer::File(_))).map(Consumer::name)
    }

    /// `bytes` and `inodes` are the present use, which the last measurement may be behind.
    pub(crate) fn findings(&self, mountpoint: &str, bytes: Fill, inodes: Fill) -> Vec<Growth> {
        let find = |ladder: &Ladder, fill, resource| {
            let growth = ladder.find(resource).filter(|_| !ladder.is_above(fill))?;
            Some(Growth { mountpoint: Some(mountpoint.to_owned()), ..growth })
        };
        let of_bytes = find(&self.bytes, bytes, Resource::Disk).map(|it| self.with_writer(it));
        of_bytes.into_iter().chain(find(&self.inodes, inodes, Resource::Inodes)).collect()
    }

    fn with_writer(&self, mut found: Growth) -> Growth {
        let path = found.consumer.name();
        // Somebody else may have written what came after it was last seen.
        let has_written_most = |it: &&Writer| found.amount - it.bytes < found.growth / 2.0;
        found.writer =
            self.writers.get(path).filter(has_written_most).map(|it| it.consumer.clone());
        if self.deleted.contains(path) {
            found.consumer = Consumer::DeletedFile(path.to_owned());
        }
        found
    }
}
