//! The processor time that one change costs a node, on the large site with 100 projects and with 1,000. Its programs
//! are not counted. Then the same for a status page, and the time for "Who is notified".

use super::{
    has_caught_up,
    hosts::processor,
    large_site::{self, ALERTS, BATCH, UNTIL_FIRING, documents},
    ms, print,
};
use crate::harness::{
    home,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    wait::eventually,
};
use serde_json::{Value, json};
use std::time::Duration;
use tokio::time::{Instant, sleep_until};
use watchkeep_observe::prometheus::QueryRequest;

const RUNS: u32 = 20;
/// A change is live by then.
const PERIOD: Duration = Duration::from_millis(1_500);

pub async fn changes() {
    for n_projects in [100, 1_000] {
        let dir = home();
        let mut config = NodeConfig::new(dir.path(), "127.0.1.1");
        config.add_unpacked_programs();
        let node = config.start();
        let site = Site { token: admin_token(&[&node]).await, node };
        // Until then the node polls its Prometheus, which is no part of the idle cost.
        eventually("Prometheus to have caught up", TIMEOUT, || async {
            has_caught_up(&site.node.config).then_some(()).ok_or_else(String::new)
        })
        .await;
        for batch in documents(n_projects).await.chunks(BATCH) {
            site.call("POST", "/api/v1/apply", batch.into()).await;
        }
        site.is_live(n_projects).await;
        eventually("the alerts to fire", UNTIL_FIRING, || async {
            large_site::are_all_firing(&site.call("GET", ALERTS, Value::Null).await, n_projects)
        })
        .await;
        site.measure(n_projects).await;
        site.status_page(n_projects).await;
        site.recipients(2 * n_projects).await;
    }
}

struct Site {
    node: Node,
    token: String,
}

impl Site {
    async fn call(&self, method: &str, path: &str, body: Value) -> Value {
        let (status, response) = self.node.call(&self.token, method, path, body).await.unwrap();
        assert!(status < 300, "{path}: {status} {response}");
        response
    }

    async fn is_live(&self, n_projects: usize) {
        let path = format!("/prometheus/api/v1/rules?rule_group[]=bench-{}", n_projects - 1);
        eventually("the rules to be live", TIMEOUT, || async {
            let (_, rules) = self.node.call(&self.token, "GET", &path, Value::Null).await?;
            rules["data"]["groups"].get(0).map(drop).ok_or_else(|| rules.to_string())
        })
        .await;
    }

    /// Each figure is the mean of a period with the change, less that of one without.
    async fn measure(&self, n_projects: usize) {
        let title = async |run: u32, word: &str| {
            let spec = json!({"title": format!("{word} {run}"), "environment": "production"});
            self.node.put(&self.token, &format!("projects/bench-{run}"), spec).await;
        };
        let overview =
            async |_| drop(self.call("GET", "/api/v1/overview?limit=50", Value::Null).await);
        let rule = async |run: u32| {
            let rules = json!([{"alert": format!("One{run}"), "expr": "up < -1"}]);
            let spec = json!({"project": format!("bench-{run}"), "interval": "1m", "rules": rules});
            self.node.put(&self.token, &format!("rule-groups/bench-{run}"), spec).await;
        };
        let idle = self.cost(async |_| {}).await;
        let of_title = self.cost(async |run| title(run, "First").await).await;
        let of_rule = self.cost(rule).await;
        let polled = self.cost(overview).await;
        let both = self.cost(async |run| {
            title(run, "Second").await;
            overview(run).await;
        });
        let both = both.await;
        print(json!({
            "figure": "processor_ms", "projects": n_projects, "runs": RUNS,
            "idle_percent": idle / PERIOD.as_secs_f64() / 10.0,
            "title": of_title - idle, "rule": of_rule - idle,
            "overview_polled": polled - idle, "overview_after_a_change": both - of_title,
        }));
    }

    /// The self-check lists all targets too, once in 90 seconds.
    async fn status_page(&self, n_projects: usize) {
        let list = self.call("GET", "/api/v1/monitors?state=up&limit=10", Value::Null).await;
        let services = list["items"].as_array().unwrap().iter().enumerate();
        let services: Vec<_> = services
            .map(|(n, it)| json!({"name": format!("Service {n}"), "monitor": it["id"]}))
            .collect();
        self.node.put(&self.token, "settings/default", json!({"public_status_pages": true})).await;
        self.node
            .put(
                &self.token,
                "status-pages/bench",
                json!({"title": "Bench", "groups": [{"services": services}]}),
            )
            .await;
        self.cost(async |_| {}).await;
        let with_page = self.cost(async |_| {}).await;
        let query = r#"sum(increase(prometheus_http_requests_total{handler="/api/v1/targets"}[45s]))*60/45"#;
        let lists = self
            .call("GET", &format!("/prometheus{}", QueryRequest::instant(query).url()), Value::Null)
            .await;
        print(json!({
            "figure": "status_page_of_ten", "projects": n_projects,
            "idle_percent": with_page / PERIOD.as_secs_f64() / 10.0,
            "lists_of_all_targets_a_minute": lists["data"]["result"][0]["value"][1],
        }));
    }

    /// The person has no address, so nothing is sent.
    async fn recipients(&self, n_choices: usize) {
        self.node.put(&self.token, "contacts/bench", json!({})).await;
        let choice = |number| json!({"subject": format!("target/bench-{number}"), "recipients": {"first": ["contact/bench"]}});
        for batch in (0..n_choices).map(choice).collect::<Vec<_>>().chunks(BATCH) {
            self.call("POST", "/api/v1/apply", batch.into()).await;
        }
        let mut figures = json!({"figure": "recipients_ms", "choices": n_choices});
        for path in ["/api/v1/recipients/options", "/api/v1/recipients"] {
            let began = Instant::now();
            self.call("GET", path, Value::Null).await;
            figures[path] = json!(ms(began.elapsed()));
        }
        print(figures);
    }

    async fn cost(&self, step: impl AsyncFn(u32)) -> f64 {
        let pid = u32::try_from(self.node.pid().as_raw_nonzero().get()).unwrap();
        let before = processor(pid);
        let began = Instant::now();
        for run in 0..RUNS {
            step(run).await;
            sleep_until(began + PERIOD * (run + 1)).await;
        }
        (processor(pid) - before).as_secs_f64() * 1e3 / f64::from(RUNS)
    }
}
