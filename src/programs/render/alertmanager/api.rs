//! The paths of Alertmanager's API that may be called through us.

use crate::known::ControlRequest;
use watchkeep_scope::paths::{
    Parameter,
    ParameterKind::{Often, Once},
    Path, ResponseFilter,
};

pub(super) const ALL: &[Path] = &[
    Path::filtered("/api/v2/alerts", ALERTS, ResponseFilter::Received),
    Path::filtered("/api/v2/alerts/groups", ALERTS, ResponseFilter::Groups),
    Path::filtered("/api/v2/silences", &[("filter", Often)], ResponseFilter::Silences),
    Path::unscoped("/api/v2/receivers"),
    Path::unscoped("/api/v2/status"),
    Path::filtered(ONE_SILENCE, &[], ResponseFilter::Silence),
];

/// Each Prometheus posts alerts. Only nodes post silences, to apply the declared ones.
pub(super) const CONTROL: &[ControlRequest] = &[
    ControlRequest { method: "POST", path: "/api/v2/alerts", nodes_only: false },
    ControlRequest { method: "POST", path: "/api/v2/silences", nodes_only: true },
    ControlRequest { method: "DELETE", path: ONE_SILENCE, nodes_only: true },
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
