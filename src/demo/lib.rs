//! What only the demo and tests need.

pub mod api;
pub mod error;
mod footprint;
mod history;
pub mod inbox;
mod output;
pub mod plan;
mod processes;
mod ready;
pub mod run;
mod shop;
mod showcase;
