//! Tests against a fake written from PagerDuty's documentation.

use crate::{
    alert::Status,
    outcome::Class,
    testing::{
        messages::{alert, long, message, pushed},
        services::pagerduty::{self, KEY},
    },
    tests::open_channel,
};
use serde_json::json;

#[tokio::test]
async fn an_alert_opens_an_incident_and_resolves_the_same_one() {
    let service = pagerduty::start().await;
    let spec = json!({"type": "pagerduty", "url": service.url(""), "token_secret": "key"});
    let open = open_channel(spec.clone(), service.addr, &[("key", KEY)]);
    let mut over = alert("DiskFull", "warning");
    over.status = Status::Resolved;
    for notification in [message(vec![alert("DiskFull", "warning")]), message(vec![over]), long(1)]
    {
        let outcome = open.send(&notification).await;
        assert_eq!(outcome.class, Class::Accepted, "{outcome:?}");
    }
    let shown = service.shown();
    assert_eq!(
        (&shown[0]["event_action"], &shown[1]["event_action"]),
        (&json!("trigger"), &json!("resolve"))
    );
    assert_eq!(shown[0]["dedup_key"], shown[1]["dedup_key"]);
    assert_eq!(shown[0]["dedup_key"], "watchkeep/lab/00000000000000f1/1");
    let payload = &shown[0]["payload"];
    assert_eq!(
        (&payload["severity"], &payload["source"]),
        (&json!("warning"), &json!("db-1:9100"))
    );
    assert_eq!(payload["custom_details"]["summary"], "DiskFull is wrong");
    let links = &shown[2]["links"];
    let take = json!({"href": "https://wk.example/ack?t=AAAA", "text": "Acknowledge"});
    assert_eq!((&links[0], &links[1]["text"]), (&take, &json!("Details")));
    assert_eq!(shown[2]["client_url"], links[1]["href"]);
    let wrong = open_channel(spec, service.addr, &[("key", "of-another-service")]);
    let refused = wrong.send(&message(vec![alert("X", "")])).await;
    assert_eq!((refused.class, refused.status), (Class::Rejected, Some(400)));
    assert!(refused.reason.contains("Invalid routing key"), "{refused:?}");
}

#[tokio::test]
async fn an_incident_is_acknowledged_with_its_alert() {
    let service = pagerduty::start().await;
    let spec = json!({"type": "pagerduty", "url": service.url(""), "token_secret": "key"});
    let open = open_channel(spec, service.addr, &[("key", KEY)]);
    let mut notification = message(vec![alert("DiskFull", "warning")]);
    notification.data.changes = open.send(&notification).await.message;
    assert!(notification.data.changes.is_some());
    assert_eq!(open.send(&notification).await.class, Class::Delivered);
    assert_eq!(service.n_calls(), 1, "nobody has it: there is nothing to say");
    notification.data.alerts[0].extras.acknowledged_by = Some("Ann Li".to_owned());
    assert_eq!(open.send(&notification).await.class, Class::Accepted);
    let shown = service.shown();
    assert_eq!(shown[1]["event_action"], "acknowledge");
    assert_eq!(shown[1]["dedup_key"], shown[0]["dedup_key"]);
}

#[tokio::test]
async fn a_test_and_a_notice_leave_no_open_incident_but_a_critical_message_does() {
    let service = pagerduty::start().await;
    let spec = json!({"type": "pagerduty", "url": service.url(""), "token_secret": "key"});
    let open = open_channel(spec, service.addr, &[("key", KEY)]);
    let mut test = message(vec![alert("WatchkeepTest", "info")]);
    test.data.test = true;
    let mut failed = pushed("Backup failed", "no space");
    failed.labels.insert("severity".into(), "critical".into());
    for notification in [test, message(vec![pushed("Backup done", "12 GB")]), message(vec![failed])]
    {
        assert_eq!(open.send(&notification).await.class, Class::Accepted);
    }
    let actions: Vec<_> = service.shown().iter().map(|it| it["event_action"].clone()).collect();
    assert_eq!(actions, ["trigger", "resolve", "trigger", "resolve", "trigger"]);
}

#[tokio::test]
async fn the_severity_is_that_of_the_label_then_the_channel_then_the_alert() {
    let service = pagerduty::start().await;
    for (severity, label, of_alert, expected) in [
        (Some("critical"), None, "warning", "critical"),
        (Some("critical"), Some("severity"), "Error", "error"),
        (Some("info"), Some("urgency"), "critical", "info"),
        (None, Some("severity"), "page", "critical"),
    ] {
        let spec = json!({"type": "pagerduty", "url": service.url(""), "token_secret": "key",
            "severity": severity, "severity_label": label});
        let open = open_channel(spec, service.addr, &[("key", KEY)]);
        assert_eq!(
            open.send(&message(vec![alert("DiskFull", of_alert)])).await.class,
            Class::Accepted
        );
        assert_eq!(service.shown().pop().unwrap()["payload"]["severity"], expected);
    }
}
