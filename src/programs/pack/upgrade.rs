//! Upgrades the objects that one version of a pack declared to another version, and keeps users' changes.
//!
//! Both versions are filled in with the form that is recovered from the objects, and merged.

use super::{
    PACK, Pack, SERVICE,
    merge::{Versions, merge},
};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{
    Kind, Resource,
    cluster::DeclaredState,
    language::Language,
    name::NameError,
    resource::{Declared, Key},
};

/// The changes of an upgrade.
#[derive(Debug, Default, PartialEq)]
pub struct Upgrade {
    pub puts: Vec<Declared>,
    pub deletes: Vec<Key>,
    /// For the plan: where people's changes win, and what they have to do.
    pub notes: Vec<String>,
}

impl Pack {
    /// The objects in `state` that it has declared, without its own definition.
    pub fn objects<'s>(&self, state: &'s DeclaredState) -> impl Iterator<Item = &'s Resource> {
        let kinds = Kind::ALL.iter().filter(|kind| **kind != Kind::PackDefinition);
        let objects = kinds.flat_map(|kind| state.of(*kind));
        objects.filter(|it| it.labels.get(PACK).is_some_and(|it| it == self.name.as_str()))
    }

    /// From this version to `new`. Nothing changes while the pack is not in use.
    ///
    /// # Errors
    /// An object of one of them has an invalid name.
    pub fn upgrade(&self, new: &Self, state: &DeclaredState) -> Result<Upgrade, NameError> {
        let mut groups: BTreeMap<Option<&String>, Vec<&Resource>> = BTreeMap::new();
        for object in self.objects(state) {
            groups.entry(object.labels.get(SERVICE)).or_default().push(object);
        }
        let mut upgrade = Upgrade::default();
        if groups.is_empty() {
            return Ok(upgrade);
        }
        groups.entry(None).or_default();
        for (service, current) in groups {
            let declare = |pack: &Self, language| match service {
                None => pack.shared(language),
                Some(service) => {
                    let values = self.recovered(pack, service, &current);
                    Ok(pack.declare(&service.parse()?, values, language)?.own)
                }
            };
            let english = declare(self, Language::En)?;
            let chinese = declare(self, Language::Zh)?;
            let is_chinese = common_texts(&chinese, &current) > common_texts(&english, &current);
            let (old, language) =
                if is_chinese { (chinese, Language::Zh) } else { (english, Language::En) };
            upgrade.add(state, &old, &current, &declare(new, language)?);
        }
        Ok(upgrade)
    }
}

impl Upgrade {
    fn add(
        &mut self,
        state: &DeclaredState,
        old: &[Declared],
        current: &[&Resource],
        new: &[Declared],
    ) {
        let key = |it: &Declared| Key { kind: it.kind, name: it.name.clone() };
        for wanted in old.iter().chain(new).map(key).collect::<BTreeSet<Key>>() {
            let [old, new] = [old, new].map(|all| all.iter().find(|it| key(it) == wanted));
            let present = current.iter().find(|it| it.key() == wanted);
            if present.is_none() && state.get(wanted.kind, wanted.name.as_str()).is_some() {
                self.notes.push(format!("{wanted} stays as it is: it does not belong to the pack"));
                continue;
            }
            let [old_spec, new_spec] = [old, new].map(|it| it.map(|it| &it.spec));
            let current = present.map(|it| &*it.spec);
            let mut kept = Vec::new();
            let versions = Versions { old: old_spec, current, new: new_spec };
            let spec = merge(versions, &wanted.to_string(), &mut kept);
            self.notes.extend(kept.iter().map(|it| format!("{it} was changed here, and stays so")));
            if spec.as_ref() == current {
                continue;
            }
            let labels = present.map(|it| &it.labels).or(new.map(|it| &it.labels));
            let (Some(spec), Some(labels)) = (spec, labels.cloned()) else {
                self.deletes.push(wanted);
                continue;
            };
            if wanted.kind == Kind::Secret && present.is_none() {
                self.notes
                    .push(format!("{wanted} is new: set its value with `watchkeep secret set`"));
            }
            self.puts.push(Declared { kind: wanted.kind, name: wanted.name, labels, spec });
        }
    }
}

/// How many texts of `declared` the objects still have.
fn common_texts(declared: &[Declared], current: &[&Resource]) -> usize {
    fn add<'v>(value: &'v Value, texts: &mut BTreeSet<&'v str>) {
        match value {
            Value::String(text) => drop(texts.insert(text)),
            Value::Array(items) => items.iter().for_each(|it| add(it, texts)),
            Value::Object(fields) => fields.values().for_each(|it| add(it, texts)),
            _ => {}
        }
    }
    let mut wanted = BTreeSet::new();
    let mut present = BTreeSet::new();
    declared.iter().for_each(|it| add(&it.spec, &mut wanted));
    current.iter().for_each(|it| add(&it.spec, &mut present));
    wanted.intersection(&present).count()
}
