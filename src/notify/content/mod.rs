//! What a message says and shows: its alerts, templates, links and graph.

pub mod compose;
pub mod describe;
pub mod graph;
pub mod link;
pub(crate) mod template;
