//! What a newer release changes in the objects that a pack has declared. People edit these objects, so a text is
//! replaced only where it is still the one that came with the pack.

use super::Pack;
use serde::Deserialize;
use serde_json::Value;
use watchkeep_model::{
    Resource, cluster::DeclaredState, language::Language, name::NameError, resource::Declared,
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
    /// Parts of such texts. They are replaced in rules that people have edited, too, so they suit fixes of security.
    #[serde(default)]
    patches: Vec<Patch>,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
struct Patch {
    old: String,
    new: String,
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
        let groups: Vec<&Resource> = self.rule_groups(state).collect();
        if groups.is_empty() {
            return Ok(Vec::new());
        }
        let mut puts = self.shared(language)?;
        puts.retain(|it| {
            updates().flat_map(|update| &update.adds).any(|name| name == it.name.as_str())
                && state.get(it.kind, it.name.as_str()).is_none()
        });
        let replace = |spec: &mut Value| {
            for Replacement { old, new } in updates().flat_map(|update| &update.replaces) {
                for language in [Language::En, Language::Zh] {
                    let (old, new) = (language.localized(old), language.localized(new));
                    edit(spec, &|text| new.as_str().filter(|_| old == text).map(Into::into));
                }
            }
        };
        for group in groups {
            let mut spec = (*group.spec).clone();
            replace(&mut spec);
            for Patch { old, new } in updates().flat_map(|update| &update.patches) {
                edit(&mut spec, &|text| Some(text.replace(old, new)));
            }
            // A later edition replaces texts as an earlier one has patched them.
            replace(&mut spec);
            if spec != *group.spec {
                let (name, labels) = (group.name.clone(), group.labels.clone());
                puts.push(Declared { kind: group.kind, name, labels, spec });
            }
        }
        Ok(puts)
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
