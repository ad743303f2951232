//! On the leader, deploys exporters to their hosts in waves: see [`Deployment`].
//!
//! Invariant: a wave is one write of both the exporter and the deployment's progress, conditional on neither having
//! changed. A second leader or a concurrent edit therefore delays it by a round, but never skips a host.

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
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_secs(5);
const DEADLINE: Duration = Duration::from_secs(5);
/// Effectively unlimited.
const MAX_ROWS: usize = 10_000;
/// How long a finished deployment is shown.
const RETENTION_MS: u64 = 7 * 24 * 3_600_000;

/// Key, revision and content.
type Row = (Bytes, Revision, Bytes);

/// On the leader, takes one step of each deployment in a round.
pub struct Deployments(pub Store);

#[async_trait]
impl Task for Deployments {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        Ok(advance_all(&self.0, UnixMs(now_unix_ms())).await?)
    }
}

/// A failing deployment does not block the others.
async fn advance_all(store: &Store, now: UnixMs) -> anyhow::Result<()> {
    let mut result = Ok(());
    for row in store.rows(Space::Deployment, b"", MAX_ROWS)? {
        result = result.and(advance(store, row, now).await);
    }
    result
}

async fn advance(store: &Store, row: Row, now: UnixMs) -> anyhow::Result<()> {
    let own = store.clone();
    // Reads the report of every host in the deployment.
    let command = tokio::task::spawn_blocking(move || step(&own, &own.state(), row, now));
    if let Some(command) = command.await?? {
        store.write(command, DEADLINE).await?;
    }
    Ok(())
}

/// The next write for one deployment, if any.
fn step(
    store: &Store,
    state: &DeclaredState,
    (key, revision, row): Row,
    now: UnixMs,
) -> anyhow::Result<Option<Command>> {
    let unchanged = Precondition::Row(Space::Deployment, key.clone(), Some(revision));
    let write = |why: String,
                 exporter: Option<(&Resource, Change)>,
                 row: Change|
     -> anyhow::Result<Option<Command>> {
        let mut preconditions = vec![unchanged.clone()];
        preconditions
            .extend(exporter.iter().map(|(it, _)| Precondition::Revision(it.key(), it.revision)));
        let changes = exporter.into_iter().map(|(_, change)| change).chain([row]).collect();
        Ok(Some(membership::command("system".to_owned(), why, preconditions, changes)?))
    };
    let exporter = std::str::from_utf8(&key).ok().and_then(|it| state.get(Kind::Exporter, it));
    let deployment = serde_json::from_slice::<Deployment>(&row).ok();
    let pruning_time = store.pruning_time()?;
    let is_past =
        |it: &Deployment| it.phase == Phase::Done && pruning_time.since(it.since) >= RETENTION_MS;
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
    let Some(host) = state.spec::<Host>(host.as_str()) else { return Outcome::Failing };
    let row = store.row(Space::Host, host.agent.as_bytes()).ok().flatten();
    let stored: Option<StoredHost> = row.and_then(|(_, row)| serde_json::from_slice(&row).ok());
    match stored.and_then(|stored| Some(stored.report.exporters.get(exporter)?.state)) {
        Some(ExporterState::Running) => Outcome::Running,
        Some(ExporterState::Failing) => Outcome::Failing,
        // Whatever it waits for may still arrive.
        Some(ExporterState::Starting | ExporterState::Waiting) | None => Outcome::Pending,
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

    /// Stores a report in which the exporter `x` has this state.
    async fn report_state(store: &Store, n: u8, state: ExporterState) {
        let report = ExporterReport { state, ..ExporterReport::default() };
        let exporters = [("x".to_owned(), report)].into();
        let report = Report { exporters, ..Report::default() };
        let stored = StoredHost::after(None, report, [10, 0, 0, n].into(), UnixMs(1)).unwrap();
        let key = HostId(n.into()).to_string();
        let row = serde_json::to_vec(&stored).unwrap();
        write(store, vec![Change::PutRow(Space::Host, key.into(), row.into())]).await;
    }

    fn progress(store: &Store) -> (Vec<String>, Option<Phase>) {
        let hosts = store.state().spec::<Exporter>("x").map(|it| it.hosts.clone());
        let row = store.row(Space::Deployment, b"x").unwrap();
        let row = row.map(|(_, row)| serde_json::from_slice::<Deployment>(&row).unwrap().phase);
        (hosts.unwrap_or_default(), row)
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
        assert_eq!(progress(&store).0, ["h1"], "nobody has said that it runs");
        report_state(&store, 1, ExporterState::Running).await;
        advance_all(&store, UnixMs(60_000)).await.unwrap();
        assert_eq!(
            progress(&store),
            (["h1", "h2", "h3"].map(str::to_owned).to_vec(), Some(Phase::Going))
        );
        advance_all(&store, UnixMs(60_001)).await.unwrap();
        assert_eq!(progress(&store).0.len(), 3, "the wave has just begun");
        report_state(&store, 2, ExporterState::Running).await;
        report_state(&store, 3, ExporterState::Failing).await;
        advance_all(&store, UnixMs(120_000)).await.unwrap();
        assert_eq!(progress(&store).1, Some(Phase::Stopped));

        // Deleting the exporter deletes its deployment.
        let key = Key { kind: Kind::Exporter, name: "x".parse().unwrap() };
        write(&store, vec![Change::Delete(key)]).await;
        advance_all(&store, UnixMs(120_001)).await.unwrap();
        assert_eq!(progress(&store), (Vec::new(), None));
        store.close().await.unwrap();
    }
}
