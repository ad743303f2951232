//! Browsers that an account has signed in with before. They have counters of failed sign-ins of
//! their own, so that whoever tries wrong passwords elsewhere does not lock the account's owner out.
//!
//! What says so is a cookie, sealed under the cluster's key: nothing is stored, every node can read
//! it, and nobody but the cluster can make one. It is worth nothing by itself, and nothing at all
//! for another account or after the password changed. An account has [`SLOTS`] such counters,
//! however many browsers: its tries stay bounded, also for who got hold of every cookie.

use super::AccessError;
use serde::{Deserialize, Serialize};
use watchkeep_base::clock::now;
use watchkeep_base::unguessable;
use watchkeep_model::{Revision, UnixMs};
use watchkeep_peer::data_key::DataKey;
use watchkeep_store::{Store, StoreError, command::Space};

/// For how long a browser is known, in milliseconds.
pub const LIFETIME_MS: u64 = 180 * 24 * 3_600_000;
/// Counters of an account.
const SLOTS: u8 = 8;
const PURPOSE: &str = "device";

#[derive(Serialize, Deserialize)]
struct StoredDevice {
    v: u8,
    /// As it was counted.
    user: String,
    /// Of the account; `None` = a directory vouched.
    credential: Option<Revision>,
    slot: u8,
    until: UnixMs,
}

/// A browser that is known for the account that signs in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KnownDevice {
    /// Which of the account's counters.
    pub(super) slot: u8,
}

fn credential(store: &Store, user: &str) -> Result<Option<Revision>, StoreError> {
    let row = store.row(Space::Credential, user.as_bytes())?;
    Ok(row.map(|(revision, _)| revision))
}

/// What the browser keeps after `user` has signed in, for the cookie.
///
/// # Errors
/// The storage failed, or it cannot be sealed.
pub fn keep(store: &Store, key: &DataKey, user: &str) -> Result<String, AccessError> {
    let [byte] = unguessable::bytes::<1>();
    let kept = StoredDevice {
        v: 1,
        user: user.to_owned(),
        credential: credential(store, user)?,
        slot: byte % SLOTS,
        until: UnixMs(now().0 + LIFETIME_MS),
    };
    let what = || format!("what a browser of {user} keeps");
    let plain = serde_json::to_vec(&kept);
    let plain = plain.map_err(|error| AccessError::sealed(what(), error))?;
    key.seal(PURPOSE, &plain).map_err(|error| AccessError::sealed(what(), error))
}

/// Whether `user` has signed in before with the browser that shows `sealed`; whatever is wrong with
/// it, it is as if there were none.
///
/// # Errors
/// The storage failed.
pub fn known(
    store: &Store,
    key: &DataKey,
    sealed: Option<&str>,
    user: &str,
) -> Result<Option<KnownDevice>, StoreError> {
    let plain = sealed.and_then(|sealed| key.unseal(PURPOSE, sealed).ok());
    let kept = plain.and_then(|plain| serde_json::from_slice::<StoredDevice>(plain.expose()).ok());
    let Some(kept) = kept.filter(|kept| kept.user == user && now() < kept.until) else {
        return Ok(None);
    };
    let same = kept.credential == credential(store, user)?;
    Ok(same.then_some(KnownDevice { slot: kept.slot % SLOTS }))
}
