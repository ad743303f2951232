//! Updates the rules that come with the product: what has changed since they were delivered is merged into what the
//! cluster has now. Nobody reviews this, so it does less than the `upgrade` of a pack from a file.

use super::{
    FormValues, Pack, built_in,
    fill::fill,
    frozen::{self, Editions},
    merge::{Versions, merge},
    recover::recover,
};
use serde_json::Value;
use std::collections::BTreeMap;
use watchkeep_model::{
    Kind, cluster::DeclaredState, language::Language, name::NameError, resource::Declared,
};

/// An alert that has taken over a part of what another one reported.
struct Split {
    from: &'static str,
    new: &'static str,
}

/// These are added with the update that narrows the other, which would otherwise cut off a notification.
const SPLITS: [Split; 1] = [Split { from: "HostOutOfMemory", new: "MemoryLimitReached" }];

/// The rules as the files of the packs have them, with placeholders and in all languages.
pub type RulesByPack = BTreeMap<String, Vec<Value>>;

/// Those of this release.
#[must_use]
pub fn rules() -> RulesByPack {
    let packs = built_in::all().iter();
    packs.map(|pack| (pack.name.to_string(), pack.rules().cloned().collect())).collect()
}

/// Applies the changes from `old` to `new` to the `current` rules. What users have changed, added, removed or moved
/// stays so.
#[must_use]
pub fn merge_rules(old: &[Value], current: &[Value], new: &[Value]) -> Vec<Value> {
    let updated = current.iter().filter_map(|rule| match same_name(old, rule) {
        Some(old) => merge_rule(old, rule, same_name(new, rule)),
        None => Some(rule.clone()),
    });
    let added = new.iter().filter(|it| same_name(old, it).or(same_name(current, it)).is_none());
    updated.chain(added.cloned()).collect()
}

/// A rule with the user's own expression stays whole, since a new delay, label or text may not fit it.
fn merge_rule(old: &Value, current: &Value, new: Option<&Value>) -> Option<Value> {
    if old["expr"] != current["expr"] {
        return Some(current.clone());
    }
    merge(Versions { old: Some(old), current: Some(current), new }, "", &mut Vec::new())
}

fn same_name<'r>(rules: impl IntoIterator<Item = &'r Value>, rule: &Value) -> Option<&'r Value> {
    rules.into_iter().find(|it| it["alert"] == rule["alert"] && it["record"] == rule["record"])
}

/// What a cluster last got of the built-in packs.
pub struct DeliveredPacks {
    rules: RulesByPack,
    editions: Editions,
}

impl DeliveredPacks {
    /// # Errors
    /// The frozen files cannot be read, which a test rules out.
    pub fn new(edition: u32, recorded: Option<RulesByPack>) -> serde_json::Result<Self> {
        let rules = recorded.map_or_else(frozen::rules, Ok)?;
        Ok(Self { rules, editions: Editions::after(edition)? })
    }

    /// The objects to write so that the packs in use have the rules of this release.
    ///
    /// # Errors
    /// An object of a pack has an invalid name.
    pub fn updates(&self, state: &DeclaredState) -> Result<Vec<Declared>, NameError> {
        let mut puts = Vec::new();
        for pack in built_in::all() {
            let is_replaced = state.get(Kind::PackDefinition, pack.name.as_str()).is_some();
            if !is_replaced && pack.rule_groups(state).next().is_some() {
                puts.extend(self.updates_of(pack, state)?);
            }
        }
        Ok(puts)
    }

    fn updates_of(&self, pack: &Pack, state: &DeclaredState) -> Result<Vec<Declared>, NameError> {
        let language = state.settings().language.unwrap_or_default();
        let delivered = self.rules.get(pack.name.as_str()).map_or(&[][..], Vec::as_slice);
        let mut puts = pack.shared(language)?;
        puts.retain(|it| {
            let name = it.name.as_str();
            self.editions.adds(pack, name) && state.get(it.kind, name).is_none()
        });
        for group in pack.rule_groups(state) {
            let mut spec = (*group.spec).clone();
            self.editions.apply(pack, &mut spec);
            for rule in spec["rules"].as_array_mut().into_iter().flatten() {
                if let Some(updated) = updated_rule(pack, delivered, rule, language) {
                    *rule = updated;
                }
            }
            if let Some(rules) = spec["rules"].as_array_mut() {
                rules.extend(
                    SPLITS
                        .iter()
                        .filter_map(|it| it.rule(pack, delivered, rules))
                        .collect::<Vec<_>>(),
                );
            }
            if spec != *group.spec {
                let name = group.name.clone();
                puts.push(Declared { kind: group.kind, name, labels: group.labels.clone(), spec });
            }
        }
        Ok(puts)
    }
}

impl Split {
    /// The new rule, if `updated` has the other one as this release ships it, and in its language.
    fn rule(&self, pack: &Pack, delivered: &[Value], updated: &[Value]) -> Option<Value> {
        let new = pack.rules().find(|it| it["alert"] == self.new)?;
        let from = pack.rules().find(|it| it["alert"] == self.from)?;
        let current = same_name(updated, from).filter(|it| it["expr"] == from["expr"])?;
        let is_new = same_name(delivered, new).or(same_name(updated, new)).is_none();
        let is_chinese = Language::Zh.localized(from)["annotations"] == current["annotations"];
        let language = if is_chinese { Language::Zh } else { Language::En };
        (is_new && current["disabled"] != true).then(|| language.localized(new))
    }
}

/// A pack is updated rule by rule, so it neither loses an alert, nor gains one that could page at once:
/// [`OfferedAlerts`](super::OfferedAlerts) has those.
fn updated_rule(
    pack: &Pack,
    delivered: &[Value],
    rule: &Value,
    language: Language,
) -> Option<Value> {
    let old = same_name(delivered, rule)?;
    // The rule may have been declared in another language than the cluster's.
    let has_its_summary = |it: &Language| {
        it.localized(&old["annotations"]["summary"]) == rule["annotations"]["summary"]
    };
    let language = [language, Language::En, Language::Zh]
        .into_iter()
        .find(has_its_summary)
        .unwrap_or(language);
    let old = language.localized(old);
    let new = language.localized(same_name(pack.rules(), rule)?);
    // Thresholds from the form are part of the expression.
    let mut values = FormValues::default();
    pack.fields.iter().for_each(|field| values.set_default(field));
    recover(&old, rule, &mut values);
    merge_rule(&fill(&old, &values)?, rule, Some(&fill(&new, &values)?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::PACK;
    use serde_json::json;
    use watchkeep_model::fixture;

    /// The rules of a pack's group after the update. The group has another name than in the pack.
    fn updated(delivered: &DeliveredPacks, pack: &str, rules: Value) -> Value {
        let mut state = fixture::empty();
        state.suppose(&Declared {
            kind: Kind::RuleGroup,
            name: "renamed".parse().unwrap(),
            labels: [(PACK.to_owned(), pack.to_owned())].into(),
            spec: json!({"rules": rules}),
        });
        delivered.updates(&state).unwrap().pop().map_or(rules, |it| it.spec["rules"].clone())
    }

    #[test]
    fn a_change_arrives_unless_the_user_has_changed_that_field_or_the_expression() {
        let rule = |expr: &str, wait: &str| json!({"alert": "A", "expr": expr, "for": wait});
        for (current, expected) in [
            (vec![rule("old", "5m")], vec![rule("new", "1m")]),
            (vec![rule("old", "9m")], vec![rule("new", "9m")]),
            (
                vec![rule("own", "5m"), rule("old", "5m")],
                vec![rule("own", "5m"), rule("new", "1m")],
            ),
            (vec![], vec![]),
        ] {
            assert_eq!(merge_rules(&[rule("old", "5m")], &current, &[rule("new", "1m")]), expected);
        }
    }

    #[test]
    fn a_pack_keeps_its_thresholds_and_language_and_neither_gains_nor_loses_a_rule() {
        let rule = |expr: &str, summary: Value| json!({"alert": "HostCpuBusy", "expr": expr, "annotations": {"summary": summary}});
        let dropped = json!({"alert": "Dropped", "expr": "up"});
        let old = vec![rule("cpu > ${cpu}", json!({"en": "busy", "zh": "忙"})), dropped.clone()];
        let delivered = DeliveredPacks::new(22, Some([("node".to_owned(), old)].into())).unwrap();
        let rules = updated(&delivered, "node", json!([rule("cpu > 70", json!("忙")), dropped]));
        assert!(rules[0]["expr"].as_str().unwrap().ends_with("* 100 > 70"), "{rules}");
        assert!(rules[0]["annotations"]["summary"].as_str().unwrap().contains("使用率"), "{rules}");
        assert_eq!(rules.as_array().unwrap()[1..], [dropped]);
    }

    #[test]
    fn untouched_rules_without_a_record_become_those_of_this_release() {
        let delivered = DeliveredPacks::new(20, None).unwrap();
        for (name, old) in &delivered.rules {
            let pack = built_in::get(name).unwrap();
            let mut new: Vec<_> =
                old.iter().map(|it| same_name(pack.rules(), it).unwrap_or(it)).collect();
            new.extend(pack.rules().filter(|it| it["alert"] == "MemoryLimitReached"));
            for language in [Language::En, Language::Zh] {
                let rules = updated(&delivered, name, language.localized(&json!(old)));
                assert_eq!(rules, language.localized(&json!(new)), "{name}");
            }
        }
    }

    #[test]
    fn the_rules_of_a_pack_differ_by_name() {
        for rules in rules().values() {
            rules.iter().for_each(|rule| assert_eq!(same_name(rules, rule), Some(rule)));
        }
    }
}
