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
