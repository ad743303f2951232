//! Browsers that an account has signed in with before. They have their own counters of failed sign-ins, so that an
//! attacker who guesses passwords elsewhere does not lock the account's owner out.
//!
//! A cookie sealed with the cluster's data key marks such a browser: nothing is stored, every node can read it, and
//! only the cluster can make one. It grants no access, and is invalid for another account or after a password change.
//! An account has [`SLOTS`] counters however many browsers it has, so attempts are bounded even if every cookie is
//! stolen.

use super::AccessError;
use serde::{Deserialize, Serialize};
use watchkeep_base::clock::now;
use watchkeep_base::unguessable;
use watchkeep_model::{Revision, UnixMs};
use watchkeep_peer::data_key::DataKey;
use watchkeep_store::{Store, StoreError, command::Space};

/// For how long a browser is remembered, in milliseconds.
pub const LIFETIME_MS: u64 = 180 * 24 * 3_600_000;
/// Counters per account.
const SLOTS: u8 = 8;
const PURPOSE: &str = "device";

#[derive(Serialize, Deserialize)]
struct StoredDevice {
    v: u8,
    /// The user name under which attempts are counted.
    user: String,
    /// The revision of the account's password; `None` for an LDAP user.
    credential: Option<Revision>,
    slot: u8,
    until: UnixMs,
}

/// A browser that is known for the account that signs in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KnownDevice {
    /// The index of the account's counter that this browser uses.
    pub(super) slot: u8,
}

fn credential(store: &Store, user: &str) -> Result<Option<Revision>, StoreError> {
    let row = store.row(Space::Credential, user.as_bytes())?;
    Ok(row.map(|(revision, _)| revision))
}

/// The cookie's value for a browser with which `user` has just signed in.
pub fn issue(store: &Store, key: &DataKey, user: &str) -> Result<String, AccessError> {
    let [byte] = unguessable::bytes::<1>();
    let device = StoredDevice {
        v: 1,
        user: user.to_owned(),
        credential: credential(store, user)?,
        slot: byte % SLOTS,
        until: UnixMs(now().0 + LIFETIME_MS),
    };
    let what = || format!("what a browser of {user} keeps");
    let plain = serde_json::to_vec(&device);
    let plain = plain.map_err(|error| AccessError::sealed(what(), error))?;
    key.seal(PURPOSE, &plain).map_err(|error| AccessError::sealed(what(), error))
}

/// Whether `user` has signed in before with the browser that sent the cookie `sealed`. An invalid cookie is ignored.
pub fn recognize(
    store: &Store,
    key: &DataKey,
    sealed: Option<&str>,
    user: &str,
) -> Result<Option<KnownDevice>, StoreError> {
    let plain = sealed.and_then(|sealed| key.unseal(PURPOSE, sealed).ok());
    let device =
        plain.and_then(|plain| serde_json::from_slice::<StoredDevice>(plain.expose()).ok());
    let Some(device) = device.filter(|device| device.user == user && now() < device.until) else {
        return Ok(None);
    };
    let same = device.credential == credential(store, user)?;
    Ok(same.then_some(KnownDevice { slot: device.slot % SLOTS }))
}
