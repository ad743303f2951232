//! Decides which monitors go with a removed container.

use std::collections::BTreeSet;
use watchkeep_admission::{Delete, Expect};
use watchkeep_model::{
    Kind, Resource, cluster::DeclaredState, host::StoredHost, reference::references, resource::Key,
    spec::Exporter,
};
use watchkeep_pack::{PACK, SERVICE};

/// A monitor whose container has had no successor.
pub(super) struct Orphan {
    pub(super) pack: String,
    pub(super) container: String,
    pub(super) deletes: Vec<Delete>,
}

/// A report is untrusted: it can remove only what a pack has declared for a container of that one host.
pub(super) fn of_host(state: &DeclaredState, host: &Resource, stored: &StoredHost) -> Vec<Orphan> {
    let orphan = |name: &String| {
        // An older report may be about an earlier exporter of this name.
        let object = state.get(Kind::Exporter, name).filter(|it| it.updated <= stored.at)?;
        let spec = object
            .spec::<Exporter>()
            .filter(|it| it.has_one_place() && it.hosts == [host.name.as_str()])?;
        let pack = object.labels.get(PACK).filter(|_| object.labels.contains_key(SERVICE))?.clone();
        Some(Orphan { pack, container: spec.container()?, deletes: deletes(state, object) })
    };
    stored.report.containers.orphans.iter().filter_map(orphan).collect()
}

/// The objects of an exporter's service, except those that others use.
fn deletes(state: &DeclaredState, exporter: &Resource) -> Vec<Delete> {
    let is_own = |it: &&Resource| {
        let is_part = it.kind != Kind::Exporter || it.name == exporter.name;
        is_part
            && [PACK, SERVICE]
                .iter()
                .all(|label| it.labels.get(*label) == exporter.labels.get(*label))
    };
    let objects = Kind::ALL.iter().flat_map(|kind| state.of(*kind));
    let (own, others): (Vec<&Resource>, Vec<&Resource>) = objects.partition(is_own);
    let used: BTreeSet<Key> = others
        .iter()
        .flat_map(|it| references(it.kind, &it.spec))
        .filter_map(|it| it.key())
        .collect();
    let unused = own.into_iter().filter(|it| !used.contains(&it.key()));
    unused.map(|it| Delete { key: it.key(), expect: Expect::Revision(it.revision) }).collect()
}
