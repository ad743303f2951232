//! Packs that are not built in.
//!
//! A bundle only offers a pack. Its definition is declared with the first service, and so records the version that
//! made the objects. Whatever changes a definition afterwards changes these objects in the same command.

use crate::{Code, Delete, Expect, FieldError, Put, Request, document, programs::announced};
use serde_json::Value;
use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use watchkeep_bundle::version;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    resource::{Declared, Key},
};
use watchkeep_pack::{Pack, Packs, SERVICE, built_in};
use watchkeep_store::{Store, StoreError};

/// The packs that people can choose from.
pub struct OfferedPacks {
    /// Those of the cluster, and those that only bundles have.
    pub packs: Arc<Packs>,
    /// By name: the newest version in a bundle.
    bundled: BTreeMap<String, (Arc<Pack>, Declared)>,
    declared: Arc<Packs>,
}

impl OfferedPacks {
    /// # Errors
    /// The store cannot be read.
    pub fn read(store: &Store) -> Result<Self, StoreError> {
        let mut files: Vec<(String, Value)> =
            announced(store)?.filter_map(|it| Some((it.version, it.install.pack?))).collect();
        files.sort_by(|(a, _), (b, _)| version::compare(a, b));
        files.dedup();
        let read = |(_, file)| {
            let definition = definition(file).ok()?;
            let pack = Pack::from_spec(&definition.name, &definition.spec).ok()?;
            Some((pack.name.to_string(), (Arc::new(pack), definition)))
        };
        let bundled: BTreeMap<_, _> = files.into_iter().filter_map(read).collect();
        let declared = Packs::of(&store.state());
        let mut packs = (*declared).clone();
        for (pack, _) in bundled.values().filter(|(it, _)| declared.get(it.name.as_str()).is_none())
        {
            packs.insert(pack.clone());
        }
        Ok(Self { packs: Arc::new(packs), bundled, declared })
    }

    /// The definition to declare with the first service of a pack that only a bundle has.
    #[must_use]
    pub fn undeclared(&self, name: &str) -> Option<&Declared> {
        self.bundled.get(name).filter(|_| self.declared.get(name).is_none()).map(|(_, it)| it)
    }

    /// The version and definition of a bundle, if they are newer than the cluster's.
    #[must_use]
    pub fn update(&self, name: &str) -> Option<(&str, &Declared)> {
        let current = self.declared.get(name)?;
        let (newest, definition) = self.bundled.get(name)?;
        let is_newer = current.version.is_empty()
            || version::compare(&newest.version, &current.version) == Ordering::Greater;
        is_newer.then_some((&newest.version, definition))
    }
}

/// The `pack-definition` that a pack's file stands for.
///
/// # Errors
/// It has no valid name.
pub fn definition(mut file: Value) -> Result<Declared, Vec<FieldError>> {
    let Some(name) = file.as_object_mut().and_then(|fields| fields.remove("name")) else {
        let message = "this is not a pack: it has no `name`; `watchkeep pack new` writes one";
        return Err(vec![FieldError::new(String::new(), Code::BadName, message.to_owned())]);
    };
    document::parse_value(
        serde_json::json!({"kind": Kind::PackDefinition, "name": name, "spec": file}),
    )
}

/// Adds what follows from the request's changes of definitions. Returns notes for the plan.
///
/// # Errors
/// A definition is to be deleted while it has services.
pub fn add_upgrades(
    state: &DeclaredState,
    request: &mut Request,
) -> Result<Vec<String>, FieldError> {
    let puts =
        request.puts.iter().map(|put| &put.declared).filter(|it| it.kind == Kind::PackDefinition);
    // One that cannot be read is refused by the plan.
    let puts = puts
        .filter_map(|it| Some((it.name.clone(), Some(Pack::from_spec(&it.name, &it.spec).ok()?))));
    let deletes = request.deletes.iter().filter(|it| it.key.kind == Kind::PackDefinition);
    let deletes =
        deletes.map(|it| (it.key.name.clone(), built_in::get(it.key.name.as_str()).cloned()));
    let changes: Vec<_> = puts.chain(deletes).collect();
    let mut notes = Vec::new();
    for (name, new) in changes {
        let key = Key { kind: Kind::PackDefinition, name };
        let Some(old) = Packs::of(state).get(key.name.as_str()).cloned() else { continue };
        let Some(new) = new else {
            refuse_with_services(&key, &old, state, request)?;
            continue;
        };
        let upgrade = old.upgrade(&new, state);
        let upgrade = upgrade
            .map_err(|error| FieldError::new(key.to_string(), Code::BadName, error.to_string()))?;
        let expect = |key: &Key| Expect::current(state, key);
        for put in upgrade.puts.into_iter().map(Put::new) {
            if !names(request, &put.key()) {
                request.puts.push(Put { expect: expect(&put.key()), ..put });
            }
        }
        for key in upgrade.deletes {
            if !names(request, &key) {
                request.deletes.push(Delete { expect: expect(&key), key });
            }
        }
        notes.extend(upgrade.notes);
    }
    Ok(notes)
}

fn names(request: &Request, key: &Key) -> bool {
    request.puts.iter().any(|it| it.key() == *key)
        || request.deletes.iter().any(|it| it.key == *key)
}

fn refuse_with_services(
    key: &Key,
    pack: &Pack,
    state: &DeclaredState,
    request: &Request,
) -> Result<(), FieldError> {
    let mut staying = pack.objects(state).filter(|it| !names(request, &it.key()));
    let Some(service) = staying.find_map(|it| it.labels.get(SERVICE)) else { return Ok(()) };
    let message = format!(
        "it still monitors {service}: `watchkeep monitor {} --remove {service}`",
        pack.name
    );
    Err(FieldError::new(key.to_string(), Code::StillReferenced, message))
}

/// Those of `puts` that a built-in pack shares among its monitors, exactly as it ships them. They come with a first
/// target of that pack, whoever may add that.
#[must_use]
pub fn supplied_with_targets(state: &DeclaredState, puts: &[Put]) -> BTreeSet<Key> {
    let targets = puts.iter().map(|it| &it.declared).filter(|it| it.kind == Kind::Target);
    let jobs: BTreeSet<&str> = targets.filter_map(|it| it.spec["job"].as_str()).collect();
    let settings = state.settings();
    let packs = built_in::all().iter().filter(|it| it.job().is_some_and(|job| jobs.contains(job)));
    let packs = packs.filter(|it| {
        settings.developers_edit_targets
            && state.get(Kind::PackDefinition, it.name.as_str()).is_none()
    });
    let mut shipped: Vec<Declared> =
        packs.flat_map(|it| it.shared(settings.language.unwrap_or_default())).flatten().collect();
    shipped
        .retain(|it| it.kind != Kind::RuleGroup && state.get(it.kind, it.name.as_str()).is_none());
    let (same, others): (Vec<_>, Vec<_>) =
        puts.iter().partition(|it| shipped.contains(&it.declared));
    same.into_iter().map(Put::key).filter(|key| others.iter().all(|it| it.key() != *key)).collect()
}
