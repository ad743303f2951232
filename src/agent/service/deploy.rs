//! Brings exporters to their hosts wave by wave: see [`Deployment`]. Runs on every node; acts on the leader.
//!
//! Invariant: a wave is one write, of the exporter and of how far its deployment is, and holds only if
//! neither has changed since: two leaders, or somebody who edits the exporter, cost a look and no host.

use bytes::Bytes;
use std::time::Duration;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_membership as membership;
use watchkeep_model::{
    Kind, Name, Resource, Revision, UnixMs,
    cluster::DeclaredState,
    deployment::{Deployment, Outcome, Phase, Step, with_hosts},
    host::{ExporterState, StoredHost},
    spec::Host,
};
use watchkeep_store::{
    Store,
    command::{Change, Command, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task};

/// Between two looks.
const LOOK: Duration = Duration::from_secs(5);
const DEADLINE: Duration = Duration::from_secs(5);
/// More than there ever are at a time.
const ROWS: usize = 10_000;
/// One that is done is shown for so long.
const KEPT_MS: u64 = 7 * 24 * 3_600_000;

/// Key, revision and content.
type Row = (Bytes, Revision, Bytes);

/// On the leader, takes one step of each deployment in a round.
pub struct Deployments(pub Store);

impl Task for Deployments {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(LOOK).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        Ok(advance_all(&self.0, UnixMs(now_unix_ms())).await?)
    }
}

/// One that fails does not hold up the others.
async fn advance_all(store: &Store, now: UnixMs) -> anyhow::Result<()> {
    let mut result = Ok(());
    for row in store.rows(Space::Deployment, b"", ROWS)? {
        result = result.and(advance(store, row, now).await);
    }
    result
}

async fn advance(store: &Store, row: Row, now: UnixMs) -> anyhow::Result<()> {
    let own = store.clone();
    // Every host of it has a report to be read.
    let command = tokio::task::spawn_blocking(move || step(&own, &own.state(), row, now));
    if let Some(command) = command.await?? {
        store.write(command, DEADLINE).await?;
    }
    Ok(())
}

/// What is to be written of one deployment; `None` = nothing.
fn step(
    store: &Store,
    state: &DeclaredState,
    (key, revision, row): Row,
    now: UnixMs,
) -> anyhow::Result<Option<Command>> {
    let same = Precondition::Row(Space::Deployment, key.clone(), Some(revision));
    let write = |why: String,
                 exporter: Option<(&Resource, Change)>,
                 row: Change|
     -> anyhow::Result<Option<Command>> {
        let mut preconditions = vec![same.clone()];
        preconditions
            .extend(exporter.iter().map(|(it, _)| Precondition::Revision(it.key(), it.revision)));
        let changes = exporter.into_iter().map(|(_, change)| change).chain([row]).collect();
        Ok(Some(membership::command("system".to_owned(), why, preconditions, changes)?))
    };
    let exporter = std::str::from_utf8(&key).ok().and_then(|it| state.get(Kind::Exporter, it));
    let deployment = serde_json::from_slice::<Deployment>(&row).ok();
    let is_past = |it: &Deployment| it.phase == Phase::Done && now.since(it.since) >= KEPT_MS;
    let (Some(exporter), Some(deployment)) = (exporter, deployment.filter(|it| !is_past(it)))
    else {
        return write(String::new(), None, Change::DeleteRow(Space::Deployment, key));
    };
    let outcome = |host: &Name| outcome(store, state, host, exporter.name.as_str());
    let put = |it: &Deployment| -> anyhow::Result<Change> {
        Ok(Change::PutRow(Space::Deployment, key.clone(), serde_json::to_vec(it)?.into()))
    };
    match deployment.next(outcome, now) {
        Step::Wait => Ok(None),
        Step::Stop => {
            write(String::new(), None, put(&Deployment { phase: Phase::Stopped, ..deployment })?)
        }
        Step::Finish => {
            let done = Deployment { phase: Phase::Done, since: now, ..deployment };
            write(String::new(), None, put(&done)?)
        }
        Step::Reach(reached) => {
            let why = format!(
                "deployment by {}: {reached} of {} hosts",
                deployment.by,
                deployment.hosts.len()
            );
            let Resource { kind, name, labels, spec, .. } = exporter.clone();
            let spec = with_hosts(&spec, deployment.hosts.iter().take(reached));
            let change = Change::Put { kind, name, labels, spec };
            let next = Deployment { reached, since: now, ..deployment };
            write(why, Some((exporter, change)), put(&next)?)
        }
    }
}

fn outcome(store: &Store, state: &DeclaredState, host: &Name, exporter: &str) -> Outcome {
    let host = state.get(Kind::Host, host.as_str()).and_then(|it| it.spec_as::<Host>().ok());
    let Some(host) = host else { return Outcome::Fails };
    let row = store.row(Space::Host, host.agent.as_bytes()).ok().flatten();
    let kept: Option<StoredHost> = row.and_then(|(_, row)| serde_json::from_slice(&row).ok());
    match kept.and_then(|kept| Some(kept.report.exporters.get(exporter)?.state)) {
        Some(ExporterState::Running) => Outcome::Runs,
        Some(ExporterState::Failing) => Outcome::Fails,
        // What it waits for may come.
        Some(ExporterState::Starting | ExporterState::Waiting) | None => Outcome::Comes,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::{
        HostId,
        host::{ExporterReport, Report},
        resource::Key,
        spec::Exporter,
    };
    use watchkeep_store::testing;

    async fn write(store: &Store, changes: Vec<Change>) {
        let command = membership::command("test".into(), String::new(), Vec::new(), changes);
        store.write(command.unwrap(), DEADLINE).await.unwrap();
    }

    /// A host on which the exporter `x` does so.
    async fn says(store: &Store, n: u8, state: ExporterState) {
        let report = ExporterReport { state, ..ExporterReport::default() };
        let exporters = [("x".to_owned(), report)].into();
        let report = Report { exporters, ..Report::default() };
        let kept = StoredHost::after(None, report, [10, 0, 0, n].into(), UnixMs(1)).unwrap();
        let key = HostId(n.into()).to_string();
        let row = serde_json::to_vec(&kept).unwrap();
        write(store, vec![Change::PutRow(Space::Host, key.into(), row.into())]).await;
    }

    fn seen(store: &Store) -> (Vec<String>, Option<Phase>) {
        let exporter = store.state().get(Kind::Exporter, "x").map(|it| it.spec_as::<Exporter>());
        let row = store.row(Space::Deployment, b"x").unwrap();
        let row = row.map(|(_, row)| serde_json::from_slice::<Deployment>(&row).unwrap().phase);
        (exporter.map(|it| it.unwrap().hosts).unwrap_or_default(), row)
    }

    #[tokio::test]
    async fn waves_follow_each_other_until_one_fails() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        let put = |kind, name: &str, spec| Change::Put {
            kind,
            name: name.parse().unwrap(),
            labels: [].into(),
            spec,
        };
        let mut changes: Vec<Change> = (1..=4_u8)
            .map(|n| {
                let agent = HostId(n.into()).to_string();
                put(Kind::Host, &format!("h{n}"), json!({"agent": agent, "address": "10.0.0.1"}))
            })
            .collect();
        changes.push(put(Kind::Exporter, "x", json!({"program": "x", "hosts": ["h1"]})));
        let deployment = Deployment {
            hosts: ["h1", "h2", "h3", "h4"].map(|name| name.parse().unwrap()).to_vec(),
            reached: 1,
            wave: 2,
            tolerated: 0,
            phase: Phase::Going,
            since: UnixMs(0),
            by: "ann".into(),
        };
        let row = serde_json::to_vec(&deployment).unwrap();
        changes.push(Change::PutRow(Space::Deployment, "x".into(), row.into()));
        write(&store, changes).await;

        advance_all(&store, UnixMs(60_000)).await.unwrap();
        assert_eq!(seen(&store).0, ["h1"], "nobody has said that it runs");
        says(&store, 1, ExporterState::Running).await;
        advance_all(&store, UnixMs(60_000)).await.unwrap();
        assert_eq!(
            seen(&store),
            (["h1", "h2", "h3"].map(str::to_owned).to_vec(), Some(Phase::Going))
        );
        advance_all(&store, UnixMs(60_001)).await.unwrap();
        assert_eq!(seen(&store).0.len(), 3, "the wave has just begun");
        says(&store, 2, ExporterState::Running).await;
        says(&store, 3, ExporterState::Failing).await;
        advance_all(&store, UnixMs(120_000)).await.unwrap();
        assert_eq!(seen(&store).1, Some(Phase::Stopped));

        // With the exporter its deployment is gone.
        let key = Key { kind: Kind::Exporter, name: "x".parse().unwrap() };
        write(&store, vec![Change::Delete(key)]).await;
        advance_all(&store, UnixMs(120_001)).await.unwrap();
        assert_eq!(seen(&store), (Vec::new(), None));
        store.close().await.unwrap();
    }
}
