//! What a newer release changes in the objects that a pack has declared. People edit these objects, so a text is
//! replaced only where it is still the one that came with the pack.

use super::{PACK, Pack};
use serde::Deserialize;
use serde_json::Value;
use watchkeep_model::{
    Kind, Resource, cluster::DeclaredState, language::Language, name::NameError, resource::Declared,
};

/// The changes of one release. A cluster gets them once, so what an admin removes afterwards stays removed.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Update {
    /// The edition of the built-in rules that brings it.
    pub edition: u32,
    /// Names of shared objects that are new.
    #[serde(default)]
    adds: Vec<String>,
    /// Expressions and annotations of rules that have changed.
    #[serde(default)]
    replaces: Vec<Replacement>,
}

/// Each side is a text, or one for each language.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
struct Replacement {
    old: Value,
    new: Value,
}

impl Pack {
    /// The objects to put into a cluster that has had all updates up to `edition`. New ones are in `language`.
    ///
    /// # Errors
    /// An object of the pack has an invalid name.
    pub fn updated(
        &self,
        state: &DeclaredState,
        edition: u32,
        language: Language,
    ) -> Result<Vec<Declared>, NameError> {
        let updates = || self.updates.iter().filter(|update| update.edition > edition);
        let is_own =
            |it: &&Resource| it.labels.get(PACK).is_some_and(|it| it == self.name.as_str());
        let groups: Vec<&Resource> = state.of(Kind::RuleGroup).filter(is_own).collect();
        if groups.is_empty() {
            return Ok(Vec::new());
        }
        let mut puts = self.shared(language)?;
        puts.retain(|it| {
            updates().flat_map(|update| &update.adds).any(|name| name == it.name.as_str())
                && state.get(it.kind, it.name.as_str()).is_none()
        });
        for group in groups {
            let mut spec = (*group.spec).clone();
            for Replacement { old, new } in updates().flat_map(|update| &update.replaces) {
                for language in [Language::En, Language::Zh] {
                    replace(&mut spec, &language.spoken(old), &language.spoken(new));
                }
            }
            if spec != *group.spec {
                let (name, labels) = (group.name.clone(), group.labels.clone());
                puts.push(Declared { kind: group.kind, name, labels, spec });
            }
        }
        Ok(puts)
    }
}

fn replace(value: &mut Value, old: &Value, new: &Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| replace(item, old, new)),
        Value::Object(fields) => fields.values_mut().for_each(|field| replace(field, old, new)),
        text if text == old => text.clone_from(new),
        _ => {}
    }
}
