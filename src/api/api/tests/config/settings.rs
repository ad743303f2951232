//! What a write of the settings keeps, and the first receiver as the default.

use super::{applied, has_warning};
use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::Kind;
use watchkeep_web::testing::site::*;

fn settings(spec: Value) -> Value {
    json!({"kind": "settings", "name": "default", "spec": spec})
}

fn stored(site: &Site) -> Value {
    let state = site.store.state();
    state.get(Kind::Settings, "default").map_or(Value::Null, |it| (*it.spec).clone())
}

fn receiver(name: &str) -> Value {
    json!({"kind": "receiver", "name": name, "spec": {"channels": ["hook"]}})
}

async fn with_channel() -> (Site, String) {
    let site = site().await;
    site.put(Kind::Channel, "hook", json!({"type": "webhook", "url": "https://example.org/"}))
        .await;
    let admin = site.cookie("admin").await;
    (site, admin)
}

#[tokio::test]
async fn settings_that_leave_out_storage_and_keys_keep_them_and_name_what_is_reset() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let key = watchkeep_bundle::SecretKey::generate().unwrap().public().to_string();
    let storage = json!({"place": {"type": "directory", "directory": "/srv/blocks"}});
    let bundles = json!({"trusted_keys": [key]});
    let before = json!({"time_zone": "Asia/Shanghai", "storage": storage, "bundles": bundles});
    site.put(Kind::Settings, "default", before).await;

    let done = applied(&site, &admin, "", settings(json!({"site": "Shop"}))).await;
    assert_eq!(stored(&site), json!({"site": "Shop", "storage": storage, "bundles": bundles}));
    assert!(has_warning(&done, "`watchkeep storage remove`"), "{done}");
    assert!(has_warning(&done, "reset to the default: `time_zone`"), "{done}");

    let no_keys = json!({"bundles": {"trusted_keys": []}});
    let done = applied(&site, &admin, "", settings(no_keys.clone())).await;
    assert!(has_warning(&done, "no longer contains"), "{done}");
    assert_eq!(stored(&site)["storage"], storage);

    // A client that gives the revision has read the fields that it leaves out.
    let mut edited = settings(no_keys.clone());
    let revision = site.store.state().get(Kind::Settings, "default").unwrap().revision;
    edited["if_match"] = revision.to_string().into();
    let done = applied(&site, &admin, "", edited).await;
    assert!(has_warning(&done, "long-term storage is removed"), "{done}");
    assert_eq!(stored(&site), no_keys);
}

#[tokio::test]
async fn the_first_shared_receiver_of_an_admin_becomes_the_default() {
    let (site, admin) = with_channel().await;
    site.put(Kind::Project, "shop", json!({})).await;
    let mut own = receiver("shop-team");
    own["spec"]["project"] = "shop".into();
    let file = json!([own, receiver("ops"), receiver("dev"), settings(json!({"site": "Shop"}))]);

    let plan = applied(&site, &admin, "?dry_run=true", file.clone()).await;
    assert!(has_warning(&plan, "receiver/ops becomes the default receiver"), "{plan}");
    assert_eq!(plan["notified"][0]["after"][0]["receiver"], "ops");
    applied(&site, &admin, "", file.clone()).await;
    assert_eq!(stored(&site), json!({"site": "Shop", "alertmanager": {"default_receiver": "ops"}}));
    let again = applied(&site, &admin, "", file).await;
    assert_eq!(again["index"], Value::Null, "the same file changes nothing");

    let none = json!({"alertmanager": {"default_receiver": null}});
    applied(&site, &admin, "", settings(none)).await;
    applied(&site, &admin, "", settings(json!({}))).await;
    applied(&site, &admin, "", receiver("later")).await;
    assert_eq!(stored(&site), json!({}), "only the first one does");
}

#[tokio::test]
async fn the_default_receiver_is_chosen_by_admins_only_and_is_undone_with_its_receiver() {
    let (site, admin) = with_channel().await;
    let olga = site.cookie("olga").await;
    let refused = json!({"kind": "receiver", "name": "empty", "spec": {"channels": []}});
    let declined = settings(json!({"alertmanager": {"default_receiver": null}}));
    for (cookie, batch) in [(&olga, receiver("ops")), (&admin, json!([receiver("ops"), declined]))]
    {
        let plan = applied(&site, cookie, "?dry_run=true", batch).await;
        assert_eq!(plan["notified"], json!([]), "{plan}");
    }

    site.put(Kind::Settings, "default", json!({"site": "Shop"})).await;
    let done = applied(&site, &admin, "?partial=true", json!([refused, receiver("ops")])).await;
    assert_eq!(stored(&site), json!({"site": "Shop", "alertmanager": {"default_receiver": "ops"}}));
    let revert = format!("/api/v1/history/{}/revert?force=true", done["index"].as_str().unwrap());
    assert_eq!(site.call(&admin, "POST", &revert, Value::Null).await.status, StatusCode::OK);
    assert_eq!(stored(&site), json!({"site": "Shop"}));
}
