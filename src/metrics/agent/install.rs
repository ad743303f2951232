//! Installs the agent as a service that starts at boot, and uninstalls it. Both are idempotent.
//!
//! | file | what |
//! | --- | --- |
//! | `/usr/local/bin/watchkeep` | this program |
//! | `/etc/watchkeep/agent.env` | which nodes, which name; no secret |
//! | `/etc/systemd/system/…`, `/etc/init.d/…` | the service |

mod label;

use anyhow::{Context as _, bail};
use std::{
    collections::BTreeMap,
    fs,
    io::ErrorKind,
    path::{Path, PathBuf},
    time::Duration,
};
use watchkeep_base::atomic_file;
use watchkeep_model::process::{RunOnce, RunOutput};
use watchkeep_supervise as supervise;

pub const PROGRAM: &str = "/usr/local/bin/watchkeep";
const SETTINGS: &str = "/etc/watchkeep/agent.env";
/// Shared with a node's service.
const CLEANUP_UNIT: &str = "/etc/systemd/system/watchkeep-cleanup@.service";
const SERVICE: &str = "watchkeep-agent";
/// Generous, because stopping the service stops all exporters.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(90);

/// The service manager.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Manager {
    Systemd,
    OpenRc,
}

type CommandLine = &'static [&'static str];

impl Manager {
    /// Detects the manager of the machine at `root`.
    #[must_use]
    pub fn of(root: &Path) -> Option<Self> {
        if root.join("run/systemd/system").is_dir() {
            Some(Self::Systemd)
        } else if root.join("run/openrc").is_dir() {
            Some(Self::OpenRc)
        } else {
            None
        }
    }

    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Systemd => "systemd",
            Self::OpenRc => "OpenRC",
        }
    }

    /// The command that shows the agent's log.
    #[must_use]
    pub const fn log(self) -> &'static str {
        match self {
            Self::Systemd => "journalctl -u watchkeep-agent",
            Self::OpenRc => "tail /var/log/watchkeep-agent.log",
        }
    }

    /// Path, text and mode of the service.
    const fn service(self) -> (&'static str, &'static str, u32) {
        match self {
            Self::Systemd => (
                "/etc/systemd/system/watchkeep-agent.service",
                include_str!("../../../conf/watchkeep-agent.service"),
                0o644,
            ),
            Self::OpenRc => (
                "/etc/init.d/watchkeep-agent",
                include_str!("../../../conf/watchkeep-agent.openrc"),
                0o755,
            ),
        }
    }

    /// Commands that enable and start the service, or restart it to apply changes.
    const fn start(self) -> &'static [CommandLine] {
        match self {
            Self::Systemd => &[
                &["systemctl", "daemon-reload"],
                &["systemctl", "enable", SERVICE],
                &["systemctl", "restart", SERVICE],
            ],
            Self::OpenRc => {
                &[&["rc-update", "add", SERVICE, "default"], &["rc-service", SERVICE, "restart"]]
            }
        }
    }

    /// Commands that stop and disable the service.
    const fn stop(self) -> &'static [CommandLine] {
        match self {
            // systemd 219 has no `--now`.
            Self::Systemd => &[&["systemctl", "stop", SERVICE], &["systemctl", "disable", SERVICE]],
            Self::OpenRc => {
                &[&["rc-service", SERVICE, "stop"], &["rc-update", "del", SERVICE, "default"]]
            }
        }
    }
}

/// The machine whose files are below `root`, which is `/` except in tests.
#[derive(Debug, Clone)]
pub struct Machine {
    root: PathBuf,
    manager: Option<Manager>,
}

impl Machine {
    #[must_use]
    pub fn at(root: &Path) -> Self {
        Self { root: root.to_owned(), manager: Manager::of(root) }
    }

    #[must_use]
    pub const fn manager(&self) -> Option<Manager> {
        self.manager
    }

    fn path(&self, absolute: &str) -> PathBuf {
        self.root.join(absolute.trim_start_matches('/'))
    }

    /// Writes the program, the settings (variables of `watchkeep agent`) and the service file. Blocking; each file is
    /// replaced atomically, and only if it differs.
    pub fn put(&self, program: &[u8], settings: &[(&str, String)]) -> anyhow::Result<()> {
        let settings = lines(settings)?;
        let mut files = vec![(PROGRAM, program, 0o755), (SETTINGS, settings.as_bytes(), 0o644)];
        if let Some((path, text, mode)) = self.manager.map(Manager::service) {
            files.push((path, text.as_bytes(), mode));
        }
        if self.manager == Some(Manager::Systemd) {
            let unit = include_str!("../../../conf/watchkeep-cleanup@.service");
            files.push((CLEANUP_UNIT, unit.as_bytes(), 0o644));
        }
        for (path, bytes, mode) in files {
            let path = self.path(path);
            let folder = path.parent().unwrap_or(&self.root);
            fs::create_dir_all(folder)
                .and_then(|()| atomic_file::write_if_changed(&path, bytes, mode))
                .with_context(|| format!("cannot write {}", path.display()))?;
        }
        Ok(())
    }

    /// The variables that [`Machine::put`] wrote; none where it never did.
    #[must_use]
    pub fn settings(&self) -> BTreeMap<String, String> {
        let text = fs::read_to_string(self.path(SETTINGS)).unwrap_or_default();
        let lines = text.lines().filter_map(|line| line.split_once('='));
        lines.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    /// Removes the settings and the service, and what a node needs as well unless `keep_program`. Blocking.
    pub fn remove(&self, keep_program: bool) -> anyhow::Result<()> {
        let service = self.manager.map(|manager| manager.service().0);
        let shared = [PROGRAM, CLEANUP_UNIT].into_iter().filter(|_| !keep_program);
        for path in service.into_iter().chain([SETTINGS]).chain(shared) {
            let path = self.path(path);
            match fs::remove_file(&path) {
                Err(error) if error.kind() != ErrorKind::NotFound => {
                    return Err(error).with_context(|| format!("cannot remove {}", path.display()));
                }
                _ => {}
            }
        }
        // These stay unless they are empty.
        for folder in ["/etc/watchkeep/checks", "/etc/watchkeep"] {
            let _ = fs::remove_dir(self.path(folder));
        }
        Ok(())
    }

    #[must_use]
    pub fn has_service(&self) -> bool {
        self.manager.is_some_and(|manager| self.path(manager.service().0).exists())
    }

    /// Enables and starts the service.
    pub async fn start(&self) -> anyhow::Result<()> {
        for line in self.manager.map_or(&[][..], Manager::start) {
            let output = run(line).await?;
            if output.code != Some(0) {
                bail!("`{}` failed: {}", line.join(" "), message(&output));
            }
        }
        Ok(())
    }

    /// Stops and disables the service, which also stops its exporters. A non-zero exit is ignored: it means that there
    /// was nothing to stop.
    pub async fn stop(&self) -> anyhow::Result<()> {
        for line in self.manager.map_or(&[][..], Manager::stop) {
            let output = run(line).await?;
            if output.code != Some(0) {
                tracing::debug!(
                    command = line.join(" "),
                    said = message(&output),
                    "nothing to end"
                );
            }
        }
        Ok(())
    }
}

fn message(output: &RunOutput) -> String {
    let text = if output.stderr.trim().is_empty() { &output.stdout } else { &output.stderr };
    text.trim().to_owned()
}

/// Both shells and systemd read this file, so values must contain nothing that either would interpret.
fn lines(settings: &[(&str, String)]) -> anyhow::Result<String> {
    let mut text = String::new();
    for (name, value) in settings {
        let is_plain = |c: char| {
            c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_' | ':' | '/' | ',' | '[' | ']')
        };
        if !value.chars().all(is_plain) {
            bail!(
                "{name} cannot be kept for the next start: `{value}` has characters besides a-z 0-9 . - _ : / ,"
            );
        }
        text.push_str(&format!("{name}={value}\n"));
    }
    Ok(text)
}

pub(crate) async fn run(line: &[&str]) -> anyhow::Result<RunOutput> {
    let search = std::env::var("PATH").unwrap_or_default();
    // `sudo` and cron omit these folders.
    let path = format!("{search}:/usr/sbin:/usr/bin:/sbin:/bin");
    let run = RunOnce {
        exe: "/usr/bin/env".into(),
        args: line.iter().map(|&word| word.to_owned()).collect(),
        env: BTreeMap::from([("PATH".to_owned(), path)]),
        cwd: "/".into(),
        binds: Vec::new(),
        run_as: None,
        timeout: COMMAND_TIMEOUT,
        stdin: Vec::new(),
    };
    supervise::run_once(run).await.with_context(|| format!("cannot run `{}`", line.join(" ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn machine(folder: Option<&str>) -> (tempfile::TempDir, Machine) {
        let root = tempfile::tempdir().unwrap();
        if let Some(folder) = folder {
            fs::create_dir_all(root.path().join(folder)).unwrap();
        }
        let machine = Machine::at(root.path());
        (root, machine)
    }

    fn files(dir: &Path) -> Vec<String> {
        let mut found = Vec::new();
        for entry in fs::read_dir(dir).unwrap() {
            let path = entry.unwrap().path();
            match path.is_dir() {
                true => found.extend(files(&path)),
                false => found.push(path.file_name().unwrap().to_str().unwrap().to_owned()),
            }
        }
        found.sort();
        found
    }

    #[test]
    fn install_and_remove_are_idempotent() {
        for (folder, service) in [
            (
                Some("run/systemd/system"),
                &["watchkeep-agent.service", "watchkeep-cleanup@.service"][..],
            ),
            (Some("run/openrc"), &["watchkeep-agent"]),
            (None, &[]),
        ] {
            let (root, machine) = machine(folder);
            let settings = [("WATCHKEEP_SERVER", "10.0.0.1:8421,[::1]:9".to_owned())];
            for program in [&b"old"[..], b"new"] {
                machine.put(program, &settings).unwrap();
            }
            let wanted = [&["agent.env", "watchkeep"][..], service].concat();
            assert_eq!(files(root.path()), wanted);
            assert_eq!(machine.has_service(), folder.is_some());
            assert_eq!(machine.settings()["WATCHKEEP_SERVER"], "10.0.0.1:8421,[::1]:9");
            let program = root.path().join("usr/local/bin/watchkeep");
            assert_eq!(fs::read(&program).unwrap(), b"new");
            machine.remove(true).unwrap();
            assert_eq!(
                files(root.path()),
                [&["watchkeep"], service.get(1..).unwrap_or_default()].concat()
            );
            machine.remove(false).unwrap();
            machine.remove(false).unwrap();
            assert_eq!(files(root.path()), [""; 0]);
        }
    }

    #[test]
    fn a_setting_with_shell_syntax_is_refused() {
        let (root, machine) = machine(None);
        for bad in ["a b", "a;b", "$(x)", "a\nb", "\"", "a'b"] {
            let error = machine.put(b"", &[("WATCHKEEP_NAME", bad.to_owned())]).unwrap_err();
            assert!(error.to_string().contains("WATCHKEEP_NAME"), "{error}");
        }
        assert_eq!(files(root.path()), [""; 0]);
    }
}
