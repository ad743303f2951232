//! The recorder of availability, from the responses of Prometheus to the report.

use super::*;
use crate::testing::site;
use serde_json::json;
use std::ops::Range;
use watchkeep_base::clock::now;
use watchkeep_health::monitor::record::Recorder;
use watchkeep_model::{Kind, NodeId, UnixMs, cluster::FEATURE_LEVEL, observed::ProcessState};
use watchkeep_store::command::{Change, Space};
use watchkeep_task::Task as _;
use watchkeep_web::testing::site::Site;

const HOUR_MS: u64 = 3_600_000;

/// Two members, of which one runs its Prometheus. That has the first 20 minutes of `hour`, where the record begins.
struct Pair {
    site: Site,
    hour: UnixMs,
}

impl Pair {
    async fn new() -> Self {
        let pair = Self { site: site().await, hour: UnixMs((now().0 / HOUR_MS - 4) * HOUR_MS) };
        let meta = json!({"cluster_id": "c", "name": "n", "formed": pair.hour, "feature_level": FEATURE_LEVEL});
        pair.write(Change::PutRow(Space::Cluster, "meta".into(), meta.to_string().into())).await;
        let watermark = pair.hour.0.to_be_bytes().to_vec();
        pair.write(Change::PutRow(Space::Availability, "watermark".into(), watermark.into())).await;
        pair.site.register_member().await;
        let mut second = pair.site.store.state().members[&NodeId(1)].clone();
        second.id = NodeId(2);
        pair.write(watchkeep_membership::rows::put_member(&second).unwrap()).await;
        pair.site.put(Kind::ScrapeJob, "app", json!({})).await;
        pair.put_target("web", "shop").await;
        pair.start_prometheus(1);
        pair.respond("targets", json!({"activeTargets": []}));
        pair.respond("query", json!({"result": [pair.series("observed:up", 3_595..3_600, "20")]}));
        pair.respond("query_range", json!({"result": [pair.series("observed:up", 0..1_200, "0")]}));
        pair
    }

    async fn write(&self, change: Change) {
        self.site
            .state
            .deps()
            .unwrap()
            .write("system", "", Vec::new(), vec![change])
            .await
            .unwrap();
    }

    async fn put_target(&self, name: &str, project: &str) {
        self.site.put(Kind::Project, project, json!({})).await;
        let spec = json!({"job": "app", "project": project, "targets": ["a:1"]});
        self.site.put(Kind::Target, name, spec).await;
    }

    fn start_prometheus(&self, node: u64) {
        self.site.cluster.component(node, "prometheus", ProcessState::Ready, None);
        let config = json!({"component": "prometheus", "rendered_index": 1, "live_index": 1, "live_hash": ""});
        let mut nodes = self.site.cluster.nodes.lock().unwrap();
        nodes.last_mut().unwrap().status.configs.push(serde_json::from_value(config).unwrap());
    }

    /// A point at the end of each step of five seconds.
    fn series(&self, part: &str, seconds: Range<u64>, value: &str) -> Value {
        let values: Value =
            seconds.step_by(5).map(|it| json!([self.hour.0 / 1_000 + it + 5, value])).collect();
        json!({"metric": {"watchkeep_part": part, "project": "shop", "instance": "a:1"}, "values": values})
    }

    fn respond(&self, path: &str, data: Value) {
        let body = json!({"status": "success", "data": data});
        self.site.cluster.set_response(1, "prometheus", &format!("/api/v1/{path}"), &body);
    }

    /// The first round of a new leader. Returns whether it has succeeded.
    async fn record(&self) -> bool {
        let replicas = self.site.state.deps().unwrap().replicas();
        Recorder { store: self.site.store.clone(), replicas, observer: Default::default() }
            .round(&mut None)
            .await
            .is_ok()
    }

    /// The project, observed seconds and downtime of each monitor in the hour.
    async fn report(&self) -> Value {
        let from = self.hour;
        let to = UnixMs(self.hour.0 + HOUR_MS);
        let path = format!("/api/v1/availability?monitors=true&from={from}&to={to}");
        let cookie = self.site.cookie("vera").await;
        let report = self.site.call(&cookie, "GET", &path, Value::Null).await.json();
        let rows = report["monitors"].as_array().unwrap().iter();
        rows.map(|it| json!([it["project"], it["observed_seconds"], it["down_seconds"]])).collect()
    }
}

#[tokio::test]
async fn a_returning_replica_fills_the_gap_with_its_outage_and_two_leaders_count_it_once() {
    let pair = Pair::new().await;
    assert!(pair.record().await);
    assert_eq!(pair.report().await, json!([["shop", 1_200, 0]]));

    // Only range queries are joined from both replicas.
    pair.start_prometheus(2);
    let joined =
        [pair.series("observed:up", 0..3_600, "0"), pair.series("down:up", 1_800..2_400, "0")];
    pair.respond("query_range", json!({"result": joined}));
    assert_ne!(tokio::join!(pair.record(), pair.record()), (false, false));
    assert!(pair.record().await);
    assert_eq!(pair.report().await, json!([["shop", 3_600, 600]]));
    assert!(pair.site.store.row(Space::Availability, b"rescan").unwrap().is_none());
}

#[tokio::test]
async fn the_minute_of_a_pause_counts_only_up_to_the_pause_in_report_and_list() {
    let pair = Pair::new().await;
    let until_paused =
        [pair.series("observed:up", 0..1_210, "0"), pair.series("down:up", 605..1_210, "0")];
    pair.respond("query_range", json!({"result": until_paused}));
    assert!(pair.record().await);
    assert_eq!(pair.report().await, json!([["shop", 1_210, 605]]));

    pair.respond("query", json!({"result": []}));
    let list = pair
        .site
        .call(&pair.site.cookie("vera").await, "GET", "/api/v1/monitors", Value::Null)
        .await;
    assert_eq!(list.json()["items"][0]["availability"], 0.5);
}

#[tokio::test]
async fn the_past_moves_with_its_monitor_and_not_with_its_address_or_name() {
    let pair = Pair::new().await;
    pair.put_target("twin", "zoo").await;
    assert!(pair.record().await);
    for project in ["bank", "shop"] {
        pair.put_target("web", project).await;
        assert_eq!(pair.report().await, json!([[project, 1_200, 0], ["zoo", 0, 0]]));
    }
    let key = pair.site.store.state().get(Kind::Target, "web").unwrap().key();
    pair.write(Change::Delete(key)).await;
    pair.put_target("web", "bank").await;
    assert_eq!(pair.report().await, json!([["bank", 0, 0], ["shop", 1_200, 0], ["zoo", 0, 0]]));
}

#[tokio::test]
async fn an_outage_that_only_one_of_two_restarted_replicas_saw_is_reported_before_it_is_recorded() {
    let pair = Pair::new().await;
    pair.start_prometheus(2);
    for node in pair.site.cluster.nodes.lock().unwrap().iter_mut() {
        node.status.components[0].since = now();
    }
    pair.respond("query_range", json!({"result": [pair.series("down:up", 600..720, "0")]}));
    assert_eq!(pair.report().await[0][2], 0);
    let failed = json!({"data": {"result": [pair.series("down:up", 3_595..3_600, "0")]}});
    pair.site.cluster.set_response(2, "prometheus", "/api/v1/query", &failed);
    assert!(pair.report().await[0][2].as_u64() > Some(0));
}
