//! `watchkeep keys`: the cluster's CA and data key.

use super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome},
    output::{self, Format},
};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::json;
use std::time::Duration;

const PATH: &str = "/api/v1/keys";
const EVERY: Duration = Duration::from_secs(1);

/// Flags of `keys`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep keys
      the hash of the CA, and how far a replacement is
  watchkeep keys replace")]
pub(super) struct KeysArgs {
    #[command(subcommand)]
    command: Option<KeysCommand>,
}

#[derive(Debug, Subcommand)]
enum KeysCommand {
    /// Replace the CA and the data key while the cluster runs
    #[command(after_help = "Example:\n  watchkeep keys replace")]
    Replace {
        /// Return once it has begun
        #[arg(long)]
        no_wait: bool,
    },
}

pub(super) fn run(common: &Common, args: &KeysArgs) -> Outcome {
    let client = Client::new(common)?;
    let is_table = matches!(common.output, Format::Table);
    let json = client::run(async {
        let Some(KeysCommand::Replace { no_wait }) = args.command else {
            return client.get(PATH, &[]).await;
        };
        let mut json = client.change(Method::POST, PATH, &json!({})).await?;
        let mut shown = String::new();
        loop {
            let keys: api::KeysStatus = api::read(&json)?;
            if no_wait || keys.stage == api::KeysStage::Done {
                return Ok(json);
            }
            let line = progress(&keys);
            if is_table && line != shown {
                output::line(&line)?;
                shown = line;
            }
            tokio::time::sleep(EVERY).await;
            json = client.get(PATH, &[]).await?;
        }
    })?;
    if !is_table {
        output::json(&json)?;
        return Ok(Exit::Done);
    }
    let keys: api::KeysStatus = api::read(&json)?;
    output::line(&format!("{}\nCA hash {}", progress(&keys), keys.ca_hash))?;
    if args.command.is_some() && keys.stage == api::KeysStage::Done {
        output::line(
            "the key file of each node has a new line: copy it again, and make a new backup",
        )?;
    }
    Ok(Exit::Done)
}

fn progress(keys: &api::KeysStatus) -> String {
    use api::KeysStage::{Done, Retire, Switch, Trust};
    let stage = match (keys.stage.known(), &keys.since) {
        (Some(Done), None) => "the CA and the data key are those of the formation".to_owned(),
        (Some(Done), Some(since)) => format!("the CA and the data key were replaced at {since}"),
        (Some(Trust), _) => "1/3 nodes, programs and hosts learn the new keys".to_owned(),
        (Some(Switch), _) => {
            "2/3 certificates are issued again, and secrets sealed again".to_owned()
        }
        (Some(Retire), _) => "3/3 the old keys are retired".to_owned(),
        _ => "the leader makes the new keys".to_owned(),
    };
    match keys.waiting_for.as_slice() {
        [] => stage,
        awaited => format!("{stage}: waiting for {}", awaited.join(", ")),
    }
}
