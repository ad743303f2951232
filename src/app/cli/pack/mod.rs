//! `watchkeep pack`: packs as files.

mod check;
mod new;

pub(crate) use check::sources;

use super::{
    Common, apply,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome},
    manual,
    output::{self, Format},
};
use clap::{Args, Subcommand};
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(disable_help_subcommand = true)]
#[command(after_help = "`watchkeep manual packs` describes the files.")]
pub(super) struct PackArgs {
    #[command(subcommand)]
    command: PackCommand,
}

#[derive(Debug, Subcommand)]
enum PackCommand {
    /// List the packs of the cluster, with their versions
    #[command(after_help = "Example:
  watchkeep pack list")]
    List,
    /// Write a folder with a small pack to start from
    #[command(after_help = "Example:
  watchkeep pack new shop --exporter")]
    New(new::NewArgs),
    /// Check packs and run their tests, without a cluster
    #[command(after_help = "Example:
  watchkeep pack check shop")]
    Check(check::CheckArgs),
    /// Put the pack of a file into the cluster, or replace it
    #[command(after_help = "Example:
  watchkeep pack install shop/shop.yaml")]
    Install {
        /// The pack
        file: PathBuf,
        /// Show what would change
        #[arg(long)]
        dry_run: bool,
    },
    /// Take the newer version of a pack that a bundle has brought
    #[command(after_help = "Example:
  watchkeep pack update shop --dry-run")]
    Update {
        /// Name of the pack
        name: String,
        /// Show what would change
        #[arg(long)]
        dry_run: bool,
    },
}

pub(super) fn run(common: &Common, args: &PackArgs) -> Outcome {
    match &args.command {
        PackCommand::List => list(common),
        PackCommand::New(args) => new::run(args),
        PackCommand::Check(args) => check::run(common, args),
        PackCommand::Install { file, dry_run } => {
            let definition = check::valid_definition(file)?;
            let (kind, name) = (definition.kind, &definition.name);
            let body = json!([{"kind": kind, "name": name, "spec": definition.spec}]);
            let done = format!("the pack is installed: `watchkeep monitor {name}` uses it");
            change(common, "/api/v1/apply", Some(&body), *dry_run, &done)
        }
        PackCommand::Update { name, dry_run } => {
            let path = format!("/api/v1/packs/{}/update", encode_segment(name));
            change(common, &path, None, *dry_run, &format!("{name} is updated"))
        }
    }
}

fn change(common: &Common, path: &str, body: Option<&Value>, dry_run: bool, done: &str) -> Outcome {
    let client = Client::new(common)?;
    let fill = |request: RequestBuilder| {
        let request = request.query(&[("dry_run", dry_run)]);
        body.into_iter().fold(request, |request, body| request.json(body))
    };
    let plan: Value =
        client::run(async { Ok(client.send(Method::POST, path, fill).await?.json().await?) })?;
    apply::print(common, &plan, dry_run)?;
    if plan["errors"].as_array().is_some_and(|errors| !errors.is_empty()) {
        return Ok(Exit::Problems);
    }
    output::note(if dry_run { "nothing was changed: this was a dry run" } else { done });
    Ok(Exit::Done)
}

fn list(common: &Common) -> Outcome {
    let client = Client::new(common)?;
    let get =
        |request: RequestBuilder| request.header("accept-language", manual::locale().as_str());
    let packs: Vec<Value> = client::run(async {
        Ok(client.send(Method::GET, "/api/v1/packs", get).await?.json().await?)
    })?;
    if common.output == Format::Json {
        output::json(&json!(packs))?;
        return Ok(Exit::Done);
    }
    let row = |pack: &Value| {
        let text = |field: &str, missing: &str| pack[field].as_str().unwrap_or(missing).to_owned();
        let services = pack["services"].as_array().map_or(0, Vec::len).to_string();
        vec![
            text("name", ""),
            text("version", "built in"),
            text("update", ""),
            services,
            text("title", ""),
        ]
    };
    let rows: Vec<Vec<String>> = packs.iter().map(row).collect();
    output::line(&output::table(&["name", "version", "update", "services", "title"], &rows))?;
    Ok(Exit::Done)
}
