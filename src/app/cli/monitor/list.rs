//! `watchkeep monitor list`: everything that is watched, the worst first.

use crate::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome},
    output::{self, Format, text_or},
    table::{cells, is_wide},
};
use clap::Args;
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
    let words = args.words.join(" ");
    let states = args.state.join(",");
    let types = args.types.join(",");
    let project = args.project.as_deref().unwrap_or_default();
    let mut query =
        vec![("q", &*words), ("state", &*states), ("type", &*types), ("project", project)];
    query.retain(|(_, value)| !value.is_empty());
    let list = client::run(client.all("/api/v1/monitors", &query))?;
    let monitors: Vec<api::Monitor> = api::items(&list)?;
    match common.output {
        Format::Json => output::json(&list)?,
        Format::Table if !monitors.is_empty() => {
            output::line(&table(&monitors))?;
            offers(&monitors).iter().for_each(|line| output::note(line));
        }
        Format::Table if query.is_empty() => {
            output::note("nothing is monitored yet; `watchkeep monitor` shows what can be");
        }
        Format::Table => output::note("no monitor matches"),
    }
    Ok(Exit::Done)
}

fn row(monitor: &api::Monitor) -> Vec<String> {
    let receivers: Vec<&str> = monitor.notifies.iter().map(|it| it.title.as_str()).collect();
    let notifies = match &monitor.down_alerts {
        Some(alerts) if alerts.is_empty() => "No alert is set up".to_owned(),
        _ if receivers.is_empty() => "nobody".to_owned(),
        _ => receivers.join(", "),
    };
    let mut row = cells![
        monitor.state,
        text_or(&monitor.title, &monitor.name),
        monitor.kind,
        monitor.project,
        monitor.availability.map(percent),
        notifies,
        reason(monitor)
    ];
    if is_wide() {
        row.extend(cells![monitor.address, monitor.id]);
    }
    row
}

fn table(monitors: &[api::Monitor]) -> String {
    let mut headings = vec!["state", "name", "type", "project", "last day", "notifies", "reason"];
    headings.extend(is_wide().then_some(["address", "id"]).into_iter().flatten());
    output::table_of(&headings, monitors, &row)
}

fn reason(monitor: &api::Monitor) -> String {
    let reason = &monitor.reason;
    let n_suppressed = monitor
        .alerts
        .iter()
        .filter(|it| it.state == "silenced" || it.state == "inhibited")
        .count();
    let n_alerts = monitor.alerts.len();
    match monitor.held_back.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ") {
        kinds if kinds.is_empty() => reason.to_owned(),
        kinds if (1..n_alerts).contains(&n_suppressed) => {
            format!("{reason} ({n_suppressed} of {n_alerts} alerts suppressed by: {kinds})")
        }
        kinds => format!("{reason} (suppressed by: {kinds})"),
    }
}

/// The commands that set up the missing alerts.
fn offers(monitors: &[api::Monitor]) -> Vec<String> {
    let packs: BTreeSet<&str> =
        monitors.iter().filter_map(|it| it.offered_pack.as_deref()).collect();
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
    use serde_json::json;

    #[test]
    fn a_monitor_of_an_older_node_has_its_name_and_is_not_said_to_lack_alerts() {
        let older = row(&api::sample(json!({"name": "web", "notifies": [{"title": "Ops"}]})));
        assert_eq!([&older[1], &older[5]], ["web", "Ops"]);
        assert_eq!(row(&api::sample(json!({"down_alerts": []})))[5], "No alert is set up");
    }

    #[test]
    fn a_short_outage_is_not_rounded_away() {
        assert_eq!([1.0, 0.999_99, 0.75, 0.0].map(percent), ["100 %", "99.99 %", "75 %", "0 %"]);
    }

    #[test]
    fn one_silenced_alert_does_not_make_the_others_look_silenced() {
        let with = |state: &str| {
            let alerts = json!([{"state": state}, {"state": "silenced"}]);
            reason(&api::sample(
                json!({"reason": "slow", "held_back": ["silence"], "alerts": alerts}),
            ))
        };
        assert_eq!(with("firing"), "slow (1 of 2 alerts suppressed by: silence)");
        assert_eq!(with("silenced"), "slow (suppressed by: silence)");
    }
}
