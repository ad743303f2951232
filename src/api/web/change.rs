//! The write path of declared objects: authorisation, admission, and the mapping of the outcome to a response.
//! Batches, single objects and reverts all go through here.

use crate::{
    deps::{Deps, WRITE_DEADLINE, off_runtime},
    error::Problem,
    narrowing,
};
use axum::http::{HeaderMap, StatusCode, request::Parts};
use sha2::{Digest as _, Sha256};
use std::collections::BTreeSet;
use watchkeep_access::{
    Identity, second_factor::SecondFactor, session::disabled_row, token, token_use, wall,
};
use watchkeep_admission::{
    Action, Code, Conflict, Delete, Expect, FieldError, ObjectPlan, Outcome, Request, SubmitError,
    address_passwords, attempt_ids,
    authorize::{Authorizer, has_credential},
    packs, recipients,
};
use watchkeep_base::clock::now;
use watchkeep_base::unguessable;
use watchkeep_model::{
    Kind,
    audit::{Note, Verb},
    resource::Key,
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_store::{
    WriteError,
    command::{Change, Space, Written},
};

/// Up to this many objects, authorising inline is faster than waking a blocking thread.
const MAX_INLINE_OBJECTS: usize = 100;
/// Maximum length of a change's reason, in characters.
const REASON_MAX_CHARS: usize = 500;

/// The author of a change, with the request id by which a retry is recognised.
#[derive(Debug, Clone)]
pub struct Author {
    pub identity: Identity,
    why: String,
    request: u128,
    has_key: bool,
}

impl Author {
    /// From the headers `Idempotency-Key` and `X-WK-Why` (percent-encoded).
    pub fn of(identity: Identity, parts: &Parts) -> Result<Self, Problem> {
        let key = header_text(&parts.headers, "idempotency-key")?;
        let why = header_text(&parts.headers, "x-wk-why")?.unwrap_or_default();
        let why = percent_encoding::percent_decode_str(why)
            .decode_utf8()
            .map_err(|_| Problem::malformed("X-WK-Why is not percent-encoded UTF-8"))?;
        let request = match key {
            None => unguessable::id128(),
            Some(key) => {
                let method = parts.method.as_str();
                request_id(&[&identity.actor, method, parts.uri.path(), key])
            }
        };
        Ok(Self { identity, why: reason(&why), request, has_key: key.is_some() })
    }

    /// The same author with a new request id, for another attempt after a concurrent write won.
    pub fn with_new_id(self) -> Self {
        Self { request: unguessable::id128(), has_key: false, ..self }
    }

    /// An empty request in this author's name. `why` is the reason unless the client gave one.
    pub fn request(&self, why: &str) -> Request {
        self.request_to(Verb::Change, why)
    }

    /// As [`Author::request`], with another audit verb.
    pub fn request_to(&self, verb: Verb, why: &str) -> Request {
        let why = if self.why.is_empty() { why.to_owned() } else { self.why.clone() };
        let note = Note { why: why.clone(), ..self.identity.note(verb) };
        Request {
            actor: self.identity.actor.clone(),
            rows: vec![(&note).into()],
            why,
            request: self.request,
            at: now(),
            ..Request::default()
        }
    }
}

/// Warnings for a response whose body has no place for them, percent-encoded. Proxies limit the size of headers.
pub fn warning_headers(warnings: &[String]) -> HeaderMap {
    const MAX_BYTES: usize = 3_000;
    const ENCODED: &percent_encoding::AsciiSet = &percent_encoding::CONTROLS.add(b'%').add(b',');
    let mut headers = HeaderMap::new();
    let mut n_bytes = 0;
    for warning in warnings {
        // A character takes at most twelve bytes, so the first warning always fits.
        let short: String = warning
            .chars()
            .take(if warning.is_ascii() { MAX_BYTES / 3 } else { MAX_BYTES / 12 })
            .collect();
        let encoded = percent_encoding::utf8_percent_encode(&short, ENCODED).to_string();
        n_bytes += encoded.len();
        if n_bytes <= MAX_BYTES
            && let Ok(value) = encoded.parse()
        {
            headers.append("x-wk-warning", value);
        }
    }
    headers
}

/// Strips control characters from a reason and truncates it.
pub fn reason(text: &str) -> String {
    text.chars().filter(|c| !c.is_control()).take(REASON_MAX_CHARS).collect()
}

/// The value of a header; `None` if it is absent or empty.
pub fn header_text<'h>(headers: &'h HeaderMap, name: &str) -> Result<Option<&'h str>, Problem> {
    let value = headers.get(name).map(axum::http::HeaderValue::to_str).transpose();
    let value = value.map_err(|_| Problem::malformed(format!("{name} must be ASCII text")))?;
    Ok(value.filter(|value| !value.is_empty()))
}

/// Derives a request id from `parts`, so that a retry gets the same one.
pub fn request_id(parts: &[&str]) -> u128 {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update(part.len().to_be_bytes());
        hash.update(part.as_bytes());
    }
    let digest = hash.finalize();
    digest.iter().take(16).fold(0, |id, byte| (id << 8) | u128::from(*byte))
}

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

/// Adds what follows from a request, before it is authorised.
async fn complete(
    deps: &Deps,
    author: &Author,
    mut request: Request,
    notes: &mut Vec<String>,
) -> Result<Request, Problem> {
    notes.extend(add_pack_upgrades(deps, author, &mut request).await?);
    if request.puts.iter().any(|it| matches!(it.declared.kind, Kind::ScrapeJob | Kind::Dashboard)) {
        request
            .supplied
            .extend(packs::supplied_with_targets(&deps.unconfined_state(), &request.puts));
    }
    let request = move_passwords(deps, request, notes).await?;
    add_choices(deps, request).await
}

/// Needs the right to change pack definitions, since the added objects and notes name services of all projects.
async fn add_pack_upgrades(
    deps: &Deps,
    author: &Author,
    request: &mut Request,
) -> Result<Vec<String>, Problem> {
    let kinds = request.puts.iter().map(|it| it.declared.kind);
    let mut kinds = kinds.chain(request.deletes.iter().map(|it| it.key.kind));
    if !kinds.any(|kind| kind == Kind::PackDefinition) {
        return Ok(Vec::new());
    }
    author.identity.must_change(Kind::PackDefinition, "changing the definition of a pack")?;
    deps.store.barrier(WRITE_DEADLINE).await?;
    packs::add_upgrades(&deps.unconfined_state(), request).map_err(|error| refused(&[error]))
}

async fn move_passwords(
    deps: &Deps,
    mut request: Request,
    notes: &mut Vec<String>,
) -> Result<Request, Problem> {
    if !address_passwords::applies(&request) {
        return Ok(request);
    }
    deps.store.barrier(WRITE_DEADLINE).await?;
    let state = deps.unconfined_state();
    let vault = deps.vault();
    let giver = request.actor.clone();
    let work = move || {
        address_passwords::move_to_secrets(&state, &vault, &giver, &mut request)
            .map(|warnings| (request, warnings))
    };
    let (request, warnings) = off_runtime(work).await?.map_err(Problem::internal)?;
    notes.extend(warnings);
    Ok(request)
}

async fn add_choices(deps: &Deps, mut request: Request) -> Result<Request, Problem> {
    if request.choices.is_empty() {
        return Ok(request);
    }
    deps.store.barrier(WRITE_DEADLINE).await?;
    let (state, visible) = (deps.unconfined_state(), deps.visible.clone());
    let add = move || recipients::add_choices(&state, &visible, &mut request).map(|()| request);
    off_runtime(add).await?.map_err(|error| refused(&[error]))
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
        let (kind, name) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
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

/// The precondition in `If-Match` or `If-None-Match`.
pub fn expectation(headers: &HeaderMap) -> Result<Expect, Problem> {
    if let Some(none) = header_text(headers, "if-none-match")? {
        return match none {
            "*" => Ok(Expect::Absent),
            _ => Err(Problem::malformed("If-None-Match on a change must be `*`")),
        };
    }
    match header_text(headers, "if-match")? {
        None | Some("*") => Ok(Expect::Any),
        Some(tag) => strip_tag(tag)
            .parse()
            .map(Expect::Revision)
            .map_err(|_| Problem::malformed("If-Match must be the ETag of the object")),
    }
}

pub fn submit_problem(error: SubmitError) -> Problem {
    let chain = watchkeep_base::error_chain::ErrorChain(&error).to_string();
    match error {
        SubmitError::Write(error) => error.into(),
        // The node is ending.
        SubmitError::Planning(error) if error.is_cancelled() => WriteError::Closed.into(),
        SubmitError::Render(_) => Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "WK-2010", chain),
        _ => Problem::internal(chain),
    }
}

pub fn conflict_problem(conflict: &Conflict) -> Problem {
    match conflict.expected {
        Expect::Absent => {
            let detail = format!("{} already exists", conflict.key);
            Problem::new(StatusCode::CONFLICT, "WK-2008", detail)
        }
        Expect::Revision(wanted) => {
            Problem::changed(&conflict.key.to_string(), &wanted.to_string(), conflict.found)
        }
        Expect::Any => Problem::internal(format!("a conflict without expectation: {conflict:?}")),
    }
}

/// 400 for what cannot be read, 409 for what others still refer to, 422 for the rest.
pub fn refused(errors: &[FieldError]) -> Problem {
    let items: Vec<ProblemItem> = errors.iter().map(item).collect();
    let only = |code: Code| errors.iter().all(|error| error.code == code);
    let (status, code) = if only(Code::StillReferenced) {
        (StatusCode::CONFLICT, "WK-1011")
    } else if only(Code::Malformed) {
        (StatusCode::BAD_REQUEST, "WK-1001")
    } else {
        (StatusCode::UNPROCESSABLE_ENTITY, "WK-2010")
    };
    Problem { status, code, ..Problem::invalid(items) }
}

/// An error of admission as the API shows it.
pub fn item(error: &FieldError) -> ProblemItem {
    ProblemItem {
        path: error.path.clone(),
        code: error.code.as_str().into(),
        message: error.message.clone(),
        line: error.line,
        column: error.column,
    }
}

/// An action as the API writes it.
pub const fn action_text(action: Action) -> &'static str {
    match action {
        Action::Create => "create",
        Action::Update => "update",
        Action::Delete => "delete",
        Action::Unchanged => "unchanged",
    }
}

/// The revision within an ETag, weak or not, quoted or not.
pub fn strip_tag(tag: &str) -> &str {
    tag.trim().trim_start_matches("W/").trim_matches('"')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_idempotency_key_is_bound_to_its_author_and_path() {
        let id = request_id(&["ann", "PUT", "/a", "k"]);
        assert_eq!(id, request_id(&["ann", "PUT", "/a", "k"]));
        for other in
            [["bob", "PUT", "/a", "k"], ["ann", "PUT", "/ak", ""], ["ann", "PUT", "/b", "k"]]
        {
            assert_ne!(id, request_id(&other));
        }
    }
}
