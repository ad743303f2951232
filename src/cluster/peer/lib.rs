//! Communication and authentication between nodes: the cluster port (8421), the scrape port (8422), the loopback port
//! (8423), certificates and formation. See DESIGN.md beside this file.
//!
//! Invariant: a node that is served on 8421 has proven by certificate that it belongs to this cluster, is a member
//! now, and addressed exactly this node of this cluster. This crate is only the transport; it makes no decisions.
//! Called by `app`, and by `store`, `notify` and `web` through [`watchkeep_model::rpc`].

mod address_book;
pub mod blob;
pub mod ca;
pub mod cert;
pub mod check;
pub mod client;
pub mod cluster;
mod connection;
mod connection_error;
pub mod data_key;
pub mod fallback;
pub mod formation;
pub mod forward;
mod grpc;
pub mod host;
pub mod identity;
pub mod join;
mod lane;
pub mod local_http;
pub mod local_port;
pub mod pin;
pub mod place;
pub mod port_clash;
#[cfg(test)]
mod port_tests;
pub mod reach;
mod refused_login;
pub mod renewal;
pub mod replacement;
pub mod resolve;
pub mod rewrite;
mod rpc;
pub mod scrape_port;
pub mod server;
#[cfg(any(test, feature = "test-util"))]
pub mod testing;
#[cfg(test)]
mod tests;
pub mod tls;
pub mod token;
mod unreadable;
pub mod validity;

pub use address_book::{AddressVerdict, RefusedCopy, UnreachablePeer};
pub use connection_error::{ConnectionError, ProxyError};
pub use formation::channel::ChannelError;

/// Names the cluster a call is meant for.
pub const CLUSTER_HEADER: &str = "x-wk-cluster";
/// Names the calling node; must agree with its certificate.
pub const FROM_HEADER: &str = "x-wk-from";
/// Names the called node.
pub const TO_HEADER: &str = "x-wk-to";
/// The calling node's own `address:port`; older binaries do not send it.
pub const AT_HEADER: &str = "x-wk-at";
