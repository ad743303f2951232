//! `watchkeep job` and `watchkeep run`.

mod report;
mod run;

pub(super) use run::{RunArgs, run};

use super::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use clap::Args;
use serde_json::Value;
use watchkeep_model::{Kind, Resource, spec};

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
        Err(_) => id_of(&client.objects(Kind::Job).await?, name),
    };
    client
        .get(&format!("/api/v1/jobs/{}/status", encode_segment(id.as_deref().unwrap_or(name))), &[])
        .await
}

/// The id of the only job with this title.
fn id_of(jobs: &[Resource], title: &str) -> Option<String> {
    let has_title =
        |job: &&Resource| api::spec::<spec::Job>(&job.spec).is_ok_and(|it| it.title == title);
    match jobs.iter().filter(has_title).collect::<Vec<_>>()[..] {
        [only] => Some(only.name.to_string()),
        _ => None,
    }
}

pub(super) fn show(common: &Common, args: &JobArgs) -> Outcome {
    let status = client::run(status(&Client::new(common)?, &args.name))?;
    match common.output {
        Format::Json => output::json(&status)?,
        Format::Table => output::line(&text(&api::read(&status)?))?,
    }
    Ok(Exit::Done)
}

fn text(status: &api::JobStatus) -> String {
    let last = status.last.as_ref();
    let has_succeeded = last.is_some_and(|it| it.exit_code == 0);
    let ended = |run: &api::JobReport| format!("{}, exit code {}", run.at, run.exit_code);
    let lost = "a report may have been lost while the cluster was down";
    let late = if status.late { " (late)" } else { "" };
    if status.sender {
        return sender_text(status);
    }
    let facts = [
        ("address", status.address.clone()),
        ("due", (!status.paused).then(|| format!("{}{late}", status.due))),
        deadline_or_pause(status),
        ("unknown", status.report_may_be_lost.then(|| lost.to_owned())),
        ("running since", status.running_since.clone()),
        ("last run", Some(last.map_or_else(|| "none yet".to_owned(), ended))),
        ("last success", status.last_success.clone()),
        ("last failure", status.last_failure.as_ref().filter(|_| has_succeeded).map(ended)),
    ];
    let lines = facts.into_iter().filter_map(|(name, value)| Some(format!("{name:<14}{}", value?)));
    // Anybody with the job's address can write this text, so it must not contain terminal control characters.
    let output = last.map_or("", |it| &it.output).lines();
    let output = output
        .map(|line| format!("  | {}", line.replace(|c: char| c.is_control() && c != '\t', "")));
    lines.chain(output).collect::<Vec<_>>().join("\n")
}

fn deadline_or_pause(status: &api::JobStatus) -> (&'static str, Option<String>) {
    if status.paused {
        ("state", Some("paused".to_owned()))
    } else {
        ("late after", Some(status.deadline.clone()).filter(|it| !it.is_empty()))
    }
}

fn sender_text(status: &api::JobStatus) -> String {
    let last = status.last.as_ref().map_or("none yet", |it| &it.at);
    let late = if status.late { " (late)" } else { "" };
    let facts = [
        ("remote write", status.address.clone().map(|it| it + "/write")),
        ("pushgateway", status.address.clone()),
        ("token", status.token.clone()),
        ("last push", Some(format!("{last}{late}"))),
        deadline_or_pause(status),
        ("last refusal", status.log.as_ref().map(|it| format!("{}: {}", it.at, it.output))),
    ];
    let lines = facts.into_iter().filter_map(|(name, value)| Some(format!("{name:<14}{}", value?)));
    lines.collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_pause_is_shown_instead_of_the_deadline() {
        for (sender, paused) in [(false, false), (false, true), (true, false), (true, true)] {
            let shown = text(&api::sample(
                json!({"sender": sender, "paused": paused, "due": "noon", "deadline": "noon"}),
            ));
            assert_eq!(
                (shown.contains("paused"), shown.contains("noon")),
                (paused, !paused),
                "{shown}"
            );
        }
    }
}
