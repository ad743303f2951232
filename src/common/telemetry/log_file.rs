//! The copy of the log that a node keeps beside those of its programs. Standard error may go to a
//! journal, which users cannot read from the portal or from another machine.

use std::{
    fs::File,
    io::{self, Write},
    sync::OnceLock,
};
use watchkeep_base::systemd::{self, Priority};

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
        let _ = match systemd::is_journal() {
            true => io::stderr().write_all(for_journal(&String::from_utf8_lossy(line)).as_bytes()),
            false => io::stderr().write_all(line),
        };
        if let Some(mut file) = FILE.get() {
            let _ = file.write_all(line);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        io::stderr().flush()
    }
}

/// The journal has its own time and priority. A line of JSON keeps its fields.
fn for_journal(line: &str) -> String {
    let (level, text) = match line.split_once(r#""level":""#).filter(|_| line.starts_with('{')) {
        Some((_, rest)) => (rest, line),
        None => {
            let after_time = line.split_once(' ').map_or(line, |(_, rest)| rest.trim_start());
            after_time.split_once(' ').unwrap_or(("", line))
        }
    };
    let priority = match level.as_bytes() {
        [b'E', ..] => Priority::Error,
        [b'W', ..] => Priority::Warning,
        [b'D' | b'T', ..] => Priority::Debug,
        _ => Priority::Info,
    };
    systemd::journal_lines(priority, text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_journal_gets_the_priority_on_each_line_and_no_second_time() {
        assert_eq!(for_journal("2026-01-01T00:00:00.1Z  WARN one\ntwo\n"), "<4>one\n<4>two\n");
        assert_eq!(for_journal("2026-01-01T00:00:00.1Z ERROR a b\n"), "<3>a b\n");
        let json = r#"{"timestamp":"2026","level":"DEBUG","message":"a b"}"#;
        assert_eq!(for_journal(json), format!("<7>{json}\n"));
    }
}
