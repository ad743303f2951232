//! `watchkeep alert` and `watchkeep receipts`.

mod handling;
mod receipts;
mod silence;
mod who;
mod why;

pub(super) use receipts::{ReceiptsArgs, receipts};

use super::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome},
    output::{self, Format, text_or},
    table::{self, cells},
};
use clap::{Args, Subcommand};
use std::collections::{BTreeSet, HashMap};
use watchkeep_model::label::Labels;
use watchkeep_region::union;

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
    let json = client::run(client.all("/api/v1/alerts", &query))?;
    let alerts: api::Alerts = api::read(&json)?;
    if common.output == Format::Json {
        output::json(&json)?;
        return Ok(list_exit(&alerts));
    }
    let items = &alerts.page.items;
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
        output::line(&output::table_of(&headings, items, &wide_row))?;
    } else if items.is_empty() {
        if list_exit(&alerts) == Exit::Done {
            output::note(if query.is_empty() { "no alert is firing" } else { "no alert matches" });
        }
    } else {
        let headings = ["severity", "state", "since", "fingerprint", "alert"];
        output::line(&output::table(&headings, &distinct_rows(items)))?;
    }
    for region in &alerts.missing_regions {
        let text = region
            .known()
            .map_or_else(|| format!("a region is missing: {region}"), |it| it.to_string());
        output::note(&format!("warning: {text}"));
    }
    for id in &alerts.missing {
        let status = client::run(client.status())?;
        let name = crate::status::node_name(&status, id).unwrap_or(id);
        output::note(&format!("warning: the alertmanager of {name} does not respond"));
    }
    Ok(list_exit(&alerts))
}

/// A script must not take a lost region for a quiet one.
fn list_exit(alerts: &api::Alerts) -> Exit {
    if alerts.missing_regions.is_empty() { Exit::Done } else { Exit::Problems }
}

fn first_line(text: &str) -> &str {
    text.lines().next().unwrap_or_default()
}

fn summary(alert: &api::Alert) -> &str {
    alert.annotations.get("summary").map_or("", |it| first_line(it))
}

fn state(alert: &api::Alert) -> String {
    let remark = match (alert.no_data, alert.ending) {
        (true, _) => " (no data)",
        (false, true) => " (confirming end)",
        (false, false) => "",
    };
    format!("{}{remark}", alert.state)
}

fn wide_row(alert: &api::Alert) -> Vec<String> {
    cells![
        first_line(&alert.severity),
        state(alert),
        first_line(&alert.name),
        first_line(&alert.project),
        alert.starts_at,
        alert.fingerprint,
        alert.acknowledged.as_ref().map(|it| first_line(&it.name)),
        alert.monitor.as_ref().map(|it| first_line(&it.name)),
        summary(alert)
    ]
}

fn description(alert: &api::Alert) -> String {
    let name = first_line(&alert.name);
    let title = alert.monitor.as_ref().map_or("", |it| &it.title);
    let instance = alert.labels.get("instance").map_or("", String::as_str);
    let subject = first_line(text_or(title, instance));
    match summary(alert) {
        "" => format!("{name} {subject}"),
        summary if alert.monitor.is_none() || summary.contains(subject) => {
            format!("{summary} ({name})")
        }
        summary => format!("{subject}: {summary} ({name})"),
    }
}

/// Alerts with the same description also show the labels in which they differ.
fn distinct_rows(alerts: &[api::Alert]) -> Vec<Vec<String>> {
    let mut alike: HashMap<String, (&Labels, BTreeSet<&String>)> = HashMap::new();
    for alert in alerts {
        let labels = &alert.labels;
        let (first, differing) =
            alike.entry(description(alert)).or_insert_with(|| (labels, BTreeSet::new()));
        let names = first.keys().chain(labels.keys());
        differing.extend(names.filter(|name| first.get(*name) != labels.get(*name)));
    }
    alerts.iter().map(|alert| row(alert, &alike[&description(alert)].1)).collect()
}

fn row(alert: &api::Alert, labels: &BTreeSet<&String>) -> Vec<String> {
    let since = alert.failing_since.as_ref().unwrap_or(&alert.starts_at);
    let shown = alert.labels.iter().filter(|(name, _)| labels.contains(name));
    let mut text = description(alert);
    text.extend(shown.map(|(name, value)| format!(" {name}={}", first_line(value))));
    text.extend(alert.acknowledged.as_ref().map(|it| format!(", acknowledged by {}", it.name)));
    cells![first_line(&alert.severity), state(alert), since, alert.fingerprint, text]
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_alerts_that_read_alike_show_labels() {
        let alerts = [("a", "q1"), ("a", "q2"), ("b", "q3")].map(|(instance, queue)| json!({"name": "Long", "labels": {"instance": instance, "queue": queue}}));
        let rows = distinct_rows(&alerts.map(api::sample));
        let texts: Vec<_> = rows.iter().map(|row| row[4].as_str()).collect();
        assert_eq!(texts, ["Long a queue=q1", "Long a queue=q2", "Long b"]);
    }

    #[test]
    fn a_missing_region_is_a_problem() {
        let without =
            |regions| api::sample(json!({"outside": 0, "missing": [], "missing_regions": regions}));
        assert_eq!(list_exit(&without(json!([]))), Exit::Done);
        assert_eq!(list_exit(&without(json!([{"name": "eu"}]))), Exit::Problems);
    }
}
