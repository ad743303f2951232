//! Why a backup failed. The texts are shown to users, and include their causes.

use crate::file::SHORTEST_PASSPHRASE;
use std::io;
use tokio::task::JoinError;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::secret::ReadSecretError;
use watchkeep_s3::S3Error;
use watchkeep_store::{StoreError, WriteError};

#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    #[error("no backups are scheduled: set `backups.passphrase_secret` in the settings")]
    NotScheduled,
    /// The attempt failed, and `reason` is recorded in the schedule.
    #[error("{reason}")]
    Failed { reason: String, source: Box<Self> },
    /// The passphrase or the bucket's secret key cannot be read.
    #[error(transparent)]
    Secret(ReadSecretError),
    #[error("secret `{secret}` must have at least {} characters", SHORTEST_PASSPHRASE)]
    ShortPassphrase { secret: String },
    #[error("the object differs when it is read back")]
    Corrupted,
    /// No node took a copy, or one could not remove its older copies.
    #[error("{0}")]
    Copies(String),
    #[error(transparent)]
    Bucket(#[from] S3Error),
    #[error("{}", ErrorChain(.0))]
    Store(#[from] StoreError),
    #[error("{}", ErrorChain(.0))]
    Write(#[from] WriteError),
    #[error("{}", ErrorChain(.0))]
    Io(#[from] io::Error),
    #[error("{}", ErrorChain(.0))]
    Task(#[from] JoinError),
}
