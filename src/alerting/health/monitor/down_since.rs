//! Since when monitors are down, by the same measurement as their pages and the report, at a bounded cost.

use super::{MetricsError, Status, history::History};
use std::collections::HashMap;
use watchkeep_model::{UnixMs, maintenance::Window};

const HOUR_MS: u64 = 3_600_000;
/// How far each round looks back, and for how many monitors: about 100,000 points each.
const ROUNDS: [(u64, usize); 3] = [(HOUR_MS, 100), (24 * HOUR_MS, 40), (720 * HOUR_MS, 3)];
/// An outage that seems to begin this early in a period may have begun before it.
const EDGE_MS: u64 = 120_000;

impl History<'_> {
    /// The first failed check of each current outage, by the monitor's id. Among many monitors, only the first ones
    /// are measured.
    ///
    /// # Errors
    /// Prometheus does not respond.
    pub async fn down_since(
        &self,
        monitors: &[Status<'_>],
        now: UnixMs,
    ) -> Result<HashMap<String, UnixMs>, MetricsError> {
        let mut starts = HashMap::new();
        let mut remaining: Vec<&Status<'_>> = monitors.iter().collect();
        for (length_ms, limit) in ROUNDS {
            remaining.truncate(limit);
            let period = Window { start: UnixMs(now.0.saturating_sub(length_ms)), end: now };
            let uptimes = self.uptime(&remaining, period).await?;
            for (status, uptime) in std::mem::take(&mut remaining).into_iter().zip(uptimes) {
                let Some(outage) = uptime.outages.last().filter(|it| it.reaches_end) else {
                    continue;
                };
                if outage.start.since(period.start) > EDGE_MS {
                    starts.insert(status.entry.monitor.id.clone(), outage.start);
                } else {
                    remaining.push(status);
                }
            }
        }
        Ok(starts)
    }
}
