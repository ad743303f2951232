//! `watchkeep keys`: the cluster's CA and data key.

use super::{
    Common,
    client::{self, Client},
    exit::{Exit, Outcome},
    output::{self, Format},
};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::{Value, json};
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
    let keys = client::run(async {
        let Some(KeysCommand::Replace { no_wait }) = args.command else {
            return client.get(PATH, &[]).await;
        };
        let (mut keys, mut shown) =
            (client.change(Method::POST, PATH, &json!({})).await?, String::new());
        while !no_wait && keys["stage"] != "done" {
            let line = progress(&keys);
            if is_table && line != shown {
                output::line(&line)?;
                shown = line;
            }
            tokio::time::sleep(EVERY).await;
            keys = client.get(PATH, &[]).await?;
        }
        Ok(keys)
    })?;
    if !is_table {
        output::json(&keys)?;
        return Ok(Exit::Done);
    }
    output::line(&format!(
        "{}\nCA hash {}",
        progress(&keys),
        keys["ca_hash"].as_str().unwrap_or_default()
    ))?;
    if args.command.is_some() && keys["stage"] == "done" {
        output::line(
            "the key file of each node has a new line: copy it again, and make a new backup",
        )?;
    }
    Ok(Exit::Done)
}

fn progress(keys: &Value) -> String {
    let stage = match (keys["stage"].as_str().unwrap_or_default(), keys["since"].as_str()) {
        ("done", None) => "the CA and the data key are those of the formation".to_owned(),
        ("done", Some(since)) => format!("the CA and the data key were replaced at {since}"),
        ("trust", _) => "1/3 nodes, programs and hosts learn the new keys".to_owned(),
        ("switch", _) => "2/3 certificates are issued again, and secrets sealed again".to_owned(),
        ("retire", _) => "3/3 the old keys are retired".to_owned(),
        _ => "the leader makes the new keys".to_owned(),
    };
    let awaited = keys["waiting_for"].as_array().into_iter().flatten().filter_map(Value::as_str);
    match awaited.collect::<Vec<_>>().as_slice() {
        [] => stage,
        awaited => format!("{stage}: waiting for {}", awaited.join(", ")),
    }
}
