//! Confines the objects of scoped authors to their project: no dimension labels of their own, expressions
//! that read only the project's series, and no queries in templates. `authorize` calls it only for
//! such authors.
//!
//! Parts that are already in the stored object are not checked again, since the author did not change them.
//! `rules::confinement` then confines all expressions of a changed group, for every author.

use crate::template_may_query;
use serde_json::Value;
use std::{collections::HashSet, time::Duration};
use watchkeep_model::duration::parse_duration;
use watchkeep_model::{Kind, resource::Declared, spec::RuleGroup};
use watchkeep_protocol::problem::ProblemItem;
use watchkeep_scope::{Projects, access::DIMENSIONS, promql};

/// Shortest interval of a group, because all projects share Prometheus.
const MIN_INTERVAL: Duration = Duration::from_secs(5);
/// Longest template, because Prometheus runs it for each alert.
const TEMPLATE_MAX_BYTES: usize = 16 * 1024;

/// Confines an object to its project. `stored` is the current spec under its name.
/// Returns the fields that cannot be confined.
pub fn confine(declared: &mut Declared, stored: Option<&Value>) -> Vec<ProblemItem> {
    let known = ExistingRules::of(stored, &declared.spec);
    let mut errors = Vec::new();
    for place in dimension_labels(&declared.spec, &known) {
        let message = "dimensions come from the project alone";
        errors.push(error(declared, &place, "WK-1023", message.to_owned()));
    }
    if declared.kind == Kind::RuleGroup
        // Validation reports a spec of the wrong shape.
        && let Ok(group) = serde_json::from_value::<RuleGroup>(declared.spec.clone())
    {
        confine_group(declared, &group, &known, &mut errors);
    }
    errors
}

/// The parts that the stored object already has, if it is in the same project.
struct ExistingRules<'a> {
    spec: &'a Value,
    expressions: HashSet<&'a str>,
    /// Name of the rule (empty = the object itself), `labels` or `annotations`, name and text.
    texts: HashSet<[&'a str; 4]>,
}

impl<'a> ExistingRules<'a> {
    fn of(stored: Option<&'a Value>, declared: &Value) -> Self {
        let spec = stored.filter(|stored| stored["project"] == declared["project"]);
        let spec = spec.unwrap_or(&Value::Null);
        let rules = spec["rules"].as_array().into_iter().flatten();
        let expressions = rules.clone().filter_map(|rule| rule["expr"].as_str()).collect();
        let mut texts = HashSet::new();
        for (rule, of) in [("", spec)].into_iter().chain(rules.map(|rule| (name_of(rule), rule))) {
            for field in ["labels", "annotations"] {
                for (name, text) in of[field].as_object().into_iter().flatten() {
                    texts.extend(text.as_str().map(|text| [rule, field, name.as_str(), text]));
                }
            }
        }
        Self { spec, expressions, texts }
    }

    fn has(&self, rule: &str, field: &str, name: &str, text: &str) -> bool {
        self.texts.contains(&[rule, field, name, text])
    }
}

fn name_of(rule: &Value) -> &str {
    rule["alert"].as_str().or_else(|| rule["record"].as_str()).unwrap_or_default()
}

fn error(declared: &Declared, place: &str, code: &'static str, message: String) -> ProblemItem {
    ProblemItem::new(format!("{}/{}/spec/{place}", declared.kind, declared.name), code, message)
}

/// Paths of the labels of rules and targets that set a dimension. Even one that the project does not have
/// is refused, because it would route notifications to another department or owner.
fn dimension_labels(spec: &Value, known: &ExistingRules<'_>) -> Vec<String> {
    let rules = spec["rules"].as_array().into_iter().flatten().enumerate();
    let of_rules = rules
        .map(|(index, rule)| (format!("rules/{index}/labels"), name_of(rule), &rule["labels"]));
    let own = ("labels".to_owned(), "", &spec["labels"]);
    let dimension_labels = [own].into_iter().chain(of_rules).flat_map(|(place, rule, labels)| {
        let labels = labels.as_object().into_iter().flatten();
        let claimed = labels.filter(|(name, text)| {
            let is_known = || known.has(rule, "labels", name, text.as_str().unwrap_or_default());
            DIMENSIONS.contains(&name.as_str()) && !is_known()
        });
        claimed.map(|(name, _)| format!("{place}/{name}")).collect::<Vec<_>>()
    });
    dimension_labels.collect()
}

/// Puts the project's matcher into the stored expressions, so that users see exactly what runs.
fn confine_group(
    declared: &mut Declared,
    group: &RuleGroup,
    known: &ExistingRules<'_>,
    errors: &mut Vec<ProblemItem>,
) {
    let texts = templates(group, known);
    let project = Projects::only([group.project.as_str()]);
    for (index, rule) in group.rules.iter().enumerate() {
        if known.expressions.contains(rule.expr.as_str()) {
            continue;
        }
        match promql::confine(&rule.expr, &project) {
            Ok(expr) => declared.spec["rules"][index]["expr"] = expr.into(),
            Err(fault) => {
                let place = format!("rules/{index}/expr");
                errors.push(error(declared, &place, "WK-1020", fault.to_string()));
            }
        }
    }
    // Zero is the global interval.
    let is_new = declared.spec["interval"] != known.spec["interval"];
    let interval = group.interval.as_deref().filter(|_| is_new);
    let interval = interval.and_then(|text| parse_duration(text).ok());
    if interval.is_some_and(|interval| !interval.is_zero() && interval < MIN_INTERVAL) {
        let min = MIN_INTERVAL.as_secs();
        let message = format!("within a scope, a group can be evaluated at most every {min} s");
        errors.push(error(declared, "interval", "WK-1022", message));
    }
    // Prometheus runs templates with access to all series.
    for (place, text) in texts {
        if text.len() > TEMPLATE_MAX_BYTES {
            let message =
                format!("within a scope, a text can have at most {TEMPLATE_MAX_BYTES} bytes");
            errors.push(error(declared, &place, "WK-1024", message));
        }
        if template_may_query(text) {
            let message = "within a scope, a template cannot use `query`";
            errors.push(error(declared, &place, "WK-1024", message.to_owned()));
        }
    }
}

/// The group's new or changed templates, with their paths below the spec.
fn templates<'g>(group: &'g RuleGroup, known: &ExistingRules<'_>) -> Vec<(String, &'g str)> {
    let mut maps = vec![("labels".to_owned(), "", "labels", &group.labels)];
    for (index, rule) in group.rules.iter().enumerate() {
        let name = rule.alert.as_deref().or(rule.record.as_deref()).unwrap_or_default();
        maps.push((format!("rules/{index}/labels"), name, "labels", &rule.labels));
        let annotations = format!("rules/{index}/annotations");
        maps.push((annotations, name, "annotations", &rule.annotations));
    }
    let texts = maps.into_iter().flat_map(|(place, rule, field, texts)| {
        let new = texts.iter().filter(move |(name, text)| !known.has(rule, field, name, text));
        new.map(move |(name, text)| (format!("{place}/{name}"), text.as_str()))
    });
    texts.collect()
}
