//! `watchkeep topology`: shows the cluster's topology, from one machine to many, and changes it.

use super::{
    Common,
    apply::{apply_one, print},
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use clap::{Args, Subcommand};
use serde_json::Value;

/// Flags of `topology`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep topology
      the present topology, and what the others bring, cost and need
  watchkeep topology go sharded --dry-run
      the settings that would change")]
pub(super) struct TopologyArgs {
    #[command(subcommand)]
    command: Option<TopologyCommand>,
}

#[derive(Debug, Subcommand)]
enum TopologyCommand {
    /// Change the number of shards for another topology
    #[command(after_help = "Examples:
  watchkeep topology go sharded
  watchkeep topology go ha")]
    Go {
        /// ha or sharded
        topology: String,
        /// Only show what would change
        #[arg(long)]
        dry_run: bool,
    },
}

pub(super) fn run(common: &Common, args: &TopologyArgs) -> Outcome {
    let client = Client::new(common)?;
    let state = client::run(client.get("/api/v1/topology", &[]))?;
    if let Some(TopologyCommand::Go { topology, dry_run }) = &args.command {
        return go(&client, common, &state, topology, *dry_run);
    }
    match common.output {
        Format::Json => output::json(&state)?,
        Format::Table => {
            output::line(&stages_text(&state))?;
            let shards = client::run(client.get("/api/v1/shards", &[]))?;
            overlap(&shards).iter().try_for_each(|line| output::line(line))?;
        }
    }
    Ok(Exit::Done)
}

fn overlap(shards: &Value) -> Option<String> {
    let (before, wanted) = (shards["before"].as_u64()?, &shards["wanted"]);
    Some(format!(
        "\nThe number of shards is changing from {before} to {wanted}. Targets that move are scraped by both."
    ))
}

fn go(client: &Client, common: &Common, state: &Value, wanted: &str, dry_run: bool) -> Outcome {
    let response =
        apply_one(client, change(state, wanted)?, &format!("topology {wanted}"), dry_run)?;
    print(common, &response, dry_run)?;
    let is_bad = response["errors"].as_array().is_some_and(|errors| !errors.is_empty());
    Ok(if is_bad { Exit::Problems } else { Exit::Done })
}

/// The settings object that changes the cluster to the wanted topology.
fn change<'a>(state: &'a Value, wanted: &str) -> Result<&'a Value, Stop> {
    let mut stages = state["stages"].as_array().into_iter().flatten();
    let Some(stage) = stages.find(|stage| stage["topology"] == wanted) else {
        return Err(Stop::Usage(format!(
            "there is no topology `{wanted}`; see `watchkeep topology`"
        )));
    };
    if stage["change"].is_object() {
        return Ok(&stage["change"]);
    }
    let needs = needs(stage);
    if state["here"] == wanted || needs.is_empty() {
        let message = format!("nothing to change: the cluster already has what `{wanted}` needs");
        return Err(Stop::Failed(anyhow::anyhow!(message)));
    }
    Err(Stop::Usage(format!("no setting leads to `{wanted}`: it needs {needs}")))
}

fn needs(stage: &Value) -> String {
    let word = |needs: &Value| match needs.as_str() {
        Some("receiver") => "a receiver with a channel",
        Some("nodes") => "three nodes",
        Some("thanos") => "a bundle with Thanos",
        Some("region") => "another cluster",
        Some("place") => "a place for series (`storage` in the settings)",
        Some("fewer_nodes") => "one node alone",
        _ => "something that this version does not know",
    };
    stage["needs"].as_array().into_iter().flatten().map(word).collect::<Vec<_>>().join(", ")
}

fn stages_text(state: &Value) -> String {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let mut lines = Vec::new();
    for stage in state["stages"].as_array().into_iter().flatten() {
        let is_here = stage["topology"] == state["here"];
        let mark = if is_here { "*" } else { " " };
        lines.push(format!("{mark} {}", text(&stage["topology"])));
        lines.push(format!("    brings  {}", text(&stage["brings"])));
        lines.push(format!("    costs   {}", text(&stage["costs"])));
        let needs = needs(stage);
        if !is_here && !needs.is_empty() {
            lines.push(format!("    needs   {needs}"));
        }
        if stage["change"].is_object() {
            lines.push(format!("    go      watchkeep topology go {}", text(&stage["topology"])));
        }
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_change_of_shards_is_shown_while_it_lasts() {
        let line = |before| overlap(&json!({"before": before, "wanted": 3}));
        assert!(line(Some(1)).unwrap().contains("from 1 to 3") && line(None).is_none());
    }

    #[test]
    fn it_shows_the_current_stage_and_the_next_ones() {
        let stage = |name: &str, needs: Value, change: Value| json!({"topology": name, "brings": "b", "costs": "c", "needs": needs, "change": change});
        let state = json!({"here": "ha", "stages": [
            stage("ha", json!([]), Value::Null),
            stage("sharded", json!([]), json!({"kind": "settings"})),
            stage("distributed", json!(["thanos", "place"]), Value::Null),
        ]});
        let text = stages_text(&state);
        assert!(text.starts_with("* ha\n") && text.contains("\n  sharded\n"), "{text}");
        assert!(text.contains("needs   a bundle with Thanos, a place for series"), "{text}");
        assert_eq!(text.matches("watchkeep topology go").count(), 1, "{text}");
        assert!(change(&state, "sharded").is_ok());
        assert!(matches!(change(&state, "ha"), Err(Stop::Failed(_))));
        let Err(Stop::Usage(why)) = change(&state, "distributed") else { panic!() };
        assert!(why.contains("a place for series"), "{why}");
    }
}
