//! The only Prometheus starts without its data, as on a replaced node, while a firing's target is down.

use crate::harness::{
    app::{App, TEAM, declare},
    site::{Site, program::ALERTING},
    wait::always,
};
use std::{fs, time::Duration};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_firing_without_data_outlasts_the_loss_of_all_samples() {
    let mut site = Site::builder().programs(ALERTING).timers("lookback=30").start().await;
    let app = App::start("shop").await;
    declare(&site, &[&app]).await;
    app.fire().await;
    app.go_down();
    app.wait_for_alert(&site, |it| it["no_data"] == true).await;

    let config = site.nodes.remove(0).stop();
    fs::remove_dir_all(config.data().join("components/prometheus/data")).unwrap();
    site.nodes.push(config.start());
    site.wait_for_series("up{job=\"app\"} == 0 unless last_over_time(broken[1h])", 1).await;
    // Prometheus catches up, and the wait for a lost series passes twice.
    let span = Duration::from_secs(75);
    always("no end", span, || async { app.has_messages(TEAM, &["firing 1"]) }).await;
    app.wait_for_alert(&site, |it| it["no_data"] == true).await;

    app.mend();
    app.expect(TEAM, &["firing 1", "recovered 1"]).await;
}
