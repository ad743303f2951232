//! The part of Consul's HTTP API that scripts and discoveries use, on `/v1`: what is registered there becomes
//! `target` objects, and the catalogue has all targets that whoever asks may see.
//!
//! ```text
//! register ─► target ─► services, instances ─► catalog ─► blocking ─► response
//!    │                           │                           ▲
//!    └─► checks (rows) ──────► health ───────────────────────┘
//!        scrapes ────────────────┘
//! ```
//!
//! Names of parameters and fields are Consul's own, and so are the forms of its errors: plain text, and 403 for
//! everybody who may not. Unknown parameters are ignored, as in Consul, except those that select (`query`).

mod agent;
mod blocking;
mod catalog;
mod checks;
mod health;
mod hints;
mod query;
mod register;
mod scrapes;
mod services;
mod status;

#[cfg(test)]
mod tests;

use watchkeep_web::router::GuardedRouter;

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_all(&[
        agent::routes,
        catalog::routes,
        health::routes,
        register::routes,
        status::routes,
    ])
}
