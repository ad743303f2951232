//! `watchkeep job` and `watchkeep run`.

mod report;
mod run;

pub(super) use run::{RunArgs, run};

use super::{
    Common,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use clap::Args;
use serde_json::Value;

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep job backup

`watchkeep manual job` says how to add one.")]
pub(super) struct JobArgs {
    /// Name of the job
    name: String,
}

async fn status(client: &Client, name: &str) -> Result<Value, Stop> {
    let id = match name.parse::<watchkeep_model::Name>() {
        Ok(_) => None,
        Err(_) => id_of(&client.all("/api/v1/jobs", &[]).await?, name),
    };
    client
        .get(&format!("/api/v1/jobs/{}/status", encode_segment(id.as_deref().unwrap_or(name))), &[])
        .await
}

/// The id of the only job with this title.
fn id_of(jobs: &Value, title: &str) -> Option<String> {
    let jobs = jobs["items"].as_array().into_iter().flatten();
    match jobs.filter(|it| it["spec"]["title"] == title).collect::<Vec<_>>()[..] {
        [only] => only["name"].as_str().map(str::to_owned),
        _ => None,
    }
}

pub(super) fn show(common: &Common, args: &JobArgs) -> Outcome {
    let status = client::run(status(&Client::new(common)?, &args.name))?;
    match common.output {
        Format::Json => output::json(&status)?,
        Format::Table => output::line(&text(&status))?,
    }
    Ok(Exit::Done)
}

fn text(status: &Value) -> String {
    let last = &status["last"];
    let ended =
        |run: &Value| Some(format!("{}, exit code {}", run["at"].as_str()?, run["exit_code"]));
    let lost = "a report may have been lost while the cluster was down";
    let late = if status["late"] == true { " (late)" } else { "" };
    let field = |name: &str| status[name].as_str().map(str::to_owned);
    if status["sender"] == true {
        return sender_text(status);
    }
    let facts = [
        ("address", field("address")),
        ("due", field("due").filter(|_| status["paused"] != true).map(|due| due + late)),
        deadline_or_pause(status),
        ("unknown", (status["report_may_be_lost"] == true).then(|| lost.to_owned())),
        ("running since", field("running_since")),
        ("last run", Some(ended(last).unwrap_or_else(|| "none yet".to_owned()))),
        ("last success", field("last_success")),
        ("last failure", ended(&status["last_failure"]).filter(|_| last["exit_code"] == 0)),
    ];
    let lines = facts.into_iter().filter_map(|(name, value)| Some(format!("{name:<14}{}", value?)));
    // Anybody with the job's address can write this text, so it must not contain terminal control characters.
    let output = last["output"].as_str().unwrap_or_default().lines();
    let output = output
        .map(|line| format!("  | {}", line.replace(|c: char| c.is_control() && c != '\t', "")));
    lines.chain(output).collect::<Vec<_>>().join("\n")
}

fn deadline_or_pause(status: &Value) -> (&'static str, Option<String>) {
    if status["paused"] == true {
        ("state", Some("paused".to_owned()))
    } else {
        ("late after", status["deadline"].as_str().map(str::to_owned))
    }
}

fn sender_text(status: &Value) -> String {
    let text = |pointer: &str| status.pointer(pointer)?.as_str().map(str::to_owned);
    let late = if status["late"] == true { " (late)" } else { "" };
    let facts = [
        ("remote write", text("/address").map(|it| it + "/write")),
        ("pushgateway", text("/address")),
        ("token", text("/token")),
        ("last push", Some(text("/last/at").unwrap_or_else(|| "none yet".to_owned()) + late)),
        deadline_or_pause(status),
        (
            "last refusal",
            text("/log/at").zip(text("/log/output")).map(|(at, why)| format!("{at}: {why}")),
        ),
    ];
    let lines = facts.into_iter().filter_map(|(name, value)| Some(format!("{name:<14}{}", value?)));
    lines.collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::text;
    use serde_json::json;

    #[test]
    fn a_pause_is_shown_instead_of_the_deadline() {
        for (sender, paused) in [(false, false), (false, true), (true, false), (true, true)] {
            let shown = text(
                &json!({"sender": sender, "paused": paused, "due": "noon", "deadline": "noon"}),
            );
            assert_eq!(
                (shown.contains("paused"), shown.contains("noon")),
                (paused, !paused),
                "{shown}"
            );
        }
    }
}
