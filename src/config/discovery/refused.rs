//! Detected services that admission refuses. The reason is shown on the host. They are retried when their inputs
//! change, and otherwise with backoff.

use super::writes::{Failure, write};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};
use watchkeep_admission::{
    Outcome, Put,
    kept_fault::{self, KeptFault},
};
use watchkeep_base::{backoff::Backoff, clock::now_unix_ms};
use watchkeep_model::{
    Kind, Name, Resource, Revision, UnixMs, cluster::DeclaredState, reference::references,
    resource::Key,
};
use watchkeep_store::Store;

/// A detected service cannot be monitored.
pub const REFUSED: &str = "WK-3043";
/// First and longest retry delay while the inputs are unchanged.
const RETRY_DELAYS: (Duration, Duration) = (Duration::from_mins(5), Duration::from_hours(1));
/// Hosts for which a fault is stored.
const MAX_FAULTS: usize = 50;

/// Refusals by marker key. Kept in the leader's memory.
#[derive(Debug, Default)]
pub struct RefusalCache(BTreeMap<String, Refusal>);

#[derive(Debug)]
struct Refusal {
    host: Name,
    /// The service and the reason.
    why: String,
    basis: Basis,
    backoff: Backoff,
    retry_at: Instant,
    is_unreported: bool,
}

/// Revisions of everything that admission's decision may depend on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Basis(Vec<Option<Revision>>);

impl Basis {
    /// Covers the host, the settings, the objects themselves and the objects that they reference.
    pub(super) fn of(state: &DeclaredState, host: &Resource, puts: &[Put]) -> Self {
        let revision = |kind, name: &str| state.get(kind, name).map(|it| it.revision);
        let mut all = vec![Some(host.revision), revision(Kind::Settings, "default")];
        for Put { declared, .. } in puts {
            all.push(revision(declared.kind, declared.name.as_str()));
            let named = references(declared.kind, &declared.spec);
            all.extend(named.iter().map(|it| revision(it.kind, &it.name)));
        }
        Self(all)
    }
}

impl RefusalCache {
    /// Drops services that are no longer detected or wanted.
    pub(super) fn retain(&mut self, wanted: &BTreeSet<String>) {
        self.0.retain(|key, _| wanted.contains(key));
    }

    pub(super) fn is_due(&self, key: &str, basis: &Basis, now: Instant) -> bool {
        self.0.get(key).is_none_or(|it| it.basis != *basis || it.retry_at <= now)
    }

    /// `why` is the refusal, or `None` on success.
    pub(super) fn record_attempt(
        &mut self,
        key: String,
        host: &Name,
        basis: Basis,
        why: Option<String>,
        now: Instant,
    ) {
        let before = self.0.remove(&key).filter(|it| it.basis == basis);
        let Some(why) = why else { return };
        let (first, last) = RETRY_DELAYS;
        let mut backoff = before.map_or_else(|| Backoff::new(first, last), |it| it.backoff);
        let retry_at = now + backoff.next_wait();
        let host = host.clone();
        self.0.insert(key, Refusal { host, why, basis, backoff, retry_at, is_unreported: true });
    }

    /// Stores a fault for each host with refusals, and removes the others.
    pub(super) async fn report(&mut self, store: &Store) -> Result<(), Failure> {
        let mut hosts: BTreeMap<&Name, (Vec<&str>, bool)> = BTreeMap::new();
        for it in self.0.values() {
            let (why, is_unreported) = hosts.entry(&it.host).or_default();
            why.push(&it.why);
            *is_unreported |= it.is_unreported;
        }
        let (stored, _) = kept_fault::all(store)?;
        let stored = stored.into_iter().filter(|fault| fault.code == REFUSED);
        let mut stored: BTreeMap<String, KeptFault> =
            stored.map(|fault| (fault.object.clone(), fault)).collect();
        let mut changes = Vec::new();
        for (host, (why, is_unreported)) in hosts.into_iter().take(MAX_FAULTS) {
            let object = Key { kind: Kind::Host, name: host.clone() }.to_string();
            let existing = stored.remove(&object);
            let message = why.join("; ");
            // A dismissed fault comes back after the next attempt.
            let is_reported =
                existing.as_ref().map_or(!is_unreported, |existing| existing.message == message);
            if is_reported {
                continue;
            }
            let since = existing.map_or(UnixMs(now_unix_ms()), |existing| existing.since);
            let code = REFUSED.to_owned();
            changes.push(KeptFault { code, object, message, since, gone: false }.put()?);
        }
        changes.extend(stored.keys().map(|object| kept_fault::remove(REFUSED, object)));
        if !changes.is_empty() {
            write(store, "what was found on hosts is not monitored", None, changes).await?;
        }
        self.0.values_mut().for_each(|it| it.is_unreported = false);
        Ok(())
    }
}

/// Why admission wrote nothing.
pub(super) fn why(outcome: &Outcome) -> String {
    let errors = outcome.plan.errors.iter().map(|it| format!("{}: {}", it.path, it.message));
    let conflicts = outcome.plan.conflicts.iter();
    let conflicts = conflicts.map(|it| format!("{} exists already and is somebody else's", it.key));
    errors.chain(conflicts).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusals_back_off_until_an_input_changes() {
        let (key, host): (&str, Name) = ("found/db-1/redis", "db-1".parse().unwrap());
        let basis = |revision| Basis(vec![Some(Revision(revision)), None]);
        let mut refused = RefusalCache::default();
        let began = Instant::now();
        assert!(refused.is_due(key, &basis(1), began));
        let mut now = began;
        for n in 0..20 {
            refused.record_attempt(key.to_owned(), &host, basis(1), Some("no".to_owned()), now);
            let wait = refused.0[key].retry_at - now;
            assert!(wait >= RETRY_DELAYS.0 / 2 && wait <= RETRY_DELAYS.1, "{n}: {wait:?}");
            assert!(n < 10 || wait >= RETRY_DELAYS.1 / 2, "{n}: {wait:?}");
            assert!(!refused.is_due(key, &basis(1), now + wait / 2));
            assert!(refused.is_due(key, &basis(2), now), "it depends on what has changed");
            now += wait;
            assert!(refused.is_due(key, &basis(1), now));
        }
        refused.record_attempt(key.to_owned(), &host, basis(1), None, now);
        assert!(refused.0.is_empty());
    }
}
