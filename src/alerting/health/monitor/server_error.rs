//! An exporter's own words for why it cannot read its server, from the report of its host or of a node.

use watchkeep_model::{
    Kind, NodeId,
    cluster::DeclaredState,
    host::{ExporterReport, StoredHost, node_row},
    monitor::Monitor,
};
use watchkeep_store::{Store, command::Space};

/// For a monitor whose exporter says that the server is down.
#[must_use]
pub fn server_error(
    store: &Store,
    state: &DeclaredState,
    live_nodes: &[NodeId],
    monitor: &Monitor,
) -> Option<String> {
    report(store, state, live_nodes, monitor)?.server_error
}

/// For a monitor whose scrape fails. Some exporters, such as Kafka's, exit if they cannot log in.
#[must_use]
pub fn exit_error(
    store: &Store,
    state: &DeclaredState,
    live_nodes: &[NodeId],
    monitor: &Monitor,
) -> Option<String> {
    report(store, state, live_nodes, monitor).filter(ExporterReport::is_down)?.server_error
}

/// The latest one with an error. A dead node's row stays, and is outdated.
fn report(
    store: &Store,
    state: &DeclaredState,
    live_nodes: &[NodeId],
    monitor: &Monitor,
) -> Option<ExporterReport> {
    let name = monitor.labels.get("exporter").filter(|_| monitor.source.kind == Kind::Exporter)?;
    let keys: Vec<String> = match &monitor.machine {
        Some(host) => vec![state.get(Kind::Host, host)?.spec["agent"].as_str()?.to_owned()],
        None => live_nodes.iter().copied().map(node_row).collect(),
    };
    let reports = keys.iter().filter_map(|key| {
        let (_, row) = store.row(Space::Host, key.as_bytes()).ok()??;
        let mut stored: StoredHost = serde_json::from_slice(&row).ok()?;
        let report = stored.report.exporters.remove(name)?;
        report.server_error.is_some().then_some((stored.at, report))
    });
    reports.max_by_key(|(at, _)| *at).map(|(_, report)| report)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use watchkeep_model::{UnixMs, fixture, host::Report, monitor};
    use watchkeep_store::{
        command::{Change, Command},
        testing::{PATIENCE, single},
    };

    #[tokio::test]
    async fn the_error_of_a_dead_node_is_not_shown() {
        let dir = tempfile::tempdir().unwrap();
        let store = single(dir.path()).await;
        let exporter =
            ExporterReport { server_error: Some("denied".to_owned()), ..ExporterReport::default() };
        let report =
            Report { exporters: [("db".to_owned(), exporter)].into(), ..Report::default() };
        let row = json!(StoredHost::after(None, report, [127, 0, 0, 1].into(), UnixMs(1)));
        let put = Change::PutRow(Space::Host, node_row(NodeId(2)).into(), row.to_string().into());
        let command = Command {
            request: u128::MAX,
            actor: "node/2".to_owned(),
            why: String::new(),
            at: UnixMs(1),
            preconditions: Vec::new(),
            changes: vec![put],
        };
        store.write(command, PATIENCE).await.unwrap();

        let mut state = fixture::cluster(2);
        fixture::put(
            &mut state,
            Kind::Exporter,
            "db",
            json!({"program": "redis", "central": true}),
        );
        let monitors = monitor::all(&state);
        let db = monitors.iter().find(|it| it.source.kind == Kind::Exporter).unwrap();
        let error = |live: &[NodeId]| server_error(&store, &state, live, db);
        assert_eq!(error(&[NodeId(1), NodeId(2)]).as_deref(), Some("denied"));
        assert_eq!(error(&[NodeId(1)]), None);
        store.close().await.unwrap();
    }
}
