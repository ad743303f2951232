//! Leaf tools with no knowledge of Watchkeep. They use nothing else of this crate.

pub mod atomic_file;
pub mod backoff;
pub mod basic_auth;
pub mod clock;
pub(crate) mod code_pages;
pub(crate) mod diff;
pub mod disk;
pub mod error_chain;
#[cfg(test)]
pub(crate) mod eventually;
pub mod heap;
pub mod http_client;
pub mod mailbox;
pub mod md5;
pub mod open_files;
mod own_certificate;
pub mod places;
pub mod private_file;
pub mod random;
pub mod redact;
pub mod sealed;
pub mod selinux;
pub mod shutdown;
pub mod text_file;
pub(crate) mod unguessable;
