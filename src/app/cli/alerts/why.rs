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
use crate::api;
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
    let why: api::WhyAnswer = api::read(&response)?;
    match common.output {
        Format::Json => output::json(&response)?,
        Format::Table => print(&why)?,
    }
    Ok(if why.notified == Some(false) { Exit::Problems } else { Exit::Done })
}

fn print(why: &api::WhyAnswer) -> Result<(), Stop> {
    for step in &why.steps {
        let sign = match step.verdict.known() {
            Some(api::WhyVerdict::Passed) => " ",
            Some(api::WhyVerdict::Stopped) => "!",
            Some(api::WhyVerdict::Unknown) | None => "?",
        };
        output::line(&format!("{sign} {}", step.words))?;
    }
    output::note(match why.notified {
        Some(true) => "somebody was notified",
        Some(false) => "nobody was notified",
        None => "whether anybody was notified is no longer known",
    });
    Ok(())
}
