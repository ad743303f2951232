//! Determines which projects own an object, and what it may therefore refer to.
//!
//! Channels, secrets, rotations, receivers and time intervals belong to a project if their `project` field says so,
//! and then only that project may use them. A project's channel cannot use a shared secret either, since the project
//! names the server that gets it. Admission enforces this. Rendering and sending check it again, since two writes that
//! are valid on their own can conflict.

use super::responses::named_projects;
use serde_json::Value;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    reference::{Reference, references},
    spec,
};

/// The owner of an object.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Owner {
    /// These projects together, at least one.
    Projects(Vec<String>),
    /// No project.
    Shared,
}

impl Owner {
    /// The owner of an object with this kind and spec.
    #[must_use]
    pub fn of(kind: Kind, name: &str, spec: &Value, state: &DeclaredState) -> Self {
        let one = |value: &Value| value.as_str().filter(|name| !name.is_empty()).map(str::to_owned);
        let list = |value: &Value| -> Vec<String> {
            value.as_array().into_iter().flatten().filter_map(one).collect()
        };
        let projects = match kind {
            Kind::Project => vec![name.to_owned()],
            Kind::Target
            | Kind::Exporter
            | Kind::RuleGroup
            | Kind::Dashboard
            | Kind::Route
            | Kind::Secret
            | Kind::Channel
            | Kind::Rotation
            | Kind::Receiver
            | Kind::StatusPage
            | Kind::Threshold
            | Kind::Maintenance
            | Kind::Dependency
            | Kind::Pause
            | Kind::Job
            | Kind::TimeInterval => one(&spec["project"]).into_iter().collect(),
            Kind::RuleTest => {
                let group = |name: &String| one(&state.get(Kind::RuleGroup, name)?.spec["project"]);
                // If one of its groups is gone, the owner is unknown and the test counts as shared.
                let owners: Option<_> = list(&spec["rule_groups"]).iter().map(group).collect();
                owners.unwrap_or_default()
            }
            Kind::Policy if list(&spec["departments"]).is_empty() => list(&spec["projects"]),
            Kind::Silence => {
                let silence = with_defaults(spec);
                silence.and_then(|silence| named_projects(&silence).next()).unwrap_or_default()
            }
            _ => Vec::new(),
        };
        if projects.is_empty() { Self::Shared } else { Self::Projects(projects) }
    }

    /// The owner of a declared object; `None` if it does not exist.
    #[must_use]
    pub fn of_declared(state: &DeclaredState, kind: Kind, name: &str) -> Option<Self> {
        Some(Self::of(kind, name, &state.get(kind, name)?.spec, state))
    }

    /// Whether all of these projects are among `others`. `Shared` includes every owner.
    fn is_among(&self, others: &Self) -> bool {
        match (self, others) {
            (_, Self::Shared) => true,
            (Self::Shared, Self::Projects(_)) => false,
            (Self::Projects(own), Self::Projects(others)) => {
                own.iter().all(|project| others.contains(project))
            }
        }
    }

    /// Whether ownership allows an object of this owner to refer to `kind`/`name`. Always true for an object that does
    /// not exist, and for kinds without optional ownership.
    #[must_use]
    pub fn may_use(&self, state: &DeclaredState, kind: Kind, name: &str) -> bool {
        if !has_optional_owner(kind) {
            return true;
        }
        let Some(owner) = Self::of_declared(state, kind, name) else { return true };
        // A project's channel can name any server, so it gets only the project's own secrets.
        let leaks_shared_secret =
            kind == Kind::Secret && owner == Self::Shared && *self != Self::Shared;
        self.is_among(&owner) && !leaks_shared_secret
    }
}

/// Whether an object of this kind belongs to a project only if its `project` field is set.
#[must_use]
pub const fn has_optional_owner(kind: Kind) -> bool {
    matches!(
        kind,
        Kind::Secret | Kind::Channel | Kind::Rotation | Kind::Receiver | Kind::TimeInterval
    )
}

/// Whether all clients may read the shared objects of a kind. Of other kinds, a confined client sees only the shared
/// objects that its own refer to.
#[must_use]
pub const fn is_for_everybody(kind: Kind) -> bool {
    matches!(kind, Kind::Dashboard)
}

/// The references of an object that ownership forbids.
#[must_use]
pub fn misused(kind: Kind, name: &str, spec: &Value, state: &DeclaredState) -> Vec<Reference> {
    let mut found = references(kind, spec);
    found.retain(|reference| has_optional_owner(reference.kind));
    if !found.is_empty() {
        let owner = Owner::of(kind, name, spec, state);
        found.retain(|reference| !owner.may_use(state, reference.kind, &reference.name));
    }
    found
}

/// A silence with its defaults filled in, as Alertmanager writes it.
pub(super) fn with_defaults(silence: &Value) -> Option<Value> {
    let typed: spec::Silence = serde_json::from_value(silence.clone()).ok()?;
    serde_json::to_value(typed).ok()
}

#[cfg(test)]
mod tests {
    use super::{super::testing::state, *};

    fn site() -> DeclaredState {
        state(&[
            ("project/shop", "{}"),
            ("project/bank", "{}"),
            ("secret/site", "{}"),
            ("secret/shop", r#"{"project": "shop"}"#),
            ("receiver/site", r#"{"channels": []}"#),
            ("receiver/shop", r#"{"project": "shop", "channels": []}"#),
            ("time-interval/bank", r#"{"project": "bank", "time_intervals": []}"#),
        ])
    }

    fn misused_by(kind: Kind, spec: &str) -> Vec<String> {
        let spec = serde_json::from_str(spec).unwrap();
        misused(kind, "x", &spec, &site()).into_iter().map(|it| it.path).collect()
    }

    #[test]
    fn only_the_owning_project_may_use_an_object() {
        for (kind, spec, wanted) in [
            (Kind::Route, r#"{"project": "shop", "receiver": "shop"}"#, &[][..]),
            (Kind::Route, r#"{"project": "shop", "receiver": "site"}"#, &[]),
            (Kind::Route, r#"{"project": "bank", "receiver": "shop"}"#, &["receiver"]),
            (Kind::Route, r#"{"receiver": "shop"}"#, &["receiver"]),
            (Kind::Route, r#"{"receiver": "nobody"}"#, &[]),
            (Kind::Team, r#"{"members": [], "receiver": "shop"}"#, &["receiver"]),
            (
                Kind::Settings,
                r#"{"alertmanager": {"default_receiver": "shop"}}"#,
                &["alertmanager/default_receiver"],
            ),
            (
                Kind::Policy,
                r#"{"projects": ["shop"], "receiver": "shop",
                "lines": [{"receiver": "site", "mute_time_intervals": ["bank"]}]}"#,
                &["lines/0/mute_time_intervals/0"],
            ),
            (Kind::Policy, r#"{"projects": ["shop", "bank"], "receiver": "shop"}"#, &["receiver"]),
            (
                Kind::Policy,
                r#"{"projects": ["shop"], "departments": ["d"], "receiver": "shop"}"#,
                &["receiver"],
            ),
            (Kind::Channel, r#"{"project": "shop", "password_secret": "shop"}"#, &[]),
            (Kind::Channel, r#"{"password_secret": "site"}"#, &[]),
            (
                Kind::Channel,
                r#"{"project": "shop", "password_secret": "site"}"#,
                &["password_secret"],
            ),
            (
                Kind::Channel,
                r#"{"project": "bank", "password_secret": "shop"}"#,
                &["password_secret"],
            ),
            (Kind::Channel, r#"{"password_secret": "shop"}"#, &["password_secret"]),
        ] {
            assert_eq!(misused_by(kind, spec), wanted, "{kind} {spec}");
        }
    }

    #[test]
    fn a_silence_belongs_to_the_projects_that_its_matcher_names() {
        let owner = |matcher: &str| {
            let spec = format!(
                r#"{{"matchers": [{matcher}], "startsAt": "2026-01-01T00:00:00Z",
                    "endsAt": "2036-01-01T00:00:00Z", "comment": "x"}}"#
            );
            Owner::of(Kind::Silence, "s", &serde_json::from_str(&spec).unwrap(), &site())
        };
        let of = |names: &[&str]| Owner::Projects(names.iter().map(ToString::to_string).collect());
        assert_eq!(owner(r#"{"name": "project", "value": "shop"}"#), of(&["shop"]));
        assert_eq!(
            owner(r#"{"name": "project", "value": "shop|bank", "isRegex": true}"#),
            of(&["shop", "bank"])
        );
        for wide in [
            r#"{"name": "alertname", "value": "x"}"#,
            r#"{"name": "project", "value": "shop", "isEqual": false}"#,
            r#"{"name": "project", "value": "sh.*", "isRegex": true}"#,
        ] {
            assert_eq!(owner(wide), Owner::Shared, "{wide}");
        }
    }
}
