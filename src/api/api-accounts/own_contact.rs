//! `/api/v1/session/contact`: one's own name, addresses and subscriptions.
//!
//! It needs no right to change contacts: the server chooses the contact, and writes only these fields.

use crate::session::Session;
use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use watchkeep_access::{Identity, Origin, Policy, account_data::Owner, external::Person};
use watchkeep_admission::{Expect, Put, Request};
use watchkeep_base::{clock::now, unguessable};
use watchkeep_model::{
    Kind, Resource, UnixMs,
    audit::Verb,
    cluster::DeclaredState,
    person::{contact_of, mail_channel_of},
    reference::references,
    resource::Declared,
    spec::{Contact, ExternalAccount, Subscriptions},
};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_scope::Projects;
use watchkeep_web::{
    change,
    deps::{Deps, WRITE_DEADLINE},
    error::Problem,
    extract::{Json, ScopedDeps, parse_name},
    router::GuardedRouter,
    routes,
};

/// The longest mail address that SMTP allows. It also limits the other texts.
const MAX_BYTES: usize = 254;
const DAY_MS: u64 = 24 * 3_600_000;
/// How long the subscriptions of an external account last after a sign-in.
const VALID_MS: u64 = 90 * DAY_MS;
/// A sign-in extends them only by at least this, since each change of a contact is in the history.
const MIN_EXTENSION_MS: u64 = 14 * DAY_MS;

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::SignedIn, routes!(own_contact))
        .add(Policy::SignedIn, routes!(set_own_contact))
}

/// What people set for themselves. An empty text removes the field.
#[derive(Serialize, Deserialize, utoipa::ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ContactDetails {
    /// The display name.
    title: String,
    /// Mail address.
    mail: String,
    /// Phone number with its country code.
    phone: String,
    /// Open ID at the WeChat official account.
    wechat: String,
    /// As in the spec of a contact.
    #[schema(value_type = Object)]
    subscriptions: Subscriptions,
}

/// The contact of the person who is signed in.
#[derive(Serialize, utoipa::ToSchema)]
pub(crate) struct OwnContact {
    /// Its name; none = there is none yet.
    name: Option<String>,
    /// Whether there is a channel that can send mail to them.
    has_mail_channel: bool,
    details: ContactDetails,
}

/// One's own name, addresses and subscriptions.
#[utoipa::path(get, path = "/api/v1/session/contact", tag = "session",
    responses((status = 200, description = "One's own contact", body = OwnContact)))]
async fn own_contact(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
) -> Result<axum::Json<OwnContact>, Problem> {
    let state = deps.unconfined_state();
    let stored = owned(&state, &identity)?;
    let contact = stored.and_then(|it| it.spec::<Contact>()).cloned().unwrap_or_default();
    let has_mail_channel = mail_channel_of(&state, &contact).is_some();
    let details = ContactDetails {
        title: Session::of(&deps, &identity).title,
        mail: contact.mail.unwrap_or_default(),
        phone: contact.phone.unwrap_or_default(),
        wechat: contact.wechat.unwrap_or_default(),
        subscriptions: contact.subscriptions.unwrap_or_default(),
    };
    let name = stored.map(|it| it.name.to_string());
    Ok(axum::Json(OwnContact { name, has_mail_channel, details }))
}

/// The client's contact. Fails if another person has signed in under the same name before.
fn owned<'a>(
    state: &'a DeclaredState,
    identity: &Identity,
) -> Result<Option<&'a Resource>, Problem> {
    let Some(stored) = contact_of(state, &identity.actor) else { return Ok(None) };
    let recorded = stored.spec::<Contact>().and_then(|it| it.external.as_ref());
    let both = recorded.zip(identity.external.as_deref());
    if both.is_some_and(|(recorded, person)| recorded.subject != person.stable_subject()) {
        return Err(Problem::forbidden(format!(
            "{} belongs to an earlier account with your name; an operator can delete it, or its field `external`",
            stored.key()
        )));
    }
    Ok(Some(stored))
}

/// Whether the contact may be another person's, being older than the account, and may get alerts beyond `visible`.
fn has_protected_addresses(state: &DeclaredState, actor: &str, visible: &Projects) -> bool {
    let Some(contact) = contact_of(state, actor) else { return false };
    let kinds = [Kind::Team, Kind::Channel, Kind::Rotation, Kind::Receiver];
    let objects = kinds.into_iter().flat_map(|kind| state.of(kind));
    let foreign =
        objects.filter(|it| !visible.holds(it.spec["project"].as_str().unwrap_or_default()));
    let mut named = foreign.flat_map(|it| references(it.kind, &it.spec));
    state.get(Kind::User, actor).is_some_and(|user| contact.created < user.created)
        && named.any(|it| it.key() == Some(contact.key()))
}

/// Set one's own name, addresses and subscriptions. The contact is created if there is none.
#[utoipa::path(put, path = "/api/v1/session/contact", tag = "session",
    request_body = ContactDetails, responses((status = 204, description = "Saved")))]
async fn set_own_contact(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(details): Json<ContactDetails>,
) -> Result<StatusCode, Problem> {
    deps.store.barrier(WRITE_DEADLINE).await?;
    let state = deps.unconfined_state();
    Owner::require(&state, &identity)?;
    let title = checked("title", &details.title)?.unwrap_or_default();
    let mail = checked("mail", &details.mail)?;
    let phone = checked("phone", &details.phone)?;
    let wechat = checked("wechat", &details.wechat)?;
    let subscriptions = Some(details.subscriptions).filter(|it| !it.is_empty());
    let before = owned(&state, &identity)?.and_then(|it| it.spec::<Contact>());
    if before.is_some_and(|it| (&it.mail, &it.phone, &it.wechat) != (&mail, &phone, &wechat))
        && has_protected_addresses(&state, &identity.actor, &identity.access.visible())
    {
        return Err(Problem::forbidden(
            "this contact may get alerts outside your scope, so only an operator can change its addresses",
        ));
    }
    let edit = |stored: Contact| {
        // The last sign-in may be newer than this session.
        let external =
            stored.external.or_else(|| identity.external.as_deref().map(external_account));
        Contact { title, mail, phone, wechat, external, subscriptions, ..stored }
    };
    let put = edited(&state, &identity.actor, edit)?;
    submit(&deps, &identity.actor, &identity.origin, put).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The trimmed text; `None` if it is empty.
fn checked(field: &str, text: &str) -> Result<Option<String>, Problem> {
    let text = text.trim();
    if text.len() > MAX_BYTES || text.contains(char::is_control) {
        let message = format!("must be one line of at most {MAX_BYTES} bytes");
        return Err(Problem::invalid(vec![ProblemItem::new(field, "WK-1005", message)]));
    }
    Ok((!text.is_empty()).then(|| text.to_owned()))
}

fn external_account(person: &Person) -> ExternalAccount {
    ExternalAccount {
        subject: person.stable_subject().to_owned(),
        groups: person.groups().to_vec(),
        expires: UnixMs(now().0 + VALID_MS),
    }
}

/// Updates an external user's contact. A failure does not prevent the sign-in.
pub(crate) async fn record_sign_in(deps: &Deps, person: &Person, origin: &Origin) {
    let state = deps.unconfined_state();
    let actor = person.actor();
    let new = external_account(person);
    let is_outdated = |old: &ExternalAccount| {
        old.subject == new.subject
            && (old.groups != new.groups || new.expires.since(old.expires) >= MIN_EXTENSION_MS)
    };
    let contact = contact_of(&state, &actor).and_then(|it| it.spec::<Contact>());
    if contact.is_some_and(|it| it.external.as_ref().is_none_or(is_outdated))
        && let Ok(put) = edited(&state, &actor, |it| Contact { external: Some(new), ..it })
        && let Err(problem) = submit(deps, &actor, origin, put).await
    {
        tracing::warn!(actor, code = problem.code, "a sign-in was not recorded in the contact");
    }
}

async fn submit(deps: &Deps, actor: &str, origin: &Origin, put: Put) -> Result<(), Problem> {
    let request = Request {
        puts: vec![put],
        rows: vec![(&origin.note(actor, Verb::Change)).into()],
        actor: actor.to_owned(),
        request: unguessable::id128(),
        at: now(),
        ..Request::default()
    };
    let outcome = Box::pin(deps.admission.submit(request, WRITE_DEADLINE)).await;
    let plan = outcome.map_err(change::submit_problem)?.plan;
    if let Some(conflict) = plan.conflicts.first() {
        return Err(change::conflict_problem(conflict));
    }
    if plan.errors.is_empty() { Ok(()) } else { Err(change::refused(&plan.errors)) }
}

/// The write of the actor's contact, on condition that it has not changed hands meanwhile.
fn edited(
    state: &DeclaredState,
    actor: &str,
    edit: impl FnOnce(Contact) -> Contact,
) -> Result<Put, Problem> {
    let internal = |error: serde_json::Error| Problem::internal(error.to_string());
    let stored = contact_of(state, actor);
    let (name, contact) = if let Some(stored) = stored {
        (stored.name.clone(), stored.parse_spec::<Contact>().map_err(internal)?)
    } else {
        let name = unused_name(state, actor);
        let user = (name != actor).then(|| actor.to_owned());
        (parse_name(Kind::Contact, &name)?, Contact { user, ..Contact::default() })
    };
    let spec = serde_json::to_value(edit(contact)).map_err(internal)?;
    let labels = stored.map(|it| it.labels.clone()).unwrap_or_default();
    let expect = stored.map_or(Expect::Absent, |it| Expect::Revision(it.revision));
    Ok(Put { expect, ..Put::new(Declared { kind: Kind::Contact, name, labels, spec }) })
}

/// A name that no contact and no other account has: `ann`, `ann-2`, `oidc-ann`.
fn unused_name(state: &DeclaredState, actor: &str) -> String {
    let base = actor.to_lowercase().replace(['/', '@', '+'], "-");
    let base = base.trim_end_matches(['-', '.', '_']);
    let mut name = base.to_owned();
    let mut number = 1;
    while state.get(Kind::Contact, &name).is_some()
        || (name != actor && state.get(Kind::User, &name).is_some())
    {
        number += 1;
        name = format!("{base}-{number}");
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::fixture;

    #[test]
    fn a_later_account_cannot_redirect_the_alerts_of_other_projects() {
        for (created, project, expected) in
            [(2, None, true), (2, Some("bank"), true), (2, Some("shop"), false), (1, None, false)]
        {
            let mut site = fixture::Declared::new();
            site.put_created(Kind::Contact, "ann", json!({}), UnixMs(1));
            site.put_created(Kind::User, "ann", json!({"role": "viewer"}), UnixMs(created));
            site.put(Kind::Receiver, "ops", json!({"contacts": ["ann"], "project": project}));
            let found = [Projects::only(["shop"]), Projects::All]
                .map(|visible| has_protected_addresses(&site.state(), "ann", &visible));
            assert_eq!(found, [expected, false], "{created} {project:?}");
        }
    }
}
