//! Faults of secrets that are in use and have no value, as after an export is applied to a new cluster.

use super::FaultLine;
use std::collections::BTreeMap;
use watchkeep_model::{Kind, cluster::DeclaredState, reference::references};
use watchkeep_notify::secret::lacks_value;
use watchkeep_web::deps::Deps;

/// By the name of each secret in use, the kind of one object that uses it.
struct SecretUsers(BTreeMap<String, Kind>);

impl SecretUsers {
    fn of(state: &DeclaredState) -> Self {
        let objects = Kind::ALL.iter().flat_map(|kind| state.of(*kind));
        let users = objects.flat_map(|object| {
            let all = references(object.kind, &object.spec).into_iter();
            all.filter(|it| it.kind == Kind::Secret).map(move |it| (it.name, object.kind))
        });
        Self(users.collect())
    }
}

/// Leaves out the secrets that a program has already reported.
pub(super) fn add_faults(deps: &Deps, state: &DeclaredState, faults: &mut Vec<FaultLine>) {
    for secret in state.of(Kind::Secret).filter(|it| lacks_value(&deps.store, it)) {
        let name = secret.name.as_str();
        let object = secret.key().to_string();
        let users = state.cached(Kind::ALL, |_| SecretUsers::of(state));
        let Some(kind) = users.0.get(name) else { continue };
        if faults.iter().all(|fault| fault.object != object) {
            faults.push(FaultLine {
                node: None,
                code: "WK-3110".into(),
                object,
                message: format!(
                    "it has no value, so the {kind} that needs it cannot work: `watchkeep secret set {name}`"
                ),
                since: secret.created.to_string(),
            });
        }
    }
}
