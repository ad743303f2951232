//! `watchkeep host`.

mod over_ssh;
pub(crate) mod retire;
mod state;

use super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    ssh::targets::{self, Target},
    table::cells,
};
use clap::{ArgGroup, Args, Subcommand};
use futures_util::StreamExt as _;
use over_ssh::{Installation, Installed};
use reqwest::Method;
use serde_json::{Value, json};
use state::State;
use std::{collections::BTreeMap, path::PathBuf};
use watchkeep_model::spec;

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
        let line = api::read::<api::HostInstaller>(&installer)?.line + flags;
        installer["line"] = json!(line);
        match common.output {
            Format::Table => output::line(&line)?,
            Format::Json => output::json(&installer)?,
        }
        output::note(
            "it asks for a token: create one with `watchkeep token new --role host --uses N`",
        );
        return Ok(Exit::Done);
    }
    client::run(async {
        let installer = api::read(&client.get("/api/v1/host-installer", &[]).await?)?;
        let body = json!({ "role": "host", "expires_in_s": TOKEN_S, "uses": targets.len() });
        let token = client.change(Method::POST, "/api/v1/join-tokens", &body).await?;
        let token: api::MadeJoinToken = api::read(&token)?;
        let installation = Installation::new(&installer, &token, args.accept_new_keys, flags)?;
        let results = install_on_all(common, &installation, targets, args.parallel.into()).await;
        // Revoke the token whatever happened, so that its remaining uses let nobody in.
        let path = format!("/api/v1/join-tokens/{}", token.id);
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
    let hosts: Vec<api::Host> = api::items(&page)?;
    let state = |host: &api::Host| states.get(host.object.name.as_str()).copied();
    if common.output == Format::Json {
        for (json, host) in api::sent_items(&mut page).into_iter().flatten().zip(&hosts) {
            add_state(json, state(host));
        }
        output::json(&page)?;
        return Ok(Exit::Done);
    }
    let rows = hosts.iter().map(|it| row(it, state(it))).collect::<Result<Vec<_>, _>>()?;
    if rows.is_empty() {
        output::note("there is no host yet; add one with `watchkeep host add`");
        return Ok(Exit::Done);
    }
    let headings = ["name", "address", "state", "system", "agent", "wrong", "not monitored"];
    output::line(&output::table(&headings, &rows))?;
    let unread = hosts
        .iter()
        .filter(|it| it.observed.as_ref().is_some_and(|it| it.containers_need_permission));
    let unread: Vec<&str> = unread.map(|it| it.object.name.as_str()).collect();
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
    host["state"] = json!(state_name(state));
    if let Some(State::Down(Some(since))) = state {
        host["down_since"] = json!(since.to_string());
    }
}

fn row(host: &api::Host, state: Option<State>) -> Result<Vec<String>, Stop> {
    let spec: spec::Host = api::spec(&host.object.spec)?;
    let state = match state {
        Some(State::Down(Some(since))) => format!("down since {since}"),
        other => state_name(other).to_owned(),
    };
    let mut row = cells![host.object.name, spec.address, state];
    if let Some(observed) = &host.observed {
        let problems: Vec<&str> = observed.wrong.iter().map(|it| it.message.as_str()).collect();
        let found: Vec<String> = observed.found.iter().map(service).collect();
        row.extend(cells![observed.os, observed.version, problems.join("; "), found.join(", ")]);
    }
    Ok(row)
}

const fn state_name(state: Option<State>) -> &'static str {
    match state {
        Some(State::Up) => "up",
        Some(State::Down(_)) => "down",
        None => "unknown",
    }
}

/// A service detected on a host: its pack for `watchkeep monitor`, and its product: `mysqld (MariaDB 11.8.3)`.
fn service(found: &api::FoundService) -> String {
    let pack = &found.pack;
    match (&found.product, &found.version, &found.container) {
        (Some(product), Some(version), _) => format!("{pack} ({product} {version})"),
        (_, _, Some(container)) => format!("{pack} ({container})"),
        _ => pack.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn host(observed: Value) -> api::Host {
        let object =
            api::sample_object("host", "db-1", json!({"agent": "1", "address": "10.0.0.7"}));
        api::Host { object, observed: api::sample(observed) }
    }

    #[test]
    fn an_unmonitored_service_is_listed_with_its_version() {
        let found = json!([
            {"pack": "mysqld", "product": "MariaDB", "version": "11.8.3", "port": 3306},
            {"pack": "nginx", "port": 80},
        ]);
        let observed = json!({"os": "Debian", "version": "1.0.0", "found": found});
        assert_eq!(
            row(&host(observed), Some(State::Up)).unwrap(),
            ["db-1", "10.0.0.7", "up", "Debian", "1.0.0", "", "mysqld (MariaDB 11.8.3), nginx"]
        );
        assert_eq!(row(&host(Value::Null), None).unwrap(), ["db-1", "10.0.0.7", "unknown"]);
    }

    #[test]
    fn a_host_that_is_down_is_listed_with_the_time_if_that_is_known() {
        let since = watchkeep_model::UnixMs(60_000);
        for (state, shown) in [
            (Some(State::Down(Some(since))), format!("down since {since}")),
            (Some(State::Down(None)), "down".to_owned()),
            (None, "unknown".to_owned()),
        ] {
            assert_eq!(row(&host(Value::Null), state).unwrap()[2], shown);
        }
    }
}
