//! Acknowledgements, escalation steps and who is on call.

pub(crate) mod admins;
pub(crate) mod escalate;
pub mod handling;
pub mod in_person;
pub mod on_call;
pub mod updates;
