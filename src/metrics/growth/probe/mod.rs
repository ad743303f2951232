//! Reads the machine. Blocking. It needs nothing newer than Linux 3.10, and of a cgroup only its name.

pub(crate) mod changes;
pub(crate) mod disks;
pub(crate) mod kernel_log;
pub mod mounts;
mod open_files;
pub(crate) mod owners;
pub(crate) mod processes;
pub(crate) mod units;
mod walk;
