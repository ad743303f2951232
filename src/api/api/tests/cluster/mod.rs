//! The routes of `watchkeep-api-cluster`.

mod clock;
mod first_steps;
mod level;
mod remote_storages;
mod shards;
mod status;
mod storage;
mod streams;
mod upgrade;
