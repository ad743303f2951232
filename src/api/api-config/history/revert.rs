//! Undoing what a revision changed.

use super::{entries_of, no_revision};
use axum::response::{IntoResponse as _, Response};
use serde::{Deserialize, Serialize};
use std::collections::HashSet;
use watchkeep_access::Identity;
use watchkeep_admission::{
    Code, Request,
    address_passwords::undo_across_move,
    authorize::{may_change, may_touch},
    recipients::Subject,
    undo,
};
use watchkeep_model::{
    Kind, audit::Verb, cluster::DeclaredState, resource::Key, secret::Giver, spec::RoleName,
};
use watchkeep_notify::secret;
use watchkeep_store::{HistoryEntry, Store, StoreError};
use watchkeep_web::{
    change::{self, Author},
    context::INDEX,
    error::Problem,
    extract::{Path, Query, ScopedDeps, flag},
    history::visible,
    lenient,
};
use watchkeep_web_alerts::apply::{self, Applied};

#[derive(Debug, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct RevertQuery {
    /// `true`: reverts even if an object was changed again since; those later changes are lost.
    force: Option<String>,
    /// `true`: reports what would happen, and writes nothing.
    dry_run: Option<String>,
    /// Only what the revision changed in the object of this kind; needs `name`.
    kind: Option<String>,
    /// Name of that object.
    name: Option<String>,
}

/// The result of a revert, or of its dry run.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct Reverted {
    /// The revision of the revert; none in a dry run, and if there was nothing to change.
    pub revision: Option<String>,
    /// Its changes.
    #[serde(flatten, deserialize_with = "lenient::object")]
    pub applied: Applied,
}

/// Undo what a revision changed, all of it or in one object, as a new change. A revert can be
/// reverted.
#[utoipa::path(post, path = "/api/v1/history/{revision}/revert", tag = "history",
    params(("revision" = String, Path, description = "A revision"), RevertQuery),
    responses((status = 200, description = "Undone", body = Reverted)))]
pub(super) async fn revert(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Path(text): Path<String>,
    Query(query): Query<RevertQuery>,
    request: axum::extract::Request,
) -> Result<Response, Problem> {
    let force = flag("force", query.force.as_deref())?;
    let dry_run = flag("dry_run", query.dry_run.as_deref())?;
    let (parts, _) = request.into_parts();
    let visibility = deps.visibility(&identity);
    let author = Author::of(identity, &parts)?;
    let mut entries = entries_of(&deps, &text)?;
    // Entries that a confined client cannot see are neither reverted nor mentioned.
    if !deps.visible.is_all() {
        entries.retain(|entry| visible(entry, &visibility));
        if entries.is_empty() {
            return Err(no_revision(&text));
        }
    }
    let mut reason = format!("revert of {text}");
    if let Some(key) = key_of(&query)? {
        entries.retain(|entry| entry.key == key);
        if entries.is_empty() {
            return Err(Problem::missing(format!("{key} in {}", no_revision(&text).detail)));
        }
        reason = format!("revert of {text} in {key}");
    }
    keep_supplied(&mut entries, &deps.unconfined_state(), &author.identity);
    let rebased = undo::rebased(&entries, &deps.unconfined_state());
    let mut request = undo::request(&rebased, force, author.request_to(Verb::Revert, &reason));
    undo_across_move(&deps.store, &mut request)?;
    if !force {
        request.supplied.extend(returning_recipients(&deps.store, &entries, &author.identity)?);
    }
    let warnings = revive_secrets(&deps.store, &entries, &author.identity, &mut request);
    let mut outcome = if dry_run {
        change::dry_run(&deps, &author, request).await?
    } else {
        change::submit(&deps, &author, request).await?
    };
    outcome.warnings.extend(warnings);
    let revision = outcome.written.as_ref().map(|written| written.index.to_string());
    let applied = apply::applied(&deps, dry_run, revision.clone(), outcome).await?;
    let response = axum::Json(Reverted { revision: revision.clone(), applied });
    Ok(match revision {
        Some(index) => ([(INDEX, index)], response).into_response(),
        None => response.into_response(),
    })
}

/// Returns a warning for each secret that comes back without its value. What uses it may reach other servers by now, so
/// the value returns only for those who could send it there.
fn revive_secrets(
    store: &Store,
    entries: &[HistoryEntry],
    identity: &Identity,
    request: &mut Request,
) -> Vec<String> {
    let state = store.state();
    let returning = entries.iter().filter_map(|it| it.before.as_deref());
    let mut warnings = Vec::new();
    for deleted in returning
        .filter(|it| it.kind == Kind::Secret && state.get(it.kind, it.name.as_str()).is_none())
    {
        let may_have = |giver: &Giver| {
            identity.access.is_everywhere(RoleName::Admin)
                || giver.actor == identity.actor
                || giver.project.as_deref().is_some_and(|it| deleted.spec["project"] == it)
        };
        match secret::revived(store, deleted, request.at, may_have) {
            Some(value) => request.rows.push(value),
            None => warnings.push(format!(
                "{} comes back without its value: enter it again, or logins with it fail ({})",
                deleted.key(),
                Code::Detached.as_str()
            )),
        }
    }
    warnings
}

/// Whether the client may change the object, both as it is now and as it was before.
pub(super) fn is_allowed(entry: &HistoryEntry, state: &DeclaredState, identity: &Identity) -> bool {
    let Key { kind, name } = &entry.key;
    let needs_own_route = *kind == Kind::Token || (*kind == Kind::User && entry.before.is_none());
    let before = entry.before.as_deref();
    !needs_own_route
        && may_touch(state, &entry.key, identity).is_ok()
        && before
            .is_none_or(|it| may_change(*kind, name.as_str(), &it.spec, state, identity).is_ok())
}

/// A first monitor brings shared objects that its author may not delete, and an edit can put the monitor's id into
/// those of others. They stay when the author undoes it.
fn keep_supplied(entries: &mut Vec<HistoryEntry>, state: &DeclaredState, identity: &Identity) {
    let is_supplied = |entry: &HistoryEntry| {
        (entry.before.is_none() || watchkeep_admission::references::KINDS.contains(&entry.key.kind))
            && entry.actor == identity.actor
            && may_touch(state, &entry.key, identity).is_err()
    };
    if !entries.iter().all(is_supplied) {
        entries.retain(|entry| !is_supplied(entry));
    }
}

/// The receivers that went with a monitor that the author removed. An operator may have put a shared channel there, which
/// the author can no longer name. They return as they were, unless somebody has decided on them since.
fn returning_recipients(
    store: &Store,
    entries: &[HistoryEntry],
    identity: &Identity,
) -> Result<Vec<Key>, StoreError> {
    let state = store.state();
    let removed = || entries.iter().filter(|it| it.after.is_none() && it.actor == identity.actor);
    let subjects = removed().map(|it| Subject::of(it.key.clone()));
    let names: HashSet<String> = subjects.flat_map(|it| [it.name(), it.step_name()]).collect();
    let mut keys = Vec::new();
    for entry in
        removed().filter(|it| it.key.kind == Kind::Receiver && names.contains(it.key.name.as_str()))
    {
        let latest = store.history(Some(&entry.key), None, 1)?.pop();
        if latest.is_some_and(|it| it.revision == entry.revision)
            && is_allowed(entry, &state, identity)
        {
            keys.push(entry.key.clone());
        }
    }
    Ok(keys)
}

fn key_of(query: &RevertQuery) -> Result<Option<Key>, Problem> {
    match (query.kind.as_deref(), query.name.as_deref()) {
        (None, None) => Ok(None),
        (Some(kind), Some(name)) => {
            let kind: Kind = kind.parse().map_err(|e: watchkeep_model::kind::UnknownKind| {
                Problem::bad_query(e.to_string())
            })?;
            Ok(Some(Key { kind, name: watchkeep_web::extract::parse_name(kind, name)? }))
        }
        _ => Err(Problem::bad_query("`kind` and `name` go together")),
    }
}
