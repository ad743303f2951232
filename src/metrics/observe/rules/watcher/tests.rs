//! Tests the firing tracker with a real store and fake replicas.

use super::*;
use crate::{
    prometheus::{QueryRequest, Replica},
    rules::{Filter, State},
};
use bytes::Bytes;
use futures_util::{FutureExt as _, future::BoxFuture};
use serde_json::{Value, json};
use std::sync::{
    Mutex,
    atomic::{AtomicBool, Ordering},
};
use watchkeep_base::{clock::now_unix_ms, http_client::RequestError};
use watchkeep_model::label::Labels;
use watchkeep_store::{command::Change, testing};

/// Two replicas that return the same responses.
#[derive(Default)]
struct FakePrometheus {
    alerts: Mutex<Vec<Value>>,
    /// The series `ALERTS`: state, from, to in milliseconds, one sample a second.
    past: Mutex<Vec<(&'static str, u64, u64)>>,
    paths: Mutex<Vec<String>>,
    is_down: AtomicBool,
    /// The nodes that respond with something that is not JSON, and the path at which they do.
    garbled: Mutex<(&'static [u64], &'static str)>,
    /// Its nodes lose their quorum during the first query.
    is_being_cut_off: AtomicBool,
}

impl FakePrometheus {
    fn set(&self, state: Option<(&str, u64)>) {
        let alert = |(state, active): (&str, u64)| {
            json!({"labels": {"alertname": "Down", "project": "shop"}, "annotations": {},
                   "state": state, "activeAt": UnixMs(active).to_string(), "value": "3"})
        };
        *self.alerts.lock().unwrap() = state.map(alert).into_iter().collect();
    }
}

impl Prometheus for FakePrometheus {
    fn replicas(&self) -> Vec<Replica> {
        let replica = |node| Replica {
            node: NodeId(node),
            component: "prometheus",
            ready_since: Some(UnixMs(1)),
            has_caught_up: !self.is_being_cut_off.load(Ordering::Relaxed)
                || self.paths.lock().unwrap().is_empty(),
        };
        [1, 2].map(replica).to_vec()
    }

    fn send(
        &self,
        replica: Replica,
        request: &QueryRequest,
    ) -> BoxFuture<'_, Result<(u16, Bytes), RequestError>> {
        if self.is_down.load(Ordering::Relaxed) {
            return async { Err(RequestError::new("connection refused")) }.boxed();
        }
        let (nodes, path) = *self.garbled.lock().unwrap();
        if nodes.contains(&replica.node.0) && request.path.starts_with(path) {
            return async { Ok((200, Bytes::from("<html>"))) }.boxed();
        }
        self.paths.lock().unwrap().push(request.path.clone());
        let alerts = self.alerts.lock().unwrap().clone();
        let data = if request.path.starts_with("/api/v1/rules") {
            let evaluated = UnixMs(now_unix_ms()).to_string();
            json!({"groups": [{"name": "g", "interval": 1, "rules": [
                {"name": "Down", "type": "alerting", "query": "absent(up)", "duration": 5, "health": "ok",
                 "lastEvaluation": evaluated, "evaluationTime": 0, "alerts": alerts}]}]})
        } else if request.path == "/api/v1/query" {
            let series = self.past.lock().unwrap().iter().map(series).collect::<Vec<_>>();
            json!({"resultType": "matrix", "result": series})
        } else {
            json!({ "alerts": alerts })
        };
        let body = json!({"status": "success", "data": data}).to_string();
        async move { Ok((200, body.into())) }.boxed()
    }
}

fn series((state, from, to): &(&str, u64, u64)) -> Value {
    let seconds = |ms: u64| serde_json::Number::from_f64(ms as f64 / 1000.0).unwrap();
    let at = (*from..=*to).step_by(1000);
    let values: Vec<_> = at.map(|ms| json!([seconds(ms), "1"])).collect();
    json!({"metric": {"__name__": "ALERTS", "alertname": "Down", "alertstate": state,
                      "project": "shop"}, "values": values})
}

struct Fixture {
    _dir: tempfile::TempDir,
    prometheus: Arc<FakePrometheus>,
    watcher: FiringTracker,
    term: Term,
}

async fn fixture() -> Fixture {
    let dir = tempfile::tempdir().unwrap();
    let store = testing::single(dir.path()).await;
    let prometheus = Arc::new(FakePrometheus::default());
    let watcher = FiringTracker {
        node: NodeId(1),
        store,
        prometheus: prometheus.clone(),
        rounds: Rounds::default(),
        report_fault: Box::new(drop),
    };
    Fixture { _dir: dir, prometheus, watcher, term: Term::default() }
}

impl Fixture {
    async fn declare(&self) {
        let spec = json!({"project": "shop", "rules": [{"alert": "Down", "expr": "up == 0"}]});
        let name = "g".parse().unwrap();
        let change = Change::Put { kind: Kind::RuleGroup, name, labels: Labels::new(), spec };
        let condition = Vec::new();
        let command = Command {
            request: 7,
            actor: "admin".into(),
            why: String::new(),
            at: UnixMs(1),
            preconditions: condition,
            changes: vec![change],
        };
        self.watcher.store.write(command, TIMEOUT).await.unwrap();
    }

    async fn round(&mut self) {
        self.watcher.reconcile(&mut self.term).await.unwrap();
    }

    fn history(&self) -> Vec<&'static str> {
        let page = self.watcher.log().page(&Filter::default(), None, 100).unwrap();
        page.0.iter().rev().map(|entry| entry.transition.to.as_str()).collect()
    }
}

#[tokio::test]
async fn rules_are_read_only_when_an_alert_changed_and_each_change_is_written_once() {
    let mut fixture = fixture().await;
    fixture.declare().await;
    let since = now_unix_ms() - 30_000;
    for state in [None, Some(("pending", since)), Some(("pending", since)), Some(("firing", since))]
    {
        fixture.prometheus.set(state);
        fixture.round().await;
    }
    let rules = |paths: &Vec<String>| paths.iter().filter(|path| path.contains("rules")).count();
    assert_eq!(rules(&fixture.prometheus.paths.lock().unwrap()), 4, "two changes, two replicas");
    assert!(
        fixture
            .prometheus
            .paths
            .lock()
            .unwrap()
            .iter()
            .any(|p| p.ends_with("rule%5Fname%5B%5D=Down"))
    );
    assert_eq!(fixture.history(), ["pending", "firing"]);
    fixture.prometheus.set(None);
    fixture.round().await;
    assert_eq!(fixture.history(), ["pending", "firing", "resolved"]);
}

#[tokio::test]
async fn a_replica_that_is_cut_off_during_a_round_opens_no_firing() {
    let mut fixture = fixture().await;
    fixture.declare().await;
    fixture.prometheus.set(Some(("firing", now_unix_ms() - 30_000)));
    fixture.prometheus.is_being_cut_off.store(true, Ordering::Relaxed);
    fixture.round().await;
    assert_eq!(fixture.history(), [""; 0]);
}

#[tokio::test]
async fn a_new_leader_continues_where_the_old_one_stopped() {
    let mut fixture = fixture().await;
    fixture.declare().await;
    let since = now_unix_ms() - 30_000;
    fixture.prometheus.set(Some(("firing", since)));
    fixture.round().await;
    let old_term = std::mem::take(&mut fixture.term);
    fixture.round().await;
    assert_eq!(fixture.history(), ["pending", "firing"]);
    // The alert clears and the new leader records that. The old one, which does not know that it has been replaced,
    // cannot record it again.
    fixture.prometheus.set(None);
    fixture.round().await;
    let mut stale = old_term;
    let refused = fixture.watcher.reconcile(&mut stale).await.unwrap_err();
    assert!(matches!(refused, RoundError::Write(WriteError::Precondition(_))), "{refused}");
    assert_eq!(fixture.history(), ["pending", "firing", "resolved"]);
    let page = fixture.watcher.log().page(&Filter::default(), None, 1).unwrap().0;
    assert_eq!((page[0].transition.from, page[0].transition.to), (State::Firing, State::Resolved));
}

#[tokio::test]
async fn an_alert_that_began_and_ended_without_a_leader_is_recorded_by_the_next() {
    let mut fixture = fixture().await;
    fixture.declare().await;
    let now = now_unix_ms();
    let at = |seconds_ago: u64| now - seconds_ago * 1000;
    // The last entries before the gap are of a firing that has ended.
    let mut book = fixture.watcher.log().load().unwrap();
    for (from, to, seconds_ago) in
        [(State::Inactive, State::Firing, 100), (State::Firing, State::Resolved, 90)]
    {
        let labels: Labels = [("alertname", "Down"), ("project", "shop")]
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .into();
        let transition = crate::rules::Transition {
            at: UnixMs(at(seconds_ago)),
            fingerprint: watchkeep_model::fingerprint::Fingerprint::of(&labels),
            group: "g".into(),
            labels,
            from,
            to,
            value: None,
            reason: None,
        };
        let (next, draft) =
            fixture.watcher.log().draft(book, &[transition], &[], UnixMs(at(80))).unwrap();
        book = next;
        fixture.watcher.commit(&mut book, draft).await.unwrap();
    }
    *fixture.prometheus.past.lock().unwrap() = vec![
        ("firing", at(100), at(91)),
        ("pending", at(60), at(56)),
        ("firing", at(55), at(40)),
        ("pending", at(10), at(1)),
    ];
    fixture.prometheus.set(Some(("pending", at(10))));
    // The leader is up before it reaches a Prometheus.
    fixture.prometheus.is_down.store(true, Ordering::Relaxed);
    fixture.round().await;
    fixture.prometheus.is_down.store(false, Ordering::Relaxed);
    fixture.round().await;
    let expected = ["firing", "resolved", "pending", "firing", "resolved", "pending"];
    assert_eq!(fixture.history(), expected);
    let page = fixture.watcher.log().page(&Filter::default(), None, 2).unwrap().0;
    assert_eq!((page[1].transition.at, page[0].transition.at), (UnixMs(at(39)), UnixMs(at(10))));
    let fired = fixture.watcher.log().fired(UnixMs(now), 1).unwrap();
    assert_eq!(fired[&("g".to_owned(), "Down".to_owned())].times, 2);
    // The next leader reads the same samples, and adds nothing.
    fixture.term = Term::default();
    fixture.round().await;
    assert_eq!(fixture.history(), expected);
}

#[tokio::test]
async fn a_replica_that_is_ready_but_cannot_be_read_is_a_fault() {
    let mut it = fixture().await;
    let (report, fault) = tokio::sync::watch::channel(None::<String>);
    it.watcher.report_fault = Box::new(move |message| drop(report.send_replace(message)));
    it.declare().await;
    it.prometheus.set(Some(("firing", now_unix_ms())));
    let later = || Instant::now() + Duration::from_mins(1);
    let cases: [(&[u64], &str); 3] =
        [(&[1, 2], "/api/v1/rules"), (&[1, 2], "/api/v1/alerts"), (&[2], "/api/v1/alerts")];
    for (nodes, path) in cases {
        *it.prometheus.garbled.lock().unwrap() = (nodes, path);
        it.round().await;
        it.watcher.report_unreadable(&it.term, Instant::now()).unwrap();
        assert_eq!(*fault.borrow(), None, "it may just have died");
        let round = it.watcher.report_unreadable(&it.term, later());
        assert_eq!(round.is_err(), nodes.len() == 2, "a twin covers for one replica");
        let message = fault.borrow().clone().unwrap();
        assert_eq!(
            message.matches("cannot be read: expected value").count(),
            nodes.len(),
            "{message}"
        );

        *it.prometheus.garbled.lock().unwrap() = (&[], "");
        it.round().await;
        it.watcher.report_unreadable(&it.term, later()).unwrap();
        assert_eq!(*fault.borrow(), None);
    }
}
