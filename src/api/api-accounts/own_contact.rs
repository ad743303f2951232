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
    Kind,
    audit::Verb,
    cluster::DeclaredState,
    person::{contact_of, mail_channel_of},
    resource::Declared,
    spec::{Contact, Subscriptions},
};
use watchkeep_protocol::problem::ProblemItem;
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
async fn own_contact(ScopedDeps(deps): ScopedDeps, identity: Identity) -> axum::Json<OwnContact> {
    let state = deps.unconfined_state();
    let stored = contact_of(&state, &identity.actor);
    let contact = stored.and_then(|it| it.spec::<Contact>()).cloned().unwrap_or_default();
    let has_mail_channel = mail_channel_of(&state, &contact).is_some();
    let details = ContactDetails {
        title: Session::of(&deps, &identity).title,
        mail: contact.mail.unwrap_or_default(),
        phone: contact.phone.unwrap_or_default(),
        wechat: contact.wechat.unwrap_or_default(),
        subscriptions: contact.subscriptions.unwrap_or_default(),
    };
    axum::Json(OwnContact { name: stored.map(|it| it.name.to_string()), has_mail_channel, details })
}

/// Set one's own name, addresses and subscriptions. The contact is created if there is none.
#[utoipa::path(put, path = "/api/v1/session/contact", tag = "session",
    request_body = ContactDetails, responses((status = 204, description = "Saved")))]
async fn set_own_contact(
    ScopedDeps(deps): ScopedDeps,
    identity: Identity,
    Json(details): Json<ContactDetails>,
) -> Result<StatusCode, Problem> {
    Owner::require(&deps.unconfined_state(), &identity)?;
    let title = checked("title", &details.title)?.unwrap_or_default();
    let mail = checked("mail", &details.mail)?;
    let phone = checked("phone", &details.phone)?;
    let wechat = checked("wechat", &details.wechat)?;
    let subscriptions = Some(details.subscriptions).filter(|it| !it.is_empty());
    let groups = identity.external.as_ref().map(|it| it.groups().to_vec()).unwrap_or_default();
    let edit = |stored: Contact| {
        // Those of the last sign-in may be newer than this session's.
        let groups = if stored.groups.is_empty() { groups } else { stored.groups.clone() };
        Contact { title, mail, phone, wechat, subscriptions, groups, ..stored }
    };
    update(&deps, &identity.actor, &identity.origin, edit).await?;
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

/// Updates the groups in an external user's contact, since only a sign-in reveals them. A failure does not prevent it.
pub(crate) async fn record_groups(deps: &Deps, person: &Person, origin: &Origin) {
    let (state, actor, groups) =
        (deps.unconfined_state(), person.actor(), person.groups().to_vec());
    let contact = contact_of(&state, &actor).and_then(|it| it.spec::<Contact>());
    if contact.is_some_and(|it| it.groups != groups)
        && let Err(problem) = update(deps, &actor, origin, |it| Contact { groups, ..it }).await
    {
        tracing::warn!(actor, code = problem.code, "the groups of a contact were not updated");
    }
}

async fn update(
    deps: &Deps,
    actor: &str,
    origin: &Origin,
    edit: impl FnOnce(Contact) -> Contact,
) -> Result<(), Problem> {
    deps.store.barrier(WRITE_DEADLINE).await?;
    let request = Request {
        puts: vec![edited(&deps.unconfined_state(), actor, edit)?],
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
    let (mut name, mut number) = (base.to_owned(), 1);
    while state.get(Kind::Contact, &name).is_some()
        || (name != actor && state.get(Kind::User, &name).is_some())
    {
        number += 1;
        name = format!("{base}-{number}");
    }
    name
}
