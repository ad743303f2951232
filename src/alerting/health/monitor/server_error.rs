//! An exporter's own words for why it cannot read its server, from the report of its host or of a node.

use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    host::{ExporterReport, StoredHost, node_row},
    monitor::Monitor,
};
use watchkeep_store::{Store, command::Space};

/// For a monitor whose exporter says that the server is down.
#[must_use]
pub fn server_error(store: &Store, state: &DeclaredState, monitor: &Monitor) -> Option<String> {
    report(store, state, monitor)?.server_error
}

/// For a monitor whose scrape fails. Some exporters, such as Kafka's, exit if they cannot log in.
#[must_use]
pub fn exit_error(store: &Store, state: &DeclaredState, monitor: &Monitor) -> Option<String> {
    report(store, state, monitor).filter(ExporterReport::is_down)?.server_error
}

/// The latest one with an error, since the row of a dead node stays.
fn report(store: &Store, state: &DeclaredState, monitor: &Monitor) -> Option<ExporterReport> {
    let name = monitor.labels.get("exporter").filter(|_| monitor.source.kind == Kind::Exporter)?;
    let keys: Vec<String> = match &monitor.machine {
        Some(host) => vec![state.get(Kind::Host, host)?.spec["agent"].as_str()?.to_owned()],
        None => state.members.values().filter(|it| !it.gone).map(|it| node_row(it.id)).collect(),
    };
    let reports = keys.iter().filter_map(|key| {
        let (_, row) = store.row(Space::Host, key.as_bytes()).ok()??;
        let mut stored: StoredHost = serde_json::from_slice(&row).ok()?;
        let report = stored.report.exporters.remove(name)?;
        report.server_error.is_some().then_some((stored.at, report))
    });
    reports.max_by_key(|(at, _)| *at).map(|(_, report)| report)
}
