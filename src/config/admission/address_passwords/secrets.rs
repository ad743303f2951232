//! The secrets for passwords from addresses.
//!
//! A value is never overwritten: a new password gets a new secret, so that an undo brings the old one back.

use super::Vault;
use crate::{Expect, Put, Request, undo};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_base::redact::Secret;
use watchkeep_model::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    reference::references,
    resource::{Declared, Key},
};
use watchkeep_pack::{PACK, SERVICE};

/// On such a secret: the name of the target or exporter. No other secret is read or changed here.
const LABEL: &str = "password_of";

/// When a stored secret with the same value is used.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reuse {
    /// Always, and none is created. This shows whether the object is stored as it is.
    Only,
    /// If it is the project's or the author's. The secret binding would refuse to send another to a changed object.
    IfOwn,
}

struct NewSecret {
    put: Put,
    value: Secret<String>,
}

pub(super) struct NewSecrets<'a> {
    state: &'a DeclaredState,
    vault: &'a Vault,
    giver: &'a str,
    /// What the request declares itself.
    requested: BTreeSet<Key>,
    new: BTreeMap<Name, NewSecret>,
}

impl<'a> NewSecrets<'a> {
    pub(super) fn new(
        state: &'a DeclaredState,
        vault: &'a Vault,
        giver: &'a str,
        request: &Request,
    ) -> Self {
        let requested = request.puts.iter().map(Put::key).collect();
        Self { state, vault, giver, requested, new: BTreeMap::new() }
    }

    /// The secret that has this password for `object`.
    pub(super) fn name_for(
        &mut self,
        object: &Declared,
        value: Secret<String>,
        reuse: Reuse,
    ) -> Option<String> {
        let has_value = |it: &Resource| {
            (self.vault.open)(it.name.as_str()).is_ok_and(|it| it.expose() == value.expose())
        };
        if reuse == Reuse::Only {
            let stored = self.state.get(object.kind, object.name.as_str())?;
            let mut used = own_secrets(self.state, &undo::declared(stored)).into_iter();
            return used.find(|it| has_value(it)).map(|it| it.name.to_string());
        }
        for number in 1..u32::MAX {
            let put = Put { expect: Expect::Absent, ..Put::new(secret(object, number)?) };
            let name = put.declared.name.clone();
            if let Some(new) = self.new.get(&name) {
                if new.put.declared == put.declared && new.value.expose() == value.expose() {
                    return Some(name.to_string());
                }
                continue;
            }
            if self.requested.contains(&put.key()) {
                continue;
            }
            if let Some(stored) = self.state.get(Kind::Secret, name.as_str()) {
                let project = &stored.spec["project"];
                let is_own = project.is_string() || stored.by == self.giver;
                let is_usable = is_own && *project == object.spec["project"];
                if is_usable && belongs_to(stored, object) && has_value(stored) {
                    return Some(name.to_string());
                }
                continue;
            }
            self.new.insert(name.clone(), NewSecret { put, value });
            return Some(name.to_string());
        }
        None
    }

    /// Adds the new secrets, which need no right beyond that for their object, and keeps the stored ones with theirs.
    pub(super) fn add_to(self, request: &mut Request) -> Result<(), String> {
        let mut moved = BTreeMap::new();
        for Put { declared: object, .. } in &request.puts {
            for stored in own_secrets(self.state, object) {
                // Neither a file with `prune` nor an undo knows that the secret is still needed.
                request.deletes.retain(|it| it.key != stored.key());
                let project = &object.spec["project"];
                if stored.spec["project"] != *project && !self.requested.contains(&stored.key()) {
                    let mut put = Put::new(undo::declared(stored));
                    put.declared.spec["project"] = project.clone();
                    put.expect = Expect::Revision(stored.revision);
                    moved.insert(put.key(), put);
                }
            }
        }
        request.puts.extend(moved.into_values());
        for NewSecret { put, value } in self.new.into_values() {
            request.rows.push((self.vault.seal)(&put.declared, request.at, &value, self.giver)?);
            request.supplied.insert(put.key());
            request.puts.push(put);
        }
        Ok(())
    }
}

/// The secrets that were made for a stored object, and that it still uses as `object`.
fn own_secrets<'s>(state: &'s DeclaredState, object: &Declared) -> Vec<&'s Resource> {
    if !matches!(object.kind, Kind::Target | Kind::Exporter) {
        return Vec::new();
    }
    let Some(stored) = state.get(object.kind, object.name.as_str()) else { return Vec::new() };
    let used =
        references(object.kind, &object.spec).into_iter().filter(|it| it.kind == Kind::Secret);
    used.filter_map(|it| state.get(Kind::Secret, &it.name))
        .filter(|it| belongs_to(it, object) && it.spec["project"] == stored.spec["project"])
        .collect()
}

fn belongs_to(secret: &Resource, object: &Declared) -> bool {
    secret.labels.get(LABEL).is_some_and(|it| it == object.name.as_str())
}

/// The first has the name that the form of websites uses. With the service's labels, it is removed with the monitor.
fn secret(object: &Declared, number: u32) -> Option<Declared> {
    let suffix = if number == 1 { String::new() } else { format!("-{number}") };
    let name = format!("{:.200}-password{suffix}", object.name.as_str()).parse().ok()?;
    let mut labels = object.labels.clone();
    labels.retain(|name, _| [PACK, SERVICE].contains(&name.as_str()));
    labels.insert(LABEL.to_owned(), object.name.to_string());
    let spec =
        object.spec["project"].as_str().map_or_else(|| json!({}), |it| json!({"project": it}));
    Some(Declared { kind: Kind::Secret, name, labels, spec })
}
