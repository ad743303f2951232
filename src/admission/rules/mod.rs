//! Rules beyond their shape: what a metric's type says about an expression, Prometheus' rule
//! files in and out, and tests of rules.
//!
//! Pure but for running a test, for which [`super::Admission`] asks the checker.

pub mod check;
pub mod confinement;
pub mod export;
pub mod import;
pub mod unit_test;

pub mod home;
pub(super) mod lint;
pub(super) mod whose;

mod group_name;
mod reach;
mod yaml;

pub use check::{Checked, check};
pub use import::{Group, read};
pub use import::{import, import_general, is_rule_file};
