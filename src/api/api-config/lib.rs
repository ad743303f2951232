//! Routes for declared objects: one pair of paths for each kind, history, import, export and secrets.

mod drafts;
mod export;
mod history;
mod import;
pub mod operations;
pub mod resources;
mod rule_check;
mod rule_files;
mod secrets;

/// What the command line reads, through [`watchkeep_web::lenient`].
pub mod responses {
    pub use crate::{
        history::revert::Reverted,
        history::{History, HistoryLine},
        import::{ImportFinding, Imported, ImportedFile, ImportedObject},
        secrets::ObservedSecret,
    };
}

use watchkeep_web::router::GuardedRouter;

/// Adds the routes of this crate.
#[must_use]
pub fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_all(&[
        drafts::routes,
        export::routes,
        history::routes,
        import::routes,
        resources::routes,
        rule_check::routes,
        rule_files::routes,
        secrets::routes,
    ])
}
