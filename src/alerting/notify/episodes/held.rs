//! Firing alerts that wait for a round to confirm them.
//!
//! They are kept in the leader's memory alone. If it dies, Alertmanager reports them again within two group intervals.

use super::submission::Submission;
use std::{
    collections::{BTreeMap, HashMap, HashSet},
    sync::Arc,
};
use watchkeep_channel::alert::Fingerprint;
use watchkeep_model::UnixMs;

/// By receiver and alert: the latest submission that has it, and when it was held.
#[derive(Debug, Default)]
pub(crate) struct HeldAlerts(HashMap<(String, Fingerprint), (Arc<Submission>, UnixMs)>);

impl HeldAlerts {
    /// Replaces the held entries for the submission's alerts with `held`, the alerts that have to wait now.
    pub(crate) fn replace(
        &mut self,
        submission: &Arc<Submission>,
        held: &[Fingerprint],
        now: UnixMs,
    ) {
        let key = |alert| (submission.receiver.clone(), alert);
        if !self.0.is_empty() {
            for alert in &submission.webhook.alerts {
                self.0.remove(&key(alert.fingerprint));
            }
        }
        self.0.extend(held.iter().map(|alert| (key(*alert), (submission.clone(), now))));
    }

    /// The alerts that were held before `round` began, as submissions at `now`. They stay held until they are replaced.
    pub(crate) fn due(&self, round: UnixMs, now: UnixMs) -> Vec<Submission> {
        let mut groups: BTreeMap<_, (&Submission, HashSet<Fingerprint>)> = BTreeMap::new();
        for ((_, alert), (submission, _)) in self.0.iter().filter(|(_, (_, at))| *at <= round) {
            let group = groups.entry((submission.received, Arc::as_ptr(submission)));
            group.or_insert_with(|| (submission, HashSet::new())).1.insert(*alert);
        }
        let again = |(submission, alerts): (&Submission, HashSet<Fingerprint>)| {
            let mut again =
                Submission { received: now, receipts: Vec::new(), ..submission.clone() };
            again.webhook.alerts.retain(|alert| alerts.contains(&alert.fingerprint));
            again
        };
        groups.into_values().map(again).collect()
    }
}
