//! From webhooks to episodes: which alerts are news, and for which receivers.

pub(crate) mod absence;
pub(crate) mod draft;
pub mod lookback;
pub mod plan;
pub mod replica_alerts;
pub(crate) mod replicas;
pub mod rules;
pub mod table;
pub mod timing;
pub mod verdict;
pub(crate) mod waiting;
pub(crate) mod worker;
