//! Keeps the alerts of paused monitors out of the table. Pure.
//!
//! Prometheus may go on with them: rules that look back still have samples, and `absent` fires because of the pause.

use super::{cause::lookback_ms, snapshot::Snapshot};
use std::collections::HashMap;
use watchkeep_model::{
    UnixMs, cluster::DeclaredState, fingerprint::Fingerprint, monitor::PausedAlerts,
};

/// For each alert that was paused and is still active, the time from which it counts. The leader keeps it between rounds.
#[derive(Default)]
pub(super) struct PauseFilter(HashMap<Fingerprint, UnixMs>);

impl PauseFilter {
    pub(super) fn apply(&mut self, snapshot: &mut Snapshot, state: &DeclaredState, now: UnixMs) {
        let paused = PausedAlerts::of(state);
        self.0.retain(|fingerprint, _| snapshot.alerts.contains_key(fingerprint));
        snapshot.alerts.retain(|fingerprint, alert| {
            if paused.contains(&alert.labels) {
                // An absence outlasts the pause until the first scrape.
                let grace_ms = if paused.is_absence(&alert.labels) { lookback_ms() } else { 0 };
                self.0.insert(*fingerprint, UnixMs(now.0 + grace_ms + 1));
            }
            let Some(&from) = self.0.get(fingerprint) else { return true };
            // It is a new firing, which must not begin before the paused one ended.
            alert.active_at = alert.active_at.max(from);
            from <= now
        });
    }
}
