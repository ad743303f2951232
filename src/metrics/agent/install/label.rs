//! SELinux lets services run only files with a certain label. The agent's binary inherits it from its folder, but
//! programs fetched into the data directory do not. So their folder is labelled, and new files inherit the label.

use super::{Machine, Manager, PROGRAM, message, run};
use anyhow::{Context as _, bail};
use std::{fs, path::Path};
use watchkeep_base::selinux;
use watchkeep_bundle as bundle;

/// Folders searched for system tools.
const TOOLS: [&str; 4] = ["usr/sbin", "usr/bin", "sbin", "bin"];

impl Machine {
    /// Labels the agent and its exporters so that services may run them. Returns whether SELinux is on; if not, nothing
    /// is done. Under most policies the agent works even if this fails.
    pub async fn label(&self, data_dir: &Path) -> anyhow::Result<bool> {
        if !selinux::is_on(&self.root) {
            return Ok(false);
        }
        let programs = data_dir.join(bundle::PROGRAMS);
        fs::create_dir_all(&programs)
            .with_context(|| format!("cannot create {}", programs.display()))?;
        let folder = programs.to_string_lossy();
        let line = ["chcon", "-R", "-t", selinux::PROGRAM, PROGRAM, &folder];
        let output = run(&line).await?;
        if output.code != Some(0) {
            bail!("`{}` failed: {}", line.join(" "), message(&output));
        }
        // Makes the label survive a relabelling. Fails harmlessly if the rule already exists.
        self.change_fcontext(&["-a", "-t", selinux::PROGRAM], &programs).await;
        Ok(true)
    }

    /// Removes the rule that [`Machine::label`] added for a data directory.
    pub async fn forget_label(&self, data_dir: &Path) {
        self.change_fcontext(&["-d"], &data_dir.join(bundle::PROGRAMS)).await;
    }

    /// Where to look when the agent does not start.
    #[must_use]
    pub fn where_to_look(&self) -> String {
        let log = self.manager.map_or("its log", Manager::log);
        match selinux::is_enforcing(&self.root) {
            true => format!("`{log}` and, since SELinux is on, `{}`", selinux::SHOW_DENIALS),
            false => format!("`{log}`"),
        }
    }

    /// Runs `semanage fcontext` for a folder, if it is available.
    async fn change_fcontext(&self, change: &[&str], folder: &Path) {
        if !selinux::is_on(&self.root) || !self.has_tool("semanage") {
            return;
        }
        let pattern = selinux::pattern(folder);
        let line = [&["semanage", "fcontext"][..], change, &[pattern.as_str()]].concat();
        let refused = match run(&line).await {
            Ok(output) if output.code == Some(0) => return,
            Ok(output) => message(&output),
            Err(error) => format!("{error:#}"),
        };
        tracing::debug!(command = line.join(" "), refused, "SELinux was not told of a label");
    }

    fn has_tool(&self, tool: &str) -> bool {
        TOOLS.iter().any(|dir| self.root.join(dir).join(tool).exists())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_base::atomic_file;

    #[tokio::test]
    async fn nothing_is_labelled_where_selinux_is_off() {
        let root = tempfile::tempdir().unwrap();
        let data = tempfile::tempdir().unwrap();
        let machine = Machine::at(root.path());
        assert!(!machine.label(data.path()).await.unwrap());
        assert!(!data.path().join(bundle::PROGRAMS).exists());
    }

    #[test]
    fn a_tool_is_found_where_the_system_has_it() {
        let root = tempfile::tempdir().unwrap();
        let machine = Machine::at(root.path());
        assert!(!machine.has_tool("semanage"));
        fs::create_dir_all(root.path().join("usr/sbin")).unwrap();
        atomic_file::write(&root.path().join("usr/sbin/semanage"), b"", 0o755).unwrap();
        assert!(machine.has_tool("semanage"));
    }

    #[test]
    fn the_advice_mentions_selinux_where_it_is_enabled() {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir_all(root.path().join("run/systemd/system")).unwrap();
        let look = || Machine::at(root.path()).where_to_look();
        assert_eq!(look(), "`journalctl -u watchkeep-agent`");
        let enforce = root.path().join("sys/fs/selinux/enforce");
        fs::create_dir_all(enforce.parent().unwrap()).unwrap();
        atomic_file::write(&enforce, b"1", 0o644).unwrap();
        assert!(look().contains(selinux::SHOW_DENIALS));
    }
}
