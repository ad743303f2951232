//! `watchkeep host retire`.

use crate::{
    Common, api, apply,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    terminal,
};
use anyhow::anyhow;
use clap::Args;
use reqwest::Method;

/// Flags of `watchkeep host retire`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep host retire db1
      lists what belongs to it, and asks
  watchkeep host retire db1 --keep job/backup --yes")]
pub(super) struct RetireArgs {
    /// Name of the host
    name: String,
    /// An object of the list that stays; may be repeated
    #[arg(long, value_name = "KIND/NAME")]
    keep: Vec<String>,
    /// Do not ask
    #[arg(long)]
    yes: bool,
}

pub(super) fn run(common: &Common, args: &RetireArgs) -> Outcome {
    let client = Client::new(common)?;
    let plan = plan(&client, &args.name, &args.keep.join(","))?;
    if common.output == Format::Table || !args.yes {
        let lines: Vec<String> = plan.items.iter().map(line).collect();
        output::note(format!("delete host/{}\n{}", args.name, lines.join("\n")).trim_end());
    }
    if !args.yes && !terminal::confirm("Retire this host? Past data is kept.")? {
        return Err(anyhow!("nothing was changed: confirm with `--yes`").into());
    }
    let applied =
        client::run(client.change(Method::POST, "/api/v1/apply", &plan.documents.into()))?;
    apply::print(common, &applied, false)?;
    Ok(Exit::Done)
}

/// A warning about what stays if only the host is deleted. Nodes of earlier releases cannot say.
pub(crate) fn leftovers(client: &Client, host: &str) -> Option<String> {
    let names: Vec<String> = plan(client, host, "").ok()?.items.iter().map(key).collect();
    (!names.is_empty()).then(|| {
        format!(
            "warning: these stay, and may alert until you remove them: {}\n\
             `watchkeep host retire` removes a host together with its objects",
            names.join(", ")
        )
    })
}

fn plan(client: &Client, host: &str, keep: &str) -> Result<api::Retirement, Stop> {
    let path = format!("/api/v1/hosts/{}/retirement", encode_segment(host));
    api::read(&client::run(client.get(&path, &[("keep", keep)]))?)
}

fn key(item: &api::RetirementItem) -> String {
    format!("{}/{}", item.kind, item.name)
}

fn list(names: &[String]) -> String {
    names.join(", ").replace(char::is_control, " ")
}

fn line(item: &api::RetirementItem) -> String {
    let projects = list(&item.projects);
    let name =
        if projects.is_empty() { key(item) } else { format!("{} (project {projects})", key(item)) };
    if item.kept {
        return format!("keep   {name}");
    }
    let action = if item.shared { "change" } else { "delete" };
    let monitors = list(&item.monitors);
    let separator = if monitors.is_empty() { "" } else { ": stops monitoring " };
    format!("{action} {name}{separator}{monitors}")
}
