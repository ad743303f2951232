//! Size limits of an import. Clients check them before they read a file, the server before it reads a body.

/// All files together.
pub const MAX_BYTES: u64 = MAX_MIB << 20;
const MAX_MIB: u64 = 16;
/// Files in one import.
pub const MAX_FILES: usize = 1_000;
/// Objects in one import, and hosts in its lists. Planning holds several copies of each.
pub const MAX_OBJECTS: usize = 20_000;

/// The files of an import so far.
#[derive(Debug, Default)]
pub struct UploadSize {
    files: usize,
    bytes: u64,
}

/// The limit that an import exceeds, with the name of the file that takes it over.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LimitExceeded {
    #[error("{0} is too large: one import takes at most {MAX_MIB} MiB")]
    FileSize(String),
    #[error(
        "with {0} the files are too large: one import takes at most {MAX_MIB} MiB; \
         import fewer at a time"
    )]
    TotalSize(String),
    #[error(
        "with {0} there are too many files: one import takes at most {MAX_FILES}; \
         import fewer at a time"
    )]
    FileCount(String),
}

impl UploadSize {
    /// Counts a file.
    pub fn add(&mut self, name: &str, bytes: u64) -> Result<(), LimitExceeded> {
        self.files += 1;
        self.bytes = self.bytes.saturating_add(bytes);
        if bytes > MAX_BYTES {
            Err(LimitExceeded::FileSize(name.to_owned()))
        } else if self.bytes > MAX_BYTES {
            Err(LimitExceeded::TotalSize(name.to_owned()))
        } else if self.files > MAX_FILES {
            Err(LimitExceeded::FileCount(name.to_owned()))
        } else {
            Ok(())
        }
    }

    /// How many bytes may still be added.
    #[must_use]
    pub const fn remaining_bytes(&self) -> u64 {
        MAX_BYTES.saturating_sub(self.bytes)
    }
}
