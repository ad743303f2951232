//! Whether an object store can be used as settings say, before anything depends on it: a small object is
//! written, read, listed and deleted, and what goes wrong is said in words.

mod folder;
mod s3;
mod sign;
mod site;
#[cfg(test)]
mod tests;
mod words;

pub(crate) use s3::{Bucket, Payload};
use serde::Serialize;
use std::time::{Duration, Instant};
use watchkeep_model::spec::{S3Place, StoragePlace};
use watchkeep_web::deps::Deps;

/// A graph of a year asks for hundreds of objects.
const SLOW: Duration = Duration::from_secs(2);

/// What was tried.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum StorageTried {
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

/// How it went.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum StorageWent {
    /// As it should.
    Good,
    /// It worked, and took longer than is good for graphs.
    Slow,
    /// It did not work.
    Bad,
}

/// One step.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct StorageStep {
    /// What was tried.
    step: StorageTried,
    /// How it went.
    went: StorageWent,
    /// Milliseconds that it took.
    took_ms: u64,
    /// Why it is not good, in words; holds no secret.
    why: String,
}

/// The steps so far.
#[derive(Default)]
struct StepLog(Vec<StorageStep>);

impl StepLog {
    /// Adds a step that began then; says whether it worked.
    fn note(&mut self, step: StorageTried, began: Instant, outcome: Result<(), String>) -> bool {
        let took = began.elapsed();
        let (went, why) = match outcome {
            Err(why) => (StorageWent::Bad, why),
            Ok(()) if took >= SLOW => {
                (StorageWent::Slow, "graphs of long ago will take their time".to_owned())
            }
            Ok(()) => (StorageWent::Good, String::new()),
        };
        let took_ms = u64::try_from(took.as_millis()).unwrap_or(u64::MAX);
        self.0.push(StorageStep { step, went, took_ms, why });
        went != StorageWent::Bad
    }
}

/// Tries a place from this node. What follows a step that did not work is left out, but for deleting.
pub(crate) async fn attempt(deps: &Deps, place: &StoragePlace) -> Vec<StorageStep> {
    match place {
        StoragePlace::S3(place) => s3::attempt(deps, place).await,
        StoragePlace::Directory(place) => {
            let (folder, user) = (place.directory.clone(), deps.admission.programs_run_as());
            let tried = move || folder::attempt(folder.as_ref(), user);
            tokio::task::spawn_blocking(tried).await.unwrap_or_default()
        }
        StoragePlace::Site(_) => site::attempt(deps).await,
    }
}

/// The bucket at `place`.
pub(crate) fn open(deps: &Deps, place: &S3Place) -> Result<Bucket, String> {
    Bucket::new(deps, s3::Access::of(deps, place)?)
}

/// The bucket of the site's own Garage.
pub(crate) fn open_site(deps: &Deps) -> Result<Bucket, String> {
    Bucket::new(deps, site::access(deps)?)
}

/// Name of the object: nobody else's.
fn name() -> String {
    format!("watchkeep-test-{:016x}", watchkeep_base::random::next_u64())
}

const TEXT: &str = "Written by Watchkeep to see whether it can. Delete it if it is still here.\n";

fn ensure(is_so: bool, otherwise: &str) -> Result<(), String> {
    is_so.then_some(()).ok_or_else(|| otherwise.to_owned())
}
