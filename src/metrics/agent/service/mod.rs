//! A node's services for hosts: enrolment, plans and program downloads.

mod address_secrets;
mod assignments;
mod central;
pub mod deploy;
mod enrol;
mod enrol_check;
mod late_renewal;
mod location;
mod partner;
mod plans;
pub mod renew;
mod reports;
mod roster;
pub mod trial;

pub use assignments::OpenSecret;
pub use central::{Central, end_central};
pub use deploy::Deployments;
pub use enrol::Registry;
pub use partner::fallback_route;
pub use plans::{HostService, routes};
pub use renew::{Broken, TakeBack, VersionRollouts};
pub use roster::{Entry, HostTable, Roster};
