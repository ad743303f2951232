//! What may be asked of a Prometheus.

use watchkeep_scope::paths::{
    Answer, Parameter,
    ParameterKind::{Expression, Often, Once, Selectors, SelectorsNeeded},
    Path, TARGETS_METADATA,
};

pub(super) const ALL: &[Path] = &[
    QUERY,
    QUERY_RANGE,
    Path::asked(
        "/api/v1/query_exemplars",
        &[("query", Expression), ("start", Once), ("end", Once)],
    ),
    Path::asked(
        "/api/v1/series",
        &[("match[]", SelectorsNeeded), ("start", Once), ("end", Once), ("limit", Once)],
    ),
    Path::asked("/api/v1/labels", LABELS),
    Path::cut(
        "/api/v1/metadata",
        &[("metric", Once), ("limit", Once), ("limit_per_metric", Once)],
        Answer::Metadata,
    ),
    Path::cut(
        "/api/v1/rules",
        &[
            ("type", Once),
            ("rule_name[]", Often),
            ("rule_group[]", Often),
            ("file[]", Often),
            ("exclude_alerts", Once),
        ],
        Answer::Rules,
    ),
    Path::cut("/api/v1/alerts", &[], Answer::Alerts),
    Path::cut("/api/v1/targets", &[("state", Once), ("scrapePool", Once)], Answer::Targets),
    Path::cut(
        TARGETS_METADATA,
        &[("match_target", Selectors), ("metric", Once), ("limit", Once)],
        Answer::TargetsMetadata,
    ),
    Path::cut("/api/v1/status/buildinfo", &[], Answer::Confined),
    Path::cut("/federate", &[("match[]", SelectorsNeeded)], Answer::Confined),
    LABEL_VALUES,
];

pub(crate) const QUERY: Path = Path::asked(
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

pub(crate) const QUERY_RANGE: Path = Path::asked(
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

pub(crate) const LABEL_VALUES: Path =
    Path::cut("/api/v1/label/{name}/values", LABELS, Answer::Confined);

const LABELS: &[Parameter] =
    &[("match[]", Selectors), ("start", Once), ("end", Once), ("limit", Once)];
