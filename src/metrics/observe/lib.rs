//! Reads the metrics and APIs of the programs that nodes run. It never writes declared state; the only
//! thing it stores is the history of alerts, in rows of its own.

pub mod exposition;
pub mod http;
pub mod metadata;
pub mod preview;
pub mod prometheus;
pub mod range_query;
pub mod rules;
pub mod single_flight;
pub mod templates;
