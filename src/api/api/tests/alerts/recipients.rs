//! Choosing who gets the alerts of a project or a monitor.

use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_model::Kind;

async fn choose(tenants: &Tenants, subject: &str, recipient: &str) -> TestResponse {
    let batch = json!([{"subject": subject, "recipients": {"first": [recipient]}}]);
    tenants.site.bearer(&tenants.developer, "POST", "/api/v1/apply", batch).await
}

async fn read(tenants: &Tenants, subject: &str) -> Value {
    tenants.get(&format!("/api/v1/recipients/choice?subject={subject}")).await.json()
}

#[tokio::test]
async fn a_confined_developer_puts_a_rotation_to_use_and_undoes_it() {
    let tenants = Tenants::new().await;
    let rotation = json!({"project": "shop", "contacts": [named(Kind::Contact, "of-shop")], "starts": "2026-01-05"});
    assert_eq!(tenants.put("/api/v1/rotations/day", rotation).await.status, 201);
    let is_unused =
        async || tenants.get("/api/v1/on-call").await.json()["items"][0]["unused"] == true;
    assert!(is_unused().await);

    let written = choose(&tenants, "project/shop", "rotation/day").await.json();
    assert_eq!(
        read(&tenants, "project/shop").await["choice"]["first"],
        json!(["rotation/day"]),
        "{written}"
    );
    let monitor = read(&tenants, "target/of-shop-target").await;
    let route = &monitor["current"][0];
    assert_eq!(
        (&route["origin"], &route["title"]),
        (&json!("project"), &json!("day")),
        "{monitor}"
    );
    assert!(!is_unused().await);

    let policy = tenants.get("/api/v1/policies/who.project.shop").await.json();
    let path = format!("/api/v1/history/{}/revert", policy["revision"].as_str().unwrap());
    assert!(
        tenants
            .site
            .bearer(&tenants.developer, "POST", &path, Value::Null)
            .await
            .status
            .is_success()
    );
    assert!(is_unused().await);
}

#[tokio::test]
async fn a_confined_developer_neither_reads_nor_changes_other_choices() {
    let tenants = Tenants::new().await;
    let (own, foreign) = ("channel/of-shop-own-hook", format!("channel/{CANARY}-own-hook"));
    for (subject, recipient) in
        [("project/bank", own), ("settings/default", own), ("project/shop", foreign.as_str())]
    {
        assert_eq!(choose(&tenants, subject, recipient).await.status, 422, "{subject}");
    }
    assert_eq!(read(&tenants, "project/bank").await, read(&tenants, "project/none").await);
    assert_eq!(read(&tenants, "settings/default").await["choice"], Value::Null);
}

#[tokio::test]
async fn a_website_is_added_and_removed_with_its_recipients() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let admin = tenants.site.cookie("admin").await;
    let form = json!({"name": "front", "values": {"targets": ["https://shop.example.org/"], "project": "shop"},
        "recipients": {"first": ["channel/of-shop-own-hook"]}});
    let added = site.call(&admin, "POST", "/api/v1/packs/http/services", form).await.json();
    assert_eq!(read(&tenants, "target/front").await["current"][0]["origin"], "own", "{added}");
    site.call(&admin, "DELETE", "/api/v1/packs/http/services/front", Value::Null).await;
    assert_eq!(tenants.get("/api/v1/policies/who.target.front").await.status, 404);
}

#[tokio::test]
async fn a_confined_developer_cannot_take_the_name_of_another_choice() {
    let tenants = Tenants::new().await;
    for (name, status) in [("who.project.bank", 403), ("then.project.bank", 403), ("who.int", 201)]
    {
        let spec = json!({"project": "shop", "channels": ["of-shop-own-hook"]});
        assert_eq!(
            tenants.put(&format!("/api/v1/receivers/{name}"), spec).await.status,
            status,
            "{name}"
        );
    }
}
