//! Asks a binary what it is, by running it with the very command line of this node: what answers runs on
//! this machine, and takes its flags and conf file.

use serde::{Deserialize, Serialize};
use std::{
    env,
    ffi::OsString,
    fs::File,
    io::{self, Read as _},
    path::Path,
    time::Duration,
};
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_bundle::Arch;
use watchkeep_model::{level::FEATURE_LEVEL, process::RunOnce};
use watchkeep_supervise::{inherited_sockets::PersistentListeners, run_once};

/// The hidden subcommand that answers. Its arguments after `--` are a command line to be looked at.
pub const SUBCOMMAND: &str = "self-check";
const TIMEOUT: Duration = Duration::from_secs(30);
/// Of what a binary complains about, in characters.
const WORDS_MAX: usize = 400;

/// What a binary says of itself. Versions read each other's answers: fields are only added.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProbeReport {
    pub version: String,
    /// Highest feature level that it can apply.
    pub level: u32,
    /// What it was built for.
    pub arch: Arch,
    /// Whether it takes [`PersistentListeners`] ports.
    #[serde(default)]
    pub takes_ports: bool,
}

/// Why a binary will not do.
#[derive(Debug, thiserror::Error)]
pub enum ProbeError {
    /// Another machine's, or no program.
    #[error("it does not run on this machine: {0}")]
    Runs(String),
    /// It runs, and says no.
    #[error("it does not take the command line of this node: {0}")]
    Refuses(String),
    /// It runs, and is something else.
    #[error("it is not a Watchkeep that can be upgraded to")]
    Foreign,
}

impl ProbeReport {
    /// What this binary says.
    #[must_use]
    pub fn own() -> Self {
        let version = env!("CARGO_PKG_VERSION").to_owned();
        Self { version, level: FEATURE_LEVEL, arch: Arch::current(), takes_ports: true }
    }

    /// What of these ports stays open for it. One that does not know of them would find them in use.
    #[must_use]
    pub fn takes(&self, ports: &PersistentListeners) -> PersistentListeners {
        if self.takes_ports { ports.clone() } else { PersistentListeners::default() }
    }
}

/// The command line of this node.
#[must_use]
pub fn own_line() -> Vec<String> {
    env::args_os().skip(1).map(|arg| arg.to_string_lossy().into_owned()).collect()
}

/// Whether the system can load a program that begins so and is so long. One that it cannot load it would hand
/// to a shell, which takes what is in it for commands.
fn is_loadable(head: &[u8], length: u64) -> bool {
    if !head.starts_with(b"\x7fELF") {
        return true;
    }
    let Some(head) = head.first_chunk::<64>() else { return false };
    let half = |at: usize| u16::from_le_bytes([head[at], head[at + 1]]);
    let (kind, n_parts, part) = (half(16), u64::from(half(56)), u64::from(half(54)));
    let parts = head[32..40].iter().rev().fold(0, |value, byte| value << 8 | u64::from(*byte));
    let end = parts.saturating_add(n_parts * part);
    matches!(kind, 2 | 3) && part == 56 && n_parts > 0 && end <= length
}

fn look(program: &Path) -> io::Result<bool> {
    let (mut head, file) = (Vec::new(), File::open(program)?);
    let length = file.metadata()?.len();
    file.take(64).read_to_end(&mut head)?;
    Ok(is_loadable(&head, length))
}

/// Runs `program`; `line` is a command line without the program's name, or empty.
///
/// # Errors
/// [`ProbeError`].
pub async fn ask(program: &Path, line: &[String]) -> Result<ProbeReport, ProbeError> {
    let mut args = vec![SUBCOMMAND.to_owned()];
    if !line.is_empty() {
        args.push("--".to_owned());
        args.extend_from_slice(line);
    }
    match look(program) {
        Ok(true) => {}
        Ok(false) => return Err(ProbeError::Runs("the file is damaged or cut off".to_owned())),
        Err(error) => return Err(ProbeError::Runs(error.to_string())),
    }
    let text = |(name, value): (OsString, OsString)| {
        Some((name.into_string().ok()?, value.into_string().ok()?))
    };
    let run = RunOnce {
        exe: program.to_owned(),
        args,
        env: env::vars_os().filter_map(text).collect(),
        cwd: env::current_dir().unwrap_or_else(|_| "/".into()),
        binds: Vec::new(),
        run_as: None,
        timeout: TIMEOUT,
        stdin: Vec::new(),
    };
    let output = run_once(run).await;
    let output = output.map_err(|error| ProbeError::Runs(ErrorChain(&error).to_string()))?;
    if output.code != Some(0) {
        let words: String = output.stderr.trim().chars().take(WORDS_MAX).collect();
        return Err(match output.code {
            None => ProbeError::Runs(format!("it crashes {words}").trim_end().to_owned()),
            Some(_) => ProbeError::Refuses(words),
        });
    }
    serde_json::from_str(&output.stdout).map_err(|_| ProbeError::Foreign)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_base::atomic_file;

    /// What a program of these lines answers to the command line `up`.
    async fn answer(lines: &str) -> Result<ProbeReport, ProbeError> {
        let dir = tempfile::tempdir().unwrap();
        let program = dir.path().join("program");
        atomic_file::write(&program, lines.as_bytes(), 0o755).unwrap();
        ask(&program, &["up".to_owned()]).await
    }

    #[tokio::test]
    async fn a_binary_is_what_it_says_when_it_is_asked_in_the_right_words() {
        let text = serde_json::to_string(&ProbeReport::own()).unwrap();
        let script = format!("#!/bin/sh\n[ \"$*\" = 'self-check -- up' ] && echo '{text}'\n");
        assert_eq!(answer(&script).await.unwrap(), ProbeReport::own());
    }

    #[tokio::test]
    async fn what_does_not_run_or_says_no_or_is_something_else_will_not_do() {
        let no = answer("#!/bin/sh\necho 'unknown key `x`' >&2\nexit 2\n").await.unwrap_err();
        assert!(matches!(&no, ProbeError::Refuses(words) if words == "unknown key `x`"), "{no}");
        answer("\x7fELF").await.unwrap_err();
        assert!(matches!(answer("#!/bin/sh\nkill -9 $$\n").await, Err(ProbeError::Runs(_))));
        assert!(matches!(answer("#!/bin/sh\necho hello\n").await, Err(ProbeError::Foreign)));
    }

    #[test]
    fn what_the_system_would_hand_to_a_shell_is_not_run() {
        let own = std::fs::read(env::current_exe().unwrap()).unwrap();
        let length = own.len() as u64;
        assert!(is_loadable(&own[..64], length) && is_loadable(b"#!/bin/sh", 9));
        assert!(!is_loadable(&own[..63], 63), "cut off");
        assert!(!is_loadable(&own[..64], 64), "cut off behind its head");
        let mut object = own[..64].to_vec();
        object[16] = 1;
        assert!(!is_loadable(&object, length), "no program");
    }

    #[test]
    fn versions_understand_each_other() {
        let text = r#"{"version": "9.1.0", "level": 7, "arch": "arm64", "of_tomorrow": 1}"#;
        let said: ProbeReport = serde_json::from_str(text).unwrap();
        assert_eq!((said.level, said.arch), (7, Arch::Arm64));
        assert!(!said.takes_ports, "one of before knows nothing of them");
    }
}
