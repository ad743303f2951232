//! The recipients of a receiver at a given time: its channels, its people, the admins, and subscribers.

pub(crate) mod admins;
pub mod destination;
pub(crate) mod ladder;
pub(crate) mod language;
pub mod on_call;
pub mod people;
pub(crate) mod recipients;
pub mod subscribers;
