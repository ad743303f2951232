//! Turns a request into a checked command for the store.
//!
//! ```text
//! text ─► document ─► Request ─► plan (pure: shape, rules of each kind, references, diff)
//!                                  ├─► errors, each with path, code and place
//!                                  └─► Command + candidate state
//!                                        └─► render ─► the builds' own checkers ─► store
//! ```
//!
//! Nothing with an error is written; with `partial`, the valid objects are written without the others.
//! Called by the API and, for offline checks, by `cli`. Before that, `authorize` decides who may
//! change what.

pub mod address_passwords;
pub mod admit;
pub mod affected;
pub mod authorize;
pub mod blame;
pub mod built_in;
pub mod checker;
pub mod code;
pub mod document;
pub mod field_error;
pub mod kept_fault;
pub mod pack_alerts;
pub mod packs;
pub mod plan;
pub mod programs;
mod project_hint;
pub mod recipients;
pub mod references;
pub mod request;
pub mod rules;
#[cfg(any(test, feature = "test-util"))]
pub mod schema;
pub mod sync;
pub mod sync_export;
pub mod undo;
pub mod versions;

mod contacts;
mod diff;
mod evaluate;
mod missing_hosts;
mod newer_promql;
mod preexisting_errors;
mod prepare;
mod rule_checks;
mod settings;
mod shadowed;
mod shards;
mod site_storage;
mod status_page;
mod succession;
pub mod validate;

#[cfg(test)]
mod tests;

pub use admit::{Admission, Outcome, SubmitError, attempt_ids};
pub use affected::{Affected, Effect, FileChange};
pub use checker::{CheckFailure, Checker};
pub use code::Code;
pub use field_error::FieldError;
pub use plan::{Action, Conflict, ObjectPlan, Plan, no_role, plan};
pub use project_hint::project_hint;
pub use status_page::is_future_note;
pub use succession::supply_ids;
pub use validate::{check_storage, steers_scrape, template_may_query};

pub use request::{Delete, Expect, Put, Request};
