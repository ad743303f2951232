//! Finds the firings for which no message was queued. A failed delivery has its own fault.

use super::{
    Facts, Faults,
    expected::{Expectations, Expected},
    label,
};
use crate::firings::MAX_STALE_MS;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    UnixMs,
    fingerprint::Fingerprint,
    label::Labels,
    monitor::{self, Paused},
};
use watchkeep_notify::record::{
    episode::latest_episode,
    handling::{began, is_open},
};
use watchkeep_observe::rules::{State, log::last_ends};
use watchkeep_store::StoreError;

#[derive(Default)]
pub(super) struct Suspects {
    /// From when Alertmanager is free to report each of them.
    free_from: BTreeMap<Fingerprint, UnixMs>,
    /// Firings, with their starts, whose episodes began earlier and are still theirs. It saves reading the history again.
    continued: BTreeSet<(Fingerprint, UnixMs)>,
}

impl Suspects {
    /// Whether a message is expected for any of them.
    pub(super) fn is_waiting(&self, now: UnixMs) -> bool {
        self.free_from.values().any(|from| *from <= now)
    }

    pub(super) fn check(
        &mut self,
        facts: &Facts<'_>,
        expectations: &Expectations<'_>,
    ) -> Result<Faults, StoreError> {
        let before = std::mem::take(&mut self.free_from);
        let now = facts.now;
        let mut faults = Faults::new();
        for id in self.without_message(facts)? {
            let labels = &facts.table[&id].labels;
            // The alert of a monitor that was removed or edited is about to end, and is not notified.
            let has_owner =
                || monitor::all(facts.state).of_alert(labels, &Paused::default()).is_some();
            if facts.table[&id].monitor.is_some() && !has_owner() {
                continue;
            }
            let from = match expectations.of(labels) {
                Expected::Nothing => continue,
                // If Alertmanager misses the end of the source, it inhibits until that expires.
                Expected::Inhibited => UnixMs(now.0 + MAX_STALE_MS),
                // The table keeps a firing that is pending again, or whose end is not decided yet.
                Expected::Message { .. } if facts.sent.is_some_and(|it| !it.contains(&id)) => now,
                Expected::Message { within_ms } => {
                    let from = before.get(&id).copied().unwrap_or(now).max(facts.table[&id].since);
                    if now.since(from) >= within_ms {
                        faults.insert(id.to_string(), name(labels));
                    }
                    from
                }
            };
            self.free_from.insert(id, from);
        }
        Ok(faults)
    }

    /// Leaves out those without data, which Alertmanager no longer has.
    fn without_message(&mut self, facts: &Facts<'_>) -> Result<Vec<Fingerprint>, StoreError> {
        self.continued
            .retain(|(id, since)| facts.table.get(id).is_some_and(|it| it.since == *since));
        let mut found = Vec::new();
        let mut earlier = BTreeMap::<Fingerprint, UnixMs>::new();
        for (&id, firing) in
            facts.table.iter().filter(|(_, it)| it.state == State::Firing && !it.no_data)
        {
            let episode = latest_episode(facts.rows, id)?.filter(is_open);
            let notified = episode.filter(|it| it.receivers().any(|(_, it)| it.resolved.is_none()));
            match notified.map(|it| began(&it.span)) {
                None => found.push(id),
                Some(start)
                    if start < firing.since && !self.continued.contains(&(id, firing.since)) =>
                {
                    earlier.insert(id, start);
                }
                Some(_) => {}
            }
        }
        // One replica fires before the other, so only an end in between shows that an episode is another firing's.
        let Some(&oldest) = earlier.values().min() else { return Ok(found) };
        let ids: BTreeSet<Fingerprint> = earlier.keys().copied().collect();
        let ends = last_ends(|space, key, limit| facts.rows.rows(space, key, limit), &ids, oldest)?;
        for (id, start) in earlier {
            if ends.get(&id).is_some_and(|end| end.at > start) {
                found.push(id);
            } else {
                self.continued.insert((id, facts.table[&id].since));
            }
        }
        Ok(found)
    }
}

fn name(labels: &Labels) -> String {
    match (label(labels, "alertname"), label(labels, "instance")) {
        (alert, "") => alert.to_owned(),
        (alert, instance) => format!("{alert} ({instance})"),
    }
}
