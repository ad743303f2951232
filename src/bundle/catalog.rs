//! The catalogue: `bundles/*.toml`, one file a component or exporter, compiled in.

use super::{
    error::{BundleError, Result},
    manifest::{Arch, ItemKind, TreeBind},
    version,
};
use rust_embed::RustEmbed;
use serde::Deserialize;
use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
};
use watchkeep_model::Name;

#[derive(RustEmbed)]
#[folder = "../../bundles/"]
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
    /// The project's own releases.
    pub upstream: Upstream,
    /// Packages of Debian, where there are any.
    pub debian: Option<Debian>,
    /// What a form for it begins with.
    #[serde(default)]
    pub form: Form,
    /// Where a version writes what older ones cannot read.
    #[serde(default)]
    pub data: Vec<DataFormat>,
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

/// What people usually say of an exporter.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Form {
    /// The port that is known for it.
    pub port: Option<u16>,
    /// Flags with examples.
    pub parameters: BTreeMap<String, String>,
    /// Variables with examples.
    pub environment: BTreeMap<String, String>,
    /// Variables that hold a secret.
    pub secrets: Vec<String>,
}

/// Release archives. `{version}` and `{arch}` in URLs are replaced.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Upstream {
    /// Taken unless another is asked for.
    pub version: String,
    /// Of the archive.
    pub url: String,
    /// Of the release's own sums: lines `<hex>  <file>`, or a bare digest. None = it has none.
    pub sums: Option<String>,
    /// Leading path components to drop.
    pub strip: u32,
    /// Our name of a program → its path after that.
    pub programs: BTreeMap<String, String>,
    /// The archives we know of.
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

    /// Whether a download can be told from something else.
    #[must_use]
    pub fn has_sums(&self) -> bool {
        let mut archives = self.upstream.archives.iter();
        self.upstream.sums.is_some() || archives.all(|archive| !archive.unverified)
    }
}

/// The first version of `component` that reads what `newest` has written; `None` = `wanted` does.
///
/// # Errors
/// As [`entries`].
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

pub fn parse(file: &str, content: &[u8]) -> Result<Entry> {
    let entry: Entry = toml::from_slice(content)
        .map_err(|error| BundleError::Build(format!("bundles/{file}: {error}")))?;
    let bad = entry.upstream.archives.iter().find(|archive| match &archive.sha256 {
        Some(sum) => !super::sum::is_sum(sum),
        None => !archive.unverified,
    });
    if let Some(archive) = bad {
        let reason = format!("bundles/{file}: {} {} has no sum", archive.version, archive.arch);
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
                "garage",
                "grafana",
                "mysqld_exporter",
                "nginx_exporter",
                "node_exporter",
                "postgres_exporter",
                "process_exporter",
                "prometheus",
                "redis_exporter",
                "snmp_exporter",
                "systemd_exporter",
                "thanos"
            ]
        );
        for entry in &entries {
            for arch in [Arch::Amd64, Arch::Arm64] {
                let (_, url, sums) = entry.archive(None, arch).unwrap();
                assert!(url.starts_with("https://") && !url.contains('{'), "{url}");
                let is_url = |sums: String| sums.starts_with("https://") && !sums.contains('{');
                assert_eq!(sums.is_some_and(is_url), entry.has_sums(), "{}", entry.name);
            }
            if let Some(debian) = &entry.debian {
                let programs: Vec<_> = debian.programs.keys().collect();
                assert_eq!(programs, entry.upstream.programs.keys().collect::<Vec<_>>());
            }
        }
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
        let text = include_str!("../../bundles/thanos.toml");
        assert!(parse("thanos.toml", text.as_bytes()).is_ok());
        let text = text.replace("unverified = true", "");
        let error = parse("thanos.toml", text.as_bytes()).unwrap_err();
        assert!(error.to_string().contains("has no sum"), "{error}");
    }
}
