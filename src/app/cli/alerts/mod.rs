//! `watchkeep alert` and `watchkeep receipts`.

mod handling;
mod receipts;
mod silence;
mod who;
mod why;

pub(super) use receipts::{ReceiptsArgs, receipts};

use super::{
    Common,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome},
    output::{self, Format},
    table,
};
use clap::{Args, Subcommand};
use serde::Deserialize as _;
use serde_json::Value;
use std::collections::{BTreeSet, HashMap};
use watchkeep_region::{MissingRegion, union};

/// `watchkeep alert …`
#[derive(Debug, Args)]
pub(super) struct AlertArgs {
    #[command(subcommand)]
    command: AlertCommand,
}

#[derive(Debug, Subcommand)]
enum AlertCommand {
    /// List alerts, most severe first
    List(ListArgs),
    /// Show one alert with its receipts
    Show(ShowArgs),
    /// Acknowledge an alert: nobody is notified again while you handle it
    Ack(handling::AckArgs),
    /// Assign an alert to a person
    Assign(handling::AssignArgs),
    /// Comment on an alert
    Comment(handling::CommentArgs),
    /// Unacknowledge an alert
    Release(handling::ReleaseArgs),
    /// Show who would be notified of an alert, and why
    Who(who::WhoArgs),
    /// Show why an alert was notified, or why not
    Why(why::WhyArgs),
    /// Silence alerts for a time
    Silence(silence::SilenceArgs),
}

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep alert list --project shop --severity critical

Exit code 3 when the alerts of a region are missing.")]
struct ListArgs {
    /// Only this project
    #[arg(long, value_name = "NAME")]
    project: Option<String>,
    /// Only these severities
    #[arg(long, value_name = "NAMES")]
    severity: Option<String>,
    /// Only these states: firing, silenced, inhibited
    #[arg(long, value_name = "STATES")]
    state: Option<String>,
    /// Only alerts that nobody is handling
    #[arg(long)]
    unacknowledged: bool,
    /// The alerts of this region instead
    #[arg(long, value_name = "NAME")]
    region: Option<String>,
    /// The alerts of all regions, too
    #[arg(long, conflicts_with = "region")]
    all_regions: bool,
}

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep alert show 2f1c9a60e5b7d384")]
struct ShowArgs {
    /// Its fingerprint
    fingerprint: String,
}

fn query_pairs<'a>(pairs: &[(&'a str, &'a Option<String>)]) -> Vec<(&'a str, &'a str)> {
    pairs.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?))).collect()
}

pub(super) fn alert(common: &Common, args: AlertArgs) -> Outcome {
    match args.command {
        AlertCommand::List(args) => list(common, &args),
        AlertCommand::Show(args) => {
            let client = Client::new(common)?;
            let path = format!("/api/v1/alerts/{}", encode_segment(&args.fingerprint));
            let alert = client::run(client.get(&path, &[]))?;
            match common.output {
                Format::Json => output::json(&alert)?,
                Format::Table => output::line(&output::yaml(&alert)?)?,
            }
            Ok(Exit::Done)
        }
        AlertCommand::Ack(args) => handling::ack(common, &args),
        AlertCommand::Assign(args) => handling::assign(common, &args),
        AlertCommand::Comment(args) => handling::comment(common, &args),
        AlertCommand::Release(args) => handling::release(common, &args),
        AlertCommand::Who(args) => who::who(common, &args),
        AlertCommand::Why(args) => why::why(common, &args),
        AlertCommand::Silence(args) => silence::run(common, args),
    }
}

fn list(common: &Common, args: &ListArgs) -> Outcome {
    let client = Client::new(common)?;
    let mut query = query_pairs(&[
        ("project", &args.project),
        ("severity", &args.severity),
        ("state", &args.state),
        ("region", &args.region),
    ]);
    if args.all_regions {
        query.push(("region", union::ALL));
    }
    if args.unacknowledged {
        query.push(("acknowledged", "false"));
    }
    let alerts = client::run(client.all("/api/v1/alerts", &query))?;
    if common.output == Format::Json {
        output::json(&alerts)?;
        return Ok(list_exit(&alerts));
    }
    let items = alerts["items"].as_array().into_iter().flatten();
    if table::is_wide() {
        let headings = [
            "severity",
            "state",
            "name",
            "project",
            "starts_at",
            "fingerprint",
            "acknowledged",
            "monitor",
            "summary",
        ];
        output::line(&output::table(&headings, &items.map(wide_row).collect::<Vec<_>>()))?;
    } else if alerts["items"][0].is_null() {
        if list_exit(&alerts) == Exit::Done {
            output::note(if query.is_empty() { "no alert is firing" } else { "no alert matches" });
        }
    } else {
        let headings = ["severity", "state", "since", "fingerprint", "alert"];
        output::line(&output::table(&headings, &distinct_rows(&items.collect::<Vec<_>>())))?;
    }
    for missing in Vec::<MissingRegion>::deserialize(&alerts["missing_regions"]).unwrap_or_default()
    {
        output::note(&format!("warning: {missing}"));
    }
    for id in alerts["missing"].as_array().into_iter().flatten() {
        let status = client::run(client.get("/api/v1/status", &[]))?;
        let mut nodes = status["nodes"].as_array().into_iter().flatten();
        let name = nodes.find(|node| node["id"] == *id).map_or(id, |node| &node["name"]);
        output::note(&format!(
            "warning: the alertmanager of {} does not respond",
            name.as_str().unwrap_or_default()
        ));
    }
    Ok(list_exit(&alerts))
}

/// A script must not take a lost region for a quiet one.
fn list_exit(alerts: &Value) -> Exit {
    if alerts["missing_regions"][0].is_null() { Exit::Done } else { Exit::Problems }
}

fn first_line(value: &Value) -> String {
    value.as_str().and_then(|it| it.lines().next()).unwrap_or_default().to_owned()
}

fn state(alert: &Value) -> String {
    let remarks = [("no_data", " (no data)"), ("ending", " (confirming end)")];
    let remark = remarks.into_iter().find(|(field, _)| alert[*field] == true);
    first_line(&alert["state"]) + remark.map_or("", |(_, text)| text)
}

fn wide_row(alert: &Value) -> Vec<String> {
    let mut row = vec![first_line(&alert["severity"]), state(alert)];
    row.extend(["name", "project", "starts_at", "fingerprint"].map(|it| first_line(&alert[it])));
    row.extend(["acknowledged", "monitor"].map(|it| first_line(&alert[it]["name"])));
    row.push(first_line(&alert["annotations"]["summary"]));
    row
}

fn description(alert: &Value) -> String {
    let name = first_line(&alert["name"]);
    let subject = first_line(alert["monitor"].get("title").unwrap_or(&alert["labels"]["instance"]));
    match first_line(&alert["annotations"]["summary"]) {
        summary if summary.is_empty() => format!("{name} {subject}"),
        summary if alert["monitor"].is_null() || summary.contains(&subject) => {
            format!("{summary} ({name})")
        }
        summary => format!("{subject}: {summary} ({name})"),
    }
}

/// Alerts with the same description also show the labels in which they differ.
fn distinct_rows(alerts: &[&Value]) -> Vec<Vec<String>> {
    let mut alike: HashMap<String, (&Value, BTreeSet<&String>)> = HashMap::new();
    for alert in alerts {
        let labels = &alert["labels"];
        let (first, differing) =
            alike.entry(description(alert)).or_insert_with(|| (labels, BTreeSet::new()));
        let names = [*first, labels]
            .into_iter()
            .filter_map(Value::as_object)
            .flat_map(serde_json::Map::keys);
        differing.extend(names.filter(|name| first.get(*name) != labels.get(*name)));
    }
    alerts.iter().map(|alert| row(alert, &alike[&description(alert)].1)).collect()
}

fn row(alert: &Value, labels: &BTreeSet<&String>) -> Vec<String> {
    let [severity, fingerprint] = ["severity", "fingerprint"].map(|it| first_line(&alert[it]));
    let since = first_line(alert.get("failing_since").unwrap_or(&alert["starts_at"]));
    let mut text = description(alert);
    text.extend(
        labels.iter().filter_map(|name| {
            Some(format!(" {name}={}", first_line(alert["labels"].get(*name)?)))
        }),
    );
    text.extend(alert["acknowledged"]["name"].as_str().map(|it| format!(", acknowledged by {it}")));
    vec![severity, state(alert), since, fingerprint, text]
}

fn rows(list: &Value, fields: &[&str]) -> Vec<Vec<String>> {
    let cell = |value: &Value| match value {
        Value::String(text) => text.clone(),
        Value::Null => String::new(),
        other => other.to_string(),
    };
    let row = |item: &Value| fields.iter().map(|field| cell(&item[field])).collect();
    list.as_array().into_iter().flatten().map(row).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_alerts_that_read_alike_show_labels() {
        let alerts = [("a", "q1"), ("a", "q2"), ("b", "q3")].map(|(instance, queue)| json!({"name": "Long", "labels": {"instance": instance, "queue": queue}}));
        let rows = distinct_rows(&alerts.each_ref());
        let texts: Vec<_> = rows.iter().map(|row| row[4].as_str()).collect();
        assert_eq!(texts, ["Long a queue=q1", "Long a queue=q2", "Long b"]);
    }

    #[test]
    fn a_missing_region_is_a_problem() {
        assert_eq!(list_exit(&json!({"missing_regions": []})), Exit::Done);
        assert_eq!(list_exit(&json!({"missing_regions": [{"name": "eu"}]})), Exit::Problems);
    }
}
