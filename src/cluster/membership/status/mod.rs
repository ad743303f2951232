//! The statuses that members send each other. They are not replicated, and each has an age.

pub mod absent;
pub mod board;
pub mod clock;
pub mod notes;
pub mod ports;
