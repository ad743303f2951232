//! The long timers of a node, in one place, so that system tests can shorten them.
//!
//! `WATCHKEEP_TEST_TIMINGS=alerts_resent=5,heartbeat_check=2` sets some of them, in seconds. That is for tests
//! alone: nodes of one cluster that disagree about a timer break each other's assumptions.

use std::{
    num::{NonZeroU16, ParseIntError},
    sync::LazyLock,
    time::Duration,
};

/// The environment variable that overrides timers.
pub const VARIABLE: &str = "WATCHKEEP_TEST_TIMINGS";

/// Timers that a test of real nodes would otherwise have to sit out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timings {
    /// Between two checks of the heartbeats.
    pub heartbeat_check: Duration,
    /// A stage without a new heartbeat for this long has stopped. A heartbeat usually takes less than half of it.
    pub heartbeat_missing: Duration,
    /// An Alertmanager that has anything to send does so more often.
    pub alertmanager_silent: Duration,
    /// A loss of quorum that lasts this long is not just an election or a restart.
    pub quorum_lost: Duration,
    /// How long all members must have supported a feature level before the leader raises it automatically.
    pub level_steady: Duration,
    /// A lease that is not renewed for this long is free. Longer than an election takes.
    pub lease_lapse: Duration,
    /// By then a new Alertmanager has every alert: Prometheus resends each minute, at its next evaluation.
    pub alerts_resent: Duration,
    /// Prometheus sends a firing alert again at its first evaluation after this.
    pub resend_delay: Duration,
    /// The Prometheus of a node that is silent for this long moves to another node.
    pub replica_moves: Duration,
    /// By then every host that runs has fetched the CAs that the nodes trust.
    pub hosts_renew: Duration,
    /// How long Prometheus keeps a series without new samples, and a firing waits for a series that is lost.
    pub lookback: Duration,
    /// Between two checks whether the record of availability can be extended.
    pub availability_check: Duration,
    /// Between two searches of the hosts' reports for services that have come or gone.
    pub services_found: Duration,
    /// A container that is removed for this long has no successor. The agent measures it.
    pub container_removed: Duration,
    /// Between two samples of a machine's processes and disks.
    pub growth_sample: Duration,
    /// Between two readings of the states on status pages.
    pub status_refresh: Duration,
    /// Between two comparisons of what the nodes have stored.
    pub store_comparison: Duration,
}

/// An invalid entry in [`VARIABLE`].
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum OverrideError {
    #[error("there is no timer `{0}`")]
    UnknownTimer(String),
    #[error("seconds of `{name}`")]
    Seconds { name: String, source: ParseIntError },
}

impl Timings {
    /// The values outside of tests.
    pub const REAL: Self = Self {
        heartbeat_check: Duration::from_secs(10),
        heartbeat_missing: Duration::from_secs(60),
        alertmanager_silent: Duration::from_secs(30),
        quorum_lost: Duration::from_secs(60),
        level_steady: Duration::from_secs(60),
        lease_lapse: Duration::from_secs(20),
        alerts_resent: Duration::from_secs(90),
        resend_delay: Duration::from_secs(29),
        replica_moves: Duration::from_mins(15),
        hosts_renew: Duration::from_secs(90),
        lookback: Duration::from_mins(5),
        availability_check: Duration::from_mins(1),
        services_found: Duration::from_secs(30),
        container_removed: Duration::from_mins(10),
        growth_sample: Duration::from_secs(15),
        status_refresh: Duration::from_secs(10),
        store_comparison: Duration::from_hours(24),
    };

    /// The timers of this process. A variable that cannot be parsed is ignored.
    #[must_use]
    pub fn get() -> &'static Self {
        static TIMINGS: LazyLock<Timings> = LazyLock::new(|| {
            let overrides = std::env::var(VARIABLE).unwrap_or_default();
            Timings::parse(&overrides).unwrap_or(Timings::REAL)
        });
        &TIMINGS
    }

    /// The real timers with `overrides`: `name=seconds`, separated by commas.
    ///
    /// # Errors
    /// An unknown name, or seconds that are not between 1 and 65535.
    pub fn parse(overrides: &str) -> Result<Self, OverrideError> {
        let mut timings = Self::REAL;
        for pair in overrides.split_terminator(',') {
            let (name, seconds) = pair.split_once('=').unwrap_or((pair, ""));
            let timer = match name {
                "heartbeat_check" => &mut timings.heartbeat_check,
                "heartbeat_missing" => &mut timings.heartbeat_missing,
                "alertmanager_silent" => &mut timings.alertmanager_silent,
                "quorum_lost" => &mut timings.quorum_lost,
                "level_steady" => &mut timings.level_steady,
                "lease_lapse" => &mut timings.lease_lapse,
                "alerts_resent" => &mut timings.alerts_resent,
                "resend_delay" => &mut timings.resend_delay,
                "replica_moves" => &mut timings.replica_moves,
                "hosts_renew" => &mut timings.hosts_renew,
                "lookback" => &mut timings.lookback,
                "availability_check" => &mut timings.availability_check,
                "services_found" => &mut timings.services_found,
                "container_removed" => &mut timings.container_removed,
                "growth_sample" => &mut timings.growth_sample,
                "store_comparison" => &mut timings.store_comparison,
                "status_refresh" => &mut timings.status_refresh,
                _ => return Err(OverrideError::UnknownTimer(name.to_owned())),
            };
            let seconds: NonZeroU16 = seconds
                .parse()
                .map_err(|source| OverrideError::Seconds { name: name.to_owned(), source })?;
            *timer = Duration::from_secs(seconds.get().into());
        }
        Ok(timings)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overrides_change_the_named_timers_alone() {
        assert_eq!(Timings::parse(""), Ok(Timings::REAL));
        let lease_lapse = Duration::from_secs(3);
        let alerts_resent = Duration::from_secs(5);
        let expected = Timings { lease_lapse, alerts_resent, ..Timings::REAL };
        assert_eq!(Timings::parse("lease_lapse=3,alerts_resent=5"), Ok(expected));
    }

    #[test]
    fn unknown_names_and_bad_seconds_are_refused() {
        for bad in ["lease=3", "lease_lapse", "lease_lapse=0", "lease_lapse=3s", "lease_lapse=-1"] {
            assert!(Timings::parse(bad).is_err(), "{bad}");
        }
    }
}
