//! Grafana for people, on a port of its own: nobody reaches it but through here, where it is found out who
//! they are and what they may.
//!
//! ```text
//! 8430 ─► gate (signed in? same origin?) ─► paths (may they?) ─┬► call ─► Grafana, as that person
//!                                                              ├► visibility (what of a list is theirs)
//!                                                              ├► save (a declared object first)
//!                                                              └► user_state (stars and preferences outlive a node)
//! Grafana ─► 8423 /query ─► query (for whom?) ─► Prometheus
//! ```
//! An origin of its own, so that nothing in a dashboard can speak to our API as whoever looks at it.

mod annotations;
mod call;
mod gate;
mod keys;
mod link;
mod paths;
mod prepare;
mod query;
mod save;
mod user_state;
mod visibility;

pub use gate::router;
pub use keys::files;
pub use link::{is_there, onward};
#[cfg(feature = "test-util")]
pub use paths::ruled;
pub use query::router as query_router;
