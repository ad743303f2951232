//! The part of Consul's HTTP API that scripts and service discovery use, on `/v1`. A registered service becomes a
//! `target` object, and the catalogue lists all targets that the client may see.
//!
//! ```text
//! register ─► target ─► services, instances ─► catalog ─► blocking ─► response
//!    │                           │                           ▲
//!    └─► checks (rows) ──────► health ───────────────────────┘
//!        scrapes ────────────────┘
//! ```
//!
//! Parameters, fields and errors have Consul's names and formats: errors are plain text, and every failure of
//! authentication is a 403. Unknown parameters are ignored, as in Consul, except those that select (`query`).

mod agent;
mod blocking;
mod catalog;
mod catalog_register;
mod checks;
mod health;
mod hints;
mod node;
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
        catalog_register::routes,
        health::routes,
        register::routes,
        status::routes,
    ])
}
