//! Rate limits for sign-ins. The counters are in the store, so attempts through every node count.
//!
//! An attempt is counted *before* the password is checked, and refunded if it was right, so concurrent attempts cannot
//! slip through. The limit is ten a minute for each account, for its known browsers ([`super::device`]), and for each
//! source address (an IPv6 /64 counts as one). Second-factor codes have a longer window of their own, since there are
//! only a million of them.

use super::{AccessError, device::KnownDevice, writes::write};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::net::IpAddr;
use watchkeep_base::clock::now;
use watchkeep_model::{Revision, UnixMs};
use watchkeep_store::{
    Store, WriteError,
    command::{Change, Precondition, Space},
};

/// Failed attempts allowed within [`WINDOW_MS`].
pub const LIMIT: u32 = 10;
/// Length of the window, from its first attempt.
pub const WINDOW_MS: u64 = 60_000;
/// The same for codes of a second factor.
pub const CODE_WINDOW_MS: u64 = 3_600_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct Count {
    n: u32,
    from: UnixMs,
}

/// A code that has been counted.
#[derive(Debug)]
pub struct CountedCode(Bytes);

impl CountedCode {
    /// The change that resets the counter after a correct code.
    pub fn reset(&self) -> Change {
        Change::DeleteRow(Space::Login, self.0.clone())
    }
}

/// A sign-in attempt that has been counted.
#[derive(Debug)]
pub struct SignInAttempt {
    account: Bytes,
    source: Bytes,
    /// The start of the source's window in which it was counted.
    window: UnixMs,
}

impl SignInAttempt {
    /// The change that resets the counter of the account, or of its browser, after a correct password.
    pub fn reset_account(&self) -> Change {
        Change::DeleteRow(Space::Login, self.account.clone())
    }

    /// Refunds this one attempt to the source address after a correct password. A full reset would let an attacker with
    /// one valid account guess without limit. Best effort: if the write is lost, the source has one attempt less.
    pub async fn refund_source(&self, store: &Store) {
        for _ in 0..8 {
            let Ok(Some((before, row))) = store.row(Space::Login, &self.source) else {
                return;
            };
            let count = serde_json::from_slice::<Count>(&row).ok();
            let Some(count) = count.filter(|count| count.from == self.window) else { return };
            let count = Count { n: count.n.saturating_sub(1), ..count };
            let unchanged = Precondition::Row(Space::Login, self.source.clone(), Some(before));
            let change = put(&self.source, count);
            match write(store, "system", "try given back", vec![unchanged], vec![change]).await {
                Err(WriteError::Precondition(_)) => {}
                Ok(_) => return,
                Err(error) => return tracing::debug!(%error, "a try was not given back"),
            }
        }
    }
}

fn put(key: &Bytes, count: Count) -> Change {
    let value = serde_json::to_vec(&count).unwrap_or_default();
    Change::PutRow(Space::Login, key.clone(), value.into())
}

/// Keys are hashes, so that attempted names do not end up in the store, and have a fixed length.
fn key(space: char, text: &str) -> Bytes {
    let digest = Sha256::digest(text.as_bytes());
    Bytes::from(format!("{space}/{}", data_encoding::HEXLOWER.encode(&digest[..16])))
}

fn source_text(address: IpAddr) -> String {
    match address.to_canonical() {
        IpAddr::V4(v4) => v4.to_string(),
        IpAddr::V6(v6) => {
            let [a, b, c, d, ..] = v6.segments();
            format!("{a:x}:{b:x}:{c:x}:{d:x}::/64")
        }
    }
}

/// Counts an attempt. One from a known browser counts for that browser instead of the account, so that others cannot
/// use up its attempts. Fails beyond the limit, and without a quorum.
pub async fn count(
    store: &Store,
    user: &str,
    from: IpAddr,
    known: Option<KnownDevice>,
) -> Result<SignInAttempt, AccessError> {
    let source = key('s', &source_text(from));
    let account = match known {
        None => key('u', user),
        Some(known) => key('d', &format!("{user}/{}", known.slot)),
    };
    for _ in 0..8 {
        let at = now();
        let (account_before, account_count) = next(store, &account, at)?;
        let (source_before, source_count) = next(store, &source, at)?;
        let preconditions = vec![
            Precondition::Row(Space::Login, account.clone(), account_before),
            Precondition::Row(Space::Login, source.clone(), source_before),
        ];
        let changes = vec![put(&account, account_count), put(&source, source_count)];
        match write(store, "system", "sign-in tried", preconditions, changes).await {
            Ok(_) => return Ok(SignInAttempt { account, source, window: source_count.from }),
            // A concurrent attempt changed a counter: read it again.
            Err(WriteError::Precondition(_)) => {}
            Err(error) => return Err(error.into()),
        }
    }
    Err(AccessError::TooManyAttempts { seconds: 1 })
}

/// Counts a second-factor code before it is checked. Fails like [`count`].
pub async fn count_code(store: &Store, user: &str) -> Result<CountedCode, AccessError> {
    let code = key(CODE, user);
    for _ in 0..8 {
        let (before, count) = next(store, &code, now())?;
        let unchanged = Precondition::Row(Space::Login, code.clone(), before);
        let changes = vec![put(&code, count)];
        match write(store, "system", "code tried", vec![unchanged], changes).await {
            Ok(_) => return Ok(CountedCode(code)),
            Err(WriteError::Precondition(_)) => {}
            Err(error) => return Err(error.into()),
        }
    }
    Err(AccessError::TooManyAttempts { seconds: 1 })
}

/// Marks the counters of codes.
const CODE: char = 'c';

fn window_ms(key: &Bytes) -> u64 {
    if key.first() == Some(&(CODE as u8)) { CODE_WINDOW_MS } else { WINDOW_MS }
}

fn next(store: &Store, key: &Bytes, at: UnixMs) -> Result<(Option<Revision>, Count), AccessError> {
    let window_ms = window_ms(key);
    let row = store.row(Space::Login, key)?;
    let before = row.as_ref().map(|(revision, _)| *revision);
    let count = row.and_then(|(_, bytes)| serde_json::from_slice::<Count>(&bytes).ok());
    // A window may begin after `at`: a concurrent request opened it, or a node whose clock is ahead.
    match count.filter(|count| at.0.abs_diff(count.from.0) < window_ms) {
        None => Ok((before, Count { n: 1, from: at })),
        Some(count) if count.n >= LIMIT => {
            let seconds = (window_ms - at.since(count.from)).div_ceil(1000);
            Err(AccessError::TooManyAttempts { seconds })
        }
        Some(count) => Ok((before, Count { n: count.n + 1, ..count })),
    }
}

/// Whether a counter's window has passed, so that its row can be removed.
pub(super) fn has_passed(key: &Bytes, row: &Bytes, at: UnixMs) -> bool {
    let count = serde_json::from_slice::<Count>(row);
    count.map_or(true, |count| at.since(count.from) >= window_ms(key))
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_store::testing;

    #[tokio::test]
    async fn a_correct_password_refunds_only_its_own_attempt() {
        let dir = tempfile::tempdir().unwrap();
        let store = &testing::single(dir.path()).await;
        let from = "10.0.0.9".parse().unwrap();
        let own = count(store, "ann", from, None).await.unwrap();
        for name in ["bob", "carl", "dora", "emil"] {
            count(store, name, from, None).await.unwrap();
        }
        let n = |key: Bytes| {
            let row = store.row(Space::Login, &key).unwrap();
            row.map(|(_, row)| serde_json::from_slice::<Count>(&row).unwrap().n)
        };
        own.refund_source(store).await;
        assert_eq!(n(own.source.clone()), Some(4));
        write(store, "ann", "signed in", Vec::new(), vec![own.reset_account()]).await.unwrap();
        assert_eq!((n(own.account.clone()), n(key('u', "bob"))), (None, Some(1)));
        // Nothing is refunded from an earlier window.
        let later = SignInAttempt { window: UnixMs(own.window.0 + 1), ..own };
        later.refund_source(store).await;
        assert_eq!(n(later.source), Some(4));
    }

    #[tokio::test]
    async fn a_node_whose_clock_is_behind_does_not_reset_the_count() {
        let dir = tempfile::tempdir().unwrap();
        let store = &testing::single(dir.path()).await;
        let account = key('u', "ann");
        let from = now();
        let full = put(&account, Count { n: LIMIT, from });
        write(store, "system", "sign-in tried", Vec::new(), vec![full]).await.unwrap();
        let behind = |ms| next(store, &account, UnixMs(from.0 - ms));
        assert!(matches!(behind(500), Err(AccessError::TooManyAttempts { seconds: 60 })));
        // A clock that was set back must not lock the account until it has caught up.
        assert_eq!(behind(WINDOW_MS).unwrap().1.n, 1);
    }

    #[test]
    fn an_ipv6_network_counts_as_one_source() {
        let text = |address: &str| source_text(address.parse().unwrap());
        assert_eq!(text("2001:db8::1"), text("2001:db8::ffff:1"));
        assert_ne!(text("2001:db8::1"), text("2001:db8:0:1::1"));
        assert_eq!(text("::ffff:10.0.0.1"), "10.0.0.1");
    }
}
