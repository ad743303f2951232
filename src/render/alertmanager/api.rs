//! What may be asked of an Alertmanager, and what it is told.

use crate::known::ControlRequest;
use watchkeep_scope::paths::{
    Parameter,
    ParameterKind::{Often, Once},
    Path, ResponseFilter,
};

pub(super) const ALL: &[Path] = &[
    Path::cut("/api/v2/alerts", ALERTS, ResponseFilter::Received),
    Path::cut("/api/v2/alerts/groups", ALERTS, ResponseFilter::Groups),
    Path::cut("/api/v2/silences", &[("filter", Often)], ResponseFilter::Silences),
    Path::unscoped("/api/v2/receivers"),
    Path::unscoped("/api/v2/status"),
    Path::cut(ONE_SILENCE, &[], ResponseFilter::Silence),
];

/// Alerts come from each Prometheus; silences from the node that sees to what is declared.
pub(super) const TOLD: &[ControlRequest] = &[
    ControlRequest { method: "POST", path: "/api/v2/alerts", by_nodes_alone: false },
    ControlRequest { method: "POST", path: "/api/v2/silences", by_nodes_alone: true },
    ControlRequest { method: "DELETE", path: ONE_SILENCE, by_nodes_alone: true },
];

const ONE_SILENCE: &str = "/api/v2/silence/{id}";

const ALERTS: &[Parameter] = &[
    ("active", Once),
    ("silenced", Once),
    ("inhibited", Once),
    ("unprocessed", Once),
    ("muted", Once),
    ("receiver", Once),
    ("filter", Often),
];
