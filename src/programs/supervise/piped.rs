//! Starts a program that the command line talks to over pipes, such as ssh.

use super::launch;
use rustix::process::{Signal, set_parent_process_death_signal, setsid};
use std::{collections::BTreeMap, io, path::Path, process::Stdio};
use tokio::process::{Child, Command};

/// The program leads a session without a terminal. It ends when it is dropped, and with the calling thread.
///
/// # Errors
/// It cannot be started.
#[expect(unsafe_code, reason = "std cannot start a session otherwise")]
pub fn spawn(line: &[String], env: &BTreeMap<String, String>) -> io::Result<Child> {
    let mut command = Command::from(launch::command(Path::new("/usr/bin/env"), line, env));
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
    let detach = || -> io::Result<()> {
        setsid()?;
        Ok(set_parent_process_death_signal(Some(Signal::TERM))?)
    };
    // SAFETY: `detach` makes two system calls, and neither allocates nor locks.
    unsafe { command.pre_exec(detach) };
    command.spawn()
}
