//! The recipients of a receiver at a given time: its channels, the person on call, and the admins.

pub(crate) mod admins;
pub mod destination;
pub mod on_call;
pub(crate) mod recipients;
