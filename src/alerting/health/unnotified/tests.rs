//! One endpoint whose scrapes fail, and a rule that reports that after a minute.

use super::*;
use crate::monitor::Catalog;
use crate::targets::ObservedScrapes;
use serde_json::{Value, json};
use watchkeep_model::{Kind, NodeId, fixture};
use watchkeep_notify::record::episode::{Episode, episode_key};
use watchkeep_observe::rules::track::TrackedAlert;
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

fn site_with(kind: Kind, name: &str, spec: Value) -> DeclaredState {
    let mut state = site();
    fixture::put(&mut state, kind, name, spec);
    state
}

fn second(n: u64) -> UnixMs {
    UnixMs(START + n * 1_000)
}

fn labels(alert: &str, instance: &str) -> Labels {
    let labels = json!({"alertname": alert, "job": "api", "project": "shop", "instance": instance});
    serde_json::from_value(labels).unwrap()
}

fn silence(instances: &str, until: u64) -> Value {
    json!({"matchers": [{"name": "instance", "value": instances, "isRegex": true}], "comment": "",
        "startsAt": second(0), "endsAt": second(until)})
}

struct Outage {
    state: DeclaredState,
    table: Active,
    rows: Vec<Change>,
    /// Whether Prometheus sends the table's alerts.
    is_sent: bool,
}

impl Outage {
    fn without_alert(state: DeclaredState) -> Self {
        Self { state, table: Active::new(), rows: Vec::new(), is_sent: true }
    }

    fn firing(state: DeclaredState) -> Self {
        Self::without_alert(state).with(labels("Down", "api:80"))
    }

    /// Adds an alert that fires from second 60 on.
    fn with(mut self, labels: Labels) -> Self {
        let alert = TrackedAlert::new(labels, "down".to_owned(), State::Firing, second(60));
        self.table.insert(Fingerprint::of(&alert.labels), alert);
        self
    }

    /// Adds an open episode with its start, and the time of its last message.
    fn notified(mut self, labels: &Labels, start: u64, last: u64) -> Self {
        let at = second(start);
        let row = json!({"v": 1, "span": {"number": 1, "starts_at": at, "seen_at": at}, "told": {"ops": {"firing": second(last)}},
            "alert": {"fingerprint": Fingerprint::of(labels), "status": "firing", "labels": labels, "starts_at": at}});
        let key = episode_key(serde_json::from_value::<Episode>(row.clone()).unwrap().item());
        self.rows.push(Change::PutRow(Space::Episode, key, row.to_string().into()));
        self
    }

    /// Adds the end of an earlier firing to the history.
    fn ended(mut self, labels: &Labels, at: u64) -> Self {
        let row = json!({"fingerprint": Fingerprint::of(labels), "group": "down", "labels": labels,
            "from": "firing", "to": "resolved"});
        let key = [(u64::MAX - second(at).0).to_be_bytes(), [0; 8]].concat();
        self.rows.push(Change::PutRow(Space::AlertLog, key.into(), row.to_string().into()));
        self
    }

    /// The first faults in twenty minutes, as `SECOND: NAMES`; empty if there are none.
    async fn faults(self) -> String {
        let dir = tempfile::tempdir().unwrap();
        let state = Arc::new(self.state);
        let store = testing::single(dir.path()).await;
        let catalog = Catalog::cached(&state);
        for row in self.rows {
            let command = Command::new("test", "", Vec::new(), vec![row]).unwrap();
            store.write(command, testing::PATIENCE).await.unwrap();
        }
        let target = json!({"job": "api", "project": "shop", "instance": "api:80"});
        let scrape = json!({"scrapePool": "api", "discoveredLabels": {"__address__": "api:80"}, "labels": target, "health": "down"});
        let scrapes =
            http::Response::new(json!({"data": {"activeTargets": [scrape]}}).to_string().into());
        let scrapes = ObservedScrapes::read(&[(NodeId(1), scrapes)]).into();
        let observation =
            Observation { catalog, scrapes, signals: Arc::default(), past_signals: Arc::default() };
        let sent: BTreeSet<_> = self.table.keys().copied().filter(|_| self.is_sent).collect();
        let mut suspects = Suspects::default();
        for n in (0..40).map(|n| n * PAUSE.as_secs()) {
            let now = second(n);
            let monitors = suspects.monitors.is_due(&state, now).then_some(&observation);
            let sent = suspects.firings.is_waiting(now).then_some(&sent);
            let facts =
                Facts { state: &state, table: &self.table, rows: &store, monitors, sent, now };
            let names: Vec<String> = suspects.check(&facts).unwrap().into_values().collect();
            if !names.is_empty() {
                return format!("{n}: {}", names.join(", "));
            }
        }
        suspects.monitors.without_rule.into_values().map(|it| format!("no rule: {it}")).collect()
    }
}

#[tokio::test]
async fn a_monitor_without_an_alert_is_a_fault_once_its_rule_has_had_time() {
    assert!(Outage::without_alert(site()).faults().await.starts_with("180: api"));
    let slow = json!({"interval": "5m", "query_offset": "1m", "rules": [{"alert": "Down", "expr": "up == 0"}]});
    let slow = Outage::without_alert(site_with(Kind::RuleGroup, "down", slow));
    assert!(slow.faults().await.starts_with("450: api"));
}

#[tokio::test]
async fn a_monitor_that_is_down_without_a_rule_is_named() {
    let state = site_with(Kind::RuleGroup, "down", json!({"rules": []}));
    assert_eq!(Outage::without_alert(state).faults().await, "no rule: api:80");
}

#[tokio::test]
async fn a_firing_is_a_fault_once_its_route_has_had_time() {
    assert_eq!(Outage::firing(site()).faults().await, "210: Down (api:80)");
    let slow = site_with(Kind::Policy, "all", json!({"receiver": "ops", "group_interval": "5m"}));
    assert_eq!(Outage::firing(slow).faults().await, "450: Down (api:80)");
    let silenced = site_with(Kind::Silence, "work", silence("api:80", 600));
    assert_eq!(Outage::firing(silenced).faults().await, "750: Down (api:80)");
}

#[tokio::test]
async fn only_a_message_about_the_present_firing_counts() {
    let down = labels("Down", "api:80");
    let notified = |start, last| Outage::firing(site()).notified(&down, start, last);
    assert_eq!(notified(60, 70).ended(&down, 30).faults().await, "");
    assert_eq!(notified(45, 50).ended(&down, 30).faults().await, "", "the twin fired first");
    for last in [10, 70] {
        assert_eq!(notified(0, last).ended(&down, 30).faults().await, "210: Down (api:80)");
    }
}

#[tokio::test]
async fn what_alertmanager_does_not_get_is_no_fault() {
    let mut pending = Outage::firing(site());
    pending.table.values_mut().for_each(|it| it.state = State::Pending);
    let mut no_data = Outage::firing(site());
    no_data.table.values_mut().for_each(|it| it.no_data = true);
    for outage in [pending, no_data, Outage { is_sent: false, ..Outage::firing(site()) }] {
        assert_eq!(outage.faults().await, "");
    }
}

#[tokio::test]
async fn an_inhibition_needs_a_source_in_the_table() {
    let spec = json!({"source_matchers": ["alertname=\"Power\""], "target_matchers": ["job=\"api\""], "equal": ["instance"]});
    let outage = || Outage::firing(site_with(Kind::Inhibition, "power", spec.clone()));
    let same = labels("Power", "api:80");
    let other = labels("Power", "db:80");
    assert_eq!(outage().with(same).faults().await, "210: Power (api:80)");
    assert_eq!(outage().notified(&other, 60, 70).with(other).faults().await, "210: Down (api:80)");
}

#[tokio::test]
async fn of_a_dependency_only_the_parent_needs_a_message() {
    let mut state = site_with(
        Kind::Target,
        "pings",
        json!({"job": "ping", "project": "shop", "targets": ["switch"]}),
    );
    fixture::put(
        &mut state,
        Kind::Dependency,
        "rack",
        json!({"parent": "switch", "monitors": ["api:80"]}),
    );
    let all = watchkeep_model::monitor::all(&state);
    let switch = all.iter().find(|it| it.name == "switch").unwrap();
    let mut parent = switch.labels.clone();
    parent.insert("alertname".to_owned(), "DependencyDown".to_owned());
    parent.insert("parent_monitor".to_owned(), switch.id.clone());
    assert_eq!(Outage::firing(state).with(parent).faults().await, "210: DependencyDown (switch)");
}

#[tokio::test]
async fn a_firing_without_a_monitor_is_found_in_time_among_ten_thousand_silenced_ones() {
    let outage = Outage::firing(site_with(Kind::Silence, "work", silence("api:.*", 3_600)));
    let outage = (0..10_000).fold(outage, |it, n| it.with(labels("Slow", &format!("api:{n}"))));
    assert_eq!(outage.with(labels("NoOrders", "")).faults().await, "210: NoOrders");
}

#[tokio::test]
async fn a_named_reason_is_no_fault() {
    let always = json!({"time_intervals": [{"weekdays": ["sunday:saturday"]}]});
    let reasons: [(Kind, &str, Value); 5] = [
        (Kind::Silence, "work", silence("api:80", 3_600)),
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
        (Kind::Policy, "all", json!({"receiver": "ops", "projects": ["bank"]})),
        (Kind::Policy, "all", json!({"receiver": "ops", "mute_time_intervals": ["always"]})),
    ];
    for (kind, name, spec) in reasons {
        let mut state = site();
        fixture::put(&mut state, Kind::TimeInterval, "always", always.clone());
        fixture::put(&mut state, kind, name, spec.clone());
        assert_eq!(Outage::without_alert(state.clone()).faults().await, "", "{spec}");
        if kind != Kind::Threshold {
            assert_eq!(Outage::firing(state).faults().await, "", "{spec}");
        }
    }
}
