//! `watchkeep host`.

mod over_ssh;
pub(crate) mod retire;
mod state;

use super::{
    Common,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    ssh::targets::{self, Target},
};
use clap::{ArgGroup, Args, Subcommand};
use futures_util::StreamExt as _;
use over_ssh::{Installation, Installed};
use reqwest::Method;
use serde_json::{Value, json};
use state::State;
use std::{collections::BTreeMap, path::PathBuf};

/// The lifetime of the join token for hosts that are added over SSH.
const TOKEN_S: u64 = 3_600;

/// `watchkeep host …`
#[derive(Debug, Args)]
pub(super) struct HostArgs {
    #[command(subcommand)]
    command: HostCommand,
}

#[derive(Debug, Subcommand)]
enum HostCommand {
    /// Make machines hosts: over SSH, or by a line to run on them
    Add(AddArgs),
    /// Show the hosts, what they are and what is wrong there
    #[command(after_help = "Example:\n  watchkeep host list")]
    List,
    /// Remove a host with its monitors, jobs, exporters and secrets
    Retire(retire::RetireArgs),
}

/// Flags of `watchkeep host add`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep host add --ssh root@db1 root@db2
      puts the agent on both; the system's ssh is used, with its keys and settings
  watchkeep host add --from hosts.txt
      one machine a line, as user@host or user@host:port; - reads standard input
  watchkeep host add
      prints the line that does the same where it is run")]
#[command(group = ArgGroup::new("machines").args(["ssh", "from"]).multiple(true))]
struct AddArgs {
    /// Machines to sign in to, as root or as a user who may use sudo
    #[arg(long, value_name = "USER@HOST", num_args = 1.., value_delimiter = ',')]
    ssh: Vec<String>,
    /// File with such machines, one a line; - = standard input
    #[arg(long, value_name = "FILE")]
    from: Option<PathBuf>,
    /// Sign in also where the machine's own key is not known yet, and remember it
    #[arg(long, requires = "machines")]
    accept_new_keys: bool,
    /// Let their agents read Docker or Podman, and monitor what runs in containers
    #[arg(long)]
    containers: bool,
    /// How many at once
    #[arg(long, value_name = "N", default_value_t = 16, requires = "machines")]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=200))]
    parallel: u16,
}

pub(super) fn run(common: &Common, args: HostArgs) -> Outcome {
    match args.command {
        HostCommand::Add(args) => add(common, &args),
        HostCommand::List => list(common),
        HostCommand::Retire(args) => retire::run(common, &args),
    }
}

fn add(common: &Common, args: &AddArgs) -> Outcome {
    let targets = targets::all(&args.ssh, args.from.as_deref())?;
    let client = Client::new(common)?;
    let flags = if args.containers { " --containers" } else { "" };
    if targets.is_empty() {
        let mut installer = client::run(client.get("/api/v1/host-installer", &[]))?;
        installer["line"] =
            json!(format!("{}{flags}", installer["line"].as_str().unwrap_or_default()));
        match common.output {
            Format::Table => output::line(installer["line"].as_str().unwrap_or_default())?,
            Format::Json => output::json(&installer)?,
        }
        output::note(
            "it asks for a token: create one with `watchkeep token new --role host --uses N`",
        );
        return Ok(Exit::Done);
    }
    client::run(async {
        let installer = client.get("/api/v1/host-installer", &[]).await?;
        let body = json!({ "role": "host", "expires_in_s": TOKEN_S, "uses": targets.len() });
        let token = client.change(Method::POST, "/api/v1/join-tokens", &body).await?;
        let installation = Installation::new(&installer, &token, args.accept_new_keys, flags)?;
        let results = install_on_all(common, &installation, targets, args.parallel.into()).await;
        // Revoke the token whatever happened, so that its remaining uses let nobody in.
        let path = format!("/api/v1/join-tokens/{}", token["id"].as_str().unwrap_or_default());
        client.send(Method::DELETE, &path, |request| request).await?;
        let results = results?;
        if common.output == Format::Json {
            output::json(&results.iter().map(Installed::to_json).collect())?;
        }
        let n_failed = results.iter().filter(|it| it.outcome.is_err()).count();
        if n_failed == 0 {
            return Ok(Exit::Done);
        }
        Err(Stop::Failed(anyhow::anyhow!("{n_failed} of {} are not monitored yet", results.len())))
    })
}

/// Prints each machine's result as soon as it is known.
async fn install_on_all(
    common: &Common,
    installation: &Installation,
    targets: Vec<Target>,
    parallel: usize,
) -> Result<Vec<Installed>, Stop> {
    let width = targets.iter().map(|target| target.to_string().len()).max().unwrap_or_default();
    let each = targets.into_iter().map(|target| installation.install_on(target));
    let mut pending = std::pin::pin!(futures_util::stream::iter(each).buffer_unordered(parallel));
    let mut results = Vec::new();
    while let Some(result) = pending.next().await {
        if common.output == Format::Table {
            output::line(&result.line(width))?;
        }
        results.push(result);
    }
    Ok(results)
}

fn list(common: &Common) -> Outcome {
    let client = Client::new(common)?;
    let mut page = client::run(client.all("/api/v1/hosts", &[]))?;
    let states = client::run(state::all(&client)).unwrap_or_else(|_| {
        output::note(
            "warning: Prometheus cannot be queried for which hosts are up; see `watchkeep status`",
        );
        BTreeMap::new()
    });
    for host in page["items"].as_array_mut().into_iter().flatten() {
        let state = host["name"].as_str().and_then(|name| states.get(name)).copied();
        add_state(host, state);
    }
    if common.output == Format::Json {
        output::json(&page)?;
        return Ok(Exit::Done);
    }
    let rows: Vec<Vec<String>> = page["items"].as_array().into_iter().flatten().map(row).collect();
    if rows.is_empty() {
        output::note("there is no host yet; add one with `watchkeep host add`");
        return Ok(Exit::Done);
    }
    let headings = ["name", "address", "state", "system", "agent", "wrong", "not monitored"];
    output::line(&output::table(&headings, &rows))?;
    let hosts = page["items"].as_array().into_iter().flatten();
    let unread = hosts.filter(|it| it["observed"]["containers_need_permission"] == true);
    let unread: Vec<&str> = unread.filter_map(|it| it["name"].as_str()).collect();
    if !unread.is_empty() {
        output::note(&format!(
            "to find services in containers, run `watchkeep agent allow-containers` on {}",
            unread.join(", ")
        ));
    }
    Ok(Exit::Done)
}

/// Adds `state`, and `down_since` where that is known.
fn add_state(host: &mut Value, state: Option<State>) {
    host["state"] = json!(match state {
        Some(State::Up) => "up",
        Some(State::Down(_)) => "down",
        None => "unknown",
    });
    if let Some(State::Down(Some(since))) = state {
        host["down_since"] = json!(since.to_string());
    }
}

fn row(host: &Value) -> Vec<String> {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let observed = &host["observed"];
    let problems = observed["wrong"].as_array().into_iter().flatten();
    let problems: Vec<String> =
        problems.map(|it| text(&it["message"]).replace('\n', " ")).collect();
    let found = observed["found"].as_array().into_iter().flatten();
    let found: Vec<String> = found.map(service).collect();
    let [name, address] = [&host["name"], &host["spec"]["address"]].map(text);
    let (system, agent) = (text(&observed["os"]), text(&observed["version"]));
    let state = match host["down_since"].as_str() {
        Some(since) => format!("down since {since}"),
        None => text(&host["state"]),
    };
    vec![name, address, state, system, agent, problems.join("; "), found.join(", ")]
}

/// A service detected on a host: its pack for `watchkeep monitor`, and its product: `mysqld (MariaDB 11.8.3)`.
fn service(found: &Value) -> String {
    let pack = found["pack"].as_str().unwrap_or_default();
    match (found["product"].as_str(), found["version"].as_str()) {
        (Some(product), Some(version)) => format!("{pack} ({product} {version})"),
        _ => found["container"]
            .as_str()
            .map_or_else(|| pack.to_owned(), |it| format!("{pack} ({it})")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unmonitored_service_is_listed_with_its_version() {
        let found = json!([
            {"pack": "mysqld", "product": "MariaDB", "version": "11.8.3", "port": 3306},
            {"pack": "nginx", "port": 80},
        ]);
        let host = json!({"name": "db-1", "spec": {"address": "10.0.0.7"}, "state": "up",
            "observed": {"os": "Debian", "version": "1.0.0", "found": found}});
        assert_eq!(
            row(&host),
            ["db-1", "10.0.0.7", "up", "Debian", "1.0.0", "", "mysqld (MariaDB 11.8.3), nginx"]
        );
        assert_eq!(row(&json!({"name": "db-2"})), ["db-2", "", "", "", "", "", ""]);
    }

    #[test]
    fn a_host_that_is_down_is_listed_with_the_time_if_that_is_known() {
        let since = watchkeep_model::UnixMs(60_000);
        for (state, shown) in [
            (Some(State::Down(Some(since))), format!("down since {since}")),
            (Some(State::Down(None)), "down".to_owned()),
            (None, "unknown".to_owned()),
        ] {
            let mut host = json!({"name": "db-1"});
            add_state(&mut host, state);
            assert_eq!(row(&host)[2], shown);
        }
    }
}
