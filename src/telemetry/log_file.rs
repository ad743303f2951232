//! The copy of the log that a node keeps beside those of its programs: standard error may lead into
//! a journal that people at the portal, or at another machine, do not see.

use std::{
    fs::File,
    io::{self, Write},
    sync::OnceLock,
};

static FILE: OnceLock<File> = OnceLock::new();

/// Copies what is logged from now on to `file`, which was opened for appending. The first file of a
/// process stays.
pub fn keep(file: File) {
    let _ = FILE.set(file);
}

/// Where a node's log goes: standard error, and the file of [`keep`] once there is one. A line is
/// one write, so whoever cuts the beginning off the file meanwhile loses none.
#[derive(Debug, Clone, Copy)]
pub(super) struct Log;

impl Write for Log {
    /// What cannot be written in one place is in the other: a full disk or a closed terminal must
    /// not end whoever logs.
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let _ = io::stderr().write_all(line);
        if let Some(mut file) = FILE.get() {
            let _ = file.write_all(line);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        io::stderr().flush()
    }
}
