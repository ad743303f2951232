//! The write path of declared objects: authorisation, admission, and the mapping of the outcome to a response.
//! Batches, single objects and reverts all go through here.

mod completion;
mod headers;
mod problems;

pub use headers::{
    Author, expectation, header_text, reason, request_id, strip_tag, warning_headers,
};
pub use problems::{action_text, conflict_problem, item, refused, submit_problem};

use crate::{
    deps::{Deps, WRITE_DEADLINE, off_runtime},
    error::Problem,
    narrowing,
};
use completion::complete;
use std::collections::BTreeSet;
use watchkeep_access::{
    second_factor::SecondFactor, session::disabled_row, token, token_use, wall,
};
use watchkeep_admission::{
    Action, Delete, Expect, FieldError, ObjectPlan, Outcome, Request, attempt_ids,
    authorize::{Authorizer, has_credential},
};
use watchkeep_model::{Kind, audit::Verb, resource::Key};
use watchkeep_store::command::{Change, Space, Written};

/// Up to this many objects, authorising inline is faster than waking a blocking thread.
const MAX_INLINE_OBJECTS: usize = 100;

/// Authorises a request, passes it through admission, and writes it.
///
/// # Errors
/// Any refusal. With `partial`, invalid objects are an error only if no object is valid.
pub async fn submit(deps: &Deps, author: &Author, request: Request) -> Result<Outcome, Problem> {
    let mut notes = Vec::new();
    let request = Box::pin(complete(deps, author, request, &mut notes)).await?;
    let authorizer = deps.authorizer(&author.identity);
    if authorizer.needs_current_state(&request) {
        deps.store.barrier(WRITE_DEADLINE).await?;
    }
    let (request, unseen) = authorize(authorizer, request).await?;
    let mut outcome = admit(deps, author, request).await?;
    outcome.plan.objects.extend(unseen.into_iter().map(already_absent));
    outcome.warnings.extend(notes);
    Ok(outcome)
}

/// The request as its author may make it, and the objects to delete that the author cannot see.
async fn authorize(
    authorizer: Authorizer,
    mut request: Request,
) -> Result<(Request, Vec<Key>), Problem> {
    let is_small = request.puts.len() + request.deletes.len() <= MAX_INLINE_OBJECTS;
    let check = move || authorizer.authorize(&mut request).map(|unseen| (request, unseen));
    Ok(if is_small { check()? } else { off_runtime(check).await?? })
}

/// Passes an authorised request through admission and writes it.
async fn admit(deps: &Deps, author: &Author, request: Request) -> Result<Outcome, Problem> {
    let partial = request.partial;
    let own = own_keys(&request);
    let mut outcome =
        deps.admission.submit(request, WRITE_DEADLINE).await.map_err(submit_problem)?;
    if let Some(conflict) = outcome.plan.conflicts.first() {
        // A retry conflicts with what its first attempt wrote.
        match earlier_write(deps, author).await? {
            Some(written) => outcome.written = Some(written),
            None => return Err(conflict_problem(conflict)),
        }
    }
    confine_errors(deps, &own, &mut outcome.plan.errors);
    let nothing_valid = outcome.plan.objects.is_empty();
    if !outcome.plan.errors.is_empty() && (!partial || nothing_valid) {
        return Err(refused(&outcome.plan.errors));
    }
    Box::pin(narrowing::add_warnings(deps, &mut outcome)).await;
    Ok(outcome)
}

/// The plan for deleting an object that does not exist, as admission reports it.
const fn already_absent(key: Key) -> ObjectPlan {
    ObjectPlan { key, action: Action::Unchanged, before: None, after: None }
}

/// The keys of the objects that a request changes.
pub fn own_keys(request: &Request) -> BTreeSet<String> {
    let puts = request.puts.iter().map(|put| put.key().to_string());
    puts.chain(request.deletes.iter().map(|delete| delete.key.to_string())).collect()
}

/// Hides the details of errors about objects that a confined client neither sent nor sees, such as another project's
/// reference or failing test.
pub fn confine_errors(deps: &Deps, own: &BTreeSet<String>, errors: &mut [FieldError]) {
    if deps.visible.is_all() || errors.is_empty() {
        return;
    }
    let visible = deps.state();
    for error in errors {
        let mut parts = error.path.splitn(3, '/');
        let kind = parts.next().unwrap_or_default();
        let name = parts.next().unwrap_or_default();
        let is_visible = |kind: Kind| visible.get(kind, name).is_some();
        // Errors in the document itself name no object.
        let sent = kind == "document" || own.contains(&format!("{kind}/{name}"));
        if !sent && !kind.parse().is_ok_and(is_visible) {
            error.path.clear();
            "an object outside your scope prevents it".clone_into(&mut error.message);
            (error.line, error.column) = (None, None);
        }
    }
}

/// A dry run of [`submit`]. Validation errors are part of the outcome; a conflict is an `Err`.
pub async fn dry_run(deps: &Deps, author: &Author, request: Request) -> Result<Outcome, Problem> {
    let mut notes = Vec::new();
    let request = Box::pin(complete(deps, author, request, &mut notes)).await?;
    let (request, unseen) = authorize(deps.authorizer(&author.identity), request).await?;
    let own = own_keys(&request);
    let mut outcome = deps.admission.dry_run(request).await.map_err(submit_problem)?;
    confine_errors(deps, &own, &mut outcome.plan.errors);
    outcome.warnings.extend(notes);
    outcome.plan.objects.extend(unseen.into_iter().map(already_absent));
    outcome.plan.conflicts.first().map_or(Ok(()), |conflict| Err(conflict_problem(conflict)))?;
    Box::pin(narrowing::add_warnings(deps, &mut outcome)).await;
    Ok(outcome)
}

/// The result of an earlier request with the same idempotency key, from any of its attempts. Needs a quorum.
async fn earlier_write(deps: &Deps, author: &Author) -> Result<Option<Written>, Problem> {
    if !author.has_key {
        return Ok(None);
    }
    deps.store.barrier(WRITE_DEADLINE).await?;
    for id in attempt_ids(author.request) {
        if let Some(written) = deps.store.written(id)? {
            return Ok(Some(written));
        }
    }
    Ok(None)
}

/// The result of [`delete`].
pub struct Deleted {
    pub written: Written,
    /// `None` for a repeated request, and for users and tokens.
    pub outcome: Option<Outcome>,
}

/// Deletes one object; users and tokens together with their secrets, in one command.
pub async fn delete(
    deps: &Deps,
    author: &Author,
    key: Key,
    expect: Expect,
) -> Result<Deleted, Problem> {
    let plain = |written| Deleted { written, outcome: None };
    let missing = || Problem::missing(key.to_string());
    let exists = || deps.state().get(key.kind, key.name.as_str()).is_some();
    if !exists() {
        // This node may be behind.
        deps.store.barrier(WRITE_DEADLINE).await?;
    }
    if !exists() {
        return earlier_write(deps, author).await?.map(plain).ok_or_else(missing);
    }
    if has_credential(&key) {
        return delete_with_secret(deps, author, key, expect).await.map(plain);
    }
    let deletes = vec![Delete { key: key.clone(), expect }];
    let outcome = submit(deps, author, Request { deletes, ..author.request("deleted") }).await?;
    Ok(Deleted { written: outcome.written.clone().ok_or_else(missing)?, outcome: Some(outcome) })
}

async fn delete_with_secret(
    deps: &Deps,
    author: &Author,
    key: Key,
    expect: Expect,
) -> Result<Written, Problem> {
    let identity = &author.identity;
    identity.must_change(key.kind, &format!("deleting a {}", key.kind))?;
    if key.kind == Kind::User && key.name.as_str() == identity.actor {
        return Err(Problem::forbidden("you cannot delete your own account"));
    }
    let name = key.name.as_str();
    let (verb, rows) = match key.kind {
        Kind::Token => {
            let rows = vec![token::row_key(name), token_use::row_key(name), wall::row_key(name)];
            (Verb::TokenRevoke, rows)
        }
        _ => (Verb::Change, vec![name.to_owned().into(), disabled_row(name)]),
    };
    let mut request = author.request_to(verb, "deleted");
    request.rows.extend(rows.into_iter().map(|row| Change::DeleteRow(Space::Credential, row)));
    if key.kind == Kind::User {
        request.rows.push(SecondFactor::removal(name));
    }
    request.deletes = vec![Delete { key: key.clone(), expect }];
    let outcome = admit(deps, author, request).await?;
    outcome.written.ok_or_else(|| Problem::missing(key.to_string()))
}
