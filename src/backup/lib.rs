//! Backups: the sealed file, its copies on the nodes, and when the next one is due.
//!
//! ```text
//! snapshot ─► sealed ─► opened again ─► copied, each copy read back ─► recorded ─► older ones removed
//! ```
//! A crash at any step leaves the earlier backups as they are, and the next one due.

pub mod copies;
pub mod file;
pub mod schedule;
