//! The composition root: builds every part and owns the order of start and shutdown.

pub mod boot;
mod bootstrap;
pub mod cluster;
pub mod conf;
mod first;
mod host;
mod inspection;
mod installer;
mod leftovers;
pub mod listeners;
mod login;
pub mod machine;
mod member_marker;
pub mod metrics;
pub mod node;
pub mod notifier;
pub mod options;
pub mod ports;
pub mod programs;
pub mod ready;
mod removed;
mod renewal;
mod repair;
mod serve;
pub mod status;
pub mod stop_signal;
#[cfg(test)]
mod task_tests;
