//! A pack's form: its fields, and the validation of their values.

use super::{
    Pack,
    placement::{ADDRESS, CENTRAL},
};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use watchkeep_base::redact::Secret;
use watchkeep_model::language::Text;

const MAX_LINE_CHARS: usize = 2_000;
/// For a field of several lines.
const MAX_TEXT_BYTES: usize = 64 * 1024;

/// A field of the form.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Field {
    /// Its placeholder is `${name}`.
    pub name: String,
    #[serde(default, rename = "type")]
    pub kind: FieldKind,
    pub title: Text,
    /// Further explanation.
    #[serde(default)]
    pub help: Option<Text>,
    /// Empty = no default.
    #[serde(default)]
    pub default: String,
    /// A valid value, with which the pack is checked; needed only if any text will not do.
    #[serde(default)]
    pub example: String,
    /// The allowed values; empty = any.
    #[serde(default)]
    pub choices: Vec<String>,
    /// Texts that a password must not contain, because the exporter misreads them.
    #[serde(default)]
    forbids: Vec<String>,
    /// It may stay empty.
    #[serde(default)]
    pub optional: bool,
    /// Rarely needed: forms fold it away, and the command line does not prompt for it.
    #[serde(default)]
    pub advanced: bool,
    /// Its value begins the name of a service, instead of the pack's name.
    #[serde(default)]
    pub(super) names_service: bool,
    /// A field that must be filled in if this one is.
    #[serde(default)]
    pub(super) needs: Option<String>,
    /// A field that may be filled in instead of this one, but not with it.
    #[serde(default)]
    pub or: Option<String>,
}

/// The type of a field.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum FieldKind {
    /// One line.
    #[default]
    Text,
    /// A password. It cannot be read back.
    Secret,
    /// Several texts, such as addresses.
    List,
    /// Several words that a program takes as one, with commas between them.
    Words,
    /// Names of hosts.
    Hosts,
    /// Name of a project.
    Project,
    /// A text of several lines, such as a certificate.
    Lines,
    /// HTTP headers, `Name: value` on each line.
    Headers,
    /// `true` or `false`.
    Flag,
}

impl FieldKind {
    /// As in JSON.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Text => "text",
            Self::Secret => "secret",
            Self::List => "list",
            Self::Words => "words",
            Self::Hosts => "hosts",
            Self::Project => "project",
            Self::Lines => "lines",
            Self::Headers => "headers",
            Self::Flag => "flag",
        }
    }
}

/// The input for one field.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum InputValue {
    /// A text; for a field with several, they are separated by commas or spaces.
    One(String),
    /// Several texts.
    Many(Vec<String>),
}

impl InputValue {
    #[must_use]
    pub fn is_empty(&self) -> bool {
        match self {
            Self::One(text) => text.trim().is_empty(),
            Self::Many(texts) => texts.is_empty(),
        }
    }

    pub(super) fn texts(self) -> Vec<String> {
        let texts = match self {
            Self::One(text) => {
                text.split([',', ' ', '\n', '\t']).map(str::to_owned).collect::<Vec<_>>()
            }
            Self::Many(texts) => texts,
        };
        let texts = texts.into_iter().map(|text| text.trim().to_owned());
        texts.filter(|text| !text.is_empty()).collect()
    }
}

/// Why the input for a field is invalid.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FieldError {
    pub field: String,
    /// For the user. It never contains the input, which may be a password.
    pub message: String,
}

/// The validated values of a form. Empty fields are absent.
#[derive(Debug, Default)]
pub struct FormValues {
    texts: BTreeMap<String, String>,
    lists: BTreeMap<String, Vec<String>>,
    secrets: BTreeMap<String, Secret<String>>,
    /// Values that are neither a text nor a list: flags and headers.
    others: BTreeMap<String, Value>,
}

impl FormValues {
    /// Whether the field is filled in.
    pub(super) fn has(&self, field: &str) -> bool {
        self.texts.contains_key(field)
            || self.lists.contains_key(field)
            || self.secrets.contains_key(field)
            || self.others.contains_key(field)
    }

    /// The text of a field.
    pub(super) fn text(&self, field: &str) -> Option<&str> {
        self.texts.get(field).map(String::as_str)
    }

    /// The texts of a field that has several.
    pub(super) fn list(&self, field: &str) -> Option<&[String]> {
        self.lists.get(field).map(Vec::as_slice)
    }

    /// The value of a flag that is set, or of headers.
    pub(super) fn other(&self, field: &str) -> Option<&Value> {
        self.others.get(field)
    }

    /// The password of a field.
    pub(super) fn secret(&self, field: &str) -> Option<&Secret<String>> {
        self.secrets.get(field)
    }

    /// Sets a value that does not come from the user, such as the service's name.
    pub(super) fn set(&mut self, field: &str, text: &str) {
        self.texts.insert(field.to_owned(), text.to_owned());
    }

    /// Sets a field to a value that was read back from an object.
    pub(super) fn recover(&mut self, field: &str, value: &Value) {
        let field = field.to_owned();
        match value {
            Value::String(text) => drop(self.texts.insert(field, text.clone())),
            other => drop(self.others.insert(field, other.clone())),
        }
    }

    /// Marks a password as set, although its value cannot be read back.
    pub(super) fn recover_secret(&mut self, field: &str) {
        self.secrets.insert(field.to_owned(), Secret::new(String::new()));
    }

    /// Gives a field its default. One that is invalid leaves it empty.
    pub(super) fn set_default(&mut self, field: &Field) {
        let _ = self.take(field, None, None);
    }

    /// Where the service runs: the first host, or else the first address. A host among the advanced fields only checks it.
    pub(super) fn place(&self, pack: &Pack) -> Option<&str> {
        let first = |kind: FieldKind| {
            let mut fields = pack.fields.iter().filter(|field| {
                field.kind == kind && !(kind == FieldKind::Hosts && field.advanced)
            });
            fields.find_map(|field| self.list(&field.name)?.first())
        };
        let server = || {
            let address = self.text(ADDRESS).filter(|_| self.has(CENTRAL))?;
            // Without a login, the scheme and the path.
            let address = address.rsplit('@').next()?;
            address.split_once("://").map_or(address, |(_, rest)| rest).split(['/', '?']).next()
        };
        first(FieldKind::Hosts)
            .or_else(|| first(FieldKind::List))
            .map(String::as_str)
            .or_else(server)
    }

    /// Validates and stores the input for a field. Returns whether the field has a value now.
    fn take(
        &mut self,
        field: &Field,
        input: Option<InputValue>,
        secret: Option<Secret<String>>,
    ) -> Result<bool, String> {
        let name = field.name.clone();
        match field.kind {
            FieldKind::Secret => {
                if input.is_some() {
                    return Err("belongs in `secrets`".to_owned());
                }
                let secret = secret.filter(|secret| !secret.expose().is_empty());
                let is_in_secret =
                    |text: &&String| secret.as_ref().is_some_and(|it| it.expose().contains(*text));
                if let Some(text) = field.forbids.iter().find(is_in_secret) {
                    return Err(format!(
                        "must not contain `{text}`, which the exporter misreads; give the account another"
                    ));
                }
                self.secrets.extend(secret.map(|secret| (name, secret)));
            }
            FieldKind::List | FieldKind::Hosts => {
                let texts = input.unwrap_or_else(|| InputValue::One(field.default.clone())).texts();
                texts.iter().try_for_each(|text| one_line(text))?;
                self.lists.extend(Some((name, texts)).filter(|(_, texts)| !texts.is_empty()));
            }
            FieldKind::Words => {
                let words = input
                    .unwrap_or_else(|| InputValue::One(field.default.clone()))
                    .texts()
                    .join(",");
                one_line(&words)?;
                self.texts.extend(Some((name, words)).filter(|(_, words)| !words.is_empty()));
            }
            FieldKind::Lines => {
                let text = lines(input)?;
                self.texts.extend(Some((name, text)).filter(|(_, text)| !text.is_empty()));
            }
            FieldKind::Headers => self.others.extend(headers(&lines(input)?)?.map(|it| (name, it))),
            FieldKind::Flag => match lines(input)?.as_str() {
                "true" => self.others.extend([(name, Value::Bool(true))]),
                "false" | "" => {}
                _ => return Err("must be true or false".to_owned()),
            },
            FieldKind::Text | FieldKind::Project => {
                let text = match input {
                    Some(InputValue::One(text)) => text.trim().to_owned(),
                    Some(InputValue::Many(_)) => {
                        return Err("takes one text, not several".to_owned());
                    }
                    None => field.default.clone(),
                };
                one_line(&text)?;
                let is_allowed = field.choices.is_empty() || field.choices.contains(&text);
                if !is_allowed && !text.is_empty() {
                    return Err(format!("must be one of {}", field.choices.join(", ")));
                }
                self.texts.extend(Some((name, text)).filter(|(_, text)| !text.is_empty()));
            }
        }
        Ok(self.has(&field.name))
    }
}

impl Pack {
    /// Validates the input for the form.
    ///
    /// # Errors
    /// Every field that is missing, unknown or invalid.
    pub fn form_values(
        &self,
        mut values: BTreeMap<String, InputValue>,
        mut secrets: BTreeMap<String, Secret<String>>,
    ) -> Result<FormValues, Vec<FieldError>> {
        self.move_login(&mut values, &mut secrets);
        let (form_values, errors) = self.read_form(values, secrets);
        if errors.is_empty() { Ok(form_values) } else { Err(errors) }
    }

    /// The valid fields, and the errors of the others.
    pub(super) fn read_form(
        &self,
        mut values: BTreeMap<String, InputValue>,
        mut secrets: BTreeMap<String, Secret<String>>,
    ) -> (FormValues, Vec<FieldError>) {
        let mut form_values = FormValues::default();
        let mut errors = Vec::new();
        for field in &self.fields {
            let name = &field.name;
            // A password that is given for another kind of field is left over, and so unknown.
            let secret = match field.kind {
                FieldKind::Secret => secrets.remove(name),
                _ => None,
            };
            let message = match form_values.take(field, values.remove(name), secret) {
                Ok(has_value) if has_value || field.optional || field.or.is_some() => continue,
                Ok(_) => "is missing".to_owned(),
                Err(message) => message,
            };
            errors.push(FieldError { field: name.clone(), message });
        }
        for field in self.fields.iter().filter(|field| form_values.has(&field.name)) {
            if let Some(needed) = field.needs.as_ref().filter(|needed| !form_values.has(needed)) {
                let message = format!("is missing: `{}` needs it", field.name);
                errors.push(FieldError { field: needed.clone(), message });
            }
        }
        for field in &self.fields {
            let Some(other) = &field.or else { continue };
            let message = match (form_values.has(&field.name), form_values.has(other)) {
                (true, true) => format!("must be empty if `{other}` is filled in"),
                (false, false) => format!("is missing: fill in this or `{other}`"),
                _ => continue,
            };
            errors.push(FieldError { field: field.name.clone(), message });
        }
        let fields: Vec<&str> = self.fields.iter().map(|field| field.name.as_str()).collect();
        let message = format!("is not a field of {}; it has {}", self.name, fields.join(", "));
        let unknown = values.into_keys().chain(secrets.into_keys());
        errors.extend(unknown.map(|field| FieldError {
            field: field.chars().take(80).collect(),
            message: message.clone(),
        }));
        (form_values, errors)
    }
}

fn lines(input: Option<InputValue>) -> Result<String, String> {
    let text = match input {
        Some(InputValue::One(text)) => text,
        Some(InputValue::Many(lines)) => lines.join("\n"),
        None => String::new(),
    };
    if text.len() > MAX_TEXT_BYTES {
        return Err(format!("must not be longer than {} KiB", MAX_TEXT_BYTES / 1024));
    }
    Ok(text.trim().to_owned())
}

fn headers(text: &str) -> Result<Option<Value>, String> {
    let mut headers = Map::new();
    for line in text.lines().filter(|line| !line.trim().is_empty()) {
        let (name, value) = line.split_once(':').ok_or("write each header like `Name: value`")?;
        headers.insert(name.trim().to_owned(), value.trim().into());
    }
    Ok((!headers.is_empty()).then_some(Value::Object(headers)))
}

fn one_line(text: &str) -> Result<(), String> {
    if text.contains(char::is_control) {
        return Err("must be one line".to_owned());
    }
    if text.chars().count() > MAX_LINE_CHARS {
        return Err(format!("must not be longer than {MAX_LINE_CHARS} characters"));
    }
    Ok(())
}
