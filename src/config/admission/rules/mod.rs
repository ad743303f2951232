//! Rules beyond their shape: warnings from metric types, import and export of Prometheus rule files,
//! and rule tests.
//!
//! Pure, except for running a test, which [`super::Admission`] leaves to the checker.

pub mod check;
pub mod confinement;
pub mod export;
pub mod import;
pub mod unit_test;

pub mod home;
pub(super) mod lint;
pub(super) mod project_label;
pub(super) mod value_label;

mod group_name;
mod reach;
mod yaml;

pub use check::{Checked, check};
pub use import::{Group, read};
pub use import::{import, import_general, is_rule_file};
