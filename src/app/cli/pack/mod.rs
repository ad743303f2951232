//! `watchkeep pack`: packs as files.

mod check;
mod new;

pub(crate) use check::sources;

use super::{
    Common, api, apply,
    client::{Client, encode_segment},
    exit::{Exit, Outcome},
    manual,
    output::{self, Format},
    table::cells,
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
            let kind = definition.kind;
            let name = &definition.name;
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
    let plan = client.call(Method::POST, path, &fill)?;
    if apply::print(common, &plan, dry_run)? == Exit::Problems {
        return Ok(Exit::Problems);
    }
    output::note(if dry_run { "nothing was changed: this was a dry run" } else { done });
    Ok(Exit::Done)
}

fn list(common: &Common) -> Outcome {
    let client = Client::new(common)?;
    let get =
        |request: RequestBuilder| request.header("accept-language", manual::locale().as_str());
    let json = client.call(Method::GET, "/api/v1/packs", &get)?;
    if common.output == Format::Json {
        output::json(&json)?;
        return Ok(Exit::Done);
    }
    let packs: Vec<api::PackLine> = api::read(&json)?;
    let headings = ["name", "version", "update", "services", "title"];
    output::line(&output::table_of(&headings, &packs, &|pack| {
        let version = pack.version.as_deref().unwrap_or("built in");
        cells![pack.name, version, pack.update, pack.services.len(), pack.title]
    }))?;
    Ok(Exit::Done)
}
