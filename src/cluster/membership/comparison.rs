//! Once a day the nodes compare what they have stored. One that a majority contradicts restarts, and rejoins.

use super::{command, status::notes::Notes};
use bytes::Bytes;
use futures_util::future::{BoxFuture, join_all};
use std::{sync::Arc, time::Duration};
use watchkeep_base::{clock::now_unix_ms, timings::Timings};
use watchkeep_model::{
    NodeId,
    rpc::{Lane, Refusal, Service, Transport},
};
use watchkeep_store::{
    COMPARISON_ROW, Store, StoredHash,
    command::{Change, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

pub const METHOD: &str = "comparison/hash";
const LEVEL: u32 = 8;
const INTERVAL: Duration = Duration::from_secs(5);
const DEADLINE: Duration = Duration::from_secs(3);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    /// A majority has this node's hash.
    Confirmed,
    /// A majority has one other hash.
    Contradicted,
    /// Hashes differ, and none has a majority.
    Undecided,
    /// Too few nodes have a hash of this index.
    Incomplete,
}

fn judge(own: StoredHash, others: &[StoredHash], n_members: usize) -> Verdict {
    let all = || others.iter().chain([&own]).filter(|it| it.index == own.index);
    match all().find(|hash| all().filter(|it| it == hash).count() * 2 > n_members) {
        Some(majority) if *majority == own => Verdict::Confirmed,
        Some(_) => Verdict::Contradicted,
        None if all().any(|it| *it != own) => Verdict::Undecided,
        None => Verdict::Incomplete,
    }
}

/// The task of every node, and the service that returns its hash.
#[derive(Clone)]
pub struct StoreComparison {
    pub me: NodeId,
    pub store: Store,
    pub transport: Arc<dyn Transport>,
    pub notes: Notes,
}

#[async_trait]
impl Task for StoreComparison {
    /// The last hash that was confirmed.
    type State = Option<StoredHash>;

    async fn wait(&mut self, _: &mut Option<StoredHash>) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, confirmed: &mut Option<StoredHash>) -> RoundResult {
        if let Some(own) = self.store.stored_hash().filter(|it| Some(*it) != *confirmed) {
            let state = self.store.state();
            let requests =
                state.members.keys().filter(|it| **it != self.me).map(|it| self.hash_of(*it));
            let others: Vec<StoredHash> = join_all(requests).await.into_iter().flatten().collect();
            match judge(own, &others, state.members.len()) {
                Verdict::Confirmed => {
                    *confirmed = Some(own);
                    self.notes.set("store", None);
                }
                Verdict::Contradicted => {
                    self.store.mark_damaged("a majority of the nodes has stored something else")
                }
                Verdict::Undecided => {
                    let message = "differs from that of another node, and no majority says which is right: restart \
                                   one node after the other, which verifies their files";
                    self.notes.set("store", Some(("WK-3201", message.to_owned())));
                }
                Verdict::Incomplete => {}
            }
        }
        Ok(self.begin_if_due().await?)
    }
}

impl StoreComparison {
    async fn hash_of(&self, node: NodeId) -> Option<StoredHash> {
        let response = self.transport.call(node, Lane::Bulk, METHOD, Bytes::new(), DEADLINE).await;
        serde_json::from_slice(&response.ok()?).ok()?
    }

    async fn begin_if_due(&self) -> anyhow::Result<()> {
        let state = self.store.state();
        if !self.store.raft().borrow().is_leader
            || state.meta.feature_level < LEVEL
            || state.members.len() < 2
        {
            return Ok(());
        }
        let row = self.store.row(Space::Lease, COMPARISON_ROW)?;
        let last_ms =
            row.and_then(|(_, it)| serde_json::from_slice(&it).ok()).unwrap_or(state.meta.formed.0);
        if Duration::from_millis(now_unix_ms().abs_diff(last_ms)) >= Timings::get().store_comparison
        {
            let put = Change::PutRow(
                Space::Lease,
                COMPARISON_ROW.into(),
                now_unix_ms().to_string().into(),
            );
            let write = command(
                "system".to_owned(),
                "compare the stores".to_owned(),
                Vec::new(),
                vec![put],
            )?;
            self.store.write(write, DEADLINE).await?;
        }
        Ok(())
    }
}

impl Service for StoreComparison {
    fn handle(&self, _: NodeId, _: &str, _: Bytes) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let response = serde_json::to_vec(&self.store.stored_hash());
        Box::pin(
            async move { response.map(Bytes::from).map_err(|error| Refusal(error.to_string())) },
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_agreeing_majority_at_the_same_index_contradicts() {
        let hash = |byte| StoredHash { index: 7, hash: [byte; 32] };
        let later = StoredHash { index: 8, ..hash(2) };
        for (others, n_members, expected) in [
            (vec![hash(1), hash(2)], 3, Verdict::Confirmed),
            (vec![hash(2), hash(2)], 3, Verdict::Contradicted),
            (vec![hash(2), hash(3)], 3, Verdict::Undecided),
            (vec![hash(2)], 2, Verdict::Undecided),
            (vec![hash(2), hash(2)], 5, Verdict::Undecided),
            (vec![later, later], 3, Verdict::Incomplete),
        ] {
            assert_eq!(judge(hash(1), &others, n_members), expected, "{others:?}");
        }
    }
}
