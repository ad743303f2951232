//! Where components come from: the catalogue, bundles (`.wkb`), content-addressed blobs, and the
//! trees unpacked from them.
//!
//! ```text
//!  build (debian · upstream · path) ─► .wkb ─► sign ─► embed
//!                                        │
//!  lookup: own binary · --bundle · *.wkb ─► Library ─► DATA/blobs/<sha256>   (peers serve these)
//!                                             │
//!                                             └─► install ─► DATA/components-store/<sha256>/tree
//! ```
//!
//! Kept here: nothing is unpacked or run that a trusted key did not sign (but what the binary carries,
//! a download with a known sum, or an unsigned bundle that was asked for), unpacking has no way out of its folder, and a crash leaves no half of
//! anything. The app opens the [`Library`]; the command line builds and looks at bundles.
//! Archives are unpacked in this folder only.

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
