//! Whether a step pages after things have changed since the first message.

use crate::harness::{
    app::{App, OTHER, TEAM},
    site::Site,
    wait::always,
};
use serde_json::json;
use std::time::{Duration, Instant};

/// The shortest that a policy accepts.
pub const STEP: Duration = Duration::from_secs(60);

/// Nobody was notified of the warning about the dead target, so it does not take over.
pub async fn pages_despite_a_pending_warning(app: &App) {
    app.fire().await;
    app.go_down();
    app.expect_within(STEP + Duration::from_secs(40), OTHER, &["firing 1"]).await;
    assert_eq!(app.received(OTHER)[0]["noData"], true);
    app.has_messages(TEAM, &["firing 1"]).unwrap();
}

pub async fn does_not_page_once_inhibited(site: &Site, app: &App) {
    let inhibition = json!({
        "source_matchers": ["alertname=\"Cause\""], "target_matchers": ["alertname=\"Broken\""],
        "equal": ["instance"],
    });
    site.put("inhibitions/cause", inhibition).await;
    app.fire().await;
    let notified = Instant::now();
    app.expose("broken 1\ncause 1\n");
    app.wait_for_alert(site, |it| it["state"] == "inhibited").await;
    does_not_page(app, notified).await;
}

pub async fn does_not_page_once_removed(site: &Site, app: &App) {
    app.fire().await;
    let notified = Instant::now();
    let line = json!({"severities": ["critical"], "receiver": app.own(TEAM)});
    let policy = json!({"projects": [app.name], "receiver": app.own(TEAM), "lines": [line]});
    site.put(&format!("policies/{}", app.name), policy).await;
    does_not_page(app, notified).await;
}

async fn does_not_page(app: &App, notified: Instant) {
    let span = STEP.saturating_sub(notified.elapsed()) + Duration::from_secs(10);
    always("no step", span, || async { app.has_messages(OTHER, &[]) }).await;
}
