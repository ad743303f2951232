//! Files from outside the tree (`WATCHKEEP_TEST_CASES`): every route reports the same errors for them to the same user.
//! The commands `apply`, `diff` and `import` and the portal use these routes too.

use crate::tests::{tenants::*, *};
use serde_json::json;
use std::path::PathBuf;
use watchkeep_model::{Kind, spec::RoleName};

fn folder() -> PathBuf {
    watchkeep_base::testing::required_path("WATCHKEEP_TEST_CASES").join("bring")
}

/// The codes of all errors in a response, whatever its shape.
fn codes(response: &TestResponse) -> Vec<String> {
    fn gather(value: &Value, into: &mut Vec<String>) {
        match value {
            Value::Array(items) => items.iter().for_each(|item| gather(item, into)),
            Value::Object(fields) => {
                for (name, value) in fields {
                    match (name.as_str(), value) {
                        ("errors" | "problems", Value::Array(items)) => {
                            into.extend(
                                items.iter().map(|it| it["code"].as_str().unwrap().to_owned()),
                            );
                        }
                        _ => gather(value, into),
                    }
                }
            }
            _ => {}
        }
    }
    let mut codes = Vec::new();
    gather(&response.json(), &mut codes);
    codes.sort();
    codes.dedup();
    codes
}

async fn upload(tenants: &Tenants, token: &str, path: &str, text: &[u8]) -> Vec<String> {
    let request = Request::post(format!("/api/v1/{path}"))
        .header("host", "mon1:8420")
        .header("authorization", format!("Bearer {token}"))
        .header("content-type", "application/yaml");
    let request = request.body(Body::from(text.to_vec())).unwrap();
    codes(&send(&tenants.site.router, request).await)
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
async fn all_routes_agree_on_a_label_that_the_scope_does_not_allow() {
    let folder = folder();
    let text = std::fs::read(folder.join("rules-env-label.yml")).unwrap();
    let tenants = Tenants::new().await;
    let olga = create_token(&tenants.site, "olga", RoleName::Operator, &[]).await;
    let value = watchkeep_admission::document::value_of_yaml(std::str::from_utf8(&text).unwrap());
    let rules = value.unwrap()["groups"][0]["rules"].clone();
    let wrong = vec!["WK-1023".to_owned()];
    for (token, expected) in [(&olga, Vec::new()), (&tenants.developer, wrong)] {
        for path in ["import?project=shop&dry_run=true", "rules/import?project=shop&dry_run=true"] {
            assert_eq!(upload(&tenants, token, path, &text).await, expected, "{path}");
        }
        let group = json!([{"kind": "rule-group", "name": "env",
            "spec": {"project": "shop", "rules": rules}}]);
        let draft = json!({"project": "shop", "rule": rules[0]});
        for (path, body) in [("apply?dry_run=true", group), ("rules/check", draft)] {
            let path = format!("/api/v1/{path}");
            let response = tenants.site.bearer(token, "POST", &path, body).await;
            assert_eq!(codes(&response), expected, "{path}");
        }
    }
}

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
async fn import_and_apply_report_the_same_errors() {
    let folder = folder();
    let tenants = Tenants::new().await;
    let olga = create_token(&tenants.site, "olga", RoleName::Operator, &[]).await;
    tenants.site.put(Kind::ScrapeJob, "node", json!({})).await;
    for (file, expected) in [
        ("mail-465.yaml", &[][..]),
        ("probe.yaml", &[]),
        ("job-interval.yaml", &["WK-1022"]),
        ("address-twice.yaml", &[]),
    ] {
        let text = std::fs::read(folder.join(file)).unwrap();
        for path in ["import?dry_run=true", "apply?dry_run=true"] {
            assert_eq!(upload(&tenants, &olga, path, &text).await, expected, "{file} {path}");
        }
        // The portal requests this while the user types.
        let read = upload(&tenants, &olga, "import?only_read=true", &text).await;
        assert!(read.is_empty(), "{file}: {read:?}");
    }
    let text = std::fs::read(folder.join("probe.yaml")).unwrap();
    upload(&tenants, &olga, "import", &text).await;
    let page = tenants.site.store.state().get(Kind::Target, "login-page").unwrap().spec.clone();
    assert_eq!(page["targets"], json!(["http://127.0.0.1:9900/login"]));
}
