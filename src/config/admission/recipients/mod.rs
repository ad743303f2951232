//! "Who gets this?": the recipients of a monitor, a rule or a project, stored as ordinary objects. Pure.
//!
//! ```text
//! choice for target/web ─► policy/who.target.web ─► receiver/who.target.web
//!                                          └─ step ─► receiver/then.target.web
//! ```
//!
//! A policy counts as a choice only while it is what this module would write. So one that was changed by hand is left
//! alone, and a label on another project's policy gains nothing.

mod follow;
mod impact;
mod names;
mod routes;
mod stored;
mod subject;
#[cfg(test)]
mod tests;
mod usage;

pub use follow::detached;
pub(crate) use follow::follow;
pub(crate) use names::misnamed;
pub use routes::Routes;
pub use stored::{Stored, read, title};
pub(crate) use subject::LABEL;
pub use subject::{Scope, Subject};
pub use usage::{InUse, in_use, is_reachable, lacks_addresses};

use crate::{Code, FieldError, Request};
use serde::{Deserialize, Serialize};
use watchkeep_model::{Kind, cluster::DeclaredState};
use watchkeep_scope::Projects;

/// The kinds that can be chosen.
pub const KINDS: [Kind; 4] = [Kind::Contact, Kind::Rotation, Kind::Team, Kind::Channel];

/// Each recipient is written as `KIND/NAME`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Choice {
    /// Notified at once. Empty = no choice.
    pub first: Vec<String>,
    /// The time that they have to acknowledge an alert.
    pub minutes: u32,
    /// Notified after that.
    pub next: Vec<String>,
}

impl Default for Choice {
    fn default() -> Self {
        Self { first: Vec::new(), minutes: 10, next: Vec::new() }
    }
}

/// Adds the puts and deletes for the request's `choices`. They are then authorised like any others.
///
/// # Errors
/// An invalid choice, or a subject that does not exist in the `visible` projects after the request.
pub fn add_choices(
    state: &DeclaredState,
    visible: &Projects,
    request: &mut Request,
) -> Result<(), FieldError> {
    let after = supposed(state, request);
    let mut replacements = Vec::new();
    for (subject, choice) in request.choices.clone() {
        let error = |code, message: &str| {
            FieldError::new(format!("{}/recipients", subject.key), code, message)
        };
        let scope =
            subject.scope(&after).filter(|it| visible.holds(it.project().unwrap_or_default()));
        let scope = scope.ok_or_else(|| {
            error(
                Code::MissingReference,
                "there is no such monitor, project, or alert of a project in your scope",
            )
        })?;
        if read(state, &subject) == Stored::Custom {
            let message = format!(
                "`{}` was written by hand: edit or delete that policy and receiver",
                subject.name()
            );
            return Err(error(Code::BadValue, &message));
        }
        let documents = stored::documents(&after, (&subject, &subject), &scope, &choice);
        let mut documents = documents.map_err(|message| error(Code::BadValue, message))?;
        if subject.is_default() {
            documents.push(stored::settings(state, &subject, &choice));
        }
        replacements.push((subject, documents));
    }
    stored::replace(state, replacements, request);
    Ok(())
}

/// The state after the request, if all of it is valid.
pub(crate) fn supposed(state: &DeclaredState, request: &Request) -> DeclaredState {
    let mut after = state.without(request.deletes.iter().map(|it| &it.key));
    request.puts.iter().for_each(|put| after.suppose(&put.declared));
    after
}
