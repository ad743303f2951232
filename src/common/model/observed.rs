//! The state that nodes observe and publish. It is never read back as the desired state.

use super::{NodeId, UnixMs};
use serde::{Deserialize, Serialize};

/// The state of a supervised process.
///
/// ```text
/// starting ──ready──► ready ◄──► unhealthy
///    │ exit             │ exit
///    ▼                  ▼
/// back_off ──wait──► starting        stopping ──► stopped
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProcessState {
    /// Started, not ready yet.
    Starting,
    /// Ready.
    Ready,
    /// Was ready, its probe fails now.
    Unhealthy,
    /// Ended by itself; waiting to start again.
    BackOff,
    /// A stop was requested.
    Stopping,
    /// It has stopped on request.
    Stopped,
}

/// One supervised process as its node sees it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ProcessStatus {
    /// The spec's name.
    pub name: String,
    pub state: ProcessState,
    /// Process id while there is one.
    pub pid: Option<u32>,
    /// Starts after the first one.
    pub restarts: u64,
    /// When `state` last changed.
    pub since: UnixMs,
    /// It was started by an earlier Watchkeep process, and adopted by this one.
    pub adopted: bool,
    /// What went wrong last, with the end of its log where that helps; cut to 2 KiB.
    pub error: Option<String>,
    /// It has exited by itself, and has not been healthy for long since.
    #[serde(default)]
    pub failing: Option<Failing>,
}

/// Consecutive unexpected exits of a process, without a healthy period between them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failing {
    /// How many, from 1.
    pub times: u32,
    /// When the first one was.
    pub since: UnixMs,
    /// The reason for the last one.
    pub why: String,
}

/// One component in the status of a node.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ComponentStatus {
    /// Where it runs.
    pub node: NodeId,
    /// `prometheus`, `alertmanager`, …
    pub name: String,
    /// Version of the installed build.
    pub version: String,
    /// The process.
    pub state: ProcessState,
    /// Process id while there is one.
    pub pid: Option<u32>,
    /// Starts after the first one.
    pub restarts: u64,
    /// When `state` last changed.
    pub since: UnixMs,
    /// What went wrong last.
    pub error: Option<String>,
}

/// Something an operator should look at.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Fault {
    /// Stable code, `WK-1234`; its page is `/help/WK-1234`.
    pub code: String,
    /// What it is about: `component/prometheus`, `rule-group/web`, `node/1`.
    pub object: String,
    /// What is wrong and what to do.
    pub message: String,
    /// Since when.
    pub since: UnixMs,
}

/// Outcome of the last reconcile of one component's files on one node.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ConfigStatus {
    /// The component.
    pub component: String,
    /// Store index that was rendered.
    pub rendered_index: u64,
    /// Newest store index whose files are known to be live; 0 = none yet.
    pub live_index: u64,
    /// SHA-256 (hex) over the live files.
    pub live_hash: String,
    /// Why `rendered_index` is not live: the message of the checker or the program.
    pub refused: Option<String>,
    /// Who refused it, and since when; `None` also if it is not live for another reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<ConfigRefusal>,
    /// The id of the process that has caught up after its start; 0 before the first one. `None` from an older binary.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caught_up: Option<u32>,
    /// The wanted build, if it does not stay up. The previous build runs instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed_build: Option<FailedBuild>,
}

/// A build of a component that kept exiting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailedBuild {
    pub version: String,
    /// Its last output.
    pub reason: String,
    /// When it was tried.
    pub since: UnixMs,
}

/// A refusal of a configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfigRefusal {
    pub by: RefusedBy,
    /// The store index of the first of these consecutive refusals. Later changes are not to blame for them.
    pub since_index: u64,
    /// The time of the newest of them.
    pub since: UnixMs,
}

/// Who refused a configuration.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RefusedBy {
    /// The build's own checker, before anything was touched.
    Checker,
    /// The running program; the previous configuration was put back.
    Program,
}

/// The level of binaries that do not report one.
const fn first_level() -> u32 {
    1
}

/// A hash of a node's replicated state. Nodes that have applied the same log have the same hash.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateHash {
    /// As of this log index.
    pub index: u64,
    /// The index at which hashing began. Only hashes that began at the same index can be compared.
    pub since: u64,
    /// 32 hexadecimal digits.
    pub hash: String,
}

impl StateHash {
    /// The first index at which the hashes of two nodes differ, if there is one.
    #[must_use]
    pub fn differ(one: &[Self], other: &[Self]) -> Option<u64> {
        let differs = |hash: &&Self| {
            let counterpart = |counterpart: &&Self| {
                (counterpart.index, counterpart.since) == (hash.index, hash.since)
            };
            other.iter().find(counterpart).is_some_and(|counterpart| counterpart.hash != hash.hash)
        };
        one.iter().find(differs).map(|hash| hash.index)
    }
}

/// The status that a node publishes to the others.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct NodeStatus {
    pub id: NodeId,
    /// Version of its binary.
    pub version: String,
    /// Commit of its binary, 7 hex digits; absent before 0.3.0 and for builds outside a checkout.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commit: Option<String>,
    /// Highest feature level its binary can apply.
    #[serde(default = "first_level")]
    pub level: u32,
    /// Its process id.
    pub pid: u32,
    /// When its process started.
    pub started: UnixMs,
    /// When this status was taken.
    pub at: UnixMs,
    /// Raft log index applied there.
    pub applied_index: u64,
    /// Hashes of its replicated state at recent indexes, the newest last.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub state_hashes: Vec<StateHash>,
    pub components: Vec<ComponentStatus>,
    /// Its configuration state, one per component.
    pub configs: Vec<ConfigStatus>,
    /// What is wrong there.
    pub faults: Vec<Fault>,
    /// The members that it cannot connect to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unreached: Vec<UnreachableMember>,
    /// Programs that it is downloading from upstream, or could download.
    #[serde(default)]
    pub downloads: Downloads,
}

/// Part of [`NodeStatus`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Downloads {
    /// In progress.
    pub active: Vec<Download>,
    /// Optional programs that the cluster lacks and has not decided about.
    pub offered: Vec<String>,
}

/// A download of a program from upstream.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Download {
    /// As in the catalogue.
    pub name: String,
    pub version: String,
    /// `amd64` or `arm64`
    pub arch: String,
    /// Received so far.
    pub bytes: u64,
    /// If the server reports it.
    pub total_bytes: Option<u64>,
}

/// A member that another one cannot reach.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnreachableMember {
    pub node: NodeId,
    /// Where it was tried, `address:port`.
    pub address: String,
    /// Since when all attempts have failed.
    pub since: UnixMs,
    pub reason: String,
}
