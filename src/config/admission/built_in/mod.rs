//! The rules with which Watchkeep monitors itself. They are an ordinary rule group that exists from the first start,
//! and that admins can change or remove like any other.
//!
//! The last delivered version is stored next to it, so a newer release updates only what nobody
//! has changed, and does not restore removed rules. Rejected: rendering the rules from the binary, because
//! nodes of different releases would run different rules, and changing one would need a separate kind.

mod keeper;

pub use keeper::{Keeper, UNPROVEN_GROUPS, finding_detail, is_delivered};

use serde::Deserialize;
use std::{collections::BTreeMap, sync::LazyLock};
use watchkeep_model::{
    label::Labels,
    language::Text,
    spec::{Rule, RuleGroup},
};
use watchkeep_pack::Translations;

/// Name of the group.
pub const GROUP: &str = "watchkeep";
/// Label of the object that says where it came from.
pub const ORIGIN: (&str, &str) = ("origin", "watchkeep");

/// Increase it with every change of [`RULES`] or of a pack's rules. It keeps an older release in the cluster
/// from reverting them.
const EDITION: u32 = 25;
const RULES: &str = include_str!("rules.yml");

/// The state of a built-in rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BuiltIn {
    /// Unchanged.
    Original,
    /// A user has changed it.
    Changed,
}

impl BuiltIn {
    /// The state of a rule in `group`; `None` if it is not built in.
    #[must_use]
    pub fn of(group: &str, rule: &Rule) -> Option<Self> {
        let original = shipped().rules.iter().find(|original| original.alert == rule.alert);
        let original = original.filter(|_| group == GROUP)?;
        Some(if original == rule { Self::Original } else { Self::Changed })
    }

    /// `original` or `changed`
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Original => "original",
            Self::Changed => "changed",
        }
    }
}

/// The group as this release has it.
fn shipped() -> &'static RuleGroup {
    static SHIPPED: LazyLock<RuleGroup> = LazyLock::new(|| {
        let file: RuleFile = serde_saphyr::from_str(RULES).unwrap_or_default();
        let rules = file.groups.into_iter().flat_map(|group| group.rules).collect();
        RuleGroup {
            fallback: None,
            replaces_packs: None,
            title: String::new(),
            project: String::new(),
            read_all_projects: false,
            interval: None,
            limit: None,
            query_offset: None,
            labels: Labels::new(),
            rules,
        }
    });
    &SHIPPED
}

/// Adds the texts of the built-in rules, in English and Chinese.
pub fn add_translations(translations: &mut Translations) {
    for (alert, text) in texts() {
        translations.add(alert, &text);
    }
}

fn texts() -> Vec<(&'static str, Text)> {
    let chinese: BTreeMap<String, Labels> =
        serde_saphyr::from_str(include_str!("texts.zh.yml")).unwrap_or_default();
    let mut texts = Vec::new();
    for rule in &shipped().rules {
        let alert = rule.alert.as_deref().unwrap_or_default();
        texts.extend(rule.annotations.iter().filter_map(|(name, en)| {
            Some((alert, Text { en: en.clone(), zh: chinese.get(alert)?.get(name)?.clone() }))
        }));
    }
    texts
}

/// As much of Prometheus' format as [`RULES`] uses.
#[derive(Default, Deserialize)]
struct RuleFile {
    groups: Vec<FileGroup>,
}

#[derive(Deserialize)]
struct FileGroup {
    rules: Vec<Rule>,
}

#[cfg(test)]
mod tests;
