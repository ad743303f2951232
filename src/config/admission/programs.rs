//! Exporters that hosts can run: those out of the cluster's bundles, and those that it can download.

use std::collections::BTreeMap;
use watchkeep_bundle::{
    Accepted, Arch, Item,
    catalog::{self, Form, WINDOWS_EXPORTER},
    manifest::{Description, ItemKind},
    version,
};
use watchkeep_model::spec::{
    AGENT_PROGRAMS, APPLICATION_PROGRAM, CHECK_PARAMETER, CONTAINER_PARAMETER, HOST_EXPORTER,
};
use watchkeep_store::{Store, StoreError, command::Space};

/// A limit that is never reached.
const ROWS: usize = 100_000;

/// An exporter program.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Program {
    /// Its name in specs.
    pub name: String,
    /// What it is for.
    pub title: String,
    /// The newest first, with the architectures that each is for.
    pub versions: Vec<(String, Vec<String>)>,
    /// The defaults of its form.
    pub form: Form,
}

/// All exporter programs by name, except those that every host runs anyway.
///
/// # Errors
/// The store cannot be read.
pub fn exporters(store: &Store) -> Result<Vec<Program>, StoreError> {
    let mut programs = of_items(announced(store)?, store.state().settings().bundles.online);
    programs.extend(
        AGENT_PROGRAMS
            .into_iter()
            .zip(["A check of the host", "Containers", "An application in a container"])
            .map(of_agent),
    );
    Ok(programs)
}

fn of_agent((name, title): (&str, &str)) -> Program {
    let machines = [Arch::Amd64, Arch::Arm64].map(|arch| arch.to_string()).into();
    let parameter = if name == APPLICATION_PROGRAM { CONTAINER_PARAMETER } else { CHECK_PARAMETER };
    let parameters = [(parameter.to_owned(), name.trim_start_matches("agent_").to_owned())].into();
    Program {
        name: name.to_owned(),
        title: title.to_owned(),
        versions: vec![(env!("CARGO_PKG_VERSION").to_owned(), machines)],
        form: Form { parameters, ..Form::default() },
    }
}

/// The items that nodes have accepted, once for each of them.
pub(crate) fn announced(store: &Store) -> Result<impl Iterator<Item = Item>, StoreError> {
    let rows = store.rows(Space::Bundle, b"", ROWS)?.into_iter();
    Ok(rows.filter_map(|(_, _, row)| Some(serde_json::from_slice::<Accepted>(&row).ok()?.item)))
}

fn is_declarable(kind: ItemKind, name: &str) -> bool {
    kind == ItemKind::Exporter && ![HOST_EXPORTER, WINDOWS_EXPORTER].contains(&name)
}

/// With `downloads`, the catalogue's programs are included, because they are downloaded when first declared.
fn of_items(items: impl Iterator<Item = Item>, downloads: bool) -> Vec<Program> {
    let catalogue = catalog::entries().unwrap_or_default();
    let mut found: BTreeMap<String, BTreeMap<String, Vec<String>>> = BTreeMap::new();
    let describe =
        |it: &catalog::Entry| Description { title: it.title.clone(), form: it.form.clone() };
    let mut descriptions: BTreeMap<String, Description> =
        catalogue.iter().map(|entry| (entry.name.to_string(), describe(entry))).collect();
    let mut items: Vec<Item> = items.collect();
    items.sort_by(|a, b| version::compare(&a.version, &b.version));
    for item in items {
        if is_declarable(item.kind, item.name.as_str()) {
            descriptions.extend(item.install.description.map(|it| (item.name.to_string(), it)));
            let versions = found.entry(item.name.to_string()).or_default();
            let machines = versions.entry(item.version.clone()).or_default();
            let arch = item.arch.to_string();
            if !machines.contains(&arch) {
                machines.push(arch);
            }
        }
    }
    let is_offered =
        |entry: &&catalog::Entry| downloads && is_declarable(entry.kind, entry.name.as_str());
    for entry in catalogue.iter().filter(is_offered) {
        let versions = found.entry(entry.name.to_string()).or_default();
        for arch in [Arch::Amd64, Arch::Arm64].map(|arch| arch.to_string()) {
            if !versions.values().any(|machines| machines.contains(&arch)) {
                versions.entry(entry.upstream.version.clone()).or_default().push(arch);
            }
        }
    }
    let program = |(name, versions): (String, BTreeMap<String, Vec<String>>)| {
        let known = descriptions.get(&name);
        let mut versions: Vec<_> = versions.into_iter().collect();
        versions.sort_by(|(a, _), (b, _)| version::compare(b, a));
        Program {
            title: known.map_or_else(|| name.clone(), |entry| entry.title.clone()),
            form: known.map(|entry| entry.form.clone()).unwrap_or_default(),
            name,
            versions,
        }
    };
    found.into_iter().map(program).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_bundle::manifest::{Install, Source};

    #[test]
    fn what_bundles_have_is_listed_once_with_the_newest_first() {
        let item = |name: &str, version: &str, arch, kind| Item {
            name: name.parse().unwrap(),
            version: version.into(),
            arch,
            kind,
            size: 1,
            sha256: "ab".repeat(32),
            licence: "MIT".into(),
            source: Source::Path { file: "x".into() },
            path: String::new(),
            install: Install::default(),
        };
        let exporter = ItemKind::Exporter;
        let found = of_items(
            [
                item("redis_exporter", "1.9.0", Arch::Amd64, exporter),
                item("redis_exporter", "1.10.0", Arch::Amd64, exporter),
                item("redis_exporter", "1.10.0", Arch::Arm64, exporter),
                item("redis_exporter", "1.10.0", Arch::Arm64, exporter),
                item("own_exporter", "1", Arch::Any, exporter),
                item("node_exporter", "1", Arch::Any, exporter),
                item("windows_exporter", "1", Arch::Amd64, exporter),
                item("prometheus", "3", Arch::Any, ItemKind::Component),
            ]
            .into_iter(),
            false,
        );
        let names: Vec<_> = found.iter().map(|it| (it.name.as_str(), it.title.as_str())).collect();
        assert_eq!(
            names,
            [("own_exporter", "own_exporter"), ("redis_exporter", "Redis and Valkey")]
        );
        let versions: Vec<_> =
            found[1].versions.iter().map(|(version, on)| (version.as_str(), on.len())).collect();
        assert_eq!(versions, [("1.10.0", 2), ("1.9.0", 1)]);
        assert_eq!(found[1].form.port, Some(9121));
        let offered = of_items(std::iter::empty(), true);
        assert!(
            offered.iter().any(|it| it.name == "redis_exporter" && it.versions[0].1.len() == 2)
        );
    }
}
