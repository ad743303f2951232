//! Prompts on the terminal.

use super::output;
use anyhow::Context as _;
use rustix::termios::{LocalModes, OptionalActions, tcgetattr, tcsetattr};
use std::{
    fs::File,
    io::{self, BufRead as _, BufReader, IsTerminal as _, Write as _},
};
use watchkeep_base::redact::Secret;

/// Asks for a yes or no. Without a terminal it is no.
pub(super) fn confirm(question: &str) -> anyhow::Result<bool> {
    if !io::stdin().is_terminal() || !io::stderr().is_terminal() {
        return Ok(false);
    }
    output::note(&format!("{question} [y/N]"));
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).context("reading the answer")?;
    Ok(["y", "yes"].contains(&answer.trim().to_lowercase().as_str()))
}

/// Asks for a yes or no, whatever standard input is.
///
/// # Errors
/// There is no terminal.
pub fn ask_yes(question: &str) -> io::Result<bool> {
    let mut terminal = File::options().read(true).write(true).open("/dev/tty")?;
    write!(terminal, "{question} [y/N] ")?;
    let mut line = String::new();
    BufReader::new(&terminal).read_line(&mut line)?;
    Ok(["y", "yes"].contains(&line.trim().to_lowercase().as_str()))
}

/// Reads a line without showing it, whatever standard input is.
///
/// # Errors
/// There is no terminal.
pub fn ask_secret(prompt: &str) -> io::Result<Secret<String>> {
    Ok(Secret::new(ask_verbatim(prompt)?.expose().trim().to_owned()))
}

/// Keeps spaces at the ends, which the password of another system may have.
pub(crate) fn ask_verbatim(prompt: &str) -> io::Result<Secret<String>> {
    let mut terminal = File::options().read(true).write(true).open("/dev/tty")?;
    let before = tcgetattr(&terminal)?;
    let mut quiet = before.clone();
    quiet.local_modes.remove(LocalModes::ECHO);
    tcsetattr(&terminal, OptionalActions::Flush, &quiet)?;
    // Only now, or what is typed at once would be shown and then discarded.
    terminal.write_all(prompt.as_bytes())?;
    let mut line = String::new();
    let read = BufReader::new(&terminal).read_line(&mut line);
    let line = Secret::new(line);
    let restored = tcsetattr(&terminal, OptionalActions::Flush, &before);
    terminal.write_all(b"\n")?;
    read?;
    restored?;
    Ok(Secret::new(line.expose().trim_end_matches('\n').to_owned()))
}
