//! Which Alertmanagers list the alerts of a large outage.

use crate::testing::site;
use serde_json::{Value, json};
use watchkeep_health::alertmanagers::gather_expecting;
use watchkeep_model::observed::ProcessState;

#[tokio::test]
async fn the_nearest_lists_them_alone_unless_it_lacks_some() {
    let site = site().await;
    let alert = |n| json!({"fingerprint": format!("{n:016x}"), "labels": {}, "startsAt": "", "status": {"state": "active"}});
    for (node, numbers) in [(1, 0..600), (2, 600..601)] {
        site.cluster.component(node, "alertmanager", ProcessState::Ready, None);
        site.cluster.set_response(
            node,
            "alertmanager",
            "/api/v2/alerts",
            &numbers.map(alert).collect::<Value>(),
        );
    }
    let replicas = site.state.deps().unwrap().replicas();
    for (n_firings, lists_all) in [(10, true), (600, false), (700, true)] {
        assert_eq!(gather_expecting(&replicas, "main", n_firings).await.unwrap().alerts.len(), 601);
        let requests = std::mem::take(&mut *site.cluster.requests.lock().unwrap());
        assert_eq!(requests.contains(&(2, "/api/v2/alerts".to_owned())), lists_all, "{n_firings}");
    }
}
