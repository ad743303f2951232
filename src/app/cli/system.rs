//! Runs the system's own programs, such as `systemctl`, and knows the node's service.

use anyhow::{Context as _, bail};
use std::{collections::BTreeMap, path::Path, time::Duration};
use watchkeep_base::systemd;
use watchkeep_model::process::RunOnce;
use watchkeep_supervise as supervise;

pub(crate) const SHOW_JOURNAL: &str = "journalctl -u watchkeep";
/// Longer than the unit lets a stop and a start take.
const TIMEOUT: Duration = Duration::from_mins(15);

/// Whether a node is installed here as a service.
pub(crate) fn has_service() -> bool {
    let has_unit = |folder: &&str| Path::new(folder).join("watchkeep.service").exists();
    systemd::is_running() && ["/etc/systemd/system", "/usr/lib/systemd/system"].iter().any(has_unit)
}

/// Whether the service has a process, which may still be starting.
pub(crate) async fn is_service_up() -> bool {
    let line = ["systemctl", "show", "--property=MainPID", "watchkeep"];
    has_service() && run(&line).await.is_ok_and(|it| it.trim() != "MainPID=0")
}

/// Returns the standard output of a command that succeeds.
pub(crate) async fn run(line: &[&str]) -> anyhow::Result<String> {
    let mut env: BTreeMap<String, String> = std::env::vars().collect();
    // `sudo` and cron omit these folders.
    env.entry("PATH".into()).or_default().push_str(":/usr/sbin:/usr/bin:/sbin:/bin");
    let run = RunOnce {
        exe: "/usr/bin/env".into(),
        args: line.iter().map(|&word| word.to_owned()).collect(),
        env,
        cwd: "/".into(),
        binds: Vec::new(),
        run_as: None,
        timeout: TIMEOUT,
        stdin: Vec::new(),
    };
    let line = line.join(" ");
    let output = supervise::run_once(run).await.with_context(|| format!("cannot run `{line}`"))?;
    if output.code != Some(0) {
        bail!("`{line}` failed: {}", output.stderr.trim());
    }
    Ok(output.stdout)
}

/// The last lines of the service's journal. Earlier releases wrote the first password there, which is left out.
pub(crate) async fn journal() -> anyhow::Result<String> {
    let text =
        run(&["journalctl", "--unit=watchkeep", "--lines=300", "--output=short-iso"]).await?;
    // The journal of systemd 219 drops the indentation.
    let has_password = |line: &str| line.contains("  password ") || line.contains("]: password ");
    Ok(text.split_inclusive('\n').filter(|line| !has_password(line)).collect())
}

/// The error with which the service's process last exited.
pub(crate) async fn last_error() -> Option<String> {
    let line = ["journalctl", "--unit=watchkeep", "--priority=err", "--lines=40", "--output=cat"];
    let text = format!("\n{}", run(&line).await.ok()?);
    let (_, error) = text.rsplit_once("\nerror: ")?;
    let own = error.lines().take_while(|line| !line.starts_with("Failed to start "));
    Some(own.collect::<Vec<_>>().join("\n"))
}
