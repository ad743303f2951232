//! The paths of Prometheus' API that may be called through us.

use watchkeep_scope::paths::{
    Parameter,
    ParameterKind::{Expression, Often, Once, Selectors, SelectorsNeeded},
    Path, ResponseFilter, TARGETS_METADATA,
};

pub(super) const ALL: &[Path] = &[
    QUERY,
    QUERY_RANGE,
    Path::query(
        "/api/v1/query_exemplars",
        &[("query", Expression), ("start", Once), ("end", Once)],
    ),
    SERIES,
    LABEL_NAMES,
    Path::filtered(
        "/api/v1/metadata",
        &[("metric", Once), ("limit", Once), ("limit_per_metric", Once)],
        ResponseFilter::Metadata,
    ),
    RULES,
    ALERTS,
    Path::filtered(
        "/api/v1/targets",
        &[("state", Once), ("scrapePool", Once)],
        ResponseFilter::Targets,
    ),
    Path::filtered(
        TARGETS_METADATA,
        &[("match_target", Selectors), ("metric", Once), ("limit", Once)],
        ResponseFilter::TargetsMetadata,
    ),
    Path::filtered("/api/v1/status/buildinfo", &[], ResponseFilter::Confined),
    Path::filtered("/federate", &[("match[]", SelectorsNeeded)], ResponseFilter::Confined),
    LABEL_VALUES,
];

pub(crate) const RULES: Path = Path::filtered(
    "/api/v1/rules",
    &[
        ("type", Once),
        ("rule_name[]", Often),
        ("rule_group[]", Often),
        ("file[]", Often),
        ("exclude_alerts", Once),
    ],
    ResponseFilter::Rules,
);

pub(crate) const ALERTS: Path = Path::filtered("/api/v1/alerts", &[], ResponseFilter::Alerts);

pub(crate) const QUERY: Path = Path::query(
    "/api/v1/query",
    &[
        ("query", Expression),
        ("time", Once),
        ("timeout", Once),
        ("limit", Once),
        ("lookback_delta", Once),
        ("stats", Once),
    ],
);

pub(crate) const QUERY_RANGE: Path = Path::query(
    "/api/v1/query_range",
    &[
        ("query", Expression),
        ("start", Once),
        ("end", Once),
        ("step", Once),
        ("timeout", Once),
        ("limit", Once),
        ("lookback_delta", Once),
        ("stats", Once),
    ],
);

pub(crate) const SERIES: Path = Path::query(
    "/api/v1/series",
    &[("match[]", SelectorsNeeded), ("start", Once), ("end", Once), ("limit", Once)],
);

pub(crate) const LABEL_NAMES: Path = Path::query("/api/v1/labels", LABELS);

pub(crate) const LABEL_VALUES: Path =
    Path::filtered("/api/v1/label/{name}/values", LABELS, ResponseFilter::Confined);

const LABELS: &[Parameter] =
    &[("match[]", Selectors), ("start", Once), ("end", Once), ("limit", Once)];
