//! Whether a Prometheus stores samples, and stores them right. It runs and responds in all these cases:
//!
//! | finding | result |
//! | --- | --- |
//! | it has cut a damaged WAL | it is restarted without its chunks, which would mix series |
//! | its newest samples are from the future, so it refuses the present ones | a fault; it is restarted without them once the clock can be trusted |
//! | the heartbeat's sample does not arrive | a fault |

use super::{
    Measurement, get_or_empty,
    head::{self, Part},
};
use crate::component::ComponentDeps;
use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::{
    sync::Mutex,
    time::{Instant, sleep, sleep_until},
};
use watchkeep_base::{
    clock::now_unix_ms,
    repairs::{self, Repaired},
};
use watchkeep_model::heartbeat::{self, EVERY_MS};
use watchkeep_observe::{
    exposition::sample,
    prometheus::{self, QueryRequest, QueryResult},
};

const INTERVAL: Duration = Duration::from_secs(5);
/// A new process records its first heartbeat long before this many checks.
const MAX_MISSES: u32 = 8;
/// A target's own timestamps may be ten minutes ahead.
const MIN_LEAD: Duration = Duration::from_mins(15);
/// A lead beyond that of any two time zones may as well mean that the clock is wrong now, as at a boot without a battery.
const UNCONFIRMED_LEAD: Duration = Duration::from_hours(27);
/// By then the other nodes have outvoted a clock that is wrong, which cancels the repair.
const CONFIRMATION: Duration = Duration::from_secs(10);
/// By this time after a boot, NTP has corrected a clock that is wrong, which cancels it as well.
const AFTER_BOOT: Duration = Duration::from_mins(3);
/// By then a Prometheus has dropped the chunks that it started with.
const HEAD_LIFETIME: Duration = Duration::from_hours(6);
/// Damage that is found again so soon is in a part of the WAL that Prometheus cannot cut off.
const SAME_DAMAGE: Duration = Duration::from_mins(10);

/// Sets the message of an object's fault, or clears it.
type ReportFault = Arc<dyn Fn(&str, Option<String>) + Send + Sync>;

#[derive(Clone)]
pub struct StorageDeps {
    /// The node's.
    pub data_dir: PathBuf,
    pub report: ReportFault,
    /// Whether a majority of the nodes or an admin has confirmed this node's clock.
    pub is_clock_confirmed: Arc<dyn Fn() -> bool + Send + Sync>,
}

#[derive(Debug, PartialEq, Eq)]
enum Finding {
    DamagedWal,
    FutureSamples { lead: Duration },
}

fn inspect(metrics: &str, now: Duration) -> Option<Finding> {
    let time = |name| Duration::try_from_secs_f64(sample(metrics, name)?).ok();
    let is_young =
        time("process_start_time_seconds").is_none_or(|it| now.saturating_sub(it) < HEAD_LIFETIME);
    if is_young
        && sample(metrics, "prometheus_tsdb_wal_corruptions_total").is_some_and(|it| it > 0.0)
    {
        return Some(Finding::DamagedWal);
    }
    let lead = (time("prometheus_tsdb_head_max_time")? / 1000).saturating_sub(now);
    (lead >= MIN_LEAD).then_some(Finding::FutureSamples { lead })
}

/// Follows the processes of one component. Its methods are cancel safe.
pub(super) struct StorageCheck {
    deps: ComponentDeps,
    process: String,
    /// Held by whoever reloads or restarts the process.
    turn: Arc<Mutex<()>>,
    next_check: Instant,
    n_misses: u32,
    has_fault: bool,
}

impl StorageCheck {
    pub(super) fn new(deps: ComponentDeps, process: String, turn: Arc<Mutex<()>>) -> Self {
        Self { deps, process, turn, next_check: Instant::now(), n_misses: 0, has_fault: false }
    }

    /// Returns when the process has stopped storing samples.
    pub(super) async fn until_blind(&mut self, url: &str) {
        while self.n_misses < MAX_MISSES {
            sleep_until(self.next_check).await;
            self.next_check = Instant::now() + INTERVAL;
            match self.stores_samples(url).await {
                Some(true) => self.n_misses = 0,
                Some(false) => self.n_misses += 1,
                None => {}
            }
        }
    }

    /// Returns when nothing is wrong. After a repair it waits to be cancelled by the restart.
    pub(super) async fn until_sound(
        &mut self,
        pid: u32,
        url: &str,
        data_dir: &Path,
        has_quorum: bool,
    ) {
        let began = Instant::now();
        let mut is_blind = std::mem::take(&mut self.n_misses) >= MAX_MISSES;
        loop {
            let metrics = get_or_empty(&self.deps.http, &format!("{url}/metrics")).await;
            let now_ms = now_unix_ms();
            let message = match inspect(&metrics, Duration::from_millis(now_ms)) {
                Some(Finding::DamagedWal) => {
                    self.repair(data_dir, Repaired::Wal, self.damaged_part()).await
                }
                Some(Finding::FutureSamples { lead }) => {
                    let is_trusted =
                        lead < UNCONFIRMED_LEAD || (self.deps.storage.is_clock_confirmed)();
                    let has_settled = began.elapsed() >= CONFIRMATION
                        && uptime().is_none_or(|it| it >= AFTER_BOOT);
                    if has_quorum && is_trusted && has_settled {
                        self.repair(data_dir, Repaired::FutureSamples, Part::After { now_ms }).await
                    } else {
                        future_message(lead, has_quorum && is_trusted)
                    }
                }
                None if (is_blind || self.has_fault)
                    && self.stores_samples(url).await != Some(true) =>
                {
                    if !is_blind && began.elapsed() < INTERVAL * MAX_MISSES {
                        // The fault stays as it is, while the repaired process takes its first sample.
                        sleep(super::POLL).await;
                        continue;
                    }
                    is_blind = true;
                    format!(
                        "stores no samples, so its rules see no outage: check its disk and the clock, and `watchkeep logs {}`",
                        self.component()
                    )
                }
                None => return self.report(None),
            };
            self.report(Some(message));
            // No other node relies on it now, and no restart waits for it.
            self.deps.caught_up.set(&self.process, Measurement { pid, is_current: false });
            sleep(INTERVAL).await;
        }
    }

    /// `None` if it does not respond. One that has no heartbeat, as beside the site's own Alertmanager, passes.
    async fn stores_samples(&self, url: &str) -> Option<bool> {
        let query = QueryRequest::instant(&heartbeat::stores_samples(2 * EVERY_MS)).url();
        let response = self.deps.http.get(&format!("{url}{query}")).await.ok()?;
        if !prometheus::parse::<QueryResult>(response.as_bytes()).ok()?.result.is_empty() {
            return Some(true);
        }
        let rules = format!("{url}/api/v1/rules?type=record&rule_name%5B%5D={}", heartbeat::SERIES);
        Some(!self.deps.http.get(&rules).await.ok()?.contains(heartbeat::SERIES))
    }

    fn damaged_part(&self) -> Part {
        let is_repeated = repairs::all(&self.deps.storage.data_dir).iter().any(|it| {
            it.what == Repaired::Wal && it.subject == self.component() && it.is_within(SAME_DAMAGE)
        });
        if is_repeated { Part::Head } else { Part::Chunks }
    }

    /// Returns only if it fails, with the fault's message.
    async fn repair(&self, data_dir: &Path, what: Repaired, part: Part) -> String {
        let _turn = self.turn.lock().await;
        tracing::warn!(process = self.process, ?what, ?part, "its newest samples are moved aside");
        let deps = self.deps.clone();
        let process = self.process.clone();
        let component = self.component();
        let data_dir = data_dir.to_owned();
        // It cannot be cancelled between the move and the restart.
        let repair = tokio::task::spawn_blocking(move || {
            head::move_aside(&data_dir, part)?;
            deps.supervisor.restart(&process).map_err(io::Error::other)?;
            if what == Repaired::FutureSamples {
                // Alertmanager would keep the alerts of that time until their date comes. This fails only if there is none.
                let _ = deps.supervisor.restart(watchkeep_render::ALERTMANAGER.name());
            }
            repairs::record(&deps.storage.data_dir, what, &component)
        });
        match repair.await.unwrap_or_else(|error| Err(error.into())) {
            Ok(()) => std::future::pending().await,
            Err(error) => format!(
                "has samples that are damaged or from the future, and moving them aside fails: {error}"
            ),
        }
    }

    fn component(&self) -> String {
        self.process.replace('-', "_")
    }

    fn report(&mut self, message: Option<String>) {
        if std::mem::replace(&mut self.has_fault, message.is_some()) || message.is_some() {
            (self.deps.storage.report)(&format!("component/{}", self.component()), message);
        }
    }
}

impl Drop for StorageCheck {
    fn drop(&mut self) {
        self.report(None);
    }
}

fn future_message(lead: Duration, will_repair: bool) -> String {
    let next = match will_repair {
        true => "they are about to be moved aside",
        false => {
            "correct the clock, or if it is right, confirm it with `watchkeep members confirm-clock DATE`"
        }
    };
    format!(
        "stores no samples, since its newest are up to {} h ahead of the clock: {next}",
        lead.as_secs().div_ceil(3600)
    )
}

fn uptime() -> Option<Duration> {
    let text = fs::read_to_string("/proc/uptime").ok()?;
    text.split('.').next()?.parse().ok().map(Duration::from_secs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn old_damage_an_empty_head_and_a_small_lead_are_no_findings() {
        let future = Finding::FutureSamples { lead: Duration::from_secs(1000) };
        for (started, corruptions, newest_ms, expected) in [
            (99_990, 0, "-9.223372036854776e+18", None),
            (99_990, 0, "1.006e+08", None),
            (99_990, 0, "1.01e+08", Some(future)),
            (99_990, 1, "1e+08", Some(Finding::DamagedWal)),
            (10, 1, "1e+08", None),
        ] {
            let metrics = format!(
                "process_start_time_seconds {started}\nprometheus_tsdb_wal_corruptions_total {corruptions}\n\
                 prometheus_tsdb_head_max_time {newest_ms}\n"
            );
            assert_eq!(inspect(&metrics, Duration::from_secs(100_000)), expected, "{metrics}");
        }
    }
}
