//! Where a node may connect to when the address is a user's input: the guard against its own insides, proxies,
//! extra certificate authorities, and the programs that a channel may run.

pub mod client;
pub mod outgoing;
pub mod program;
pub mod proxy;
pub mod target_address;
