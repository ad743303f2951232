//! Regions: other Watchkeep clusters for which this one is the centre. Every node polls each region's status with an
//! API token issued by the region, and proxies the region's aggregated series to the local Prometheus.
//!
//! Invariant: this cluster never depends on a region. An unreachable region is shown as lost, with its last status.
//! Responses are limited in size.
//!
//! Prometheus does not scrape regions directly: it cannot verify a cluster by its CA hash or fail over between
//! servers, and it would copy the series once per server.
//!
//! Queries can also read the regions themselves; see DESIGN.md. Rules read only the copies, and so never wait for a
//! region.

mod alerts;
mod client;
mod duplicates;
mod error;
mod federate;
mod figures;
mod obstacle;
mod query;
mod state;
mod sync;
#[cfg(test)]
mod tests;
pub mod union;
mod watch;

pub use alerts::AlertList;
pub use duplicates::{Duplicate, remove_duplicates};
pub use error::{CODE, ErrorKind, RegionError};
pub use federate::router;
pub use figures::{Alerts, Figures, Node};
pub use obstacle::{MissingRegion, RegionObstacle};
pub use state::{Lost, RegionObservation};
pub use sync::{RegionSync, SyncResult};
pub use watch::{RegionPolling, Regions};
