//! `watchkeep upgrade`: uploads a file, then prints the progress until all nodes are done. Interrupting the command does
//! not stop the upgrade.

use super::{
    Common, api,
    client::{self, Client},
    exit::{Exit, Outcome, Stop},
    output::{self, Format},
    table::cells,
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
use watchkeep_model::observed::ProcessState;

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
                let json = send(&client, args, file).await?;
                let uploaded: api::UpgradeFile = api::read(&json)?;
                print_uploaded(&uploaded);
                let Some(binary) = &uploaded.binary else {
                    if common.output == Format::Json {
                        output::json(&json)?;
                    }
                    return follow_programs(&client, args, &uploaded).await;
                };
                json!({ "sha256": binary.sha256, "rehearsal": args.rehearse })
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

fn print_uploaded(uploaded: &api::UpgradeFile) {
    let signer =
        uploaded.signer.as_ref().map_or("not signed".into(), |id| format!("signed by {id}"));
    if let Some(api::UpgradeBuild { version, sha256, .. }) = &uploaded.binary {
        output::note(&format!("watchkeep {version}, sha256 {sha256}, {signer}"));
    }
    let Some(api::UpgradePrograms { added, present, older }) = &uploaded.programs else { return };
    for (what, programs) in [("added", added), ("present", present), ("older", older)] {
        for program in programs {
            output::note(&format!("{what:<8} {program}"));
        }
    }
}

/// Prints the progress until all nodes are done.
async fn follow(client: &Client, common: &Common, begun: &Value) -> Outcome {
    let since = api::read::<api::Upgrade>(begun)?.plan.map(|it| it.since);
    let mut last_line = String::new();
    let mut last_response = Instant::now();
    loop {
        match client.get(PATH, &[]).await {
            Ok(json) => {
                let plan = api::read::<api::Upgrade>(&json)?.plan;
                match plan.filter(|it| Some(&it.since) == since.as_ref()) {
                    Some(plan) if plan.state != api::UpgradeState::Running => {
                        if common.output == Format::Json {
                            output::json(&json)?;
                        }
                        return print_result(&plan);
                    }
                    Some(plan) => {
                        last_response = Instant::now();
                        let now = progress(&plan);
                        if now != last_line {
                            output::note(&now);
                            last_line = now;
                        }
                    }
                    // A node that has just started may not know it yet.
                    None if last_response.elapsed() < MAX_SILENCE => {}
                    None => {
                        return Err(Stop::Failed(anyhow!("another upgrade has taken its place")));
                    }
                }
            }
            Err(error) if last_response.elapsed() >= MAX_SILENCE => return Err(error),
            Err(_) => {}
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// One line with the number of finished nodes, and what the upgrade waits for.
fn progress(plan: &api::UpgradePlan) -> String {
    use api::UpgradeObstacle::{Answer, Exchange, File, Program, Quorum};
    let nodes = &plan.nodes;
    let n_done = nodes.iter().filter(|node| node.state == api::UpgradeNodeState::Done).count();
    let wait = plan.waits.as_ref();
    let node = wait.map_or("", |it| &it.node);
    let program = wait.and_then(|it| it.program.as_deref()).unwrap_or_default();
    let version = &plan.to.version;
    let limit = match plan.rehearsal {
        true => "the rehearsal ends in 20 seconds unless it does",
        false => "the upgrade waits for 15 minutes at most, and `watchkeep upgrade --stop` ends it",
    };
    let now = match wait.and_then(|it| it.on.known()) {
        Some(File) => format!("{node} fetches {version} and tries it"),
        Some(Exchange) => format!("{node} changes to {version}"),
        Some(Answer) => format!("{node} does not respond; {limit}"),
        Some(Quorum) => {
            format!("waiting until {node} responds, since the others cannot spare a node; {limit}")
        }
        Some(Program) => format!("{program} on {node} has to get its state back"),
        _ if n_done == nodes.len() => "finishing".to_owned(),
        _ => "choosing the next node".to_owned(),
    };
    format!("{n_done} of {} nodes done: {now}", nodes.len())
}

fn print_result(plan: &api::UpgradePlan) -> Outcome {
    let version = &plan.to.version;
    let why = &plan.why;
    match (plan.state == api::UpgradeState::Done, plan.rehearsal) {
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
    let state: api::Upgrade = api::read(state)?;
    let Some(plan) = &state.plan else {
        output::line("no upgrade yet")?;
        return Ok(Exit::Done);
    };
    let what = if plan.rehearsal { "rehearsal" } else { "upgrade" };
    let why = if plan.why.is_empty() { String::new() } else { format!(": {}", plan.why) };
    output::line(&format!("{what} to {}, {}{why}", plan.to.version, plan.state))?;
    if plan.state == api::UpgradeState::Running {
        output::line(&progress(plan))?;
    }
    output::line(&output::table_of(&["node", "state", "why"], &plan.nodes, &|it| {
        cells![it.name, it.state, it.why]
    }))?;
    if let Some(back) = state.back.map(|it| it.version) {
        output::line(&format!("`watchkeep upgrade --back` returns to {back}"))?;
    }
    Ok(Exit::Done)
}

/// Prints the progress until the programs of a bundle run in their new versions, or fail.
async fn follow_programs(
    client: &Client,
    args: &UpgradeArgs,
    uploaded: &api::UpgradeFile,
) -> Outcome {
    let wanted = uploaded.programs.as_ref().map(|it| named(&it.added)).unwrap_or_default();
    if args.rehearse || args.no_wait || wanted.is_empty() {
        return Ok(Exit::Done);
    }
    let mut last_line = String::new();
    let mut last_response = Instant::now();
    loop {
        match client.status().await {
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
fn named(items: &[String]) -> Vec<(String, String)> {
    let split = |item: &String| {
        let mut words = item.split(' ').map(str::to_owned);
        Some((words.next()?, words.next()?))
    };
    items.iter().filter_map(split).collect()
}

/// Describes the replicas that are still pending; `None` if all are done.
fn programs(status: &api::Status, wanted: &[(String, String)]) -> Result<Option<String>, Stop> {
    let mut pending = Vec::new();
    for line in &status.components {
        let Some((name, version)) = wanted.iter().find(|(name, _)| *name == line.name) else {
            continue;
        };
        if let Some(running) = &line.running
            && line.version == *version
        {
            let error = line.error.as_deref().unwrap_or_default();
            let detail =
                format!("{name} {version} does not stay up, {running} runs again: {error}");
            return Err(Stop::Failed(anyhow!(detail)));
        }
        if line.version != *version || line.state != ProcessState::Ready {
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
            api::sample(json!({"to": {"version": "2.0.0"}, "waits": wait,
                "nodes": [{"state": "done"}, {"state": "exchanging"}, {"state": "ready"}]}))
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
        let wanted = named(&["prometheus 3.6.0 amd64".into(), "mysqld_exporter 1 amd64".into()]);
        assert_eq!(wanted[0], ("prometheus".to_owned(), "3.6.0".to_owned()));
        let line = |version: &str, state: &str| json!({"name": "prometheus", "version": version, "state": state});
        let of = |lines: &[Value]| programs(&api::sample(json!({ "components": lines })), &wanted);
        let pending = of(&[line("3.6.0", "ready"), line("3.5.0", "ready")]).unwrap().unwrap();
        assert_eq!(pending, "still to come: prometheus 3.6.0");
        assert!(of(&[line("3.6.0", "starting")]).unwrap().is_some());
        assert_eq!(of(&[line("3.6.0", "ready"), line("3.6.0", "ready")]).unwrap(), None);
        let mut failed = line("3.6.0", "back_off");
        failed["running"] = "3.5.0".into();
        assert!(of(&[failed]).is_err());
    }
}
