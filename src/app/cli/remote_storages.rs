//! The remote storages in `watchkeep status`: how far behind each Prometheus is in sending to them.

use super::{
    client::{self, Client},
    output,
};
use serde_json::Value;

const HEADINGS: [&str; 7] =
    ["remote storage", "node", "state", "behind", "pending", "lost (1h)", "last error"];

/// Their observed state; `null` if the user may not see it, or the node's release does not have them.
pub(super) fn read(client: &Client) -> Value {
    client::run(client.get("/api/v1/observed/remote-storages", &[])).unwrap_or_default()
}

/// A row for each storage and Prometheus; none without storages.
pub(super) fn table(storages: &Value) -> Option<String> {
    let items = |list: &Value| list.as_array().cloned().unwrap_or_default();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let mut rows = Vec::new();
    for storage in items(storages) {
        for sender in items(&storage["senders"]) {
            let count = |field: &str| sender[field].as_u64().unwrap_or_default();
            let behind = sender["behind_seconds"].as_u64();
            rows.push(vec![
                text(&storage["name"]),
                text(&sender["node"]),
                text(&sender["state"]),
                behind.map_or_else(|| "nothing sent".to_owned(), |seconds| format!("{seconds}s")),
                count("pending").to_string(),
                (count("failed") + count("dropped")).to_string(),
                text(&sender["error"]["said"]),
            ]);
        }
    }
    (!rows.is_empty()).then(|| output::table(&HEADINGS, &rows))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    #[test]
    fn each_prometheus_has_a_row() {
        let sender = json!({"node": "mon1", "state": "behind", "behind_seconds": 180, "pending": 2000,
            "failed": 1, "dropped": 2, "error": {"said": "connection refused"}});
        let storages = json!([{"name": "far", "senders": [sender]}]);
        let table = super::table(&storages).unwrap();
        let row: Vec<&str> = table.lines().nth(1).unwrap().split_whitespace().collect();
        assert_eq!(row, ["far", "mon1", "behind", "180s", "2000", "3", "connection", "refused"]);
        assert_eq!(super::table(&Value::Null), None);
    }
}
