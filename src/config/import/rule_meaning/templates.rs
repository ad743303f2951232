//! Rewrites the templates in a rule's labels and annotations.

use super::{Change, RuleContext};
use serde_json::json;
use watchkeep_admission::rules::confinement::calls_query;
use watchkeep_model::label::normalised_bound;

/// What precedes the name of a label in a template.
const LABEL: [&str; 6] =
    ["$labels.", ".Labels.", "$labels \"", ".Labels \"", "label \"", "ByLabel \""];
const EXTERNAL_LABEL: [&str; 3] = ["$externalLabels.", "$.ExternalLabels.", ".ExternalLabels."];
/// A query is usually a format for `printf`, which cannot be parsed as PromQL.
const LABEL_IN_QUERY: [&str; 5] = ["{ ", "{", ", ", ",", "("];
const BOUND: [&str; 6] = ["le=\\\"", "le=\"", "le='", "quantile=\\\"", "quantile=\"", "quantile='"];

impl RuleContext {
    pub(super) fn rewrite_template(&self, text: &mut String) -> Vec<Change> {
        let renamed =
            |prefix: &str, name: &str| Some(format!("{prefix}{}", self.set_up.renamed.get(name)?));
        let both_spellings = |prefix: &str, bound: &str| {
            let new = normalised_bound("le", bound).filter(|_| self.is_prometheus_2)?;
            let pattern = format!("{bound}|{new}").replace('.', "[.]").replace('+', "[+]");
            Some(format!("{}{pattern}", prefix.replace('=', "=~")))
        };
        let value = |_: &str, name: &str| {
            let labels = self.external_labels.as_ref()?;
            Some(json!(labels.get(name).map_or("", String::as_str)).to_string())
        };
        let mut changes = Vec::from_iter(replace(text, &LABEL, &renamed).then_some(Change::Label));
        if calls_query(text) {
            replace(text, &LABEL_IN_QUERY, &renamed);
            replace(text, &BOUND, &both_spellings);
            changes.extend(self.set_up.matcher().map(|_| Change::QueryInText));
        }
        changes.extend(replace(text, &EXTERNAL_LABEL, &value).then_some(Change::ExternalLabel));
        changes.extend(text.contains("xternalLabels").then_some(Change::UnknownExternalLabel));
        changes
    }
}

/// In the actions of a template, replaces a prefix and the name or number behind it. Returns whether the text has changed.
fn replace(
    text: &mut String,
    prefixes: &[&str],
    new: &dyn Fn(&str, &str) -> Option<String>,
) -> bool {
    let mut result = String::new();
    let mut rest = text.as_str();
    let mut is_in_action = false;
    while let Some(first) = rest.chars().next() {
        is_in_action = rest.starts_with("{{") || (is_in_action && !rest.starts_with("}}"));
        let found = prefixes.iter().filter(|_| is_in_action).find_map(|prefix| {
            let behind = rest.strip_prefix(*prefix)?;
            let signs = if behind.starts_with(char::is_numeric) { ".+-" } else { "_" };
            let word = behind.split(|c: char| !c.is_alphanumeric() && !signs.contains(c)).next()?;
            Some((new(prefix, word)?, prefix.len() + word.len()))
        });
        let (part, length) = found.unwrap_or_else(|| (first.to_string(), first.len_utf8()));
        result.push_str(&part);
        rest = &rest[length..];
    }
    result != std::mem::replace(text, result.clone())
}
