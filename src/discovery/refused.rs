//! Services that were found on hosts and that admission refuses: people see why on the host, and it is tried again
//! when what it depends on has changed, else less and less often.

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

/// A service that was found and cannot be monitored.
pub const REFUSED: &str = "WK-3043";
/// Until it is tried again while nothing has changed, at first and at last.
const AGAIN: (Duration, Duration) = (Duration::from_mins(5), Duration::from_hours(1));
/// Hosts that it is told of; more of them say nothing more.
const TOLD: usize = 50;

/// What was refused, by the row that would say that it was done. Known to the node that leads.
#[derive(Debug, Default)]
pub struct RefusalCache(BTreeMap<String, Refusal>);

#[derive(Debug)]
struct Refusal {
    host: Name,
    /// What it is about, and why it was refused.
    why: String,
    basis: Basis,
    backoff: Backoff,
    again: Instant,
    /// People have not been told yet.
    is_news: bool,
}

/// Revisions of everything that an answer may depend on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Basis(Vec<Option<Revision>>);

impl Basis {
    /// Of what is to be declared for a host: the host, the settings, the objects themselves and what they name.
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
    /// Forgets all that is not found, or not wanted, any more.
    pub(super) fn keep(&mut self, wanted: &BTreeSet<String>) {
        self.0.retain(|key, _| wanted.contains(key));
    }

    /// Whether it is time to try it.
    pub(super) fn is_due(&self, key: &str, basis: &Basis, now: Instant) -> bool {
        self.0.get(key).is_none_or(|it| it.basis != *basis || it.again <= now)
    }

    /// Notes how a try ended; `None` = it is monitored.
    pub(super) fn tried(
        &mut self,
        key: String,
        host: &Name,
        basis: Basis,
        why: Option<String>,
        now: Instant,
    ) {
        let before = self.0.remove(&key).filter(|it| it.basis == basis);
        let Some(why) = why else { return };
        let (first, last) = AGAIN;
        let mut backoff = before.map_or_else(|| Backoff::new(first, last), |it| it.backoff);
        let again = now + backoff.next_wait();
        let host = host.clone();
        self.0.insert(key, Refusal { host, why, basis, backoff, again, is_news: true });
    }

    /// Says on each host what is not monitored there, and no more where all is.
    pub(super) async fn tell(&mut self, store: &Store) -> Result<(), Failure> {
        let mut hosts: BTreeMap<&Name, (Vec<&str>, bool)> = BTreeMap::new();
        for it in self.0.values() {
            let (why, is_news) = hosts.entry(&it.host).or_default();
            why.push(&it.why);
            *is_news |= it.is_news;
        }
        let (kept, _) = kept_fault::all(store)?;
        let kept = kept.into_iter().filter(|fault| fault.code == REFUSED);
        let mut kept: BTreeMap<String, KeptFault> =
            kept.map(|fault| (fault.object.clone(), fault)).collect();
        let mut changes = Vec::new();
        for (host, (why, is_news)) in hosts.into_iter().take(TOLD) {
            let object = Key { kind: Kind::Host, name: host.clone() }.to_string();
            let (there, message) = (kept.remove(&object), why.join("; "));
            // One that somebody has dismissed comes back after the next try.
            let is_told = there.as_ref().map_or(!is_news, |there| there.message == message);
            if is_told {
                continue;
            }
            let since = there.map_or(UnixMs(now_unix_ms()), |there| there.since);
            let code = REFUSED.to_owned();
            changes.push(KeptFault { code, object, message, since, gone: false }.put()?);
        }
        changes.extend(kept.keys().map(|object| kept_fault::remove(REFUSED, object)));
        if !changes.is_empty() {
            write(store, "what was found on hosts is not monitored", None, changes).await?;
        }
        self.0.values_mut().for_each(|it| it.is_news = false);
        Ok(())
    }
}

/// Why nothing was written, in words.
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
    fn what_is_refused_is_tried_less_often_until_something_changes() {
        let (key, host): (&str, Name) = ("found/db-1/redis", "db-1".parse().unwrap());
        let basis = |revision| Basis(vec![Some(Revision(revision)), None]);
        let (mut refused, began) = (RefusalCache::default(), Instant::now());
        assert!(refused.is_due(key, &basis(1), began));
        let mut now = began;
        for n in 0..20 {
            refused.tried(key.to_owned(), &host, basis(1), Some("no".to_owned()), now);
            let wait = refused.0[key].again - now;
            assert!(wait >= AGAIN.0 / 2 && wait <= AGAIN.1, "{n}: {wait:?}");
            assert!(n < 10 || wait >= AGAIN.1 / 2, "{n}: {wait:?}");
            assert!(!refused.is_due(key, &basis(1), now + wait / 2));
            assert!(refused.is_due(key, &basis(2), now), "it depends on what has changed");
            now += wait;
            assert!(refused.is_due(key, &basis(1), now));
        }
        refused.tried(key.to_owned(), &host, basis(1), None, now);
        assert!(refused.0.is_empty());
    }
}
