//! Alertmanager's own body, version 4 (`notify/webhook` and `template` there).
//!
//! The group key consists of the receiver and the group's labels. Notifications that were merged after an outage
//! have no common labels, so consumers should track alerts by `fingerprint`.

use crate::{
    alert::Status,
    message::{AlertView, Message},
};
use serde_json::{Value, json};
use std::{collections::BTreeMap, fmt::Write as _};

/// Alertmanager's `endsAt` while an alert fires.
const NEVER: &str = "0001-01-01T00:00:00Z";

/// The body for `message`.
pub(super) fn payload(message: &Message) -> Value {
    let data = &message.data;
    let mut alerts: Vec<&AlertView> = data.alerts.iter().collect();
    // By job, then instance, as Alertmanager does.
    alerts.sort_by(|one, other| sort_key(one).cmp(&sort_key(other)));
    let quoted = data.receiver.replace('.', "\\.");
    json!({
        "version": "4",
        "groupKey": format!("{{}}/{{receiver={:?}}}:{}", data.receiver, labels(&data.group_labels)),
        "truncatedAlerts": data.omitted + data.truncated_alerts,
        "status": data.status,
        "receiver": quoted,
        "groupLabels": data.group_labels,
        "commonLabels": common(alerts.iter().map(|alert| &alert.labels)),
        "commonAnnotations": common(alerts.iter().map(|alert| &alert.annotations)),
        "externalURL": external_url(&alerts),
        "alerts": alerts.iter().map(|alert| one(alert)).collect::<Vec<_>>(),
    })
}

fn sort_key(alert: &AlertView) -> [&str; 2] {
    ["job", "instance"].map(|name| alert.labels.get(name).map_or("", String::as_str))
}

fn one(alert: &AlertView) -> Value {
    let mut one = json!({
        "status": alert.status,
        "labels": alert.labels,
        "annotations": alert.annotations,
        "startsAt": alert.starts_at,
        "endsAt": match (alert.status, alert.ends_at) {
            (Status::Resolved, Some(end)) => end.to_string(),
            _ => NEVER.to_owned(),
        },
        "generatorURL": alert.generator_url,
        "fingerprint": alert.fingerprint,
    });
    if let Some(reason) = alert.extras.end_reason {
        one["endReason"] = reason.as_str().into();
    }
    one
}

/// `{alertname="DiskFull", instance="db-01"}`
fn labels(labels: &BTreeMap<String, String>) -> String {
    let mut text = "{".to_owned();
    for (name, value) in labels {
        let comma = if text.len() > 1 { ", " } else { "" };
        let _ = write!(text, "{comma}{name}={value:?}");
    }
    text + "}"
}

/// The entries that all maps share.
fn common<'a>(
    mut all: impl Iterator<Item = &'a BTreeMap<String, String>>,
) -> BTreeMap<String, String> {
    let mut common = all.next().cloned().unwrap_or_default();
    for each in all {
        common.retain(|name, value| each.get(name) == Some(value));
    }
    common
}

/// The origin of the alerts' generator URLs.
fn external_url(alerts: &[&AlertView]) -> String {
    let mut urls = alerts.iter().filter_map(|alert| reqwest::Url::parse(&alert.generator_url).ok());
    urls.next().map(|url| url.origin().ascii_serialization()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::messages::{alert, message};

    #[test]
    fn the_body_has_alertmanagers_format() {
        let mut over = alert("NodeDown", "critical");
        over.status = Status::Resolved;
        over.ends_at = Some(watchkeep_model::UnixMs(1_700_000_060_000));
        let mut message = message(vec![alert("DiskFull", "critical"), over]);
        message.data.receiver = "web.hook".to_owned();
        message.data.group_labels = [("instance", "db-01"), ("alertname", "DiskFull")]
            .map(|(n, v)| (n.into(), v.into()))
            .into();
        let body = payload(&message);
        assert_eq!(
            body["groupKey"],
            r#"{}/{receiver="web.hook"}:{alertname="DiskFull", instance="db-01"}"#
        );
        assert_eq!((&body["version"], &body["receiver"]), (&json!("4"), &json!("web\\.hook")));
        assert_eq!(
            (&body["status"], &body["externalURL"]),
            (&json!("firing"), &json!("http://node"))
        );
        assert_eq!(body["commonLabels"], json!({"instance": "db-1:9100", "severity": "critical"}));
        assert_eq!(body["commonAnnotations"], json!({}));
        assert_eq!(body["alerts"][0]["labels"]["alertname"], "DiskFull");
        assert_eq!(body["alerts"][0]["endsAt"], NEVER);
        assert_eq!(body["alerts"][1]["endsAt"], "2023-11-14T22:14:20.000Z");
    }
}
