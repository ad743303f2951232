//! Files below `provisioning`.

use crate::{
    documented::{JSON_DATA, SECURE_JSON_DATA, names},
    ini::expanded,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Map, Value};
use std::{fs, path::Path};

pub struct Provisioned {
    pub sources: Vec<Source>,
    pub providers: Vec<Provider>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct SourceFile {
    #[serde(rename = "apiVersion")]
    _api_version: u32,
    #[serde(default, rename = "prune")]
    _prune: bool,
    #[serde(default, rename = "deleteDatasources")]
    _delete_datasources: Vec<Value>,
    #[serde(default)]
    datasources: Vec<Source>,
}

#[derive(Clone, Deserialize, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Source {
    pub name: String,
    pub uid: String,
    #[serde(rename = "type")]
    pub kind: String,
    pub access: String,
    #[serde(default, rename = "orgId")]
    _org_id: u64,
    pub url: String,
    #[serde(default, rename = "isDefault")]
    _is_default: bool,
    #[serde(default)]
    pub editable: bool,
    #[serde(default)]
    pub version: u64,
    #[serde(default)]
    pub json_data: Map<String, Value>,
    #[serde(default)]
    secure_json_data: Map<String, Value>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct DashboardFile {
    #[serde(rename = "apiVersion")]
    _api_version: u32,
    providers: Vec<Provider>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Provider {
    #[serde(rename = "name")]
    _name: String,
    #[serde(default, rename = "orgId")]
    _org_id: u64,
    #[serde(rename = "type")]
    kind: String,
    #[serde(default, rename = "disableDeletion")]
    _disable_deletion: bool,
    #[serde(default)]
    pub allow_ui_updates: bool,
    #[serde(default, rename = "updateIntervalSeconds")]
    _update_interval_seconds: u64,
    pub options: Options,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Options {
    pub path: String,
    #[serde(default)]
    pub folders_from_files_structure: bool,
}

pub fn read(dir: &Path) -> Result<Provisioned, String> {
    let mut found = Provisioned { sources: Vec::new(), providers: Vec::new() };
    for file in files::<SourceFile>(&dir.join("datasources"))? {
        found.sources.extend(file.datasources);
    }
    for file in files::<DashboardFile>(&dir.join("dashboards"))? {
        found.providers.extend(file.providers);
    }
    for source in &mut found.sources {
        for (list, data) in
            [(JSON_DATA, &source.json_data), (SECURE_JSON_DATA, &source.secure_json_data)]
        {
            if let Some(name) = data.keys().find(|name| !names(list, name)) {
                return Err(format!("the documentation does not name `{name}` of a source"));
            }
        }
        if (source.kind.as_str(), source.access.as_str()) != ("prometheus", "proxy") {
            return Err(format!("no plugin for {} by {}", source.kind, source.access));
        }
        source.url = expanded(&source.url)?;
    }
    match found.providers.iter().find(|provider| provider.kind != "file") {
        Some(provider) => Err(format!("no dashboards from {}", provider.kind)),
        None => Ok(found),
    }
}

fn files<T: DeserializeOwned>(dir: &Path) -> Result<Vec<T>, String> {
    let listed = fs::read_dir(dir).map_err(|error| format!("{}: {error}", dir.display()))?;
    let read = |entry: fs::DirEntry| {
        let path = entry.path();
        let text = fs::read_to_string(&path).map_err(|error| error.to_string());
        let file = text
            .and_then(|text| serde_saphyr::from_str::<T>(&text).map_err(|error| error.to_string()));
        file.map_err(|error| format!("{}: {error}", path.display()))
    };
    listed.flatten().map(read).collect()
}
