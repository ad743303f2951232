//! Why the demo did not come up.

use super::api::ApiError;
use std::{io, net::SocketAddr, path::PathBuf};
use watchkeep_bundle::BundleError;
use watchkeep_supervise::SuperviseError;

/// Why the demo did not come up.
#[derive(Debug, thiserror::Error)]
pub enum DemoError {
    /// A file operation failed.
    #[error("cannot use {path}")]
    File { path: PathBuf, source: io::Error },
    /// The inbox or the shop cannot bind its address.
    #[error("cannot listen on {address}: is another demo running?")]
    Listen { address: SocketAddr, source: io::Error },
    /// The bundle.
    #[error(transparent)]
    Bundle(#[from] BundleError),
    /// The bundle lacks a program that the demo needs.
    #[error("the bundle {0} has no {1}: `scripts/demo` makes one that has")]
    NoProgram(PathBuf, &'static str),
    /// promtool or the YAML parser failed.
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
    /// A startup step timed out.
    #[error("waited {seconds} s for {what}; the nodes' logs are in {logs}")]
    Timeout {
        what: String,
        /// How long.
        seconds: u64,
        /// The folder with the nodes' logs.
        logs: PathBuf,
    },
    /// A node keeps exiting.
    #[error("{node} does not start: {reason}")]
    Node {
        node: String,
        /// Its last error.
        reason: String,
    },
    /// Shutdown was requested during startup.
    #[error("stopped")]
    Stopped,
}
