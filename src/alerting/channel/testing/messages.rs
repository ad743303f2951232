//! Sample alerts and messages.

use crate::{
    alert::Status,
    message::{AlertExtras, AlertView, Message, Notification, NotificationKind},
};
use proptest::prelude::*;
use watchkeep_model::UnixMs;
use watchkeep_picture::{Chart, Series, Zone, draw};

/// One that fires on `db-1:9100`; without a severity if that is empty.
pub fn alert(name: &str, severity: &str) -> AlertView {
    let labels = [("alertname", name), ("severity", severity), ("instance", "db-1:9100")];
    let labels = labels.into_iter().filter(|(_, value)| !value.is_empty());
    AlertView {
        fingerprint: "00000000000000f1".into(),
        episode: 1,
        status: Status::Firing,
        labels: labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect(),
        annotations: [("summary".to_owned(), format!("{name} is wrong"))].into(),
        starts_at: UnixMs(1_700_000_000_000),
        ends_at: None,
        generator_url: "http://node/graph?g0.expr=up()&x=1".into(),
        truncated: false,
        flags: Vec::new(),
        extras: Default::default(),
    }
}

/// Adds the portal links of an unacknowledged alert.
pub fn linked(alert: AlertView) -> AlertView {
    let extras = AlertExtras {
        page_url: Some("https://wk.example/alerts/00000000000000f1".to_owned()),
        acknowledge_url: Some("https://wk.example/ack?t=AAAA".to_owned()),
        ..AlertExtras::default()
    };
    AlertView { extras, ..alert }
}

/// A pushed message with a link.
pub fn pushed(title: &str, text: &str) -> AlertView {
    let mut message = alert(title, "info");
    message.labels.remove("instance");
    message.labels.insert("sender".to_owned(), "token/backup".to_owned());
    message.annotations = [
        ("summary".to_owned(), text.to_owned()),
        ("description".to_owned(), "Log: https://backup.example/42".to_owned()),
    ]
    .into();
    message.generator_url = "https://backup.example/42".to_owned();
    message.extras.is_message = true;
    message
}

/// A notification to the receiver `ops`.
pub fn message(alerts: Vec<AlertView>) -> Message {
    let status = alerts.iter().map(|alert| alert.status).min().unwrap_or(Status::Firing);
    let data = Notification {
        id: "msg_1".into(),
        cluster: "lab".into(),
        receiver: "ops".into(),
        channel: "chat".into(),
        status,
        about: if status == Status::Firing {
            NotificationKind::Firing
        } else {
            NotificationKind::Resolved
        },
        group_labels: Default::default(),
        local: false,
        merged: 0,
        omitted: 0,
        truncated_alerts: 0,
        alerts,
        test: false,
        tries: 0,
        changes: None,
        escalation: None,
        to: String::new(),
    };
    Message { kind: "alert.firing", timestamp: UnixMs(1), data }
}

/// `n` alerts with very long texts in three scripts, and all their links.
pub fn long(n: usize) -> Message {
    let one = |n: usize| {
        let mut alert = alert(&format!("告警{n:03}_\"{}", "磁盘😀\\<&".repeat(40)), "critical");
        for text in ["summary", "description"] {
            alert.annotations.insert(text.into(), "很长的说明 \"*_<b>&\n".repeat(400));
        }
        alert.labels.insert("note".into(), "x".repeat(3_000));
        linked(alert)
    };
    message((0..n).map(one).collect())
}

/// Mentions, links, tags and line breaks, for checking that they are escaped.
pub const HOSTILE: &str = "<@all> <!channel> @everyone <at id=all></at> <at user_id=\"all\">x</at> [a](http://evil.example) \
     <b>b</b> <font color=\"info\">f</font> {{ x }} \r\n# head\u{1b}[31m";

/// An alert with [`HOSTILE`] in every field that can hold it.
pub fn hostile() -> Message {
    let mut alert = alert(HOSTILE, "critical");
    alert.labels.insert("instance".into(), HOSTILE.into());
    alert.annotations.insert("description".into(), HOSTILE.into());
    alert.generator_url = "javascript:alert(1)".into();
    message(vec![alert])
}

/// Text that starts with a letter and is full of markup characters.
pub fn any_text() -> impl Strategy<Value = String> {
    let parts = vec![
        "a", "告警", "😀", "\"", "\\", "*", "_", "<", ">", "@", "&", "[", "]", "(", ")", " ", "\n",
    ];
    prop::collection::vec(prop::sample::select(parts), 0..60)
        .prop_map(|parts| format!("x{}", parts.concat()))
}

/// Adds a graph.
pub fn pictured(mut alert: AlertView) -> AlertView {
    let points = (0..60).map(|n| (f64::from(n) * 60.0, f64::from(n % 7))).collect();
    let series = vec![Series { points, ..Series::default() }];
    let chart = Chart { series, to_s: 3_600.0, max_gap_s: 90.0, ..Chart::default() };
    let zone = Zone { offset_min: 0 };
    alert.extras.picture = Some(draw(&chart, zone).unwrap().into());
    alert
}
