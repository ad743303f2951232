//! Finds the choices that a write can affect, without listing all monitors.

use super::{KINDS, Subject, stored::members};
use std::{cell::OnceCell, collections::BTreeSet};
use watchkeep_model::{Kind, cluster::DeclaredState, monitor, resource::Key, spec::Receiver};
use watchkeep_pack::MONITOR_KINDS;

pub(super) struct Impact<'a> {
    before: &'a DeclaredState,
    after: &'a DeclaredState,
    changed: &'a BTreeSet<Key>,
    kinds: BTreeSet<Kind>,
    /// The `instance` of each changed monitor, before and after.
    instances: OnceCell<BTreeSet<String>>,
}

impl<'a> Impact<'a> {
    pub(super) fn new(
        before: &'a DeclaredState,
        after: &'a DeclaredState,
        changed: &'a BTreeSet<Key>,
    ) -> Self {
        // Only targets of the same write can use a new scrape job.
        let is_new_job = |key: &Key| {
            key.kind == Kind::ScrapeJob && before.get(key.kind, key.name.as_str()).is_none()
        };
        let kinds = changed.iter().filter(|it| !is_new_job(it)).map(|it| it.kind).collect();
        Self { before, after, changed, kinds, instances: OnceCell::new() }
    }

    pub(super) fn affects(&self, subject: &Subject) -> bool {
        self.changed.contains(&subject.key)
            || (self.has_any(&KINDS) && self.affects_recipients(subject))
            || (MONITOR_KINDS.contains(&subject.key.kind) && self.affects_monitors(&subject.key))
    }

    /// Receivers are titled after their recipients.
    fn affects_recipients(&self, subject: &Subject) -> bool {
        let names = [subject.name(), subject.step_name()];
        let receivers = names.iter().filter_map(|name| self.before.spec::<Receiver>(name));
        receivers.flat_map(members).any(|(kind, name)| {
            name.parse().is_ok_and(|name| self.changed.contains(&Key { kind, name }))
        })
    }

    fn affects_monitors(&self, source: &Key) -> bool {
        let own = || monitor::of_source(self.before, source);
        let differs = || own() != monitor::of_source(self.after, source);
        if source.kind == Kind::Exporter {
            return self.has_any(&[Kind::Host, Kind::Project]) && differs();
        }
        // Matchers must tell a monitor from others of the same `instance` and `job`, which a scrape job can rename.
        let shares_instance =
            || own().iter().any(|it| self.instances().contains(it.label("instance")));
        self.has_any(&[Kind::ScrapeJob])
            || (self.has_any(&[Kind::Project]) && differs())
            || (self.has_any(&MONITOR_KINDS) && shares_instance())
    }

    fn instances(&self) -> &BTreeSet<String> {
        self.instances.get_or_init(|| {
            let versions =
                self.changed.iter().flat_map(|key| [(self.before, key), (self.after, key)]);
            let monitors = versions.flat_map(|(state, key)| monitor::of_source(state, key));
            monitors.map(|it| it.label("instance").to_owned()).collect()
        })
    }

    fn has_any(&self, kinds: &[Kind]) -> bool {
        kinds.iter().any(|kind| self.kinds.contains(kind))
    }
}
