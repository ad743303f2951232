//! The proxy in front of Grafana, on a port of its own. It is the only way to Grafana, and authenticates and
//! authorises every request.
//!
//! ```text
//! 8430 ─► gate (signed in? same origin?) ─► paths (allowed?) ─┬► call ─► Grafana, as that user
//!                                                             ├► visibility (filters lists by project)
//!                                                             ├► save (declares the dashboard first)
//!                                                             └► user_state (stars and preferences outlive a node)
//! Grafana ─► 8423 /query ─► query (with the user's rights) ─► Prometheus
//! ```
//! It is a separate origin, so that a script in a dashboard cannot call our API with the viewer's rights.

mod annotations;
mod call;
mod check;
mod empty;
mod folders;
mod gate;
mod keys;
mod library;
mod link;
mod paths;
mod prepare;
mod query;
mod save;
mod service;
mod short_links;
mod sources;
mod user_state;
mod visibility;

pub use check::GrafanaCheck;
pub use gate::router;
pub use keys::files;
pub use link::{is_available, redirect};
#[cfg(feature = "test-util")]
pub use paths::paths_with_rules;
pub use query::router as query_router;
