//! Moves the blocks of an old Prometheus into the cluster, with the labels that their series have today.

pub mod block;
pub mod folder;
pub mod index;
pub mod owners;
pub mod plan;
pub mod replicas;
