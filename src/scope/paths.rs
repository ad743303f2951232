//! How the paths of a program's API are described that people may ask through us. Each component lists
//! its own, in `render`: with every parameter that is passed on, and how the answer is brought into
//! scope.

use watchkeep_model::label::is_label_name;

/// What a parameter is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ParameterKind {
    /// An expression, once, which must be there.
    Expression,
    /// Series selectors: one that selects the scope is added where there is none.
    Selectors,
    /// Series selectors, of which there must be one.
    SelectorsNeeded,
    /// Says nothing of series; may stand once.
    Once,
    /// Says nothing of series; may stand often.
    Often,
}

/// How what is answered is brought into scope.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ResponseFilter {
    /// It is already: the question was confined.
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

/// One path.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Path {
    /// As it stands after `/prometheus` or `/alertmanager`. `{name}` stands for any label, `{id}` for
    /// any id of a silence, `{any}` for whatever there is.
    pub path: &'static str,
    /// Whether a form is taken by POST; then it is passed on as one.
    pub form: bool,
    /// The parameters that are passed on; others are dropped.
    pub parameters: &'static [Parameter],
    /// `None` = not for people with a scope.
    pub answer: Option<ResponseFilter>,
}

/// A parameter by its name.
pub type Parameter = (&'static str, ParameterKind);

/// Metadata by target.
pub const TARGETS_METADATA: &str = "/api/v1/targets/metadata";

impl Path {
    /// One whose question can be confined, and may be long.
    #[must_use]
    pub const fn asked(path: &'static str, parameters: &'static [Parameter]) -> Self {
        Self { path, form: true, parameters, answer: Some(ResponseFilter::Confined) }
    }

    /// One that is asked by GET alone.
    #[must_use]
    pub const fn cut(
        path: &'static str,
        parameters: &'static [Parameter],
        answer: ResponseFilter,
    ) -> Self {
        Self { path, form: false, parameters, answer: Some(answer) }
    }

    /// One that shows what belongs to no project.
    #[must_use]
    pub const fn unscoped(path: &'static str) -> Self {
        Self { path, form: false, parameters: &[], answer: None }
    }
}

/// The entry of `paths` that `path`, as it is written, is one of.
///
/// It must equal an entry before any decoding, so that `..`, `%2e`, `//` and the like never do.
#[must_use]
pub fn find(paths: &'static [Path], path: &str) -> Option<&'static Path> {
    paths.iter().find(|entry| is_one_of(entry.path, path))
}

/// Whether `path` is `pattern`, or one of those that it stands for.
#[must_use]
pub fn is_one_of(pattern: &str, path: &str) -> bool {
    let Some((before, rest)) = pattern.split_once('{') else { return pattern == path };
    let Some((what, after)) = rest.split_once('}') else { return false };
    let part = path.strip_prefix(before).and_then(|path| path.strip_suffix(after));
    part.is_some_and(|part| match what {
        "name" => is_label_name(part),
        "id" => is_id(part),
        "any" => true,
        _ => false,
    })
}

/// An id as Alertmanager makes them.
fn is_id(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_stands_for_names_and_ids_and_nothing_else() {
        let values = "/api/v1/label/{name}/values";
        assert!(is_one_of(values, "/api/v1/label/job/values"));
        assert!(is_one_of("/api/v2/silence/{id}", "/api/v2/silence/0a-1b"));
        for bad in [
            "/api/v1/label//values",
            "/api/v1/label/values",
            "/api/v1/label/a/b/values",
            "/api/v1/label/../values",
            "/api/v1/label/%2e/values",
            "/api/v1/label/{name}/values",
            "/api/v1/label/job/values/",
        ] {
            assert!(!is_one_of(values, bad), "{bad}");
        }
        assert!(!is_one_of("/api/v2/silence/{id}", "/api/v2/silence/../status"));
        assert!(is_one_of("/{any}", "/") && is_one_of("/{any}", "/a/../b"));
        assert!(!is_one_of("/a/{other}", "/a/b"));
    }
}
