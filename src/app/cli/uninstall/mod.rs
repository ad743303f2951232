//! `watchkeep uninstall`. All checks come before the first change, and the program is removed last, so that an
//! interrupted run can be repeated.

mod data;
mod files;
mod quorum;

use super::{
    Common, Programs, client,
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    system, terminal,
    up::UpArgs,
};
use anyhow::anyhow;
use clap::Args;
use quorum::Impact;
use serde_json::json;
use std::path::PathBuf;
use watchkeep_base::systemd;

/// Flags of `uninstall`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep uninstall
      keeps data, key and configuration: installed again, it is the same node
  watchkeep uninstall --purge --yes
      deletes those too, without asking

An agent stays: `watchkeep agent uninstall` removes it.")]
pub(super) struct UninstallArgs {
    /// Also delete the data with its metrics and backups, the key and the
    /// configuration
    #[arg(long)]
    purge: bool,
    /// Do not ask
    #[arg(long)]
    yes: bool,
    /// Also if the other nodes are left without a quorum
    #[arg(long)]
    force: bool,
}

/// The node of this machine, according to its conf file.
#[derive(Debug)]
pub struct LocalNode {
    pub data_dir: PathBuf,
    /// The key file and its marker; empty if another node of this machine needs them.
    pub key_files: Vec<PathBuf>,
    pub is_running: bool,
}

pub(super) fn run(common: &Common, args: &UninstallArgs, programs: &Programs) -> Outcome {
    if client::own_uid() != 0 {
        return Err(anyhow!("this requires root: run it with `sudo`").into());
    }
    let locate =
        || (programs.locate)(UpArgs { data_dir: common.data_dir.clone(), ..UpArgs::default() });
    let node = locate()?;
    if args.purge {
        data::check(&node.data_dir, &data::mount_points()?)?;
        data::check_key(&node)?;
    }
    confirm(args, &node, &client::run(impact(&node))?)?;
    client::run(stop_service())?;
    if let Err(error) = (programs.end_programs)(&node.data_dir) {
        if locate()?.is_running {
            return Err(error
                .context("the service is stopped and disabled, but no file was removed")
                .into());
        }
        output::note(&format!("warning: programs of the node may still run: {error:#}"));
    }
    let kept = remove_files(&node, args.purge)?;
    match common.output {
        Format::Json => output::json(&json!({ "kept": kept }))?,
        Format::Table => {
            output::line("This machine runs no Watchkeep node any more.")?;
            kept.iter().try_for_each(|it| output::line(&format!("  kept {}", it.display())))?;
        }
    }
    files::next_steps(!args.purge && !kept.is_empty()).into_iter().for_each(output::note);
    Ok(Exit::Done)
}

async fn impact(node: &LocalNode) -> Result<Impact, Stop> {
    match (node.is_running, system::is_service_up().await) {
        (true, true) => Ok(quorum::impact(&node.data_dir).await),
        (true, false) => {
            Err(anyhow!("a node runs here outside of the service: stop it first").into())
        }
        (false, true) => Ok(Impact::Unknown),
        (false, false) if node.data_dir.join("node.json").exists() => Ok(Impact::Stopped),
        (false, false) => Ok(Impact::NoMember),
    }
}

fn confirm(args: &UninstallArgs, node: &LocalNode, impact: &Impact) -> Result<(), Stop> {
    output::note(&impact.text(&node.data_dir));
    if impact.needs_force() && !args.force {
        return Err(anyhow!("nothing was changed; --force uninstalls it anyway").into());
    }
    let question = match args.purge {
        true => format!(
            "Uninstall Watchkeep, and delete its key, its configuration and {} with all metrics and backups?",
            node.data_dir.display()
        ),
        false => "Uninstall Watchkeep? Data, key and configuration are kept.".to_owned(),
    };
    if !args.yes && !terminal::confirm(&question)? {
        return Err(anyhow!("nothing was changed: confirm with `--yes`").into());
    }
    Ok(())
}

async fn stop_service() -> Result<(), Stop> {
    if system::has_service() {
        // systemd 219 has no `disable --now`.
        system::run(&["systemctl", "disable", "watchkeep"]).await?;
        system::run(&["systemctl", "stop", "watchkeep"]).await?;
        // These fail if there is nothing to do.
        let _ = system::run(&["systemctl", "stop", "watchkeep-cleanup@watchkeep.*"]).await;
        let _ = system::run(&["systemctl", "reset-failed", "watchkeep"]).await;
    }
    Ok(())
}

/// Returns what is kept.
fn remove_files(node: &LocalNode, purges: bool) -> Result<Vec<PathBuf>, Stop> {
    let mut kept = vec![node.data_dir.clone()];
    if purges {
        kept = data::purge(&node.data_dir, &data::mount_points()?)?;
        files::remove_configuration(&node.key_files)?;
    }
    files::remove_installed()?;
    if systemd::is_running() {
        client::run(async { Ok(system::run(&["systemctl", "daemon-reload"]).await?) })?;
    }
    kept.extend(files::configuration().into_iter().chain(node.key_files.iter().cloned()));
    kept.retain(|it| it.exists());
    kept.sort();
    kept.dedup();
    Ok(kept)
}
