//! A pack and an exporter that are not built in: from `pack new` through a signed bundle to a host, and on to the
//! pack's next version. The exporter is the Redis exporter under another name.

use crate::{
    harness::{
        component::Component,
        needs,
        node::TIMEOUT,
        site::{Site, machines::MachineSite, program::ALERTING},
        wait::eventually,
    },
    readme::lines_with,
};
use serde_json::Value;
use std::fs;

const BUILD: &str =
    "watchkeep bundle build --from path --dir shop --catalogue shop --key own.key --cache cache";

fn edit(site: &MachineSite, file: &str, old: &str, new: &str) {
    let path = site.node.home.join(file);
    let text = fs::read_to_string(&path).unwrap();
    assert!(text.contains(old), "{text}");
    fs::write(path, text.replace(old, new)).unwrap();
}

/// Waits until the line of the pack in `pack list` begins with these words.
async fn is_listed(site: &MachineSite, words: &[&str]) {
    eventually("the pack in the list", TIMEOUT, || async {
        let list = site.on_node("watchkeep pack list");
        let is_match =
            |line: &str| line.split_whitespace().take(words.len()).eq(words.iter().copied());
        if list.lines().any(is_match) { Ok(()) } else { Err(list) }
    })
    .await;
}

async fn monitor_is(site: &MachineSite, state: &str, reason: &str) {
    eventually(state, TIMEOUT, || async {
        let list = site.client.get("/api/v1/monitors?limit=1000").await?;
        let mut items = list["items"].as_array().unwrap().iter();
        let is_match = |it: &Value| {
            it["pack"] == "shop"
                && it["state"] == state
                && it["reason"].to_string().contains(reason)
        };
        if items.any(is_match) { Ok(()) } else { Err(list.to_string()) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_and_its_exporter_arrive_in_a_bundle_and_the_next_version_keeps_changes() {
    needs::installed("redis-server");
    let site = Site::builder().programs(ALERTING).intervals(2, 2).start_on_machines().await;
    let on_node = |script: &str| site.on_node(&format!("exec 2>&1; {script}"));
    let db1 = site.host("db1", "10.0.0.11");
    on_node("watchkeep host add --ssh root@db1");

    on_node("watchkeep pack new shop --exporter");
    let flags = r#"REDIS_EXPORTER_NAMESPACE: shop, REDIS_ADDR: "redis://${address}""#;
    edit(&site, "shop/shop.yaml", r#"SERVER_ADDRESS: "${address}""#, flags);
    fs::copy(
        Component::of_bundle("redis_exporter").path,
        site.node.home.join("shop/shop_exporter"),
    )
    .unwrap();
    let promtool = Component::of_bundle("prometheus").path.with_file_name("promtool");
    let check = format!("watchkeep pack check shop --promtool {}", promtool.display());
    assert!(on_node(&check).contains("tests passed: 1, problems: 0"));
    on_node("watchkeep bundle keygen --out own.key && watchkeep bundle trust own.key.pub");
    on_node(&format!("{BUILD} --out shop.wkb && watchkeep bundle import shop.wkb"));
    is_listed(&site, &["shop", "1", "0"]).await;

    on_node(
        ": >none; watchkeep monitor shop --host db1 --set address=127.0.0.1:6390 --secret-file password=none",
    );
    monitor_is(&site, "down", "cannot connect").await;
    let _redis = db1.start(&site.programs, "redis-server --bind 127.0.0.1 --port 6390 --save ''");
    monitor_is(&site, "up", "").await;

    fs::write(site.node.home.join("rules.yaml"), on_node("watchkeep get rule-group shop")).unwrap();
    edit(&site, "rules.yaml", "for: 2m", "for: 7m");
    on_node("watchkeep apply -f rules.yaml");
    edit(&site, "shop/shop.yaml", r#"version: "1""#, r#"version: "2""#);
    edit(&site, "shop/shop.yaml", "for: 2m", "for: 10m");
    let failed = site.node.run(&site.programs, &check);
    assert!(String::from_utf8_lossy(&failed.stdout).contains("its tests fail"), "{failed:?}");
    edit(&site, "shop/shop.yaml", "for: 10m", "for: 1m");
    edit(&site, "shop/shop.yaml", "does not respond", "is down");
    edit(
        &site,
        "shop/shop.yaml",
        "environment: {",
        r#"environment: {REDIS_EXPORTER_DEBUG: "true", "#,
    );
    on_node(&format!(
        "{BUILD} --only pack-shop --out next.wkb && watchkeep bundle import next.wkb"
    ));
    is_listed(&site, &["shop", "1", "2", "1"]).await;

    let (preview, update) = lines_with("pack update").split_once('\n').unwrap();
    let plan = on_node(preview);
    assert!(plan.contains("rule-group/shop/rules/ShopDown/for was changed here"), "{plan}");
    assert!(on_node("watchkeep get rule-group shop").contains("does not respond"));
    on_node(update);
    let rules = on_node("watchkeep get rule-group shop");
    assert!(rules.contains("for: 7m") && rules.contains("is down"), "{rules}");
    let exporter = on_node("watchkeep get exporter shop-db1");
    assert!(exporter.contains("REDIS_EXPORTER_DEBUG") && exporter.contains(":6390"), "{exporter}");
    is_listed(&site, &["shop", "2", "1"]).await;
    let again = site.node.run(&site.programs, "watchkeep pack update shop");
    assert!(String::from_utf8_lossy(&again.stderr).contains("WK-2015"), "{again:?}");

    let refused = site.node.run(&site.programs, "watchkeep delete pack-definition shop");
    assert!(
        String::from_utf8_lossy(&refused.stderr).contains("still monitors shop-db1"),
        "{refused:?}"
    );
    on_node("watchkeep monitor shop --remove shop-db1");
    assert!(!on_node("watchkeep export").contains("shop"));
    is_listed(&site, &["shop", "2", "0"]).await;

    on_node("watchkeep monitor shop --host db1 --secret-file password=none");
    edit(&site, "shop/shop.yaml", r#"version: "2""#, r#"version: "3""#);
    edit(&site, "shop/shop.yaml", "is down", "has failed");
    on_node(&format!("set -e; {}", lines_with("pack install shop/shop.yaml --dry-run")));
    assert!(on_node("watchkeep get rule-group shop").contains("has failed"));
    assert!(on_node("watchkeep manual").contains("\nshop "));
    assert!(on_node("watchkeep manual shop").starts_with("# "));
}
