//! How far a node that was started has come. Pure.

use super::Inspection;
use crate::api;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    net::{IpAddr, SocketAddr},
};
use watchkeep_bundle::build::progress_text;

/// Further nodes stay learners.
const MAX_VOTERS: usize = 7;
/// A program that has exited this often will not become ready by waiting.
const MAX_RESTARTS: u64 = 3;
/// The cluster monitors and notifies without these.
const OPTIONAL: [&str; 2] = ["grafana", "thanos"];

/// What a machine reports of its node. It has no `Debug`, since it may hold a password.
#[derive(Serialize, Deserialize)]
pub(super) enum NodeState {
    /// Its process has exited, with this error.
    Down(String),
    /// With what it waits for.
    Starting(String),
    Serving {
        #[serde(deserialize_with = "watchkeep_web::lenient::object")]
        status: Box<api::Status>,
        portal: String,
        first_password: Option<String>,
    },
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Progress {
    Waiting(String),
    /// Waiting that has no time limit while the text changes.
    Downloading(String),
    Failed(String),
    Ready,
}

impl NodeState {
    fn status(&self) -> Option<&api::Status> {
        match self {
            Self::Serving { status, .. } => Some(status),
            Self::Down(_) | Self::Starting(_) => None,
        }
    }

    pub(super) fn faults(&self) -> &[api::FaultLine] {
        self.status().map_or(&[], |it| &it.faults)
    }

    /// Each program whose download has failed, with the message.
    pub(super) fn failed_downloads(&self) -> BTreeMap<String, String> {
        let faults = self.faults().iter().filter(|it| it.code == "WK-3021");
        faults.map(|it| (it.object.replace("program/", ""), it.message.clone())).collect()
    }
}

/// The addresses of the other nodes that run.
pub(super) fn others(state: &NodeState, machine: &Inspection) -> Vec<IpAddr> {
    // A dead member is only a warning, since this machine may have come to replace it.
    let running = state.status().into_iter().flat_map(|it| &it.nodes).filter(|it| it.is_up());
    let addresses = running.filter_map(|it| it.address.parse::<IpAddr>().ok());
    addresses.filter(|it| Some(*it) != machine.address).collect()
}

/// Where those listen, if they have the ports of `machine`. The cluster port has proven itself by now.
pub(super) fn sockets_of_others(state: &NodeState, machine: &Inspection) -> Vec<SocketAddr> {
    let Some(status) = state.status() else { return Vec::new() };
    let ports = machine.ports;
    let mut found = Vec::new();
    for address in others(state, machine) {
        let nodes = status.nodes.iter().filter(|it| it.address == address.to_string());
        let components =
            status.components.iter().filter(|it| nodes.clone().any(|node| node.id == it.node));
        let of_programs = components.filter_map(|it| match it.name.as_str() {
            "alertmanager" => Some(ports.gossip),
            "thanos_sidecar" => Some(ports.thanos_grpc),
            _ => None,
        });
        found.extend(of_programs.chain([ports.scrape]).map(|it| SocketAddr::new(address, it)));
    }
    found
}

/// For a machine that installs itself: it is ready when the other nodes are, too.
pub(super) fn of_cluster(state: &NodeState, machine: &Inspection) -> Progress {
    let of_other = |address: IpAddr| match of(
        state,
        &Inspection { address: Some(address), ..machine.clone() },
    ) {
        Progress::Ready => None,
        Progress::Failed(text) => Some(Progress::Failed(format!("on {address}, {text}"))),
        Progress::Waiting(text) | Progress::Downloading(text) => {
            Some(Progress::Waiting(format!("on {address}, {text}")))
        }
    };
    match of(state, machine) {
        Progress::Ready => {
            others(state, machine).into_iter().find_map(of_other).unwrap_or(Progress::Ready)
        }
        own => own,
    }
}

/// Nodes that start together wait for each other like this. It is an obstacle only if it lasts.
fn is_brief_wait(text: &str) -> bool {
    let usual = ["takes no part in formation", "does not see all machines", "holds a proposal"];
    let seconds = text.strip_suffix(" s").and_then(|it| it.rsplit(' ').next()?.parse::<u64>().ok());
    usual.iter().any(|it| text.contains(it)) && seconds.is_some_and(|it| it < 15)
}

/// Leaves out the steps of a formation that goes well.
fn startup_text(text: &str) -> String {
    let steps = [
        "everybody is here",
        "formed",
        "proposing",
        "taking the agreed",
        "starting over",
        "joining the cluster",
        "serving at",
    ];
    if steps.iter().any(|it| text.starts_with(it))
        || text.contains("this node is in cluster")
        || text.split("; ").all(is_brief_wait)
    {
        "joining the other nodes".into()
    } else if text.contains("connection refused") {
        format!("{text} (it has not started yet, or a firewall rejects the port)")
    } else {
        text.to_owned()
    }
}

pub(super) fn of(state: &NodeState, machine: &Inspection) -> Progress {
    let address = machine.address;
    let status = match state {
        NodeState::Down(error) => return Progress::Failed(error.clone()),
        NodeState::Starting(text) => return Progress::Waiting(startup_text(text)),
        NodeState::Serving { status, .. } => status,
    };
    // Its status still lacks the other nodes' programs and faults.
    if status.cluster.starting {
        return Progress::Waiting("joining the other nodes".into());
    }
    if !status.cluster.quorum || status.nodes.is_empty() {
        return Progress::Waiting("waiting for a majority of the nodes".into());
    }
    // A wiped machine is there twice, until its new node has replaced the old one.
    let own =
        || status.nodes.iter().filter(|it| address.is_none_or(|own| it.address == own.to_string()));
    let is_full =
        status.nodes.iter().filter(|it| it.role != api::NodeRole::Learner).count() >= MAX_VOTERS;
    let is_silent = own().any(|it| it.state == api::NodeState::Silent);
    let will_vote = !is_full && own().any(|it| it.role == api::NodeRole::Learner);
    if is_silent || will_vote {
        return Progress::Waiting("catching up with the cluster".into());
    }
    let failed = state.failed_downloads();
    if let Some((program, message)) = failed.iter().find(|it| !OPTIONAL.contains(&it.0.as_str())) {
        return Progress::Failed(format!("the cluster runs, but {program} {message}"));
    }
    let awaited = || status.downloads.iter().filter(|it| !failed.contains_key(&it.name));
    // Faults have the name of their node, and all else its id.
    let is_own = |node: &str| own().any(|it| it.id == node || it.name == node);
    let download =
        |it: &api::DownloadLine| format!("{} {}", it.name, progress_text(it.bytes, it.total_bytes));
    let downloads: Vec<String> = awaited().filter(|it| is_own(&it.node)).map(download).collect();
    if !downloads.is_empty() {
        return Progress::Downloading(format!("downloading {}", downloads.join(", ")));
    }
    let components: Vec<_> = status.components.iter().filter(|it| is_own(&it.node)).collect();
    let faults: Vec<_> =
        status.faults.iter().filter(|it| it.node.as_deref().is_some_and(is_own)).collect();
    let lacks_programs = awaited().next().is_some()
        || faults.iter().any(|it| it.code == "WK-3014")
        || components.is_empty()
        || !machine.programs.iter().all(|name| status.components.iter().any(|it| it.name == *name));
    if lacks_programs {
        return Progress::Waiting("waiting for its programs".into());
    }
    of_programs(&components, &faults)
}

fn of_programs(components: &[&api::ComponentLine], faults: &[&api::FaultLine]) -> Progress {
    use watchkeep_model::observed::ProcessState::{BackOff, Ready, Unhealthy};
    let unready = || components.iter().copied().filter(|it| it.state != Ready);
    let error = |it: &api::ComponentLine, verb: &str| {
        format!("{} {verb}: {}", it.name, it.error.as_deref().unwrap_or("see `watchkeep logs`"))
    };
    if let Some(it) = unready().find(|it| it.state == BackOff && it.restarts >= MAX_RESTARTS) {
        return Progress::Failed(error(it, "keeps exiting"));
    }
    if let Some(it) = unready().find(|it| it.state == BackOff || it.state == Unhealthy) {
        return Progress::Waiting(error(it, "is not ready"));
    }
    let never_started = faults.iter().find_map(|fault| {
        let name = fault.object.strip_prefix("component/")?;
        let is_missing = components.iter().all(|it| it.name != name);
        is_missing.then(|| format!("{name} has not started: {}", fault.message))
    });
    match unready().map(|it| it.name.as_str()).collect::<Vec<_>>().join(", ") {
        names if names.is_empty() => never_started.map_or(Progress::Ready, Progress::Waiting),
        names => Progress::Waiting(format!("starting {names}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn progress(change: impl FnOnce(&mut Value)) -> Progress {
        let node = |id: &str, address: &str| json!({"id": id, "name": id, "address": address, "role": "voter", "state": "ready"});
        let mut status = json!({"cluster": {"quorum": true}, "faults": [],
            "nodes": [node("1", "10.0.0.1"), node("2", "10.0.0.2")],
            "components": [{"node": "1", "name": "prometheus", "state": "ready"}]});
        change(&mut status);
        let status = api::sample(status);
        let state = NodeState::Serving { status, portal: String::new(), first_password: None };
        let address = Some([10, 0, 0, 1].into());
        let programs = vec!["prometheus".into()];
        of(&state, &Inspection { address, programs, ..Inspection::default() })
    }

    #[test]
    fn a_node_is_ready_when_it_votes_and_its_programs_have_started() {
        let waiting = |text: &str| Progress::Waiting(text.into());
        assert_eq!(progress(|it| it["nodes"][1]["state"] = json!("silent")), Progress::Ready);
        assert_eq!(
            progress(|it| it["cluster"]["starting"] = json!(true)),
            waiting("joining the other nodes")
        );
        assert_eq!(
            progress(|it| it["nodes"][0]["role"] = json!("learner")),
            waiting("catching up with the cluster")
        );
        assert_eq!(
            progress(|it| it["components"][0]["node"] = json!("2")),
            waiting("waiting for its programs")
        );
        assert_eq!(
            progress(|it| it["components"][0]["state"] = json!("starting")),
            waiting("starting prometheus")
        );
    }

    #[test]
    fn a_download_shows_its_progress_and_only_a_needed_one_fails_the_wait() {
        let download =
            json!([{"node": "1", "name": "thanos", "bytes": 2_000_000, "total_bytes": 9_000_000}]);
        assert_eq!(
            progress(|it| it["downloads"] = download),
            Progress::Downloading("downloading thanos 2 of 9 MB".into())
        );
        let fault = |name: &str| json!([{"code": "WK-3021", "object": format!("program/{name}"), "message": "cannot be downloaded"}]);
        assert_eq!(
            progress(|it| it["faults"] = fault("prometheus")),
            Progress::Failed("the cluster runs, but prometheus cannot be downloaded".into())
        );
        let retry = json!([{"node": "1", "name": "thanos"}]);
        assert_eq!(
            progress(|it| {
                it["faults"] = fault("thanos");
                it["downloads"] = retry;
            }),
            Progress::Ready
        );
    }

    #[test]
    fn a_program_that_exits_is_not_ready() {
        let after = |restarts: u64| {
            let line = json!({"node": "1", "name": "prometheus", "state": "back_off", "restarts": restarts, "error": "no room"});
            progress(|it| it["components"][0] = line)
        };
        assert_eq!(after(0), Progress::Waiting("prometheus is not ready: no room".into()));
        assert_eq!(after(3), Progress::Failed("prometheus keeps exiting: no room".into()));
    }

    #[test]
    fn a_starting_node_shows_obstacles_and_no_inner_states() {
        assert_eq!(startup_text("formed"), "joining the other nodes");
        let after = |seconds: u8| {
            startup_text(&format!(
                "waiting for b:8421: it does not see all machines yet, {seconds} s"
            ))
        };
        assert_eq!(after(0), "joining the other nodes");
        assert!(after(40).contains("does not see"));
        assert!(startup_text("waiting for b:8421: connection refused, 35 s").contains("firewall"));
    }
}
