//! Parsed silence objects, and which alerts they match. Pure.

use crate::{
    Kind, UnixMs,
    cluster::DeclaredState,
    matcher::{Matcher, Op, Test},
    resource::Resource,
    spec::{Silence, SilenceMatcher},
};

/// A declared silence that can be posted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeclaredSilence {
    /// Name of the object.
    pub name: String,
    /// Who changed it last.
    pub by: String,
    pub starts: UnixMs,
    pub ends: UnixMs,
    /// All must match.
    pub matchers: Vec<SilenceMatcher>,
    pub comment: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// Hides alerts.
    Active,
    /// Has not started yet.
    Pending,
    Expired,
}

impl Phase {
    /// As Alertmanager writes it.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Pending => "pending",
            Self::Expired => "expired",
        }
    }
}

impl DeclaredSilence {
    /// All silences, sorted by name. Unreadable objects are skipped; admission does not accept any.
    #[must_use]
    pub fn all(state: &DeclaredState) -> Vec<Self> {
        state.of(Kind::Silence).filter_map(Self::of).collect()
    }

    #[must_use]
    pub fn of(object: &Resource) -> Option<Self> {
        let spec: &Silence = object.spec()?;
        Some(Self {
            name: object.name.to_string(),
            by: object.by.clone(),
            starts: UnixMs::parse(&spec.starts_at).ok()?,
            ends: UnixMs::parse(&spec.ends_at).ok()?,
            matchers: spec.matchers.clone(),
            comment: spec.comment.clone(),
        })
    }

    #[must_use]
    pub fn phase(&self, now: UnixMs) -> Phase {
        if now >= self.ends {
            Phase::Expired
        } else if now < self.starts {
            Phase::Pending
        } else {
            Phase::Active
        }
    }
}

pub type CompiledMatchers = Vec<Test>;

/// Compiles matchers. `None` if a pattern is invalid.
#[must_use]
pub fn prepare(matchers: &[SilenceMatcher]) -> Option<CompiledMatchers> {
    matchers.iter().map(|it| Matcher::from(it).test().ok()).collect()
}

impl From<&SilenceMatcher> for Matcher {
    fn from(it: &SilenceMatcher) -> Self {
        Self::new(&it.name, Op::of(it.is_equal, it.is_regex), &it.value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{label::Labels, matcher::all_hold};

    #[test]
    fn matchers_hold_as_in_alertmanager() {
        let matcher = |name: &str, value: &str, is_regex, is_equal| SilenceMatcher {
            name: name.into(),
            value: value.into(),
            is_regex,
            is_equal,
        };
        let labels: Labels = [("project", "shop"), ("instance", "db-01:9100")]
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .into();
        for (matchers, holds) in [
            (vec![matcher("project", "shop", false, true)], true),
            (vec![matcher("project", "sho", true, true)], false),
            (vec![matcher("instance", "db-.*", true, true)], true),
            (vec![matcher("instance", "db-.*", true, false)], false),
            (vec![matcher("missing", "", false, true)], true),
            (vec![matcher("missing", "x", false, false)], true),
            (
                vec![
                    matcher("project", "shop", false, true),
                    matcher("instance", "web", false, true),
                ],
                false,
            ),
        ] {
            assert_eq!(all_hold(&prepare(&matchers).unwrap(), &labels), holds, "{matchers:?}");
        }
        assert!(prepare(&[matcher("a", "(", true, true)]).is_none());
    }
}
