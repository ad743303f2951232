//! Finds out what has grown on a machine, who was killed, and what changed before a service failed to start.
//!
//! ```text
//! probe: /proc, /dev/kmsg, disks ─► rule: pure ─► Finding ─► series in node_exporter's scrape ─► read by the notifier
//! ```
//!
//! Invariant: silence is better than a wrong name. `DESIGN.md` has the rule and its reasons.

mod consumer;
mod finding;
mod probe;
mod rule;
mod sampler;
pub mod series;

pub use consumer::Consumer;
pub use finding::{Change, ChangeKind, Finding, Growth, Kill, Outage, OutageKind, Resource, Usage};
pub use probe::{mounts, owners::ContainerNames, units::Systemctl};
pub use rule::{life::Stop, starts::GOOD_RUN_SECONDS};
pub use sampler::Sampler;
