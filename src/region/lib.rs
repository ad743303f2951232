//! Regions: other Watchkeep clusters that this one is the centre of. Every node asks each of them how it
//! is, with an API token that the region has made, and passes its aggregated series on to the Prometheus
//! of its machine.
//!
//! Invariant: nothing of a region is needed for anything of this cluster. One that is lost is said to be,
//! with what it said last; whatever it answers is bounded.
//!
//! Prometheus does not ask regions itself: it knows neither how to tell a cluster by the hash of its CA,
//! nor how to pass over a server that is gone, and would copy series once for each server.
//!
//! Rejected: asking the regions' Thanos Query instead of federating. Every graph of the centre would wait for the
//! slowest region and have nothing of a lost one, and each region would have to run Thanos and open another port.

mod federate;
mod figures;
mod hand_down;
mod line;
mod state;
#[cfg(test)]
mod tests;
mod trouble;
mod watch;

pub use federate::router;
pub use figures::{Alerts, Figures, Node};
pub use hand_down::{Handed, RegionSync};
pub use state::{Lost, RegionObservation};
pub use trouble::{CODE, Meaning, Trouble};
pub use watch::{RegionPolling, Regions};
