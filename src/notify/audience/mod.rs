//! Whom a receiver reaches at a given time: its channels, who is on call, and the admins.

pub(crate) mod admins;
pub mod destination;
pub mod on_call;
pub(crate) mod recipients;
