//! `watchkeep bundle back`.

use super::super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome},
    output::{self, Format},
    table::cells,
};
use clap::Args;
use reqwest::Method;
use serde_json::json;

const PATH: &str = "/api/v1/bundles/back";

/// Flags of `bundle back`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep bundle back
      which components can go back, and to which version
  watchkeep bundle back prometheus
      the version before, on all nodes, one replica at a time
  watchkeep bundle back prometheus --to 3.5.4
  watchkeep bundle back prometheus --undo
      the newest again")]
pub(super) struct BackArgs {
    /// prometheus, alertmanager, … [default: show what each can go back to]
    component: Option<String>,
    /// Version to run [default: the previous one]
    #[arg(long, value_name = "VERSION", conflicts_with = "undo", requires = "component")]
    to: Option<String>,
    /// Run the newest version again
    #[arg(long, requires = "component")]
    undo: bool,
}

pub(super) fn back(common: &Common, args: &BackArgs) -> Outcome {
    let client = Client::new(common)?;
    let Some(component) = &args.component else { return list_rollbacks(common, &client) };
    let body = json!({"component": component, "version": args.to, "undo": args.undo});
    let result = client::run(client.change(Method::POST, PATH, &body))?;
    let api::WentBack { from, to, .. } = api::read(&result)?;
    match common.output {
        Format::Json => output::json(&result)?,
        Format::Table if from == to => {
            output::line(&format!("{component} {to} is already the wanted version"))?;
        }
        Format::Table => output::line(&format!(
            "{component} goes from {from} to {to}, one replica at a time; `watchkeep status` shows how far"
        ))?,
    }
    Ok(Exit::Done)
}

fn list_rollbacks(common: &Common, client: &Client) -> Outcome {
    let rollbacks = client::run(client.get(PATH, &[]))?;
    if common.output == Format::Json {
        output::json(&rollbacks)?;
        return Ok(Exit::Done);
    }
    let api::WaysBack { items } = api::read(&rollbacks)?;
    let headings = ["component", "version", "back to"];
    output::line(&output::table_of(&headings, &items, &|it| cells![it.component, it.from, it.to]))?;
    Ok(Exit::Done)
}
