//! Warns of an alert's value in its labels, which are its identity.

use crate::{code::Code, field_error::Findings, validate::prints_value};
use watchkeep_model::spec::{Rule, RuleGroup};

const MESSAGE: &str = "this label contains the alert's value, so each new value is a new alert: it is \
                       notified again, never escalates, and with `for` may never fire. Move the \
                       value to an annotation";

pub(crate) fn group(group: &RuleGroup, warnings: &mut Findings) {
    for (name, text) in &group.labels {
        let inherits = |it: &Rule| it.alert.is_some() && !it.labels.contains_key(name);
        if prints_value(text) && group.rules.iter().any(inherits) {
            warnings.spec(format_args!("labels/{name}"), Code::ValueInLabel, MESSAGE);
        }
    }
    for (position, it) in group.rules.iter().enumerate() {
        rule(&format!("rules/{position}"), it, warnings);
    }
}

pub(super) fn rule(path: &str, rule: &Rule, warnings: &mut Findings) {
    for (name, text) in &rule.labels {
        if rule.alert.is_some() && prints_value(text) {
            warnings.spec(format_args!("{path}/labels/{name}"), Code::ValueInLabel, MESSAGE);
        }
    }
}
