//! Declared states for tests.
#![allow(clippy::unwrap_used, reason = "only tests use it")]

use crate::{
    Kind, NodeId, Resource, Revision, UnixMs,
    cluster::{ClusterMeta, DeclaredState, Member, Ports},
};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    net::{IpAddr, Ipv4Addr},
    sync::Arc,
};

/// A cluster without members and resources.
pub fn empty() -> DeclaredState {
    DeclaredState {
        derived: Default::default(),
        index: 1,
        meta: ClusterMeta {
            cluster_id: "0011223344556677".into(),
            name: "lab$1".into(),
            formed: UnixMs(1_700_000_000_000),
            feature_level: 1,
            settled: None,
            usage: None,
        },
        members: BTreeMap::new(),
        resources: BTreeMap::new(),
    }
}

pub fn member(id: u64, name: &str, address: IpAddr) -> Member {
    Member {
        id: NodeId(id),
        name: name.to_owned(),
        address,
        loopback: Ipv4Addr::LOCALHOST.into(),
        ports: Ports::default(),
        url: format!("https://{address}:8420"),
        gone: false,
        join_order: None,
        former_ids: Vec::new(),
    }
}

/// Members with the ids 1, 2, … on 10.0.0.1, .2, ….
pub fn cluster(members: u8) -> DeclaredState {
    let mut state = empty();
    for id in 1..=members {
        let member = member(id.into(), &format!("vm{id}"), [10, 0, 0, id].into());
        state.members.insert(member.id, member);
    }
    state
}

pub fn put(state: &mut DeclaredState, kind: Kind, name: &str, spec: Value) {
    state.index += 1;
    let resource = Resource {
        kind,
        name: name.parse().unwrap(),
        labels: BTreeMap::new(),
        spec: spec.into(),
        revision: Revision(state.index),
        created: UnixMs(1_700_000_000_000),
        updated: UnixMs(1_700_000_000_000),
        by: "test".into(),
    };
    let of_kind = state.resources.entry(kind).or_default();
    of_kind.insert(resource.name.clone(), Arc::new(resource));
}

/// Two projects with everything a small site declares.
pub fn shop(state: &mut DeclaredState) {
    for (kind, name, spec) in shop_resources() {
        put(state, kind, name, spec);
    }
}

pub fn shop_resources() -> Vec<(Kind, &'static str, Value)> {
    vec![
        (Kind::Department, "retail", json!({"title": "Retail"})),
        (Kind::Contact, "ann", json!({"mail": "ann@example.org"})),
        (
            Kind::Project,
            "web",
            json!({"department": "retail", "owner": "ann", "environment": "production"}),
        ),
        (Kind::Project, "infra", json!({"title": "Infrastructure"})),
        (Kind::ScrapeJob, "node", json!({})),
        (
            Kind::ScrapeJob,
            "web",
            json!({
                "scrape_interval": "30s",
                "metrics_path": "/internal/metrics",
                "sample_limit": 10000,
                "metric_relabel_configs": [
                    {"source_labels": ["__name__"], "regex": "go_.*", "action": "drop"}
                ]
            }),
        ),
        (
            Kind::Target,
            "hosts",
            json!({"job": "node", "project": "infra", "targets": ["10.0.1.1:9100", "[fd00::1]:9100"]}),
        ),
        (
            Kind::Target,
            "shop-front",
            json!({
                "job": "web", "project": "web", "targets": ["shop.example.org:8080"],
                "labels": {"tier": "front"}
            }),
        ),
        (Kind::RuleGroup, "web", web_rules()),
        (Kind::Channel, "inbox", json!({"type": "webhook", "url": "http://192.0.2.1/hook"})),
        (Kind::Receiver, "web-team", json!({"channels": ["inbox"]})),
        (Kind::Receiver, "on-call", json!({"channels": ["inbox"]})),
        (
            Kind::Route,
            "web",
            json!({"project": "web", "receiver": "web-team", "order": 20, "group_wait": "5s"}),
        ),
        (
            Kind::Route,
            "critical",
            json!({
                "matchers": ["severity=~\"critical|page\"", "environment!=\"test\""],
                "receiver": "on-call", "order": 10, "continue": true
            }),
        ),
    ]
}

/// On top of [`shop`]: a policy with hours, teams, an inhibition, a silence, a default receiver.
pub fn on_call(state: &mut DeclaredState) {
    for (kind, name, spec) in [
        (Kind::Settings, "default", json!({"alertmanager": {"default_receiver": "everybody"}})),
        (Kind::Receiver, "everybody", json!({"channels": ["inbox"]})),
        (Kind::Receiver, "machines", json!({"channels": ["inbox"]})),
        (
            Kind::TimeInterval,
            "office",
            json!({"time_intervals": [{
                "weekdays": ["monday:friday"],
                "times": [{"start_time": "09:00", "end_time": "17:00"}],
                "location": "Europe/Berlin",
            }]}),
        ),
        (Kind::TimeInterval, "always", json!({"time_intervals": [{}]})),
        (
            Kind::TimeInterval,
            "holidays",
            json!({"title": "Holidays", "time_intervals": [
                {"months": ["december"], "days_of_month": ["24:26", "-1"]},
                {"months": [1], "days_of_month": [1], "years": ["2026:2030"]},
            ]}),
        ),
        (
            Kind::Team,
            "machines",
            json!({"title": "Machines", "members": ["ann"], "receiver": "machines"}),
        ),
        (Kind::Team, "quiet", json!({"members": ["ann"]})),
        (Kind::Project, "infra", json!({"title": "Infrastructure", "team": "machines"})),
        (
            Kind::Policy,
            "databases",
            json!({
                "title": "Databases", "departments": ["retail"], "receiver": "on-call",
                "group_by": ["instance"],
                "lines": [
                    {
                        "title": "Night shift", "severities": ["critical"], "receiver": "on-call",
                        "mute_time_intervals": ["office"], "continue": true,
                    },
                    {
                        "severities": ["warning", "info"], "receiver": "web-team",
                        "active_time_intervals": ["office"], "repeat_interval": "12h",
                    },
                ],
            }),
        ),
        (
            Kind::Inhibition,
            "critical-first",
            json!({
                "source_matchers": ["severity=\"critical\""],
                "target_matchers": ["severity=~\"warning|info\""],
                "equal": ["instance", "project"],
            }),
        ),
        (
            Kind::Silence,
            "upgrade",
            json!({
                "matchers": [{"name": "project", "value": "web"}],
                "startsAt": "2026-11-24T08:00:00Z", "endsAt": "2026-11-24T10:00:00Z",
                "comment": "upgrade",
            }),
        ),
    ] {
        put(state, kind, name, spec);
    }
}

/// Three nodes whose targets are spread over two shards.
pub fn two_shards() -> DeclaredState {
    let mut state = cluster(3);
    for (kind, name, spec) in [
        (Kind::Settings, "default", json!({"prometheus": {"shards": 2}})),
        (Kind::Project, "web", json!({})),
        (Kind::ScrapeJob, "node", json!({})),
        (
            Kind::ScrapeJob,
            "probe",
            json!({"metrics_path": "/probe", "relabel_configs": [
                {"source_labels": ["__address__"], "target_label": "__param_target"},
                {"target_label": "__address__", "replacement": "10.0.1.9:9115"},
            ]}),
        ),
        (
            Kind::Target,
            "hosts",
            json!({"job": "node", "project": "web", "targets": ["10.0.1.1:9100", "10.0.1.2:9100"]}),
        ),
    ] {
        put(&mut state, kind, name, spec);
    }
    state
}

/// One remote storage with all options, and a plain one.
pub fn remote_storages(state: &mut DeclaredState) {
    let ca = "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n";
    for (name, spec) in [
        (
            "mimir",
            json!({
                "title": "Mimir", "url": "https://mimir.example/api/v1/push", "protocol": 2,
                "matchers": ["__name__=~\"job:.*\""],
                "write_relabel_configs": [{"regex": "pod", "action": "labeldrop"}],
                "headers": {"X-Scope-OrgID": "shop"},
                "basic_auth": {"username": "watchkeep", "password_secret": "mimir"},
                "tls_config": {"ca": ca, "server_name": "mimir.example"},
                "read": {
                    "url": "https://mimir.example/prometheus/api/v1/read",
                    "filter_external_labels": false,
                },
            }),
        ),
        (
            "partner",
            json!({
                "url": "https://prometheus.example/api/v1/write", "remote_timeout": "10s",
                "authorization": {"credentials_secret": "partner"},
                "queue_config": {"capacity": 5000},
            }),
        ),
    ] {
        put(state, Kind::RemoteStorage, name, spec);
    }
}

fn web_rules() -> Value {
    json!({
        "project": "web",
        "interval": "30s",
        "labels": {"team": "yes"},
        "rules": [
            {
                "record": "job:http_requests:rate5m",
                "expr": "sum by (job) (rate(http_requests_total[5m]))"
            },
            {
                "alert": "HighErrorRate",
                "expr": "sum(rate(http_requests_total{code=~\"5..\"}[5m]))\n  / sum(rate(http_requests_total[5m])) > 0.05",
                "for": "2m",
                "keep_firing_for": "5m",
                "labels": {"severity": "critical"},
                "annotations": {
                    "summary": "{{ $value | humanizePercentage }} of requests fail",
                    "description": "Look at the logs of the web tier first: most of the time one of its database connections hangs.\nThen restart it."
                }
            }
        ]
    })
}

/// The settings of a cluster that keeps its series in a bucket.
pub fn with_bucket() -> Value {
    json!({"storage": {
        "place": {
            "type": "s3", "endpoint": "s3.example.org:9000", "bucket": "metrics",
            "prefix": "site-a", "access_key": "AKIA0", "secret_key": "store-key",
            "ca": "-----BEGIN CERTIFICATE-----\n", "encryption": "sse-s3",
        },
        "retention": {"raw": "30d", "five_minutes": "180d"},
        "local_retention": "2d",
    }})
}

/// Declared state that a test fills.
pub struct Declared(DeclaredState);

impl Declared {
    #[expect(clippy::new_without_default, reason = "one way to make it")]
    pub fn new() -> Self {
        Self(DeclaredState {
            derived: Default::default(),
            index: 0,
            meta: ClusterMeta {
                cluster_id: "c".into(),
                name: "lab".into(),
                formed: UnixMs(0),
                feature_level: 1,
                settled: None,
                usage: None,
            },
            members: BTreeMap::new(),
            resources: BTreeMap::new(),
        })
    }

    pub fn put(&mut self, kind: Kind, name: &str, spec: Value) {
        self.put_created(kind, name, spec, UnixMs(0));
    }

    pub fn put_created(&mut self, kind: Kind, name: &str, spec: Value, created: UnixMs) {
        self.0.index += 1;
        let name: crate::Name = name.parse().unwrap();
        let resource = Resource {
            kind,
            name: name.clone(),
            labels: BTreeMap::new(),
            spec: spec.into(),
            revision: Revision(self.0.index),
            created,
            updated: UnixMs(0),
            by: "test".into(),
        };
        let of_kind = self.0.resources.entry(kind).or_default();
        of_kind.insert(name, Arc::new(resource));
    }

    pub fn at_level(&mut self, level: u32) {
        self.0.meta.feature_level = level;
    }

    /// Nodes 1 to `n` are members.
    pub fn members(&mut self, n: u64) {
        let of = |id| member(id, &format!("n{id}"), [127, 0, 0, 1].into());
        self.0.members = (1..=n).map(|id| (NodeId(id), of(id))).collect();
    }

    pub fn remove(&mut self, kind: Kind, name: &str) {
        self.0.index += 1;
        self.0.resources.entry(kind).or_default().remove(name);
    }

    pub fn state(&self) -> Arc<DeclaredState> {
        Arc::new(self.0.clone())
    }
}
