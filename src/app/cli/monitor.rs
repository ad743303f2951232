//! `watchkeep monitor`: its flags, and which action they ask for.

mod central;
mod change;
mod edit;
mod endpoint;
mod form;
mod found;
mod list;
mod packs;
mod passwords;
mod pause;
mod service;
#[cfg(test)]
mod tests;

use super::{
    Common, api,
    client::{Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use clap::{Args, Subcommand};
use packs::{PACKS, find, service_id};
use service::{add_alerts, add_service, remove_service, windows_line};

pub(super) const MISSING_ALERTS: &str = "/api/v1/missing-alerts";

/// Flags of `monitor`.
#[derive(Debug, Default, Args)]
#[command(disable_help_subcommand = true)]
#[command(after_help = "Examples:
  watchkeep monitor list
      everything that is watched, with its state
  watchkeep monitor
      what can be monitored, and what is
  watchkeep monitor mysqld --host db-1
      its exporter, alerts and dashboard; asks for the password
  watchkeep monitor redis --central --set address=10.0.0.7:6379
      the same from the nodes, with nothing installed on the server
  watchkeep monitor http https://www.shop.example/ --name 'My shop'
  watchkeep monitor http --edit 'My shop' --set contains=Welcome
      changes that field; without --set, it shows the form
  watchkeep monitor mysqld --remove mysqld-db-1

`watchkeep manual mysqld` says what to prepare.")]
pub(super) struct MonitorArgs {
    #[command(subcommand)]
    command: Option<MonitorCommand>,
    /// Kind of service: mysqld, http, …
    pack: Option<String>,
    /// Its address, if it is checked from outside
    #[arg(value_name = "ADDRESS")]
    addresses: Vec<String>,
    /// Hosts that it runs on, or that check it
    #[arg(long, value_name = "HOSTS", value_delimiter = ',', requires = "pack")]
    host: Vec<String>,
    #[command(flatten)]
    nodes: central::CentralArgs,
    /// Its project [default: that of the host it runs on, the only one, or `default`]
    #[arg(long, requires = "pack")]
    project: Option<String>,
    /// Another field of its form, except passwords
    #[arg(long, value_name = "FIELD=VALUE", requires = "pack")]
    set: Vec<String>,
    /// File with a password, instead of being asked for it
    #[arg(long, value_name = "FIELD=FILE", requires = "pack")]
    secret_file: Vec<String>,
    /// Its name, in any script [default: its address]
    #[arg(long, requires = "pack")]
    name: Option<String>,
    /// Show what would change
    #[arg(long, requires = "pack")]
    dry_run: bool,
    /// Request an endpoint once, say what is recognised, and save nothing
    #[arg(long, requires = "addresses", conflicts_with_all = ["dry_run", "edit", "remove", "add_alerts"])]
    test: bool,
    /// Change the service with this name or id; an empty value clears a field
    #[arg(long, value_name = "NAME", requires = "pack")]
    edit: Option<String>,
    /// Stop monitoring the service with this name or id
    #[arg(long, value_name = "NAME", requires = "pack")]
    #[arg(conflicts_with_all = ["addresses", "host", "project", "set", "secret_file", "name", "edit"])]
    remove: Option<String>,
    /// Add the missing alerts for what is monitored already [without PACK: wherever an outage alert is missing]
    #[arg(long)]
    #[arg(conflicts_with_all = ["addresses", "host", "project", "set", "secret_file", "name", "edit", "remove"])]
    add_alerts: bool,
}

#[derive(Debug, Subcommand)]
enum MonitorCommand {
    /// List everything that is watched, with its state and the reason
    List(list::ListArgs),
    /// Monitor all services that were found on a host
    Found(found::FoundArgs),
    /// Rename, readdress or move one monitor
    Edit(change::ChangeArgs),
    /// Stop the checks and alerts of monitors until they are resumed
    Pause(pause::PauseArgs),
    /// Check paused monitors again
    Resume(pause::PauseArgs),
}

pub(super) fn run(common: &Common, args: &MonitorArgs) -> Outcome {
    let client = Client::new(common)?;
    match &args.command {
        Some(MonitorCommand::List(args)) => list::run(common, args, &client),
        Some(MonitorCommand::Found(args)) => {
            found::run(common, args, &client, &api::read::<Vec<_>>(&packs::fetch(&client)?)?)
        }
        Some(MonitorCommand::Edit(args)) => change::run(common, args, &client),
        Some(MonitorCommand::Pause(args)) => pause::run(common, args, &client, "pause"),
        Some(MonitorCommand::Resume(args)) => pause::run(common, args, &client, "resume"),
        None if args.add_alerts && args.pack.is_none() => {
            add_alerts(common, args, &client, MISSING_ALERTS)
        }
        None => run_pack(common, args, &client),
    }
}

fn run_pack(common: &Common, args: &MonitorArgs, client: &Client) -> Outcome {
    let json = packs::fetch(client)?;
    let packs: Vec<api::PackLine> = api::read(&json)?;
    let Some(name) = &args.pack else {
        match common.output {
            Format::Table => output::line(&packs::table(&packs))?,
            Format::Json => output::json(&json)?,
        }
        return Ok(Exit::Done);
    };
    let pack = find(&packs, name)?;
    if args.test && name != "endpoint" {
        return Err(Stop::Usage("--test is for `watchkeep monitor endpoint`".to_owned()));
    }
    let services = format!("{PACKS}/{}/services", encode_segment(name));
    if let Some(service) = &args.remove {
        if name == "endpoint"
            && let Some(target) = endpoint::find(client, service)?
        {
            return endpoint::remove(common, args, client, &target);
        }
        return remove_service(
            common,
            args,
            client,
            &format!("{services}/{}", encode_segment(service_id(&pack.services, service)?)),
        );
    }
    if args.add_alerts {
        return add_alerts(
            common,
            args,
            client,
            &format!("{PACKS}/{}/alerts", encode_segment(name)),
        );
    }
    let lists = [&args.addresses, &args.host, &args.set, &args.secret_file];
    let is_bare = lists.iter().all(|it| it.is_empty())
        && args.project.is_none()
        && args.name.is_none()
        && !args.nodes.central;
    if let Some(service) = &args.edit {
        let path = format!("{services}/{}", encode_segment(service_id(&pack.services, service)?));
        return match is_bare {
            true => edit::show(common, client, &path),
            false => edit::change(common, args, client, pack, &path),
        };
    }
    if name == "endpoint" && !args.addresses.is_empty() {
        return endpoint::add(common, args, client);
    }
    if name == "windows" && is_bare {
        return windows_line(common, client);
    }
    add_service(common, args, client, pack, &services)
}
