//! `grafana.ini`, read as Grafana reads it.

use crate::documented::{FEATURES, SETTINGS, names};
use std::{collections::BTreeMap, fs, path::Path};

pub struct Settings(BTreeMap<(String, String), String>);

impl Settings {
    pub fn read(path: &Path) -> Result<Self, String> {
        let text =
            fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))?;
        let mut section = String::new();
        let mut all = BTreeMap::new();
        for line in text.lines().map(str::trim) {
            if line.is_empty() || line.starts_with(['#', ';']) {
                continue;
            }
            if let Some(name) = line.strip_prefix('[').and_then(|line| line.strip_suffix(']')) {
                name.clone_into(&mut section);
                continue;
            }
            let (key, value) = line.split_once('=').ok_or_else(|| format!("no setting: {line}"))?;
            let key = key.trim();
            if !is_known(&section, key) {
                return Err(format!("the documentation does not name `{key}` in [{section}]"));
            }
            let value = expanded(plain(value.trim())?)?;
            if all.insert((section.clone(), key.to_owned()), value).is_some() {
                return Err(format!("[{section}] {key} is there twice"));
            }
        }
        Ok(Self(all))
    }

    pub fn get(&self, section: &str, key: &str) -> Result<String, String> {
        let found = self.0.get(&(section.to_owned(), key.to_owned()));
        found.cloned().ok_or_else(|| format!("[{section}] {key} is not set"))
    }
}

fn is_known(section: &str, key: &str) -> bool {
    section == FEATURES || SETTINGS.iter().any(|(name, keys)| *name == section && names(keys, key))
}

/// Without quotes, and without what is a comment.
fn plain(value: &str) -> Result<&str, String> {
    for quote in ["\"\"\"", "`", "\""] {
        if let Some(rest) = value.strip_prefix(quote) {
            return rest
                .strip_suffix(quote)
                .ok_or_else(|| format!("{quote} does not end: {value}"));
        }
    }
    Ok(value.split(['#', ';']).next().unwrap_or_default().trim())
}

/// `$__file{PATH}` is what the file says.
pub fn expanded(value: &str) -> Result<String, String> {
    let Some((before, rest)) = value.split_once("$__file{") else { return Ok(value.to_owned()) };
    let (path, after) = rest.split_once('}').ok_or_else(|| format!("no end: {value}"))?;
    let text = fs::read_to_string(path).map_err(|error| format!("{path}: {error}"))?;
    Ok(format!("{before}{}{}", text.trim(), expanded(after)?))
}
