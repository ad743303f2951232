//! The rules by which Watchkeep watches itself: an ordinary rule group that is there from the first
//! start, and that admins change and remove like any other.
//!
//! What was last delivered is kept beside it. So a newer release changes what nobody here has
//! changed, rule by rule, and brings back nothing that was removed. Rejected: rendering the rules out
//! of the binary (two nodes of different releases would run different rules, and changing one would
//! need a kind of its own).

mod keeper;
mod merge;

pub use keeper::{Keeper, UNPROVEN_GROUPS, is_delivered};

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

/// Grows with every change of [`RULES`] and every update of a pack: an older release in the cluster takes nothing
/// back.
const EDITION: u32 = 13;
const RULES: &str = include_str!("rules.yml");

/// What became of a rule that came with the product.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BuiltIn {
    /// It is as it came.
    Original,
    /// Somebody here has changed it.
    Changed,
}

impl BuiltIn {
    /// Of a rule in the group of this name; `None` = it did not come with the product.
    #[must_use]
    pub fn of(group: &str, rule: &Rule) -> Option<Self> {
        let came = shipped().rules.iter().find(|came| came.alert == rule.alert);
        let came = came.filter(|_| group == GROUP)?;
        Some(if came == rule { Self::Original } else { Self::Changed })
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
        RuleGroup { rules, ..merge::nothing() }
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
