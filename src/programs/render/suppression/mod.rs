//! Whether an alert is held back, and why. Pure.
//!
//! Alertmanager decides that for the alerts that it has. This is the same decision for everything else: escalation steps,
//! alerts without data, an Alertmanager that has lost its silences, the self-check, and explanations. Muted hours
//! belong to a route, not to the alert: see [`crate::routing::matched_routes`].

mod inhibition;
#[cfg(test)]
mod tests;

use crate::{muted_parents, routing::inhibit_rules};
use inhibition::ActiveInhibition;
use std::sync::{Arc, OnceLock};
use watchkeep_model::{
    Kind, Name, Resource, UnixMs,
    cluster::DeclaredState,
    label::Labels,
    maintenance::{DeclaredMaintenance, OpenWindows, Window},
    matcher::{Test, all_hold},
    silence::{CompiledMatchers, DeclaredSilence, Phase, prepare},
};

/// An alert that fires.
#[derive(Debug, Clone, Copy)]
pub struct Firing<'a> {
    pub labels: &'a Labels,
    /// Otherwise only the table of firings has it.
    pub has_data: bool,
}

impl<'a> From<&'a Labels> for Firing<'a> {
    fn from(labels: &'a Labels) -> Self {
        Self { labels, has_data: true }
    }
}

/// Why an alert is held back. A `source` is the alert that inhibits it.
#[derive(Debug, Clone, Copy)]
pub enum Reason<'a> {
    Silence(&'a DeclaredSilence),
    Maintenance { maintenance: &'a DeclaredMaintenance<'a>, window: Window },
    Inhibition { name: &'a Name, source: &'a Labels },
    ParentDown { source: &'a Labels },
}

impl Reason<'_> {
    /// Whether it is another alert. For Alertmanager, the other reasons are silences.
    #[must_use]
    pub const fn is_inhibition(&self) -> bool {
        matches!(self, Self::Inhibition { .. } | Self::ParentDown { .. })
    }
}

/// What holds alerts back at one moment, prepared once for any number of them, on first use. An object with an invalid
/// matcher holds nothing back; admission refuses those.
pub struct Suppression<'s> {
    state: &'s DeclaredState,
    at: UnixMs,
    silences: OnceLock<Vec<Arc<Option<CachedSilence>>>>,
    windows: OnceLock<OpenWindows<'s>>,
    inhibitions: Vec<ActiveInhibition>,
}

struct CachedSilence {
    silence: DeclaredSilence,
    /// Compiled on first use: most silences have expired.
    tests: OnceLock<Option<CompiledMatchers>>,
}

impl CachedSilence {
    fn of(object: &Resource) -> Option<Self> {
        Some(Self { silence: DeclaredSilence::of(object)?, tests: OnceLock::new() })
    }

    fn tests(&self) -> Option<&[Test]> {
        self.tests.get_or_init(|| prepare(&self.silence.matchers)).as_deref()
    }
}

impl<'s> Suppression<'s> {
    /// Silences and maintenances.
    #[must_use]
    pub const fn at(state: &'s DeclaredState, at: UnixMs) -> Self {
        Self {
            state,
            at,
            silences: OnceLock::new(),
            windows: OnceLock::new(),
            inhibitions: Vec::new(),
        }
    }

    /// Also the inhibitions and dependencies whose sources are among `firings`.
    #[must_use]
    pub fn with_firings(self, firings: &[Firing<'_>]) -> Self {
        let rules =
            inhibit_rules(self.state, &muted_parents(self.state, self.at)).unwrap_or_default();
        let inhibitions =
            rules.into_iter().filter_map(|it| ActiveInhibition::new(it, firings)).collect();
        Self { inhibitions, ..self }
    }

    /// All reasons, in the order of their variants. Of several maintenances, only the one that ends last.
    pub fn reasons<'a>(&'a self, alert: Firing<'a>) -> impl Iterator<Item = Reason<'a>> {
        let windows = self.windows.get_or_init(|| OpenWindows::at(self.state, self.at));
        let maintenance = windows
            .covering(alert.labels)
            .map(|(maintenance, window)| Reason::Maintenance { maintenance, window });
        let inhibitions = self.inhibitions.iter().filter_map(move |it| it.reason(alert));
        self.silences(alert.labels).map(Reason::Silence).chain(maintenance).chain(inhibitions)
    }

    #[must_use]
    pub fn holds_back<'a>(&self, alert: impl Into<Firing<'a>>) -> bool {
        self.reasons(alert.into()).next().is_some()
    }

    /// The silences among the reasons.
    pub fn silences(&self, labels: &Labels) -> impl Iterator<Item = &DeclaredSilence> {
        let matching = self
            .active_silences()
            .filter(|it| it.tests().is_some_and(|tests| all_hold(tests, labels)));
        matching.map(|it| &it.silence)
    }

    /// Whether a silence would match if all its matchers on unknown labels did.
    pub(crate) fn may_silence(&self, labels: &Labels, is_known: impl Fn(&str) -> bool) -> bool {
        let mut all = self.active_silences().filter_map(CachedSilence::tests);
        all.any(|tests| tests.iter().all(|it| !is_known(it.name()) || it.holds(labels)))
    }

    fn active_silences(&self) -> impl Iterator<Item = &CachedSilence> {
        let is_active = |it: &CachedSilence| it.silence.phase(self.at) == Phase::Active;
        let active = self.silences.get_or_init(|| {
            let all = self.state.per_object(Kind::Silence, CachedSilence::of);
            all.values.values().filter(|it| it.iter().any(is_active)).cloned().collect()
        });
        active.iter().flat_map(|it| it.iter())
    }
}
