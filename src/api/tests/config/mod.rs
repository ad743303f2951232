//! The routes of `watchkeep-api-config`.

mod batches;
mod bulk;
mod cases;
mod import;
pub(super) mod reads;
mod rules;
mod scoped_changes;
mod traces;
mod undo;
mod writes;
