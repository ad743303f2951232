//! Describes the paths of a component's API that the proxy allows: the parameters that are forwarded, and how the
//! response is confined. Each component lists its paths in `render`.

use watchkeep_model::label::is_label_name;

/// How a parameter is checked and confined.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ParameterKind {
    /// A required expression, given once.
    Expression,
    /// Series selectors. If there is none, one for the whole scope is added.
    Selectors,
    /// Series selectors, of which there must be one.
    SelectorsNeeded,
    /// Selects no series; at most once.
    Once,
    /// Selects no series; may be repeated.
    Often,
}

/// How a response is filtered for a scope.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ResponseFilter {
    /// Not at all: the query itself was confined.
    Confined,
    /// Rule groups.
    Rules,
    /// Prometheus' alerts.
    Alerts,
    /// Targets.
    Targets,
    /// Metadata by target.
    TargetsMetadata,
    /// Metadata by metric, made of metadata by target.
    Metadata,
    /// Alertmanager's alerts.
    Received,
    /// Alertmanager's groups of alerts.
    Groups,
    /// Silences.
    Silences,
    /// One silence.
    Silence,
}

/// A path that the proxy allows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Path {
    /// The part after `/prometheus` or `/alertmanager`. `{name}` matches a label name, `{id}` the id of a silence,
    /// `{any}` anything.
    pub path: &'static str,
    /// Whether it accepts a form by POST. A confined request is then forwarded as one.
    pub form: bool,
    /// The parameters that are passed on; others are dropped.
    pub parameters: &'static [Parameter],
    /// `None` = refused for confined clients.
    pub filter: Option<ResponseFilter>,
}

/// A parameter by its name.
pub type Parameter = (&'static str, ParameterKind);

/// Metadata by target.
pub const TARGETS_METADATA: &str = "/api/v1/targets/metadata";

impl Path {
    /// A path whose query is confined. It accepts a form, since the query may be long.
    #[must_use]
    pub const fn query(path: &'static str, parameters: &'static [Parameter]) -> Self {
        Self { path, form: true, parameters, filter: Some(ResponseFilter::Confined) }
    }

    /// A GET-only path whose response is filtered.
    #[must_use]
    pub const fn filtered(
        path: &'static str,
        parameters: &'static [Parameter],
        filter: ResponseFilter,
    ) -> Self {
        Self { path, form: false, parameters, filter: Some(filter) }
    }

    /// A path for unconfined clients only.
    #[must_use]
    pub const fn unscoped(path: &'static str) -> Self {
        Self { path, form: false, parameters: &[], filter: None }
    }
}

/// The entry of `paths` that matches `path`.
///
/// The path is compared before any decoding, so that `..`, `%2e`, `//` and the like never match.
#[must_use]
pub fn find(paths: &'static [Path], path: &str) -> Option<&'static Path> {
    paths.iter().find(|entry| matches_pattern(entry.path, path))
}

/// Whether `path` matches `pattern`.
#[must_use]
pub fn matches_pattern(pattern: &str, path: &str) -> bool {
    let Some((before, rest)) = pattern.split_once('{') else { return pattern == path };
    let Some((placeholder, after)) = rest.split_once('}') else { return false };
    let part = path.strip_prefix(before).and_then(|path| path.strip_suffix(after));
    part.is_some_and(|part| match placeholder {
        "name" => is_label_name(part),
        "id" => is_id(part),
        "any" => true,
        _ => false,
    })
}

/// Whether this has the form of an Alertmanager id.
fn is_id(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_placeholder_matches_only_names_or_ids() {
        let values = "/api/v1/label/{name}/values";
        assert!(matches_pattern(values, "/api/v1/label/job/values"));
        assert!(matches_pattern("/api/v2/silence/{id}", "/api/v2/silence/0a-1b"));
        for bad in [
            "/api/v1/label//values",
            "/api/v1/label/values",
            "/api/v1/label/a/b/values",
            "/api/v1/label/../values",
            "/api/v1/label/%2e/values",
            "/api/v1/label/{name}/values",
            "/api/v1/label/job/values/",
        ] {
            assert!(!matches_pattern(values, bad), "{bad}");
        }
        assert!(!matches_pattern("/api/v2/silence/{id}", "/api/v2/silence/../status"));
        assert!(matches_pattern("/{any}", "/") && matches_pattern("/{any}", "/a/../b"));
        assert!(!matches_pattern("/a/{other}", "/a/b"));
    }
}
