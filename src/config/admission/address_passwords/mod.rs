//! Moves passwords out of the addresses in a request, into secrets that are written with it.
//!
//! | address of | becomes |
//! | --- | --- |
//! | an exporter's flag or variable | `redis://user:$(SECRET)@host`, which the node fills in for the exporter |
//! | a website, or a URL of metrics | the address alone, since it is a label of the series; `check` or `scrape` gets `basic_auth` |
//!
//! This runs before authorization and before recipients are chosen, so that both see the final objects.

mod mentions;
mod secrets;
mod stored;
mod websites;

pub use stored::{PasswordMover, faults, undo_across_move};

use crate::{
    Code, Put, Request,
    recipients::{self, Stored, Subject, supposed},
    supply_ids,
};
use secrets::{NewSecrets, Reuse};
use serde_json::Value;
use std::sync::Arc;
use watchkeep_base::redact::Secret;
use watchkeep_egress::outgoing::SecretValue;
use watchkeep_model::{
    Kind, UnixMs,
    address_login::{EXPORTER_SETTINGS, Login, may_name_secrets, replace_passwords},
    cluster::DeclaredState,
    monitor::{self, check_of},
    resource::Declared,
};
use watchkeep_store::command::Change;

/// Makes the row with the value of a secret, from its time of creation and the account that gave the value.
pub type SealSecret =
    Arc<dyn Fn(&Declared, UnixMs, &Secret<String>, &str) -> Result<Change, String> + Send + Sync>;

/// Access to the values of secrets.
#[derive(Clone)]
pub struct Vault {
    pub open: SecretValue,
    pub seal: SealSecret,
}

/// Whether [`move_to_secrets`] may have anything to do.
#[must_use]
pub fn applies(request: &Request) -> bool {
    request.puts.iter().any(|Put { declared, .. }| {
        addresses(declared.kind, &declared.spec).any(|it| Login::all(it).next().is_some())
            || check_of(&declared.spec)["basic_auth"].is_object()
            || declared.spec["scrape"]["basic_auth"].is_object()
    })
}

/// `giver` is the account that knows the passwords. Returns warnings.
///
/// # Errors
/// A password cannot be sealed.
pub fn move_to_secrets(
    state: &DeclaredState,
    vault: &Vault,
    giver: &str,
    request: &mut Request,
) -> Result<Vec<String>, String> {
    let mut after = supposed(state, request);
    let mut warnings = Vec::new();
    let mut old_addresses = Vec::new();
    let mut secrets = NewSecrets::new(state, vault, giver, request);
    for put in std::mem::take(&mut request.puts) {
        // A source would take the result for somebody's edit, and no longer update the address.
        if request.is_discovery || !has_password(&put.declared) {
            request.puts.push(put);
            continue;
        }
        let key = put.key();
        // The keys of `ids` follow from the object's name and addresses, which are about to change.
        let with_ids =
            put.declared.spec["ids"].is_object().then(|| monitor::of_source(&after, &key));
        for mut part in websites::split(&after, put) {
            if part.key() != key {
                warnings.push(format!(
                    "{} is split from {key} for its own login: check who is notified of it",
                    part.key()
                ));
                // The file does not list this object, so `prune` would delete it.
                request.deletes.retain(|it| it.key != part.key());
                let chosen = request.choices.iter().find(|(subject, _)| subject.key == key);
                let is_new = state.get(key.kind, part.declared.name.as_str()).is_none();
                let inherited = match recipients::read(state, &Subject::of(key.clone())) {
                    Stored::Chosen(choice) if is_new && !choice.first.is_empty() => Some(choice),
                    _ => None,
                };
                let choice = chosen.map(|(_, it)| it.clone()).or(inherited);
                request.choices.extend(choice.map(|it| (Subject::of(part.key()), it)));
            }
            let mut moved = rewrite(state, &after, &part.declared, &mut secrets);
            if has_password(&moved) {
                warnings.push(format!("{} has a password in an address, which its viewers can read: see `watchkeep manual monitor`", part.key()));
            } else if moved != part.declared && !is_stored(state, &moved) {
                warnings.push(format!(
                    "the password of {} is kept in a secret, and not in its address",
                    part.key()
                ));
            }
            let probed = websites::probed(&part.declared.spec);
            if probed != websites::probed(&moved.spec) {
                old_addresses.extend(probed.iter().filter_map(Value::as_str).map(str::to_owned));
                if let Some(all) = &with_ids {
                    let own =
                        all.iter().filter(|it| probed.iter().any(|address| *address == it.address));
                    supply_ids(&after, &mut moved, &own.cloned().collect::<Vec<_>>());
                    // An id that was derived just now would keep a hash of the password.
                    let stored = monitor::of_source(state, &key);
                    if let Value::Object(ids) = &mut moved.spec["ids"] {
                        ids.retain(|_, id| stored.iter().any(|it| *id == it.id));
                    }
                }
            }
            after.suppose(&moved);
            part.declared = moved;
            request.puts.push(part);
        }
    }
    mentions::remove_logins(&mut request.puts, &old_addresses);
    secrets.add_to(request)?;
    let code = Code::AddressPassword.as_str();
    Ok(warnings.iter().map(|it| format!("{it} ({code})")).collect())
}

fn rewrite(
    before: &DeclaredState,
    after: &DeclaredState,
    object: &Declared,
    secrets: &mut NewSecrets<'_>,
) -> Declared {
    let mut attempt = |reuse: Reuse| {
        let mut moved = object.clone();
        let mut secret_for = |login: &Login<'_>| secrets.name_for(object, login.password(), reuse);
        websites::move_login(after, &mut moved, &mut secret_for);
        if object.kind == Kind::Exporter && may_name_secrets(before) {
            name_secrets(&mut moved.spec, &mut secret_for);
        }
        moved
    };
    let same = attempt(Reuse::Only);
    if !has_password(&same) && is_stored(before, &same) { same } else { attempt(Reuse::IfOwn) }
}

fn name_secrets(exporter: &mut Value, secret_for: &mut impl FnMut(&Login<'_>) -> Option<String>) {
    for field in EXPORTER_SETTINGS {
        let settings = exporter.get_mut(field).and_then(Value::as_object_mut);
        for (_, value) in settings.into_iter().flatten() {
            let Value::String(text) = value else { continue };
            *text = replace_passwords(text, |login| match login.secret() {
                Some(_) => None,
                None => secret_for(login).map(|name| format!("$({name})")),
            });
        }
    }
}

fn is_stored(state: &DeclaredState, object: &Declared) -> bool {
    state.get(object.kind, object.name.as_str()).is_some_and(|it| *it.spec == object.spec)
}

fn has_password(object: &Declared) -> bool {
    addresses(object.kind, &object.spec).any(|it| Login::in_clear(it).is_some())
}

/// The texts of a target or an exporter that may be addresses. The spec has not been validated yet.
fn addresses(kind: Kind, spec: &Value) -> impl Iterator<Item = &str> {
    let settings = EXPORTER_SETTINGS.into_iter().filter_map(|field| spec[field].as_object());
    let settings = settings.flat_map(|it| it.values());
    let all = websites::probed(spec).iter().chain(settings).filter_map(Value::as_str);
    all.filter(move |_| matches!(kind, Kind::Target | Kind::Exporter))
}
