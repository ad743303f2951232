//! Probes a binary by running it with this node's command line. A successful probe shows that it runs on this machine
//! and accepts the node's flags and conf file.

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

/// The hidden subcommand for probes. Its arguments after `--` are the command line to check.
pub const SUBCOMMAND: &str = "self-check";
const TIMEOUT: Duration = Duration::from_secs(30);
/// Characters of the binary's error output that are kept.
const MAX_ERROR_CHARS: usize = 400;

/// A binary's description of itself. Different versions share the format, so fields are only added.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProbeReport {
    pub version: String,
    /// Highest feature level that it can apply.
    pub level: u32,
    pub arch: Arch,
    /// Whether it can inherit [`PersistentListeners`].
    #[serde(default)]
    pub takes_ports: bool,
}

/// Why a binary is unusable.
#[derive(Debug, thiserror::Error)]
pub enum ProbeError {
    /// Built for another architecture, or not a program.
    #[error("it does not run on this machine: {0}")]
    Runs(String),
    /// It runs, but exits with an error.
    #[error("it does not take the command line of this node: {0}")]
    Refuses(String),
    /// It runs, but its output is not a report.
    #[error("it is not a Watchkeep that can be upgraded to")]
    Foreign,
}

impl ProbeReport {
    /// The report of this binary.
    #[must_use]
    pub fn own() -> Self {
        let version = env!("CARGO_PKG_VERSION").to_owned();
        Self { version, level: FEATURE_LEVEL, arch: Arch::current(), takes_ports: true }
    }

    /// The listeners to pass on to it. A binary that cannot inherit them would find their ports in use.
    #[must_use]
    pub fn listeners_to_pass(&self, ports: &PersistentListeners) -> PersistentListeners {
        if self.takes_ports { ports.clone() } else { PersistentListeners::default() }
    }
}

/// The command line of this node.
#[must_use]
pub fn own_command_line() -> Vec<String> {
    env::args_os().skip(1).map(|arg| arg.to_string_lossy().into_owned()).collect()
}

/// Whether the kernel can load a program with this header and length. A file that it cannot load would be passed to a
/// shell, which would run its contents as commands.
fn is_loadable(head: &[u8], length: u64) -> bool {
    if !head.starts_with(b"\x7fELF") {
        return true;
    }
    let Some(head) = head.first_chunk::<64>() else { return false };
    let u16_at = |at: usize| u16::from_le_bytes([head[at], head[at + 1]]);
    let kind = u16_at(16);
    let n_headers = u64::from(u16_at(56));
    let header_size = u64::from(u16_at(54));
    let headers_offset =
        head[32..40].iter().rev().fold(0, |value, byte| value << 8 | u64::from(*byte));
    let end = headers_offset.saturating_add(n_headers * header_size);
    matches!(kind, 2 | 3) && header_size == 56 && n_headers > 0 && end <= length
}

fn check_loadable(program: &Path) -> io::Result<bool> {
    let mut head = Vec::new();
    let file = File::open(program)?;
    let length = file.metadata()?.len();
    file.take(64).read_to_end(&mut head)?;
    Ok(is_loadable(&head, length))
}

/// Probes `program`. `command_line` is a command line without the program's name, or empty.
pub async fn run_probe(program: &Path, command_line: &[String]) -> Result<ProbeReport, ProbeError> {
    let mut args = vec![SUBCOMMAND.to_owned()];
    if !command_line.is_empty() {
        args.push("--".to_owned());
        args.extend_from_slice(command_line);
    }
    match check_loadable(program) {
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
        let stderr: String = output.stderr.trim().chars().take(MAX_ERROR_CHARS).collect();
        return Err(match output.code {
            None => ProbeError::Runs(format!("it crashes {stderr}").trim_end().to_owned()),
            Some(_) => ProbeError::Refuses(stderr),
        });
    }
    serde_json::from_str(&output.stdout).map_err(|_| ProbeError::Foreign)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_base::atomic_file;

    /// Probes a program with these contents, using the command line `up`.
    async fn probe_script(lines: &str) -> Result<ProbeReport, ProbeError> {
        let dir = tempfile::tempdir().unwrap();
        let program = dir.path().join("program");
        atomic_file::write(&program, lines.as_bytes(), 0o755).unwrap();
        run_probe(&program, &["up".to_owned()]).await
    }

    #[tokio::test]
    async fn a_probe_passes_the_command_line_and_parses_the_report() {
        let text = serde_json::to_string(&ProbeReport::own()).unwrap();
        let script = format!("#!/bin/sh\n[ \"$*\" = 'self-check -- up' ] && echo '{text}'\n");
        assert_eq!(probe_script(&script).await.unwrap(), ProbeReport::own());
    }

    #[tokio::test]
    async fn broken_refusing_and_foreign_programs_are_rejected() {
        let refused =
            probe_script("#!/bin/sh\necho 'unknown key `x`' >&2\nexit 2\n").await.unwrap_err();
        assert!(
            matches!(&refused, ProbeError::Refuses(stderr) if stderr == "unknown key `x`"),
            "{refused}"
        );
        probe_script("\x7fELF").await.unwrap_err();
        assert!(matches!(probe_script("#!/bin/sh\nkill -9 $$\n").await, Err(ProbeError::Runs(_))));
        assert!(matches!(probe_script("#!/bin/sh\necho hello\n").await, Err(ProbeError::Foreign)));
    }

    #[test]
    fn an_unloadable_elf_file_is_not_run() {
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
    fn a_report_of_another_version_is_read() {
        let text = r#"{"version": "9.1.0", "level": 7, "arch": "arm64", "of_tomorrow": 1}"#;
        let report: ProbeReport = serde_json::from_str(text).unwrap();
        assert_eq!((report.level, report.arch), (7, Arch::Arm64));
        assert!(!report.takes_ports, "one of before knows nothing of them");
    }
}
