//! The one function that decides the state of a monitor. Pure.

use super::signals::Signal;
use crate::{alert::KnownAlert, targets::ObservedScrape};
use watchkeep_model::limits::Excess;
use watchkeep_observe::prometheus::Health;

/// The worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    Down,
    /// It is up, and an alert about it fires.
    Degraded,
    Unknown,
    Maintenance,
    /// It is not checked, so it is neither up nor down.
    Paused,
    Up,
}

impl State {
    /// As in JSON.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Down => "down",
            Self::Degraded => "degraded",
            Self::Unknown => "unknown",
            Self::Maintenance => "maintenance",
            Self::Paused => "paused",
            Self::Up => "up",
        }
    }
}

/// Why a probe or a job has failed, as far as its metrics show.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum ProbeFailure {
    NameNotResolved,
    NoConnection,
    TimedOut,
    /// The HTTP status code.
    Status(f64),
    Content,
    JobLate,
    /// The exit code.
    JobFailed(f64),
    /// The job may have reported while the cluster was down.
    JobReportLost,
    /// It runs, but its exporter takes too long, or gives invalid metrics.
    Unreadable,
}

/// Why a monitor is in its state.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Reason<'o> {
    Paused,
    /// Paused until its container returns.
    Dormant,
    NoPrometheus,
    NotChecked,
    ProberUnreachable,
    /// Its metrics are dropped, and nothing says that it is down.
    OverLimit(&'o Excess),
    ScrapeFailed,
    ProbeFailed(ProbeFailure),
    /// The exporter responds, but cannot reach its server.
    ServerUnreachable,
    Alert(&'o KnownAlert),
    /// It is up, but the alert that inhibits its dependent monitors has not ended yet.
    Recovering,
    /// It is up, but no Alertmanager responds, so its alerts are unknown.
    AlertsUnknown,
    Responding,
}

impl Reason<'_> {
    #[must_use]
    pub const fn state(&self) -> State {
        match self {
            Self::Paused | Self::Dormant => State::Paused,
            Self::NoPrometheus
            | Self::NotChecked
            | Self::ProberUnreachable
            | Self::OverLimit(_)
            | Self::ProbeFailed(ProbeFailure::JobReportLost) => State::Unknown,
            Self::Alert(_) | Self::Recovering | Self::ProbeFailed(ProbeFailure::Unreadable) => {
                State::Degraded
            }
            Self::ScrapeFailed | Self::ProbeFailed(_) | Self::ServerUnreachable => State::Down,
            Self::AlertsUnknown | Self::Responding => State::Up,
        }
    }
}

pub(super) struct Facts<'o> {
    /// A Prometheus responds.
    pub(super) prometheus: bool,
    /// An Alertmanager responds.
    pub(super) alertmanager: bool,
    pub(super) scrape: Option<&'o ObservedScrape>,
    /// A failed scrape says nothing about the monitor, only about what checks it.
    pub(super) is_probe: bool,
    /// A successful scrape alone does not show that it is up.
    pub(super) needs_signal: bool,
    pub(super) signal: Option<Signal<'o>>,
    pub(super) is_recovering: bool,
    /// The worst one that fires, silenced or not.
    pub(super) alert: Option<&'o KnownAlert>,
}

pub(super) fn decide<'o>(facts: &Facts<'o>) -> Reason<'o> {
    let over_limit = facts.scrape.and_then(|it| it.excess.as_deref()).map(Reason::OverLimit);
    match facts.scrape.map(|scrape| scrape.health) {
        _ if !facts.prometheus => return Reason::NoPrometheus,
        Some(Health::Up) => {}
        Some(Health::Down) if facts.is_probe => return Reason::ProberUnreachable,
        Some(Health::Down) => return Reason::ScrapeFailed,
        _ => return over_limit.unwrap_or(Reason::NotChecked),
    }
    if let Some(reason) = over_limit.filter(|_| facts.signal.is_none_or(|it| it.is_up)) {
        return reason;
    }
    match (facts.signal, facts.alert) {
        (Some(Signal { is_up: false, failure, .. }), _) => {
            failure.map_or(Reason::ServerUnreachable, Reason::ProbeFailed)
        }
        (None, _) if facts.needs_signal => Reason::NotChecked,
        (_, Some(alert)) => Reason::Alert(alert),
        _ if facts.is_recovering => Reason::Recovering,
        _ if facts.alertmanager => Reason::Responding,
        _ => Reason::AlertsUnknown,
    }
}
