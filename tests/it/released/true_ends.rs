//! An upgrade from 0.4.0 and a rollback, with alerts that fire, are acknowledged or have no data. One of each kind
//! ends after the upgrade, and one after the rollback.

use super::beside::unpack;
use crate::harness::{
    app::{ALERT, App, TEAM, declare},
    home, needs,
    node::{NodeConfig, TIMEOUT},
    program,
    site::{Site, program::ALERTING},
    steady::now,
    wait::{always, eventually},
};
use std::{path::Path, time::Duration};

const LOOKBACK: &str = "lookback=30";
/// Prometheus catches up, and Alertmanager repeats its groups.
const QUIET: Duration = Duration::from_secs(20);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn open_alerts_end_truly_after_an_upgrade_and_after_the_way_back() {
    let dir = home();
    let releases = needs::path("WATCHKEEP_TEST_RELEASED", "a folder of releases");
    let old = unpack(&releases.join("8f671f3/watchkeep.zst"), dir.path());
    let builder = Site::builder().programs(ALERTING).intervals(2, 2);
    let mut site = builder.start_with(|_, config| use_release(config, &old)).await;
    let early = Outages::start(["early-firing", "early-acknowledged", "early-no-data"]).await;
    let late = Outages::start(["late-firing", "late-acknowledged", "late-no-data"]).await;
    let gone = App::start("gone").await;
    let unmatched = App::start("unmatched").await.with_expression("broken == 1 unless paused == 1");
    let all: Vec<&App> =
        early.apps().into_iter().chain(late.apps()).chain([&gone, &unmatched]).collect();
    declare(&site, &all).await;
    all.iter().for_each(|app| app.fail());
    for app in &all {
        app.expect(TEAM, &["firing 1"]).await;
    }
    for outages in [&early, &late] {
        outages.acknowledged.acknowledge(&site).await;
        outages.without_data.go_down();
    }
    early.are_open(&site).await;
    late.are_open(&site).await;

    let config = &mut site.nodes[0].config;
    config.command = vec![program().into()];
    config.timings = format!("{},{LOOKBACK}", config.timings.trim_end_matches(','));
    restarts_quietly(&mut site, &all).await;
    gone.expose("paused 0\n");
    unmatched.expose("broken 1\npaused 1\n");
    early.are_open(&site).await;
    early.recover().await;
    has_ended(&gone, ["gone 1", "removed 1"]).await;
    has_ended(&unmatched, ["unmatched 1", "changed 1"]).await;
    late.are_open(&site).await;
    assert_eq!(site.get("/api/v1/level").await.unwrap()["level"], 6);

    use_release(&mut site.nodes[0].config, &old);
    restarts_quietly(&mut site, &all).await;
    late.are_open(&site).await;
    late.recover().await;
    for app in &all {
        let reason = match app.name {
            "gone" => "removed",
            "unmatched" => "changed",
            _ => "recovered",
        };
        let path =
            format!("/api/v1/alert-history?alert={ALERT}&state=resolved&project={}", app.name);
        let ends = site.get(&path).await.unwrap();
        assert_eq!(ends["items"].as_array().unwrap().len(), 1, "{}: {ends}", app.name);
        assert_eq!(ends["items"][0]["end_reason"], reason, "{ends}");
        assert_eq!(app.messages(TEAM).len(), 2, "{}: {:?}", app.name, app.messages(TEAM));
    }
}

fn use_release(config: &mut NodeConfig, binary: &Path) {
    config.command = vec![binary.into()];
    // One timer that it does not know would make it ignore all of them.
    config.timings = config.timings.replace(LOOKBACK, "");
}

async fn restarts_quietly(site: &mut Site, apps: &[&App]) {
    // A delivery that the restart interrupts may be sent twice.
    for app in apps {
        app.wait_for_receipt(site).await;
    }
    let messages = || apps.iter().map(|app| (app.name, app.messages(TEAM))).collect::<Vec<_>>();
    let before = messages();
    site.restart(0);
    site.wait_for_series(&format!("timestamp(up{{job=\"app\"}}) > {}", now()), apps.len()).await;
    always("no further message", QUIET, || async {
        let after = messages();
        if after == before { Ok(()) } else { Err(format!("{after:?}")) }
    })
    .await;
}

/// The message may have the exact reason, or the one that is stored for the release.
async fn has_ended(app: &App, [exact, stored]: [&str; 2]) {
    eventually(exact, TIMEOUT, || async {
        app.has_messages(TEAM, &["firing 1", exact])
            .or_else(|_| app.has_messages(TEAM, &["firing 1", stored]))
    })
    .await;
}

struct Outages {
    firing: App,
    acknowledged: App,
    without_data: App,
}

impl Outages {
    async fn start([firing, acknowledged, without_data]: [&'static str; 3]) -> Self {
        Self {
            firing: App::start(firing).await,
            acknowledged: App::start(acknowledged).await,
            without_data: App::start(without_data).await,
        }
    }

    fn apps(&self) -> [&App; 3] {
        [&self.firing, &self.acknowledged, &self.without_data]
    }

    async fn are_open(&self, site: &Site) {
        for app in self.apps() {
            app.has_messages(TEAM, &["firing 1"]).unwrap();
        }
        self.firing.wait_for_alert(site, |it| it["state"] == "firing").await;
        self.acknowledged.wait_for_alert(site, |it| it["acknowledged"].is_object()).await;
        self.without_data.wait_for_alert(site, |it| it["no_data"] == true).await;
    }

    async fn recover(&self) {
        self.apps().into_iter().for_each(App::mend);
        for app in self.apps() {
            app.expect(TEAM, &["firing 1", "recovered 1"]).await;
        }
    }
}
