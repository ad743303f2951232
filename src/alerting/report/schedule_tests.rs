//! Summaries and reports are sent exactly once, also when the leader changes.

use super::*;
use bytes::Bytes;
use futures_util::{future::BoxFuture, stream::BoxStream};
use serde_json::{Value, json};
use std::{path::Path, sync::Arc};
use watchkeep_model::{Kind, Name, NodeId, fingerprint::Fingerprint, label::Labels};
use watchkeep_notify::{OverStore, record::episode::Episode};
use watchkeep_observe::rules::{State, track::TrackedAlert};
use watchkeep_peer::cluster::{Cluster, ObservedNode, ReachError};
use watchkeep_store::{
    command::{Change, Command, Space},
    testing::{self, MemoryNetwork},
};

async fn write(store: &Store, changes: Vec<Change>) {
    let mut request = [0_u8; 16];
    getrandom::fill(&mut request).unwrap();
    let command = Command {
        request: u128::from_ne_bytes(request),
        actor: "test".into(),
        why: String::new(),
        at: UnixMs(0),
        preconditions: Vec::new(),
        changes,
    };
    store.write(command, CATCH_UP_TIMEOUT).await.unwrap();
}

async fn site(dir: &Path, settings: Value) -> Store {
    let store = testing::single(dir).await;
    let put = |kind, name: &str, spec| {
        let name: Name = name.parse().unwrap();
        Change::Put { kind, name, labels: Labels::new(), spec }
    };
    let hook = json!({"type": "webhook", "url": "https://hook.example/"});
    let changes = vec![
        put(Kind::Channel, "hook", hook),
        put(Kind::Receiver, "managers", json!({"channels": ["hook"]})),
        put(Kind::Settings, "default", settings),
    ];
    write(&store, changes).await;
    store
}

/// A cluster in which no Prometheus runs.
struct NoPrograms;

impl Cluster for NoPrograms {
    fn nodes(&self) -> Vec<ObservedNode> {
        Vec::new()
    }

    fn changed(&self) -> tokio::sync::watch::Receiver<u64> {
        tokio::sync::watch::channel(0).1
    }

    fn forward(
        &self,
        _: NodeId,
        component: &str,
        _: http::Request<Bytes>,
    ) -> BoxFuture<'_, Result<http::Response<Bytes>, ReachError>> {
        Box::pin(std::future::ready(Err(ReachError::Missing(component.to_owned()))))
    }

    fn log(
        &self,
        _: NodeId,
        component: &str,
        _: usize,
        _: bool,
    ) -> BoxFuture<'_, Result<BoxStream<'static, std::io::Result<Bytes>>, ReachError>> {
        Box::pin(std::future::ready(Err(ReachError::Missing(component.to_owned()))))
    }
}

/// A node that has just begun to lead.
fn leader(store: &Store) -> ScheduledMessages {
    let transport = MemoryNetwork::default().transport(NodeId(1));
    let cluster = OverStore::new(store.clone(), transport, NodeId(1));
    let pushes = Pushes::new(cluster, Arc::default());
    let replicas = Replicas { cluster: Arc::new(NoPrograms), me: NodeId(1) };
    ScheduledMessages {
        store: store.clone(),
        replicas,
        observer: Arc::default(),
        pushes,
        sender: "Watchkeep".into(),
    }
}

fn at(text: &str) -> UnixMs {
    UnixMs::parse(text).unwrap()
}

fn queued_titles(store: &Store) -> Vec<String> {
    let queued = store.rows(Space::Delivery, b"", 100).unwrap().len();
    let episodes = store.rows(Space::Episode, b"", 100).unwrap().into_iter();
    let episodes = episodes.map(|(_, _, row)| serde_json::from_slice::<Episode>(&row).unwrap());
    let titles: Vec<String> = episodes.map(|it| it.alert.label("alertname").to_owned()).collect();
    assert_eq!(titles.len(), queued);
    titles
}

#[tokio::test]
async fn the_summary_is_sent_once_a_day_across_leader_changes() {
    let dir = tempfile::tempdir().unwrap();
    let store =
        site(dir.path(), json!({"daily_summary": {"receiver": "managers", "always": true}})).await;
    let mut sent = BTreeSet::new();
    leader(&store).send_due(at("2030-11-05T07:59:00Z"), &mut sent).await;
    assert_eq!((sent.len(), queued_titles(&store).len()), (0, 0));
    leader(&store).send_due(at("2030-11-05T08:00:00Z"), &mut sent).await;
    assert_eq!(Vec::from_iter(sent), ["daily-summary/2030-11-05"]);
    assert_eq!(queued_titles(&store), ["Daily summary: nothing was critical"]);
    leader(&store).send_due(at("2030-11-05T08:01:00Z"), &mut BTreeSet::new()).await;
    assert_eq!(queued_titles(&store).len(), 1);
    let renamed = ScheduledMessages { sender: "Lighthouse".into(), ..leader(&store) };
    renamed.send_due(at("2030-11-05T08:02:00Z"), &mut BTreeSet::new()).await;
    assert_eq!(queued_titles(&store).len(), 1, "whatever the product is called by then");
    leader(&store).send_due(at("2030-11-06T08:00:00Z"), &mut BTreeSet::new()).await;
    assert_eq!(queued_titles(&store).len(), 2);
}

#[tokio::test]
async fn a_day_without_a_critical_alert_is_left_out() {
    let dir = tempfile::tempdir().unwrap();
    let store = site(dir.path(), json!({"daily_summary": {"receiver": "managers"}})).await;
    let firing = |alert: &str, severity: &str, since| {
        let own = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
        let labels = Labels::from([("alertname", alert), ("severity", severity)].map(own));
        let mut key = b"s".to_vec();
        key.extend(Fingerprint::of(&labels).0.to_be_bytes());
        let tracked = TrackedAlert::new(labels, "g".into(), State::Firing, at(since));
        let row = serde_json::to_vec(&tracked).unwrap();
        Change::PutRow(Space::AlertState, key.into(), row.into())
    };
    let warning = firing("Slow", "warning", "2030-11-05T03:00:00Z");
    let later = firing("Late", "critical", "2030-11-05T08:05:00Z");
    write(&store, vec![warning, later]).await;
    let now = at("2030-11-05T08:10:00Z");
    leader(&store).send_due(now, &mut BTreeSet::new()).await;
    assert_eq!(queued_titles(&store), [""; 0]);
    write(&store, vec![firing("Down", "critical", "2030-11-01T00:00:00Z")]).await;
    leader(&store).send_due(now, &mut BTreeSet::new()).await;
    assert_eq!(queued_titles(&store), ["Daily summary: 1 critical alert"]);
    // After another alert, the next leader writes a different text, but the day's summary is queued already.
    write(&store, vec![firing("Full", "critical", "2030-11-05T01:00:00Z")]).await;
    leader(&store).send_due(now, &mut BTreeSet::new()).await;
    assert_eq!(queued_titles(&store).len(), 1);
}

#[tokio::test]
async fn each_report_is_sent_once_across_leader_changes() {
    let dir = tempfile::tempdir().unwrap();
    let report = |schedule| json!({"receiver": "managers", "schedule": schedule});
    let settings =
        json!({"time_zone": "Asia/Shanghai", "reports": [report("weekly"), report("monthly")]});
    let store = site(dir.path(), settings).await;
    let sent_by = async |now| {
        leader(&store).send_due(at(now), &mut BTreeSet::new()).await;
        BTreeSet::from_iter(queued_titles(&store))
    };
    // The first of July 2030 is a Monday.
    assert_eq!(sent_by("2030-06-30T23:59:00Z").await.len(), 0);
    let both =
        ["Monthly report: 2030-06-01 to 2030-06-30", "Weekly report: 2030-06-24 to 2030-06-30"];
    assert_eq!(Vec::from_iter(sent_by("2030-07-01T00:00:00Z").await), both);
    sent_by("2030-07-02T00:00:00Z").await;
    assert_eq!(queued_titles(&store).len(), 2);
    assert_eq!(sent_by("2030-07-08T00:00:00Z").await.len(), 3);
}

#[tokio::test]
async fn a_report_waits_while_no_prometheus_responds() {
    let dir = tempfile::tempdir().unwrap();
    let settings = json!({"reports": [{"receiver": "managers", "schedule": "weekly"}]});
    let store = site(dir.path(), settings).await;
    let spec = json!({"agent": "ab".repeat(16), "address": "10.0.0.1"});
    let name = "web-3".parse().unwrap();
    write(&store, vec![Change::Put { kind: Kind::Host, name, labels: Labels::new(), spec }]).await;
    let mut sent = BTreeSet::new();
    leader(&store).send_due(at("2030-07-01T08:00:00Z"), &mut sent).await;
    assert_eq!((sent.len(), queued_titles(&store).len()), (0, 0));
}

#[tokio::test]
async fn subscribers_get_the_report_of_their_projects_once() {
    let dir = tempfile::tempdir().unwrap();
    let store = site(dir.path(), json!({})).await;
    let put = |kind, name: &str, spec| Change::Put {
        kind,
        name: name.parse().unwrap(),
        labels: Labels::new(),
        spec,
    };
    let mail = json!({"type": "mail", "host": "127.0.0.1", "from": "w@h"});
    let mut changes = vec![put(Kind::Channel, "mail", mail), put(Kind::Project, "shop", json!({}))];
    for (name, project) in [("ann", "shop"), ("bo", "shop"), ("cho", "deleted")] {
        let user = json!({"role": "viewer", "scope": [format!("project=\"{project}\"")]});
        let contact = json!({"mail": format!("{name}@h"), "subscriptions": {"report": "weekly"}});
        changes.extend([put(Kind::User, name, user), put(Kind::Contact, name, contact)]);
    }
    write(&store, changes).await;
    let now = at("2030-07-01T08:00:00Z");
    for message in scheduled(&store.state(), now) {
        assert!(matches!(message.job, Job::Report(spec, _) if spec.projects == ["shop"]));
    }
    for _ in 0..2 {
        leader(&store).send_due(now, &mut BTreeSet::new()).await;
        assert_eq!(queued_titles(&store).len(), 2);
    }
}

#[tokio::test]
async fn an_external_subscriber_who_never_signs_in_is_reminded_and_then_gets_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let grants = json!([{"group": "staff", "role": "viewer"}]);
    let oidc = json!({"issuer": "https://id.example", "client_id": "w", "grants": grants});
    let store = site(dir.path(), json!({"sign_in": {"oidc": oidc}})).await;
    let spec = json!({"user": "oidc/ann", "mail": "ann@h", "subscriptions": {"report": "weekly"},
        "external": {"groups": ["staff"], "expires": "2030-07-10T00:00:00Z"}});
    let name = "ann".parse().unwrap();
    write(&store, vec![Change::Put { kind: Kind::Contact, name, labels: Labels::new(), spec }])
        .await;
    let n_due = ["01", "08", "15"]
        .map(|day| scheduled(&store.state(), at(&format!("2030-07-{day}T08:00:00Z"))).len());
    assert_eq!(n_due, [1, 2, 0]);
}
