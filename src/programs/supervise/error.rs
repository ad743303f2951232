//! The crate's error type.

use std::{io, path::PathBuf, time::Duration};

/// Why a process could not be started, watched or recorded.
#[derive(Debug, thiserror::Error)]
pub enum SuperviseError {
    /// A spec that can never be started. The whole set was rejected.
    #[error("process {name}: {reason}")]
    InvalidSpec {
        /// The spec's name.
        name: String,
        /// What is wrong with it.
        reason: String,
    },
    /// The program could not be started at all.
    #[error("cannot start {}", exe.display())]
    Spawn { exe: PathBuf, source: io::Error },
    /// The launcher gave up before the program ran.
    #[error("cannot start {}: {reason}", exe.display())]
    Launch {
        exe: PathBuf,
        /// The launcher's error message, or its exit status.
        reason: String,
    },
    /// Killed, with all that it had started, because it took too long.
    #[error("{} was killed: not done after {timeout:?}", exe.display())]
    TimedOut { exe: PathBuf, timeout: Duration },
    /// Talking to the program or waiting for it failed.
    #[error("lost touch with {}", exe.display())]
    Lost { exe: PathBuf, source: io::Error },
    /// The supervisor's own folders or files failed, for example a full disk or a wrong owner.
    #[error("cannot use {}", path.display())]
    Files { path: PathBuf, source: io::Error },
    /// No process of this name is wanted.
    #[error("no process named {name} is supervised here")]
    UnknownProcess { name: String },
    /// The supervisor was stopped or released.
    #[error("the supervisor has ended")]
    Ended,
}
