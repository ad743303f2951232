//! What `watchkeep get` prints can be applied again.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::{
    HostId, Kind, fixture,
    host::{Report, StoredHost},
};
use watchkeep_store::command::{Change, Space};

#[tokio::test]
async fn every_object_and_every_list_that_is_read_applies_without_a_change() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let object =
        |(kind, name, spec): (Kind, &str, Value)| json!({"kind": kind, "name": name, "spec": spec});
    let batch = fixture::shop_resources().into_iter().map(object).collect();
    super::applied(&site, &admin, "", batch).await;
    let agent = HostId(1).to_string();
    site.put(Kind::Host, "db-1", json!({"agent": agent, "address": "10.0.0.7"})).await;
    let now = watchkeep_base::clock::now();
    let report = StoredHost::after(None, Report::default(), [10, 0, 0, 7].into(), now).unwrap();
    let row =
        Change::PutRow(Space::Host, agent.into(), serde_json::to_vec(&report).unwrap().into());
    site.state.deps().unwrap().write("test", "report", Vec::new(), vec![row]).await.unwrap();

    let mut with_observed = 0;
    for kind in Kind::ALL {
        let list =
            site.call(&admin, "GET", &format!("/api/v1/{}", kind.plural()), Value::Null).await;
        let items = list.json()["items"].as_array().unwrap().clone();
        with_observed += items.iter().filter(|item| item["observed"].is_object()).count();
        let page = json!({"items": items, "total": items.len()});
        for printed in items.first().into_iter().flat_map(|first| [first, &page]) {
            // The command line sends every file as YAML.
            let request = Request::post("/api/v1/apply")
                .header("host", "mon1:8420")
                .header("origin", "http://mon1:8420")
                .header("cookie", &admin)
                .header("x-wk-request", "1")
                .header("content-type", "application/yaml");
            let response =
                send(&site.router, request.body(Body::from(printed.to_string())).unwrap()).await;
            let result = response.json();
            assert_eq!(response.status, StatusCode::OK, "{printed}: {result}");
            let changes = result["changes"].as_array().unwrap();
            assert!(changes.iter().all(|it| it["action"] == "unchanged"), "{printed}: {result}");
        }
    }
    assert!(with_observed > 0);
}
