//! People: one's own contact, the joined list, and whom a confined developer may name.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::Kind;

const OWN: &str = "/api/v1/session/contact";

fn confined(role: &str, project: &str) -> Value {
    json!({"role": role, "scope": [format!("project=\"{project}\"")]})
}

#[tokio::test]
async fn a_confined_viewer_subscribes_without_touching_the_contact_of_another() {
    let site = site().await;
    site.put(Kind::User, "vera", confined("viewer", "shop")).await;
    let other = json!({"user": "olga", "mail": "olga@example.org"});
    site.put(Kind::Contact, "vera", other.clone()).await;
    let vera = site.cookie("vera").await;
    let mut details = json!({"title": "Vera", "mail": "", "phone": "0049 30-1234567", "wechat": "",
        "subscriptions": {"alerts": "critical"}});
    let refused = site.call(&vera, "PUT", OWN, details.clone()).await;
    assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY);
    details["mail"] = json!("vera@example.org");
    assert_eq!(site.call(&vera, "PUT", OWN, details.clone()).await.status, StatusCode::NO_CONTENT);
    details["phone"] = json!("+49301234567");
    let expected = json!({"name": "vera-2", "has_mail_channel": false, "details": details});
    assert_eq!(site.call(&vera, "GET", OWN, Value::Null).await.json(), expected);
    assert_eq!(*site.store.state().get(Kind::Contact, "vera").unwrap().spec, other);

    let admin = site.cookie("admin").await;
    let people = site.call(&admin, "GET", "/api/v1/people", Value::Null).await.json();
    let expected = json!([
        {"title": "admin", "contact": null, "user": "admin", "unreachable": "no_address"},
        {"title": "vera", "contact": "vera", "user": "olga", "unreachable": "no_mail_channel"},
        {"title": "Vera", "contact": "vera-2", "user": "vera", "unreachable": "no_mail_channel"},
    ]);
    assert_eq!(people["items"], expected);
    let audit = site.call(&admin, "GET", "/api/v1/audit?q=vera-2", Value::Null).await.json();
    assert_eq!(audit["items"][0]["actor"], "vera");
}

#[tokio::test]
async fn a_developer_names_colleagues_without_seeing_their_addresses() {
    let site = site().await;
    for (name, project) in [("ann", "shop"), ("bo", "bank")] {
        site.put(Kind::Project, project, json!({})).await;
        site.put(Kind::User, name, confined("viewer", project)).await;
        site.put(Kind::Contact, name, json!({"title": name, "mail": "private@example.org"})).await;
    }
    site.put(Kind::User, "vera", confined("developer", "shop")).await;
    let vera = site.cookie("vera").await;
    let mail = json!({"type": "mail", "host": "mail.example", "from": "w@example.org", "contacts": ["ann"]});
    for (kind, mut spec, is_allowed) in [
        ("receiver", json!({"contacts": ["ann"]}), true),
        ("receiver", json!({"contacts": ["bo"]}), false),
        ("channel", mail, false),
    ] {
        spec["project"] = json!("shop");
        let body = json!({"kind": kind, "name": "own", "spec": spec});
        let response = site.call(&vera, "PUT", &format!("/api/v1/{kind}s/own"), body).await;
        assert_eq!(response.status.is_success(), is_allowed, "{spec}");
    }
    let contacts = site.call(&vera, "GET", "/api/v1/contacts", Value::Null).await.json();
    assert_eq!(contacts["total"], 1);
    assert_eq!(contacts["items"][0]["spec"], json!({"title": "ann"}));
}

#[tokio::test]
async fn subscriptions_survive_an_apply_and_end_with_the_account() {
    let site = site().await;
    let mut spec = json!({"mail": "vera@example.org", "subscriptions": {"report": "weekly"}});
    site.put(Kind::Contact, "vera", spec.clone()).await;
    let admin = site.cookie("admin").await;
    let body = json!({"kind": "contact", "name": "vera", "spec": {"title": "Vera"}});
    site.call(&admin, "PUT", "/api/v1/contacts/vera", body).await;
    spec["title"] = json!("Vera");
    assert_eq!(*site.store.state().get(Kind::Contact, "vera").unwrap().spec, spec);
    site.call(&admin, "DELETE", "/api/v1/users/vera", Value::Null).await;
    let expected = json!({"title": "Vera", "mail": "vera@example.org"});
    assert_eq!(*site.store.state().get(Kind::Contact, "vera").unwrap().spec, expected);
}
