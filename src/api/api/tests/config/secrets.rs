//! Secrets without values.

use super::{applied, faults};
use crate::testing::site;
use serde_json::{Value, json};
use watchkeep_model::{Kind, UnixMs, secret::Giver};
use watchkeep_notify::secret;
use watchkeep_store::command::{Change, Space};

#[tokio::test]
async fn a_secret_without_a_value_is_named_by_apply_get_and_status() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let batch =
        json!(["hook", "unused"].map(|name| json!({"kind": "secret", "name": name, "spec": {}})));
    let response = applied(&site, &olga, "", batch).await;
    assert_eq!(response["secrets_without_value"], json!(["hook", "unused"]));
    site.put(Kind::Channel, "chat", json!({"type": "slack", "address_secret": "hook"})).await;

    // The first value is that of a deleted secret with the same name.
    let created = site.store.state().get(Kind::Secret, "hook").unwrap().created;
    for (created, has_value) in [(UnixMs(1), false), (created, true)] {
        let row = secret::row(created, "sealed".to_owned(), Giver::default());
        let rows = vec![Change::PutRow(Space::Secret, "hook".into(), row)];
        site.state.deps().unwrap().write("system", "seed", Vec::new(), rows).await.unwrap();
        let one = site.call(&olga, "GET", "/api/v1/secrets/hook", Value::Null).await.json();
        let all = site.call(&olga, "GET", "/api/v1/secrets", Value::Null).await.json();
        assert_eq!(one["observed"]["has_value"], has_value);
        assert_eq!(all["items"][0], one);
        assert_eq!(faults(&site, &olga, "WK-3110").await.len(), usize::from(!has_value));
    }
}
