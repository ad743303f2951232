//! `watchkeep demo`: a local cluster with sample data. Tests also use its API client and its inbox.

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
