//! The copy of the log that a node keeps beside those of its programs. Standard error may go to a
//! journal, which users cannot read from the portal or from another machine.

use std::{
    fs::File,
    io::{self, Write},
    sync::OnceLock,
};

static FILE: OnceLock<File> = OnceLock::new();

/// Copies the log from now on to `file`, which was opened for appending. Only the first call in a
/// process has an effect.
pub fn keep(file: File) {
    let _ = FILE.set(file);
}

/// Writes to standard error, and to the file of [`keep`] once there is one. Each line is one write, so
/// none is lost if the file's beginning is cut off meanwhile.
#[derive(Debug, Clone, Copy)]
pub(super) struct Log;

impl Write for Log {
    /// Ignores errors: a full disk or a closed terminal must not stop the caller, and the other
    /// destination still gets the line.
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
