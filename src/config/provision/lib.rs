//! Provides a node with the programs that it runs or hands to hosts: Prometheus, Alertmanager, exporters and the others.
//!
//! ```text
//! bundles on this machine ─ sources ──┐
//! other nodes ───────────── share ────┼─► the node's library ─► components: unpacked builds, for the reconciler
//! the projects' own sites ─ upstream ─┘
//! ```
//!
//! [`share::Share`] is the background task that keeps all three up to date. The crate `bundle` has the file formats and
//! the library.

pub mod components;
mod conf;
pub mod share;
pub mod sources;
pub mod upstream;

pub use conf::BundleConf;
