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

/// What the command line reads, through [`watchkeep_web::lenient`].
pub mod responses {
    pub use crate::{
        audit::line::AuditLine,
        audit::{AuditPage, Verified},
        session::Session,
        sessions::{Ended, Sessions, TokenUses},
        tokens::MadeToken,
        users::MadePassword,
        walls::WallLinks,
    };
}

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
