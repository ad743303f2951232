//! Gives the API and the background tasks access to the statuses, components and logs of all nodes.

mod fleet;
pub mod logs;
pub mod view;
