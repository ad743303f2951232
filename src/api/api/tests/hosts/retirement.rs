//! A host is retired with its objects, or deleted alone.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::Kind;
use watchkeep_web::testing::site::*;

const PLAN: &str = "/api/v1/hosts/app/retirement";

async fn shop() -> Site {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Host, "app", json!({"agent": "1".repeat(32), "address": "10.0.0.7"})).await;
    for name in ["backup", "report"] {
        site.put(Kind::Job, name, json!({"project": "shop", "schedule": "1d", "host": "app"}))
            .await;
    }
    site
}

fn names(site: &Site) -> Vec<String> {
    let state = site.store.state();
    state.of(Kind::Host).chain(state.of(Kind::Job)).map(|it| it.name.to_string()).collect()
}

#[tokio::test]
async fn a_retirement_removes_what_it_has_shown_and_is_not_kept() {
    let site = shop().await;
    let olga = site.cookie("olga").await;
    let plan = async |keep: &str| {
        site.call(&olga, "GET", &format!("{PLAN}?keep={keep}"), Value::Null).await
    };
    let apply = async |plan: TestResponse| {
        site.call(&olga, "POST", "/api/v1/apply", plan.json()["documents"].clone()).await.status
    };
    assert!(plan("job/typo").await.status.is_client_error());
    let outdated = plan("").await;
    assert_eq!(outdated.json()["items"][0]["projects"], json!(["shop"]));
    site.put(Kind::Job, "backup", json!({"project": "shop", "schedule": "2d", "host": "app"}))
        .await;
    assert!(apply(outdated).await.is_client_error());
    assert!(apply(plan("job/report").await).await.is_success());
    assert_eq!(names(&site), ["report"]);
}

#[tokio::test]
async fn deleting_a_host_deletes_nothing_else() {
    let site = shop().await;
    site.call(&site.cookie("olga").await, "DELETE", "/api/v1/hosts/app", Value::Null).await;
    assert_eq!(names(&site), ["backup", "report"]);
}

#[tokio::test]
async fn a_retirement_warns_of_what_still_names_the_host() {
    let site = shop().await;
    for parent in ["app", "unrelated"] {
        site.put(Kind::Dependency, parent, json!({"parent": parent, "monitors": ["web:80"]})).await;
    }
    let olga = site.cookie("olga").await;
    let plan = site.call(&olga, "GET", PLAN, Value::Null).await;
    let applied = site.call(&olga, "POST", "/api/v1/apply", plan.json()["documents"].clone()).await;
    let warnings = applied.json()["warnings"].to_string();
    assert!(
        warnings.contains("dependency/app still names") && !warnings.contains("unrelated"),
        "{warnings}"
    );
}
