//! What the API's server and its clients share: problem documents, limits, and the path of a node's socket.

pub mod import_limits;
pub mod problem;
pub mod socket;
