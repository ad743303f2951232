//! `watchkeep maintenance`: start, schedule, list and end maintenance.

mod repeat;
#[cfg(test)]
mod tests;

use super::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output::{self, Format, text_or},
    table::cells,
};
use anyhow::anyhow;
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::json;
use std::time::{Duration, Instant};
use watchkeep_base::clock::now;
use watchkeep_model::{
    spec::{Maintenance, Recurrence},
    wall_clock,
};

const LIST: &str = "/api/v1/observed/maintenances";
/// Longer than the leader waits for gossip before it posts to each Alertmanager.
const EFFECT_TIMEOUT: Duration = Duration::from_secs(100);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// `watchkeep maintenance …`
#[derive(Debug, Args)]
pub(super) struct MaintenanceArgs {
    #[command(subcommand)]
    command: MaintenanceCommand,
}

#[derive(Debug, Subcommand)]
enum MaintenanceCommand {
    /// Start maintenance now, and wait until it is in effect
    Start(StartArgs),
    /// Schedule maintenance: once, weekly or monthly
    Add(Box<AddArgs>),
    /// List open and scheduled maintenance
    List(ListArgs),
    /// End the open window of a maintenance
    End(EndArgs),
}

#[derive(Debug, Args)]
struct Scope {
    /// Names, addresses or ids; a machine includes its exporters and probes
    #[arg(value_name = "MONITOR", required = true)]
    monitors: Vec<String>,
    /// Length of the window: 30m, 1h30m, 1d
    #[arg(long = "for", value_name = "DURATION")]
    duration: String,
    /// Reason for the maintenance
    #[arg(long, value_name = "TEXT")]
    title: Option<String>,
    /// Only monitors of this project [default: that of the monitors]
    #[arg(long, value_name = "NAME")]
    project: Option<String>,
    /// Name of the maintenance [default: made from the time]
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
}

#[derive(Debug, Args)]
#[command(after_help = "Example:
  name=$(watchkeep maintenance start web-1 web-2 --for 30m)
  ./deploy
  watchkeep maintenance end \"$name\"")]
struct StartArgs {
    #[command(flatten)]
    scope: Scope,
}

#[derive(Debug, Args)]
#[command(override_usage = "watchkeep maintenance add [OPTIONS] --for <DURATION> --at <TIME>
           --zone <ZONE> <MONITOR>...")]
#[command(after_help = "Examples:
  watchkeep maintenance add db-1 --at 2027-03-06T22:00 --for 4h --zone UTC
  watchkeep maintenance add web-1 web-2 --monthly \"second tuesday\" \\
      --at 22:00 --for 2h --zone Europe/Berlin")]
struct AddArgs {
    #[command(flatten)]
    scope: Scope,
    /// Start: 2027-03-06T22:00, or 22:00 for today or every repetition
    #[arg(long, value_name = "TIME")]
    at: String,
    /// Time zone of --at: Europe/Berlin, UTC
    #[arg(long, value_name = "ZONE")]
    zone: String,
    /// Repeat on these weekdays: tuesday, sat,sun
    #[arg(long, value_name = "DAYS", value_parser = repeat::weekly, group = "repeat")]
    weekly: Option<Recurrence>,
    /// Repeat on this day of the month: 15, last, "second tuesday"
    #[arg(long, value_name = "DAY", value_parser = repeat::monthly, group = "repeat")]
    monthly: Option<Recurrence>,
    /// Last day of the repetition: 2027-12-31
    #[arg(long, value_name = "DATE", requires = "repeat")]
    until: Option<String>,
}

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep maintenance list --finished")]
struct ListArgs {
    /// Also the latest finished ones
    #[arg(long)]
    finished: bool,
}

#[derive(Debug, Args)]
#[command(after_help = "Example:
  watchkeep maintenance end patch-night

Later windows open as planned. To cancel them:
  watchkeep delete maintenance patch-night")]
struct EndArgs {
    /// Name of the maintenance
    name: String,
}

pub(super) fn run(common: &Common, args: &MaintenanceArgs) -> Outcome {
    let client = Client::new(common)?;
    let name = match &args.command {
        MaintenanceCommand::Start(args) => client::run(start(&client, &args.scope))?,
        MaintenanceCommand::Add(args) => client::run(create(&client, &args.scope, args.spec()?))?,
        MaintenanceCommand::List(args) => return list(common, &client, args),
        MaintenanceCommand::End(args) => {
            let path = format!("/api/v1/maintenances/{}/end", encode_segment(&args.name));
            client::run(client.change(Method::POST, &path, &json!({})))?;
            output::note(&format!("maintenance {} has ended", args.name));
            return Ok(Exit::Done);
        }
    };
    match common.output {
        Format::Json => output::json(&json!({ "name": name }))?,
        Format::Table => output::line(&name)?,
    }
    Ok(Exit::Done)
}

impl Scope {
    /// One window from `starts`, in UTC.
    fn spec(&self, starts: String) -> Maintenance {
        Maintenance {
            title: self.title.clone().unwrap_or_default(),
            project: self.project.clone(),
            monitors: self.monitors.clone(),
            starts,
            duration: self.duration.clone(),
            zone: String::new(),
            repeat: None,
            ended_early: Vec::new(),
        }
    }
}

impl AddArgs {
    fn spec(&self) -> Result<Maintenance, Stop> {
        let zone = wall_clock::zone(&self.zone).map_err(|error| Stop::Usage(error.to_string()))?;
        let starts = match wall_clock::time(&self.at) {
            Some(_) => format!("{}T{}", wall_clock::to_local(&zone, now()).0, self.at),
            None => self.at.clone(),
        };
        let repeat = self.weekly.clone().or_else(|| self.monthly.clone());
        let repeat = repeat.map(|days| Recurrence { until: self.until.clone(), ..days });
        Ok(Maintenance { zone: self.zone.clone(), repeat, ..self.scope.spec(starts) })
    }
}

async fn start(client: &Client, scope: &Scope) -> Result<String, Stop> {
    let starts = wall_clock::rfc3339(now(), None).trim_end_matches('Z').to_owned();
    let name = create(client, scope, scope.spec(starts)).await?;
    let deadline = Instant::now() + EFFECT_TIMEOUT;
    loop {
        let listed: api::MaintenanceStates =
            api::read(&client.get(LIST, &[("name", name.as_str())]).await?)?;
        if listed.items.first().is_some_and(|it| it.in_effect) {
            return Ok(name);
        }
        if Instant::now() >= deadline {
            return Err(Stop::Failed(anyhow!(
                "maintenance {name} is saved but not in effect; `watchkeep status` shows whether \
                 Alertmanager runs, and this machine's clock must agree with the cluster's"
            )));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns its name. A script must not go on after a typing error, so unknown monitors are refused here.
async fn create(client: &Client, scope: &Scope, mut spec: Maintenance) -> Result<String, Stop> {
    let mut preview = self::preview(client, &spec).await?;
    if !preview.unmatched.is_empty() {
        for title in &preview.unmatched {
            let ids = ids_by_title(client, title, spec.project.as_deref()).await?;
            spec.monitors.retain(|it| it != title || ids.is_empty());
            spec.monitors.extend(ids);
        }
        preview = self::preview(client, &spec).await?;
    }
    if let Some(unknown) = preview.unmatched.first() {
        return Err(Stop::Failed(anyhow!(
            "no monitor is called `{unknown}`; `watchkeep monitor list` has the names"
        )));
    }
    let Some(api::TimeWindow { from, until }) = preview.windows.first() else {
        return Err(Stop::Usage(
            "all of its windows are in the past; give a later start".to_owned(),
        ));
    };
    spec.project.clone_from(&preview.project);
    let name = scope.name.clone().unwrap_or_else(|| format!("cli-{}", now().0));
    let object = json!({"kind": "maintenance", "name": name, "spec": spec});
    let fill =
        |request: reqwest::RequestBuilder| request.header("if-none-match", "*").json(&object);
    client
        .send(Method::PUT, &format!("/api/v1/maintenances/{}", encode_segment(&name)), fill)
        .await?;
    output::note(&format!("from {from} until {until}; {}", coverage(&preview)));
    Ok(name)
}

async fn preview(client: &Client, spec: &Maintenance) -> Result<api::MaintenancePreview, Stop> {
    let body = json!({ "spec": spec });
    api::read(&client.change(Method::POST, "/api/v1/maintenances/preview", &body).await?)
}

/// A maintenance stores ids, since titles can change.
async fn ids_by_title(
    client: &Client,
    title: &str,
    project: Option<&str>,
) -> Result<Vec<String>, Stop> {
    let query: Vec<_> =
        [("q", title)].into_iter().chain(project.map(|it| ("project", it))).collect();
    let monitors: Vec<api::Monitor> = api::items(&client.all("/api/v1/monitors", &query).await?)?;
    Ok(monitors.into_iter().filter(|it| it.title == title).map(|it| it.id).collect())
}

fn coverage(preview: &api::MaintenancePreview) -> String {
    let covered = preview.covered;
    match preview.behind {
        0 => format!("monitors covered: {covered}"),
        behind => format!("monitors covered: {covered}, {behind} of them behind a parent"),
    }
}

fn list(common: &Common, client: &Client, args: &ListArgs) -> Outcome {
    let finished = args.finished.to_string();
    let response = client::run(client.get(LIST, &[("finished", finished.as_str())]))?;
    if common.output == Format::Json {
        output::json(&response)?;
        return Ok(Exit::Done);
    }
    let api::MaintenanceStates { items } = api::read(&response)?;
    let headings = ["name", "state", "from", "until", "monitors", "title"];
    output::line(&output::table_of(&headings, &items, &row))?;
    Ok(Exit::Done)
}

fn row(item: &api::MaintenanceState) -> Vec<String> {
    const SHOWN: usize = 3;
    let shown = item.monitors.iter().take(SHOWN).map(|it| text_or(&it.title, &it.name));
    let mut names = shown.collect::<Vec<_>>().join(", ");
    if item.monitors.len() > SHOWN {
        names += &format!(", +{}", item.monitors.len() - SHOWN);
    }
    if item.behind > 0 {
        names += &format!(" ({} behind)", item.behind);
    }
    let title = if item.outside_scope { "(outside of your scope)" } else { &item.title };
    let from = item.window.as_ref().map(|it| &it.from);
    let until = item.window.as_ref().map(|it| &it.until);
    cells![item.name, item.state, from, until, names, title]
}
