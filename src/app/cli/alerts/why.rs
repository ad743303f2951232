//! `watchkeep alert why`: explains why an alert was or was not notified.

use super::{
    super::{
        Common,
        client::{self, Client},
        exit::{Exit, Outcome, Stop},
        output::{self, Format},
    },
    who::label,
};
use clap::Args;
use reqwest::Method;
use serde_json::{Map, Value, json};

/// Flags of `alert why`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep alert why alertname=DiskFull instance=db-1:9100
  watchkeep alert why alertname=DiskFull --at 2026-12-24T22:00:00+01:00

If several alerts match, the one that was firing counts. Lines with ! say what
stopped it; lines with ? say what is no longer known. Exit code 3 when nobody
was notified.")]
pub(super) struct WhyArgs {
    /// Labels of the alert
    #[arg(value_name = "LABEL=VALUE", required = true, value_parser = label)]
    labels: Vec<(String, String)>,
    /// At this time, RFC 3339 [default: now]
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
}

pub(super) fn why(common: &Common, args: &WhyArgs) -> Outcome {
    let client = Client::new(common)?;
    let labels: Map<String, Value> =
        args.labels.iter().map(|(name, value)| (name.clone(), json!(value))).collect();
    let request = json!({ "labels": labels, "at": args.at });
    let response = client::run(client.change(Method::POST, "/api/v1/alerts/why", &request))?;
    match common.output {
        Format::Json => output::json(&response)?,
        Format::Table => print(&response)?,
    }
    Ok(if response["notified"] == false { Exit::Problems } else { Exit::Done })
}

fn print(response: &Value) -> Result<(), Stop> {
    for step in response["steps"].as_array().into_iter().flatten() {
        let sign = match step["verdict"].as_str() {
            Some("passed") => " ",
            Some("stopped") => "!",
            _ => "?",
        };
        output::line(&format!("{sign} {}", step["words"].as_str().unwrap_or_default()))?;
    }
    output::note(match response["notified"].as_bool() {
        Some(true) => "somebody was notified",
        Some(false) => "nobody was notified",
        None => "whether anybody was notified is no longer known",
    });
    Ok(())
}
