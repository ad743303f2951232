//! Checks that read the `*.prom` files of a folder.

use super::{Outcome, State, definition::Folder, read_metrics, trust};
use std::{fs, io::Read as _, path::Path, time::Duration};
use watchkeep_base::text_file;
use watchkeep_model::exposition::Exposition;

const MAX_FILES: usize = 100;
const MAX_FILE_BYTES: usize = 1 << 20;

/// A broken file yields no metrics, but the other files still do.
pub(super) fn read(folder: &Folder) -> Result<Outcome, String> {
    let shown = folder.path.display();
    let listed = fs::read_dir(&folder.path).map_err(|error| format!("{shown}: {error}"))?.flatten();
    let files =
        listed.map(|it| it.path()).filter(|it| it.extension().is_some_and(|it| it == "prom"));
    let mut files: Vec<_> = files.take(MAX_FILES + 1).collect();
    if !(1..=MAX_FILES).contains(&files.len()) {
        return Err(format!("{shown} must have 1 to {MAX_FILES} files that end in .prom"));
    }
    files.sort();
    let mut outcome = Outcome::of_metrics(Exposition::default());
    for path in files {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let known = outcome.metrics.samples.len();
        match read_file(&path, &mut outcome.metrics) {
            Ok(age) => {
                outcome.metrics.add(
                    "watchkeep_check_file_age_seconds",
                    [("file", &name)],
                    age.as_secs_f64(),
                );
                if folder.max_age.is_some_and(|max| age > max) {
                    let text =
                        format!("{name} was last written {} minutes ago", age.as_secs() / 60);
                    (outcome.state, outcome.text) = (State::Critical, text);
                }
            }
            Err(reason) => {
                outcome.metrics.samples.truncate(known);
                if outcome.state == State::Ok {
                    (outcome.state, outcome.text) = (State::Unknown, format!("{name}: {reason}"));
                }
            }
        }
    }
    Ok(outcome)
}

/// Returns its age.
fn read_file(path: &Path, metrics: &mut Exposition) -> Result<Duration, String> {
    let read = || {
        let file = trust::open_plain(path)?;
        let mut bytes = Vec::new();
        (&file).take(MAX_FILE_BYTES as u64 + 1).read_to_end(&mut bytes)?;
        if bytes.len() > MAX_FILE_BYTES {
            return Err(std::io::Error::other("it is larger than 1 MiB"));
        }
        Ok((text_file::decode(bytes)?, file.metadata()?.modified()?))
    };
    let (text, modified) = read().map_err(|error| error.to_string())?;
    read_metrics(metrics, &text)?;
    Ok(modified.elapsed().unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::UNIX_EPOCH;
    use watchkeep_base::atomic_file;

    #[test]
    fn a_broken_file_and_an_old_one_are_named_and_the_others_are_read() {
        let dir = tempfile::tempdir().unwrap();
        let folder = Folder { path: dir.path().to_owned(), max_age: Some(Duration::from_hours(1)) };
        assert!(read(&folder).unwrap_err().contains("must have 1 to"));
        for (name, text) in
            [("a.prom", "half 1\nwatchkeep_check_up 1\n"), ("b.prom", "whole 2\n"), ("c.tmp", "?")]
        {
            atomic_file::write(&dir.path().join(name), text.as_bytes(), 0o644).unwrap();
        }
        let outcome = read(&folder).unwrap();
        assert_eq!((outcome.state, &outcome.text[..17]), (State::Unknown, "a.prom: the names"));
        assert!(
            outcome.exposition().contains("whole{} 2") && !outcome.exposition().contains("half")
        );
        fs::File::open(dir.path().join("b.prom")).unwrap().set_modified(UNIX_EPOCH).unwrap();
        assert_eq!(read(&folder).unwrap().state, State::Critical);
    }

    #[test]
    fn a_series_in_two_files_is_named() {
        let dir = tempfile::tempdir().unwrap();
        for (name, text) in [("a.prom", "backup_ok 1\n"), ("b.prom", "backup_ok 0\n")] {
            atomic_file::write(&dir.path().join(name), text.as_bytes(), 0o644).unwrap();
        }
        let outcome = read(&Folder { path: dir.path().to_owned(), max_age: None }).unwrap();
        assert_eq!(outcome.state, State::Unknown);
        assert!(outcome.text.starts_with("b.prom: the series `backup_ok` is there twice"));
    }
}
