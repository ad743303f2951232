//! Tests a bucket.

use super::{
    StepLog, StorageStep,
    StorageTried::{Delete, List, Read, Secret, Write},
    TEXT, ensure, name,
};
use std::time::Instant;
use watchkeep_egress::outgoing::Guard;
use watchkeep_model::{secret::ReadSecretError, spec::S3Place};
use watchkeep_s3::{Access, Bucket};
use watchkeep_web::deps::Deps;

pub(super) fn access(deps: &Deps, place: &S3Place) -> Result<Access, ReadSecretError> {
    let secret = (deps.secret_value)(&place.secret_key)?;
    Ok(Access { place: place.clone(), secret, guard: Guard::of(&deps.unconfined_state()) })
}

pub(super) async fn attempt(deps: &Deps, place: &S3Place) -> Vec<StorageStep> {
    let (mut log, began) = (StepLog::default(), Instant::now());
    let access = access(deps, place);
    log.note(Secret, began, access.as_ref().map(drop));
    match access {
        Ok(access) => attempt_with(deps, access, log).await,
        Err(_) => log.0,
    }
}

/// The steps after the secret key has been read.
pub(super) async fn attempt_with(
    deps: &Deps,
    access: Access,
    mut log: StepLog,
) -> Vec<StorageStep> {
    let began = Instant::now();
    let bucket = match Bucket::new(access, &deps.lookup) {
        Ok(bucket) => bucket,
        Err(why) => {
            log.note(Write, began, Err(why));
            return log.0;
        }
    };
    let name = name();
    let written = bucket.put_text(&name, TEXT).await;
    if !log.note(Write, began, written) {
        return log.0;
    }
    let began = Instant::now();
    let read = bucket.get_text(&name).await.map_err(|error| error.to_string());
    let read = read.and_then(|body| ensure(body == TEXT, "it gives back something else"));
    if log.note(Read, began, read) {
        let began = Instant::now();
        let listed = bucket.is_listed(&name).await.map_err(|error| error.to_string());
        log.note(List, began, listed.and_then(|listed| ensure(listed, "it does not list it")));
    }
    let began = Instant::now();
    log.note(Delete, began, bucket.delete(&name).await);
    log.0
}
