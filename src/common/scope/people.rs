//! The rights of people who are not signed in: for their subscriptions, and to know who works on a project.

use super::Access;
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_model::{
    Kind, Name,
    cluster::DeclaredState,
    person::account_of,
    spec::{Contact, User},
};

/// The rights of each contact with an enabled account.
pub struct ContactRights(pub BTreeMap<Name, Access>);

/// Cached, since each scope is matched against all projects.
#[must_use]
pub fn rights(state: &DeclaredState) -> Arc<ContactRights> {
    let kinds = [Kind::Contact, Kind::User, Kind::Role, Kind::Project, Kind::Settings];
    state.cached(&kinds, |_| {
        let names = state.of(Kind::Contact).map(|it| &it.name);
        ContactRights(
            names.filter_map(|it| Some((it.clone(), access(state, it.as_str())?))).collect(),
        )
    })
}

fn access(state: &DeclaredState, contact: &str) -> Option<Access> {
    let account = account_of(state, contact)?;
    let sign_in = &state.settings().sign_in;
    let grants = match account.split_once('/') {
        Some(("oidc", _)) => &sign_in.oidc.as_ref()?.grants,
        Some(("ldap", _)) => &sign_in.ldap.as_ref()?.grants,
        _ => {
            let user = state.spec::<User>(account).filter(|user| !user.disabled)?;
            return Some(Access::of_user(state, user));
        }
    };
    let groups = &state.spec::<Contact>(contact)?.external.as_ref()?.groups;
    let held = grants.iter().filter(|grant| groups.contains(&grant.group));
    Some(Access::of_grants(state, held.map(|grant| (&grant.role, grant.scope.as_slice()))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Projects, testing::state};

    #[test]
    fn an_external_account_has_the_present_rights_of_its_recorded_groups() {
        let settings = r#"{"sign_in": {"oidc": {"issuer": "https://id.example", "client_id": "w", "grants": [
            {"group": "shop", "role": "viewer", "scope": ["project=\"shop\""]},
            {"group": "ops", "role": "admin"}]}}}"#;
        let rights = rights(&state(&[
            ("settings/default", settings),
            ("project/shop", "{}"),
            (
                "contact/ann",
                r#"{"user": "oidc/ann", "external": {"groups": ["shop", "unmapped"]}}"#,
            ),
            ("contact/bo", r#"{"user": "ldap/bo", "external": {"groups": ["ops"]}}"#),
        ]));
        let visible: Vec<_> = rights.0.values().map(Access::visible).collect();
        assert_eq!(visible, [Projects::only(["shop"])]);
    }
}
