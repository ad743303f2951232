//! The parts of the chaos test that `tests/it` includes: for their unit tests, and for tests that need a network of
//! machines.

pub mod check;
pub mod history;
pub mod link;
pub mod net;
pub mod rng;
pub mod router;

#[path = "check/tests.rs"]
mod tests;
