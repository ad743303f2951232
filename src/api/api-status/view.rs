//! All that a visitor may learn. Every text in it was written for the public. Pure.

use jiff::{civil::Date, tz::TimeZone};
use watchkeep_health::monitor::State;
use watchkeep_model::{UnixMs, maintenance::Window, spec::StatusNote};

pub(crate) const DAY_MS: u64 = 86_400_000;
pub(crate) const DAYS: u8 = 90;

#[derive(Debug, Clone)]
pub(crate) struct Page {
    /// As in its URL.
    pub(crate) name: String,
    pub(crate) title: String,
    pub(crate) has_logo: bool,
    pub(crate) zone: TimeZone,
    pub(crate) created: UnixMs,
    /// When this view was made.
    pub(crate) now: UnixMs,
    /// When a Prometheus last responded to this node.
    pub(crate) as_of: Option<UnixMs>,
    pub(crate) groups: Vec<Group>,
    /// With the public names of the affected services; the earliest first.
    pub(crate) maintenance: Vec<(Window, Vec<String>)>,
    /// The newest first.
    pub(crate) notes: Vec<StatusNote>,
}

#[derive(Debug, Clone)]
pub(crate) struct Group {
    pub(crate) name: String,
    pub(crate) services: Vec<Service>,
}

#[derive(Debug, Clone)]
pub(crate) struct Service {
    pub(crate) name: String,
    pub(crate) state: State,
    /// Today is the last.
    pub(crate) days: Vec<(Date, Uptime)>,
}

#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Uptime {
    /// Up or down.
    pub(crate) observed_ms: u64,
    pub(crate) down_ms: u64,
}

impl Uptime {
    /// In hundredths of a percent, rounded down so that an outage never reads as 100%.
    pub(crate) fn basis_points(self) -> Option<u32> {
        let up_ms = self.observed_ms.saturating_sub(self.down_ms);
        u32::try_from((up_ms * 10_000).checked_div(self.observed_ms)?).ok()
    }
}

impl Service {
    pub(crate) fn uptime(&self) -> Uptime {
        Uptime {
            observed_ms: self.days.iter().map(|(_, it)| it.observed_ms).sum(),
            down_ms: self.days.iter().map(|(_, it)| it.down_ms).sum(),
        }
    }
}

impl Page {
    pub(crate) fn services(&self) -> impl Iterator<Item = &Service> {
        self.groups.iter().flat_map(|group| &group.services)
    }

    /// The worst state of the services. A paused one may be broken, so it rules out `Up`.
    pub(crate) fn state(&self) -> State {
        self.services().map(|it| it.state).min().unwrap_or(State::Paused)
    }

    /// The page as it is shown once its states are too old.
    pub(crate) fn outdated(mut self) -> Self {
        for service in self.groups.iter_mut().flat_map(|group| &mut group.services) {
            service.state = State::Unknown;
        }
        self
    }
}
