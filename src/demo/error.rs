//! Why the demo did not come up.

use super::api::ApiError;
use std::{io, net::SocketAddr, path::PathBuf};
use watchkeep_bundle::BundleError;
use watchkeep_supervise::SuperviseError;

/// Why the demo did not come up.
#[derive(Debug, thiserror::Error)]
pub enum DemoError {
    /// Files.
    #[error("cannot use {path}")]
    File { path: PathBuf, source: io::Error },
    /// The inbox or the shop.
    #[error("cannot listen on {address}: is another demo running?")]
    Listen { address: SocketAddr, source: io::Error },
    /// The bundle.
    #[error(transparent)]
    Bundle(#[from] BundleError),
    /// The bundle is not for demos.
    #[error("the bundle {0} has no {1}: `scripts/demo` makes one that has")]
    NoProgram(PathBuf, &'static str),
    /// What promtool or the parser says.
    #[error("cannot make the sample data: {0}")]
    SampleData(String),
    /// Processes.
    #[error(transparent)]
    Supervise(#[from] SuperviseError),
    /// The API.
    #[error(transparent)]
    Api(#[from] ApiError),
    /// The HTTP client.
    #[error("cannot make an HTTP client")]
    Client(#[from] reqwest::Error),
    /// Something did not happen.
    #[error("waited {seconds} s for {what}; the nodes' logs are in {logs}")]
    Patience {
        what: String,
        /// How long.
        seconds: u64,
        /// Where to look.
        logs: PathBuf,
    },
    /// A node ended by itself.
    #[error("{node} does not start: {reason}")]
    Node {
        node: String,
        /// Its last words.
        reason: String,
    },
    /// Asked to stop while starting.
    #[error("stopped")]
    Stopped,
}
