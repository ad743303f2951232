//! For each alert and each channel that was notified, the messages arrive in order, and the last one is true.

mod channels;
mod quorum;
mod restore;
mod steps;

use crate::harness::{
    app::{App, OTHER, TEAM, declare},
    site::{Site, program::ALERTING},
};
use futures_util::{
    FutureExt as _,
    future::{LocalBoxFuture, join, join_all},
};
use serde_json::json;
use std::panic::AssertUnwindSafe;
use steps::STEP;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_stay_true_through_relapses_edits_and_steps() {
    let site = Site::builder().programs(ALERTING).start().await;
    let warning = json!({"alert": "TargetDown", "expr": "up == 0", "for": "10m", "labels": {"severity": "warning"}});
    let cause = json!({"alert": "Cause", "expr": "cause == 1"});
    let apps = [
        App::start("relapse").await.with_group_interval(channels::LONG_GROUP_INTERVAL),
        App::start("refused-end").await,
        App::start("replica-label").await,
        App::start("added-channel").await,
        App::start("swapped-channel").await,
        App::start("replaced-receiver").await,
        App::start("removed-monitor").await,
        App::start("step-without-data").await.with_step(STEP).with_rule(warning),
        App::start("inhibited-step").await.with_step(STEP).with_rule(cause),
        App::start("removed-step").await.with_step(STEP),
    ];
    declare(&site, &apps.each_ref()).await;
    let [relapse, refused, replica, added, swapped, replaced, gone, no_data, inhibited, removed] =
        &apps;

    let edits = join_all([
        case(added, channels::edited_receiver(&site, added, &[TEAM, OTHER])),
        case(swapped, channels::edited_receiver(&site, swapped, &[OTHER])),
        case(replaced, channels::replaced_receiver(&site, replaced)),
        case(gone, channels::removed_monitor(&site, gone)),
    ]);
    // An edit reloads Alertmanager, which then flushes every group and would hide a late message.
    let edits_then_relapse = async {
        let mut failed = edits.await;
        failed.push(case(relapse, channels::relapse(relapse)).await);
        failed
    };
    let others = join_all([
        case(refused, channels::refused_end(&site, refused)),
        case(replica, channels::replica_label(replica)),
        case(no_data, steps::pages_despite_a_pending_warning(no_data)),
        case(inhibited, steps::does_not_page_once_inhibited(&site, inhibited)),
        case(removed, steps::does_not_page_once_removed(&site, removed)),
    ]);
    let (first, second) = join(edits_then_relapse, others).await;
    let failed: Vec<&str> = first.into_iter().chain(second).flatten().collect();
    assert!(failed.is_empty(), "failed, for the reasons above: {failed:?}");
}

/// Returns the application's name if `play` panics, so that one failure does not hide the others.
fn case<'a>(
    app: &App,
    play: impl Future<Output = ()> + 'a,
) -> LocalBoxFuture<'a, Option<&'static str>> {
    let name = app.name;
    AssertUnwindSafe(play)
        .catch_unwind()
        .map(move |result| result.is_err().then_some(name))
        .boxed_local()
}
