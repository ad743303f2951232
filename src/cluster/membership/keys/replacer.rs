//! Replaces the CA and the data key in steps: every node applies the stored step, and the leader then writes the next.

use super::{REQUEST, STAGE, awaited, completed_step, is_requested, node_row, put, stored};
use crate::command;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    task::spawn_blocking,
    time::{Instant, sleep},
};
use watchkeep_base::{clock::now, redact::Secret, timings::Timings};
use watchkeep_model::{
    Kind, NodeId, Revision,
    observed::NodeStatus,
    rpc::{Lane, Refusal, Service, Transport},
};
use watchkeep_peer::{
    data_key::{DataKey, KeyError, KeyFile},
    formation::Current,
    identity::NodeDir,
    replacement::{Keys, Stage},
};
use watchkeep_store::{
    Store,
    command::{Change, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

/// The only RPC method, by which a member gets the data keys. They never pass through the store, where the old key
/// could decrypt them.
pub const METHODS: &str = "keys/get";
const INTERVAL: Duration = Duration::from_secs(1);
const DEADLINE: Duration = Duration::from_secs(5);
const BATCH: usize = 100;

/// The latest status of each node.
pub type Statuses = Arc<dyn Fn() -> Vec<NodeStatus> + Send + Sync>;

/// A space with sealed values, and a function that reseals a row (key, value) under the new key; `None` = unchanged.
pub type Resealer = (Space, fn(&DataKey, &[u8], &[u8]) -> Result<Option<Bytes>, KeyError>);

/// Runs on every node. Cheap to clone.
#[derive(Clone)]
pub struct Replacer {
    pub store: Store,
    pub transport: Arc<dyn Transport>,
    pub statuses: Statuses,
    pub dir: NodeDir,
    pub key_file: KeyFile,
    pub data_key: DataKey,
    /// Updated by this task.
    pub current: watch::Sender<Arc<Current>>,
    /// The step whose certificates this node presents and has given to its components.
    pub active_step: watch::Receiver<u64>,
    /// Makes this node report its programs as of the present index, without waiting for its timer.
    pub wake_reconciler: Arc<dyn Fn() + Send + Sync>,
    pub resealers: &'static [Resealer],
}

impl Service for Replacer {
    fn handle(&self, _: NodeId, _: &str, _: Bytes) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let keys = Bytes::copy_from_slice(self.data_key.to_base64().expose().as_bytes());
        Box::pin(async { Ok(keys) })
    }
}

#[async_trait]
impl Task for Replacer {
    type State = Option<(u64, Instant)>;

    async fn wait(&mut self, _: &mut Option<(u64, Instant)>) {
        sleep(INTERVAL).await;
    }

    async fn round(&mut self, complete: &mut Option<(u64, Instant)>) -> RoundResult {
        if self.store.state().meta.feature_level >= super::LEVEL {
            self.check(complete).await?;
        }
        Ok(())
    }
}

impl Replacer {
    /// `complete` holds a step, and the time since when all nodes have completed it.
    async fn check(&self, complete: &mut Option<(u64, Instant)>) -> anyhow::Result<()> {
        let (revision, keys) = stored(&self.store)?;
        let step = keys.replacement.step;
        let stage = keys.replacement.stage;
        let is_leader = self.store.raft().borrow().is_leader;
        let is_requested = is_requested(&self.store)?;
        // First, since it is the way out if the new data key was lost with the node that made it.
        if is_leader && is_requested && keys.can_begin() {
            return self.begin(revision, &keys).await;
        }
        self.follow(&keys).await?;
        if !is_leader || stage == Stage::Done {
            return Ok(());
        }
        if !awaited(&self.store, &keys.replacement, &(self.statuses)())?.is_empty() {
            *complete = None;
            return Ok(());
        }
        let since = complete.filter(|it| it.0 == step).map_or_else(Instant::now, |it| it.1);
        *complete = Some((step, since));
        let has_hosts =
            stage != Stage::Retire && self.store.state().of(Kind::Host).next().is_some();
        if has_hosts && since.elapsed() < Timings::get().hosts_renew {
            return Ok(());
        }
        if stage != Stage::Trust {
            self.reseal().await?;
        }
        let next = keys.advance(&self.cluster_id(), &self.data_key, now())?;
        self.write_stage(revision, &next, None).await
    }

    fn cluster_id(&self) -> String {
        self.current.borrow().record.cluster_id.clone()
    }

    async fn begin(&self, revision: Option<Revision>, keys: &Keys) -> anyhow::Result<()> {
        let new_key = DataKey::mint()?;
        let current = self.current.borrow().clone();
        self.add_key(new_key.clone()).await?;
        let next = keys.begin(&current.authority, &new_key, now())?;
        let clear_request = Change::DeleteRow(Space::Cluster, Bytes::from_static(REQUEST));
        self.write_stage(revision, &next, Some(clear_request)).await
    }

    async fn follow(&self, keys: &Keys) -> anyhow::Result<()> {
        let step = keys.replacement.step;
        let me = self.dir.node_id();
        let current = self.current.borrow().clone();
        if step > current.record.replacement.step {
            if keys.open(&current.record.cluster_id, &self.data_key).is_err() {
                self.fetch(keys).await?;
            }
            let own = self.clone();
            let keys = keys.clone();
            let next = spawn_blocking(move || current.with_keys(keys, &own.dir, &own.data_key));
            self.current.send_replace(Arc::new(next.await??));
        }
        let is_active = keys.replacement.stage != Stage::Done && *self.active_step.borrow() == step;
        if is_active
            && completed_step(&self.store, me)?
                .is_none_or(|(_, completed_step)| completed_step < step)
        {
            let row = Change::PutRow(Space::Cluster, node_row(me), step.to_string().into());
            self.write(Vec::new(), vec![row]).await?;
            (self.wake_reconciler)();
        }
        Ok(())
    }

    async fn fetch(&self, keys: &Keys) -> anyhow::Result<()> {
        let state = self.store.state();
        for node in state.members.keys().filter(|node| **node != self.dir.node_id()) {
            let response =
                self.transport.call(*node, Lane::Bulk, METHODS, Bytes::new(), DEADLINE).await;
            let text = Secret::new(String::from_utf8(response.unwrap_or_default().to_vec())?);
            let fetched = DataKey::from_base64(text.expose());
            if let Some(fetched) = fetched.filter(|it| keys.open(&self.cluster_id(), it).is_ok()) {
                return self.add_key(fetched).await;
            }
        }
        anyhow::bail!(
            "no node that responds has the new data key; `watchkeep keys replace` makes another"
        )
    }

    async fn add_key(&self, more: DataKey) -> anyhow::Result<()> {
        let own = self.clone();
        Ok(spawn_blocking(move || own.key_file.extend(&own.cluster_id(), &own.data_key, &more))
            .await??)
    }

    async fn reseal(&self) -> anyhow::Result<()> {
        for (space, reseal) in self.resealers {
            let mut start = Vec::new();
            loop {
                let rows = self.store.rows(*space, &start, BATCH)?;
                let Some((last, ..)) = rows.last() else { break };
                start = [&last[..], &[0]].concat();
                let mut unchanged = Vec::new();
                let mut changes = Vec::new();
                for (key, revision, row) in rows {
                    let Some(row) = reseal(&self.data_key, &key, &row)? else { continue };
                    unchanged.push(Precondition::Row(*space, key.clone(), Some(revision)));
                    changes.push(Change::PutRow(*space, key, row));
                }
                if !changes.is_empty() {
                    self.write(unchanged, changes).await?;
                }
            }
        }
        Ok(())
    }

    async fn write_stage(
        &self,
        read: Option<Revision>,
        next: &Keys,
        more: Option<Change>,
    ) -> anyhow::Result<()> {
        let unchanged = Precondition::Row(Space::Cluster, STAGE.into(), read);
        self.write(vec![unchanged], put(next)?.into_iter().chain(more).collect()).await?;
        tracing::info!(stage = ?next.replacement.stage, "replacing the CA and the data key");
        Ok(())
    }

    async fn write(
        &self,
        conditions: Vec<Precondition>,
        changes: Vec<Change>,
    ) -> anyhow::Result<()> {
        let write =
            command("system".to_owned(), "keys are replaced".to_owned(), conditions, changes)?;
        self.store.write(write, DEADLINE).await?;
        Ok(())
    }
}
