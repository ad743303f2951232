//! SELinux lets services run files that have a certain label. The program gets it from its folder, what comes to the
//! data directory later does not: so the folder of those programs is labelled, and what is put there takes it over.

use super::{Machine, Manager, PROGRAM, run, said};
use anyhow::{Context as _, bail};
use std::{fs, path::Path};
use watchkeep_base::selinux;
use watchkeep_bundle as bundle;

/// Where the system has its own programs.
const TOOLS: [&str; 4] = ["usr/sbin", "usr/bin", "sbin", "bin"];

impl Machine {
    /// Has SELinux let services run the agent and its exporters. Says whether it is on: nothing is done else.
    ///
    /// # Errors
    /// The files cannot be labelled. Under most policies the agent works all the same.
    pub async fn label(&self, data_dir: &Path) -> anyhow::Result<bool> {
        if !selinux::is_on(&self.root) {
            return Ok(false);
        }
        let programs = data_dir.join(bundle::PROGRAMS);
        fs::create_dir_all(&programs)
            .with_context(|| format!("cannot create {}", programs.display()))?;
        let folder = programs.to_string_lossy();
        let line = ["chcon", "-R", "-t", selinux::PROGRAM, PROGRAM, &folder];
        let ended = run(&line).await?;
        if ended.code != Some(0) {
            bail!("`{}` failed: {}", line.join(" "), said(&ended));
        }
        // So that it stays when all files are labelled anew. It is refused where it was said before.
        self.tell(&["-a", "-t", selinux::PROGRAM], &programs).await;
        Ok(true)
    }

    /// Takes back what [`Machine::label`] has told SELinux of a data directory.
    pub async fn forget_label(&self, data_dir: &Path) {
        self.tell(&["-d"], &data_dir.join(bundle::PROGRAMS)).await;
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

    /// Changes what SELinux knows of a folder, where that can be done.
    async fn tell(&self, change: &[&str], folder: &Path) {
        if !selinux::is_on(&self.root) || !self.has("semanage") {
            return;
        }
        let pattern = selinux::pattern(folder);
        let line = [&["semanage", "fcontext"][..], change, &[pattern.as_str()]].concat();
        let refused = match run(&line).await {
            Ok(ended) if ended.code == Some(0) => return,
            Ok(ended) => said(&ended),
            Err(error) => format!("{error:#}"),
        };
        tracing::debug!(command = line.join(" "), refused, "SELinux was not told of a label");
    }

    fn has(&self, tool: &str) -> bool {
        TOOLS.iter().any(|dir| self.root.join(dir).join(tool).exists())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_base::atomic_file;

    #[tokio::test]
    async fn nothing_is_labelled_where_selinux_is_off() {
        let (root, data) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let machine = Machine::at(root.path());
        assert!(!machine.label(data.path()).await.unwrap());
        assert!(!data.path().join(bundle::PROGRAMS).exists());
    }

    #[test]
    fn a_tool_is_found_where_the_system_has_it() {
        let root = tempfile::tempdir().unwrap();
        let machine = Machine::at(root.path());
        assert!(!machine.has("semanage"));
        fs::create_dir_all(root.path().join("usr/sbin")).unwrap();
        atomic_file::write(&root.path().join("usr/sbin/semanage"), b"", 0o755).unwrap();
        assert!(machine.has("semanage"));
    }

    #[test]
    fn a_machine_with_selinux_says_where_else_to_look() {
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
