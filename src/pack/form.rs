//! What is asked before something is monitored, and what was answered.

use super::Pack;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use watchkeep_base::redact::Secret;
use watchkeep_model::language::Text;

/// Longest text of a field.
const LONGEST: usize = 2_000;
/// Longest text of several lines, in bytes.
const LONGEST_LINES: usize = 64 * 1024;

/// One thing to fill in.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Field {
    /// `${name}` stands for it.
    pub name: String,
    /// What it takes.
    #[serde(default, rename = "type")]
    pub kind: FieldKind,
    /// For people.
    pub title: Text,
    /// More, where the title does not say it all.
    #[serde(default)]
    pub help: Option<Text>,
    /// What most take; empty = nothing.
    #[serde(default)]
    pub default: String,
    /// A valid value, with which the pack is checked; needed only if any text will not do.
    #[serde(default)]
    pub example: String,
    /// All that it takes; empty = anything.
    #[serde(default)]
    pub choices: Vec<String>,
    /// It may stay empty.
    #[serde(default)]
    pub optional: bool,
    /// Few need it: forms fold it away, and the command line does not ask for it.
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

/// What a field takes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum FieldKind {
    /// One line.
    #[default]
    Text,
    /// A password, which nobody sees again.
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
    /// As programs write it.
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

/// What somebody fills in.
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

    fn texts(self) -> Vec<String> {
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

/// What is wrong with an answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FieldError {
    /// Which field.
    pub field: String,
    /// For whoever filled it in; never holds the answer.
    pub message: String,
}

/// A form that is filled in as it should be. Fields that were left empty are not there.
#[derive(Debug, Default)]
pub struct FormValues {
    texts: BTreeMap<String, String>,
    lists: BTreeMap<String, Vec<String>>,
    secrets: BTreeMap<String, Secret<String>>,
    /// What is neither a text nor a list in an object: flags and headers.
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

    /// Sets a field that nobody fills in.
    pub(super) fn set(&mut self, field: &str, text: &str) {
        self.texts.insert(field.to_owned(), text.to_owned());
    }

    /// Sets a field to what an object has in its place.
    pub(super) fn recover(&mut self, field: &str, value: &Value) {
        let field = field.to_owned();
        match value {
            Value::String(text) => drop(self.texts.insert(field, text.clone())),
            other => drop(self.others.insert(field, other.clone())),
        }
    }

    /// Notes that a password was given, though nobody can read it.
    pub(super) fn recover_secret(&mut self, field: &str) {
        self.secrets.insert(field.to_owned(), Secret::new(String::new()));
    }

    /// Gives a field its default. One that is invalid leaves it empty.
    pub(super) fn set_default(&mut self, field: &Field) {
        let _ = self.take(field, None, None);
    }

    /// What it is about: the first host, else the first address.
    pub(super) fn place(&self, pack: &Pack) -> Option<&str> {
        let first = |kind: FieldKind| {
            let mut fields = pack.fields.iter().filter(|field| field.kind == kind);
            fields.find_map(|field| self.list(&field.name)?.first())
        };
        first(FieldKind::Hosts).or_else(|| first(FieldKind::List)).map(String::as_str)
    }

    /// Keeps what was given for a field. Says whether that is anything.
    fn take(
        &mut self,
        field: &Field,
        given: Option<InputValue>,
        secret: Option<Secret<String>>,
    ) -> Result<bool, String> {
        let name = field.name.clone();
        match field.kind {
            FieldKind::Secret => {
                if given.is_some() {
                    return Err("belongs in `secrets`".to_owned());
                }
                let secret = secret.filter(|secret| !secret.expose().is_empty());
                self.secrets.extend(secret.map(|secret| (name, secret)));
            }
            FieldKind::List | FieldKind::Hosts => {
                let texts = given.unwrap_or_else(|| InputValue::One(field.default.clone())).texts();
                texts.iter().try_for_each(|text| one_line(text))?;
                self.lists.extend(Some((name, texts)).filter(|(_, texts)| !texts.is_empty()));
            }
            FieldKind::Words => {
                let words = given
                    .unwrap_or_else(|| InputValue::One(field.default.clone()))
                    .texts()
                    .join(",");
                one_line(&words)?;
                self.texts.extend(Some((name, words)).filter(|(_, words)| !words.is_empty()));
            }
            FieldKind::Lines => {
                let text = lines(given)?;
                self.texts.extend(Some((name, text)).filter(|(_, text)| !text.is_empty()));
            }
            FieldKind::Headers => self.others.extend(headers(&lines(given)?)?.map(|it| (name, it))),
            FieldKind::Flag => match lines(given)?.as_str() {
                "true" => self.others.extend([(name, Value::Bool(true))]),
                "false" | "" => {}
                _ => return Err("must be true or false".to_owned()),
            },
            FieldKind::Text | FieldKind::Project => {
                let text = match given {
                    Some(InputValue::One(text)) => text.trim().to_owned(),
                    Some(InputValue::Many(_)) => {
                        return Err("takes one text, not several".to_owned());
                    }
                    None => field.default.clone(),
                };
                one_line(&text)?;
                let is_one = field.choices.is_empty() || field.choices.contains(&text);
                if !is_one && !text.is_empty() {
                    return Err(format!("must be one of {}", field.choices.join(", ")));
                }
                self.texts.extend(Some((name, text)).filter(|(_, text)| !text.is_empty()));
            }
        }
        Ok(self.has(&field.name))
    }
}

impl Pack {
    /// Takes what was filled in.
    ///
    /// # Errors
    /// Everything that is missing, unknown or of another kind.
    pub fn answers(
        &self,
        values: BTreeMap<String, InputValue>,
        secrets: BTreeMap<String, Secret<String>>,
    ) -> Result<FormValues, Vec<FieldError>> {
        let (answers, wrong) = self.read_form(values, secrets);
        if wrong.is_empty() { Ok(answers) } else { Err(wrong) }
    }

    /// The valid fields, and what is wrong with the others.
    pub(super) fn read_form(
        &self,
        mut values: BTreeMap<String, InputValue>,
        mut secrets: BTreeMap<String, Secret<String>>,
    ) -> (FormValues, Vec<FieldError>) {
        let mut answers = FormValues::default();
        let mut wrong = Vec::new();
        for field in &self.fields {
            let name = &field.name;
            // A password that is given for another kind of field is left over, and so unknown.
            let secret = match field.kind {
                FieldKind::Secret => secrets.remove(name),
                _ => None,
            };
            let message = match answers.take(field, values.remove(name), secret) {
                Ok(is_there) if is_there || field.optional || field.or.is_some() => continue,
                Ok(_) => "is missing".to_owned(),
                Err(message) => message,
            };
            wrong.push(FieldError { field: name.clone(), message });
        }
        for field in self.fields.iter().filter(|field| answers.has(&field.name)) {
            if let Some(needed) = field.needs.as_ref().filter(|needed| !answers.has(needed)) {
                let message = format!("is missing: `{}` needs it", field.name);
                wrong.push(FieldError { field: needed.clone(), message });
            }
        }
        for field in &self.fields {
            let Some(other) = &field.or else { continue };
            let message = match (answers.has(&field.name), answers.has(other)) {
                (true, true) => format!("must be empty if `{other}` is filled in"),
                (false, false) => format!("is missing: fill in this or `{other}`"),
                _ => continue,
            };
            wrong.push(FieldError { field: field.name.clone(), message });
        }
        let fields: Vec<&str> = self.fields.iter().map(|field| field.name.as_str()).collect();
        let message = format!("is not a field of {}; it has {}", self.name, fields.join(", "));
        let left = values.into_keys().chain(secrets.into_keys());
        wrong.extend(left.map(|field| FieldError {
            field: field.chars().take(80).collect(),
            message: message.clone(),
        }));
        (answers, wrong)
    }
}

fn lines(given: Option<InputValue>) -> Result<String, String> {
    let text = match given {
        Some(InputValue::One(text)) => text,
        Some(InputValue::Many(lines)) => lines.join("\n"),
        None => String::new(),
    };
    if text.len() > LONGEST_LINES {
        return Err(format!("must not be longer than {} KiB", LONGEST_LINES / 1024));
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
    if text.chars().count() > LONGEST {
        return Err(format!("must not be longer than {LONGEST} characters"));
    }
    Ok(())
}
