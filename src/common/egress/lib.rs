//! Where a node may connect when the address is user input: the guard against requests to internal addresses,
//! proxies, extra certificate authorities, and the programs that a channel may run.

pub mod client;
pub mod outgoing;
pub mod program;
pub mod proxy;
pub mod target_address;
