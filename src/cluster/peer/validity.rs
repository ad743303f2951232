//! When a certificate is valid, and when it is replaced. Pure.

use crate::{ca, cert};
use rustls_pki_types::CertificateDer;
use watchkeep_model::UnixMs;

/// 2026-01-01. This binary is younger, so a clock that shows an earlier time is wrong. It is not taken from the build,
/// where a wrong clock would make a binary that forms no cluster.
pub const EARLIEST: UnixMs = UnixMs(1_767_225_600_000);
/// For how long after the end of its certificate a host may still renew it.
const LATE_RENEWAL_MS: u64 = 400 * 86_400_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Validity {
    pub from: UnixMs,
    pub until: UnixMs,
}

impl Validity {
    /// `None` if the certificate cannot be parsed.
    #[must_use]
    pub fn of(der: &CertificateDer<'_>) -> Option<Self> {
        let (from, until) = cert::validity(der)?;
        let time = |seconds: i64| UnixMs(u64::try_from(seconds).unwrap_or(0) * 1000);
        Some(Self { from: time(from), until: time(until) })
    }

    #[must_use]
    pub fn of_pem(pem: &str) -> Option<Self> {
        Self::of(&ca::parse_certificate(pem).ok()?)
    }

    #[must_use]
    pub fn contains(self, now: UnixMs) -> bool {
        (self.from..=self.until).contains(&now)
    }

    /// Whether two thirds of its life are over.
    pub(crate) fn is_ending(self, now: UnixMs) -> bool {
        self.until.since(now) / 1000 <= ca::LEAF_LIFE.as_secs() / 3
    }

    /// Whether it was issued by a clock that was ahead. After a boot in 1970, all only seem so.
    pub(crate) fn is_from_future(self, now: UnixMs) -> bool {
        (EARLIEST..self.from).contains(&now)
    }

    /// Whether a host may present it to get a new one.
    pub(crate) fn is_renewable(self, now: UnixMs) -> bool {
        now.since(self.until) <= LATE_RENEWAL_MS
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ca::Role, identity, testing::authority};
    use std::time::Duration;
    use watchkeep_base::clock::now;

    #[test]
    fn a_certificate_from_the_future_is_replaced_but_not_in_1970() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("component.pem");
        let authority = authority();
        let role = Role::Component { addresses: Vec::new() };
        let ahead = Duration::from_millis(now().0) + Duration::from_hours(48);
        let early = authority.issue_at(&role, ahead).unwrap();
        let pem = format!("{}{}", early.cert_pem, early.key_pem.expose());
        identity::write_for(&path, pem.as_bytes(), None).unwrap();
        let issued = identity::ensure_certificate(&path, &role, &authority, None).unwrap();
        let validity = Validity::of_pem(&issued.cert_pem).unwrap();
        assert!(validity.contains(now()));
        assert!(!validity.is_from_future(UnixMs(0)));
    }
}
