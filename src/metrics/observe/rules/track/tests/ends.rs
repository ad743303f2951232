//! Tests whether a firing ends, and with which reason, once the alert of one target has disappeared.

use super::*;
use crate::rules::round::{Round, Status};
use serde_json::{Value, json};
use watchkeep_model::{Kind, cluster::DeclaredState};

fn labels(changes: Value) -> Labels {
    let mut labels: Labels = serde_json::from_value(json!({"alertname": "DiskCritical",
        "instance": "db:1", "job": "disks", "project": "shop", "mountpoint": "/"}))
    .unwrap();
    labels.extend(serde_json::from_value::<Labels>(changes).unwrap());
    labels
}

struct Site {
    state: DeclaredState,
    table: Active,
    /// The alerts that are active, with their rules loaded.
    active: Vec<(Labels, State)>,
    /// The health of the rule `DiskCritical`; `None` if it is not loaded.
    health: Option<RuleHealth>,
    verdict: Verdict,
    shards: Vec<&'static str>,
}

impl Site {
    /// `DiskCritical` has fired, and is gone in the next round.
    fn new() -> Self {
        let mut site = Self {
            state: fixture::empty(),
            table: Active::new(),
            active: vec![(labels(json!({})), State::Firing)],
            health: Some(RuleHealth::Ok),
            verdict: Verdict::Recovered,
            shards: vec!["prometheus"],
        };
        site.put_target("shop", json!({}));
        site.put_rule("free < 5");
        assert_eq!(site.round(false), "Confirmed");
        site.active.clear();
        site
    }

    fn put_target(&mut self, project: &str, labels: Value) {
        fixture::put(&mut self.state, Kind::Project, project, json!({}));
        let target =
            json!({"job": "disks", "project": project, "targets": ["db:1"], "labels": labels});
        fixture::put(&mut self.state, Kind::Target, "db", target);
    }

    fn put_rule(&mut self, expr: &str) {
        let group = json!({"rules": [{"alert": "DiskCritical", "expr": expr}]});
        fixture::put(&mut self.state, Kind::RuleGroup, "g", group);
    }

    fn remove(&mut self, kind: Kind) {
        let mut state = fixture::empty();
        for other in
            [Kind::Project, Kind::Target, Kind::RuleGroup].into_iter().filter(|it| *it != kind)
        {
            for object in self.state.of(other) {
                fixture::put(&mut state, other, object.name.as_str(), Value::clone(&object.spec));
            }
        }
        self.state = state;
    }

    /// The reason for which the first alert has ended, or its status.
    fn round(&mut self, adopt: bool) -> String {
        let seen = |(labels, state): &(Labels, State)| {
            let labels = labels.clone();
            let annotations = BTreeMap::new();
            let alert = SeenAlert {
                is_kept: false,
                labels,
                annotations,
                state: *state,
                active_at: at(100),
                value: None,
            };
            (Fingerprint::of(&alert.labels), alert)
        };
        let rule = |rule: &str, health: RuleHealth| SeenRule {
            name: rule.to_owned(),
            health,
            last_evaluation: Some(at(200)),
            active: self.active.iter().filter(|(it, _)| name(it) == rule).map(seen).collect(),
            ..SeenRule::default()
        };
        let rules = self.health.map(|it| rule("DiskCritical", it)).into_iter();
        let rules = rules
            .chain([rule("DiskWarning", RuleHealth::Ok), rule("Down", RuleHealth::Ok)])
            .collect();
        let groups = [("g".to_owned(), SeenGroup { interval_ms: 10_000, rules })].into();
        let replica = Replica {
            node: NodeId(1),
            component: "prometheus",
            ready_since: None,
            has_caught_up: true,
        };
        let responses = vec![(replica, Some(self.active.iter().map(seen).collect()))];
        let snapshot = Snapshot::new(at(201), &self.shards, responses, &mut Gaps::default());
        let findings = found(&labels(json!({})), self.verdict);
        let rules = SeenRules { groups, responders: Vec::new() };
        let evidence = Evidence {
            snapshot: &snapshot,
            replicas: &[ReplicaRules { replica, rules, findings }],
            definitions: &Definitions::new(&self.state),
            watched: at(199),
            now: at(201),
        };
        let first = Fingerprint::of(&labels(json!({})));
        let mut reason = None;
        for AlertChange { fingerprint, transitions, row } in changes(&self.table, &evidence, adopt)
        {
            self.table.remove(&fingerprint);
            self.table.extend(row.map(|row| (fingerprint, row)));
            reason = reason
                .or(transitions.first().filter(|_| fingerprint == first).and_then(|it| it.reason));
        }
        let status = Round::new(&self.table, snapshot).status(first);
        status.map_or_else(
            || reason.unwrap().as_str().to_owned(),
            |status: Status| format!("{status:?}"),
        )
    }

    fn with_data(self, verdict: Verdict) -> Self {
        Self { verdict, ..self }
    }
}

#[test]
fn the_data_decides_and_new_reasons_wait_for_level_7() {
    use Verdict::{Gone, Holds, NoData, Recovered, Unmatched, Wait};
    let outcome = |level, verdict| {
        let mut site = Site::new().with_data(verdict);
        site.state.meta.feature_level = level;
        site.round(false)
    };
    assert_eq!(
        [Holds, Wait, NoData].map(|it| outcome(7, it)),
        ["Unconfirmed", "Unconfirmed", "NoData"]
    );
    assert_eq!(
        [Gone, Unmatched, Recovered].map(|it| outcome(7, it)),
        ["gone", "unmatched", "recovered"]
    );
    assert_eq!([Gone, Unmatched].map(|it| outcome(6, it)), ["removed", "changed"]);
}

#[test]
fn a_job_that_was_removed_and_declared_again_has_not_recovered() {
    for (created, reason) in [(50, "recovered"), (190, "removed"), (9_000, "recovered")] {
        let mut site = Site::new();
        site.state.meta.feature_level = 7;
        fixture::put(
            &mut site.state,
            Kind::Job,
            "backup",
            json!({"project": "shop", "schedule": "1d"}),
        );
        let jobs = site.state.resources.entry(Kind::Job).or_default();
        let mut job = watchkeep_model::Resource::clone(jobs.values().next().unwrap());
        job.created = at(created);
        jobs.insert(job.name.clone(), job.into());
        let row = site.table.get_mut(&Fingerprint::of(&labels(json!({})))).unwrap();
        row.labels = labels(json!({"job": "watchkeep:jobs", "instance": "backup"}));
        (row.since, row.definition) = (at(100), None);
        assert_eq!(site.round(false), reason, "{created}");
    }
}

#[test]
fn a_firing_without_data_continues_when_the_data_is_back() {
    let mut site = Site::new().with_data(Verdict::NoData);
    site.round(false);
    let since = site.table.values().next().unwrap().since;
    site.active = vec![(labels(json!({"alertname": "Down"})), State::Firing)];
    site.round(false);
    assert_eq!(site.round(false), "NoData");
    site.active = vec![(labels(json!({})), State::Pending)];
    assert_eq!(site.round(false), "Confirmed");
    assert_eq!(site.table[&Fingerprint::of(&labels(json!({})))].since, since);
}

#[test]
fn a_missing_shard_and_a_rule_that_is_not_evaluated_end_nothing() {
    let mut site = Site::new();
    site.shards.push("prometheus_1");
    assert_eq!(site.round(false), "Unconfirmed");
    site.shards.pop();
    for health in [Some(RuleHealth::Unknown), None] {
        site.health = health;
        assert_eq!(site.round(false), "Unconfirmed", "{health:?}");
    }
}

/// Marking it as without data keeps a later start of the same alert from counting as a recovery in between.
#[test]
fn a_rule_that_fails_after_a_restart_has_no_data() {
    let mut site = Site::new();
    site.health = Some(RuleHealth::Failing);
    assert_eq!(site.round(false), "NoData");
}

#[test]
fn a_monitor_that_has_moved_waits_for_its_first_scrape() {
    let mut site = Site::new().with_data(Verdict::NoData);
    site.put_target("bank", json!({}));
    assert_eq!(site.round(false), "NoData");
    site.verdict = Verdict::Recovered;
    assert_eq!(site.round(false), "changed");
}

#[test]
fn a_check_that_demands_less_is_no_recovery() {
    let mut site = Site::new();
    let target = json!({"job": "disks", "project": "shop", "targets": ["db:1"], "check": {"status": ["500"]}});
    fixture::put(&mut site.state, Kind::Target, "db", target);
    assert_eq!(site.round(false), "changed");
}

#[test]
fn a_firing_is_replaced_once_its_successor_fires() {
    let cases = [
        (json!({"alertname": "DiskWarning", "severity": "warning"}), "shop", json!({})),
        (json!({"rack": "7"}), "shop", json!({"rack": "7"})),
        (json!({"project": "bank"}), "bank", json!({})),
    ];
    for (changed, project, target_labels) in cases {
        let mut site = Site::new();
        site.put_target(project, target_labels);
        site.active = vec![(labels(changed.clone()), State::Pending)];
        assert_eq!(site.round(false), "Unconfirmed", "{changed}");
        site.active[0].1 = State::Firing;
        assert_eq!(site.round(false), "replaced", "{changed}");
    }
}

#[test]
fn a_check_that_moves_to_a_host_is_replaced() {
    let mut site = Site::new();
    site.remove(Kind::Target);
    let asks = json!({"path": "/probe", "targets": ["db:1"]});
    let exporter =
        json!({"program": "disks", "project": "shop", "hosts": ["office"], "asks": asks});
    fixture::put(
        &mut site.state,
        Kind::Host,
        "office",
        json!({"agent": "1", "address": "10.0.0.1"}),
    );
    fixture::put(&mut site.state, Kind::Exporter, "db", exporter);
    site.verdict = Verdict::NoData;
    assert_eq!(site.round(false), "NoData");
    site.active = vec![(labels(json!({"via": "db", "host": "office"})), State::Firing)];
    assert_eq!(site.round(false), "replaced");
}

#[test]
fn another_disk_another_project_and_another_rule_are_no_successors() {
    for other in
        [json!({"mountpoint": "/var"}), json!({"project": "bank"}), json!({"alertname": "Down"})]
    {
        let mut site = Site::new();
        site.active = vec![(labels(other.clone()), State::Firing)];
        assert_eq!(site.round(false), "recovered", "{other}");
    }
}

#[test]
fn a_removed_target_or_rule_ends_as_removed() {
    let mut site = Site::new().with_data(Verdict::NoData);
    site.round(false);
    site.remove(Kind::Target);
    assert_eq!(site.round(false), "removed");
    let mut site = Site::new();
    site.remove(Kind::RuleGroup);
    site.health = None;
    assert_eq!(site.round(false), "removed");
}

#[test]
fn a_service_with_a_new_address_was_changed_and_not_removed() {
    for (labels, expected) in [(json!({"service": "db"}), "changed"), (json!({}), "removed")] {
        let mut site = Site::new().with_data(Verdict::NoData);
        site.round(false);
        let spec = json!({"job": "disks", "project": "shop", "targets": ["db:2"]});
        let target = json!({"kind": "target", "name": "db", "labels": labels, "spec": spec});
        site.state.suppose(&serde_json::from_value(target).unwrap());
        assert_eq!(site.round(false), expected);
    }
}

#[test]
fn a_change_is_the_cause_of_an_end_unless_the_firing_has_outlived_it() {
    let mut site = Site::new().with_data(Verdict::NoData);
    let never =
        json!({"alert": "DiskCritical", "project": "shop", "monitors": ["db:1"], "never": true});
    fixture::put(&mut site.state, Kind::Threshold, "db", never);
    assert_eq!(site.round(false), "changed");
    for (adopt, reason) in [(false, "changed"), (true, "recovered")] {
        let mut site = Site::new();
        site.put_rule("free < 4");
        site.active = vec![(labels(json!({})), State::Firing)];
        site.round(adopt);
        site.active.clear();
        assert_eq!(site.round(false), reason);
    }
}

#[test]
fn an_alert_that_fired_as_it_was_switched_off_ends_as_changed() {
    let mut site = Site::new().with_data(Verdict::NoData);
    let never =
        json!({"alert": "DiskCritical", "project": "shop", "monitors": ["db:1"], "never": true});
    fixture::put(&mut site.state, Kind::Threshold, "db", never);
    site.active = vec![(labels(json!({})), State::Firing)];
    site.round(true);
    site.active.clear();
    assert_eq!(site.round(false), "changed");
}
