//! `watchkeep topology`: shows the cluster's topology, from one machine to many, and changes it.

use super::{
    Common, api,
    apply::{apply_one, print},
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use clap::{Args, Subcommand};
use serde_json::json;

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
    let json = client::run(client.get("/api/v1/topology", &[]))?;
    let state: api::TopologyState = api::read(&json)?;
    if let Some(TopologyCommand::Go { topology, dry_run }) = &args.command {
        return go(&client, common, &state, topology, *dry_run);
    }
    match common.output {
        Format::Json => output::json(&json)?,
        Format::Table => {
            output::line(&stages_text(&state))?;
            let shards = client::run(client.get("/api/v1/shards", &[]))?;
            overlap(&api::read(&shards)?).iter().try_for_each(|line| output::line(line))?;
        }
    }
    Ok(Exit::Done)
}

fn overlap(shards: &api::Shards) -> Option<String> {
    let before = shards.before?;
    let wanted = shards.wanted;
    Some(format!(
        "\nThe number of shards is changing from {before} to {wanted}. Targets that move are scraped by both."
    ))
}

fn go(
    client: &Client,
    common: &Common,
    state: &api::TopologyState,
    wanted: &str,
    dry_run: bool,
) -> Outcome {
    let settings = json!(change(state, wanted)?);
    print(common, &apply_one(client, &settings, &format!("topology {wanted}"), dry_run)?, dry_run)
}

/// The settings object that changes the cluster to the wanted topology.
fn change<'a>(
    state: &'a api::TopologyState,
    wanted: &str,
) -> Result<&'a api::TopologyChange, Stop> {
    let Some(stage) = state.stages.iter().find(|stage| stage.topology.to_string() == wanted) else {
        return Err(Stop::Usage(format!(
            "there is no topology `{wanted}`; see `watchkeep topology`"
        )));
    };
    if let Some(change) = &stage.change {
        return Ok(change);
    }
    let needs = needs(stage);
    if state.here == stage.topology || needs.is_empty() {
        let message = format!("nothing to change: the cluster already has what `{wanted}` needs");
        return Err(Stop::Failed(anyhow::anyhow!(message)));
    }
    Err(Stop::Usage(format!("no setting leads to `{wanted}`: it needs {needs}")))
}

fn needs(stage: &api::TopologyStage) -> String {
    const WORDS: [(api::Needs, &str); 6] = [
        (api::Needs::Receiver, "a receiver with a channel"),
        (api::Needs::Nodes, "three nodes"),
        (api::Needs::Thanos, "a bundle with Thanos"),
        (api::Needs::Region, "another cluster"),
        (api::Needs::Place, "a place for series (`storage` in the settings)"),
        (api::Needs::FewerNodes, "one node alone"),
    ];
    let words = stage.needs.iter().map(|need| {
        let known = WORDS.iter().find(|(known, _)| need == known);
        known.map_or("something that this version does not know", |(_, words)| words)
    });
    words.collect::<Vec<_>>().join(", ")
}

fn stages_text(state: &api::TopologyState) -> String {
    let mut lines = Vec::new();
    for stage in &state.stages {
        let is_here = stage.topology == state.here;
        let mark = if is_here { "*" } else { " " };
        lines.push(format!("{mark} {}", stage.topology));
        lines.push(format!("    brings  {}", stage.brings));
        lines.push(format!("    costs   {}", stage.costs));
        let needs = needs(stage);
        if !is_here && !needs.is_empty() {
            lines.push(format!("    needs   {needs}"));
        }
        if stage.change.is_some() {
            lines.push(format!("    go      watchkeep topology go {}", stage.topology));
        }
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::Value;

    #[test]
    fn a_change_of_shards_is_shown_while_it_lasts() {
        let line = |before| overlap(&api::sample(json!({"before": before, "wanted": 3})));
        assert!(line(Some(1)).unwrap().contains("from 1 to 3") && line(None).is_none());
    }

    #[test]
    fn it_shows_the_current_stage_and_the_next_ones() {
        let stage = |name: &str, needs: Value, change: Value| json!({"topology": name, "brings": "b", "costs": "c", "needs": needs, "change": change});
        let state = api::sample(json!({"here": "ha", "stages": [
            stage("ha", json!([]), Value::Null),
            stage("sharded", json!([]), json!({"kind": "settings"})),
            stage("distributed", json!(["thanos", "place"]), Value::Null),
        ]}));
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
