//! The upgrade plan and each node's progress, as rows of [`Space::Upgrade`]. The requester creates the plan and the
//! leader updates it; each report is written only by its node.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use watchkeep_bundle::Arch;
use watchkeep_model::{NodeId, UnixMs};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Precondition, Space},
};

const PLAN: &[u8] = b"plan";
const REPORT: &str = "node/";
/// Effectively unlimited.
const MAX_ROWS: usize = 10_000;

/// A binary of Watchkeep.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Build {
    /// Checksum of the whole file, including any embedded bundle, in lower-case hex.
    pub sha256: String,
    /// Length of the file in bytes.
    pub size: u64,
    pub version: String,
    /// Highest feature level that it can apply.
    pub level: u32,
    pub arch: Arch,
}

/// A plan to install a binary on all nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    /// Random, so that reports for other plans are ignored.
    pub id: String,
    pub to: Build,
    /// The rollback target: what ran on the node where the plan was made, or what a rehearsal found here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub back: Option<Build>,
    /// Id of the key that signed the bundle it came in; `None` = accepted by its checksum alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signer: Option<String>,
    /// Dry run: everything except the switch.
    #[serde(default)]
    pub rehearsal: bool,
    /// The requester.
    pub by: String,
    pub at: UnixMs,
    /// The node that is switching its binary now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub turn: Option<NodeId>,
    /// Set once the plan has ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<PlanOutcome>,
}

/// How a plan ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanOutcome {
    pub at: UnixMs,
    /// Whether every node did its part.
    pub done: bool,
    /// The reason for a failure, for users.
    #[serde(default)]
    pub why: String,
}

/// A node's progress.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// Id of the plan.
    pub plan: String,
    pub state: State,
    /// The reason for a failure, for users.
    #[serde(default)]
    pub why: String,
    /// By the node's clock.
    pub at: UnixMs,
}

/// The steps of a node.
///
/// ```text
/// (no report: fetches and tries it) ──► ready ──its turn──► done
///                    └─► refused          └─► returned
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// Has the binary, which runs there.
    Ready,
    /// Cannot use the binary.
    Refused,
    /// Runs it.
    Done,
    /// Tried it and rolled back.
    Returned,
}

/// The latest plan, and a precondition that it is unchanged.
pub fn plan(store: &Store) -> Result<(Precondition, Option<Plan>), StoreError> {
    let row = store.row(Space::Upgrade, PLAN)?;
    let revision = row.as_ref().map(|(revision, _)| *revision);
    let unchanged = Precondition::Row(Space::Upgrade, Bytes::from_static(PLAN), revision);
    Ok((unchanged, row.and_then(|(_, row)| serde_json::from_slice(&row).ok())))
}

/// The change that stores a plan.
pub fn put_plan(plan: &Plan) -> serde_json::Result<Change> {
    let row = serde_json::to_vec(plan)?.into();
    Ok(Change::PutRow(Space::Upgrade, Bytes::from_static(PLAN), row))
}

/// The nodes' reports for the plan with this id.
pub fn reports(store: &Store, plan: &str) -> Result<BTreeMap<NodeId, Report>, StoreError> {
    let rows = all_reports(store)?.into_iter();
    let parse = |(key, row): (Bytes, Bytes)| {
        let node = str::from_utf8(&key).ok()?.strip_prefix(REPORT)?.parse().ok()?;
        Some((node, serde_json::from_slice::<Report>(&row).ok()?))
    };
    Ok(rows.filter_map(parse).filter(|(_, report)| report.plan == plan).collect())
}

/// The change that stores a node's report.
pub fn put_report(node: NodeId, report: &Report) -> serde_json::Result<Change> {
    let row = serde_json::to_vec(report)?.into();
    Ok(Change::PutRow(Space::Upgrade, format!("{REPORT}{node}").into(), row))
}

/// The changes that remove all reports.
pub fn forget_reports(store: &Store) -> Result<Vec<Change>, StoreError> {
    let keys = all_reports(store)?.into_iter().map(|(key, _)| key);
    Ok(keys.map(|key| Change::DeleteRow(Space::Upgrade, key)).collect())
}

/// The changes that remove the plan and all reports.
pub fn forget(store: &Store) -> Result<Vec<Change>, StoreError> {
    let mut changes = forget_reports(store)?;
    changes.push(Change::DeleteRow(Space::Upgrade, Bytes::from_static(PLAN)));
    Ok(changes)
}

fn all_reports(store: &Store) -> Result<Vec<(Bytes, Bytes)>, StoreError> {
    let rows = store.rows(Space::Upgrade, REPORT.as_bytes(), MAX_ROWS)?.into_iter();
    let ours = rows.take_while(|(key, ..)| key.starts_with(REPORT.as_bytes()));
    Ok(ours.map(|(key, _, row)| (key, row)).collect())
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    pub(crate) use crate::testing::{a_plan, build};
    use watchkeep_membership::command;
    use watchkeep_store::testing;

    pub(crate) fn report(plan: &str, state: State) -> Report {
        Report { plan: plan.to_owned(), state, why: String::new(), at: UnixMs(0) }
    }

    async fn write(store: &Store, conditions: Vec<Precondition>, changes: Vec<Change>) {
        let write = command("test".into(), String::new(), conditions, changes).unwrap();
        store.write(write, testing::PATIENCE).await.unwrap();
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn reports_belong_to_one_plan_and_go_with_it() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        let (none, found) = plan(&store).unwrap();
        assert_eq!(found, None);
        let put = put_plan(&a_plan("a")).unwrap();
        let reports_of = |plan: &str| reports(&store, plan).unwrap();
        let ready = put_report(NodeId(7), &report("a", State::Ready)).unwrap();
        write(&store, vec![none.clone()], vec![put, ready]).await;
        assert_eq!(plan(&store).unwrap().1, Some(a_plan("a")));
        assert_ne!(plan(&store).unwrap().0, none, "somebody has written it");
        assert_eq!(reports_of("a")[&NodeId(7)].state, State::Ready);
        assert!(reports_of("b").is_empty());
        let forget = forget_reports(&store).unwrap();
        assert_eq!(forget.len(), 1, "the plan stays");
        write(&store, Vec::new(), forget).await;
        assert!(reports_of("a").is_empty() && plan(&store).unwrap().1.is_some());
    }

    #[test]
    fn missing_and_unknown_plan_fields_are_tolerated() {
        let text = serde_json::json!({"id": "a", "to": build("2"), "by": "ann", "at": UnixMs(1),
            "of_tomorrow": true});
        let read: Plan = serde_json::from_value(text).unwrap();
        assert!(!read.rehearsal && read.turn.is_none() && read.end.is_none());
    }
}
