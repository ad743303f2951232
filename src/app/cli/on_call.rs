//! `watchkeep on-call`: who is on call, and who is next.

use super::{
    Common,
    client::{self, Client},
    exit::{Exit, Outcome},
    output::{self, Format},
};
use clap::Args;
use serde_json::Value;

/// Flags of `on-call`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep on-call
  watchkeep on-call --at 2026-12-24T22:00:00+01:00")]
pub(super) struct OnCallArgs {
    /// At this time, RFC 3339 [default: now]
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
}

pub(super) fn on_call(common: &Common, args: &OnCallArgs) -> Outcome {
    let client = Client::new(common)?;
    let at = args.at.as_deref().map(|at| ("at", at));
    let query: Vec<(&str, &str)> = at.into_iter().collect();
    let response = client::run(client.get("/api/v1/on-call", &query))?;
    if common.output == Format::Json {
        output::json(&response)?;
        return Ok(Exit::Done);
    }
    let rows: Vec<Vec<String>> =
        response["items"].as_array().into_iter().flatten().map(row).collect();
    if rows.is_empty() {
        output::note("there is no rotation");
        return Ok(Exit::Done);
    }
    output::line(&output::table(&["rotation", "on call", "until", "next"], &rows))?;
    let rotations = response["items"].as_array().into_iter().flatten();
    for warning in rotations.flat_map(|it| [unused_warning(it), gap_warning(it)]).flatten() {
        output::note(&warning);
    }
    Ok(Exit::Done)
}

fn unused_warning(rotation: &Value) -> Option<String> {
    let name = rotation["name"].as_str().filter(|_| rotation["unused"] == true)?;
    Some(format!(
        "warning: no alerts go to {name} yet: choose it in the portal under \"Who gets this?\", or in a policy"
    ))
}

fn gap_warning(rotation: &Value) -> Option<String> {
    let (name, gap) = (rotation["name"].as_str()?, &rotation["gaps"][0]);
    let (from, until) = (gap["from"].as_str()?, gap["until"].as_str()?);
    Some(format!("warning: nobody is available in {name} from {from} until {until}"))
}

fn row(rotation: &Value) -> Vec<String> {
    let who = |shift: &Value| match shift["title"].as_str() {
        Some("") => "nobody".to_owned(),
        title => title.unwrap_or_default().to_owned(),
    };
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let (now, next) = (&rotation["now"], &rotation["next"]);
    let warning = if rotation["unreachable"] == true { " (cannot be notified)" } else { "" };
    let on_call = format!("{}{warning}", who(now));
    vec![text(&rotation["name"]), on_call, text(&now["until"]), who(next)]
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_row_shows_the_current_and_the_next_shift() {
        let now = json!({"contact": "ann", "title": "Ann Li", "until": "2026-01-12T08:00:00.000Z"});
        let next = json!({"contact": "bo", "title": "bo", "until": null});
        let rotation = json!({"name": "night", "now": now, "next": next, "unreachable": true});
        let cells = ["night", "Ann Li (cannot be notified)", "2026-01-12T08:00:00.000Z", "bo"];
        assert_eq!(row(&rotation), cells);
        let alone = json!({"name": "day", "now": {"title": "cho", "until": null}, "next": null});
        assert_eq!(row(&alone), ["day", "cho", "", ""]);
        assert_eq!((gap_warning(&alone), unused_warning(&alone)), (None, None));
        let unused = unused_warning(&json!({"name": "day", "unused": true}));
        assert!(unused.unwrap().contains("no alerts go to day"));
        let gap =
            json!({"name": "day", "now": {"title": ""}, "gaps": [{"from": "A", "until": "B"}]});
        assert_eq!(row(&gap)[1], "nobody");
        assert_eq!(
            gap_warning(&gap).unwrap(),
            "warning: nobody is available in day from A until B"
        );
    }
}
