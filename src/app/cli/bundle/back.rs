//! `watchkeep bundle back`.

use super::super::{
    Common,
    client::{self, Client},
    exit::{Exit, Outcome},
    output::{self, Format},
};
use anyhow::Context as _;
use clap::Args;
use reqwest::Method;
use serde_json::{Value, json};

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
    let result: Value = client::run(async {
        let response = client.send(Method::POST, PATH, |request| request.json(&body)).await?;
        Ok(response.json().await.context("the node's response cannot be read")?)
    })?;
    let text = |field: &str| result[field].as_str().unwrap_or_default().to_owned();
    let (from, to) = (text("from"), text("to"));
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
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let row =
        |rollback: &Value| ["component", "from", "to"].map(|field| text(&rollback[field])).to_vec();
    let rows: Vec<_> = rollbacks["items"].as_array().into_iter().flatten().map(row).collect();
    output::line(&output::table(&["component", "version", "back to"], &rows))?;
    Ok(Exit::Done)
}
