//! Keeps people's subscriptions for as long as their account exists, and no longer. Pure.

use super::request::{Expect, Put, Request};
use watchkeep_model::{Kind, cluster::DeclaredState, person::contact_of, resource::Declared};

pub(super) fn complete(state: &DeclaredState, request: &mut Request) {
    for put in request.puts.iter_mut().filter(|it| it.declared.kind == Kind::Contact) {
        keep_omitted(state, put);
    }
    let accounts = request.deletes.iter().filter(|it| it.key.kind == Kind::User);
    request.puts.extend(accounts.filter_map(|it| unsubscribed(state, it.key.name.as_str())));
}

/// The author of a write without a revision may not know what the person has chosen. `null` removes a field.
fn keep_omitted(state: &DeclaredState, put: &mut Put) {
    let Some(stored) = state.get(Kind::Contact, put.declared.name.as_str()) else { return };
    let Some(spec) = put.declared.spec.as_object_mut() else { return };
    if put.expect != Expect::Any || spec.get("user").is_some_and(|it| *it != stored.spec["user"]) {
        return;
    }
    let needs_mail =
        stored.spec["subscriptions"].is_object() && !spec.contains_key("subscriptions");
    let fields = ["user", "external", "subscriptions"].into_iter();
    for field in fields.chain(needs_mail.then_some("mail")) {
        if let Some(value) = stored.spec.get(field) {
            spec.entry(field).or_insert_with(|| value.clone());
        }
    }
}

/// Otherwise a later account with this name would have its alerts mailed to the person who left.
fn unsubscribed(state: &DeclaredState, account: &str) -> Option<Put> {
    let stored = state.get(Kind::User, account).and(contact_of(state, account))?;
    let mut spec = (*stored.spec).clone();
    spec.as_object_mut()?.remove("subscriptions")?;
    let name = stored.name.clone();
    let labels = stored.labels.clone();
    let put = Put::new(Declared { kind: Kind::Contact, name, labels, spec });
    Some(Put { expect: Expect::Revision(stored.revision), ..put })
}
