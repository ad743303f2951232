//! Reads a service's form back from its objects. The form is not stored, since people also edit the objects.

use super::{
    Field, FieldKind, FormValues, InputValue, MONITOR_KINDS, Pack, Template, check::references,
    declare::NAME, fill::WHEN, pattern::capture,
};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_model::{Resource, monitor};

/// The form of a service as it is now.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct StoredForm {
    /// Empty if its monitors are called by their addresses.
    pub title: String,
    /// Every field but the sealed ones.
    pub values: BTreeMap<String, InputValue>,
    /// Fields that went into a secret that exists. They cannot be read.
    pub sealed: BTreeSet<String>,
}

impl Pack {
    /// `objects` are those of the service.
    #[must_use]
    pub fn stored_form(&self, service: &str, objects: &[&Resource]) -> StoredForm {
        let recovered = self.recovered(self, service, objects);
        let existing = self.own.iter().filter(|it| it.find(service, objects).is_some());
        let sealed: BTreeSet<String> = existing.flat_map(|it| self.sealed_fields(it)).collect();
        let readable = self
            .fields
            .iter()
            .filter(|it| it.kind != FieldKind::Secret && !sealed.contains(&it.name));
        let title = objects
            .iter()
            .filter(|it| MONITOR_KINDS.contains(&it.kind))
            .find_map(|it| it.spec["title"].as_str().or_else(|| monitor::chosen_name(&it.labels)));
        StoredForm {
            title: title.unwrap_or_default().to_owned(),
            values: readable.map(|it| (it.name.clone(), input(it, &recovered))).collect(),
            sealed,
        }
    }

    /// The fields that only the value of this secret holds.
    pub(super) fn sealed_fields(&self, template: &Template) -> BTreeSet<String> {
        let (mut inside, mut readable, mut conditions) = Default::default();
        template.value.iter().for_each(|it| references(it, &mut inside, &mut conditions));
        let others = self.own.iter().filter(|it| it.value.is_none());
        others.for_each(|it| references(&it.spec, &mut readable, &mut conditions));
        inside.difference(&readable).filter(|it| **it != NAME).map(|it| (*it).to_owned()).collect()
    }

    /// Recovers the form of a service that this version of the pack made. Fields that are new in `target` get their defaults.
    pub(super) fn recovered(
        &self,
        target: &Self,
        service: &str,
        objects: &[&Resource],
    ) -> FormValues {
        let mut values = FormValues::default();
        for field in target.fields.iter().filter(|it| self.field(&it.name).is_none()) {
            values.set_default(field);
        }
        for template in &self.own {
            let Some(object) = template.find(service, objects) else { continue };
            recover(&template.spec, &object.spec, &mut values);
            let condition =
                template.when.iter().filter(|it| self.sealed_fields(template).contains(*it));
            condition.for_each(|field| values.recover_secret(field));
            let flag = template.when.as_ref().and_then(|it| self.field(it));
            if let Some(flag) = flag.filter(|it| it.kind == FieldKind::Flag) {
                values.recover(&flag.name, &Value::Bool(true));
            }
        }
        values
    }
}

impl Template {
    pub(super) fn find<'o>(&self, service: &str, objects: &[&'o Resource]) -> Option<&'o Resource> {
        let name = self.name.replace("${name}", service);
        objects.iter().copied().find(|it| it.kind == self.kind && it.name.as_str() == name)
    }
}

/// Extracts the values of a template's placeholders from the filled-in result.
pub(super) fn recover(template: &Value, value: &Value, values: &mut FormValues) {
    match (template, value) {
        (Value::Object(fields), Value::Object(present)) => {
            for (name, template) in fields.iter().filter(|(name, _)| *name != WHEN) {
                present.get(name).into_iter().for_each(|value| recover(template, value, values));
            }
        }
        (Value::Array(items), Value::Array(present)) if items.len() == present.len() => {
            items.iter().zip(present).for_each(|(item, value)| recover(item, value, values));
        }
        (Value::String(template), _) => {
            let mut pieces = template.split("${");
            let mut literals: Vec<&str> = pieces.next().into_iter().collect();
            let (fields, after): (Vec<&str>, Vec<&str>) =
                pieces.filter_map(|it| it.split_once('}')).unzip();
            literals.extend(after);
            let found: Vec<Value> = match value.as_str() {
                _ if literals == ["", ""] => vec![value.clone()],
                Some(text) => {
                    capture(&literals, text).into_iter().flatten().map(Value::from).collect()
                }
                None => Vec::new(),
            };
            for (field, value) in fields.into_iter().zip(found).filter(|(field, _)| *field != NAME)
            {
                values.recover(field, &value);
            }
        }
        _ => {}
    }
}

fn input(field: &Field, values: &FormValues) -> InputValue {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let name = &field.name;
    let own = values.text(&field.name).unwrap_or_default();
    match (field.kind, values.other(name)) {
        (FieldKind::Flag, other) => {
            InputValue::One((values.has(name) && other != Some(&Value::Bool(false))).to_string())
        }
        (FieldKind::Headers, Some(Value::Object(headers))) => {
            let lines = headers.iter().map(|(name, value)| format!("{name}: {}", text(value)));
            InputValue::One(lines.collect::<Vec<_>>().join("\n"))
        }
        (_, Some(Value::Array(items))) => InputValue::Many(items.iter().map(text).collect()),
        (_, Some(other)) => InputValue::One(text(other)),
        (_, None) => InputValue::One(own.to_owned()),
    }
}
