//! `watchkeep status`: one sentence, the faults, and a line for each node. `--wide` has every process.

use super::{
    Common, api,
    client::{self, Client, Refused},
    cluster::{print_audit_head, print_level},
    exit::{Exit, Outcome, Stop},
    monitor::MISSING_ALERTS,
    output::{self, Format},
    remote_storages, system,
    table::{self, Cell as _, cells},
};
use clap::Args;
use serde_json::Value;
use std::time::{Duration, Instant};
use watchkeep_base::{clock::now, time::UnixMs};
use watchkeep_bundle::build::progress_text;
use watchkeep_model::observed::ProcessState;

const START_TIMEOUT: Duration = Duration::from_secs(30);
const REPAIRS_SHOWN_MS: u64 = 24 * 3_600_000;
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Flags of `status`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:
  watchkeep status
  watchkeep status --wide
      with ids, versions and every process

Exit code 3 when there is a fault or no quorum.")]
pub(super) struct StatusArgs {}

pub(super) fn run(common: &Common) -> Outcome {
    let (client, mut json) = read_when_started(common)?;
    let status: api::Status = api::read(&json)?;
    let storages = remote_storages::read(&client);
    // An older node does not have this route.
    let missing = client::run(client.get(MISSING_ALERTS, &[])).unwrap_or_default();
    let is_healthy = status.cluster.quorum && status.faults.is_empty() && !status.cluster.starting;
    let exit = if is_healthy { Exit::Done } else { Exit::Problems };
    if common.output == Format::Json {
        json["remote_storages"] = storages;
        json["missing_alerts"] = missing;
        output::json(&json)?;
        return Ok(exit);
    }
    if table::is_wide() {
        print_details(&client, &status)?;
    } else {
        output::line(&summary(&status, now()))?;
        print_level(&client)?;
    }
    let missing: api::MissingAlerts = api::read(&missing)?;
    if let count @ 1.. = missing.monitors {
        let monitors = if count == 1 { "monitor has" } else { "monitors have" };
        let remedy = match missing.packs.is_empty() {
            false => "an operator adds them with `watchkeep monitor --add-alerts`",
            true => "write a rule for each",
        };
        output::line(&format!(
            "\n{count} {monitors} no outage alert. `watchkeep monitor list` shows which; {remedy}."
        ))?;
    }
    print_repairs(&client)?;
    print_downloads(&status)?;
    if let Some(table) = remote_storages::table(&api::read::<Vec<_>>(&storages)?) {
        output::line(&table)?;
    }
    if table::is_wide() && !status.faults.is_empty() {
        let headings = ["code", "object", "message", "since"];
        output::line(&output::table_of(&headings, &status.faults, &|it| {
            cells![it.code, it.object, it.message, it.since]
        }))?;
    }
    Ok(exit)
}

fn read_when_started(common: &Common) -> Result<(Client, Value), Stop> {
    let mut waits_since = None;
    loop {
        let result = Client::new(common).and_then(|client| {
            let status = client::run(client.get("/api/v1/status", &[]))?;
            Ok((client, status))
        });
        let is_starting = match &result {
            Ok((_, status)) => api::read::<api::Status>(status)?.cluster.starting,
            Err(Stop::Failed(error)) => is_service_starting(common, error)?,
            Err(Stop::Usage(_)) => false,
        };
        let begin = || {
            output::note("the node is starting; waiting for it");
            Instant::now()
        };
        if !is_starting || waits_since.get_or_insert_with(begin).elapsed() >= START_TIMEOUT {
            return result;
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// With the units of earlier releases, `systemctl restart` returns before the node has its socket.
fn is_service_starting(common: &Common, error: &anyhow::Error) -> Result<bool, Stop> {
    let is_local = common.server.is_empty() && common.data_dir.is_none() && client::own_uid() == 0;
    // A node that waits for other machines may do so for long, and says why.
    let is_brief = |it: &Refused| it.code == "WK-2031" && !it.detail.contains("waiting for");
    Ok(is_local
        && error.downcast_ref::<Refused>().is_none_or(is_brief)
        && client::run(async { Ok(system::is_service_up().await) })?)
}

pub(super) fn node_name<'s>(status: &'s api::Status, id: &str) -> Option<&'s String> {
    status.nodes.iter().find(|node| node.id == id).map(|node| &node.name)
}

fn summary(status: &api::Status, now: UnixMs) -> String {
    let faults = distinct_faults(status);
    let mut parts = vec![sentence(status, faults.len())];
    parts.extend(faults.iter().map(|fault| fault.paragraph(now)));
    let row = |node: &api::NodeLine| {
        let mut state = node.state.to_string();
        if node.state == api::NodeState::Silent {
            let seen = node.last_seen.as_ref().and_then(|at| table::relative_time(at, now));
            state.extend(seen.map(|it| format!(", seen {it}")));
        }
        cells![node.name, node.address, node.role, state, node.version, components(status, node)]
    };
    let mut rows: Vec<Vec<String>> = status.nodes.iter().map(row).collect();
    let mut headings = vec!["node", "address", "role", "state", "version", "components"];
    // A confined account gets no addresses.
    if status.nodes.iter().all(|it| it.address.is_empty()) {
        headings.remove(1);
        for row in &mut rows {
            row.remove(1);
        }
    }
    parts.push(output::table(&headings, &rows));
    parts.join("\n\n")
}

fn sentence(status: &api::Status, n_faults: usize) -> String {
    let name = &status.cluster.name;
    let all = status.nodes.len();
    let ready = status.nodes.iter().filter(|it| it.state == api::NodeState::Ready).count();
    let degraded = status.nodes.iter().filter(|it| it.state == api::NodeState::Degraded).count();
    let verb = if all == 1 { "node is" } else { "nodes are" };
    let state = if degraded > 0 { "up" } else { "ready" };
    let nodes = format!("{} of {all} {verb} {state}", ready + degraded);
    match n_faults {
        _ if status.cluster.starting => {
            format!("This node has just started, and has not heard from all of cluster {name} yet.")
        }
        _ if !status.cluster.quorum => {
            format!("Cluster {name} has NO QUORUM and accepts no changes: {nodes}.")
        }
        0 if status.components.is_empty() && ready == all => {
            format!("Cluster {name} has started no program yet, and monitors nothing: {nodes}.")
        }
        0 if ready == all => format!("Cluster {name} is healthy: {nodes}."),
        // A confined account sees the states of nodes, but not their faults.
        0 if degraded > 0 => format!("Cluster {name} is running: {nodes}, {degraded} degraded."),
        0 => format!("Cluster {name} is running: {nodes}."),
        1 => format!("Cluster {name} has 1 fault: {nodes}."),
        _ => format!("Cluster {name} has {n_faults} faults: {nodes}."),
    }
}

/// "5 ready, prometheus starting"
fn components(status: &api::Status, node: &api::NodeLine) -> String {
    let own = status.components.iter().filter(|it| it.node == node.id);
    let (ready, others): (Vec<_>, Vec<_>) = own.partition(|it| it.state == ProcessState::Ready);
    let count = (!ready.is_empty()).then(|| format!("{} ready", ready.len()));
    let others = others.iter().map(|it| format!("{} {}", it.name, it.state));
    count.into_iter().chain(others).collect::<Vec<_>>().join(", ")
}

/// A fault, with all nodes that report it.
#[derive(Debug, PartialEq)]
struct Fault {
    code: String,
    /// Empty if it is the node itself.
    object: String,
    message: String,
    nodes: Vec<String>,
    since: String,
}

fn distinct_faults(status: &api::Status) -> Vec<Fault> {
    let mut faults: Vec<Fault> = Vec::new();
    for api::FaultLine { node, code, object, message, since } in status.faults.clone() {
        let about = object.strip_prefix("node/").and_then(|id| node_name(status, id));
        let object = if about.is_some() { String::new() } else { object };
        let node = about.cloned().or(node);
        match faults
            .iter_mut()
            .find(|it| (&it.code, &it.object, &it.message) == (&code, &object, &message))
        {
            Some(same) => {
                same.nodes.extend(node.filter(|it| !same.nodes.contains(it)));
                same.since = since.min(std::mem::take(&mut same.since));
            }
            None => faults.push(Fault {
                code,
                object,
                message,
                nodes: node.into_iter().collect(),
                since,
            }),
        }
    }
    faults
}

impl Fault {
    fn paragraph(&self, now: UnixMs) -> String {
        let nodes = self.nodes.join(", ");
        let place = [self.object.as_str(), &nodes].into_iter().filter(|it| !it.is_empty());
        let place = place.collect::<Vec<_>>().join(" on ");
        let since = table::relative_time(&self.since, now).unwrap_or_default();
        let lines = self.message.lines().flat_map(|it| table::wrap(it, table::MAX_WIDTH - 2));
        let heading = format!("{} {place} ({since})", self.code);
        table::wrap(&heading, table::MAX_WIDTH)
            .into_iter()
            .chain(lines.map(|it| format!("  {it}")))
            .collect::<Vec<_>>()
            .join("\n")
    }
}

fn print_details(client: &Client, status: &api::Status) -> Result<(), Stop> {
    let api::ClusterLine { name, id, term, index, .. } = &status.cluster;
    let quorum = if status.cluster.quorum { "quorum" } else { "NO QUORUM" };
    output::line(&format!("cluster {name} ({id}), {quorum}, term {term}, index {index}\n"))?;
    print_audit_head(&status.cluster.audit_head)?;
    print_level(client)?;
    let headings = ["name", "id", "address", "role", "state", "version", "commit", "last_seen"];
    output::line(&output::table_of(&headings, &status.nodes, &|it| {
        cells![it.name, it.id, it.address, it.role, it.state, it.version, it.commit, it.last_seen]
    }))?;
    let headings = ["node", "name", "version", "state", "pid", "restarts", "since", "error"];
    Ok(output::line(&output::table_of(&headings, &status.components, &|it| {
        let node = node_name(status, &it.node).unwrap_or(&it.node);
        let error = it.error.as_ref().and_then(|it| it.lines().next()).unwrap_or_default();
        let error: String = error.chars().take(80).collect();
        cells![node, it.name, it.version, it.state, it.pid, it.restarts, it.since, error]
    }))?)
}

/// Most repairs are over before anybody could see a fault. An older node has none, and not every account may read them.
fn print_repairs(client: &Client) -> Result<(), Stop> {
    let since = UnixMs(now().0.saturating_sub(REPAIRS_SHOWN_MS)).to_string();
    let query = [("verb", "repair"), ("since", since.as_str()), ("limit", "10")];
    let audit = client::run(client.get("/api/v1/audit", &query)).unwrap_or_default();
    for record in api::read::<api::AuditPage>(&audit)?.items {
        let ago = table::relative_time(&record.at, now()).unwrap_or_default();
        let sentence = format!("Repair of {}, {ago}: {}", record.about.cell(), record.why);
        output::line(&format!("\n{}", table::wrap(&sentence, table::MAX_WIDTH).join("\n")))?;
    }
    Ok(())
}

/// Programs that are being downloaded, and those that could be.
fn print_downloads(status: &api::Status) -> Result<(), Stop> {
    for api::DownloadLine { node, name, version, bytes, total_bytes, .. } in &status.downloads {
        let node = node_name(status, node).cell();
        let progress = progress_text(*bytes, *total_bytes);
        output::line(&format!("{node} downloads {name} {version}: {progress}"))?;
    }
    let offered = &status.offered;
    if !offered.is_empty() {
        output::line(&format!(
            "the cluster can also download and run {}:\n  watchkeep settings set bundles.download={}",
            offered.join(" and "),
            offered.join(",")
        ))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn cluster(faults: &Value) -> String {
        let node = |n: u8| {
            json!({"id": format!("10{n}"), "name": format!("mon{n}"), "address": format!("10.0.0.{n}"),
                "role": "voter", "state": "ready", "version": "0.4.0"})
        };
        let component =
            |name: &str, state: &str| json!({"node": "101", "name": name, "state": state});
        let status = api::sample(
            json!({"cluster": {"name": "main", "quorum": true}, "nodes": [node(1), node(2), node(3)],
            "components": [component("alertmanager", "ready"), component("prometheus", "starting")], "faults": faults}),
        );
        summary(&status, UnixMs::parse("2026-11-21T12:00:00Z").unwrap())
    }

    #[test]
    fn a_healthy_cluster_is_a_sentence_and_its_nodes() {
        let text = cluster(&json!([]));
        assert!(text.starts_with("Cluster main is healthy: 3 of 3 nodes are ready.\n"), "{text}");
        assert!(
            text.contains("1 ready, prometheus starting") && text.lines().count() == 6,
            "{text}"
        );
    }

    #[test]
    fn a_cluster_that_still_unpacks_its_programs_is_not_healthy() {
        let status = api::sample(
            json!({"cluster": {"name": "main", "quorum": true}, "nodes": [{"state": "ready"}]}),
        );
        assert!(sentence(&status, 0).contains("monitors nothing"));
    }

    #[test]
    fn nothing_is_claimed_about_what_a_confined_account_cannot_see() {
        let status = api::sample(json!({"cluster": {"name": "main", "quorum": true},
            "nodes": [{"name": "mon1", "address": "", "state": "degraded"}]}));
        let text = summary(&status, UnixMs(0));
        assert!(
            text.starts_with("Cluster main is running: 1 of 1 node is up, 1 degraded."),
            "{text}"
        );
        assert!(!text.contains("ADDRESS"), "{text}");
    }

    #[test]
    fn faults_come_first_and_each_once_with_its_nodes() {
        let fault = |node: &str, object: &str, minute: u8| {
            json!({"node": node, "code": "WK-3014", "object": object, "message": "it is missing",
                "since": format!("2026-11-21T11:{minute}:00Z")})
        };
        let text = cluster(&json!([
            fault("mon1", "component/grafana", 57),
            fault("mon2", "component/grafana", 50),
            fault("mon1", "node/103", 59),
        ]));
        let expected = "Cluster main has 2 faults: 3 of 3 nodes are ready.\n\n\
            WK-3014 component/grafana on mon1, mon2 (10 min ago)\n  it is missing\n\n\
            WK-3014 mon3 (1 min ago)\n  it is missing\n\nNODE";
        assert!(text.starts_with(expected), "{text}");
    }
}
