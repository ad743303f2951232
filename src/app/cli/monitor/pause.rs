//! `watchkeep monitor pause` and `resume`.

use crate::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format, text_or},
};
use anyhow::anyhow;
use clap::Args;
use reqwest::Method;
use serde_json::json;

/// Flags of `monitor pause` and `monitor resume`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep monitor pause 'My shop' web-3
  watchkeep monitor resume web-3")]
pub(super) struct PauseArgs {
    /// Names, addresses or ids
    #[arg(value_name = "MONITOR", required = true)]
    monitors: Vec<String>,
    /// Only in this project
    #[arg(long)]
    project: Option<String>,
}

pub(super) fn run(common: &Common, args: &PauseArgs, client: &Client, action: &str) -> Outcome {
    let mut ids = Vec::new();
    for name in &args.monitors {
        ids.push(find(client, name, args.project.as_deref())?);
    }
    let body = json!({"monitors": ids, "action": action});
    let applied = client::run(client.change(Method::POST, "/api/v1/monitor-changes", &body))?;
    match common.output {
        Format::Json => output::json(&applied)?,
        Format::Table if api::read::<api::Applied>(&applied)?.changes.is_empty() => {
            output::note(&format!("nothing to {action}"))
        }
        Format::Table => output::note(&format!("{action}d {}", args.monitors.join(", "))),
    }
    Ok(Exit::Done)
}

/// The id of the one monitor that is called so.
pub(super) fn find(client: &Client, name: &str, project: Option<&str>) -> Result<String, Stop> {
    let mut query = vec![("q", name)];
    query.extend(project.map(|it| ("project", it)));
    id_of(&api::items(&client::run(client.all("/api/v1/monitors", &query))?)?, name)
}

/// A name comes before an address, since the exporters of a host have its name as their address.
fn id_of(monitors: &[api::Monitor], name: &str) -> Result<String, Stop> {
    let fields: [fn(&api::Monitor) -> &str; 4] =
        [|it| &it.id, |it| text_or(&it.title, &it.name), |it| &it.name, |it| &it.address];
    for field in fields {
        let named = monitors.iter().filter(|it| field(it) == name);
        let ids: Vec<&str> = named.map(|it| it.id.as_str()).collect();
        match ids[..] {
            [] => {}
            [id] => return Ok(id.to_owned()),
            _ => {
                return Err(Stop::Usage(format!(
                    "several are called `{name}`; use their ids: {}",
                    ids.join(", ")
                )));
            }
        }
    }
    Err(Stop::Failed(anyhow!(
        "no monitor is called `{name}`; `watchkeep monitor list` has the names"
    )))
}
