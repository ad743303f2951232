//! The hidden commands `watchkeep service …`, which the systemd units and `install --ssh` run.

use super::{
    Programs,
    exit::{Exit, Outcome, Stop},
    install,
};
use anyhow::anyhow;
use clap::Subcommand;
use rustix::process::{Pid, test_kill_process};
use std::{env, thread::sleep, time::Duration};
use watchkeep_base::systemd;

#[derive(Debug, Subcommand)]
pub(super) enum ServiceCommand {
    /// Wait until the service's main process has started, or has exited
    Wait,
    /// Run the steps of `install --ssh`, which are read from standard input
    Step,
}

pub(super) fn run(command: &ServiceCommand, programs: &Programs) -> Outcome {
    match command {
        ServiceCommand::Wait => wait(),
        ServiceCommand::Step => install::serve_step(programs),
    }
}

/// systemd takes the result from the main process, so this succeeds either way.
fn wait() -> Outcome {
    let Some(started) = systemd::started_file() else {
        return Err(Stop::Failed(anyhow!("this is for the systemd units of Watchkeep")));
    };
    let main = env::var("MAINPID").ok().and_then(|pid| Pid::from_raw(pid.parse().ok()?));
    while !started.exists() && main.is_some_and(|pid| test_kill_process(pid).is_ok()) {
        sleep(Duration::from_millis(50));
    }
    Ok(Exit::Done)
}
