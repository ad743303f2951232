//! How far a node that was started has come. Pure.

use super::Inspection;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use watchkeep_bundle::build::progress_text;

/// Further nodes stay learners.
const MAX_VOTERS: usize = 7;

/// What a machine reports of its node. It has no `Debug`, since it may hold a password.
#[derive(Serialize, Deserialize)]
pub(super) enum NodeState {
    /// Its process has exited, with this error.
    Down(String),
    /// With what it waits for.
    Starting(String),
    Serving {
        status: Value,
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

pub(super) fn of(state: &NodeState, machine: &Inspection) -> Progress {
    let address = machine.address;
    let status = match state {
        NodeState::Down(error) => return Progress::Failed(error.clone()),
        NodeState::Starting(text) => return Progress::Waiting(text.clone()),
        NodeState::Serving { status, .. } => status,
    };
    let list = |name: &'static str| status[name].as_array().into_iter().flatten();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    if status["cluster"]["quorum"] != true || list("nodes").next().is_none() {
        return Progress::Waiting("waiting for a majority of the nodes".into());
    }
    // A wiped machine is there twice, until its new node has replaced the old one.
    let own =
        || list("nodes").filter(|it| address.is_none_or(|own| it["address"] == own.to_string()));
    let is_full = list("nodes").filter(|it| it["role"] != "learner").count() >= MAX_VOTERS;
    if own().any(|it| it["state"] == "silent" || it["role"] == "learner" && !is_full) {
        return Progress::Waiting("catching up with the cluster".into());
    }
    if let Some(fault) = list("faults").find(|it| it["code"] == "WK-3021") {
        let program = text(&fault["object"]).replace("program/", "");
        return Progress::Failed(format!(
            "the cluster runs, but {program} {}",
            text(&fault["message"])
        ));
    }
    let is_own =
        |item: &&Value| own().any(|it| it["id"] == item["node"] || it["name"] == item["node"]);
    let download = |it: &Value| {
        let progress = progress_text(it["bytes"].as_u64().unwrap_or(0), it["total_bytes"].as_u64());
        format!("{} {progress}", text(&it["name"]))
    };
    let downloads: Vec<String> = list("downloads").filter(is_own).map(download).collect();
    if !downloads.is_empty() {
        return Progress::Downloading(format!("downloading {}", downloads.join(", ")));
    }
    let lacks_programs = list("downloads").next().is_some()
        || list("faults").filter(is_own).any(|it| it["code"] == "WK-3014")
        || !list("components").any(|it| is_own(&it))
        || !machine.programs.iter().all(|name| list("components").any(|it| it["name"] == *name));
    if lacks_programs {
        return Progress::Waiting("waiting for its programs".into());
    }
    let starting = list("components").filter(is_own).filter(|it| it["state"] == "starting");
    match starting.map(|it| text(&it["name"])).collect::<Vec<_>>().join(", ") {
        names if names.is_empty() => Progress::Ready,
        names => Progress::Waiting(format!("starting {names}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn progress(change: impl FnOnce(&mut Value)) -> Progress {
        let node = |id: &str, address: &str| json!({"id": id, "name": id, "address": address, "role": "voter", "state": "ready"});
        let mut status = json!({"cluster": {"quorum": true}, "faults": [],
            "nodes": [node("1", "10.0.0.1"), node("2", "10.0.0.2")],
            "components": [{"node": "1", "name": "prometheus", "state": "ready"}]});
        change(&mut status);
        let state = NodeState::Serving { status, portal: String::new(), first_password: None };
        let (address, programs) = (Some([10, 0, 0, 1].into()), vec!["prometheus".into()]);
        of(&state, &Inspection { address, programs, ..Inspection::default() })
    }

    #[test]
    fn a_node_is_ready_when_it_votes_and_its_programs_have_started() {
        let waiting = |text: &str| Progress::Waiting(text.into());
        assert_eq!(progress(|it| it["nodes"][1]["state"] = json!("silent")), Progress::Ready);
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
    fn a_download_shows_its_progress_and_its_failure_ends_the_wait() {
        let download =
            json!([{"node": "1", "name": "thanos", "bytes": 2_000_000, "total_bytes": 9_000_000}]);
        assert_eq!(
            progress(|it| it["downloads"] = download),
            Progress::Downloading("downloading thanos 2 of 9 MB".into())
        );
        let fault = json!([{"code": "WK-3021", "object": "program/thanos", "message": "cannot be downloaded"}]);
        assert_eq!(
            progress(|it| it["faults"] = fault),
            Progress::Failed("the cluster runs, but thanos cannot be downloaded".into())
        );
    }
}
