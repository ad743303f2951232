//! `watchkeep source`: the external systems from which targets are discovered.

use super::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome},
    output::{self, Format},
    table::{Cell as _, cells},
};
use clap::{Args, Subcommand};
use reqwest::Method;

const HEADINGS: [&str; 6] = ["source", "state", "targets", "last check", "last change", "problem"];

/// Flags of `source`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep source list
  watchkeep source pull cmdb
  watchkeep source pull cmdb --let-pass
      its new list leaves out many targets, and they are really gone

Sources are declared in the portal or with `watchkeep apply`; see
`watchkeep manual discovery`.")]
pub(super) struct SourceArgs {
    #[command(subcommand)]
    command: SourceCommand,
}

#[derive(Debug, Subcommand)]
enum SourceCommand {
    /// List sources, and how the last check of each went
    #[command(after_help = "Example:
  watchkeep source list

Exit code 3 when one fails or is held back.")]
    List,
    /// Check one now
    #[command(after_help = "Example:
  watchkeep source pull cmdb")]
    Pull(PullArgs),
}

#[derive(Debug, Args)]
struct PullArgs {
    /// Name of the source
    name: String,
    /// Accept its list, however many targets it removes
    #[arg(long)]
    let_pass: bool,
}

pub(super) fn run(common: &Common, args: &SourceArgs) -> Outcome {
    let client = Client::new(common)?;
    match &args.command {
        SourceCommand::List => {
            let json = client::run(client.get("/api/v1/observed/sources", &[]))?;
            let sources: Vec<api::ObservedSource> = api::read(&json)?;
            if common.output == Format::Json {
                output::json(&json)?;
                return Ok(exit_code(&sources));
            }
            if sources.is_empty() {
                output::note("there is no source yet; see `watchkeep manual discovery`");
                return Ok(Exit::Done);
            }
            output::line(&output::table_of(&HEADINGS, &sources, &row))?;
            return Ok(exit_code(&sources));
        }
        SourceCommand::Pull(PullArgs { name, let_pass }) => {
            let path = format!("/api/v1/sources/{}/pull", encode_segment(name));
            let query = [("let_pass", *let_pass)];
            client::run(client.send(Method::POST, &path, |request| request.query(&query)))?;
            output::note(&format!(
                "{name} is being checked; `watchkeep source list` shows how it went"
            ));
        }
    }
    Ok(Exit::Done)
}

/// Success if every source is current, or has not been checked yet.
fn exit_code(sources: &[api::ObservedSource]) -> Exit {
    use api::SourceState::{Current, Unknown};
    let are_healthy = sources.iter().all(|it| it.state == Current || it.state == Unknown);
    if are_healthy { Exit::Done } else { Exit::Problems }
}

fn row(source: &api::ObservedSource) -> Vec<String> {
    let api::ObservedSource { added, changed, removed, .. } = source;
    let change =
        source.changed_at.as_ref().map(|at| format!("{at}: +{added} ~{changed} -{removed}"));
    let problem = match source.would_remove {
        Some(gone) => format!("{gone} targets would be removed"),
        None => source.errors.first().cell(),
    };
    cells![source.name, source.state, source.found, source.at, change, problem]
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_row_shows_the_last_change_and_the_problem() {
        let source = api::sample(
            json!({"name": "cmdb", "state": "held", "found": 2, "at": "A", "changed_at": "B",
            "added": 1, "changed": 0, "removed": 3, "would_remove": 8, "errors": []}),
        );
        let cells = ["cmdb", "held", "2", "A", "B: +1 ~0 -3", "8 targets would be removed"];
        assert_eq!(row(&source), cells);
        let failed = api::sample(json!({"name": "c", "state": "failed", "errors": ["no route"]}));
        assert_eq!(row(&failed)[5], "no route");
        assert_eq!(exit_code(&[source, failed]), Exit::Problems);
        let in_state = |state: &str| api::sample(json!({"state": state}));
        assert_eq!(exit_code(&["current", "unknown"].map(in_state)), Exit::Done);
        assert_eq!(exit_code(&[in_state("of-a-newer-node")]), Exit::Problems);
        assert_eq!(row(&in_state("of-a-newer-node"))[1], "of-a-newer-node");
    }
}
