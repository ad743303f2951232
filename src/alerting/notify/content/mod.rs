//! The content of a message: its alerts, templates, links and graph.

pub mod compose;
pub mod describe;
pub mod graph;
pub mod link;
pub(crate) mod template;
