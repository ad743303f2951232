//! Builds the webhook payload that Alertmanager posts.

use serde_json::{Value, json};
use std::time::{SystemTime, UNIX_EPOCH};

/// A payload with one alert that starts now. `status` is `firing` or `resolved`, and `link` its generator URL.
pub fn webhook(receiver: &str, name: &str, status: &str, link: &str) -> Value {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    let now = jiff::Timestamp::from_second(i64::try_from(since.as_secs()).unwrap()).unwrap();
    let alert = json!({
        "status": status, "labels": {"alertname": name, "severity": "critical"},
        "annotations": {"summary": "x".repeat(200)}, "startsAt": now.to_string(),
        "endsAt": if status == "firing" { "0001-01-01T00:00:00Z".to_owned() } else { now.to_string() },
        "generatorURL": link,
    });
    json!({"version": "4", "groupKey": name, "receiver": receiver, "status": status,
           "groupLabels": {}, "truncatedAlerts": 0, "alerts": [alert]})
}
