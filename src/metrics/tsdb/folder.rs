//! Writes blocks into a folder, file by file. Blocking.
//!
//! The folder may belong to an unprivileged program, so no link in it is followed to the outside.

use crate::block::{CHUNKS, META, Meta};
use cap_std::{ambient_authority, fs::Dir};
use std::{
    fs::File,
    io::{self, Read},
    os::unix::fs::{MetadataExt as _, fchown},
    path::Path,
};

/// A folder of blocks.
pub struct Folder {
    dir: Dir,
    /// User and group for new files.
    owner: (u32, u32),
}

impl Folder {
    /// Opens `path`; what is written belongs to the owner of `owned_like`.
    ///
    /// # Errors
    /// One of them is missing.
    pub fn open(path: &Path, owned_like: &Path) -> io::Result<Self> {
        let like = std::fs::metadata(owned_like)?;
        Ok(Self {
            dir: Dir::open_ambient_dir(path, ambient_authority())?,
            owner: (like.uid(), like.gid()),
        })
    }

    /// Whether the block is committed.
    #[must_use]
    pub fn has(&self, id: &str) -> bool {
        self.dir.is_file(format!("{id}/{META}"))
    }

    /// Writes one file of a block durably.
    ///
    /// # Errors
    /// Any I/O error.
    pub fn put(&self, id: &str, path: &str, content: &mut impl Read) -> io::Result<()> {
        let chunks = format!("{id}/{CHUNKS}");
        self.dir.create_dir_all(&chunks)?;
        let partial = format!("{id}/partial");
        let mut file = self.dir.create(&partial)?.into_std();
        io::copy(content, &mut file)?;
        self.chown_and_sync(&file)?;
        self.dir.rename(&partial, &self.dir, format!("{id}/{path}"))?;
        for folder in [&chunks, id] {
            self.chown_and_sync(&self.dir.open(folder)?.into_std())?;
        }
        self.dir.open(".")?.sync_all()
    }

    /// Writes `meta.json` if all files that it lists are there.
    ///
    /// # Errors
    /// A file is missing or has another size, or an I/O error.
    pub fn commit(&self, meta: &Meta) -> io::Result<()> {
        for file in &meta.thanos.files {
            let found = self.dir.metadata(format!("{}/{}", meta.ulid, file.rel_path));
            if !found.is_ok_and(|found| found.len() == file.size_bytes) {
                return Err(io::Error::other(incomplete(&file.rel_path)));
            }
        }
        self.put(&meta.ulid, META, &mut serde_json::to_vec(meta)?.as_slice())
    }

    fn chown_and_sync(&self, file: &File) -> io::Result<()> {
        // Only root may give a file away; any other user runs the programs itself.
        if file.metadata()?.uid() == 0 {
            fchown(file, Some(self.owner.0), Some(self.owner.1))?;
        }
        file.sync_all()
    }
}

/// Why a block is not committed.
#[must_use]
pub fn incomplete(path: &str) -> String {
    format!("{path} has not arrived whole; run the import again")
}
