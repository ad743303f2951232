//! Holds back the reload of an Alertmanager until its start delay is nearly over.
//!
//! During that delay it reads its files at once, but finishes the reload only when the delay ends, and accepts no other
//! meanwhile (seen in 0.33). It would then notify by routes that are up to a minute old. It notifies nobody until then, so
//! waiting costs nothing.

use super::ComponentTask;
use std::time::Duration;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::duration::parse_duration;
use watchkeep_observe::exposition::sample;
use watchkeep_render::{Component, START_DELAY_FLAG};

/// For the check and the swap, which come before the reload.
const LEAD: Duration = Duration::from_secs(5);

impl ComponentTask {
    /// `None` if it can be reloaded now.
    pub(super) async fn reload_hold(&self, component: &Component) -> Option<Duration> {
        let arguments = self.deps.supervisor.arguments(&component.process.name)?;
        let delay =
            parse_duration(arguments.iter().find_map(|it| it.strip_prefix(START_DELAY_FLAG))?)
                .ok()?;
        let metrics = self.deps.http.get(&component.reload.as_ref()?.metrics_url).await.ok()?;
        let started =
            Duration::try_from_secs_f64(sample(&metrics, "process_start_time_seconds")?).ok()?;
        let uptime = Duration::from_millis(now_unix_ms()).checked_sub(started)?;
        delay.checked_sub(uptime + LEAD)
    }
}
