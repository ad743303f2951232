//! Passwords and tokens that stand in a file, or in one that it names: they become values of secrets.
//! They travel beside the objects, and are in no object, note or message.

use super::{
    form::find,
    report::{FileKind, FileRead},
};
use std::sync::Arc;
use watchkeep_admission::document::raw::{Raw, RawValue};
use watchkeep_base::redact::Secret;
use watchkeep_model::Name;

/// What configurations shown by Prometheus and Alertmanager have in their place.
const HIDDEN: &str = "<secret>";
/// Ends the keys of files that configurations name.
const FILE: &str = "_file";

/// The value of a secret that a file declares.
#[derive(Debug, Clone)]
pub struct SecretValue {
    pub secret: Name,
    /// Where it stands, from 1.
    pub line: Option<u32>,
    /// Never printed.
    pub value: Secret<String>,
}

/// Files that others of the same import name as passwords, certificates or keys.
#[derive(Debug, Clone, Default)]
pub(super) struct CredentialFiles(Arc<Vec<(String, Secret<String>)>>);

/// What is shown to a target, as its job says it.
pub(super) enum Credential {
    Value(Secret<String>),
    /// It stands somewhere else: in this file, or it was hidden before the file was saved.
    Elsewhere(String),
}

impl CredentialFiles {
    /// Picks them from the files `names` with `texts`, by what `configurations` say.
    pub(super) fn of<'r>(
        names: &[String],
        texts: &[Option<&str>],
        configurations: impl Iterator<Item = &'r Raw>,
    ) -> Self {
        let mut named = Vec::new();
        configurations.for_each(|document| files(document, &mut named));
        let is_named = |(name, _): &(&String, _)| named.iter().any(|path| is_meant(path, name));
        let value = |(name, text): (&String, &Option<&str>)| {
            (name.clone(), Secret::new(text.unwrap_or_default().trim().to_owned()))
        };
        Self(Arc::new(names.iter().zip(texts).filter(is_named).map(value).collect()))
    }

    /// What is said of a file that is one of them: nothing of what it holds.
    pub(super) fn read(&self, name: &str) -> Option<FileRead> {
        self.0.iter().find(|(known, _)| known == name)?;
        let note = "a password, key or certificate that another of these files names";
        Some(FileRead::with_note(name, FileKind::Prometheus, note))
    }

    /// What a job says as `field` or by the name of a file.
    pub(super) fn shown(&self, field: &str, text: String) -> Option<Credential> {
        if text.is_empty() {
            return None;
        }
        if is_hidden(&text) {
            return Some(Credential::Elsewhere("what the file was made from".to_owned()));
        }
        if !field.ends_with(FILE) {
            return Some(Credential::Value(Secret::new(text)));
        }
        let there =
            self.0.iter().find(|(name, value)| is_meant(&text, name) && !value.expose().is_empty());
        Some(
            there
                .map_or(Credential::Elsewhere(text), |(_, value)| Credential::Value(value.clone())),
        )
    }
}

/// Whether an uploaded file is the one at `path`: its folder may be another place now, but not another folder.
fn is_meant(path: &str, file: &str) -> bool {
    fn parts(path: &str) -> (Option<&str>, Option<&str>) {
        let mut parts = path.rsplit('/');
        (parts.next(), parts.next().filter(|folder| !["", ".", "prometheus"].contains(folder)))
    }
    let ((name, folder), (own_name, own_folder)) = (parts(path), parts(file));
    name == own_name && (folder.is_none() || own_folder.is_none() || folder == own_folder)
}

/// All files that a document names by a key of their own.
fn files(value: &Raw, named: &mut Vec<String>) {
    match &value.value {
        RawValue::List(items) => items.iter().for_each(|item| files(item, named)),
        RawValue::Map(pairs) => {
            for (key, value) in pairs {
                match &value.value {
                    RawValue::Text(path) if key.ends_with(FILE) => named.push(path.clone()),
                    _ => files(value, named),
                }
            }
        }
        _ => {}
    }
}

/// Whether a text only stands in the place of a secret.
pub(super) fn is_hidden(text: &str) -> bool {
    text == HIDDEN
}

/// Whether a text is a certificate or a key, which nothing here has a use for.
pub(super) fn is_pem(text: &str) -> bool {
    text.trim_start().starts_with("-----BEGIN ")
}

/// Whether a document is a configuration, which may name files.
pub(super) fn is_configuration(document: &Raw) -> bool {
    ["scrape_configs", "receivers", "job_name"].iter().any(|key| find(document, key).is_some())
        || matches!(&document.value, RawValue::List(jobs) if jobs.iter().any(is_configuration))
}
