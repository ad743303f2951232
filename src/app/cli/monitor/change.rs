//! `watchkeep monitor edit`: one monitor alone, also if it shares its object with others.

use super::pause::find;
use crate::{Common, apply, client::Client, exit::Outcome};
use clap::{ArgGroup, Args};
use reqwest::Method;
use serde_json::json;

/// Flags of `monitor edit`.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("change").required(true).multiple(true))]
#[command(override_usage = "watchkeep monitor edit <MONITOR> <OPTIONS>")]
#[command(after_help = "Examples:
  watchkeep monitor edit https://shop.example/cart --name Cart
  watchkeep monitor edit Cart --address https://shop.example/basket
  watchkeep monitor edit Cart --project billing")]
pub(super) struct ChangeArgs {
    /// Its name, address or id
    monitor: String,
    /// Its new name
    #[arg(long, group = "change")]
    name: Option<String>,
    /// Its new address
    #[arg(long, group = "change")]
    address: Option<String>,
    /// Move it to this project (not with other changes)
    #[arg(long, group = "change", conflicts_with_all = ["name", "address", "separate"])]
    project: Option<String>,
    /// Take it out of its list, so that it can have options of its own (not with other changes)
    #[arg(long, group = "change", conflicts_with_all = ["name", "address"])]
    separate: bool,
    /// Show what would change
    #[arg(long)]
    dry_run: bool,
}

pub(super) fn run(common: &Common, args: &ChangeArgs, client: &Client) -> Outcome {
    let mut body = match &args.project {
        Some(project) => json!({"action": "move", "project": project}),
        None if args.separate => json!({"action": "separate"}),
        None => json!({"action": "edit", "title": args.name, "address": args.address}),
    };
    body["monitors"] = json!([find(client, &args.monitor, None)?]);
    let fill =
        |request: reqwest::RequestBuilder| request.query(&[("dry_run", args.dry_run)]).json(&body);
    apply::print(
        common,
        &client.call(Method::POST, "/api/v1/monitor-changes", &fill)?,
        args.dry_run,
    )
}
