//! The CPU, memory and disk usage of machines: now, and over a period.

use super::{
    MetricsError, MonitorType, Status,
    history::{History, selector},
    samples::{Evaluation, value},
};
use watchkeep_model::{UnixMs, maintenance::Window};

/// As in the rules of the pack `node`.
const REAL_DISKS: &str = r#"fstype!~"tmpfs|ramfs|devtmpfs|squashfs|iso9660|nsfs|fuse.*""#;
/// As in those of the pack `windows`: volumes without a letter are for booting and recovery, and full by nature.
const WINDOWS_DISKS: &str = r#"volume!~"HarddiskVolume.*""#;
/// The current CPU usage and every peak are measured over this time.
const WINDOW_MS: u64 = 300_000;
/// The most windows in one query, which Prometheus holds in memory for each core: those of a week.
const MAX_WINDOWS: u64 = 2_016;

/// Shares from 0 to 1.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Usage {
    pub cpu: Option<f64>,
    pub memory: Option<f64>,
    /// Of the fullest file system.
    pub disk: Option<f64>,
}

impl Usage {
    fn highest(self, other: Self) -> Self {
        let max = |a: Option<f64>, b: Option<f64>| a.into_iter().chain(b).reduce(f64::max);
        Self {
            cpu: max(self.cpu, other.cpu),
            memory: max(self.memory, other.memory),
            disk: max(self.disk, other.disk),
        }
    }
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
        let free = |matcher: &str| free(matcher, idle(matcher, WINDOW_MS), &|series| series);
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
        // Unlike a peak, an average does not depend on the width of its windows.
        let step = (range / MAX_WINDOWS).max(WINDOW_MS);
        let mean = move |matcher: &str| {
            let cpu = format!("avg_over_time(({})[{range}ms:{step}ms])", idle(matcher, step));
            free(matcher, cpu, &|series| format!("avg_over_time({series}[{range}ms])"))
        };
        let average = self.used(monitors, mean, Evaluation::At(period.end));
        let (average, peak) = tokio::try_join!(average, self.peak(monitors, period))?;
        let load = |(average, peak): (Option<Usage>, Option<Usage>)| {
            Some(Load { average: average?, peak: peak? })
        };
        Ok(average.into_iter().zip(peak).map(load).collect())
    }

    /// Prometheus aligns the windows to the clock, so a period has all those of any period within it.
    async fn peak(
        &self,
        monitors: &[&Status<'_>],
        period: Window,
    ) -> Result<Vec<Option<Usage>>, MetricsError> {
        // The time after the last whole window. Its CPU usage would be that of a window which no other period has.
        let mut peaks = self.used(monitors, least_free, Evaluation::At(period.end)).await?;
        for peak in peaks.iter_mut().flatten() {
            peak.cpu = None;
        }
        for week in weeks(period) {
            let range = week.end.since(week.start);
            let lowest = move |matcher: &str| {
                least_free(matcher).map(|(name, it)| {
                    (name, format!("min_over_time(({it})[{range}ms:{WINDOW_MS}ms])"))
                })
            };
            let found = self.used(monitors, lowest, Evaluation::At(week.end)).await?;
            for (peak, usage) in peaks.iter_mut().flatten().zip(found.into_iter().flatten()) {
                *peak = peak.highest(usage);
            }
        }
        Ok(peaks)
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

fn weeks(period: Window) -> Vec<Window> {
    let length = WINDOW_MS * MAX_WINDOWS;
    let edge = |number: u64| UnixMs(period.start.0 + number * length).min(period.end);
    let count = period.end.since(period.start).div_ceil(length);
    (0..count).map(|number| Window { start: edge(number), end: edge(number + 1) }).collect()
}

/// The lowest free shares within one window.
fn least_free(matcher: &str) -> [(&'static str, String); 3] {
    free(matcher, idle(matcher, WINDOW_MS), &|series| {
        format!("min_over_time({series}[{WINDOW_MS}ms])")
    })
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_period_is_read_in_weeks_without_a_gap() {
        let days = |(start, end): (u64, u64)| Window {
            start: UnixMs(start * 86_400_000),
            end: UnixMs(end * 86_400_000),
        };
        assert_eq!(weeks(days((1, 17))), [(1, 8), (8, 15), (15, 17)].map(days));
        assert_eq!(weeks(days((1, 8))), [days((1, 8))]);
    }
}
