//! One endpoint whose scrapes fail, and a rule that reports that after a minute.

use super::*;
use crate::targets::ObservedScrapes;
use serde_json::{Value, json};
use watchkeep_model::{Kind, NodeId, fixture};
use watchkeep_notify::record::episode::{Episode, episode_key};
use watchkeep_observe::rules::{State as AlertState, track::TrackedAlert};
use watchkeep_store::{
    command::{Change, Command, Space},
    testing,
};

const START: u64 = 1_800_000_000_000;

fn site() -> DeclaredState {
    let mut state = fixture::cluster(1);
    for (kind, name, spec) in [
        (Kind::Project, "shop", json!({})),
        (Kind::Target, "api", json!({"job": "api", "project": "shop", "targets": ["api:80"]})),
        (
            Kind::RuleGroup,
            "down",
            json!({"rules": [{"alert": "Down", "expr": "up == 0", "for": "1m"}]}),
        ),
        (Kind::Receiver, "ops", json!({"channels": []})),
        (Kind::Policy, "all", json!({"receiver": "ops"})),
    ] {
        fixture::put(&mut state, kind, name, spec);
    }
    state
}

/// The minute in which the outage becomes a fault. From minute 1 on the table has its alert in the state `tracked`.
/// An open episode was last `notified` in that minute.
async fn fault_at(
    state: DeclaredState,
    tracked: Option<AlertState>,
    notified: Option<u64>,
) -> Option<u64> {
    let (dir, state) = (tempfile::tempdir().unwrap(), Arc::new(state));
    let (store, catalog) = (testing::single(dir.path()).await, Catalog::cached(&state));
    let target: Labels =
        serde_json::from_value(json!({"job": "api", "project": "shop", "instance": "api:80"}))
            .unwrap();
    let scrape = json!({"scrapePool": "api", "discoveredLabels": {"__address__": "api:80"}, "labels": target, "health": "down"});
    let scrapes =
        http::Response::new(json!({"data": {"activeTargets": [scrape]}}).to_string().into());
    let scrapes = ObservedScrapes::read(&[(NodeId(1), scrapes)]).into();
    let observation =
        Observation { catalog, scrapes, signals: Arc::default(), past_signals: Arc::default() };
    let minute = |n: u64| UnixMs(START + n * 60_000);
    let mut labels = target;
    labels.insert("alertname".to_owned(), "Down".to_owned());
    let fingerprint = Fingerprint::of(&labels);
    if let Some(at) = notified.map(minute) {
        let row = json!({"v": 1, "span": {"number": 1, "starts_at": at, "seen_at": at}, "told": {"ops": {"firing": at}},
            "alert": {"fingerprint": fingerprint, "status": "firing", "labels": labels, "starts_at": at}});
        let key = episode_key(serde_json::from_value::<Episode>(row.clone()).unwrap().item());
        let put = Change::PutRow(Space::Episode, key, row.to_string().into());
        store
            .write(Command::new("test", "", Vec::new(), vec![put]).unwrap(), testing::PATIENCE)
            .await
            .unwrap();
    }
    let table = tracked
        .map(|it| (fingerprint, TrackedAlert::new(labels, "down".to_owned(), it, minute(1))));
    let (table, mut suspects) = (table.into_iter().collect(), Suspects::default());
    (0..30).find(|n| {
        let (now, statuses) = (minute(*n), observation.statuses(None, minute(*n)));
        let faults = suspects
            .check(&statuses, &Notifications { state: &state, table: &table, rows: &store, now });
        !faults.unwrap().is_empty()
    })
}

#[tokio::test]
async fn an_outage_without_a_message_about_its_own_firing_is_a_fault() {
    assert_eq!(fault_at(site(), None, None).await, Some(5), "its rule has not fired");
    assert_eq!(fault_at(site(), Some(AlertState::Firing), None).await, Some(7));
    assert_eq!(
        fault_at(site(), Some(AlertState::Firing), Some(0)).await,
        Some(7),
        "an earlier episode has swallowed it"
    );
    assert_eq!(fault_at(site(), Some(AlertState::Firing), Some(1)).await, None);
    assert_eq!(fault_at(site(), Some(AlertState::Pending), None).await, None);
}

#[tokio::test]
async fn a_named_reason_is_no_fault() {
    let always = json!({"time_intervals": [{"weekdays": ["sunday:saturday"]}]});
    let silence = json!({"matchers": [{"name": "job", "value": "api"}], "comment": "",
        "startsAt": UnixMs(START), "endsAt": UnixMs(START + 3_600_000)});
    let reasons: [(Kind, &str, Value); 6] = [
        (Kind::Silence, "work", silence),
        (
            Kind::Maintenance,
            "work",
            json!({"monitors": ["api:80"], "starts": "2027-01-15T07:30", "duration": "2h"}),
        ),
        (
            Kind::Threshold,
            "never",
            json!({"alert": "Down", "project": "shop", "monitors": ["api:80"], "never": true}),
        ),
        (Kind::RuleGroup, "down", json!({"rules": []})),
        (Kind::Policy, "all", json!({"receiver": "ops", "projects": ["bank"]})),
        (Kind::Policy, "all", json!({"receiver": "ops", "mute_time_intervals": ["always"]})),
    ];
    for (kind, name, spec) in reasons {
        let mut state = site();
        fixture::put(&mut state, Kind::TimeInterval, "always", always.clone());
        fixture::put(&mut state, kind, name, spec.clone());
        assert_eq!(fault_at(state, Some(AlertState::Firing), None).await, None, "{spec}");
    }
}
