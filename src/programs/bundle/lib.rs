//! Bundles (`.wkb`), the signed archives of the programs that Watchkeep runs: Prometheus, exporters and others. (Not to be
//! confused with `pack`, the definitions of what can be monitored, or `package`, Watchkeep's own deb, rpm and tarball.)
//!
//! This crate has the catalogue, the archives, their content-addressed blobs, and the trees unpacked from those.
//!
//! ```text
//!  build (debian · upstream · path) ─► .wkb ─► sign ─► embed
//!                                        │
//!  lookup: own binary · --bundle · *.wkb ─► Library ─► DATA/blobs/<sha256>   (peers serve these)
//!                                             │
//!                                             └─► install ─► DATA/components-store/<sha256>/tree
//! ```
//!
//! Invariants: nothing is unpacked or run unless a trusted key signed it, the binary carries it, it
//! was downloaded by a known sum, or unsigned bundles are allowed. Unpacking cannot escape its folder.
//! A crash leaves nothing half done. The app opens the [`Library`]; the command line builds and
//! inspects bundles. Only this crate unpacks archives.

pub mod blobs;
pub mod build;
pub mod catalog;
pub mod detached_signature;
pub mod embed;
pub mod error;
pub mod install;
mod libc;
pub mod library;
pub mod lookup;
pub mod manifest;
pub mod pack;
mod profile;
pub mod rollback;
pub mod section;
pub mod sign;
pub mod sum;
#[cfg(test)]
mod testing;
pub mod unpack;
#[cfg(feature = "test-util")]
pub mod unpacked;
pub mod version;
pub mod wkb;

pub use error::BundleError;
pub use install::Installed;
pub use library::{Accepted, ImportReport, Library, PROGRAMS};
pub use manifest::{Arch, Item, Manifest};
pub use sign::{PublicKey, SecretKey, Trust};
pub use wkb::Bundle;
