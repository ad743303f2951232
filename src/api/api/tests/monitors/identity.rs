//! Ids and references where several monitors or authors meet.

use super::{Author::*, *};
use watchkeep_model::{
    maintenance::DeclaredMaintenance,
    monitor,
    spec::{Dependency, StatusPage, Threshold},
};

fn id_of(cluster: &Cluster, address: &str) -> String {
    let all = monitor::all(&cluster.site.store.state());
    all.iter().find(|it| it.address == address).unwrap().id.clone()
}

fn web(addresses: &[&str]) -> Value {
    target("web", "shop", "app", addresses)
}

#[tokio::test]
async fn ids_stay_unique_and_a_file_without_them_changes_nothing_twice() {
    let cluster = Cluster::at_level(8).await;
    cluster.apply(Developer, web(&["a:1"])).await;
    let first = id_of(&cluster, "a:1");
    for file in [web(&["b:1"]), web(&["a:1", "b:1"]), web(&["b:1", "c:1", "a:1", "a:1"])] {
        cluster.apply(Developer, file.clone()).await;
        assert_eq!(id_of(&cluster, "b:1"), first);
        assert_eq!(cluster.apply(Developer, file).await["index"], Value::Null);
    }
    assert_eq!(id_of(&cluster, "a:1"), format!("{first}~1"));

    let third = id_of(&cluster, "c:1");
    cluster.apply(Developer, json!([web(&["d:1"]), target("own", "bank", "app", &["b:1"])])).await;
    assert_eq!(id_of(&cluster, "b:1"), first, "it has moved to an object of its own");
    assert_ne!(id_of(&cluster, "d:1"), third, "nothing is guessed within a list");
    cluster.apply(Developer, web(&["d:1", "a:1"])).await;
    assert_eq!(id_of(&cluster, "a:1"), format!("{first}~1"));
}

#[tokio::test]
async fn a_developer_gets_the_id_of_no_other_projects_monitor() {
    let cluster = Cluster::at_level(8).await;
    let added = cluster.apply(Developer, web(&["a:1"])).await;
    let derived = id_of(&cluster, "a:1");
    accepted(&cluster.undo(Developer, &added).await);
    cluster.apply(Admin, target("gate", "zoo", "app", &["live:1", "gone:1"])).await;
    let [live, gone] = ["live:1", "gone:1"].map(|it| id_of(&cluster, it));
    cluster.apply(Admin, target("gate", "zoo", "app", &["live:1"])).await;
    for (author, wanted, expected) in [
        (Developer, &live, &derived),
        (Developer, &gone, &derived),
        (Admin, &live, &derived),
        (Admin, &gone, &gone),
    ] {
        let mut file = web(&["a:1"]);
        file["spec"]["ids"] = json!({&derived: wanted});
        cluster.apply(author, file).await;
        assert_eq!(id_of(&cluster, "a:1"), *expected, "{author:?}");
        cluster.apply(author, deleted("target", "web")).await;
    }
}

#[tokio::test]
async fn a_partial_write_moves_no_id_out_of_an_object_that_it_refuses() {
    let cluster = Cluster::at_level(8).await;
    cluster.apply(Admin, web(&["a:1"])).await;
    let file = json!([web(&["no port"]), target("own", "bank", "app", &["a:1"])]);
    accepted(&cluster.post(Admin, &format!("{APPLY}?partial=true"), file).await);
    assert!(cluster.monitor("own").await["id"].as_str().unwrap().starts_with("target:own:"));
}

#[tokio::test]
async fn the_admins_objects_keep_a_monitor_whose_name_a_developer_changes_or_takes() {
    let cluster = Cluster::at_level(8).await;
    cluster
        .site
        .put(Kind::Host, "db-1", json!({"agent": "1".repeat(32), "address": "192.0.2.1"}))
        .await;
    let page = object("status-page", "hidden", status_page("db-1"));
    cluster
        .apply(
            Admin,
            json!([
                web(&["a:1"]),
                page,
                object("maintenance", "hidden", maintenance(None, &["a:1"]))
            ]),
        )
        .await;
    let job = object("job", "db-1", json!({"project": "shop", "schedule": "1d"}));
    let applied = cluster.apply(Developer, json!([job, web(&["b:1"])])).await;
    assert!(!applied.to_string().contains("hidden"), "{applied}");
    let state = cluster.site.store.state();
    assert_eq!(
        state.spec::<StatusPage>("hidden").unwrap().groups[0].services[0].monitor,
        "host:db-1"
    );
    assert_eq!(cluster.monitor("web").await["state"], "maintenance");
    accepted(&cluster.undo(Developer, &applied).await);
    assert_eq!(cluster.monitor("web").await["state"], "maintenance");
}

#[tokio::test]
async fn a_move_copies_what_other_monitors_share_and_names_what_cannot_follow() {
    let cluster = Cluster::at_level(8).await;
    let rules = |alert: &str| json!([{"alert": alert, "expr": "latency > 3"}]);
    let threshold = |alert: &str| json!({"project": "shop", "alert": alert, "value": 9, "monitors": ["a:1", "b:1"]});
    let objects = json!([
        web(&["a:1"]),
        target("gate", "shop", "app", &["b:1"]),
        object("rule-group", "shared", json!({"rules": rules("Slow")})),
        object("rule-group", "own", json!({"project": "shop", "rules": rules("ShopSlow")})),
        object("threshold", "slow", threshold("Slow")),
        object("threshold", "own", threshold("ShopSlow")),
        object("maintenance", "night", maintenance(Some("shop"), &["a:1", "b:1"])),
        object("dependency", "gate", json!({"project": "shop", "parent": "b:1", "monitors": ["a:1"]})),
        {"subject": "target/web", "recipients": {"first": ["channel/pager"]}},
    ]);
    cluster.apply(Admin, objects).await;
    let ids = ["a:1", "b:1"].map(|it| id_of(&cluster, it));
    let move_to_bank = async |ids: &[String]| {
        accepted(
            &cluster
                .post(Admin, CHANGES, json!({"monitors": ids, "action": "move", "project": "bank"}))
                .await,
        )
    };
    let moved = move_to_bank(&ids[..1]).await;
    let warnings = moved["warnings"].to_string();
    for text in [
        "threshold/own no longer applies to a:1",
        "dependency/gate no longer",
        "still notifies pager",
    ] {
        assert!(warnings.contains(text), "{warnings}");
    }
    assert_eq!(warnings.matches("WK-1060").count(), 3, "{warnings}");
    let state = cluster.site.store.state();
    assert_eq!(state.spec::<Threshold>("slow").unwrap().monitors, ["b:1"]);
    assert_eq!(state.spec::<Threshold>("slow.2").unwrap().monitors, ids[..1]);
    let declared_at: Vec<_> =
        DeclaredMaintenance::all(&state).map(|it| it.declared_at(&state)).collect();
    assert_eq!(declared_at, [declared_at[0]; 2], "past windows do not become downtime");

    accepted(&cluster.undo(Admin, &moved).await);
    move_to_bank(&ids).await;
    let state = cluster.site.store.state();
    assert_eq!(state.of(Kind::Maintenance).count(), 1);
    assert_eq!(state.spec::<Dependency>("gate").unwrap().project.as_deref(), Some("bank"));
}

#[tokio::test]
async fn ending_a_maintenance_ends_it_for_a_monitor_that_has_moved_meanwhile() {
    let cluster = Cluster::at_level(8).await;
    let starts = format!("{:.16}", watchkeep_base::clock::now().to_string());
    let work =
        json!({"project": "shop", "monitors": ["a:1", "b:1"], "starts": starts, "duration": "1h"});
    cluster
        .apply(Developer, json!([web(&["a:1", "b:1"]), object("maintenance", "work", work)]))
        .await;
    let change = json!({"monitors": [id_of(&cluster, "a:1")], "action": "move", "project": "bank"});
    accepted(&cluster.post(Developer, CHANGES, change).await);
    assert_eq!(cluster.monitor("web-2").await["state"], "maintenance");
    let role = watchkeep_model::spec::RoleName::Developer;
    let of_shop =
        crate::tests::tenants::create_token(&cluster.site, "of-shop", role, &[r#"project="shop""#])
            .await;
    let ended =
        cluster.site.bearer(&of_shop, "POST", "/api/v1/maintenances/work/end", Value::Null).await;
    assert_eq!(ended.status, 204);
    assert_eq!(cluster.monitor("web-2").await["state"], "maintenance");
    assert_eq!(
        cluster.post(Developer, "/api/v1/maintenances/work/end", Value::Null).await.status,
        204
    );
    assert_eq!(cluster.monitor("web-2").await["state"], "unknown");
}

#[tokio::test]
async fn an_undo_does_not_return_a_shared_channel_that_an_admin_has_taken_away() {
    let cluster = Cluster::at_level(8).await;
    let choice = |first: &[&str]| json!({"subject": "target/web", "recipients": {"first": first}});
    cluster.apply(Admin, json!([web(&["a:1"]), choice(&["channel/pager"])])).await;
    let removed = cluster.apply(Developer, deleted("target", "web")).await;
    accepted(&cluster.undo(Developer, &removed).await);
    cluster.apply(Admin, json!([choice(&[])])).await;
    cluster.apply(Developer, deleted("target", "web")).await;
    assert_eq!(cluster.undo(Developer, &removed).await.status, 422);
}

#[tokio::test]
async fn an_object_under_another_name_keeps_its_monitor_and_recipients() {
    let cluster = Cluster::at_level(8).await;
    cluster.apply(Admin, json!([web(&["a:1"]), {"subject": "target/web", "recipients": {"first": ["channel/pager"]}}])).await;
    cluster.add_pack_alerts().await;
    let id = id_of(&cluster, "a:1");
    cluster
        .apply(
            Developer,
            json!([deleted("target", "web"), target("front", "shop", "app", &["a:1"])]),
        )
        .await;
    let monitor = cluster.monitor("front").await;
    assert_eq!(json!([monitor["id"], monitor["notifies"][0]["title"]]), json!([id, "pager"]));
}
