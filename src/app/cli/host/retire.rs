//! `watchkeep host retire`.

use crate::{
    Common, apply,
    client::{self, Client, encode_segment},
    cluster::text,
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    terminal,
};
use anyhow::anyhow;
use clap::Args;
use reqwest::Method;
use serde_json::Value;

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
        let lines: Vec<String> = items(&plan).map(line).collect();
        output::note(format!("delete host/{}\n{}", args.name, lines.join("\n")).trim_end());
    }
    if !args.yes && !terminal::confirm("Retire this host? Past data is kept.")? {
        return Err(anyhow!("nothing was changed: confirm with `--yes`").into());
    }
    let applied = client::run(client.change(Method::POST, "/api/v1/apply", &plan["documents"]))?;
    apply::print(common, &applied, false)?;
    Ok(Exit::Done)
}

/// A warning about what stays if only the host is deleted. Nodes of earlier releases cannot say.
pub(crate) fn leftovers(client: &Client, host: &str) -> Option<String> {
    let names: Vec<String> = items(&plan(client, host, "").ok()?).map(key).collect();
    (!names.is_empty()).then(|| {
        format!(
            "warning: these stay, and may alert until you remove them: {}\n\
             `watchkeep host retire` removes a host together with its objects",
            names.join(", ")
        )
    })
}

fn plan(client: &Client, host: &str, keep: &str) -> Result<Value, Stop> {
    let path = format!("/api/v1/hosts/{}/retirement", encode_segment(host));
    client::run(client.get(&path, &[("keep", keep)]))
}

fn items(plan: &Value) -> impl Iterator<Item = &Value> {
    plan["items"].as_array().into_iter().flatten()
}

fn key(item: &Value) -> String {
    format!("{}/{}", text(item, "kind"), text(item, "name"))
}

fn list(item: &Value, field: &str) -> String {
    let all: Vec<&str> =
        item[field].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    all.join(", ").replace(char::is_control, " ")
}

fn line(item: &Value) -> String {
    let projects = list(item, "projects");
    let name =
        if projects.is_empty() { key(item) } else { format!("{} (project {projects})", key(item)) };
    if item["kept"] == true {
        return format!("keep   {name}");
    }
    let action = if item["shared"] == true { "change" } else { "delete" };
    let monitors = list(item, "monitors");
    let separator = if monitors.is_empty() { "" } else { ": stops monitoring " };
    format!("{action} {name}{separator}{monitors}")
}
