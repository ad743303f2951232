//! An alert in one form for all its sources: Alertmanager, Prometheus, the notifier and the history.

use std::collections::BTreeMap;
use watchkeep_model::{UnixMs, firing::EndReason, label::Labels};
use watchkeep_observe::rules::State;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum AlertState {
    #[default]
    Firing,
    Silenced,
    Inhibited,
    /// Only Prometheus has it.
    Pending,
    Resolved,
    /// It has ended without getting beyond pending.
    Inactive,
}

impl AlertState {
    /// As in JSON.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Firing => "firing",
            Self::Silenced => "silenced",
            Self::Inhibited => "inhibited",
            Self::Pending => "pending",
            Self::Resolved => "resolved",
            Self::Inactive => "inactive",
        }
    }

    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let all = [
            Self::Firing,
            Self::Silenced,
            Self::Inhibited,
            Self::Pending,
            Self::Resolved,
            Self::Inactive,
        ];
        all.into_iter().find(|it| it.as_str() == text)
    }
}

impl From<State> for AlertState {
    fn from(state: State) -> Self {
        match state {
            State::Firing => Self::Firing,
            State::Pending => Self::Pending,
            State::Resolved => Self::Resolved,
            State::Inactive => Self::Inactive,
        }
    }
}

/// One alert and its current state.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct KnownAlert {
    /// Alertmanager's fingerprint of its labels.
    pub fingerprint: String,
    /// The label `alertname`.
    pub name: String,
    pub state: AlertState,
    /// The label `severity`; may be empty.
    pub severity: String,
    /// The label `project`; may be empty.
    pub project: String,
    /// All labels.
    pub labels: Labels,
    /// Summary, description and other texts.
    pub annotations: BTreeMap<String, String>,
    /// RFC 3339.
    pub starts_at: String,
    /// Its first failed check, if that was before it fired.
    pub failing_since: Option<UnixMs>,
    /// RFC 3339.
    pub updated_at: String,
    /// Prometheus' link to the rule's expression.
    pub generator_url: String,
    /// Names of the receivers it is routed to.
    pub receivers: Vec<String>,
    /// Ids of the silences that suppress it.
    pub silenced_by: Vec<String>,
    /// Fingerprints of the alerts that inhibit it.
    pub inhibited_by: Vec<String>,
    /// It stays open because its source has no data.
    pub no_data: bool,
    /// Prometheus no longer has it, and its end is being confirmed.
    pub is_ending: bool,
    /// Why it has ended, if that is known.
    pub end_reason: Option<EndReason>,
}

impl KnownAlert {
    /// When the problem began, for people. RFC 3339.
    #[must_use]
    pub fn since(&self) -> String {
        self.failing_since.map_or_else(|| self.starts_at.clone(), |at| at.to_string())
    }

    /// An alert with these labels. Its name, severity and project come from them.
    pub(super) fn with(fingerprint: String, labels: Labels) -> Self {
        let label = |name: &str| labels.get(name).cloned().unwrap_or_default();
        Self {
            fingerprint,
            name: label("alertname"),
            severity: label("severity"),
            project: label("project"),
            labels,
            ..Self::default()
        }
    }
}
