//! Questions to whoever sits in front of the terminal, whatever standard input is.

use rustix::termios::{LocalModes, OptionalActions, tcgetattr, tcsetattr};
use std::{
    fs::File,
    io::{self, BufRead as _, BufReader, Write as _},
};
use watchkeep_base::redact::Secret;

/// Reads a line without showing it.
///
/// # Errors
/// There is no terminal.
pub fn ask_secret(prompt: &str) -> io::Result<Secret<String>> {
    let mut terminal = File::options().read(true).write(true).open("/dev/tty")?;
    terminal.write_all(prompt.as_bytes())?;
    let before = tcgetattr(&terminal)?;
    let mut quiet = before.clone();
    quiet.local_modes.remove(LocalModes::ECHO);
    tcsetattr(&terminal, OptionalActions::Flush, &quiet)?;
    let mut line = String::new();
    let read = BufReader::new(&terminal).read_line(&mut line);
    let line = Secret::new(line);
    let restored = tcsetattr(&terminal, OptionalActions::Flush, &before);
    terminal.write_all(b"\n")?;
    read?;
    restored?;
    Ok(Secret::new(line.expose().trim().to_owned()))
}
