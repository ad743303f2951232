//! Counters of a project's monitors, alerts, silences and rules.

/// Monitors by state.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct TargetCounts {
    pub up: usize,
    /// The part of `up` that has an alert.
    pub degraded: usize,
    pub maintenance: usize,
    /// Not a part of the total.
    pub paused: usize,
    pub down: usize,
    /// Not scraped yet, or no Prometheus responds.
    pub unknown: usize,
}

impl TargetCounts {
    pub const fn total(self) -> usize {
        self.up + self.maintenance + self.down + self.unknown
    }
}

/// Firing alerts by severity, and those that are pending or suppressed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct AlertCounts {
    pub critical: usize,
    pub warning: usize,
    pub info: usize,
    /// With an unknown severity, or none.
    pub other: usize,
    pub pending: usize,
    /// Suppressed by a silence or an inhibition.
    pub silenced: usize,
}

/// Silences that name the project or one of its dimensions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct SilenceCounts {
    pub active: usize,
    /// The part of `active` that ends within an hour.
    pub ending: usize,
}

/// Declared rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RuleCounts {
    pub total: usize,
    /// Their last evaluation failed.
    pub failing: usize,
    pub disabled: usize,
    /// Alerting rules whose own labels lead to no receiver.
    pub unrouted: usize,
}
