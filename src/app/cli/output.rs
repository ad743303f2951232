//! Printing: tables for people, JSON for programs.

pub(crate) use super::table::{table, table_of};

use clap::ValueEnum;
use std::io::{self, Write as _};
use watchkeep_base::systemd::{self, Priority};

/// How data is printed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    /// For people
    #[default]
    Table,
    /// For programs
    Json,
}

/// Prints a result to standard output, with a newline.
///
/// # Errors
/// Standard output is closed or full.
pub fn line(text: &str) -> io::Result<()> {
    let mut out = io::stdout().lock();
    out.write_all(text.as_bytes())?;
    if !text.ends_with('\n') {
        out.write_all(b"\n")?;
    }
    out.flush()
}

/// Prints JSON.
///
/// # Errors
/// As [`line`].
pub(crate) fn json(value: &serde_json::Value) -> io::Result<()> {
    line(&serde_json::to_string_pretty(value).map_err(io::Error::other)?)
}

/// A JSON document as YAML.
///
/// # Errors
/// It cannot be written as YAML, which does not happen for a server's response.
pub(crate) fn yaml(value: &serde_json::Value) -> io::Result<String> {
    serde_saphyr::to_string(value).map_err(io::Error::other)
}

/// Prints progress or a warning to standard error. Errors in doing so are ignored.
pub fn note(text: &str) {
    let _ = writeln!(io::stderr(), "{text}");
}

/// Prints why a command failed.
pub(crate) fn error(text: &str) {
    let text = format!("error: {text}");
    match systemd::is_journal() {
        true => note(systemd::journal_lines(Priority::Error, &text).trim_end()),
        false => note(&text),
    }
}

/// The reader of a pipe went away (`| head`): not a failure.
pub(crate) fn is_broken_pipe(error: &anyhow::Error) -> bool {
    error.chain().any(|cause| {
        cause.downcast_ref::<io::Error>().is_some_and(|e| e.kind() == io::ErrorKind::BrokenPipe)
    })
}

/// The text, unless it is empty, as a title is that nobody has set or that an older node does not send.
pub(crate) fn text_or<'a>(text: &'a str, fallback: &'a str) -> &'a str {
    if text.is_empty() { fallback } else { text }
}
