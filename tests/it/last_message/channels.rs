//! What channels receive when an alert comes back, a delivery fails or a receiver is edited.

use crate::harness::{
    app::{App, OTHER, TEAM},
    node::TIMEOUT,
    site::Site,
    wait::eventually,
};
use serde_json::{Value, json};
use std::time::Duration;

/// Long enough to tell one interval from two on a busy machine.
pub const LONG_GROUP_INTERVAL: Duration = Duration::from_secs(40);
/// For a message that is due within the site's group interval, after a scrape or a reload.
const SOON: Duration = Duration::from_secs(40);
const ONE_OUTAGE: &[&str] = &["firing 1", "recovered 1"];
const RELAPSE: &[&str] = &["firing 1", "recovered 1", "firing 2"];

/// The alert ends and fires again between two flushes, so Alertmanager sees no change.
pub async fn relapse(app: &App) {
    app.fire().await;
    app.mend();
    app.expect(TEAM, ONE_OUTAGE).await;
    app.fail();
    app.expect_within(LONG_GROUP_INTERVAL + Duration::from_secs(15), TEAM, RELAPSE).await;
}

/// The channel accepts the second firing while it refuses the first end, which must not come after it.
pub async fn refused_end(site: &Site, app: &App) {
    let refusals = 100;
    app.fire().await;
    app.refuse_ends(refusals);
    app.mend();
    eventually("an end to be refused", TIMEOUT, || async {
        if app.refusals_left() < refusals { Ok(()) } else { Err("none was sent".to_owned()) }
    })
    .await;
    app.fail();
    app.expect(TEAM, &["firing 1", "firing 2"]).await;
    app.refuse_ends(0);
    let path = format!("/api/v1/receipts?state=pending&channel={}", app.own(TEAM));
    eventually("the channel's queue to be empty", TIMEOUT, || async {
        let pending = site.get(&path).await?;
        if pending["items"] == json!([]) { Ok(()) } else { Err(pending.to_string()) }
    })
    .await;
    app.expect(TEAM, &["firing 1", "firing 2"]).await;
}

pub async fn edited_receiver(site: &Site, app: &App, channels: &[&str]) {
    app.fire().await;
    let channels: Vec<String> = channels.iter().map(|it| app.own(it)).collect();
    let receiver = json!({"project": app.name, "channels": channels});
    site.put(&format!("receivers/{}", app.own(TEAM)), receiver).await;
    both_get_the_whole_outage(app).await;
}

pub async fn replaced_receiver(site: &Site, app: &App) {
    app.fire().await;
    let policy = json!({"projects": [app.name], "receiver": app.own(OTHER)});
    site.put(&format!("policies/{}", app.name), policy).await;
    site.delete(&format!("receivers/{}", app.own(TEAM))).await;
    both_get_the_whole_outage(app).await;
}

/// Alertmanager still has the alert when it loads the new route.
pub async fn removed_monitor(site: &Site, app: &App) {
    app.fire().await;
    site.delete(&format!("targets/{}", app.name)).await;
    let policy = json!({"projects": [app.name], "receiver": app.own(OTHER)});
    site.put(&format!("policies/{}", app.name), policy).await;
    app.expect(TEAM, &["firing 1", "removed 1"]).await;
    app.has_messages(OTHER, &[]).unwrap();
}

async fn both_get_the_whole_outage(app: &App) {
    app.expect_within(SOON, OTHER, &["firing 1"]).await;
    app.mend();
    for channel in [TEAM, OTHER] {
        app.expect_within(SOON, channel, ONE_OUTAGE).await;
    }
}

/// Each Prometheus has a label `replica` of its own, which must not reach a message.
pub async fn replica_label(app: &App) {
    let mut expected = Vec::new();
    for (metrics, message, replica) in [
        ("broken{replica=\"r1\"} 1\n", "firing 1", json!("r1")),
        ("broken{replica=\"r1\"} 1\nbroken{replica=\"r2\"} 1\n", "firing 1", json!("r2")),
        ("broken{replica=\"r1\"} 0\nbroken{replica=\"r2\"} 1\n", "recovered 1", json!("r1")),
        ("broken{part=\"disk\"} 1\nbroken{replica=\"r2\"} 1\n", "firing 1", Value::Null),
    ] {
        app.expose(metrics);
        expected.push(message);
        app.expect(TEAM, &expected).await;
        let alert = app.received(TEAM).pop().unwrap();
        assert_eq!(alert["labels"]["replica"], replica, "{alert}");
    }
}
