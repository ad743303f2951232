//! The catalogue: `bundles/*.toml`, one file a component or exporter, compiled in.

use super::{
    error::{BundleError, Result, io_error},
    manifest::{Arch, ItemKind, TreeBind},
    version,
};
use rust_embed::RustEmbed;
use serde::{Deserialize, Serialize};
use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
    path::Path,
};
use watchkeep_base::text_file;
use watchkeep_model::Name;

/// An installer that the nodes serve to Windows machines. No node or host can run it.
pub const WINDOWS_EXPORTER: &str = "windows_exporter";

#[derive(RustEmbed)]
#[folder = "../../../bundles/"]
#[include = "*.toml"]
#[exclude = "rule-templates.toml"]
struct Files;

/// One file of the catalogue.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// Equal to the file's name.
    pub name: Name,
    /// For people.
    pub title: String,
    /// Component, exporter…
    pub kind: ItemKind,
    /// SPDX expression.
    pub licence: String,
    /// Left out of a bundle unless it is named.
    #[serde(default)]
    pub on_request: bool,
    /// The project's own releases.
    pub upstream: Upstream,
    /// Packages of Debian, where there are any.
    pub debian: Option<Debian>,
    /// Defaults for its form in the UI.
    #[serde(default)]
    pub form: Form,
    /// Where a version writes what older ones cannot read.
    #[serde(default)]
    pub data: Vec<DataFormat>,
    /// It comes from a folder, so the binary that gets the bundle may not know it.
    #[serde(skip)]
    pub is_added: bool,
}

/// A change of what a program keeps on the disk.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DataFormat {
    /// The first version that writes it.
    pub since: String,
    /// The first version that reads it.
    pub read_from: String,
}

/// An exporter's usual settings.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Form {
    /// The port that is known for it. Level 5.
    pub port: Option<u16>,
    /// Flags with examples. Level 5.
    pub parameters: BTreeMap<String, String>,
    /// Variables with examples. Level 5.
    pub environment: BTreeMap<String, String>,
    /// Variables that hold a secret. Level 5.
    pub secrets: Vec<String>,
}

/// Release archives. `{version}` and `{arch}` in URLs are replaced.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Upstream {
    /// The default version.
    pub version: String,
    /// URL of the archive. Empty for a program that is only taken from a folder.
    #[serde(default)]
    pub url: String,
    /// Of the release's own sums: lines `<hex>  <file>`, or a bare digest. None = it has none.
    pub sums: Option<String>,
    /// The download is the one program itself, not an archive.
    #[serde(default)]
    pub is_program: bool,
    /// Leading path components to drop.
    #[serde(default)]
    pub strip: u32,
    /// Our name of a program → its path after that.
    pub programs: BTreeMap<String, String>,
    /// The archives we know of.
    #[serde(default)]
    pub archives: Vec<Archive>,
}

/// One release archive.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Archive {
    /// `3.14.0`
    pub version: String,
    /// For which machines.
    pub arch: Arch,
    /// Absent only with `unverified`.
    pub sha256: Option<String>,
    /// The sum is missing or known from one place only: the release's own must agree too.
    #[serde(default)]
    pub unverified: bool,
    /// In place of the template, where the name cannot be derived.
    pub url: Option<String>,
}

/// How to make an item of Debian packages.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Debian {
    /// The first one gives the item its version.
    pub packages: Vec<String>,
    /// What Debian's build lacks.
    #[serde(default)]
    pub traits: BTreeSet<String>,
    /// Our name of a program → its path in the packages; it becomes `bin/<name>`.
    pub programs: BTreeMap<String, String>,
    /// Path in the tree → path in the packages.
    #[serde(default)]
    pub files: BTreeMap<String, String>,
    /// Directories of the tree that programs expect at fixed places.
    #[serde(default)]
    pub binds: Vec<TreeBind>,
}

impl Entry {
    /// The archive of a version (`None` = the catalogue's choice), its URL and that of its sums.
    ///
    /// # Errors
    /// `Build` when the catalogue does not know it, with the versions it knows.
    pub fn archive(
        &self,
        version: Option<&str>,
        arch: Arch,
    ) -> Result<(&Archive, String, Option<String>)> {
        let version = version.unwrap_or(&self.upstream.version);
        let found = |archive: &&Archive| archive.version == version && archive.arch == arch;
        let archive = self.upstream.archives.iter().find(found).ok_or_else(|| {
            let known: Vec<_> = self
                .upstream
                .archives
                .iter()
                .map(|archive| format!("{} {}", archive.version, archive.arch))
                .collect();
            BundleError::Build(format!(
                "the catalogue has no {} {version} for {arch}; it has {}",
                self.name,
                known.join(", ")
            ))
        })?;
        let fill = |template: &str| {
            template.replace("{version}", version).replace("{arch}", &arch.to_string())
        };
        let url = archive.url.clone().unwrap_or_else(|| fill(&self.upstream.url));
        Ok((archive, url, self.upstream.sums.as_deref().map(fill)))
    }
}

/// The oldest version of `component` that can read data written by `newest`; `None` if `wanted` can.
pub fn too_old_for_data(component: &str, newest: &str, wanted: &str) -> Result<Option<String>> {
    let entry = entries()?.into_iter().find(|entry| entry.name.as_str() == component);
    let mut formats = entry.map(|entry| entry.data).unwrap_or_default().into_iter();
    let is_older = |version: &str, than: &str| version::compare(version, than) == Ordering::Less;
    let found =
        formats.find(|data| !is_older(newest, &data.since) && is_older(wanted, &data.read_from));
    Ok(found.map(|data| data.read_from))
}

/// All entries, sorted by name.
///
/// # Errors
/// `Build` when a compiled-in file breaks the form: a bug that a test keeps out.
pub fn entries() -> Result<Vec<Entry>> {
    let mut entries = Vec::new();
    for file in Files::iter() {
        let content = Files::get(&file).map(|f| f.data.into_owned()).unwrap_or_default();
        entries.push(parse(&file, &content)?);
    }
    entries.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(entries)
}

/// The same, where the `*.toml` of `folder` replace the entries of their names, or add to them.
///
/// # Errors
/// `Io`; `Build` for a file that is no entry.
pub fn entries_with(folder: Option<&Path>) -> Result<Vec<Entry>> {
    let mut entries = entries()?;
    let Some(folder) = folder else { return Ok(entries) };
    for file in std::fs::read_dir(folder).map_err(io_error("read the catalogue", folder))? {
        let path = file.map_err(io_error("read the catalogue", folder))?.path();
        if path.extension().is_some_and(|ending| ending == "toml") {
            let text = text_file::read(&path).map_err(io_error("read", &path))?;
            let entry = parse(&path.display().to_string(), text.as_bytes())?;
            entries.retain(|built_in| built_in.name != entry.name);
            entries.push(Entry { is_added: true, ..entry });
        }
    }
    entries.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(entries)
}

/// One entry; `file` names it in errors.
///
/// # Errors
/// `Build`.
pub fn parse(file: &str, content: &[u8]) -> Result<Entry> {
    let entry: Entry = toml::from_slice(content)
        .map_err(|error| BundleError::Build(format!("{file}: {error}")))?;
    let bad = entry.upstream.archives.iter().find(|archive| match &archive.sha256 {
        Some(sum) => !super::sum::is_sum(sum),
        None => !archive.unverified,
    });
    if let Some(archive) = bad {
        let reason = format!("{file}: {} {} has no sum", archive.version, archive.arch);
        return Err(BundleError::Build(reason));
    }
    Ok(entry)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_file_is_well_formed_and_names_what_it_installs() {
        let entries = entries().unwrap();
        let names: Vec<_> = entries.iter().map(|entry| entry.name.as_str()).collect();
        assert_eq!(
            names,
            [
                "alertmanager",
                "apache_exporter",
                "blackbox_exporter",
                "elasticsearch_exporter",
                "garage",
                "grafana",
                "kafka_exporter",
                "mongodb_exporter",
                "mysqld_exporter",
                "nginx_exporter",
                "node_exporter",
                "postgres_exporter",
                "process_exporter",
                "prometheus",
                "redis_exporter",
                "snmp_exporter",
                "systemd_exporter",
                "thanos",
                "windows_exporter"
            ]
        );
        for entry in &entries {
            for arch in [Arch::Amd64, Arch::Arm64] {
                let (archive, url, sums) = entry.archive(None, arch).unwrap();
                assert!(url.starts_with("https://") && !url.contains('{'), "{url}");
                let is_url = |sums: String| sums.starts_with("https://") && !sums.contains('{');
                let is_missing = entry.name.as_str() == "garage" && arch == Arch::Arm64;
                let is_pinned = archive.sha256.is_some() && !archive.unverified;
                assert_eq!(is_pinned || sums.is_some_and(is_url), !is_missing, "{}", entry.name);
            }
            if let Some(debian) = &entry.debian {
                let programs: Vec<_> = debian.programs.keys().collect();
                assert_eq!(programs, entry.upstream.programs.keys().collect::<Vec<_>>());
            }
        }
    }

    #[test]
    fn a_folder_replaces_entries_by_name() {
        let dir = tempfile::tempdir().unwrap();
        let text = include_str!("../../../bundles/thanos.toml").replace("0.42.4", "9.9.9");
        for bytes in watchkeep_base::testing::as_windows_saves(&text) {
            watchkeep_base::atomic_file::write(&dir.path().join("x.toml"), &bytes, 0o644).unwrap();
            let all = entries_with(Some(dir.path())).unwrap();
            assert_eq!(all.len(), entries().unwrap().len());
            let thanos = all.iter().find(|entry| entry.name.as_str() == "thanos").unwrap();
            assert_eq!(thanos.upstream.version, "9.9.9");
        }
        assert!(entries_with(Some(&dir.path().join("missing"))).is_err());
    }

    #[test]
    fn a_version_that_cannot_read_the_data_is_known() {
        let needs = |newest, wanted| too_old_for_data("prometheus", newest, wanted).unwrap();
        assert_eq!(needs("3.5.3+ds1-6", "2.53.3+ds1-2").as_deref(), Some("2.55"));
        for (newest, wanted) in [("3.5.3", "2.55.1"), ("2.55.1", "2.53.3"), ("3.16.0", "3.5.3")] {
            assert_eq!(needs(newest, wanted), None, "{newest} {wanted}");
        }
        assert_eq!(too_old_for_data("alertmanager", "9", "0.1").unwrap(), None);
    }

    #[test]
    fn a_sum_may_be_missing_only_where_the_release_is_asked() {
        let text = include_str!("../../../bundles/thanos.toml");
        assert!(parse("thanos.toml", text.as_bytes()).is_ok());
        let text = text.replace("unverified = true", "");
        let error = parse("thanos.toml", text.as_bytes()).unwrap_err();
        assert!(error.to_string().contains("has no sum"), "{error}");
    }
}
