//! An alert, whoever knows of it.

use std::collections::BTreeMap;
use watchkeep_model::{firing::EndReason, label::Labels};

/// One alert.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct KnownAlert {
    /// Alertmanager's fingerprint of its labels.
    pub fingerprint: String,
    /// The label `alertname`.
    pub name: String,
    /// `firing`, `silenced`, `inhibited`; `pending` for one only Prometheus knows of; `resolved`
    /// for one that is over, `inactive` where it was but pending.
    pub state: String,
    /// The label `severity`; may be empty.
    pub severity: String,
    /// The label `project`; may be empty.
    pub project: String,
    /// All labels.
    pub labels: Labels,
    /// Texts.
    pub annotations: BTreeMap<String, String>,
    /// RFC 3339.
    pub starts_at: String,
    /// RFC 3339.
    pub updated_at: String,
    /// Where the rule can be looked at, as Prometheus wrote it.
    pub generator_url: String,
    /// Names of the receivers it is routed to.
    pub receivers: Vec<String>,
    /// Ids of silences that hold it back.
    pub silenced_by: Vec<String>,
    /// Fingerprints of alerts that hold it back.
    pub inhibited_by: Vec<String>,
    /// It stays open because its target has no data.
    pub no_data: bool,
    /// Why it has ended, if that is known.
    pub end_reason: Option<EndReason>,
}

impl KnownAlert {
    /// One with these labels, and what they say of it.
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
