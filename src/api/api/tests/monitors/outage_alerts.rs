//! No rule, import or undo takes the outage alert from a monitor unnoticed.

use super::{Author::*, *};

async fn down_alerts(cluster: &Cluster, source: &str) -> Value {
    cluster.add_pack_alerts().await;
    cluster.monitor(source).await["down_alerts"].clone()
}

async fn has_disk_alert(cluster: &Cluster, source: &str) -> bool {
    let id = cluster.monitor(source).await["id"].clone();
    let checks = cluster.get(&format!("/api/v1/monitors/{}/checks", id.as_str().unwrap())).await;
    accepted(&checks).to_string().contains("HostDiskAlmostFull")
}

fn unalerted(applied: &Value) -> Vec<&str> {
    let warnings = applied["warnings"].as_array().unwrap().iter().filter_map(Value::as_str);
    let lists = warnings.filter_map(|it| it.strip_prefix("no alert will report an outage of "));
    lists.filter_map(|it| it.split([';', '(']).next()).map(str::trim).collect()
}

#[tokio::test]
async fn an_own_rule_replaces_the_packs_only_for_its_monitors_and_while_it_exists() {
    for (level, of_shop) in [(7, json!(["HostDown", "ShopDown"])), (8, json!(["ShopDown"]))] {
        let cluster = Cluster::at_level(level).await;
        let own = object(
            "rule-group",
            "own",
            json!({"project": "shop", "rules": [{"alert": "ShopDown", "expr": "up == 0"}]}),
        );
        cluster.apply(Developer, json!([target("till", "shop", "node", &["a:1"]), own])).await;
        assert_eq!(down_alerts(&cluster, "till").await, of_shop);
        let later = json!([
            target("vault", "zoo", "node", &["b:1"]),
            target("api", "zoo", "app", &["c:1"])
        ]);
        assert_eq!(unalerted(&cluster.apply(Admin, later).await), [""; 0]);
        assert_eq!(down_alerts(&cluster, "vault").await, json!(["HostDown"]));
        assert_eq!(down_alerts(&cluster, "api").await, json!(["EndpointDown"]));
        assert_eq!(
            unalerted(&cluster.apply(Developer, deleted("rule-group", "own")).await),
            [""; 0]
        );
        assert_eq!(down_alerts(&cluster, "till").await, json!(["HostDown"]));
    }
}

#[tokio::test]
async fn the_undo_of_the_first_monitor_leaves_the_alerts_of_later_ones() {
    let cluster = Cluster::at_level(8).await;
    let add = async |name: &str| {
        let form = json!({"name": name, "values": {"project": name, "address": format!("{name}.example")}});
        let response = cluster.post(Admin, "/api/v1/packs/redis/services", form).await;
        accepted(&response)
    };
    let first = add("shop").await;
    accepted(&cluster.undo(Admin, &first).await);
    assert!(cluster.site.store.state().get(Kind::RuleGroup, "redis").is_none());
    let first = add("shop").await;
    add("zoo").await;
    accepted(&cluster.undo(Admin, &first).await);
    assert_eq!(down_alerts(&cluster, "zoo").await, json!(["RedisDown"]));
}

#[tokio::test]
async fn another_teams_rule_groups_with_the_packs_names_do_not_block_it() {
    let cluster = Cluster::at_level(8).await;
    let rules = json!({"project": "shop", "rules": [{"alert": "Busy", "expr": "node_load1 > 9"}]});
    let groups = ["redis", "redis-alerts"].map(|name| object("rule-group", name, rules.clone()));
    cluster.apply(Developer, json!(groups)).await;
    let form = json!({"name": "cache", "values": {"project": "zoo", "address": "cache.example"}});
    accepted(&cluster.post(Admin, "/api/v1/packs/redis/services", form).await);
    assert_eq!(down_alerts(&cluster, "cache").await, json!(["RedisDown"]));
}

#[tokio::test]
async fn a_write_names_the_monitors_that_lose_their_alert_or_get_none() {
    let cluster = Cluster::at_level(8).await;
    cluster
        .apply(
            Admin,
            json!([
                target("web", "shop", "app", &["a:1", "b:1"]),
                target("gate", "zoo", "app", &["c:1"])
            ]),
        )
        .await;
    cluster.add_pack_alerts().await;
    let never =
        json!({"project": "shop", "alert": "EndpointDown", "never": true, "monitors": ["a:1"]});
    assert_eq!(
        unalerted(&cluster.apply(Developer, object("threshold", "off", never)).await),
        ["a:1"]
    );
    assert_eq!(
        unalerted(&cluster.apply(Admin, deleted("rule-group", "endpoint")).await),
        ["c:1, b:1"]
    );
    let more = target("web", "shop", "app", &["a:1", "b:1", "d:1"]);
    assert_eq!(unalerted(&cluster.apply(Developer, more).await), ["d:1"]);
}

async fn import(cluster: &Cluster) -> Value {
    import_job(cluster, "node").await
}

async fn import_job(cluster: &Cluster, job: &str) -> Value {
    use base64::Engine as _;
    let config = format!(
        "rule_files: [rules.yml]\nscrape_configs:\n- job_name: {job}\n  static_configs: [{{targets: ['a:9100']}}]\n"
    );
    let rules = "groups:\n- name: load\n  rules: [{alert: Busy, expr: node_load1 > 9}]\n";
    let file = |name: &str, text: &str| json!({"file": name, "content": base64::prelude::BASE64_STANDARD.encode(text)});
    let files = json!({"files": [file("prometheus.yml", &config), file("rules.yml", rules)]});
    let path = "/api/v1/import?project=shop";
    let review =
        accepted(&cluster.post(Admin, &format!("{path}&dry_run=true"), files.clone()).await);
    let plan = review["plan"].as_str().unwrap();
    accepted(&cluster.post(Admin, &format!("{path}&plan={plan}"), files).await)
}

fn imported_target(cluster: &Cluster) -> String {
    cluster.site.store.state().of(Kind::Target).next().unwrap().name.to_string()
}

/// One machine beside the imported one, and one in another project.
async fn later_machines_get_alerts(cluster: &Cluster) {
    let later = json!([
        target("beside", "shop", "node", &["b:9100"]),
        target("vault", "zoo", "node", &["c:9100"])
    ]);
    assert_eq!(unalerted(&cluster.apply(Admin, later).await), [""; 0]);
    for (source, has_all) in [("beside", false), ("vault", true)] {
        assert_eq!(down_alerts(cluster, source).await, json!(["HostDown"]));
        assert_eq!(has_disk_alert(cluster, source).await, has_all);
    }
}

#[tokio::test]
async fn an_import_gets_the_outage_alert_and_is_offered_the_others() {
    let cluster = Cluster::at_level(8).await;
    import(&cluster).await;
    let imported = imported_target(&cluster);
    assert_eq!(down_alerts(&cluster, &imported).await, json!(["HostDown"]));
    assert_eq!(import(&cluster).await["index"], Value::Null);
    later_machines_get_alerts(&cluster).await;
    assert!(!has_disk_alert(&cluster, &imported).await);
    assert_eq!(cluster.monitor(&imported).await["offered_pack"], "node");
    accepted(&cluster.post(Admin, "/api/v1/packs/node/alerts", Value::Null).await);
    assert!(has_disk_alert(&cluster, &imported).await);
    assert_eq!(cluster.monitor(&imported).await["offered_pack"], Value::Null);
}

#[tokio::test]
async fn a_job_that_is_imported_after_its_rules_keeps_to_them_too() {
    let cluster = Cluster::at_level(8).await;
    import_job(&cluster, "app").await;
    import(&cluster).await;
    let state = cluster.site.store.state();
    let replaced = state.of(Kind::RuleGroup).find_map(|it| it.spec.get("replaces_packs"));
    assert_eq!(replaced, Some(&json!({"shop": ["app", "node"]})));
}

#[tokio::test]
async fn after_an_upgrade_only_later_monitors_get_alerts_until_one_action_adds_the_rest() {
    let cluster = Cluster::at_level(7).await;
    import(&cluster).await;
    let imported = imported_target(&cluster);
    cluster.set_level(8).await;
    assert_eq!(down_alerts(&cluster, &imported).await, json!([]));
    later_machines_get_alerts(&cluster).await;
    assert_eq!(down_alerts(&cluster, &imported).await, json!([]));
    assert_eq!(cluster.get("/api/v1/missing-alerts").await.json()["monitors"], 1);
    assert_eq!(cluster.post(Developer, "/api/v1/missing-alerts", Value::Null).await.status, 403);
    accepted(&cluster.post(Admin, "/api/v1/missing-alerts", Value::Null).await);
    assert_eq!(down_alerts(&cluster, &imported).await, json!(["HostDown"]));
    assert_eq!(cluster.get("/api/v1/missing-alerts").await.json()["monitors"], 0);
}

#[tokio::test]
async fn a_target_brings_the_pack_that_its_label_names() {
    let cluster = Cluster::at_level(8).await;
    let rename = json!({"relabel_configs": [{"target_label": "job", "replacement": "node"}]});
    cluster
        .apply(
            Admin,
            json!([
                object("scrape-job", "node-2", rename),
                target("vault", "zoo", "node-2", &["a:1"])
            ]),
        )
        .await;
    assert_eq!(down_alerts(&cluster, "vault").await, json!(["HostDown"]));
}
