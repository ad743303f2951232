//! Routes for the cluster itself: status, members, upgrades, backups, storage, shards and regions.

mod backups;
mod clock;
mod events;
mod faults;
mod first_steps;
mod health;
mod join_tokens;
mod keys;
mod level;
mod logs;
mod members;
mod program;
mod regions;
mod remote_storages;
mod shards;
mod snapshot;
pub mod status;
mod storage;
mod storage_place;
mod topology;
mod upgrade;

/// What the command line reads, through [`watchkeep_web::lenient`].
pub mod responses {
    pub use crate::{
        backups::Backups,
        clock::ConfirmedClock,
        join_tokens::{JoinTokens, MadeJoinToken},
        keys::{KeysStage, KeysStatus},
        level::{Level, LevelStep},
        members::{Members, Removal},
        regions::{ObservedRegion, RegionState},
        remote_storages::ObservedRemoteStorage,
        shards::Shards,
        status::{
            ClusterLine, ComponentLine, ConfigLine, DownloadLine, FaultLine, NodeLine, NodeRole,
            NodeState, Status,
        },
        storage::blocks::StorageBlocks,
        storage::import::BlockImportPlan,
        storage::reports::StorageNodeState,
        storage::{StorageChecked, StorageState},
        storage_place::Verdict,
        topology::{TopologyChange, TopologyStage, TopologyState},
        upgrade::view::{
            Upgrade, UpgradeBuild, UpgradeNodeState, UpgradeObstacle, UpgradePlan, UpgradeState,
        },
        upgrade::{UpgradeFile, UpgradePrograms},
    };
    pub use watchkeep_health::topology::Needs;
}

use watchkeep_web::router::GuardedRouter;

/// Adds the routes of this crate.
#[must_use]
pub fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_all(&[
        backups::routes,
        clock::routes,
        events::routes,
        faults::routes,
        first_steps::routes,
        health::routes,
        join_tokens::routes,
        keys::routes,
        level::routes,
        logs::routes,
        members::routes,
        regions::routes,
        remote_storages::routes,
        shards::routes,
        snapshot::routes,
        status::routes,
        storage::routes,
        topology::routes,
        upgrade::routes,
    ])
}
