//! Refuses an import that is too large. Each check comes before the step that would be costly.

use axum::http::{HeaderMap, StatusCode, header::CONTENT_LENGTH};
use std::fmt::Display;
use watchkeep_import::{FileRead, Source};
use watchkeep_protocol::import_limits::{MAX_OBJECTS, UploadSize};
use watchkeep_web::error::Problem;

/// The largest body: the upload limit in Base64, plus the file names.
pub(super) const BODY_BYTES: usize = 24 << 20;

/// Before the body is read. `file` is its name, where the body is one file.
pub(super) fn check_length(headers: &HeaderMap, file: Option<&str>) -> Result<(), Problem> {
    let length = headers.get(CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.parse().ok());
    match length {
        Some(length) if file.is_some() || length > BODY_BYTES as u64 => {
            UploadSize::default().add(file.unwrap_or("the upload"), length).map_err(too_large)
        }
        _ => Ok(()),
    }
}

/// Before the files are parsed.
pub(super) fn check_sizes(sources: &[Source]) -> Result<(), Problem> {
    let mut size = UploadSize::default();
    let add = |source: &Source| size.add(&source.name, source.bytes.len() as u64);
    sources.iter().try_for_each(add).map_err(too_large)
}

/// Before the objects are planned.
pub(super) fn check_objects(files: &[FileRead]) -> Result<(), Problem> {
    // A list of the maximum size also needs its project and scrape jobs.
    const ALLOWANCE: usize = 100;
    let count: usize = files.iter().map(|file| file.puts.len()).sum();
    if count <= MAX_OBJECTS + ALLOWANCE {
        return Ok(());
    }
    Err(too_large(format!(
        "these files have {count} objects: one import takes at most {MAX_OBJECTS}; import them in parts"
    )))
}

fn too_large(detail: impl Display) -> Problem {
    Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "WK-2004", detail.to_string())
}
