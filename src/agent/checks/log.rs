//! Checks that count the lines of a log that match a pattern. They begin at its end, and follow rotation.

use super::{Outcome, State, definition::Log, trust};
use std::{
    fs::File,
    io::{self, ErrorKind},
    os::unix::fs::{FileExt as _, MetadataExt as _},
    path::PathBuf,
    time::Instant,
};

/// Of a longer line only the beginning is searched.
const MAX_LINE_BYTES: usize = 64 << 10;
/// In one run; the rest waits for the next.
const MAX_READ_BYTES: u64 = 256 << 20;
/// So many bytes before the position are remembered: a file that was truncated may have grown past it again.
const MARK_BYTES: u64 = 64;

pub(super) struct Tail {
    path: PathBuf,
    /// Kept open, since a program keeps writing to a renamed file until it is signalled.
    current: Option<Reader>,
    rotated: Option<Reader>,
    has_begun: bool,
    matches: u32,
    last: Option<(Instant, String)>,
}

struct Reader {
    file: File,
    position: u64,
    mark: Vec<u8>,
    /// The incomplete last line.
    line: Vec<u8>,
}

impl Tail {
    pub(super) fn new(log: &Log) -> Self {
        Self {
            path: log.path.clone(),
            current: None,
            rotated: None,
            has_begun: false,
            matches: 0,
            last: None,
        }
    }

    pub(super) fn follows(&self, log: &Log) -> bool {
        self.path == log.path
    }

    pub(super) fn read(&mut self, log: &Log) -> Result<Outcome, String> {
        self.advance(log).map_err(|error| format!("{}: {error}", log.path.display()))?;
        let mut outcome = match self.last.as_ref().filter(|(at, _)| at.elapsed() < log.hold) {
            Some((_, line)) => Outcome::new(State::Critical, line),
            None => Outcome::new(State::Ok, ""),
        };
        outcome.metrics.add("watchkeep_check_log_matches_total", [], self.matches.into());
        Ok(outcome)
    }

    fn advance(&mut self, log: &Log) -> io::Result<()> {
        let opened = trust::open_plain(&log.path);
        // A file that appears later is new, and is read whole.
        let from_start = std::mem::replace(&mut self.has_begun, true);
        let mut previous = self.rotated.take();
        match opened {
            Ok(file) if !self.current.as_ref().is_some_and(|it| is_same(&it.file, &file)) => {
                self.rotated = self.current.replace(Reader::new(file, from_start)?);
            }
            Ok(_) => {}
            // Between a rotation and the program's next line.
            Err(error) if error.kind() == ErrorKind::NotFound && self.current.is_some() => {}
            Err(error) => return Err(error),
        }
        let Self { current, rotated, matches, last, .. } = self;
        for reader in [&mut previous, rotated, current].into_iter().flatten() {
            reader.lines(&mut |bytes| {
                let (line, _) = log.encoding.decode_without_bom_handling(bytes);
                let line = line.trim_end_matches('\r');
                if log.pattern.is_match(line) {
                    *matches = matches.wrapping_add(1);
                    *last = Some((Instant::now(), line.to_owned()));
                }
            })?;
        }
        Ok(())
    }
}

fn is_same(a: &File, b: &File) -> bool {
    let identity = |file: &File| file.metadata().ok().map(|it| (it.dev(), it.ino()));
    identity(a) == identity(b)
}

impl Reader {
    fn new(file: File, from_start: bool) -> io::Result<Self> {
        let position = if from_start { 0 } else { file.metadata()?.len() };
        let mut reader = Self { file, position, mark: Vec::new(), line: Vec::new() };
        reader.mark = reader.read_mark()?;
        Ok(reader)
    }

    fn read_mark(&self) -> io::Result<Vec<u8>> {
        let length = self.position.min(MARK_BYTES);
        let mut mark = vec![0; usize::try_from(length).unwrap_or_default()];
        let count = self.file.read_at(&mut mark, self.position - length)?;
        mark.truncate(count);
        Ok(mark)
    }

    fn lines(&mut self, each: &mut dyn FnMut(&[u8])) -> io::Result<()> {
        if self.read_mark()? != self.mark {
            (self.position, self.line) = (0, Vec::new());
        }
        let (end, mut buffer) = (self.position + MAX_READ_BYTES, vec![0; 32 << 10]);
        while let count @ 1.. = self.file.read_at(&mut buffer, self.position)?
            && self.position < end
        {
            self.position += count as u64;
            for part in buffer[..count].split_inclusive(|byte| *byte == b'\n') {
                let whole = part.strip_suffix(b"\n");
                // A program that does not append leaves zeros where a truncated file had its content.
                let text = whole.unwrap_or(part).iter().filter(|byte| **byte != 0);
                self.line.extend(text.take(MAX_LINE_BYTES - self.line.len()));
                if whole.is_some() {
                    each(&self.line);
                    self.line.clear();
                }
            }
        }
        self.mark = self.read_mark()?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{fs, io::Write as _, time::Duration};

    #[test]
    fn each_new_line_counts_once_through_rotation_and_truncation() {
        let dir = tempfile::tempdir().unwrap();
        let (path, pattern) = (dir.path().join("app.log"), regex::Regex::new("内存不足$").unwrap());
        let log = Log {
            path: path.clone(),
            pattern,
            encoding: encoding_rs::GBK,
            hold: Duration::from_hours(1),
        };
        let open = || File::options().create(true).append(true).open(&path).unwrap();
        let write =
            |mut file: &File, text: &str| file.write_all(&encoding_rs::GBK.encode(text).0).unwrap();
        let mut tail = Tail::new(&log);
        let mut count =
            || tail.read(&log).map(|it| (it.metrics.samples[0].value.to_string(), it.text));
        let first = open();
        write(&first, "old 内存不足\n");
        assert_eq!(count(), Ok(("0".into(), String::new())));
        write(&first, "fine\r\n1 内存");
        assert_eq!(count().unwrap().0, "0");
        write(&first, "不足\r\n");
        assert_eq!(count(), Ok(("1".into(), "1 内存不足".into())));

        fs::rename(&path, dir.path().join("app.log.1")).unwrap();
        write(&first, "2 内存不足\n");
        assert_eq!(count().unwrap().0, "2");
        let second = open();
        write(&second, "3 内存不足\n");
        assert_eq!(count().unwrap().0, "3");
        write(&first, "4 内存不足\n");
        assert_eq!(count().unwrap().0, "4");

        second.set_len(0).unwrap();
        write(&second, &format!("five 内存不足\n{}\n", "x".repeat(300_000)));
        assert_eq!(count(), Ok(("5".into(), "five 内存不足".into())));
        assert_eq!(count().unwrap().0, "5");
    }
}
