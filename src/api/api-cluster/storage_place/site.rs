//! The site's own S3 as a place for blocks: this node's Garage, with the key that Thanos uses.

use super::{OpenError, Operation::Secret, StepLog, StorageStep, s3};
use std::time::Instant;
use watchkeep_egress::outgoing::Guard;
use watchkeep_garage::keys::{AccessKey, access_key};
use watchkeep_model::spec::{S3Place, StoragePlace};
use watchkeep_render::garage::{BUCKET, REGION, s3_of};
use watchkeep_s3::Access;
use watchkeep_web::deps::Deps;

pub(super) async fn attempt(deps: &Deps) -> Vec<StorageStep> {
    let mut log = StepLog::default();
    match access(deps) {
        Ok(access) => s3::attempt_with(deps, access, log).await,
        Err(why) => {
            log.record(Secret, Instant::now(), Err(why));
            log.0
        }
    }
}

pub(super) fn access(deps: &Deps) -> Result<Access, OpenError> {
    let state = deps.unconfined_state();
    let Some(member) = state.members.get(&deps.node) else {
        return Err(OpenError::NotReady);
    };
    let place = state.settings().storage.as_ref().map(|storage| &storage.place);
    if !matches!(place, Some(StoragePlace::Site(_))) {
        return Err(OpenError::GarageNotDeclared);
    }
    let address = s3_of(member);
    let AccessKey { id, secret } = access_key(&deps.data_key);
    let place = S3Place {
        endpoint: address.to_string(),
        bucket: BUCKET.to_owned(),
        prefix: String::new(),
        region: REGION.to_owned(),
        access_key: id,
        secret_key: String::new(),
        ca: None,
        encryption: None,
        kms_key: None,
        insecure: true,
    };
    Ok(Access { place, secret, guard: Guard::of(&state).and(address) })
}
