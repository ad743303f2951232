//! Passwords and tokens in a configuration, or in files that it names, become values of secrets.
//! They are kept apart from the objects, and never appear in an object, note or message.

use super::{
    form::{find, items, pairs, text},
    report::{FileKind, FileRead},
};
use std::sync::Arc;
use watchkeep_admission::document::raw::Raw;
use watchkeep_base::redact::Secret;
use watchkeep_model::Name;

/// The placeholder for secrets in configurations that Prometheus and Alertmanager display.
const REDACTED: &str = "<secret>";
/// Suffix of the keys whose value is a path.
const FILE_SUFFIX: &str = "_file";

/// The value of a secret that a file declares.
#[derive(Debug, Clone)]
pub struct SecretValue {
    pub secret: Name,
    /// Its line, from 1.
    pub line: Option<u32>,
    /// Never printed.
    pub value: Secret<String>,
}

/// Imported files that a configuration refers to for a password, certificate or key.
#[derive(Debug, Clone, Default)]
pub(super) struct CredentialFiles(Arc<Vec<(String, Secret<String>)>>);

/// A password, token or key of a job.
pub(super) enum Credential {
    Value(Secret<String>),
    /// The value is not available. Says where it is: in a file, or in the unredacted original.
    Elsewhere(String),
}

impl CredentialFiles {
    /// Selects the uploaded files that `configurations` refer to.
    pub(super) fn of<'r>(
        names: &[String],
        texts: &[Option<&str>],
        configurations: impl Iterator<Item = &'r Raw>,
    ) -> Self {
        let mut named = Vec::new();
        configurations.for_each(|document| collect_paths(document, &mut named));
        let is_named = |(name, _): &(&String, _)| named.iter().any(|path| is_same_file(path, name));
        let value = |(name, text): (&String, &Option<&str>)| {
            (name.clone(), Secret::new(text.unwrap_or_default().trim().to_owned()))
        };
        Self(Arc::new(names.iter().zip(texts).filter(is_named).map(value).collect()))
    }

    /// The report on a credential file, which reveals nothing of its content.
    pub(super) fn read(&self, name: &str) -> Option<FileRead> {
        self.0.iter().find(|(known, _)| known == name)?;
        let note = "a password, key or certificate that another of these files names";
        Some(FileRead::with_note(name, FileKind::Other, note))
    }

    /// The credential in `field`, given directly or as the path of a file.
    pub(super) fn resolve(&self, field: &str, text: String) -> Option<Credential> {
        if text.is_empty() {
            return None;
        }
        if is_hidden(&text) {
            return Some(Credential::Elsewhere("what the file was made from".to_owned()));
        }
        if !field.ends_with(FILE_SUFFIX) {
            return Some(Credential::Value(Secret::new(text)));
        }
        let file = self
            .0
            .iter()
            .find(|(name, value)| is_same_file(&text, name) && !value.expose().is_empty());
        Some(
            file.map_or(Credential::Elsewhere(text), |(_, value)| Credential::Value(value.clone())),
        )
    }
}

/// Whether an uploaded file is the one at `path`: the names must match, and the parent folders if both are known.
fn is_same_file(path: &str, file: &str) -> bool {
    fn parts(path: &str) -> (Option<&str>, Option<&str>) {
        let mut parts = path.rsplit('/');
        (
            parts.next(),
            parts.next().filter(|folder| !["", ".", "prometheus", "alertmanager"].contains(folder)),
        )
    }
    let (name, folder) = parts(path);
    let (own_name, own_folder) = parts(file);
    name == own_name && (folder.is_none() || own_folder.is_none() || folder == own_folder)
}

/// Collects the values of all `*_file` keys.
fn collect_paths(value: &Raw, named: &mut Vec<String>) {
    items(value).iter().for_each(|item| collect_paths(item, named));
    for (key, value) in pairs(value) {
        named.extend(text(value).filter(|_| key.ends_with(FILE_SUFFIX)));
        collect_paths(value, named);
    }
}

/// Whether a text is the placeholder of a redacted secret.
pub(super) fn is_hidden(text: &str) -> bool {
    text == REDACTED
}

/// Whether a text is a certificate or key in PEM format.
pub(super) fn is_pem(text: &str) -> bool {
    text.trim_start().starts_with("-----BEGIN ")
}

/// Whether a document is a configuration, which may name files.
pub(super) fn is_configuration(document: &Raw) -> bool {
    ["scrape_configs", "receivers", "job_name"].iter().any(|key| find(document, key).is_some())
        || items(document).iter().any(is_configuration)
}
