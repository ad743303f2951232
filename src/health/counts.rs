//! How many there are of what.

/// Monitors.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct TargetCounts {
    pub up: usize,
    /// Of those that are up, the ones with an alert.
    pub degraded: usize,
    pub maintenance: usize,
    pub down: usize,
    /// Not scraped yet, or nobody says.
    pub unknown: usize,
}

impl TargetCounts {
    pub const fn total(self) -> usize {
        self.up + self.maintenance + self.down + self.unknown
    }
}

/// Alerts: firing ones by severity, and those that notify nobody.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct AlertCounts {
    pub critical: usize,
    pub warning: usize,
    pub info: usize,
    /// Of a severity that nobody agreed on, or of none.
    pub other: usize,
    /// Not for long enough yet.
    pub pending: usize,
    /// Held back by a silence or an inhibition.
    pub silenced: usize,
}

/// Silences that name the project or one of its dimensions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct SilenceCounts {
    pub active: usize,
    /// Of those, that end within the hour.
    pub ending: usize,
}

/// Declared rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RuleCounts {
    pub total: usize,
    /// Their last evaluation failed.
    pub failing: usize,
    /// Kept, but not run.
    pub disabled: usize,
    /// Alerting rules of whose alerts, by the labels they set, nobody is notified.
    pub untold: usize,
}
