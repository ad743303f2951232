//! This node's view of the other nodes: their statuses, and access to their components.

pub mod absent;
pub mod address_book;
pub mod board;
mod fleet;
pub mod logs;
pub mod view;
