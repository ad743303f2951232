//! A copy of the member list beside the store. Without its store, a node knows only the members of its first day.

use super::INTERVAL;
use std::{
    fs,
    path::{Path, PathBuf},
};
use watchkeep_backup::swap::MEMBERS_FILE;
use watchkeep_base::atomic_file;
use watchkeep_model::cluster::Member;
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

pub(super) fn read(data_dir: &Path) -> Option<Vec<Member>> {
    serde_json::from_slice(&fs::read(data_dir.join(MEMBERS_FILE)).ok()?).ok()
}

pub(crate) struct MemberList {
    pub(crate) store: Store,
    pub(crate) data_dir: PathBuf,
}

#[async_trait]
impl Task for MemberList {
    /// What was last written.
    type State = Vec<Member>;

    async fn wait(&mut self, _: &mut Vec<Member>) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, written: &mut Vec<Member>) -> RoundResult {
        let members: Vec<Member> = self.store.state().members.values().cloned().collect();
        if members != *written {
            let path = self.data_dir.join(MEMBERS_FILE);
            let bytes = serde_json::to_vec(&members)?;
            tokio::task::spawn_blocking(move || atomic_file::write(&path, &bytes, 0o600)).await??;
            *written = members;
        }
        Ok(())
    }
}
