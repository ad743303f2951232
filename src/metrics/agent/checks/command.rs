//! Checks that run a program.

use super::{
    Outcome, State, blocking,
    definition::{Command, Format},
    nagios, read_metrics, trust,
};
use std::time::Duration;
use watchkeep_model::{
    exposition::Exposition,
    process::{RunAs, RunOnce, RunOutput},
};
use watchkeep_supervise::{MAX_OUTPUT_BYTES, SuperviseError, run_once};

const ENVIRONMENT: [(&str, &str); 2] =
    [("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"), ("LC_NUMERIC", "C")];

pub(super) async fn run(
    command: Command,
    user: Option<RunAs>,
    timeout: Duration,
) -> Result<Outcome, String> {
    let Command { program, arguments, format, user: named } = command;
    let (exe, run_as) = blocking(move || {
        trust::must_be_protected(&program)?;
        Ok((program, named.as_deref().map(account).transpose()?.or(user)))
    })
    .await?;
    let run = RunOnce {
        exe,
        args: arguments,
        env: ENVIRONMENT.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
        cwd: "/".into(),
        binds: Vec::new(),
        run_as,
        timeout,
        stdin: Vec::new(),
    };
    match run_once(run).await {
        Ok(output) if format == Format::Nagios => Ok(nagios::read(&output)),
        Ok(output) => of_script(&output),
        // As in Nagios: what a plugin checks is usually what makes it hang.
        Err(SuperviseError::TimedOut { .. }) => {
            Ok(Outcome::new(State::Critical, format!("no result within {} s", timeout.as_secs())))
        }
        Err(error) => Err(watchkeep_base::error_chain::ErrorChain(&error).to_string()),
    }
}

fn of_script(output: &RunOutput) -> Result<Outcome, String> {
    if output.code != Some(0) {
        let last_line = output.stderr.trim_end().lines().next_back().unwrap_or_default();
        return Ok(Outcome::new(
            State::Critical,
            format!("{} {last_line}", nagios::ending(output)),
        ));
    }
    if output.stdout.len() >= MAX_OUTPUT_BYTES {
        return Err(format!("it prints more than {} KiB", MAX_OUTPUT_BYTES >> 10));
    }
    let mut metrics = Exposition::default();
    read_metrics(&mut metrics, &output.stdout).map_err(|reason| format!("its output: {reason}"))?;
    Ok(Outcome::of_metrics(metrics))
}

/// Reads only `/etc/passwd`: a static binary cannot load NSS modules.
fn account(name: &str) -> Result<RunAs, String> {
    let accounts = std::fs::read("/etc/passwd").map_err(|error| format!("/etc/passwd: {error}"))?;
    let read = |line: &str| {
        let mut fields = line.strip_prefix(name)?.strip_prefix(':')?.split(':').skip(1);
        Some(RunAs { uid: fields.next()?.parse().ok()?, gid: fields.next()?.parse().ok()? })
    };
    String::from_utf8_lossy(&accounts)
        .lines()
        .find_map(read)
        .ok_or_else(|| format!("/etc/passwd has no user `{name}`"))
}
