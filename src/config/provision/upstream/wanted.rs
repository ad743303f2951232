//! Which programs a cluster needs.

use serde::Deserialize;
use std::collections::BTreeSet;
use watchkeep_bundle::{Arch, catalog::WINDOWS_EXPORTER};
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    spec::{HOST_EXPORTER, Settings, StoragePlace},
};
use watchkeep_render::known;
use watchkeep_store::{Store, StoreError, command::Space};

/// What a new cluster downloads unless it is told not to.
pub const OPTIONAL: [&str; 2] = ["grafana", "thanos"];
/// More than a cluster has.
const MAX_HOSTS: usize = 1_000_000;

/// A name of the catalogue, and for which machines.
pub(super) type Program = (String, Arch);

/// Components for a node of the architecture `own`, and exporters for that and for `hosts`.
pub(super) fn programs(
    state: &DeclaredState,
    settings: &Settings,
    own: Arch,
    hosts: &BTreeSet<Arch>,
) -> BTreeSet<Program> {
    let needed = known::ALL.iter().filter(|kind| kind.is_needed).map(|kind| kind.build);
    let for_storage: &[&str] = match settings.storage.as_ref().map(|storage| &storage.place) {
        None => &[],
        Some(StoragePlace::Site(_)) => &["thanos", "garage"],
        Some(_) => &["thanos"],
    };
    let chosen = settings.bundles.download.iter().flatten().map(String::as_str);
    // Always, since a Windows machine needs its installer before the cluster knows of the machine.
    let components =
        needed.chain(for_storage.iter().copied()).chain(chosen).chain([WINDOWS_EXPORTER]);
    let mut programs: BTreeSet<Program> = components.map(|name| (name.to_owned(), own)).collect();
    let declared = state.of(Kind::Exporter).filter_map(|it| it.spec["program"].as_str());
    for name in declared.chain([HOST_EXPORTER]) {
        programs.extend(hosts.iter().chain([&own]).map(|arch| (name.to_owned(), *arch)));
    }
    programs
}

/// The installer for Windows is only kept in stock, so a mirror without it is no fault. The line that needs it says
/// when it is missing.
pub(super) fn is_needed_now((name, _): &Program) -> bool {
    name != WINDOWS_EXPORTER
}

/// As their agents have reported them.
pub(super) fn architectures_of_hosts(store: &Store) -> Result<BTreeSet<Arch>, StoreError> {
    #[derive(Deserialize)]
    struct Row {
        report: Machine,
    }
    #[derive(Deserialize)]
    struct Machine {
        arch: String,
    }
    let rows = store.rows(Space::Host, b"", MAX_HOSTS)?.into_iter();
    let rows = rows.filter_map(|(_, _, row)| serde_json::from_slice::<Row>(&row).ok());
    Ok(rows.map(|row| Arch::of_machine(&row.report.arch)).filter(|it| *it != Arch::Any).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use watchkeep_model::fixture;

    /// Besides the five that every cluster has.
    fn more(settings: Value, exporter: Option<&str>, hosts: &[Arch]) -> Vec<String> {
        let mut state = fixture::empty();
        fixture::put(&mut state, Kind::Settings, "default", settings);
        if let Some(program) = exporter {
            fixture::put(&mut state, Kind::Exporter, "one", json!({"program": program}));
        }
        let own = Arch::Amd64;
        let nothing = fixture::empty();
        let always = programs(&nothing, &Settings::default(), own, &BTreeSet::new());
        assert_eq!(always.len(), 5);
        let all = programs(&state, state.settings(), own, &hosts.iter().copied().collect());
        all.difference(&always).map(|(name, arch)| format!("{name} {arch}")).collect()
    }

    #[test]
    fn the_installer_for_windows_comes_before_the_first_machine() {
        let all = programs(&fixture::empty(), &Settings::default(), Arch::Arm64, &BTreeSet::new());
        assert!(all.contains(&(WINDOWS_EXPORTER.to_owned(), Arch::Arm64)));
    }

    #[test]
    fn optional_programs_and_exporters_come_only_when_something_asks_for_them() {
        assert_eq!(more(json!({"bundles": {"online": true}}), None, &[Arch::Amd64]), [""; 0]);
        assert_eq!(
            more(json!({"bundles": {"download": ["grafana"]}}), None, &[]),
            ["grafana amd64"]
        );
        let site = json!({"storage": {"place": {"type": "site", "size_gib": 1}}});
        assert_eq!(more(site, None, &[]), ["garage amd64", "thanos amd64"]);
        assert_eq!(
            more(json!({}), Some("redis_exporter"), &[Arch::Arm64]),
            ["node_exporter arm64", "redis_exporter amd64", "redis_exporter arm64"]
        );
    }
}
