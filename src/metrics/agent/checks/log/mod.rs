//! Checks that count the lines of a log that match a pattern. They begin at its end.
//!
//! Rotation renames, copies, truncates and compresses. So a position is known by the bytes before it, and goes on in
//! whichever file has them.

mod container;
mod files;

use super::{
    Outcome, State,
    definition::{Log, LogFiles},
};
use files::LogFile;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeSet, VecDeque},
    fs::File,
    io::{self, ErrorKind, Read as _},
    os::unix::fs::MetadataExt as _,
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
/// How long a rotated log may wait for its next line to create it again.
const MAX_ABSENT_SECONDS: i64 = 24 * 60 * 60;

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Tail {
    /// The latest change of any file at the last read; `None` before the first.
    newest: Option<(i64, i64)>,
    cursors: Vec<Cursor>,
    /// The Unix second since which there are only rotated copies; 0 if the log was never seen.
    absent_since: Option<i64>,
    /// Of a container's log: the lines before this Unix second have been read.
    read_until: Option<u64>,
    #[serde(flatten)]
    matches: Matches,
    /// Kept open, since rotation may move it to another folder.
    #[serde(skip)]
    current: Option<File>,
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
struct Matches {
    #[serde(rename = "matches")]
    total: u32,
    /// The latest with their time in milliseconds, the newest first.
    recent: VecDeque<(u64, String)>,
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
    pub(super) fn read(&mut self, source: &LogFiles, log: &Log) -> Result<Outcome, String> {
        let result = self.advance(source, log);
        self.matches
            .outcome(log, result.map_err(|error| format!("{}: {error}", source.path.display())))
    }

    fn advance(&mut self, source: &LogFiles, log: &Log) -> io::Result<()> {
        let is_first = self.newest.is_none();
        // A file that appears later is new, and is read whole.
        let newest = *self.newest.get_or_insert_default();
        let is_old = |file: &LogFile| is_first || file.modified < newest;
        let mut files = files::list(source)?;
        // After a rotation with `nocreate` there is no log until its next line, but a copy that is as new.
        let is_missing = files.iter().all(|it| it.copy_of.is_some() && it.modified < newest);
        let is_overdue = self.track_absence(&files, is_first) > MAX_ABSENT_SECONDS;
        if let Some(moved) = self.take_moved(&files, is_old) {
            files.insert(0, moved);
        }
        let mut cursors = self.cursors_of(&files, is_old);
        for (file, cursor) in files
            .iter()
            .zip(&mut cursors)
            .filter(|(_, it)| !it.is_early_copy && it.finished.is_none())
        {
            let result = cursor.lines(file, &mut |bytes| self.matches.count(log, bytes));
            if file.is_compressed() && !matches!(result, Ok(false)) {
                cursor.finished = Some((file.length, file.modified));
            } else {
                result?;
            }
        }
        if let Some(last) = files.last() {
            self.cursors = cursors;
            self.newest = Some(if is_missing { newest } else { last.modified });
        }
        self.current = files
            .into_iter()
            .rfind(|it| it.copy_of.is_none() && !it.is_compressed())
            .map(|it| it.file)
            // A deleted file keeps its space while it is open.
            .filter(|file| file.metadata().is_ok_and(|it| it.nlink() > 0));
        if is_missing || is_overdue {
            return Err(io::Error::new(ErrorKind::NotFound, "there is no such file"));
        }
        Ok(())
    }

    /// Returns for how many seconds there has been neither a log nor a new line in a copy.
    fn track_absence(&mut self, files: &[LogFile], is_first: bool) -> i64 {
        if files.iter().any(|it| it.copy_of.is_none()) {
            self.absent_since = None;
            return 0;
        }
        let now = (now_unix_ms() / 1000).cast_signed();
        let since = *self.absent_since.get_or_insert(if is_first { 0 } else { now });
        now - files.iter().map(|it| it.modified.0).fold(since, i64::max)
    }

    /// The log of the last read, if neither it nor a new copy of it is among `files`.
    fn take_moved(
        &mut self,
        files: &[LogFile],
        is_old: impl Fn(&LogFile) -> bool,
    ) -> Option<LogFile> {
        let moved = LogFile::new(self.current.take()?, String::new(), None).ok()?;
        let cursor = self.cursor_by_id(&moved)?;
        let is_its_copy = |file: &LogFile| {
            let is_known = self.cursor_by_id(file).is_some_and(|it| it.goes_on_in(file));
            file.copy_of.is_some() && !is_known && !is_old(file) && cursor.fits(file)
        };
        let is_listed = files.iter().any(|it| it.id == moved.id || is_its_copy(it));
        (!is_listed).then_some(moved)
    }

    fn cursor_by_id(&self, file: &LogFile) -> Option<&Cursor> {
        self.cursors.iter().find(|it| it.id == file.id)
    }

    /// Where to go on in each file. One that is unknown and `is_old` has nothing new.
    fn cursors_of(&self, files: &[LogFile], is_old: impl Fn(&LogFile) -> bool) -> Vec<Cursor> {
        let kept: Vec<_> = files
            .iter()
            .map(|file| self.cursor_by_id(file).filter(|it| it.goes_on_in(file)))
            .collect();
        let in_use: BTreeSet<_> = kept.iter().flatten().map(|it| it.id).collect();
        let repeats_its_log = |copy: &LogFile| {
            files.iter().zip(&kept).any(|(log, cursor)| {
                cursor.is_some()
                    && copy.copy_of.as_ref() == Some(&log.name)
                    && copy.begins_like(log)
            })
        };
        let find = |file: &LogFile| {
            if repeats_its_log(file) {
                return Cursor { is_early_copy: true, ..Cursor::default() };
            }
            let mut left =
                self.cursors.iter().filter(|it| it.position > 0 && !in_use.contains(&it.id));
            let was_early_copy = self.cursor_by_id(file).is_some_and(|it| it.is_early_copy);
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
}

impl Matches {
    /// A match stays critical for its `hold`, also if the log can no longer be read.
    fn outcome(&mut self, log: &Log, read: Result<(), String>) -> Result<Outcome, String> {
        self.recent
            .retain(|(at, _)| Duration::from_millis(now_unix_ms().saturating_sub(*at)) < log.hold);
        let lines: Vec<&str> = self.recent.iter().map(|(_, line)| line.as_str()).collect();
        let state = if lines.is_empty() { read.map(|()| State::Ok)? } else { State::Critical };
        let mut outcome = Outcome::new(state, lines.join(" | "));
        outcome.metrics.add("watchkeep_check_log_matches_total", [], self.total.into());
        Ok(outcome)
    }

    fn count(&mut self, log: &Log, bytes: &[u8]) {
        let (line, _) = log.encoding.decode_without_bom_handling(bytes);
        let line = line.trim_end_matches('\r');
        if log.pattern.is_match(line) {
            self.total = self.total.wrapping_add(1);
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
            // The beginning fits every file, also a copy of lines that have been read.
            None if self.position == 0 && file.copy_of.is_some() => false,
            None => !self.is_early_copy && self.fits(file),
        }
    }

    fn fits(&self, file: &LogFile) -> bool {
        mark(file, self.position).is_ok_and(|it| it == self.mark)
    }

    /// Returns whether it has reached the end.
    fn lines(&mut self, file: &LogFile, each: &mut dyn FnMut(&[u8])) -> io::Result<bool> {
        let mut text = file.text_from(self.position)?.take(MAX_READ_BYTES);
        let mut buffer = vec![0; 32 << 10];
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
    let length = position.min(MARK_BYTES as u64);
    let mut mark = Vec::new();
    file.text_from(position - length)?.take(length).read_to_end(&mut mark)?;
    Ok(mark)
}

#[cfg(test)]
mod tests;
