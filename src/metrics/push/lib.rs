//! Pushed metrics: remote write, and Pushgateway's API. See DESIGN.md beside this file.
//!
//! ```text
//! /push/write     ─► labels, series limit ─► a queue for each replica ─► Prometheus
//! /push/metrics/… ─► labels               ─► rows ─► scrape port      ─► Prometheus
//! ```
//!
//! Invariant: every series that leaves this crate has the dimensions of its sender's project, and no others.
//! `api-hosts` hands it the requests; `app` serves the groups on the scrape port.

mod gateway;
mod labels;
mod metrics;
mod queue;
mod receiver;
mod remote_write;
mod room;
mod sender;
mod series;

pub use gateway::{GroupRequest, MAX_BODY_BYTES as MAX_GROUP_BODY_BYTES};
pub use metrics::metrics;
pub use receiver::{Receiver, Replicas};
pub use remote_write::MAX_BODY_BYTES as MAX_WRITE_BODY_BYTES;
pub use sender::Sender;

/// Why a push was not stored, or not all of it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PushError {
    #[error("{0}")]
    Invalid(String),
    #[error("{0}")]
    TooLarge(String),
    /// Clients fall back to another format after this one.
    #[error("{0}")]
    Unsupported(String),
    /// Nothing was lost, if the client repeats the request.
    #[error("{0}")]
    Unavailable(String),
    /// The cluster cannot store a group now. The client may repeat the request.
    #[error("{0}")]
    NotStored(String),
}

impl From<watchkeep_store::StoreError> for PushError {
    fn from(error: watchkeep_store::StoreError) -> Self {
        Self::Unavailable(error.to_string())
    }
}
