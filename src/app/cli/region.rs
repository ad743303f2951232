//! `watchkeep region`: other clusters that this one is the centre of.

use super::{
    Common,
    client::{self, Client, encode_segment},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use anyhow::{Context as _, anyhow};
use clap::{Args, Subcommand};
use reqwest::Method;
use serde::Deserialize as _;
use serde_json::{Value, json};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::time::{Instant, sleep};
use watchkeep_base::{redact::Secret, text_file};
use watchkeep_model::api_token;
use watchkeep_region::RegionObstacle;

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
    if common.output == Format::Json {
        output::json(&observed)?;
    } else {
        output::line(&table(&json!([observed])))?;
    }
    Ok(exit_code(&json!([observed])))
}

/// Declares a region with its secret. An existing region keeps the fields that `args` do not set.
async fn declare(client: &Client, args: &AddArgs) -> Result<(), Stop> {
    let existing =
        match client.get(&format!("/api/v1/regions/{}", encode_segment(&args.name)), &[]).await {
            Err(Stop::Failed(error)) if is_refused(&error, MISSING) => Value::Null,
            existing => existing?,
        };
    let secret = secret_of(&args.name);
    let mut objects = Vec::new();
    if existing["spec"]["token_secret"] != secret.as_str() {
        let title = format!("API token of the region {}", args.name);
        objects.push(json!({ "kind": "secret", "name": secret, "spec": { "title": title } }));
    }
    let own = |of: &str| existing[of].as_object().cloned().unwrap_or_default();
    let mut spec = own("spec");
    spec.insert("servers".to_owned(), json!(args.url));
    spec.insert("token_secret".to_owned(), secret.into());
    if !args.title.is_empty() {
        spec.insert("title".to_owned(), args.title.clone().into());
    }
    let labels = own("labels");
    objects.push(json!({ "kind": "region", "name": args.name, "labels": labels, "spec": spec }));
    client.change(Method::POST, APPLY, &Value::from(objects)).await.map(drop)
}

fn is_refused(error: &anyhow::Error, code: &str) -> bool {
    error.downcast_ref::<client::Refused>().is_some_and(|refused| refused.code == code)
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
        if observed["state"] == "reachable" || Instant::now() >= end {
            return Ok(observed);
        }
        sleep(POLL_INTERVAL).await;
    }
}

fn list(common: &Common) -> Outcome {
    let client = Client::new(common)?;
    let regions = client::run(client.get(OBSERVED, &[]))?;
    match common.output {
        Format::Json => output::json(&regions)?,
        Format::Table if regions.as_array().is_some_and(Vec::is_empty) => {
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
    let is_own = region["spec"]["token_secret"] == secret.as_str();
    if is_own {
        let both = json!([deletion("region", name), deletion("secret", &secret)]);
        match client.change(Method::POST, APPLY, &both).await {
            Err(Stop::Failed(error)) if is_refused(&error, STILL_REFERENCED) => {}
            done => return done.map(|_| None),
        }
    }
    client.change(Method::POST, APPLY, &json!([deletion("region", name)])).await?;
    Ok(is_own.then_some(secret))
}

fn exit_code(regions: &Value) -> Exit {
    let mut regions = regions.as_array().into_iter().flatten();
    if regions.any(|region| region["state"] == "lost" || !problem(region).is_empty()) {
        Exit::Problems
    } else {
        Exit::Done
    }
}

fn problem(region: &Value) -> &str {
    region["lost"]["text"].as_str().or(region["handed"]["trouble"].as_str()).unwrap_or_default()
}

fn remark(region: &Value) -> String {
    match (problem(region), RegionObstacle::deserialize(&region["obstacle"])) {
        ("", Ok(obstacle)) => format!("can only be queried alone: {}", obstacle.text()),
        (problem, _) => problem.to_owned(),
    }
}

fn table(regions: &Value) -> String {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let number = |value: &Value| value.as_u64().map_or_else(String::new, |n| n.to_string());
    let row = |region: &Value| {
        let last = &region["last"];
        let nodes = last["nodes"].as_array().into_iter().flatten();
        let ready = nodes.clone().filter(|node| node["state"] == "ready").count();
        let ready = if region["state"] == "lost" { "?".to_owned() } else { ready.to_string() };
        let n_nodes = nodes.clone().count();
        let versions = nodes.clone().map(|node| text(&node["version"]));
        let version = versions.filter(|version| !version.is_empty()).min().unwrap_or_default();
        let age = last["age_seconds"].as_u64().map_or_else(String::new, |age| format!("{age}s"));
        let nodes = if n_nodes == 0 { String::new() } else { format!("{ready}/{n_nodes}") };
        let (name, state) = (text(&region["name"]), text(&region["state"]));
        vec![name, state, nodes, version, number(&last["alerts"]["total"]), age, remark(region)]
    };
    let rows: Vec<Vec<String>> = regions.as_array().into_iter().flatten().map(row).collect();
    output::table(&["region", "state", "ready", "version", "firing", "last heard", "why"], &rows)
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
        let (site, dir) = (site().await, tempfile::tempdir().unwrap());
        let client = client(&site, dir.path());
        site.put(Kind::Secret, "region-eu", json!({"title": "Europe's"})).await;
        let spec = json!({"title": "Europe", "servers": ["https://old.example:8420"],
            "token_secret": "region-eu", "federate": ["up"], "interval": "1m"});
        site.put(Kind::Region, "eu", spec).await;
        let url = "https://new.example:8420".to_owned();
        for name in ["eu", "us"] {
            let (name, url, title) = (name.to_owned(), vec![url.clone()], String::new());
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
        let (site, dir) = (site().await, tempfile::tempdir().unwrap());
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
        let regions = json!([lost, {"name": "us", "state": "unknown", "lost": null, "last": null}]);
        let table = table(&regions);
        let row: Vec<&str> = table.lines().nth(1).unwrap().split_whitespace().collect();
        assert_eq!(row, ["eu", "lost", "?/2", "0.2", "2", "90s", "no", "connection"]);
        assert_eq!(table.lines().nth(2), Some("us      unknown"));
        assert_eq!(exit_code(&regions), Exit::Problems);
    }
}
