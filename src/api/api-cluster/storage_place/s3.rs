//! Checks that an S3 bucket is usable: writes, reads, lists and deletes a test file, and reports each step.

use super::{
    Operation::{Delete, List, Read, Secret, Write},
    StepLog, StorageStep, TEXT, ensure, name,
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
    let mut log = StepLog::default();
    let started = Instant::now();
    let access = access(deps, place);
    log.record(Secret, started, access.as_ref().map(drop));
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
    let started = Instant::now();
    let bucket = match Bucket::new(access, &deps.lookup) {
        Ok(bucket) => bucket,
        Err(error) => {
            log.record(Write, started, Err(error));
            return log.0;
        }
    };
    let file_name = name();
    let written = bucket.put_text(&file_name, TEXT).await;
    if !log.record(Write, started, written) {
        return log.0;
    }
    let started = Instant::now();
    let read = bucket.get_text(&file_name).await.map_err(|error| error.to_string());
    let read = read.and_then(|body| {
        ensure(body == TEXT, "the test file was read back with different content")
    });
    if log.record(Read, started, read) {
        let started = Instant::now();
        let listed = bucket.is_listed(&file_name).await.map_err(|error| error.to_string());
        log.record(
            List,
            started,
            listed.and_then(|listed| ensure(listed, "the test file is missing from the listing")),
        );
    }
    let started = Instant::now();
    log.record(Delete, started, bucket.delete(&file_name).await);
    log.0
}
