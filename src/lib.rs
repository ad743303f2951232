//! Watchkeep: a highly available monitoring platform in one file.
//!
//! Programs that have it inside use [`embed`] and nothing else: that is the surface of this library. What each of
//! the crates behind it does is in `ARCHITECTURE.md`.
#![warn(missing_docs)]

pub mod embed;
