//! Passwords in imported files become the values of the secrets that the files declare. Like any existing object, an
//! existing value is replaced only if the client confirms the plan. Neither the old nor the new value is shown.
//!
//! Reporting that both are equal would confirm a guess. So that is reported only to admins and to whoever set the
//! value; for everybody else an imported value always counts as a change.

use super::ImportPlan;
use crate::secrets;
use watchkeep_access::Identity;
use watchkeep_admission::Code;
use watchkeep_base::diff;
use watchkeep_import::{Finding, SecretValue};
use watchkeep_model::{Kind, resource::Key, secret::Giver, spec::RoleName};
use watchkeep_store::command::Space;
use watchkeep_web::{deps::Deps, error::Problem};

/// A new value for a secret that is already declared.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct NewValue {
    /// Index of the file that it comes from.
    pub(super) file: usize,
    /// Its line in that file.
    pub(super) line: Option<u32>,
    /// The secret already has a value.
    pub(super) replaces: bool,
    /// A keyed hash of the old revision and the new value, for the plan's id. It reveals neither value.
    pub(super) fingerprint: String,
}

/// What happens to a value in a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ValueOutcome {
    /// The secret has no value yet.
    First,
    Replaces,
    /// The secret already has this value.
    Same,
    /// The client may not set this secret.
    Refused,
}

impl ValueOutcome {
    fn of(deps: &Deps, identity: &Identity, given: &SecretValue) -> Result<Self, Problem> {
        let name = given.secret.as_str();
        let Ok(current) = (deps.secret_value)(name) else { return Ok(Self::First) };
        if secrets::may_set(deps, identity, name).is_err() {
            return Ok(Self::Refused);
        }
        let is_same =
            may_compare(deps, identity, name)? && current.expose() == given.value.expose();
        Ok(if is_same { Self::Same } else { Self::Replaces })
    }

    fn note(self, name: &str) -> String {
        match self {
            Self::First => format!("a password or token becomes the value of secret/{name}"),
            Self::Replaces => format!(
                "secret/{name} already has a value: importing replaces it with the one from this file"
            ),
            Self::Same => format!("secret/{name} already has the value from this file"),
            Self::Refused => format!(
                "secret/{name} already has a value and keeps it: you are not allowed to change it"
            ),
        }
    }
}

/// Whether the client set the secret's value or is an admin, and so may learn whether a value equals it.
fn may_compare(deps: &Deps, identity: &Identity, name: &str) -> Result<bool, Problem> {
    let row = deps.store.row(Space::Secret, name.as_bytes())?;
    let has_set = row.is_some_and(|(_, row)| Giver::of(&row).actor == identity.actor);
    Ok(has_set || identity.access.is_everywhere(RoleName::Admin))
}

impl ImportPlan {
    /// Adds a note for each password in a file, and keeps those that are to be set.
    pub(super) fn plan_values(&mut self, deps: &Deps, identity: &Identity) -> Result<(), Problem> {
        for (at, file) in self.files.iter_mut().enumerate() {
            for given in std::mem::take(&mut file.values) {
                let outcome = ValueOutcome::of(deps, identity, &given)?;
                let line = given.line;
                let message = outcome.note(given.secret.as_str());
                file.notes.push(Finding { line, code: Code::Choice, message, is_reading: false });
                if matches!(outcome, ValueOutcome::Same | ValueOutcome::Refused) {
                    continue;
                }
                // A secret that this import declares is not listed: its creation is already in the plan.
                if secrets::may_set(deps, identity, given.secret.as_str()).is_ok() {
                    let key = Key { kind: Kind::Secret, name: given.secret.clone() };
                    let replaces = outcome == ValueOutcome::Replaces;
                    let fingerprint = fingerprint(deps, &given)?;
                    self.values.insert(key, NewValue { file: at, line, replaces, fingerprint });
                }
                file.values.push(given);
            }
        }
        Ok(())
    }

    /// The new values for existing secrets, except those from files that are left out.
    pub(super) fn new_values(&self) -> impl Iterator<Item = (&Key, &NewValue)> {
        let is_included = move |(key, value): &(&Key, &NewValue)| {
            !self.is_left_out(value.file) && !self.invalid.contains(*key)
        };
        self.values.iter().filter(is_included)
    }

    /// Sets the values of the secrets that exist now. A failure is only a warning, since the objects are written.
    pub(super) async fn set_values(&mut self, deps: &Deps, identity: &Identity) {
        for at in 0..self.files.len() {
            if self.is_left_out(at) {
                continue;
            }
            for given in std::mem::take(&mut self.files[at].values) {
                let name = given.secret.as_str();
                if deps.unconfined_state().get(Kind::Secret, name).is_none() {
                    continue;
                }
                if let Err(problem) = secrets::set(deps, identity, name, &given.value).await {
                    self.warnings.push(format!(
                        "secret/{name} got no value ({}): import again, or `watchkeep secret set {name}`",
                        problem.detail
                    ));
                }
            }
        }
    }
}

fn fingerprint(deps: &Deps, given: &SecretValue) -> Result<String, Problem> {
    let name = given.secret.as_str();
    let before = deps.store.row(Space::Secret, name.as_bytes())?;
    let before = before.map(|(revision, _)| revision.to_string()).unwrap_or_default();
    let purpose = format!("imported/{name}/{before}/{}", given.value.expose());
    Ok(data_encoding::HEXLOWER.encode(deps.data_key.derive(&purpose).expose()))
}

impl NewValue {
    /// A diff that shows neither value.
    pub(super) fn diff(&self, key: &Key) -> String {
        let before = if self.replaces { "value: (as it was set)\n" } else { "" };
        let names = (format!("a/{key}"), format!("b/{key}"));
        diff::unified((before, "value: (from the file)\n"), Some((&names.0, &names.1)), None)
    }
}
