//! The monitors of an `exporter`: one for each place where it runs, and one for each address that it queries from there.

use super::{KnownBy, Monitor, chosen_name, hash, lasting_id, own_title, title, with};
use crate::{Kind, Resource, cluster::DeclaredState, host::Choice, spec::Exporter};

/// The exporter itself, on each of its hosts and on the nodes.
pub(super) fn monitors(
    object: &Resource,
    exporter: &Exporter,
    state: &DeclaredState,
) -> Vec<Monitor> {
    let name = object.name.as_str();
    let choice = Choice::of(exporter);
    // `None` stands for the nodes.
    let hosts = state.of(Kind::Host).filter(|host| choice.takes(host)).map(Some);
    let places: Vec<_> = hosts.chain(exporter.central.then_some(None)).collect();
    let of_project = exporter.project.as_deref().map(|project| state.project_labels(project));
    let monitor = |host: &Option<&Resource>| {
        let host_name = host.map(|host| host.name.as_str());
        let series_host = exporter.series_host(host_name);
        let inherited = || exporter.inherited_labels(host_name, state);
        let mut labels = exporter.labels.clone();
        labels.extend(of_project.clone().unwrap_or_else(inherited));
        let instance = series_host.unwrap_or(name);
        let shared = host_name.filter(|_| places.len() > 1);
        let own_name = shared.map_or_else(|| name.to_owned(), |host| format!("{name}@{host}"));
        Monitor {
            id: own_id(exporter, format!("exporter:{name}:{}", series_host.unwrap_or_default())),
            title: title(own_title(object), shared, &own_name),
            name: own_name,
            source: object.key(),
            address: instance.to_owned(),
            machine: host_name.map(str::to_owned),
            distinct: Vec::new(),
            known_by: KnownBy::All,
            labels: with(
                labels,
                [("job", &exporter.program), ("instance", instance), ("exporter", name)],
            ),
        }
    };
    places.iter().map(monitor).collect()
}

/// What the exporter queries from each of its `places`, which are its [`monitors`].
pub(super) fn remote_monitors<'a>(
    object: &'a Resource,
    exporter: &'a Exporter,
    places: &'a [Monitor],
) -> impl Iterator<Item = Monitor> + 'a {
    let addresses = exporter.asks.as_ref().map_or(&[][..], |remote| &remote.targets);
    let monitor = move |place: &Monitor, address: &String| {
        let host = exporter.series_host(place.machine.as_deref());
        let own = [("job", exporter.job()), ("instance", address), ("via", object.name.as_str())];
        let mut labels = with(place.labels.clone(), own);
        labels.remove("exporter");
        labels.extend(host.map(|host| ("host".to_owned(), host.to_owned())));
        let own = own_title(object).or_else(|| chosen_name(&object.labels));
        let own = title(own, (addresses.len() > 1).then_some(address), address);
        let own = exporter.titles.get(address).cloned().unwrap_or(own);
        Monitor {
            id: own_id(exporter, format!("{}:{}", place.id, hash(address))),
            name: address.clone(),
            title: match host.filter(|_| places.len() > 1) {
                Some(host) => format!("{own} ({host})"),
                None => own,
            },
            source: object.key(),
            address: address.clone(),
            machine: None,
            distinct: Vec::new(),
            known_by: KnownBy::All,
            labels,
        }
    };
    places.iter().flat_map(move |place| addresses.iter().map(move |it| monitor(place, it)))
}

/// A host can join an exporter without a write to it, and must not get the id of the monitor that has moved away from it.
fn own_id(exporter: &Exporter, derived: String) -> String {
    let is_taken =
        !exporter.ids.contains_key(&derived) && exporter.ids.values().any(|it| *it == derived);
    if is_taken { format!("{derived}~1") } else { lasting_id(&exporter.ids, derived) }
}
