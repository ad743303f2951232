//! A client's rights: its roles, each held in a set of projects.
//!
//! A scope is a list of matchers over the dimensions, and is resolved against the declared projects. A series has the
//! dimension labels of its project, so matching the labels and matching the project give the same result. A project that
//! is declared later is in scope from then on.

use super::Projects;
use std::sync::Arc;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    label::Labels,
    matcher::{Matcher, MatcherError},
    spec::{self, Role, RoleName, RoleRef},
};

/// The labels that a scope's matchers may use.
pub const DIMENSIONS: [&str; 6] =
    ["project", "department", "owner", "system", "module", "environment"];

/// Why a scope is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ScopeError {
    /// Not a matcher.
    #[error(transparent)]
    Matcher(#[from] MatcherError),
    /// The matcher is on a label that projects do not have.
    #[error("`{name}` is not a dimension of projects; those are {}", DIMENSIONS.join(", "))]
    NoDimension { name: String },
}

/// A client's roles, each with the projects in which it is held. Cheap to clone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Access(Arc<[ScopedRole]>);

/// A role in a part of the organisation.
#[derive(Debug, Clone, PartialEq, Eq)]
struct ScopedRole {
    role: RoleName,
    /// Kinds that may be changed in addition to what the role allows.
    kinds: Vec<Kind>,
    projects: Projects,
}

impl Access {
    /// One role, everywhere.
    #[must_use]
    pub fn everywhere(role: RoleName) -> Self {
        Self(Arc::new([ScopedRole { role, kinds: Vec::new(), projects: Projects::All }]))
    }

    /// Reading in these projects, and nothing else.
    #[must_use]
    pub fn reading(projects: Projects) -> Self {
        Self(Arc::new([ScopedRole { role: RoleName::Viewer, kinds: Vec::new(), projects }]))
    }

    /// The rights of an account.
    #[must_use]
    pub fn of_user(state: &DeclaredState, user: &spec::User) -> Self {
        let first = resolve(state, &user.role, &user.scope);
        // Unlike the first grant, a further one without matchers gives nothing. Admission refuses it, and if admission
        // was bypassed it must not mean all projects.
        let further = user.also.iter().filter(|grant| !grant.scope.is_empty());
        let further = further.map(|grant| resolve(state, &grant.role, &grant.scope));
        Self([first].into_iter().chain(further).flatten().collect())
    }

    /// The rights from several grants. An empty scope means all projects.
    #[must_use]
    pub fn of_grants<'g>(
        state: &DeclaredState,
        grants: impl Iterator<Item = (&'g RoleRef, &'g [String])>,
    ) -> Self {
        Self(grants.filter_map(|(role, scope)| resolve(state, role, scope)).collect())
    }

    /// The rights of a token.
    #[must_use]
    pub fn of_token(state: &DeclaredState, token: &spec::Token) -> Self {
        Self(resolve(state, &token.role, &token.scope).into_iter().collect())
    }

    /// The highest role in any project; `None` without a role.
    #[must_use]
    pub fn highest(&self) -> Option<RoleName> {
        self.0.iter().map(|grant| grant.role).max()
    }

    /// Whether at least `role` is held everywhere.
    #[must_use]
    pub fn is_everywhere(&self, role: RoleName) -> bool {
        self.within(role).is_all()
    }

    /// The highest role that is held everywhere.
    #[must_use]
    pub fn role_everywhere(&self) -> Option<RoleName> {
        let everywhere = self.0.iter().filter(|grant| grant.projects.is_all());
        everywhere.map(|grant| grant.role).max()
    }

    /// The projects in which at least `role` is held.
    #[must_use]
    pub fn within(&self, role: RoleName) -> Projects {
        self.projects_where(|grant| grant.role >= role)
    }

    /// The projects in which at least `role` is held, or a declared role allows changing `kind`.
    #[must_use]
    pub fn changing(&self, kind: Kind, role: RoleName) -> Projects {
        self.projects_where(|grant| grant.role >= role || grant.kinds.contains(&kind))
    }

    /// Whether any grant has at least `role` or allows changing `kind`, even if its scope selects no project yet.
    #[must_use]
    pub fn changes_somewhere(&self, kind: Kind, role: RoleName) -> bool {
        self.0.iter().any(|grant| grant.role >= role || grant.kinds.contains(&kind))
    }

    fn projects_where(&self, wanted: impl Fn(&ScopedRole) -> bool) -> Projects {
        let grants = self.0.iter().filter(|grant| wanted(grant));
        let all = grants.map(|grant| grant.projects.clone()).reduce(|all, more| all.union(&more));
        all.unwrap_or_else(|| Projects::only::<&str>([]))
    }

    /// The projects that the client may see.
    #[must_use]
    pub fn visible(&self) -> Projects {
        self.within(RoleName::Viewer)
    }
}

/// Parses one matcher of a scope.
pub fn parse(text: &str) -> Result<Matcher, ScopeError> {
    let matcher = Matcher::parse(text)?;
    if DIMENSIONS.contains(&matcher.name.as_str()) {
        return Ok(matcher);
    }
    Err(ScopeError::NoDimension { name: matcher.name })
}

/// Resolves a grant. An unknown or forbidden role gives nothing.
fn resolve(state: &DeclaredState, role: &RoleRef, scope: &[String]) -> Option<ScopedRole> {
    let (role, mut kinds) = match role.built_in() {
        Some(role) => (role, Vec::new()),
        None => {
            // Admission refuses a role based on admin. Check again in case it was bypassed.
            let declared = state.spec::<Role>(role.name().as_str());
            let declared = declared.filter(|it| it.base < RoleName::Admin)?;
            (declared.base, declared.write.clone())
        }
    };
    kinds.retain(|kind| Role::may_give(*kind));
    if role == RoleName::Developer && state.settings().developers_edit_targets {
        kinds.push(Kind::Target);
    }
    Some(ScopedRole { role, kinds, projects: projects(state, scope) })
}

/// The declared projects that a scope selects; none if it cannot be parsed.
fn projects(state: &DeclaredState, scope: &[String]) -> Projects {
    if scope.is_empty() {
        return Projects::All;
    }
    let tests: Option<Vec<_>> = scope.iter().map(|text| parse(text).ok()?.test().ok()).collect();
    let Some(tests) = tests else { return Projects::only::<&str>([]) };
    let holds = |labels: &Labels| tests.iter().all(|test| test.holds(labels));
    let all = state.of(Kind::Project).map(|project| project.name.as_str());
    Projects::only(all.filter(|name| holds(&state.project_labels(name))))
}

#[cfg(test)]
mod tests {
    use super::{super::testing::state, *};

    fn user(role: RoleName, scope: &[&str], also: &[(RoleName, &[&str])]) -> spec::User {
        let texts = |scope: &[&str]| scope.iter().map(ToString::to_string).collect();
        let also = also
            .iter()
            .map(|(role, scope)| spec::Grant { role: (*role).into(), scope: texts(scope) });
        let also = also.collect();
        let role = role.into();
        spec::User { title: String::new(), role, scope: texts(scope), also, disabled: false }
    }

    fn site() -> DeclaredState {
        state(&[
            ("project/shop", r#"{"department": "retail", "environment": "production"}"#),
            ("project/till", r#"{"department": "retail"}"#),
            ("project/bank", r#"{"department": "finance"}"#),
        ])
    }

    #[test]
    fn developers_edit_targets_only_where_the_settings_say_so() {
        let targets = |role, settings| {
            let site =
                [("project/shop", "{}"), ("project/bank", "{}"), ("settings/default", settings)];
            let access = Access::of_user(&state(&site), &user(role, &[r#"project="shop""#], &[]));
            access.changing(Kind::Target, RoleName::Operator)
        };
        let on = r#"{"developers_edit_targets": true}"#;
        let none = Projects::only::<&str>([]);
        assert_eq!(targets(RoleName::Developer, on), Projects::only(["shop"]));
        assert_eq!(targets(RoleName::Developer, "{}"), none);
        assert_eq!(targets(RoleName::Viewer, on), none);
    }

    #[test]
    fn a_scope_selects_the_projects_that_match_all_its_matchers() {
        let site = site();
        for (scope, wanted) in [
            (&[r#"project="shop""#][..], &["shop"][..]),
            (&[r#"department="retail""#], &["shop", "till"]),
            (&[r#"department="retail""#, r#"environment="production""#], &["shop"]),
            (&[r#"project=~"sh.*|bank""#], &["bank", "shop"]),
            (&[r#"environment!="production""#], &["bank", "till"]),
            (&[r#"project="nobody""#], &[]),
        ] {
            let access = Access::of_user(&site, &user(RoleName::Developer, scope, &[]));
            assert_eq!(access.visible(), Projects::only(wanted.iter().copied()), "{scope:?}");
            assert!(!access.is_everywhere(RoleName::Viewer));
        }
    }

    #[test]
    fn an_invalid_scope_selects_nothing() {
        for bad in ["", "project", r#"severity="critical""#, r#"project=~"(""#] {
            assert!(parse(bad).is_err(), "{bad}");
            let access = Access::of_user(&site(), &user(RoleName::Admin, &[bad], &[]));
            assert_eq!(access.visible(), Projects::only::<&str>([]), "{bad}");
        }
        let nowhere = user(RoleName::Viewer, &[r#"project="shop""#], &[(RoleName::Admin, &[])]);
        let access = Access::of_user(&site(), &nowhere);
        assert_eq!(access.within(RoleName::Developer), Projects::only::<&str>([]));
    }

    #[test]
    fn roles_differ_from_project_to_project() {
        let also: &[(RoleName, &[&str])] = &[(RoleName::Developer, &[r#"project="till""#])];
        let access = Access::of_user(&site(), &user(RoleName::Viewer, &[], also));
        assert!(access.is_everywhere(RoleName::Viewer));
        assert_eq!(access.within(RoleName::Developer), Projects::only(["till"]));
        assert_eq!(access.highest(), Some(RoleName::Developer));
        assert_eq!(access.within(RoleName::Operator), Projects::only::<&str>([]));
        assert!(Access::everywhere(RoleName::Admin).is_everywhere(RoleName::Admin));
    }

    #[test]
    fn a_declared_role_gives_its_base_and_the_kinds_it_names_and_nothing_more() {
        let declared = state(&[
            ("project/shop", "{}"),
            ("role/night", r#"{"base": "viewer", "write": ["silence", "user"]}"#),
            ("role/forged", r#"{"base": "admin"}"#),
        ]);
        let of = |role: &str, scope: &[&str]| {
            let role: RoleRef = serde_json::from_value(role.into()).unwrap();
            Access::of_user(&declared, &spec::User { role, ..user(RoleName::Viewer, scope, &[]) })
        };
        let night = of("night", &[r#"project="shop""#]);
        assert_eq!(night.highest(), Some(RoleName::Viewer));
        let developer = RoleName::Developer;
        assert_eq!(night.changing(Kind::Silence, developer), Projects::only(["shop"]));
        assert!(night.changes_somewhere(Kind::Silence, developer));
        for kind in [Kind::Route, Kind::User] {
            assert_eq!(night.changing(kind, developer), Projects::only::<&str>([]), "{kind}");
        }
        for nothing in ["gone", "forged"] {
            let access = of(nothing, &[]);
            assert_eq!(access.highest(), None, "{nothing}");
            assert_eq!(access.visible(), Projects::only::<&str>([]), "{nothing}");
        }
    }
}
