//! Leaf tools with no knowledge of Watchkeep.

pub mod atomic_file;
pub mod backoff;
pub mod basic_auth;
pub mod clock;
pub mod commit;
pub mod connection_quota;
pub mod diff;
pub mod disk;
pub mod dns;
pub mod error_chain;
#[cfg(any(test, feature = "test-util"))]
pub mod eventually;
pub mod heap;
pub mod html;
pub mod http_client;
pub mod logo;
pub mod mailbox;
pub mod open_files;
mod own_certificate;
pub mod private_file;
pub mod random;
pub mod redact;
pub mod repairs;
pub mod sealed;
pub mod selinux;
pub mod shutdown;
pub mod systemd;
#[cfg(any(test, feature = "test-util"))]
pub mod testing;
pub mod text_file;
pub mod time;
pub mod timings;
pub mod unguessable;
pub mod utf8;
