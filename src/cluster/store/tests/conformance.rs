//! Runs openraft's storage test suite against our log store and state machine, on real files.

use crate::{
    Options, Profile, log_store::LogStore, open::Storage, state_machine::StateMachine, types::Types,
};
use openraft::{
    StorageError,
    testing::log::{StoreBuilder, Suite},
};
use watchkeep_model::NodeId;

struct Builder;

impl StoreBuilder<Types, LogStore, StateMachine, tempfile::TempDir> for Builder {
    async fn build(
        &self,
    ) -> Result<(tempfile::TempDir, LogStore, StateMachine), StorageError<Types>> {
        let dir = tempfile::tempdir().unwrap();
        let options =
            Options { dir: dir.path().to_owned(), node: NodeId(1), profile: Profile::Fast };
        let storage = Storage::open(&options).unwrap();
        Ok((dir, storage.log, storage.machine))
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_storage_passes_the_openraft_suite() {
    Suite::test_all(Builder).await.unwrap();
}
