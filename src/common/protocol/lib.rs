//! What the API's server and its clients share: problem documents, the help pages of their codes, limits, and the path of
//! a node's socket.

pub mod codes;
pub mod import_limits;
pub mod problem;
pub mod socket;
