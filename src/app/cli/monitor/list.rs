//! `watchkeep monitor list`: everything that is watched, the worst first.

use crate::{
    Common,
    client::{self, Client},
    exit::{Exit, Outcome},
    output::{self, Format},
    table::is_wide,
};
use clap::Args;
use serde_json::Value;
use std::collections::BTreeSet;

/// Flags of `monitor list`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep monitor list
  watchkeep monitor list --state down,degraded --project shop")]
pub(super) struct ListArgs {
    /// Words that must all occur in the name, the address or the labels
    words: Vec<String>,
    /// Only these states
    #[arg(long, value_delimiter = ',', value_parser = ["up", "degraded", "down", "maintenance", "paused", "unknown"])]
    state: Vec<String>,
    /// Only these types
    #[arg(long = "type", value_name = "TYPE", value_delimiter = ',')]
    #[arg(value_parser = ["machine", "website", "port", "database", "service", "device", "application", "job"])]
    types: Vec<String>,
    /// Only this project
    #[arg(long)]
    project: Option<String>,
}

pub(super) fn run(common: &Common, args: &ListArgs, client: &Client) -> Outcome {
    let (words, states, types) = (args.words.join(" "), args.state.join(","), args.types.join(","));
    let project = args.project.as_deref().unwrap_or_default();
    let mut query =
        vec![("q", &*words), ("state", &*states), ("type", &*types), ("project", project)];
    query.retain(|(_, value)| !value.is_empty());
    let list = client::run(client.all("/api/v1/monitors", &query))?;
    match common.output {
        Format::Json => output::json(&list)?,
        Format::Table if list["total"] != 0 => {
            output::line(&table(&list))?;
            offers(&list).iter().for_each(|line| output::note(line));
        }
        Format::Table if query.is_empty() => {
            output::note("nothing is monitored yet; `watchkeep monitor` shows what can be");
        }
        Format::Table => output::note("no monitor matches"),
    }
    Ok(Exit::Done)
}

fn table(list: &Value) -> String {
    let row = |monitor: &Value| {
        let text = |field: &str| monitor[field].as_str().unwrap_or_default().to_owned();
        let receivers = monitor["notifies"].as_array().into_iter().flatten();
        let receivers: Vec<&str> = receivers.filter_map(|it| it["title"].as_str()).collect();
        let notifies = match monitor["down_alerts"].as_array() {
            Some(alerts) if alerts.is_empty() => "No alert is set up".to_owned(),
            _ if receivers.is_empty() => "nobody".to_owned(),
            _ => receivers.join(", "),
        };
        let availability = monitor["availability"].as_f64().map(percent).unwrap_or_default();
        let name = monitor["title"].as_str().map_or_else(|| text("name"), str::to_owned);
        let mut row = vec![
            text("state"),
            name,
            text("type"),
            text("project"),
            availability,
            notifies,
            reason(monitor),
        ];
        row.extend(is_wide().then(|| ["address", "id"].map(text)).into_iter().flatten());
        row
    };
    let rows: Vec<_> = list["items"].as_array().into_iter().flatten().map(row).collect();
    let mut headings = vec!["state", "name", "type", "project", "last day", "notifies", "reason"];
    headings.extend(is_wide().then_some(["address", "id"]).into_iter().flatten());
    output::table(&headings, &rows)
}

fn reason(monitor: &Value) -> String {
    let reason = monitor["reason"].as_str().unwrap_or_default();
    let kinds = monitor["held_back"].as_array().into_iter().flatten();
    let alerts = || monitor["alerts"].as_array().into_iter().flatten();
    let n_suppressed =
        alerts().filter(|it| it["state"] == "silenced" || it["state"] == "inhibited").count();
    let n_alerts = alerts().count();
    match kinds.filter_map(Value::as_str).collect::<Vec<_>>().join(", ") {
        kinds if kinds.is_empty() => reason.to_owned(),
        kinds if (1..n_alerts).contains(&n_suppressed) => {
            format!("{reason} ({n_suppressed} of {n_alerts} alerts suppressed by: {kinds})")
        }
        kinds => format!("{reason} (suppressed by: {kinds})"),
    }
}

/// The commands that set up the missing alerts.
fn offers(list: &Value) -> Vec<String> {
    let monitors = list["items"].as_array().into_iter().flatten();
    let packs: BTreeSet<&str> = monitors.filter_map(|it| it["offered_pack"].as_str()).collect();
    let line = |pack| format!("`watchkeep monitor {pack} --add-alerts` sets up missing alerts");
    packs.into_iter().map(line).collect()
}

/// Rounded down, so that an outage never reads as 100 %.
fn percent(share: f64) -> String {
    format!("{} %", share.mul_add(10_000.0, 1e-6).floor() / 100.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_outage_is_not_rounded_away() {
        assert_eq!([1.0, 0.999_99, 0.75, 0.0].map(percent), ["100 %", "99.99 %", "75 %", "0 %"]);
    }

    #[test]
    fn one_silenced_alert_does_not_make_the_others_look_silenced() {
        let with = |state: &str| {
            let alerts = serde_json::json!([{"state": state}, {"state": "silenced"}]);
            reason(
                &serde_json::json!({"reason": "slow", "held_back": ["silence"], "alerts": alerts}),
            )
        };
        assert_eq!(with("firing"), "slow (1 of 2 alerts suppressed by: silence)");
        assert_eq!(with("silenced"), "slow (suppressed by: silence)");
    }
}
