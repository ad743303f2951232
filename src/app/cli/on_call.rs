//! `watchkeep on-call`: who is on call, and who is next.

use super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome},
    output::{self, Format, text_or},
    table::cells,
};
use clap::Args;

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
    let rotations = api::read::<api::OnCallList>(&response)?.items;
    if rotations.is_empty() {
        output::note("there is no rotation");
        return Ok(Exit::Done);
    }
    output::line(&output::table_of(&["rotation", "on call", "until", "next"], &rotations, &row))?;
    for warning in rotations.iter().flat_map(|it| [unused_warning(it), gap_warning(it)]).flatten() {
        output::note(&warning);
    }
    Ok(Exit::Done)
}

fn unused_warning(rotation: &api::OnCallRotation) -> Option<String> {
    let name = rotation.unused.then_some(&rotation.name)?;
    Some(format!(
        "warning: no alerts go to {name} yet: choose it in the portal under \"Who gets this?\", or in a policy"
    ))
}

fn gap_warning(rotation: &api::OnCallRotation) -> Option<String> {
    let name = &rotation.name;
    let api::TimeWindow { from, until } = rotation.gaps.first()?;
    Some(format!("warning: nobody is available in {name} from {from} until {until}"))
}

fn row(rotation: &api::OnCallRotation) -> Vec<String> {
    let warning = if rotation.unreachable { " (cannot be notified)" } else { "" };
    let on_call = format!("{}{warning}", text_or(&rotation.now.title, "nobody"));
    let next = rotation.next.as_ref().map(|it| text_or(&it.title, "nobody"));
    cells![rotation.name, on_call, rotation.now.until, next]
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_row_shows_the_current_and_the_next_shift() {
        let now = json!({"contact": "ann", "title": "Ann Li", "until": "2026-01-12T08:00:00.000Z"});
        let next = json!({"contact": "bo", "title": "bo", "until": null});
        let rotation =
            api::sample(json!({"name": "night", "now": now, "next": next, "unreachable": true}));
        let cells = ["night", "Ann Li (cannot be notified)", "2026-01-12T08:00:00.000Z", "bo"];
        assert_eq!(row(&rotation), cells);
        let alone = api::sample(
            json!({"name": "day", "now": {"title": "cho", "until": null}, "next": null}),
        );
        assert_eq!(row(&alone), ["day", "cho", "", ""]);
        assert_eq!((gap_warning(&alone), unused_warning(&alone)), (None, None));
        let unused = unused_warning(&api::sample(json!({"name": "day", "unused": true})));
        assert!(unused.unwrap().contains("no alerts go to day"));
        let gap = api::sample(
            json!({"name": "day", "now": {"title": ""}, "gaps": [{"from": "A", "until": "B"}]}),
        );
        assert_eq!(row(&gap)[1], "nobody");
        assert_eq!(
            gap_warning(&gap).unwrap(),
            "warning: nobody is available in day from A until B"
        );
    }
}
