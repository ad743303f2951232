//! Routes for people and their rights: sign-in, sessions, users, tokens, wall links and the audit.

mod audit;
mod oidc;
mod own_contact;
mod people;
pub mod session;
mod sessions;
mod sign_in;
mod sign_in_check;
mod tokens;
mod totp;
mod users;
mod walls;

use watchkeep_web::router::GuardedRouter;

/// Adds the routes of this crate.
#[must_use]
pub fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_all(&[
        audit::routes,
        oidc::routes,
        own_contact::routes,
        people::routes,
        session::routes,
        sessions::routes,
        sign_in_check::routes,
        tokens::routes,
        totp::routes,
        users::routes,
        walls::routes,
    ])
}
