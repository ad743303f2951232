//! Releases up to 0.5.0 did not record which rules of packs they had delivered. `editions.json` brings their rules to
//! those of 0.5.0 by search and replace, and `rules.json` stands in for the record of 0.5.0. Neither file ever changes.

use super::{Pack, shipped::RulesByPack};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_model::language::Language;

pub(super) fn rules() -> serde_json::Result<RulesByPack> {
    serde_json::from_str(include_str!("rules.json"))
}

/// The updates that a cluster has yet to get, by pack.
pub(super) struct Editions(BTreeMap<String, Vec<Update>>);

/// The changes of one edition to one pack.
#[derive(Deserialize)]
struct Update {
    edition: u32,
    /// Names of shared objects that are new.
    #[serde(default)]
    adds: Vec<String>,
    /// Expressions and annotations of rules that have changed.
    #[serde(default)]
    replaces: Vec<Replacement>,
    /// Parts of such texts. They are replaced in rules that people have edited, too, since they are fixes of security.
    #[serde(default)]
    patches: Vec<Patch>,
}

#[derive(Deserialize)]
struct Patch {
    old: String,
    new: String,
}

/// Each side is a text, or one for each language.
#[derive(Deserialize)]
struct Replacement {
    old: Value,
    new: Value,
}

impl Editions {
    pub(super) fn after(edition: u32) -> serde_json::Result<Self> {
        let mut editions = Self(serde_json::from_str(include_str!("editions.json"))?);
        editions.0.values_mut().for_each(|updates| updates.retain(|it| it.edition > edition));
        Ok(editions)
    }

    fn of(&self, pack: &Pack) -> impl Iterator<Item = &Update> {
        self.0.get(pack.name.as_str()).into_iter().flatten()
    }

    pub(super) fn adds(&self, pack: &Pack, object: &str) -> bool {
        self.of(pack).flat_map(|update| &update.adds).any(|name| name == object)
    }

    pub(super) fn apply(&self, pack: &Pack, group: &mut Value) {
        self.replace(pack, group);
        for Patch { old, new } in self.of(pack).flat_map(|update| &update.patches) {
            edit(group, &|text| Some(text.replace(old, new)));
        }
        // A later edition replaces texts as an earlier one has patched them.
        self.replace(pack, group);
    }

    fn replace(&self, pack: &Pack, group: &mut Value) {
        for Replacement { old, new } in self.of(pack).flat_map(|update| &update.replaces) {
            for language in [Language::En, Language::Zh] {
                let old = language.localized(old);
                let new = language.localized(new);
                edit(group, &|text| new.as_str().filter(|_| old == text).map(Into::into));
            }
        }
    }
}

/// Changes each text for which `change` returns another.
fn edit(value: &mut Value, change: &dyn Fn(&str) -> Option<String>) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| edit(item, change)),
        Value::Object(fields) => fields.values_mut().for_each(|field| edit(field, change)),
        Value::String(text) => {
            if let Some(changed) = change(text) {
                *text = changed;
            }
        }
        _ => {}
    }
}
