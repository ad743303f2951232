//! The part of Consul's HTTP API that scripts and discoveries use, on `/v1`: what is registered there becomes
//! `target` objects, and the catalogue has all targets that whoever asks may see.
//!
//! ```text
//! register ─► register ─► target ─► catalog ─► services, instances ─► blocking ─► answer
//!                │                     ▲
//!                └─► checks (rows) ────┘
//! ```
//!
//! Names of parameters and fields are Consul's own, and so are the forms of its errors: plain text, and 403 for
//! everybody who may not. What it does not know of a request it passes over, as Consul does.

mod agent;
mod blocking;
mod catalog;
mod checks;
mod hints;
mod query;
mod register;
mod services;

#[cfg(test)]
mod tests;

use watchkeep_web::router::GuardedRouter;

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    catalog::routes(agent::routes(register::routes(router)))
}
