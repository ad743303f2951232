//! Dashboards in files, as they are when somebody looks.

use crate::provisioned::Provider;
use serde_json::{Value, json};
use std::{fs, path::Path};

/// One of them.
pub struct Dashboard {
    /// Empty: it stands above all folders.
    pub folder: String,
    pub model: Value,
}

impl Dashboard {
    pub fn uid(&self) -> &str {
        self.model["uid"].as_str().unwrap_or_default()
    }
}

/// All, sorted. A file that is on its way is there the next time.
pub fn dashboards(providers: &[Provider]) -> Vec<Dashboard> {
    let mut found = Vec::new();
    for provider in providers {
        let dir = Path::new(&provider.options.path);
        gather(dir, "", provider.options.folders_from_files_structure, &mut found);
    }
    found.sort_by(|a, b| (&a.folder, a.uid()).cmp(&(&b.folder, b.uid())));
    // Grafana refuses this folder, and loads no file after it.
    if let Some(at) = found.iter().position(|it| it.folder.eq_ignore_ascii_case("general")) {
        found.truncate(at);
    }
    found
}

fn gather(dir: &Path, folder: &str, goes_deeper: bool, found: &mut Vec<Dashboard>) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let path = entry.path();
        let name = entry.file_name().to_string_lossy().into_owned();
        if path.is_dir() && goes_deeper {
            gather(&path, &name, false, found);
        } else if name.ends_with(".json")
            && let Some(model) =
                fs::read(&path).ok().and_then(|it| serde_json::from_slice(&it).ok())
        {
            found.push(Dashboard { folder: folder.to_owned(), model });
        }
    }
}

/// By what a folder is known.
pub fn folder_uid(title: &str) -> String {
    format!("folder-{title}")
}

pub fn folders(dashboards: &[Dashboard]) -> Vec<Value> {
    let mut titles: Vec<&str> = dashboards.iter().map(|it| it.folder.as_str()).collect();
    titles.dedup();
    let named = titles.into_iter().filter(|title| !title.is_empty());
    named.map(|title| json!({"uid": folder_uid(title), "title": title})).collect()
}
