//! The check of a running Grafana, round by round.

use crate::{testing::site, tests::*};
use serde_json::json;
use watchkeep_api_query::grafana::{self, GrafanaCheck};
use watchkeep_dashboard::{built_in, uid::of_built_in};
use watchkeep_model::{Kind, observed::ProcessState};
use watchkeep_task::Task;
use watchkeep_web::testing::site::Site;

struct Checked {
    site: Site,
    check: GrafanaCheck,
    failures: <GrafanaCheck as Task>::State,
    fault: watch::Receiver<Option<String>>,
}

impl Checked {
    async fn new(version: &str) -> Self {
        let site = site().await;
        site.cluster.component(1, "grafana", ProcessState::Ready, None);
        site.cluster.nodes.lock().unwrap()[0].status.components[0].version = version.to_owned();
        let (sender, fault) = watch::channel(None);
        let report = Box::new(move |message| drop(sender.send_replace(message)));
        let check = GrafanaCheck { deps: site.state.deps().unwrap().clone(), report };
        let checked = Self { site, check, failures: Default::default(), fault };
        checked.works_with(&[]);
        checked
    }

    fn responds(&self, path: &str, body: &Value) {
        self.site.cluster.set_response(1, "grafana", path, body);
    }

    fn works_with(&self, dashboards: &[&str]) {
        self.responds("/api/datasources", &json!([{"uid": "prometheus"}]));
        let frame = json!({"data": {"values": [[1000], [2]]}});
        self.responds("/api/ds/query", &json!({"results": {"A": {"frames": [frame]}}}));
        let built_in = built_in::all().iter().map(|it| json!({"uid": of_built_in(it.name)}));
        let declared = dashboards.iter().map(|uid| json!({"uid": uid}));
        self.responds("/api/search", &built_in.chain(declared).collect());
    }

    async fn fault_after(&mut self, rounds: usize) -> Option<String> {
        for _ in 0..rounds {
            self.check.round(&mut self.failures).await.unwrap();
        }
        self.fault.borrow().clone()
    }
}

#[tokio::test]
async fn a_lasting_failure_names_its_step_and_ends_with_the_first_success() {
    let mut grafana = Checked::new("13.3.1").await;
    assert_eq!(grafana.fault_after(3).await, None);
    for (path, body, expected) in [
        ("/api/datasources", json!([]), "lacks the data source `prometheus`"),
        (
            "/api/ds/query",
            json!({"results": {"A": {"error": "no cookie"}}}),
            "cannot run a query: no cookie",
        ),
        ("/api/ds/query", json!({"results": {"A": {"frames": []}}}), "is not 2"),
        ("/api/search", json!("a page"), "does not list its dashboards"),
        ("/api/search", json!([]), "has not loaded these dashboards"),
    ] {
        grafana.responds(path, &body);
        assert_eq!(grafana.fault_after(2).await, None, "{expected}");
        let fault = grafana.fault_after(1).await.expect(expected);
        assert!(fault.contains(expected) && fault.contains("watchkeep logs grafana"), "{fault}");
        grafana.works_with(&[]);
        assert_eq!(grafana.fault_after(1).await, None, "{expected}");
    }
}

#[tokio::test]
async fn only_a_dashboard_that_stays_missing_is_a_fault_and_only_where_grafana_runs() {
    let mut grafana = Checked::new("13.3.1").await;
    let names = ["one", "two", "three", "four"];
    for (n, name) in names.into_iter().enumerate() {
        grafana.site.put(Kind::Dashboard, name, json!({"title": name})).await;
        grafana.works_with(&names[..n]);
        assert_eq!(grafana.fault_after(1).await, None);
    }
    assert!(grafana.fault_after(2).await.unwrap().contains("dashboards: four. "));
    grafana.site.cluster.nodes.lock().unwrap().clear();
    grafana.site.cluster.component(2, "grafana", ProcessState::Ready, None);
    assert_eq!(grafana.fault_after(3).await, None);
}

#[tokio::test]
async fn an_old_grafana_is_not_blamed_for_its_other_query_api() {
    let mut grafana = Checked::new("7.5.5").await;
    grafana.responds("/api/ds/query", &json!({"message": "Query missing datasourceId"}));
    assert_eq!(grafana.fault_after(3).await, None);
}

#[tokio::test]
async fn the_cookie_of_the_check_reads_no_metrics() {
    let mut checked = Checked::new("13.3.1").await;
    checked.fault_after(1).await;
    let site = &checked.site;
    site.cluster.component(1, "prometheus", ProcessState::Ready, Some((200, "{}".into())));
    let sent = site.cluster.last.lock().unwrap().take().unwrap();
    let request =
        Request::get("/api/v1/query?query=up").header("cookie", &sent.headers()["cookie"]);
    let response =
        send(&grafana::query_router(&site.state), request.body(Body::empty()).unwrap()).await;
    assert_eq!(response.json()["data"]["resultType"], "scalar");
    assert!(site.cluster.last.lock().unwrap().is_none());
}
