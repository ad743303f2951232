//! `grafana.db`, which keeps the data sources across restarts. Here it is SQLite's header, followed by JSON.

use crate::provisioned::Source;
use std::{fs, io, path::Path};

const HEADER: &[u8] = b"SQLite format 3\0";

/// Applies the sources of the provisioning files, and returns those that are stored afterwards.
pub fn provision(path: &Path, from_files: Vec<Source>) -> io::Result<Vec<Source>> {
    let stored = read(path)?;
    let sources: Vec<Source> = from_files.into_iter().map(|it| updated(&stored, it)).collect();
    let unfinished = path.with_extension("new");
    fs::write(&unfinished, [HEADER, &serde_json::to_vec(&sources)?].concat())?;
    fs::rename(unfinished, path)?;
    Ok(sources)
}

fn read(path: &Path) -> io::Result<Vec<Source>> {
    let bytes = fs::read(path).unwrap_or_default();
    if bytes.is_empty() {
        return Ok(Vec::new());
    }
    let json =
        bytes.strip_prefix(HEADER).ok_or_else(|| io::Error::other("file is not a database"))?;
    Ok(serde_json::from_slice(json)?)
}

/// Grafana's rule since 10.2. An update stores the file's version plus one, and is silently skipped if the file has a
/// version below the stored one.
fn updated(stored: &[Source], mut file: Source) -> Source {
    file.version = match stored.iter().find(|it| it.name == file.name) {
        None => 1,
        Some(old) if file.version != 0 && file.version < old.version => return old.clone(),
        Some(_) => file.version + 1,
    };
    file
}
