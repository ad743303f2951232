//! The umask of commands whose files are read by the user that the programs run as.
//!
//! All other commands keep the caller's: their files, and the child of `watchkeep run`, are the caller's own.

use rustix::{fs::Mode, process::umask};

/// Sets it to 022, as a service manager does. Secrets are created with modes of their own.
pub fn reset() {
    umask(Mode::WGRP | Mode::WOTH);
}
