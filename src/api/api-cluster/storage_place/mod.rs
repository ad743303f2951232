//! Tests a place for long-term storage before anything depends on it: a small object is written, read, listed and
//! deleted, and a failure is explained.

mod folder;
mod s3;
mod site;
#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};
use std::time::{Duration, Instant};
use watchkeep_model::{
    secret::ReadSecretError,
    spec::{S3Place, StoragePlace},
};
use watchkeep_s3::{Bucket, S3Error};
use watchkeep_web::{deps::Deps, open::Open};

/// A step that takes this long is slow, since a graph of a year reads hundreds of objects.
const SLOW: Duration = Duration::from_secs(2);

/// A step of the test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "kebab-case")]
#[schema(as = StorageTried)]
pub enum Operation {
    /// Whether the secret key has a value.
    Secret,
    /// Writing a small object.
    Write,
    /// Reading it.
    Read,
    /// Finding it in a list.
    List,
    /// Deleting it.
    Delete,
}

/// The result of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "kebab-case")]
#[schema(as = StorageWent)]
pub enum Verdict {
    /// It passed.
    Good,
    /// It passed, but took so long that graphs will be slow.
    Slow,
    /// It failed.
    Bad,
}

/// One step.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct StorageStep {
    #[schema(value_type = Operation)]
    pub step: Open<Operation>,
    #[serde(rename = "went")]
    #[schema(value_type = Verdict)]
    pub verdict: Open<Verdict>,
    /// Milliseconds that it took.
    pub took_ms: u64,
    /// Why it failed or was slow; holds no secret.
    pub why: String,
}

/// The steps so far.
#[derive(Default)]
struct StepLog(Vec<StorageStep>);

impl StepLog {
    /// Records a step, and returns whether it passed.
    fn record(
        &mut self,
        step: Operation,
        began: Instant,
        outcome: Result<(), impl ToString>,
    ) -> bool {
        let took = began.elapsed();
        let (verdict, why) = match outcome {
            Err(error) => (Verdict::Bad, error.to_string()),
            Ok(()) if took >= SLOW => {
                (Verdict::Slow, "graphs of old data will load slowly".to_owned())
            }
            Ok(()) => (Verdict::Good, String::new()),
        };
        let took_ms = u64::try_from(took.as_millis()).unwrap_or(u64::MAX);
        self.0.push(StorageStep { step: step.into(), verdict: verdict.into(), took_ms, why });
        verdict != Verdict::Bad
    }
}

/// Tests a place from this node. The steps after a failure are skipped, except the deletion.
pub(crate) async fn attempt(deps: &Deps, place: &StoragePlace) -> Vec<StorageStep> {
    match place {
        StoragePlace::S3(place) => s3::attempt(deps, place).await,
        StoragePlace::Directory(place) => {
            let folder = place.directory.clone();
            let user = deps.admission.programs_run_as();
            let test = move || folder::attempt(folder.as_ref(), user);
            tokio::task::spawn_blocking(test).await.unwrap_or_default()
        }
        StoragePlace::Site(_) => site::attempt(deps).await,
    }
}

/// Why a bucket cannot be opened.
#[derive(Debug, thiserror::Error)]
pub(crate) enum OpenError {
    #[error(transparent)]
    Secret(#[from] ReadSecretError),
    #[error(transparent)]
    Client(#[from] S3Error),
    #[error("this node is not ready yet")]
    NotReady,
    #[error("Garage starts with these settings: apply them, then try it")]
    GarageNotDeclared,
}

/// The bucket at `place`.
pub(crate) fn open(deps: &Deps, place: &S3Place) -> Result<Bucket, OpenError> {
    Ok(Bucket::new(s3::access(deps, place)?, &deps.lookup)?)
}

/// The bucket of the site's own Garage.
pub(crate) fn open_site(deps: &Deps) -> Result<Bucket, OpenError> {
    Ok(Bucket::new(site::access(deps)?, &deps.lookup)?)
}

/// A unique name for the test object.
fn name() -> String {
    format!("watchkeep-test-{:016x}", watchkeep_base::random::next_u64())
}

const TEXT: &str = "Written by Watchkeep to see whether it can. Delete it if it is still here.\n";

fn ensure(condition: bool, otherwise: &str) -> Result<(), String> {
    condition.then_some(()).ok_or_else(|| otherwise.to_owned())
}
