//! What a node has for hosts: it lets them enrol, tells each what to run, and gives it the programs.

mod central;
pub mod deploy;
mod enrol;
mod judge;
mod orders;
mod plans;
pub mod renew;
mod reports;
mod roster;

pub use central::{Central, end_central};
pub use deploy::Deployments;
pub use enrol::Registry;
pub use orders::OpenSecret;
pub use plans::{HostService, routes};
pub use renew::{Broken, TakeBack, VersionRollouts};
pub use roster::{Entry, Roll, Roster};
