//! The hidden command `watchkeep self-check`. Before an upgrade, the old binary runs it on the new one, which describes
//! itself. After `--` comes the node's command line, which the new binary must accept.

use super::{
    Cli, Command, Programs,
    exit::{Exit, Outcome, Stop},
    output,
};
use clap::{Args, Parser as _};
use std::{ffi::OsString, iter};
use watchkeep_upgrade::probe::ProbeReport;

/// Flags of `self-check`.
#[derive(Debug, Args)]
pub(super) struct SelfCheckArgs {
    /// Command line of a node or an agent
    #[arg(last = true)]
    line: Vec<OsString>,
}

pub(super) fn run(args: SelfCheckArgs, programs: &Programs) -> Outcome {
    if !args.line.is_empty() {
        let line = iter::once("watchkeep".into()).chain(args.line);
        let read = Cli::try_parse_from(line).map_err(|error| Stop::Usage(error.to_string()))?;
        match read.command {
            Command::Up(up) => (programs.check_options)(*up)?,
            // An agent reads no conf file.
            Command::Agent(agent) if agent.command.is_none() => {}
            _ => {
                let text = "this is not the command line of a node or an agent";
                return Err(Stop::Usage(text.to_owned()));
            }
        }
    }
    output::line(&serde_json::to_string(&ProbeReport::own())?)?;
    Ok(Exit::Done)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::up::UpArgs;
    use clap::CommandFactory as _;
    use watchkeep_upgrade::probe;

    fn programs() -> Programs {
        Programs {
            up: |_| unreachable!("nothing is started"),
            check_options: |up: UpArgs| match up.cluster.is_empty() {
                true => Ok(()),
                false => Err(Stop::Usage("no token".to_owned())),
            },
            preflight: |_, _| unreachable!("nothing is checked"),
            inspect: |_| unreachable!("nothing is checked"),
            agent: |_, _, _| unreachable!("nothing is started"),
            demo: |_| unreachable!("nothing is started"),
            restore: |_, _| unreachable!("nothing is restored"),
            recover: |_, _| unreachable!("nothing is recovered"),
            locate: |_| unreachable!("nothing is uninstalled"),
            end_programs: |_| unreachable!("nothing is uninstalled"),
        }
    }

    fn check(line: &[&str]) -> Outcome {
        let line = line.iter().map(OsString::from).collect();
        run(SelfCheckArgs { line }, &programs())
    }

    #[test]
    fn it_has_the_name_by_which_other_versions_call_it() {
        let command = Cli::command();
        assert!(command.find_subcommand(probe::SUBCOMMAND).is_some_and(|it| it.is_hide_set()));
    }

    #[test]
    fn a_line_that_this_binary_would_not_start_with_is_refused() {
        assert_eq!(check(&[]).unwrap(), Exit::Done);
        assert_eq!(check(&["up", "--listen", "127.0.0.1"]).unwrap(), Exit::Done);
        assert_eq!(check(&["agent", "--server", "mon1"]).unwrap(), Exit::Done);
        let install = ["agent", "install", "--server", "mon1"];
        for bad in
            [&["up", "--of-yesterday"][..], &["status"], &["up", "--cluster", "a,b"], &install]
        {
            assert!(matches!(check(bad), Err(Stop::Usage(_))), "{bad:?}");
        }
    }
}
