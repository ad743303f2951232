//! The CPU, memory and disk usage of machines: now, and over a period.

use super::{
    MetricsError, MonitorType, Status,
    history::{History, selector},
    samples::{Evaluation, value},
};
use watchkeep_model::maintenance::Window;

/// As in the rules of the pack `node`.
const REAL_DISKS: &str = r#"fstype!~"tmpfs|ramfs|devtmpfs|squashfs|iso9660|nsfs|fuse.*""#;
/// As in those of the pack `windows`: volumes without a letter are for booting and recovery, and full by nature.
const WINDOWS_DISKS: &str = r#"volume!~"HarddiskVolume.*""#;
/// CPU usage is averaged over at least this time, also for the peak.
const CPU_WINDOW_MS: u64 = 300_000;
/// A longer period gets longer windows.
const MAX_CPU_POINTS: u64 = 2_016;

/// Shares from 0 to 1.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Usage {
    pub cpu: Option<f64>,
    pub memory: Option<f64>,
    /// Of the fullest file system.
    pub disk: Option<f64>,
}

/// The usage over a period.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Load {
    pub average: Usage,
    pub peak: Usage,
}

impl History<'_> {
    /// The current usage; `None` for a monitor that is not a machine.
    ///
    /// # Errors
    /// Prometheus does not respond.
    pub async fn usage(
        &self,
        monitors: &[&Status<'_>],
    ) -> Result<Vec<Option<Usage>>, MetricsError> {
        let free = |matcher: &str| free(matcher, idle(matcher, CPU_WINDOW_MS), &|series| series);
        self.used(monitors, free, Evaluation::Now).await
    }

    /// The usage during `period`; `None` for a monitor that is not a machine.
    ///
    /// # Errors
    /// Prometheus does not respond.
    pub async fn load(
        &self,
        monitors: &[&Status<'_>],
        period: Window,
    ) -> Result<Vec<Option<Load>>, MetricsError> {
        let range = period.end.since(period.start);
        let step = (range / MAX_CPU_POINTS).max(CPU_WINDOW_MS);
        let over = |function: &'static str| {
            let free = move |matcher: &str| {
                let cpu =
                    format!("{function}_over_time(({})[{range}ms:{step}ms])", idle(matcher, step));
                free(matcher, cpu, &|series| format!("{function}_over_time({series}[{range}ms])"))
            };
            self.used(monitors, free, Evaluation::At(period.end))
        };
        let (average, peak) = tokio::try_join!(over("avg"), over("min"))?;
        let load = |(average, peak): (Option<Usage>, Option<Usage>)| {
            Some(Load { average: average?, peak: peak? })
        };
        Ok(average.into_iter().zip(peak).map(load).collect())
    }

    async fn used(
        &self,
        monitors: &[&Status<'_>],
        free: impl FnOnce(&str) -> [(&'static str, String); 3],
        evaluation: Evaluation,
    ) -> Result<Vec<Option<Usage>>, MetricsError> {
        let is_machine = |status: &Status<'_>| status.monitor_type() == MonitorType::Machine;
        let machines: Vec<_> = monitors.iter().copied().filter(|it| is_machine(it)).collect();
        let parts = free(&selector(&machines)).into_iter().filter(|_| !machines.is_empty());
        let parts = parts.map(|(name, expression)| (name.to_owned(), expression)).collect();
        let samples = self.query(&parts, evaluation).await?;
        let usage = |status: &Status<'_>| {
            let series = samples.of(status.entry, status.labels());
            let used = |part| value(&series, part).map(|free| (1.0 - free).clamp(0.0, 1.0));
            Usage { cpu: used("cpu"), memory: used("memory"), disk: used("disk") }
        };
        Ok(monitors.iter().map(|status| is_machine(status).then(|| usage(status))).collect())
    }
}

fn idle(matcher: &str, window_ms: u64) -> String {
    format!(
        r#"avg without (cpu, mode) (rate(node_cpu_seconds_total{{mode="idle",{matcher}}}[{window_ms}ms]))
        or avg without (core, mode) (rate(windows_cpu_time_total{{mode="idle",{matcher}}}[{window_ms}ms]))"#
    )
}

/// The shares that are free, so that the lowest value of a machine is its fullest disk. `read` wraps each selector.
fn free(
    matcher: &str,
    cpu: String,
    read: &dyn Fn(String) -> String,
) -> [(&'static str, String); 3] {
    let memory = |metric: &str| read(format!("node_memory_{metric}_bytes{{{matcher}}}"));
    let disk = |metric: &str| read(format!("node_filesystem_{metric}{{{REAL_DISKS},{matcher}}}"));
    let windows =
        |metric: &str| read(format!("windows_{metric}_bytes{{{WINDOWS_DISKS},{matcher}}}"));
    [
        ("cpu", cpu),
        (
            "memory",
            format!(
                "{} / {} or {} / {}",
                memory("MemAvailable"),
                memory("MemTotal"),
                windows("memory_available"),
                windows("memory_physical_total")
            ),
        ),
        (
            "disk",
            format!(
                "{} / {} and {} == 0 or {} / {}",
                disk("avail_bytes"),
                disk("size_bytes"),
                disk("readonly"),
                windows("logical_disk_free"),
                windows("logical_disk_size")
            ),
        ),
    ]
}
