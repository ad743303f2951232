//! The rows that the stages share.

pub mod delivery;
pub mod episode;
pub mod handling;
pub mod person;
