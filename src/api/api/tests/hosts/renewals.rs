//! Rolling out a newer version of an exporter: its progress, and stopping and undoing it.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_bundle::{
    Accepted,
    manifest::{Arch, Install, Item, ItemKind, Source},
    rollback,
};
use watchkeep_model::{
    HostId, Kind, UnixMs,
    deployment::{Deployment, Phase},
    host::{ExporterReport, ExporterState, Report, StoredHost},
    version_rollout::{Next, VersionRollout},
};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

fn item(version: &str) -> Accepted {
    let item = Item {
        name: "mysqld_exporter".parse().unwrap(),
        version: version.into(),
        arch: Arch::Amd64,
        kind: ItemKind::Exporter,
        size: 1,
        sha256: version.repeat(64),
        licence: "MIT".into(),
        source: Source::Path { file: "x".into() },
        path: String::new(),
        install: Install::default(),
    };
    Accepted { item, signer: None }
}

/// `db-1` to `db-4` run version 1 of an exporter. Version 2 has reached the first two, and fails on the second.
async fn fleet() -> Site {
    let site = site().await;
    let mut rows = Vec::new();
    for version in ["1", "2"] {
        let row = serde_json::to_vec(&item(version)).unwrap();
        rows.push((Space::Bundle, format!("mysqld_exporter {version}"), row));
    }
    for n in 1..=4_u8 {
        let agent = HostId(n.into()).to_string();
        let host = json!({"agent": agent, "address": "10.0.0.1"});
        site.put(Kind::Host, &format!("db-{n}"), host).await;
        let is_broken = n == 2;
        let mysql = ExporterReport {
            state: if is_broken { ExporterState::Failing } else { ExporterState::Running },
            version: if n <= 2 { "2" } else { "1" }.into(),
            error: is_broken.then(|| "no such flag".to_owned()),
            ..ExporterReport::default()
        };
        let report =
            Report { exporters: [("mysql".to_owned(), mysql)].into(), ..Report::default() };
        let stored = StoredHost::after(None, report, [10, 0, 0, n].into(), UnixMs(1)).unwrap();
        rows.push((Space::Host, agent, serde_json::to_vec(&stored).unwrap()));
    }
    let way = Deployment {
        hosts: (1..=4).map(|n| format!("db-{n}").parse().unwrap()).collect(),
        reached: 2,
        wave: 1,
        tolerated: 0,
        phase: Phase::Going,
        since: UnixMs(1),
        by: "system".into(),
    };
    let next = Some(Next { version: "2".into(), way });
    let renewal = VersionRollout { next, ..VersionRollout::settled("1".into()) };
    let renewal = serde_json::to_vec(&renewal).unwrap();
    rows.push((Space::Renewal, "mysqld_exporter".to_owned(), renewal));
    let rows = rows.into_iter();
    let rows = rows.map(|(space, key, row)| Change::PutRow(space, key.into(), row.into()));
    site.state.deps().unwrap().write("test", "", Vec::new(), rows.collect()).await.unwrap();
    let exporter = json!({"program": "mysqld_exporter", "matchers": ["host=~\".+\""]});
    site.put(Kind::Exporter, "mysql", exporter).await;
    site
}

#[tokio::test]
async fn a_rollout_is_shown_by_wave_and_can_be_stopped_and_undone() {
    let site = fleet().await;
    let olga = site.cookie("olga").await;
    let vera = site.cookie("vera").await;
    let observe = async |cookie: &str| {
        let one = site.call(cookie, "GET", "/api/v1/exporters/mysql", Value::Null).await;
        one.json()["observed"]["renewal"].clone()
    };
    let control = async |cookie: &str, action: &str| {
        let path = format!("/api/v1/exporters/mysql/renewal/{action}");
        site.call(cookie, "POST", &path, Value::Null).await.status
    };
    let rollout = observe(&olga).await;
    assert_eq!(
        (&rollout["version"], &rollout["before"], &rollout["phase"]),
        (&json!("2"), &json!("1"), &json!("going"))
    );
    let waves = json!({"wave": 2, "waves": 4, "running": 1, "reached": 2, "total": 4});
    assert_eq!((&rollout["waves"], &rollout["failed"]), (&waves, &json!({"db-2": "no such flag"})));
    assert_eq!(observe(&vera).await["failed"], json!({}), "they may repeat a log");

    assert_eq!(control(&vera, "stop").await, StatusCode::FORBIDDEN);
    for (action, phase) in [("stop", "stopped"), ("resume", "going")] {
        assert_eq!(control(&olga, action).await, StatusCode::NO_CONTENT);
        assert_eq!(observe(&olga).await["phase"], phase);
    }
    assert_eq!(control(&olga, "explode").await, StatusCode::NOT_FOUND);
    assert_eq!(control(&olga, "undo").await, StatusCode::NO_CONTENT);
    assert_eq!(observe(&olga).await, Value::Null);
    let left = site.store.row(Space::Bundle, rollback::key(&"2".repeat(64)).as_bytes()).unwrap();
    assert!(left.is_some(), "nobody is to run it");
    assert_eq!(control(&olga, "resume").await, StatusCode::NOT_FOUND);
}
