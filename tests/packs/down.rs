//! A stopped server is down in the list, on its page, in its project, in the report and on the command line.

use crate::harness::{http, node::TIMEOUT, site::machines::MachineSite, wait::eventually};
use reqwest::Method;
use serde_json::{Value, json};
use watchkeep_pack::Pack;

/// All views of the monitors of one pack, which has a project of its own name.
pub struct Views<'s> {
    site: &'s MachineSite,
    project: &'static str,
    client: reqwest::Client,
}

impl<'s> Views<'s> {
    pub async fn once_up(site: &'s MachineSite, pack: &'static Pack) -> Self {
        let socket = format!("/proc/{}/root/var/lib/watchkeep/api.sock", site.node.pid());
        let client = http().unix_socket(socket).build().unwrap();
        let views = Self { site, project: pack.name.as_str(), client };
        eventually("its monitors to be up", TIMEOUT, || async {
            let monitors = views.list().await;
            // Earlier faults that are not undone leave their alerts firing.
            let is_up = |it: &Value| {
                (it["state"] == "up" || it["state"] == "degraded") && it["pack"] == views.project
            };
            let are_up = !monitors.is_empty() && monitors.iter().all(is_up);
            if are_up { Ok(()) } else { Err(json!(monitors).to_string()) }
        })
        .await;
        views
    }

    /// Waits for two scrapes, and for nothing else: no view is read twice.
    pub async fn all_say_down(&self) {
        let project = self.project;
        let monitors = self.list().await;
        // The others are replicas, whose names have a suffix.
        let id =
            monitors.iter().map(|it| it["id"].as_str().unwrap()).find(|it| !it.contains("-copy"));
        let id = id.unwrap();
        let page = format!("monitors/{id}");

        self.next_scrape_is_down(&page).await;
        let monitor = self.request(Method::GET, &page).await;
        assert_eq!(monitor["state"], "down", "{monitor}");
        let list = self.list().await;
        let down: Vec<_> =
            list.iter().filter(|it| it["state"] == "down").map(|it| &it["id"]).collect();
        assert_eq!(down, [id], "{list:?}");
        let overview = self.request(Method::GET, &format!("overview?project={project}")).await;
        let has_critical_alert = overview["items"][0]["alerts"]["critical"] != 0;
        let state = if monitors.len() == 1 || has_critical_alert { "critical" } else { "warning" };
        assert_eq!(overview["items"][0]["state"], state, "{overview}");
        assert_eq!(overview["items"][0]["targets"]["down"], 1, "{overview}");
        let line = format!("watchkeep monitor list --wide --project {project}");
        let table = self.site.on_node(&line);
        let row: Vec<&str> = table.lines().nth(1).unwrap().split_whitespace().take(2).collect();
        assert_eq!(row, ["down", monitor["name"].as_str().unwrap()], "{table}");

        self.next_scrape_is_down(&page).await;
        let from = monitor["last_scrape"].as_str().unwrap();
        let report = self.availability(from).await;
        let others = if monitors.len() == 1 { 0.0 } else { 0.5 };
        assert_eq!(report["availability"], others, "{report}");
        let day = self.request(Method::GET, &page).await["availability"].as_f64().unwrap();
        assert!(0.0 < day && day < 1.0, "{project}: {day}");
        println!("{project}: down everywhere: {}", monitor["reason"]);
    }

    /// The project's row of the report.
    pub async fn availability(&self, from: &str) -> Value {
        let path = format!("availability?project={}&from={from}", self.project);
        self.request(Method::GET, &path).await["items"][0].take()
    }

    async fn next_scrape_is_down(&self, page: &str) {
        let check = self.request(Method::POST, &format!("{page}/check")).await;
        assert!(check["fresh"] == true && check["up"] == false, "{page}: {check}");
    }

    async fn list(&self) -> Vec<Value> {
        let list = self.request(Method::GET, &format!("monitors?project={}", self.project)).await;
        list["items"].as_array().unwrap().clone()
    }

    async fn request(&self, method: Method, path: &str) -> Value {
        let request = self.client.request(method, format!("http://localhost/api/v1/{path}"));
        let response = request.send().await.unwrap();
        let status = response.status();
        let body: Value = response.json().await.unwrap();
        assert!(status.is_success(), "{path}: {body}");
        body
    }
}
