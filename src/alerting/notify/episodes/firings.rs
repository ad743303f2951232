//! Checks an alert in a webhook against the table of firings (`observe::rules`). Pure, except for [`Firings`].

use crate::record::episode::Span;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use watchkeep_channel::alert::Alert;
use watchkeep_model::{UnixMs, cluster::DeclaredState};
use watchkeep_observe::{
    prometheus::CUT_OFF,
    rules::{
        round::{Round, Rounds, Status},
        snapshot::Coverage,
    },
};

/// The flag of an alert whose sender's clock is ahead.
pub(crate) const CLOCK_SKEW: &str = "clock_skew";

/// The notifier's connection to the table. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub(crate) struct Firings {
    pub(crate) rounds: Rounds,
    has_outside_alertmanager: Arc<AtomicBool>,
}

impl Firings {
    pub(crate) fn use_outside_alertmanager(&self) {
        self.has_outside_alertmanager.store(true, Ordering::Relaxed);
    }

    pub(crate) fn table(&self) -> Table {
        let has_outside_alertmanager = self.has_outside_alertmanager.load(Ordering::Relaxed);
        Table { round: self.rounds.latest(), has_outside_alertmanager }
    }
}

/// The table at one moment.
#[derive(Debug, Clone, Default)]
pub(crate) struct Table {
    /// `None` until a new leader has finished its first round.
    pub(crate) round: Option<Arc<Round>>,
    /// The site's own Alertmanager repeats rarely. So its firings are never held, and an episode stays open until it has
    /// reported the end, too: otherwise it would not report a relapse.
    pub(crate) has_outside_alertmanager: bool,
}

/// The decision about a firing alert that the receiver has not been notified of yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verdict {
    Notify,
    /// A later round decides.
    Hold,
    /// It does not fire. Alertmanager has missed its end, or has it from a replica that was cut off.
    Drop,
}

/// How a firing alert has reached the leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Arrival {
    /// The latest round began after it.
    pub(crate) precedes_round: bool,
    /// It comes from a node that was cut off.
    pub(crate) is_doubtful: bool,
}

/// Whether the alert links to the Prometheus of one of the nodes.
pub(crate) fn has_own_link(alert: &Alert, state: &DeclaredState) -> bool {
    crate::content::link::is_own(&alert.generator_url, state)
}

impl Table {
    pub(crate) fn status(&self, alert: &Alert) -> Option<Status> {
        self.round.as_ref()?.status(alert.fingerprint)
    }

    /// Whether a rule of this cluster raises the alert. Its link is of no use once the address of a node has changed.
    pub(crate) fn is_own(&self, alert: &Alert, state: &DeclaredState) -> bool {
        self.status(alert).is_some() || has_own_link(alert, state)
    }

    /// When the alert began to fire, if a replica confirms that it does.
    pub(crate) fn confirmed_since(&self, alert: &Alert) -> Option<UnixMs> {
        let (status, since) = self.round.as_ref()?.alerts.get(&alert.fingerprint)?;
        (*status == Status::Confirmed).then_some(*since)
    }

    pub(crate) fn is_recovering(&self, alert: &Alert) -> bool {
        self.round.as_ref().is_some_and(|round| round.recovering.contains(&alert.fingerprint))
    }

    /// Whether the alert is about to end because its monitor or rule was removed.
    pub(crate) fn is_just_removed(
        &self,
        alert: &Alert,
        state: &DeclaredState,
        now: UnixMs,
    ) -> bool {
        let round = self.round.as_ref().filter(|_| !self.has_outside_alertmanager);
        round.is_some_and(|it| {
            it.origins.is_just_removed(alert.fingerprint, &alert.labels, state, now)
        })
    }

    pub(crate) fn is_complete(&self) -> bool {
        self.round.as_ref().is_some_and(|round| round.coverage >= Coverage::Complete)
    }

    /// `latest` is the alert's latest episode.
    pub(crate) fn verdict(
        &self,
        alert: &Alert,
        latest: Option<&Span>,
        arrival: Arrival,
    ) -> Verdict {
        let has_ended = latest.and_then(|it| it.ends_at).is_some_and(|end| alert.starts_at <= end);
        if self.has_outside_alertmanager && !has_ended {
            return Verdict::Notify;
        }
        let Some(round) = &self.round else { return Verdict::Hold };
        let is_plausible = !has_ended && !arrival.is_doubtful;
        // A start in the future was replaced by the time of the webhook, so such an alert would look new at every repeat.
        let is_from_future = alert.flags.iter().any(|it| it == CLOCK_SKEW);
        // An older round says nothing of the replicas: one may have been cut off since.
        let is_too_new = round.coverage == Coverage::Steady
            && !is_from_future
            && alert.starts_at >= round.at
            && Duration::from_millis(alert.starts_at.since(round.at)) < CUT_OFF;
        if self.confirmed_since(alert).is_some() || is_plausible && is_too_new {
            return Verdict::Notify;
        }
        match round.coverage {
            _ if !arrival.precedes_round || round.doubtful.contains(&alert.fingerprint) => {
                Verdict::Hold
            }
            // A Prometheus that has died since it sent the alert cannot confirm it, and none contradicts it.
            Coverage::Missing if is_plausible => Verdict::Notify,
            Coverage::Missing | Coverage::CatchingUp => Verdict::Hold,
            Coverage::Complete | Coverage::Steady => Verdict::Drop,
        }
    }
}
