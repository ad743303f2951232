//! Fills the form's values into a template. A value that refers to an empty field is dropped, and so is a list or
//! mapping that becomes empty by that. So an optional field needs no condition.

use super::FormValues;
use serde_json::{Map, Value};

/// A reserved key: the mapping is kept only if the field that it names is filled in.
pub(super) const WHEN: &str = "when";
/// Beside [`WHEN`]: the value that replaces the mapping if that field is empty.
const OTHERWISE: &str = "otherwise";

/// Fills in a template; `None` = nothing of it is left.
pub(super) fn fill(template: &Value, form_values: &FormValues) -> Option<Value> {
    Filler { form_values, shows_secrets: false }.value(template)
}

/// As [`fill`], for the value of a secret: it may hold passwords.
pub(super) fn fill_secret(template: &Value, form_values: &FormValues) -> Option<Value> {
    Filler { form_values, shows_secrets: true }.value(template)
}

/// Fills in one line; `None` = a field that it needs is empty.
pub(super) fn fill_text(template: &str, form_values: &FormValues) -> Option<String> {
    Filler { form_values, shows_secrets: false }.line(template)
}

struct Filler<'a> {
    form_values: &'a FormValues,
    shows_secrets: bool,
}

impl Filler<'_> {
    fn value(&self, template: &Value) -> Option<Value> {
        match template {
            Value::String(text) => self.text(text),
            Value::Array(items) => {
                let filled: Vec<Value> = items.iter().filter_map(|item| self.value(item)).collect();
                (items.is_empty() || !filled.is_empty()).then_some(Value::Array(filled))
            }
            Value::Object(fields) => {
                let when = fields.get(WHEN).and_then(Value::as_str);
                if when.is_some_and(|field| !self.form_values.has(field)) {
                    return self.value(fields.get(OTHERWISE)?);
                }
                let is_content = |name: &str| name != WHEN && (when.is_none() || name != OTHERWISE);
                let fields = fields.iter().filter(|(name, _)| is_content(name));
                let mut was_empty = true;
                let mut filled = Map::new();
                for (name, value) in fields {
                    was_empty = false;
                    filled.extend(self.value(value).map(|value| (name.clone(), value)));
                }
                (was_empty || !filled.is_empty()).then_some(Value::Object(filled))
            }
            plain => Some(plain.clone()),
        }
    }

    /// A text that is only one placeholder becomes the field's value, which may be a list.
    fn text(&self, text: &str) -> Option<Value> {
        let alone = text.strip_prefix("${").and_then(|rest| rest.strip_suffix('}'));
        if let Some(value) = alone.and_then(|field| self.form_values.other(field)) {
            return Some(value.clone());
        }
        match alone.and_then(|field| self.form_values.list(field)) {
            Some(texts) => Some(texts.into()),
            None => self.line(text).map(Value::String),
        }
    }

    fn line(&self, text: &str) -> Option<String> {
        let mut filled = String::new();
        let mut rest = text;
        while let Some((before, after)) = rest.split_once("${") {
            let (field, after) = after.split_once('}')?;
            filled.push_str(before);
            filled.push_str(self.one(field)?);
            rest = after;
        }
        filled.push_str(rest);
        Some(filled)
    }

    fn one(&self, field: &str) -> Option<&str> {
        let secret = self.form_values.secret(field).filter(|_| self.shows_secrets);
        self.form_values.text(field).or_else(|| secret.map(|secret| secret.expose().as_str()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::collections::BTreeMap;

    fn form_values() -> FormValues {
        let pack = json!({
            "name": "x", "title": {"en": "", "zh": ""}, "about": {"en": "", "zh": ""},
            "manual": {"en": "", "zh": ""}, "monitor": {"type": "service", "alert": "XDown"},
            "fields": [
                {"name": "user", "title": {"en": "", "zh": ""}},
                {"name": "empty", "title": {"en": "", "zh": ""}, "optional": true},
                {"name": "hosts", "type": "hosts", "title": {"en": "", "zh": ""}},
                {"name": "password", "type": "secret", "title": {"en": "", "zh": ""}},
            ],
        });
        let pack: super::super::Pack = serde_json::from_value(pack).unwrap();
        let values = json!({"user": "ann", "hosts": "a, b"});
        let secrets = BTreeMap::from([(
            "password".to_owned(),
            watchkeep_base::redact::Secret::new("a\"b".to_owned()),
        )]);
        pack.form_values(serde_json::from_value(values).unwrap(), secrets).unwrap()
    }

    #[test]
    fn values_with_an_empty_field_are_dropped_and_so_are_emptied_containers() {
        let template = json!({
            "hosts": "${hosts}",
            "flags": {"user": "${user}@db", "as": "${empty}", "both": "${user}${empty}"},
            "labels": {"x": "${empty}"},
            "secrets": [{"when": "password", "name": "p"}, {"when": "empty", "name": "q"}],
            "kept": {},
            "n": 1,
        });
        let filled = json!({
            "hosts": ["a", "b"], "flags": {"user": "ann@db"}, "secrets": [{"name": "p"}],
            "kept": {}, "n": 1,
        });
        assert_eq!(fill(&template, &form_values()), Some(filled));
        assert_eq!(fill(&json!({"x": ["${empty}"]}), &form_values()), None);
        assert_eq!(fill(&json!("${user} and ${nobody}"), &form_values()), None);
    }

    #[test]
    fn a_password_gets_into_nothing_but_the_value_of_a_secret() {
        let template = json!({"client": {"password": "${password}"}});
        assert_eq!(fill(&template, &form_values()), None);
        let value = fill_secret(&template, &form_values()).unwrap();
        assert_eq!(value.to_string(), r#"{"client":{"password":"a\"b"}}"#);
    }
}
