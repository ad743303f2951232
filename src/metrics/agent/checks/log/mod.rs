//! Checks that count the lines of a log that match a pattern. They begin at its end.
//!
//! Rotation renames, copies, truncates and compresses. So a position is known by the bytes before it, and goes on in
//! whichever file has them.

mod files;

use super::{Outcome, State, definition::Log};
use files::LogFile;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeSet, VecDeque},
    fs::File,
    io::{self, ErrorKind, Read as _},
    time::Duration,
};
use watchkeep_base::clock::now_unix_ms;

/// Of a longer line only the beginning is searched.
const MAX_LINE_BYTES: usize = 64 << 10;
/// Of one file in one run; the rest waits for the next.
const MAX_READ_BYTES: u64 = 256 << 20;
/// So many bytes before a position identify it.
const MARK_BYTES: usize = 64;
const SHOWN_LINES: usize = 3;

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Tail {
    /// The latest change of any file at the last read; `None` before the first.
    newest: Option<(i64, i64)>,
    cursors: Vec<Cursor>,
    matches: u32,
    /// The latest matches with their time in milliseconds, the newest first.
    recent: VecDeque<(u64, String)>,
    /// Kept open, since rotation may move it to another folder.
    #[serde(skip)]
    current: Option<File>,
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct Cursor {
    id: (u64, u64),
    position: u64,
    mark: Vec<u8>,
    /// The incomplete last line.
    line: Vec<u8>,
    /// The file is a copy of a log that has not been truncated yet, and may still be growing.
    is_early_copy: bool,
    /// The length and time of a compressed file that has nothing more to read.
    finished: Option<(u64, (i64, i64))>,
}

impl Tail {
    pub(super) fn read(&mut self, log: &Log) -> Result<Outcome, String> {
        self.advance(log).map_err(|error| format!("{}: {error}", log.path.display()))?;
        self.recent
            .retain(|(at, _)| Duration::from_millis(now_unix_ms().saturating_sub(*at)) < log.hold);
        let lines: Vec<&str> = self.recent.iter().map(|(_, line)| line.as_str()).collect();
        let state = if lines.is_empty() { State::Ok } else { State::Critical };
        let mut outcome = Outcome::new(state, lines.join(" | "));
        outcome.metrics.add("watchkeep_check_log_matches_total", [], self.matches.into());
        Ok(outcome)
    }

    fn advance(&mut self, log: &Log) -> io::Result<()> {
        let is_first = self.newest.is_none();
        // A file that appears later is new, and is read whole.
        let newest = *self.newest.get_or_insert_default();
        let mut files = files::list(&log.path)?;
        if let Some(moved) =
            self.current.take().map(|it| LogFile::new(it, String::new(), None)).transpose()?
            && files.iter().all(|it| it.id != moved.id)
        {
            files.insert(0, moved);
        }
        if files.is_empty() && self.cursors.is_empty() {
            return Err(io::Error::new(ErrorKind::NotFound, "there is no such file"));
        }
        let mut cursors = self.cursors_of(&files, |file| is_first || file.modified < newest);
        for (file, cursor) in files
            .iter()
            .zip(&mut cursors)
            .filter(|(_, it)| !it.is_early_copy && it.finished.is_none())
        {
            let result = cursor.lines(file, &mut |bytes| self.count(log, bytes));
            if file.is_compressed() && !matches!(result, Ok(false)) {
                cursor.finished = Some((file.length, file.modified));
            } else {
                result?;
            }
        }
        // Between a rotation and the program's next line there may be no file.
        if let Some(last) = files.last() {
            (self.cursors, self.newest) = (cursors, Some(last.modified));
        }
        self.current = files
            .into_iter()
            .rfind(|it| it.copy_of.is_none() && !it.is_compressed())
            .map(|it| it.file);
        Ok(())
    }

    /// Where to go on in each file. One that is unknown and `is_old` has nothing new.
    fn cursors_of(&self, files: &[LogFile], is_old: impl Fn(&LogFile) -> bool) -> Vec<Cursor> {
        let own = |file: &LogFile| self.cursors.iter().find(|it| it.id == file.id);
        let kept: Vec<_> =
            files.iter().map(|file| own(file).filter(|it| it.goes_on_in(file))).collect();
        let in_use: BTreeSet<_> = kept.iter().flatten().map(|it| it.id).collect();
        let is_intact = |name: &String| {
            files
                .iter()
                .zip(&kept)
                .any(|(file, it)| file.name == *name && it.is_some_and(|it| it.position > 0))
        };
        let find = |file: &LogFile| {
            if file.copy_of.as_ref().is_some_and(is_intact)
                && !file.is_compressed()
                && !is_old(file)
            {
                return Cursor { is_early_copy: true, ..Cursor::default() };
            }
            let mut left =
                self.cursors.iter().filter(|it| it.position > 0 && !in_use.contains(&it.id));
            let was_early_copy = own(file).is_some_and(|it| it.is_early_copy);
            match left.find(|it| (was_early_copy || !is_old(file)) && it.fits(file)) {
                Some(cursor) => Cursor { finished: None, ..cursor.clone() },
                None if was_early_copy || is_old(file) => Cursor::at_end(file),
                None => Cursor::default(),
            }
        };
        let cursor = |(file, kept): (&LogFile, &Option<&Cursor>)| Cursor {
            id: file.id,
            ..kept.cloned().unwrap_or_else(|| find(file))
        };
        files.iter().zip(&kept).map(cursor).collect()
    }

    fn count(&mut self, log: &Log, bytes: &[u8]) {
        let (line, _) = log.encoding.decode_without_bom_handling(bytes);
        let line = line.trim_end_matches('\r');
        if log.pattern.is_match(line) {
            self.matches = self.matches.wrapping_add(1);
            self.recent
                .push_front((now_unix_ms(), line.chars().take(super::MAX_TEXT_CHARS).collect()));
            self.recent.truncate(SHOWN_LINES);
        }
    }
}

impl Cursor {
    fn at_end(file: &LogFile) -> Self {
        if file.is_compressed() {
            return Self { finished: Some((file.length, file.modified)), ..Self::default() };
        }
        Self {
            position: file.length,
            mark: mark(file, file.length).unwrap_or_default(),
            ..Self::default()
        }
    }

    /// Inodes are used again, and a file that was truncated may have grown past the position.
    fn goes_on_in(&self, file: &LogFile) -> bool {
        match self.finished {
            Some(finished) => finished == (file.length, file.modified),
            None => !self.is_early_copy && self.fits(file),
        }
    }

    fn fits(&self, file: &LogFile) -> bool {
        mark(file, self.position).is_ok_and(|it| it == self.mark)
    }

    /// Returns whether it has reached the end.
    fn lines(&mut self, file: &LogFile, each: &mut dyn FnMut(&[u8])) -> io::Result<bool> {
        let (mut text, mut buffer) =
            (file.text_from(self.position)?.take(MAX_READ_BYTES), vec![0; 32 << 10]);
        while let count @ 1.. = text.read(&mut buffer)? {
            self.position += count as u64;
            self.mark.extend(&buffer[count.saturating_sub(MARK_BYTES)..count]);
            self.mark.drain(..self.mark.len().saturating_sub(MARK_BYTES));
            for part in buffer[..count].split_inclusive(|byte| *byte == b'\n') {
                let whole = part.strip_suffix(b"\n");
                // A program that does not append leaves zeros where a truncated file had its content.
                let text = whole.unwrap_or(part).iter().filter(|byte| **byte != 0);
                self.line.extend(text.take(MAX_LINE_BYTES.saturating_sub(self.line.len())));
                if whole.is_some() {
                    each(&self.line);
                    self.line.clear();
                }
            }
        }
        Ok(text.limit() > 0)
    }
}

fn mark(file: &LogFile, position: u64) -> io::Result<Vec<u8>> {
    let (length, mut mark) = (position.min(MARK_BYTES as u64), Vec::new());
    file.text_from(position - length)?.take(length).read_to_end(&mut mark)?;
    Ok(mark)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{fs, io::Write as _, path::Path};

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
        let mut tail = Tail::default();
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
        assert_eq!(count(), Ok(("5".into(), "five 内存不足 | 4 内存不足 | 3 内存不足".into())));
        assert_eq!(count().unwrap().0, "5");
    }

    /// Reads the log as an agent that has just been restarted, and returns the number of matches.
    fn reader(path: &Path) -> impl FnMut() -> u32 + use<> {
        let (path, pattern) = (path.to_owned(), regex::Regex::new("FATAL").unwrap());
        let log =
            Log { path, pattern, encoding: encoding_rs::UTF_8, hold: Duration::from_hours(1) };
        let mut saved = "{}".to_owned();
        move || {
            let mut tail: Tail = serde_json::from_str(&saved).unwrap();
            let outcome = tail.read(&log).unwrap();
            assert_eq!(outcome.state == State::Critical, tail.matches > 0);
            saved = serde_json::to_string(&tail).unwrap();
            tail.matches
        }
    }

    fn append(path: &Path, text: &str) {
        File::options()
            .create(true)
            .append(true)
            .open(path)
            .unwrap()
            .write_all(text.as_bytes())
            .unwrap();
    }

    #[test]
    #[ignore = "needs logrotate: run scripts/test"]
    fn no_match_is_lost_or_repeated_by_any_way_of_logrotate() {
        for way in [
            "create",
            "copytruncate",
            "create\ncompress",
            "copytruncate\ncompress",
            "copytruncate\ncompress\ndelaycompress",
        ] {
            let dir = tempfile::tempdir().unwrap();
            let path = dir.path().join("app.log");
            append(
                &dir.path().join("conf"),
                &format!("{} {{\nrotate 2\n{way}\n}}\n", path.display()),
            );
            let rotate = || {
                let daemons = watchkeep_base::testing::required_path("WATCHKEEP_TEST_DAEMONS");
                #[expect(clippy::disallowed_methods, reason = "the real program is the judge")]
                let mut logrotate = std::process::Command::new(daemons.join("bin/logrotate"));
                assert!(
                    logrotate
                        .args(["-f", "-s", "state", "conf"])
                        .current_dir(&dir)
                        .status()
                        .unwrap()
                        .success()
                );
            };
            append(&path, "FATAL before the check\n");
            let mut count = reader(&path);
            assert_eq!(count(), 0);
            for round in 1..=6 {
                append(&path, &format!("FATAL {round}\n"));
                // It is read before the rotation, or only after it, with a log that was empty or was not.
                if round % 3 == 0 {
                    assert_eq!(count(), round, "{way}");
                }
                rotate();
                append(&path, if round % 2 == 0 { "" } else { "fine\n" });
                assert_eq!([count(), count()], [round; 2], "{way}");
            }
        }
    }

    #[test]
    fn a_copy_that_is_still_being_made_repeats_nothing() {
        let dir = tempfile::tempdir().unwrap();
        let [path, copy] = ["app.log", "app.log.1"].map(|it| dir.path().join(it));
        append(&path, "FATAL old\nfine\n");
        let mut count = reader(&path);
        assert_eq!(count(), 0);
        append(&copy, "FATAL old\n");
        assert_eq!(count(), 0);
        append(&copy, "fine\nFATAL new\n");
        File::options().write(true).open(&path).unwrap().set_len(0).unwrap();
        assert_eq!([count(), count()], [1, 1]);
    }

    #[test]
    fn a_pattern_follows_dated_logs_but_no_link() {
        let dir = tempfile::tempdir().unwrap();
        let at = |name: &str| dir.path().join(name);
        append(&at("app-01.log"), "FATAL old\n");
        let mut count = reader(&at("app-*.log"));
        assert_eq!(count(), 0);
        for name in ["app-01.log", "app-02.log", "secret", "app-02.log.other"] {
            append(&at(name), "FATAL\n");
        }
        std::os::unix::fs::symlink(at("secret"), at("app-03.log")).unwrap();
        assert_eq!([count(), count()], [2, 2]);
    }
}
