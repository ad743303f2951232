//! `watchkeep region`: other clusters that this one is the centre of.

use super::{
    Common, api,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    table::cells,
};
use anyhow::{Context as _, anyhow};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde_json::{Value, json};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::time::{Instant, sleep};
use watchkeep_base::{redact::Secret, text_file};
use watchkeep_model::{Resource, api_token, spec};

const OBSERVED: &str = "/api/v1/observed/regions";
const APPLY: &str = "/api/v1/apply";
/// There is no such object.
const MISSING: &str = "WK-2006";
/// The problem code for deleting an object that others refer to.
const STILL_REFERENCED: &str = "WK-1011";
/// Regions are polled every few seconds.
const FIRST_RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// `watchkeep region …`
#[derive(Debug, Args)]
pub(super) struct RegionArgs {
    #[command(subcommand)]
    command: RegionCommand,
}

#[derive(Debug, Subcommand)]
enum RegionCommand {
    /// Watch another cluster from this one
    Add(AddArgs),
    /// List regions: whether they respond, and what is firing
    #[command(after_help = "Example:
  watchkeep region list

Exit code 3 when one does not respond, or refuses rules or dashboards.")]
    List,
    /// Forget a region; nothing changes there
    #[command(after_help = "Example:
  watchkeep region remove eu")]
    Remove {
        /// Name of the region
        name: String,
    },
}

#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep token new --name centre --role viewer > eu.token
      in the region: makes the token that the centre needs
  watchkeep region add eu https://mon1.eu.example:8420 --token-file eu.token
      in the centre")]
struct AddArgs {
    /// Name of the region; its series get it as label `region`
    name: String,
    /// Addresses of its portal: one node is enough, more are tried in turn
    #[arg(value_name = "URL", required = true)]
    url: Vec<String>,
    /// File with an API token of the region
    #[arg(long, value_name = "FILE")]
    token_file: PathBuf,
    /// Display name
    #[arg(long, value_name = "TEXT", default_value = "")]
    title: String,
}

pub(super) fn run(common: &Common, args: &RegionArgs) -> Outcome {
    match &args.command {
        RegionCommand::Add(args) => add(common, args),
        RegionCommand::List => list(common),
        RegionCommand::Remove { name } => remove(common, name),
    }
}

/// The secret that `add` makes.
fn secret_of(region: &str) -> String {
    format!("region-{region}")
}

fn add(common: &Common, args: &AddArgs) -> Outcome {
    let token = read(&args.token_file)?;
    let client = Client::new(common)?;
    let observed = client::run(async {
        declare(&client, args).await?;
        let path = format!("/api/v1/secrets/{}/value", encode_segment(&secret_of(&args.name)));
        client.change(Method::POST, &path, &json!({ "value": token.expose() })).await?;
        wait_for_response(&client, &args.name).await
    })?;
    let regions = [api::read(&observed)?];
    if common.output == Format::Json {
        output::json(&observed)?;
    } else {
        output::line(&table(&regions))?;
    }
    Ok(exit_code(&regions))
}

/// Declares a region with its secret. An existing region keeps the fields that `args` do not set.
async fn declare(client: &Client, args: &AddArgs) -> Result<(), Stop> {
    let existing: Option<Resource> =
        match client.get(&format!("/api/v1/regions/{}", encode_segment(&args.name)), &[]).await {
            Err(Stop::Failed(error)) if client::is_refused(&error, MISSING) => None,
            existing => api::read(&existing?)?,
        };
    let secret = secret_of(&args.name);
    let mut objects = Vec::new();
    if !existing.as_ref().is_some_and(|it| uses(it, &secret)) {
        let title = format!("API token of the region {}", args.name);
        objects.push(json!({ "kind": "secret", "name": secret, "spec": { "title": title } }));
    }
    let mut spec =
        existing.as_ref().and_then(|it| it.spec.as_object().cloned()).unwrap_or_default();
    spec.insert("servers".to_owned(), json!(args.url));
    spec.insert("token_secret".to_owned(), secret.into());
    if !args.title.is_empty() {
        spec.insert("title".to_owned(), args.title.clone().into());
    }
    let labels = existing.map(|it| it.labels).unwrap_or_default();
    objects.push(json!({ "kind": "region", "name": args.name, "labels": labels, "spec": spec }));
    client.change(Method::POST, APPLY, &Value::from(objects)).await.map(drop)
}

fn uses(region: &Resource, secret: &str) -> bool {
    api::spec::<spec::Region>(&region.spec).is_ok_and(|it| it.token_secret == secret)
}

fn read(file: &Path) -> Result<Secret<String>, Stop> {
    let text = text_file::read(file).with_context(|| format!("cannot read {}", file.display()))?;
    let text = Secret::new(text);
    let token = Secret::new(text.expose().trim().to_owned());
    if api_token::split(token.expose()).is_none() {
        return Err(Stop::Failed(anyhow!(
            "{} holds no API token (`{}.…`): make one in the region with `watchkeep token new --name \
             centre --role viewer`",
            file.display(),
            api_token::PREFIX
        )));
    }
    Ok(token)
}

/// Waits until the region responds or the time is up, and returns its observed state.
async fn wait_for_response(client: &Client, name: &str) -> Result<Value, Stop> {
    let end = Instant::now() + FIRST_RESPONSE_TIMEOUT;
    loop {
        let observed = client.get(&format!("{OBSERVED}/{}", encode_segment(name)), &[]).await?;
        let region: api::ObservedRegion = api::read(&observed)?;
        if region.state == api::RegionState::Reachable || Instant::now() >= end {
            return Ok(observed);
        }
        sleep(POLL_INTERVAL).await;
    }
}

fn list(common: &Common) -> Outcome {
    let client = Client::new(common)?;
    let json = client::run(client.get(OBSERVED, &[]))?;
    let regions: Vec<api::ObservedRegion> = api::read(&json)?;
    match common.output {
        Format::Json => output::json(&json)?,
        Format::Table if regions.is_empty() => {
            output::note("there is no region yet; add one with `watchkeep region add`");
        }
        Format::Table => output::line(&table(&regions))?,
    }
    Ok(exit_code(&regions))
}

fn remove(common: &Common, name: &str) -> Outcome {
    let client = Client::new(common)?;
    let kept = client::run(forget(&client, name))?;
    output::note(&format!("region {name} is removed; revoke its token there"));
    if let Some(secret) = kept {
        output::note(&format!("the secret {secret} stays: something else uses it"));
    }
    Ok(Exit::Done)
}

/// Removes a region and the secret that `add` made. If something else uses the secret, it stays and its name is returned.
async fn forget(client: &Client, name: &str) -> Result<Option<String>, Stop> {
    let region = client.get(&format!("/api/v1/regions/{}", encode_segment(name)), &[]).await?;
    let deletion = |kind: &str, name: &str| json!({ "kind": kind, "name": name, "delete": true });
    let secret = secret_of(name);
    let is_own = uses(&api::read(&region)?, &secret);
    if is_own {
        let both = json!([deletion("region", name), deletion("secret", &secret)]);
        match client.change(Method::POST, APPLY, &both).await {
            Err(Stop::Failed(error)) if client::is_refused(&error, STILL_REFERENCED) => {}
            done => return done.map(|_| None),
        }
    }
    client.change(Method::POST, APPLY, &json!([deletion("region", name)])).await?;
    Ok(is_own.then_some(secret))
}

fn exit_code(regions: &[api::ObservedRegion]) -> Exit {
    let has_problems =
        regions.iter().any(|it| it.state == api::RegionState::Lost || !problem(it).is_empty());
    if has_problems { Exit::Problems } else { Exit::Done }
}

fn problem(region: &api::ObservedRegion) -> &str {
    let refusal = region.handed.as_ref().map_or("", |it| &it.trouble);
    region.lost.as_ref().map_or(refusal, |it| &it.text)
}

fn remark(region: &api::ObservedRegion) -> String {
    match (problem(region), region.obstacle.as_ref().and_then(api::Open::known)) {
        ("", Some(obstacle)) => format!("can only be queried alone: {}", obstacle.text()),
        (problem, _) => problem.to_owned(),
    }
}

fn row(region: &api::ObservedRegion) -> Vec<String> {
    let last = region.last.as_ref();
    let nodes = last.map_or(&[][..], |it| &it.nodes);
    let n_ready = nodes.iter().filter(|node| node.state == api::NodeState::Ready).count();
    let ready = match nodes.len() {
        0 => String::new(),
        all if region.state == api::RegionState::Lost => format!("?/{all}"),
        all => format!("{n_ready}/{all}"),
    };
    let version = nodes.iter().map(|node| &node.version).filter(|it| !it.is_empty()).min();
    let firing = last.and_then(|it| it.alerts.as_ref()).map(|it| it.total);
    let age = last.map(|it| format!("{}s", it.age_seconds));
    cells![region.name, region.state, ready, version, firing, age, remark(region)]
}

fn table(regions: &[api::ObservedRegion]) -> String {
    let headings = ["region", "state", "ready", "version", "firing", "last heard", "why"];
    output::table_of(&headings, regions, &row)
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_api::testing::site;
    use watchkeep_base::shutdown::Shutdown;
    use watchkeep_model::Kind;
    use watchkeep_web::{socket, testing::site::Site};

    /// A client on the socket of a node in `dir`.
    fn client(site: &Site, dir: &Path) -> Client {
        let path = watchkeep_protocol::socket::path_for(dir, client::own_uid());
        let listening = socket::bind(&path, client::own_uid()).unwrap();
        tokio::spawn(socket::serve(listening, site.router.clone(), Shutdown::new()));
        Client::of_node(dir).unwrap()
    }

    #[tokio::test]
    async fn a_region_that_is_added_again_keeps_its_other_fields() {
        let site = site().await;
        let dir = tempfile::tempdir().unwrap();
        let client = client(&site, dir.path());
        site.put(Kind::Secret, "region-eu", json!({"title": "Europe's"})).await;
        let spec = json!({"title": "Europe", "servers": ["https://old.example:8420"],
            "token_secret": "region-eu", "federate": ["up"], "interval": "1m"});
        site.put(Kind::Region, "eu", spec).await;
        let url = "https://new.example:8420".to_owned();
        for name in ["eu", "us"] {
            let name = name.to_owned();
            let url = vec![url.clone()];
            let title = String::new();
            let args = AddArgs { name, url, token_file: PathBuf::new(), title };
            declare(&client, &args).await.unwrap();
        }
        let state = site.store.state();
        let region = &state.get(Kind::Region, "eu").unwrap().spec;
        assert_eq!((&region["federate"], &region["interval"]), (&json!(["up"]), &json!("1m")));
        assert_eq!((&region["title"], &region["servers"]), (&json!("Europe"), &json!([url])));
        assert!(state.get(Kind::Secret, "region-us").is_some());
    }

    #[tokio::test]
    async fn a_region_goes_without_its_secret_where_something_else_uses_that() {
        let site = site().await;
        let dir = tempfile::tempdir().unwrap();
        let client = client(&site, dir.path());
        site.put(Kind::Secret, "region-eu", json!({})).await;
        let spec = json!({"servers": ["https://eu.example:8420"], "token_secret": "region-eu"});
        for name in ["eu", "other"] {
            site.put(Kind::Region, name, spec.clone()).await;
        }
        assert_eq!(forget(&client, "eu").await.unwrap().as_deref(), Some("region-eu"));
        let state = site.store.state();
        assert!(state.get(Kind::Region, "eu").is_none());
        assert!(state.get(Kind::Secret, "region-eu").is_some());
        site.put(Kind::Region, "eu", spec).await;
        let only = json!([{"kind": "region", "name": "other", "delete": true}]);
        client.change(Method::POST, APPLY, &only).await.unwrap();
        assert_eq!(forget(&client, "eu").await.unwrap(), None);
        assert!(site.store.state().get(Kind::Secret, "region-eu").is_none());
    }

    #[test]
    fn a_lost_region_shows_its_last_figures_and_why() {
        let last = json!({"age_seconds": 90, "alerts": {"total": 2}, "nodes": [
            {"name": "a", "state": "ready", "version": "0.2"}, {"name": "b", "state": "silent"}]});
        let lost =
            json!({"name": "eu", "state": "lost", "lost": {"text": "no connection"}, "last": last});
        let regions: Vec<_> = api::sample(
            json!([lost, {"name": "us", "state": "unknown", "lost": null, "last": null}]),
        );
        let table = table(&regions);
        let row: Vec<&str> = table.lines().nth(1).unwrap().split_whitespace().collect();
        assert_eq!(row, ["eu", "lost", "?/2", "0.2", "2", "90s", "no", "connection"]);
        assert_eq!(table.lines().nth(2), Some("us      unknown"));
        assert_eq!(exit_code(&regions), Exit::Problems);
    }
}
