//! Deploying an exporter to many hosts: the checks of each host, and stopping, resuming and undoing.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_bundle::manifest::{Arch, Install, Item, ItemKind, Source};
use watchkeep_model::{
    HostId, Kind, Revision, UnixMs,
    deployment::Deployment,
    host::{Disk, Report, StoredHost},
    observed::ProcessState,
};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

const PATH: &str = "/api/v1/exporters/mysql/deployment";

/// The hosts `db-1` to `db-5`. The first has an exporter, and the last a full disk.
async fn fleet() -> Site {
    let site = site().await;
    let item = Item {
        name: "mysqld_exporter".parse().unwrap(),
        version: "1".into(),
        arch: Arch::Amd64,
        kind: ItemKind::Exporter,
        size: 1,
        sha256: "ab".repeat(32),
        licence: "MIT".into(),
        source: Source::Path { file: "x".into() },
        path: String::new(),
        install: Install::default(),
    };
    let mut rows = vec![(Space::Bundle, "mysqld_exporter".to_owned(), serde_json::to_vec(&item))];
    for n in 1..=5_u8 {
        let agent = HostId(n.into()).to_string();
        site.put(Kind::Host, &format!("db-{n}"), json!({"agent": agent, "address": "10.0.0.1"}))
            .await;
        let free_bytes = if n == 5 { 1 } else { 1 << 40 };
        let disk = Disk { mount: "/".into(), size_bytes: 1 << 41, free_bytes, read_only: false };
        let report = Report {
            version: "1".into(),
            arch: "x86_64".into(),
            disks: vec![disk],
            ..Report::default()
        };
        let stored = StoredHost::after(None, report, [10, 0, 0, n].into(), UnixMs(1)).unwrap();
        rows.push((Space::Host, agent, serde_json::to_vec(&stored)));
    }
    let rows = rows.into_iter();
    let rows = rows.map(|(space, key, row)| Change::PutRow(space, key.into(), row.unwrap().into()));
    site.state.deps().unwrap().write("test", "", Vec::new(), rows.collect()).await.unwrap();
    site.put(Kind::Exporter, "mysql", json!({"program": "mysqld_exporter", "hosts": ["db-1"]}))
        .await;
    site
}

fn hosts(site: &Site) -> Value {
    site.store.state().get(Kind::Exporter, "mysql").unwrap().spec["hosts"].clone()
}

fn row(site: &Site) -> Option<(Revision, Deployment)> {
    let (revision, row) = site.store.row(Space::Deployment, b"mysql").unwrap()?;
    Some((revision, serde_json::from_slice(&row).unwrap()))
}

#[tokio::test]
async fn every_host_is_checked_before_any_is_changed() {
    let site = fleet().await;
    let olga = site.cookie("olga").await;
    let all = json!({"matchers": ["host=~\"db-.\""], "canary": 30, "wave": 40});
    let plan = site.call(&olga, "POST", &format!("{PATH}?dry_run=true"), all.clone()).await;
    assert_eq!(plan.status, StatusCode::OK, "{}", String::from_utf8_lossy(&plan.body));
    let plan = plan.json();
    let planned: Vec<_> = plan["hosts"].as_array().unwrap().iter().collect();
    let waves: Vec<_> = planned.iter().map(|it| (&it["host"], &it["wave"])).collect();
    let [db2, db3, db4, db5] = [2, 3, 4, 5].map(|n| json!(format!("db-{n}")));
    let one = json!(1);
    let two = json!(2);
    assert_eq!(waves, [(&db2, &one), (&db3, &two), (&db4, &two), (&db5, &Value::Null)]);
    assert_eq!(planned[3]["obstacles"][0]["what"], "disk");
    assert_eq!((hosts(&site), row(&site)), (json!(["db-1"]), None));

    // The full host is left out only on request.
    let refused = site.call(&olga, "POST", PATH, all.clone()).await;
    assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY);
    assert_eq!(refused.json()["errors"][0]["path"], "hosts/db-5");
    for (invalid, path) in
        [(json!({"hosts": ["x"]}), "hosts/0"), (json!({"matchers": ["x"]}), "matchers/0")]
    {
        let response = site.call(&olga, "POST", PATH, invalid).await;
        assert_eq!(response.json()["errors"][0]["path"], path);
    }
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    let lost = json!([{"metric": {"instance": "db-3"}, "value": [0, "0"]}]);
    let lost = json!({"status": "success", "data": {"resultType": "vector", "result": lost}});
    site.cluster.set_response(1, "prometheus", "/api/v1/query", &lost);
    let plan = site.call(&olga, "POST", &format!("{PATH}?dry_run=true"), all.clone()).await.json();
    let third = &plan["hosts"][1];
    assert_eq!((&third["obstacles"][0]["what"], &third["wave"]), (&json!("down"), &Value::Null));

    let vera = site.cookie("vera").await;
    assert_eq!(site.call(&vera, "POST", PATH, all).await.status, StatusCode::FORBIDDEN);
    assert_eq!(row(&site), None);
}

#[tokio::test]
async fn a_deployment_starts_with_a_canary_and_can_be_stopped_resumed_and_undone() {
    let site = fleet().await;
    let olga = site.cookie("olga").await;
    let request = json!({"matchers": ["host=~\".+\""], "leave_out": true});
    let started = site.call(&olga, "POST", PATH, request.clone()).await;
    assert_eq!(started.status, StatusCode::OK, "{}", String::from_utf8_lossy(&started.body));
    assert_eq!(hosts(&site), json!(["db-1", "db-2"]));
    let (_, deployment) = row(&site).unwrap();
    assert_eq!((deployment.hosts.len(), deployment.reached, &*deployment.by), (3, 1, "olga"));
    assert_eq!(site.call(&olga, "POST", PATH, request).await.status, StatusCode::CONFLICT);

    let observed = async || {
        let one = site.call(&olga, "GET", "/api/v1/exporters/mysql", Value::Null).await;
        one.json()["observed"]["deployment"].clone()
    };
    let control = async |action: &str| {
        site.call(&olga, "POST", &format!("{PATH}/{action}"), Value::Null).await.status
    };
    for (action, phase) in [("stop", "stopped"), ("resume", "going")] {
        assert_eq!(control(action).await, StatusCode::NO_CONTENT);
        let observed = observed().await;
        assert_eq!((&observed["phase"], &observed["total"]), (&json!(phase), &json!(3)));
    }
    assert_eq!(control("explode").await, StatusCode::NOT_FOUND);
    assert_eq!(control("undo").await, StatusCode::NO_CONTENT);
    assert_eq!((hosts(&site), row(&site)), (json!(["db-1"]), None));
    assert_eq!(control("resume").await, StatusCode::NOT_FOUND);
    assert_eq!(observed().await, Value::Null);
}
