//! Passwords that came with files become values of the secrets that the files declare. A value that is there
//! changes like everything that exists: only for the one who has agreed to it. No value is shown, neither
//! the old one nor the new one.
//!
//! Whether both are the same would answer a guess. So only those are told who know the value that is there; for
//! everybody else another one is always a change.

use super::ImportPlan;
use crate::secrets;
use watchkeep_access::Identity;
use watchkeep_admission::Code;
use watchkeep_base::diff;
use watchkeep_import::{Finding, SecretValue};
use watchkeep_model::{Kind, resource::Key, secret::Giver, spec::RoleName};
use watchkeep_store::command::Space;
use watchkeep_web::{deps::Deps, error::Problem};

/// What a secret that is declared already gets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct NewValue {
    /// The file that it comes with, by number.
    pub(super) file: usize,
    /// Where it stands there.
    pub(super) line: Option<u32>,
    /// It has one until then.
    pub(super) replaces: bool,
    /// Another one for each two values, from which nobody comes to them.
    pub(super) mark: String,
}

/// What becomes of a value in a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ValueOutcome {
    /// There is none yet.
    First,
    Replaces,
    /// It is set already.
    Same,
    /// The secret is somebody else's.
    Refused,
}

impl ValueOutcome {
    fn of(deps: &Deps, identity: &Identity, given: &SecretValue) -> Result<Self, Problem> {
        let name = given.secret.as_str();
        let Ok(now) = (deps.secret_value)(name) else { return Ok(Self::First) };
        if secrets::may_set(deps, identity, name).is_err() {
            return Ok(Self::Refused);
        }
        let is_same = knows(deps, identity, name)? && now.expose() == given.value.expose();
        Ok(if is_same { Self::Same } else { Self::Replaces })
    }

    fn told(self, name: &str) -> String {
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

/// Whether it is no news to somebody what the value of a secret is.
fn knows(deps: &Deps, identity: &Identity, name: &str) -> Result<bool, Problem> {
    let row = deps.store.row(Space::Secret, name.as_bytes())?;
    let has_set = row.is_some_and(|(_, row)| Giver::of(&row).actor == identity.actor);
    Ok(has_set || identity.access.is_everywhere(RoleName::Admin))
}

impl ImportPlan {
    /// Says in each file what becomes of its passwords, and keeps those that are to be set.
    pub(super) fn settle_values(
        &mut self,
        deps: &Deps,
        identity: &Identity,
    ) -> Result<(), Problem> {
        for (at, file) in self.files.iter_mut().enumerate() {
            for given in std::mem::take(&mut file.values) {
                let fate = ValueOutcome::of(deps, identity, &given)?;
                let (line, message) = (given.line, fate.told(given.secret.as_str()));
                file.notes.push(Finding { line, code: Code::Choice, message, is_reading: false });
                if matches!(fate, ValueOutcome::Same | ValueOutcome::Refused) {
                    continue;
                }
                // One that is declared only now comes with its value.
                if secrets::may_set(deps, identity, given.secret.as_str()).is_ok() {
                    let key = Key { kind: Kind::Secret, name: given.secret.clone() };
                    let (replaces, mark) = (fate == ValueOutcome::Replaces, mark(deps, &given)?);
                    self.values.insert(key, NewValue { file: at, line, replaces, mark });
                }
                file.values.push(given);
            }
        }
        Ok(())
    }

    /// What secrets get that are there already, but for those of files that are left out.
    pub(super) fn new_values(&self) -> impl Iterator<Item = (&Key, &NewValue)> {
        let is_taken = move |(key, value): &(&Key, &NewValue)| {
            !self.is_left_out(value.file) && !self.bad.contains(*key)
        };
        self.values.iter().filter(is_taken)
    }

    /// Sets the values of secrets that are there now. What cannot be set is a warning: the objects are
    /// written.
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

fn mark(deps: &Deps, given: &SecretValue) -> Result<String, Problem> {
    let name = given.secret.as_str();
    let before = deps.store.row(Space::Secret, name.as_bytes())?;
    let before = before.map(|(revision, _)| revision.to_string()).unwrap_or_default();
    let purpose = format!("imported/{name}/{before}/{}", given.value.expose());
    Ok(data_encoding::HEXLOWER.encode(deps.data_key.derive(&purpose).expose()))
}

impl NewValue {
    /// The change as people read it, without either value.
    pub(super) fn diff(&self, key: &Key) -> String {
        let before = if self.replaces { "value: (as it was set)\n" } else { "" };
        let names = (format!("a/{key}"), format!("b/{key}"));
        diff::unified((before, "value: (from the file)\n"), Some((&names.0, &names.1)), None)
    }
}
