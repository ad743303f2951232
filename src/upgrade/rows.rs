//! What is to run, and how far each node is: rows of [`Space::Upgrade`]. The plan is written by whoever
//! asks for it and from then on by the leader, a report by its node alone.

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
/// More nodes than a cluster ever has.
const MOST: usize = 10_000;

/// A binary of Watchkeep.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Build {
    /// Sum of the whole file, also of a bundle in it, in lower-case hex.
    pub sha256: String,
    /// Length of the file in bytes.
    pub size: u64,
    pub version: String,
    /// Highest feature level that it can apply.
    pub level: u32,
    /// What it runs on.
    pub arch: Arch,
}

/// A binary for all nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    /// Random: reports of another plan are none of this one.
    pub id: String,
    /// What is to run.
    pub to: Build,
    /// What to go back to: what ran where the plan was made, or what a rehearsal found here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub back: Option<Build>,
    /// Id of the key that has signed the bundle it came in; none = taken by its sum alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signer: Option<String>,
    /// Everything but the exchange.
    #[serde(default)]
    pub rehearsal: bool,
    /// Who wanted it.
    pub by: String,
    /// Since when.
    pub at: UnixMs,
    /// Who exchanges its binary now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub turn: Option<NodeId>,
    /// Present once nothing more happens.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<PlanOutcome>,
}

/// How a plan ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanOutcome {
    pub at: UnixMs,
    /// Whether every node did its part.
    pub done: bool,
    /// What stopped it, for people.
    #[serde(default)]
    pub why: String,
}

/// How far a node is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// With which plan.
    pub plan: String,
    /// How far.
    pub state: State,
    /// What is in the way, for people.
    #[serde(default)]
    pub why: String,
    /// When, by the node's clock.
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
    /// Cannot take it.
    Refused,
    /// Runs it.
    Done,
    /// Has tried it, and runs the one before again.
    Returned,
}

/// The newest plan, with the condition that it is still the same.
///
/// # Errors
/// [`StoreError::Storage`].
pub fn plan(store: &Store) -> Result<(Precondition, Option<Plan>), StoreError> {
    let row = store.row(Space::Upgrade, PLAN)?;
    let revision = row.as_ref().map(|(revision, _)| *revision);
    let same = Precondition::Row(Space::Upgrade, Bytes::from_static(PLAN), revision);
    Ok((same, row.and_then(|(_, row)| serde_json::from_slice(&row).ok())))
}

/// The change that keeps a plan.
///
/// # Errors
/// Never for plain data; for JSON's sake.
pub fn put_plan(plan: &Plan) -> serde_json::Result<Change> {
    let row = serde_json::to_vec(plan)?.into();
    Ok(Change::PutRow(Space::Upgrade, Bytes::from_static(PLAN), row))
}

/// How far the nodes are with the plan called `plan`.
///
/// # Errors
/// [`StoreError::Storage`].
pub fn reports(store: &Store, plan: &str) -> Result<BTreeMap<NodeId, Report>, StoreError> {
    let rows = all_reports(store)?.into_iter();
    let parse = |(key, row): (Bytes, Bytes)| {
        let node = str::from_utf8(&key).ok()?.strip_prefix(REPORT)?.parse().ok()?;
        Some((node, serde_json::from_slice::<Report>(&row).ok()?))
    };
    Ok(rows.filter_map(parse).filter(|(_, report)| report.plan == plan).collect())
}

/// The change that keeps the report of a node.
///
/// # Errors
/// Never for plain data; for JSON's sake.
pub fn put_report(node: NodeId, report: &Report) -> serde_json::Result<Change> {
    let row = serde_json::to_vec(report)?.into();
    Ok(Change::PutRow(Space::Upgrade, format!("{REPORT}{node}").into(), row))
}

/// The changes that remove what was reported of earlier plans.
///
/// # Errors
/// [`StoreError::Storage`].
pub fn forget_reports(store: &Store) -> Result<Vec<Change>, StoreError> {
    let keys = all_reports(store)?.into_iter().map(|(key, _)| key);
    Ok(keys.map(|key| Change::DeleteRow(Space::Upgrade, key)).collect())
}

/// The changes that remove everything that is known of an upgrade.
///
/// # Errors
/// [`StoreError::Storage`].
pub fn forget(store: &Store) -> Result<Vec<Change>, StoreError> {
    let mut changes = forget_reports(store)?;
    changes.push(Change::DeleteRow(Space::Upgrade, Bytes::from_static(PLAN)));
    Ok(changes)
}

fn all_reports(store: &Store) -> Result<Vec<(Bytes, Bytes)>, StoreError> {
    let rows = store.rows(Space::Upgrade, REPORT.as_bytes(), MOST)?.into_iter();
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
    fn a_plan_of_another_version_may_say_less_and_more() {
        let text = serde_json::json!({"id": "a", "to": build("2"), "by": "ann", "at": UnixMs(1),
            "of_tomorrow": true});
        let read: Plan = serde_json::from_value(text).unwrap();
        assert!(!read.rehearsal && read.turn.is_none() && read.end.is_none());
    }
}
