//! `watchkeep upgrade`: uploads a file, then prints the progress until all nodes are done. Interrupting the command does
//! not stop the upgrade.

use super::{
    Common,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
};
use anyhow::{Context as _, anyhow};
use clap::Args;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use std::{
    fs::File,
    io::Seek as _,
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::time::{Instant, sleep};
use tokio_util::io::ReaderStream;

const PATH: &str = "/api/v1/upgrade";
const CHUNK_BYTES: usize = 1 << 20;
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The node that is polled gets replaced like the others, and may come back with the old binary.
const MAX_SILENCE: Duration = Duration::from_secs(90);

/// Flags of `upgrade`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep upgrade watchkeep-new --rehearse
      every node fetches the binary and tests whether it runs there
  watchkeep upgrade watchkeep-new
      a new binary on all nodes; their programs keep running
  watchkeep upgrade components.wkb
      new versions of the programs, one replica at a time
  watchkeep upgrade
      shows the progress
  watchkeep upgrade --back
      the previous binary, until `watchkeep members level confirm`

Exit code 3 when a rehearsal finds a problem.")]
pub(super) struct UpgradeArgs {
    /// Watchkeep binary, or bundle of programs [default: show the last upgrade]
    #[arg(group = "target")]
    file: Option<PathBuf>,
    /// Only check the file or the way back, on every node
    #[arg(long, requires = "target", conflicts_with = "stop")]
    rehearse: bool,
    /// Also accept versions older than the present ones
    #[arg(long, requires = "file", conflicts_with_all = ["back", "stop"])]
    allow_older: bool,
    /// Return to the binary that ran before
    #[arg(long, group = "target", conflicts_with = "stop")]
    back: bool,
    /// Stop the upgrade: no further node gets the new binary
    #[arg(long, conflicts_with = "file")]
    stop: bool,
    /// Do not wait until all nodes are done
    #[arg(long)]
    no_wait: bool,
}

pub(super) fn run(common: &Common, args: &UpgradeArgs) -> Outcome {
    let client = Client::new(common)?;
    client::run(async {
        let request = match &args.file {
            Some(file) => {
                let uploaded = send(&client, args, file).await?;
                print_uploaded(&uploaded);
                let sha256 = &uploaded["binary"]["sha256"];
                if sha256.is_null() {
                    return follow_programs(&client, common, args, &uploaded).await;
                }
                json!({ "sha256": sha256, "rehearsal": args.rehearse })
            }
            None if args.back => json!({ "back": true, "rehearsal": args.rehearse }),
            None if args.stop => {
                let response = client.send(Method::DELETE, PATH, |request| request).await?;
                return show(common, &response.json().await?);
            }
            None => return show(common, &client.get(PATH, &[]).await?),
        };
        if !args.rehearse
            && std::env::current_exe().is_ok_and(|own| own == Path::new("/usr/bin/watchkeep"))
        {
            output::note(
                "note: this replaces the program of a package, and dpkg or rpm will go on showing the package's version",
            );
        }
        let begun = client.change(Method::POST, PATH, &request).await?;
        if args.no_wait { show(common, &begun) } else { follow(&client, common, &begun).await }
    })
}

/// Uploads the file to one node. The response says what it contains.
async fn send(client: &Client, args: &UpgradeArgs, path: &Path) -> Result<Value, Stop> {
    let shown = path.display();
    let file = File::open(path).with_context(|| format!("cannot open {shown}"))?;
    output::note(&format!("sending {shown}"));
    let query = [("rehearsal", args.rehearse), ("allow_older", args.allow_older)];
    let fill = |request: RequestBuilder| {
        let request = request.query(&query).header("content-type", "application/octet-stream");
        // An attempt at another node may have read a part of it.
        match file.try_clone().and_then(|mut file| file.rewind().map(|()| file)) {
            Ok(file) => {
                let parts =
                    ReaderStream::with_capacity(tokio::fs::File::from_std(file), CHUNK_BYTES);
                request.body(reqwest::Body::wrap_stream(parts))
            }
            Err(_) => request,
        }
    };
    let response = client.send(Method::POST, &format!("{PATH}/file"), fill).await?;
    Ok(response.json().await?)
}

fn print_uploaded(uploaded: &Value) {
    let signer =
        uploaded["signer"].as_str().map_or("not signed".into(), |id| format!("signed by {id}"));
    if let (Some(version), Some(sha256)) =
        (uploaded["binary"]["version"].as_str(), uploaded["binary"]["sha256"].as_str())
    {
        output::note(&format!("watchkeep {version}, sha256 {sha256}, {signer}"));
    }
    for what in ["added", "present", "older"] {
        for program in uploaded["programs"][what].as_array().into_iter().flatten() {
            output::note(&format!("{what:<8} {}", program.as_str().unwrap_or_default()));
        }
    }
}

/// Prints the progress until all nodes are done.
async fn follow(client: &Client, common: &Common, begun: &Value) -> Outcome {
    let since = &begun["plan"]["since"];
    let (mut last_line, mut last_response) = (String::new(), Instant::now());
    loop {
        match client.get(PATH, &[]).await {
            // A node that has just started may not know it yet.
            Ok(state) if state["plan"]["since"] != *since => {
                if last_response.elapsed() >= MAX_SILENCE {
                    return Err(Stop::Failed(anyhow!("another upgrade has taken its place")));
                }
            }
            Ok(state) if state["plan"]["state"] != "running" => {
                return print_result(common, &state);
            }
            Ok(state) => {
                last_response = Instant::now();
                let now = progress(&state["plan"]);
                if now != last_line {
                    output::note(&now);
                    last_line = now;
                }
            }
            Err(error) if last_response.elapsed() >= MAX_SILENCE => return Err(error),
            Err(_) => {}
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// One line with the number of finished nodes, and what the upgrade waits for.
fn progress(plan: &Value) -> String {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let nodes = plan["nodes"].as_array().map_or(&[][..], Vec::as_slice);
    let n_done = nodes.iter().filter(|node| node["state"] == "done").count();
    let wait = &plan["waits"];
    let (node, version) = (text(&wait["node"]), text(&plan["to"]["version"]));
    let limit = match plan["rehearsal"] == true {
        true => "the rehearsal ends in 20 seconds unless it does",
        false => "the upgrade waits for 15 minutes at most, and `watchkeep upgrade --stop` ends it",
    };
    let now = match wait["on"].as_str() {
        Some("file") => format!("{node} fetches {version} and tries it"),
        Some("exchange") => format!("{node} changes to {version}"),
        Some("answer") => format!("{node} does not respond; {limit}"),
        Some("quorum") => {
            format!("waiting until {node} responds, since the others cannot spare a node; {limit}")
        }
        Some("program") => {
            format!("{} on {node} has to get its state back", text(&wait["program"]))
        }
        _ if n_done == nodes.len() => "finishing".to_owned(),
        _ => "choosing the next node".to_owned(),
    };
    format!("{n_done} of {} nodes done: {now}", nodes.len())
}

fn print_result(common: &Common, state: &Value) -> Outcome {
    let plan = &state["plan"];
    let (version, why) = (&plan["to"]["version"], plan["why"].as_str().unwrap_or_default());
    let (done, rehearsal) = (plan["state"] == "done", plan["rehearsal"] == true);
    if common.output == Format::Json {
        output::json(state)?;
    }
    let version = version.as_str().unwrap_or_default();
    match (done, rehearsal) {
        (true, true) => output::note(&format!("{version} can run on every node")),
        (true, false) => output::note(&format!(
            "every node runs {version}; until `watchkeep members level confirm`, `watchkeep upgrade \
             --back` returns to the binary from before"
        )),
        (false, true) => {
            output::note(&format!("{version} cannot run everywhere: {why}"));
            return Ok(Exit::Problems);
        }
        (false, false) => return Err(Stop::Failed(anyhow!("the upgrade was stopped: {why}"))),
    }
    Ok(Exit::Done)
}

fn show(common: &Common, state: &Value) -> Outcome {
    if common.output == Format::Json {
        output::json(state)?;
        return Ok(Exit::Done);
    }
    let plan = &state["plan"];
    if plan.is_null() {
        output::line("no upgrade yet")?;
        return Ok(Exit::Done);
    }
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let what = if plan["rehearsal"] == true { "rehearsal" } else { "upgrade" };
    let (version, how) = (text(&plan["to"]["version"]), text(&plan["state"]));
    let why = match plan["why"].as_str() {
        None | Some("") => String::new(),
        Some(why) => format!(": {why}"),
    };
    output::line(&format!("{what} to {version}, {how}{why}"))?;
    if how == "running" {
        output::line(&progress(plan))?;
    }
    let row = |node: &Value| vec![text(&node["name"]), text(&node["state"]), text(&node["why"])];
    let rows: Vec<_> = plan["nodes"].as_array().into_iter().flatten().map(row).collect();
    output::line(&output::table(&["node", "state", "why"], &rows))?;
    if let Some(back) = state["back"]["version"].as_str() {
        output::line(&format!("`watchkeep upgrade --back` returns to {back}"))?;
    }
    Ok(Exit::Done)
}

/// Prints the progress until the programs of a bundle run in their new versions, or fail.
async fn follow_programs(
    client: &Client,
    common: &Common,
    args: &UpgradeArgs,
    uploaded: &Value,
) -> Outcome {
    if common.output == Format::Json {
        output::json(uploaded)?;
    }
    let wanted: Vec<(String, String)> = named(&uploaded["programs"]["added"]);
    if args.rehearse || args.no_wait || wanted.is_empty() {
        return Ok(Exit::Done);
    }
    let (mut last_line, mut last_response) = (String::new(), Instant::now());
    loop {
        match client.get("/api/v1/status", &[]).await {
            Ok(status) => {
                last_response = Instant::now();
                match programs(&status, &wanted)? {
                    None => break,
                    Some(now) if now != last_line => {
                        output::note(&now);
                        last_line = now;
                    }
                    Some(_) => {}
                }
            }
            Err(error) if last_response.elapsed() >= MAX_SILENCE => return Err(error),
            Err(_) => {}
        }
        sleep(POLL_INTERVAL).await;
    }
    output::note("all programs run in the new version");
    Ok(Exit::Done)
}

/// Name and version of `NAME VERSION ARCH`.
fn named(items: &Value) -> Vec<(String, String)> {
    let items = items.as_array().into_iter().flatten().filter_map(Value::as_str);
    let split = |item: &str| {
        let mut words = item.split(' ').map(str::to_owned);
        Some((words.next()?, words.next()?))
    };
    items.filter_map(split).collect()
}

/// Describes the replicas that are still pending; `None` if all are done.
fn programs(status: &Value, wanted: &[(String, String)]) -> Result<Option<String>, Stop> {
    let mut pending = Vec::new();
    for line in status["components"].as_array().into_iter().flatten() {
        let of = |field: &str| line[field].as_str().unwrap_or_default();
        let Some((name, version)) = wanted.iter().find(|(name, _)| name == of("name")) else {
            continue;
        };
        if !line["running"].is_null() && of("version") == version {
            let (running, error) = (of("running"), of("error"));
            let detail =
                format!("{name} {version} does not stay up, {running} runs again: {error}");
            return Err(Stop::Failed(anyhow!(detail)));
        }
        if of("version") != version || of("state") != "ready" {
            pending.push(format!("{name} {version}"));
        }
    }
    pending.sort();
    Ok((!pending.is_empty()).then(|| format!("still to come: {}", pending.join(", "))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_says_how_many_are_done_and_what_is_waited_for() {
        let plan = |wait: Value| {
            json!({"to": {"version": "2.0.0"}, "waits": wait,
                "nodes": [{"state": "done"}, {"state": "exchanging"}, {"state": "ready"}]})
        };
        let line = progress(&plan(json!({"node": "mon2", "on": "exchange"})));
        assert_eq!(line, "1 of 3 nodes done: mon2 changes to 2.0.0");
        let line =
            progress(&plan(json!({"node": "mon3", "on": "program", "program": "prometheus"})));
        assert!(line.ends_with("prometheus on mon3 has to get its state back"), "{line}");
        assert!(progress(&plan(Value::Null)).ends_with("choosing the next node"));
    }

    #[test]
    fn programs_are_waited_for_until_each_replica_runs_the_new_version() {
        let wanted = named(&json!(["prometheus 3.6.0 amd64", "mysqld_exporter 1 amd64"]));
        assert_eq!(wanted[0], ("prometheus".to_owned(), "3.6.0".to_owned()));
        let line = |version: &str, state: &str| json!({"name": "prometheus", "version": version, "state": state});
        let of = |lines: &[Value]| programs(&json!({ "components": lines }), &wanted);
        let pending = of(&[line("3.6.0", "ready"), line("3.5.0", "ready")]).unwrap().unwrap();
        assert_eq!(pending, "still to come: prometheus 3.6.0");
        assert!(of(&[line("3.6.0", "starting")]).unwrap().is_some());
        assert_eq!(of(&[line("3.6.0", "ready"), line("3.6.0", "ready")]).unwrap(), None);
        let mut failed = line("3.6.0", "back_off");
        failed["running"] = "3.5.0".into();
        assert!(of(&[failed]).is_err());
    }
}
