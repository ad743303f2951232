//! Size limits of an import. Clients check them before they read a file, the server before it reads a body.

/// All files together.
pub const MAX_BYTES: u64 = 16 << 20;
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

impl UploadSize {
    /// Counts a file. The error names the file and the limit that it exceeds.
    pub fn add(&mut self, name: &str, bytes: u64) -> Result<(), String> {
        self.files += 1;
        self.bytes = self.bytes.saturating_add(bytes);
        let limit = MAX_BYTES >> 20;
        if bytes > MAX_BYTES {
            Err(format!("{name} is too large: one import takes at most {limit} MiB"))
        } else if self.bytes > MAX_BYTES {
            Err(format!(
                "with {name} the files are too large: one import takes at most {limit} MiB; \
                 import fewer at a time"
            ))
        } else if self.files > MAX_FILES {
            Err(format!(
                "with {name} there are too many files: one import takes at most {MAX_FILES}; \
                 import fewer at a time"
            ))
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
