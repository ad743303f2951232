//! Backups: the sealed file, its copies on the nodes, the schedule, and the job that follows it.
//!
//! ```text
//! snapshot ─► sealed ─► opened again ─► copied, each copy read back ─► recorded ─► older ones removed
//! ```
//! A crash at any step leaves the earlier backups as they are, and the next one due.
//!
//! [`restore`] makes a new cluster from a backup, and [`recover`] from the data of a surviving node.

pub mod copies;
mod error;
pub mod file;
pub mod job;
pub mod recover;
pub mod restore;
pub mod schedule;
pub mod source;
pub mod staging;
pub mod swap;

pub use error::BackupError;
