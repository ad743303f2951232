//! `watchkeep members` and `logs`.

use super::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    level::{self, LevelArgs},
    output::{self, Format},
    table::{self, Cell as _, cells},
};
use clap::{Args, Subcommand};
use futures_util::StreamExt as _;
use reqwest::Method;
use std::{io::Write as _, time::Duration};
use watchkeep_model::{Resource, spec};

const REMOVAL_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(300);

/// Flags of `members`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep members
      who belongs to the cluster, and how far behind each is
  watchkeep members remove mon3
      remove a node for good
  watchkeep members level
      after an upgrade: the pending step, what it brings and what it ends

Exit code 3 when two nodes have different states.")]
pub(super) struct MembersArgs {
    #[command(subcommand)]
    command: Option<MembersCommand>,
}

#[derive(Debug, Subcommand)]
enum MembersCommand {
    /// Remove a node from the cluster for good, and wait until it is done
    #[command(after_help = "Example:
  watchkeep members remove mon3

The machine can come back only as a new node: with an empty data directory and
a token of `watchkeep token new --role node`.")]
    Remove {
        /// Id or name of the node
        node: String,
    },
    /// Show whether nodes can return to the previous binary, and end that
    Level(LevelArgs),
    /// Confirm that the clock is right after it has jumped
    #[command(after_help = "Example:
  watchkeep members confirm-clock 2027-03-31

It is refused if the node's clock shows another day. Records that have expired
by that clock are then deleted for good.")]
    ConfirmClock {
        /// Today's date, from a calendar and not from the node
        date: String,
    },
}

/// Flags of `logs`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep logs prometheus
  watchkeep logs alertmanager --node mon2 -f
  watchkeep logs watchkeep -f
      the node's own log")]
pub(super) struct LogsArgs {
    /// prometheus, alertmanager, …, or watchkeep for the node itself
    component: String,
    /// Name or id of the node [default: the first that runs it]
    #[arg(long, value_name = "NODE")]
    node: Option<String>,
    /// Number of last lines to start with
    #[arg(long, value_name = "N", default_value_t = 100)]
    tail: u16,
    /// Keep printing lines as they are written
    #[arg(short, long)]
    follow: bool,
}

/// Prints the head of the audit log, if there is one.
pub(super) fn print_audit_head(head: &str) -> Result<(), Stop> {
    if !head.is_empty() {
        output::line(&format!("audit head {head}\n"))?;
    }
    Ok(())
}

/// Prints a hint if a step to a higher feature level is pending.
pub(super) fn print_level(client: &Client) -> Result<(), Stop> {
    match client::run(async { Ok::<_, Stop>(level::hint(client).await) })? {
        Some(hint) => Ok(output::line(&format!("{hint}\n"))?),
        None => Ok(()),
    }
}

fn confirm_clock(client: &Client, common: &Common, date: &str) -> Outcome {
    let body = serde_json::json!({ "date": date });
    let confirmed = client::run(client.change(Method::POST, "/api/v1/clock", &body))?;
    let api::ConfirmedClock { time } = api::read(&confirmed)?;
    match common.output {
        Format::Json => output::json(&confirmed)?,
        Format::Table => output::line(&format!("clock confirmed: {time}"))?,
    }
    Ok(Exit::Done)
}

pub(super) fn members(common: &Common, args: &MembersArgs) -> Outcome {
    let client = Client::new(common)?;
    match &args.command {
        Some(MembersCommand::Remove { node }) => {
            return client::run(remove(&client, common, node));
        }
        Some(MembersCommand::Level(args)) => return level::run(common, args),
        Some(MembersCommand::ConfirmClock { date }) => return confirm_clock(&client, common, date),
        None => {}
    }
    let json = client::run(client.get("/api/v1/members", &[]))?;
    let members: api::Members = api::read(&json)?;
    let diverged: Vec<_> = members.items.iter().filter(|member| member.fault.is_some()).collect();
    let exit = if diverged.is_empty() { Exit::Done } else { Exit::Problems };
    if common.output == Format::Json {
        output::json(&json)?;
        return Ok(exit);
    }
    if table::is_wide() {
        let headings = [
            "name",
            "id",
            "address",
            "role",
            "state",
            "last_contact_ms",
            "lag",
            "state_hash_index",
            "state_hash",
            "text",
        ];
        output::line(&output::table_of(&headings, &members.items, &|it| {
            cells![
                it.name,
                it.id,
                it.address,
                it.role,
                it.state,
                it.last_contact_ms,
                it.lag,
                it.state_hash_index,
                it.state_hash,
                it.text
            ]
        }))?;
        print_audit_head(&members.audit_head)?;
    } else {
        let headings = ["name", "address", "role", "state", "lag", "text"];
        output::line(&output::table_of(&headings, &members.items, &|it| {
            cells![it.name, it.address, it.role, it.state, it.lag, it.text]
        }))?;
    }
    print_level(&client)?;
    for member in diverged {
        output::line(&format!("{}: {}", member.name, member.fault.cell()))?;
    }
    Ok(exit)
}

/// Begins the removal and waits until the node is out.
async fn remove(client: &Client, common: &Common, node: &str) -> Outcome {
    let path = format!("/api/v1/members/{}", encode_segment(node));
    let begun = client.send(Method::DELETE, &path, |request| request).await?;
    let api::Removal { id, name, .. } = api::read(&begun.json().await?)?;
    let end = tokio::time::Instant::now() + REMOVAL_TIMEOUT;
    loop {
        let members: api::Members = api::read(&client.get("/api/v1/members", &[]).await?)?;
        if members.items.iter().all(|it| it.id != id) {
            break;
        }
        if tokio::time::Instant::now() >= end {
            return Err(Stop::Failed(anyhow::anyhow!(
                "the removal of {name} is still in progress after {} s: `watchkeep members` shows \
                 how far it is",
                REMOVAL_TIMEOUT.as_secs()
            )));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    match common.output {
        Format::Table => output::note(&format!("removed {name} ({id})")),
        Format::Json => output::json(&serde_json::json!({ "removed": id, "name": name }))?,
    }
    Ok(Exit::Done)
}

pub(super) fn logs(common: &Common, args: &LogsArgs) -> Outcome {
    let client = Client::new(common)?;
    client::run(async {
        let node = match &args.node {
            Some(node) => node.clone(),
            None if args.component == "watchkeep" => "self".to_owned(),
            None => first_node(&client, &args.component).await?,
        };
        let path =
            format!("/api/v1/logs/{}/{}", encode_segment(&node), encode_segment(&args.component));
        let tail = args.tail.to_string();
        let follow = args.follow.to_string();
        let query = [("tail", tail.as_str()), ("follow", follow.as_str())];
        let response = client.send(Method::GET, &path, |request| request.query(&query)).await?;
        let mut stream = response.bytes_stream();
        while let Some(bytes) = stream.next().await {
            let mut out = std::io::stdout().lock();
            out.write_all(&bytes?)?;
            out.flush()?;
        }
        Ok(Exit::Done)
    })
}

async fn first_node(client: &Client, component: &str) -> Result<String, Stop> {
    let components = client.status().await?.components;
    match components.iter().find(|it| it.name == component) {
        Some(found) => Ok(found.node.clone()),
        None => {
            let path = format!("/api/v1/exporters/{}", encode_segment(component));
            let object = client.get(&path, &[]).await.and_then(|it| api::read::<Resource>(&it));
            let exporter = object.and_then(|it| api::spec::<spec::Exporter>(&it.spec));
            if exporter.is_ok_and(|it| it.central) {
                return Err(Stop::Failed(anyhow::anyhow!(
                    "the log of an exporter may hold its password, so it stays on the nodes: \
                     central/logs/exporter-{component}.log in the data directory. \
                     `watchkeep monitor list --wide` shows why a monitor is down"
                )));
            }
            let mut known: Vec<String> = components.iter().map(|it| it.name.clone()).collect();
            known.push("watchkeep".to_owned());
            known.sort();
            known.dedup();
            let known = known.join(", ");
            Err(Stop::Failed(anyhow::anyhow!(
                "no node runs {component}; known components: {known}"
            )))
        }
    }
}
