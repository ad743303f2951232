//! The addresses of a test. All tests use the same ones, since each has a network namespace of its own.
//!
//! They are outside 127.0.0.x, so that a test can tell a node's address from `localhost`.

/// The first three octets of a site's addresses. Its nodes are at 1 and up.
pub const NET: &str = "127.0.10";
/// Those of a second site in the same test.
pub const SECOND_NET: &str = "127.0.11";
pub const FIRST_NODE: &str = "127.0.10.1";
/// For the test's own servers. Its other ports serve as targets that are down.
pub const SERVER: &str = "127.0.10.9";
