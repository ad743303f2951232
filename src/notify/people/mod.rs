//! Acknowledgements, escalation steps and who is on call.

pub(crate) mod admins;
pub(crate) mod escalate;
pub mod handling;
pub mod on_call;
pub mod recipients;
pub mod updates;
