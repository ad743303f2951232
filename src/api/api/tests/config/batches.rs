//! Batches of declared objects: atomicity, dry runs and pruning.

use super::writes::apply;
use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::Kind;

const GOOD: &str = "kind: project\nname: shop\nlabels: {team: web}\nspec: {title: Shop}\n---\n\
                    kind: scrape-job\nname: node\nlabels: {team: web}\nspec: {}\n---\n\
                    kind: target\nname: t1\nlabels: {team: web}\n\
                    spec: {job: node, project: shop, targets: ['10.0.0.1:9100']}\n";

#[tokio::test]
async fn a_batch_is_atomic_and_a_dry_run_writes_nothing() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let dry = apply(&site, &olga, "?dry_run=true", "application/yaml", GOOD).await;
    assert_eq!(dry.status, StatusCode::OK, "{}", String::from_utf8_lossy(&dry.body));
    assert_eq!(
        (dry.json()["changes"].as_array().unwrap().len(), dry.json()["index"].is_null()),
        (3, true)
    );
    assert!(dry.json()["changes"][0]["diff"].as_str().unwrap().contains("+  title: Shop"));
    let bad = format!(
        "{GOOD}---\nkind: target\nname: t2\nspec: {{job: nope, project: shop, targets: ['b']}}\n"
    );
    let refused = apply(&site, &olga, "", "application/yaml", &bad).await;
    assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY);
    assert!(
        refused.json()["errors"].as_array().unwrap().iter().any(|e| e["line"].as_u64() > Some(10)),
        "{}",
        refused.json()
    );
    assert_eq!(site.call(&olga, "GET", "/api/v1/targets", Value::Null).await.json()["total"], 0);
    let checked = apply(&site, &olga, "?dry_run=true", "application/yaml", &bad).await;
    assert_eq!(
        (checked.status, checked.json()["errors"].as_array().unwrap().is_empty()),
        (StatusCode::OK, false)
    );
    let partial = apply(&site, &olga, "?partial=true", "application/yaml", &bad).await;
    assert_eq!(partial.status, StatusCode::OK, "{}", partial.json());
    assert_eq!(partial.json()["changes"].as_array().unwrap().len(), 3);
    assert!(!partial.json()["errors"].as_array().unwrap().is_empty());
    assert_eq!(site.call(&olga, "GET", "/api/v1/targets", Value::Null).await.json()["total"], 1);
}

#[tokio::test]
async fn an_export_applied_again_changes_nothing() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    assert_eq!(apply(&site, &olga, "", "application/yaml", GOOD).await.status, StatusCode::OK);
    let export = site.call(&olga, "GET", "/api/v1/export", Value::Null).await;
    let text = String::from_utf8(export.body.clone()).unwrap();
    assert!(text.contains("name: shop") && !text.contains("kind: user"), "{text}");
    let again = apply(&site, &olga, "", "application/yaml", &text).await;
    assert_eq!(again.status, StatusCode::OK, "{}", String::from_utf8_lossy(&again.body));
    let changes = again.json()["changes"].clone();
    assert!(changes.as_array().unwrap().iter().all(|c| c["action"] == "unchanged"), "{changes}");
}

#[tokio::test]
async fn prune_deletes_what_the_batch_leaves_out_and_only_that() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    apply(&site, &olga, "", "application/yaml", GOOD).await;
    site.put(Kind::Project, "other", json!({})).await;
    let without: String = GOOD.split("---\n").take(2).collect::<Vec<_>>().join("---\n");
    let pruned = apply(&site, &olga, "?prune=team%3Dweb", "application/yaml", &without).await;
    let deleted: Vec<Value> = pruned.json()["changes"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|c| c["action"] == "delete")
        .map(|c| c["name"].clone())
        .collect();
    assert_eq!(deleted, [json!("t1")]);
    let all = apply(&site, &olga, "?prune=", "application/yaml", &without).await;
    assert_eq!(all.status, StatusCode::BAD_REQUEST);
    let json = json!([{"kind": "project", "name": "other", "delete": true}]).to_string();
    let gone = apply(&site, &olga, "", "application/json", &json).await;
    assert_eq!(gone.json()["changes"][0]["action"], "delete");
}
