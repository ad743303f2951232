//! Typed access to a file's values. Collects errors, omissions and notes with their positions.

use super::names::Names;
use crate::{Omission, SecretValue, set_up::SetUp};
use serde_json::{Map, Value};
use watchkeep_admission::{code::Code, document::Positions, field_error::FieldError};
use watchkeep_model::duration::parse_duration;
use watchkeep_model::{Kind, cluster::DeclaredState};

pub(super) struct Reader {
    places: Positions,
    pub(super) set_up: SetUp,
    state: DeclaredState,
    pub(super) errors: Vec<FieldError>,
    pub(super) left_out: Vec<Omission>,
    pub(super) to_do: Vec<Omission>,
    pub(super) values: Vec<SecretValue>,
}

/// Appends a step to a path in the file.
pub(super) fn child_path(path: &str, step: impl std::fmt::Display) -> String {
    if path.is_empty() { step.to_string() } else { format!("{path}/{step}") }
}

impl Reader {
    pub(super) fn new(places: Positions, set_up: &SetUp, state: &DeclaredState) -> Self {
        let left_out = Vec::new();
        let to_do = Vec::new();
        let values = Vec::new();
        let set_up = set_up.clone();
        let state = state.clone();
        Self { places, set_up, state, errors: Vec::new(), left_out, to_do, values }
    }

    /// Names for objects of these kinds, without those of other set-ups.
    pub(super) fn names(&self, kinds: &[Kind]) -> Names {
        let objects = kinds.iter().flat_map(|kind| self.state.of(*kind));
        Names(objects.filter(|it| self.set_up.is_foreign(it)).map(|it| it.name.clone()).collect())
    }

    pub(super) fn error(&mut self, path: &str, code: Code, message: impl Into<String>) {
        let place = self.places.at(path);
        self.errors.push(FieldError {
            line: place.map(|at| at.0),
            column: place.map(|at| at.1),
            ..FieldError::new(path, code, message)
        });
    }

    pub(super) fn bad(&mut self, path: &str, message: impl Into<String>) {
        self.error(path, Code::BadValue, message);
    }

    pub(super) fn left_out(&mut self, path: &str, message: impl Into<String>) {
        self.left_out.push(self.omission(path, message.into()));
    }

    /// Records a note that does not affect who is notified.
    pub(super) fn note(&mut self, path: &str, message: impl Into<String>) {
        self.to_do.push(self.omission(path, message.into()));
    }

    pub(super) fn line(&self, path: &str) -> Option<u32> {
        self.places.at(path).map(|at| at.0)
    }

    fn omission(&self, path: &str, message: String) -> Omission {
        Omission { path: path.to_owned(), line: self.line(path), message }
    }

    pub(super) fn known_fields(&mut self, path: &str, map: &Map<String, Value>, known: &[&str]) {
        for field in map.keys().filter(|field| !known.contains(&field.as_str())) {
            let message = format!("unknown field; known fields: {}", known.join(", "));
            self.error(&child_path(path, field), Code::UnknownField, message);
        }
    }

    /// A map, or nothing; anything else is an error.
    pub(super) fn map<'v>(
        &mut self,
        path: &str,
        value: Option<&'v Value>,
    ) -> Option<&'v Map<String, Value>> {
        match value {
            None | Some(Value::Null) => None,
            Some(Value::Object(map)) => Some(map),
            Some(_) => {
                self.bad(path, "must be a map");
                None
            }
        }
    }

    /// The items of a list, or none; anything else is an error.
    pub(super) fn list<'v>(&mut self, path: &str, value: Option<&'v Value>) -> &'v [Value] {
        match value {
            None | Some(Value::Null) => &[],
            Some(Value::Array(items)) => items,
            Some(_) => {
                self.bad(path, "must be a list");
                &[]
            }
        }
    }

    /// A string. Numbers and booleans are converted to strings.
    pub(super) fn text(&mut self, path: &str, value: Option<&Value>) -> Option<String> {
        match value {
            None | Some(Value::Null) => None,
            Some(Value::String(text)) => Some(text.clone()),
            Some(Value::Number(number)) => Some(number.to_string()),
            Some(Value::Bool(boolean)) => Some(boolean.to_string()),
            Some(_) => {
                self.bad(path, "must be a text");
                None
            }
        }
    }

    pub(super) fn texts(&mut self, path: &str, value: Option<&Value>) -> Vec<String> {
        let items = self.list(path, value).iter().enumerate();
        items
            .map(|(n, item)| self.text(&child_path(path, n), Some(item)).unwrap_or_default())
            .collect()
    }

    pub(super) fn boolean(&mut self, path: &str, value: Option<&Value>, default: bool) -> bool {
        match value {
            None | Some(Value::Null) => default,
            Some(Value::Bool(boolean)) => *boolean,
            Some(Value::String(text)) if ["yes", "on", "no", "off"].contains(&text.as_str()) => {
                ["yes", "on"].contains(&text.as_str())
            }
            Some(_) => {
                self.bad(path, "must be true or false");
                default
            }
        }
    }

    pub(super) fn duration(&mut self, path: &str, value: Option<&Value>) -> Option<String> {
        let text = self.text(path, value)?;
        match parse_duration(&text) {
            Ok(_) => Some(text),
            Err(error) => {
                self.error(path, Code::Duration, error.to_string());
                None
            }
        }
    }
}
