//! The remote storages in `watchkeep status`: how far behind each Prometheus is in sending to them.

use super::{
    api,
    client::{self, Client},
    output,
    table::cells,
};
use serde_json::Value;

const HEADINGS: [&str; 7] =
    ["remote storage", "node", "state", "behind", "pending", "lost (1h)", "last error"];

/// Their observed state; `null` if the user may not see it, or the node's release does not have them.
pub(super) fn read(client: &Client) -> Value {
    client::run(client.get("/api/v1/observed/remote-storages", &[])).unwrap_or_default()
}

/// A row for each storage and Prometheus; none without storages.
pub(super) fn table(storages: &[api::ObservedRemoteStorage]) -> Option<String> {
    let mut rows = Vec::new();
    for storage in storages {
        for sender in &storage.senders {
            let behind = sender
                .behind_seconds
                .map_or_else(|| "nothing sent".to_owned(), |it| format!("{it}s"));
            rows.push(cells![
                storage.name,
                sender.node,
                sender.state,
                behind,
                sender.pending,
                sender.failed + sender.dropped,
                sender.error.as_ref().map(|it| &it.said)
            ]);
        }
    }
    (!rows.is_empty()).then(|| output::table(&HEADINGS, &rows))
}

#[cfg(test)]
mod tests {
    use crate::api;
    use serde_json::json;

    #[test]
    fn each_prometheus_has_a_row() {
        let sender = json!({"node": "mon1", "state": "behind", "behind_seconds": 180, "pending": 2000,
            "failed": 1, "dropped": 2, "error": {"said": "connection refused"}});
        let storages: Vec<_> = api::sample(json!([{"name": "far", "senders": [sender]}]));
        let table = super::table(&storages).unwrap();
        let row: Vec<&str> = table.lines().nth(1).unwrap().split_whitespace().collect();
        assert_eq!(row, ["far", "mon1", "behind", "180s", "2000", "3", "connection", "refused"]);
        assert_eq!(super::table(&[]), None);
    }
}
