//! Grafana on three nodes. One node runs it, users reach it through any node under their own identity, and what they
//! save becomes a declared object. When its node dies, another takes over with all of that. A stand-in replaces
//! Grafana, and refuses settings that Grafana's documentation does not list.

use crate::harness::{
    demo::kill,
    grafana::packed,
    home, needs,
    node::{Node, NodeConfig, TIMEOUT, admin_token},
    processes::pids,
    wait::eventually,
};
use serde_json::{Value, json};
use std::{fs, net::TcpListener, os::unix::fs::symlink, time::Duration};

const NET: &str = "127.0.48";
/// Nothing listens there, but `up` is recorded all the same.
const DEAD_TARGET: &str = "127.0.48.9:9";
const PASSWORD: &str = "seven green bottles";
/// The longest that Grafana may be down after its node died.
const MAX_DOWNTIME: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_go_on_with_their_dashboards_when_the_node_of_grafana_dies() {
    let stand_in = needs::grafana();
    let dir = home();
    let grafana = packed(dir.path(), &stand_in);
    let taken = TcpListener::bind(format!("{NET}.3:8430")).unwrap();
    let mut nodes = Vec::new();
    for mut config in NodeConfig::three(dir.path(), NET) {
        config.add_unpacked_programs();
        fs::create_dir_all(config.data()).unwrap();
        symlink(&grafana, config.data().join("grafana.wkb")).unwrap();
        nodes.push(config.start());
    }
    let admin = admin_token(&nodes.iter().collect::<Vec<_>>()).await;
    let http = crate::harness::http().timeout(Duration::from_secs(60));
    let site = Site { nodes, admin, http: http.build().unwrap() };
    site.declares_two_projects().await;
    site.shows("web", "shop", &[0, 1]).await;
    site.names_the_port_that_is_taken().await;
    drop(taken);
    site.keeps_the_tenant_within_its_scope().await;
    site.shows("web", "shop", &[2]).await;

    site.saves_a_dashboard().await;
    let ann = site.stars_a_dashboard().await;
    let home = site.home();
    site.goes_on_without_its_database(home).await;
    let others = site.kill_node(home);
    site.starts_it_on(&others).await;
    // Before any admin has opened this Grafana.
    site.still_has_the_star(others[0], &ann).await;
    site.has_a_folder_for_a_new_project_after_a_new_role(others[0], &ann).await;
    site.shows("night-shift", "shop", &others).await;
    assert!(others.contains(&site.home()));
}

struct Site {
    nodes: Vec<Node>,
    admin: String,
    http: reqwest::Client,
}

impl Site {
    async fn put(&self, kinds: &str, name: &str, spec: Value) {
        self.nodes[0].put(&self.admin, &format!("{kinds}/{name}"), spec).await;
    }

    async fn declares_two_projects(&self) {
        self.put("scrape-jobs", "probe", json!({"scrape_interval": "2s", "scrape_timeout": "1s"}))
            .await;
        for project in ["shop", "bank"] {
            self.put("projects", project, json!({})).await;
            let targets = json!({"job": "probe", "project": project, "targets": [DEAD_TARGET]});
            self.put("targets", project, targets).await;
        }
        for (name, project) in [("vault", "bank"), ("web", "shop")] {
            let board = json!({"title": name, "project": project, "uid": name, "panels": []});
            self.put("dashboards", name, board).await;
        }
    }

    /// A request to Grafana through node `n`.
    async fn grafana_request(
        &self,
        n: usize,
        token: &str,
        method: &str,
        path: &str,
        body: &Value,
    ) -> Result<Value, String> {
        let url = format!("http://{NET}.{}:8430{path}", n + 1);
        let mut request = self.http.request(method.parse().unwrap(), url).bearer_auth(token);
        if !body.is_null() {
            request = request.json(body);
        }
        let response = request.send().await.map_err(|error| error.to_string())?;
        let status = response.status();
        let text = response.text().await.map_err(|error| error.to_string())?;
        let parsed = serde_json::from_str(&text).map_err(|error| format!("{error}: {text}"));
        if status.is_success() { parsed } else { Err(format!("{path}: {status} {text}")) }
    }

    /// Waits until Grafana shows a dashboard in the folder of its project, through each of these nodes.
    async fn shows(&self, name: &str, project: &str, through: &[usize]) {
        for n in through {
            eventually("the dashboard in Grafana", TIMEOUT, || async {
                let found = self
                    .grafana_request(*n, &self.admin, "GET", "/api/search", &Value::Null)
                    .await?;
                let is_match = |it: &Value| {
                    let title = it["title"].as_str().unwrap_or_default().to_lowercase();
                    it["folderTitle"] == project && title.replace(' ', "-") == name
                };
                let is_listed = found.as_array().into_iter().flatten().any(is_match);
                if is_listed { Ok(()) } else { Err(found.to_string()) }
            })
            .await;
        }
    }

    /// The fault is on a different node than the one that is queried.
    async fn names_the_port_that_is_taken(&self) {
        eventually("the fault of the third node", TIMEOUT, || async {
            let faults = self.nodes[0].faults(&self.admin, "WK-3032").await?;
            let is_named = faults.len() == 1 && faults[0].to_string().contains("8430");
            if is_named { Ok(()) } else { Err(format!("{faults:?}")) }
        })
        .await;
    }

    async fn keeps_the_tenant_within_its_scope(&self) {
        let new = json!({"name": "shop", "role": "viewer", "scope": ["project=\"shop\""]});
        let created = self.nodes[0].call(&self.admin, "POST", "/api/v1/tokens", new).await.unwrap();
        let tenant = created.1["token"].as_str().unwrap();
        let up = json!({"queries": [
            {"refId": "A", "datasource": {"uid": "prometheus"}, "expr": "up{job=\"probe\"}"}]});
        for (token, expected) in [(self.admin.as_str(), 2), (tenant, 1)] {
            eventually("the series that somebody may see", TIMEOUT, || async {
                let response = self.grafana_request(1, token, "POST", "/api/ds/query", &up).await?;
                let found = response["results"]["A"]["data"]["result"].as_array();
                let found = found.ok_or_else(|| response.to_string())?;
                let is_ours = |one: &Value| token != tenant || one["metric"]["project"] == "shop";
                assert!(found.iter().all(is_ours), "{response}");
                if found.len() == expected { Ok(()) } else { Err(response.to_string()) }
            })
            .await;
        }
        let folders =
            self.grafana_request(1, &self.admin, "GET", "/api/search", &Value::Null).await.unwrap();
        let folders = folders.as_array().unwrap();
        let bank = folders.iter().find(|it| it["type"] == "dash-folder" && it["title"] == "bank");
        let bank = format!("/api/folders/{}", bank.unwrap()["uid"].as_str().unwrap());
        let source = "/api/datasources/proxy/uid/prometheus/api/v1";
        for path in [
            "/api/search",
            "/api/user",
            "/api/dashboards/uid/vault",
            bank.as_str(),
            format!("{source}/query?query=up").as_str(),
            format!("{source}/label/project/values").as_str(),
            format!("{source}/targets").as_str(),
        ] {
            let text = match self.grafana_request(1, tenant, "GET", path, &Value::Null).await {
                Ok(response) => response.to_string(),
                // A refusal echoes the request.
                Err(refusal) => refusal.replace(path, "").replace("vault", ""),
            };
            assert!(!text.contains("bank") && !text.contains("vault"), "{path}: {text}");
        }
    }

    /// A damaged database is moved aside, and reported as a fault.
    async fn goes_on_without_its_database(&self, home: usize) {
        let data = self.nodes[home].config.data();
        fs::write(data.join("components/grafana/data/grafana.db"), "no database").unwrap();
        pids(&self.nodes[home].config.home, "grafana").into_iter().for_each(kill);
        eventually("the fault of the node", TIMEOUT, || async {
            let faults = self.nodes[home].faults(&self.admin, "WK-3041").await?;
            let is_reported = faults.iter().any(|fault| fault["object"] == "grafana/database");
            if is_reported { Ok(()) } else { Err(format!("{faults:?}")) }
        })
        .await;
        self.shows("night-shift", "shop", &[home]).await;
    }

    /// The dashboard must be declared by the time Grafana's response arrives.
    async fn saves_a_dashboard(&self) {
        let folders =
            self.grafana_request(2, &self.admin, "GET", "/api/search", &Value::Null).await.unwrap();
        let mut folders = folders.as_array().unwrap().iter();
        let folder = folders.find(|it| it["type"] == "dash-folder" && it["title"] == "shop");
        let new = json!({"dashboard": {"title": "Night shift", "panels": []}, "overwrite": false,
            "folderUid": folder.unwrap()["uid"], "message": "for the night"});
        let saved =
            self.grafana_request(2, &self.admin, "POST", "/api/dashboards/db", &new).await.unwrap();
        let path = "/api/v1/dashboards/night-shift";
        let (status, stored) =
            self.nodes[2].call(&self.admin, "GET", path, Value::Null).await.unwrap();
        assert_eq!((status, &stored["spec"]["project"]), (200, &json!("shop")), "{stored}");
        assert_eq!(stored["spec"]["uid"], saved["uid"]);
    }

    /// Creates a user who stars a dashboard. Returns their session cookie.
    async fn stars_a_dashboard(&self) -> String {
        self.put("users", "ann", json!({"role": "viewer"})).await;
        let (path, set) = ("/api/v1/users/ann/password", json!({"password": PASSWORD}));
        let (status, response) = self.nodes[0].call(&self.admin, "POST", path, set).await.unwrap();
        assert!(status < 300, "{response}");
        let url = format!("{}/api/v1/session", self.nodes[0].config.url());
        let form = json!({"user": "ann", "password": PASSWORD});
        let response = self.http.post(url).json(&form).send().await.unwrap();
        let cookie = response.headers()["set-cookie"].to_str().unwrap();
        let cookie = cookie.split(';').next().unwrap().to_owned();
        self.browser_request(0, &cookie, "POST", "/api/user/stars/dashboard/uid/web")
            .await
            .unwrap();
        cookie
    }

    /// The star was set while another node ran Grafana.
    async fn still_has_the_star(&self, n: usize, cookie: &str) {
        eventually("the starred dashboard", TIMEOUT, || async {
            self.browser_request(n, cookie, "GET", "/d/web").await?;
            let starred = "/api/search?type=dash-db&starred=true";
            let found = self.browser_request(n, cookie, "GET", starred).await?;
            if found.contains("\"web\"") { Ok(()) } else { Err(found) }
        })
        .await;
    }

    async fn has_a_folder_for_a_new_project_after_a_new_role(&self, n: usize, cookie: &str) {
        self.nodes[n].put(&self.admin, "projects/fresh", json!({})).await;
        self.nodes[n].put(&self.admin, "users/ann", json!({"role": "operator"})).await;
        for _ in 0..2 {
            self.browser_request(n, cookie, "GET", "/d/web").await.unwrap();
        }
        let folders = self.browser_request(n, cookie, "GET", "/api/folders").await.unwrap();
        assert_eq!(folders.matches("\"fresh\"").count(), 1, "{folders}");
    }

    /// Sends a request as a browser does.
    async fn browser_request(
        &self,
        n: usize,
        cookie: &str,
        method: &str,
        path: &str,
    ) -> Result<String, String> {
        let origin = format!("http://{NET}.{}:8430", n + 1);
        let request = self.http.request(method.parse().unwrap(), format!("{origin}{path}"));
        let request = request.header("accept", "text/html").header("cookie", cookie);
        let response = request.header("origin", origin).send().await;
        let response = response.map_err(|error| error.to_string())?;
        let (status, text) = (response.status(), response.text().await.unwrap_or_default());
        if status.is_success() { Ok(text) } else { Err(format!("{path}: {status} {text}")) }
    }

    /// The one node that runs Grafana.
    fn home(&self) -> usize {
        let runs = |n: &usize| !pids(&self.nodes[*n].config.home, "grafana").is_empty();
        let all: Vec<usize> = (0..self.nodes.len()).filter(runs).collect();
        assert_eq!(all.len(), 1, "Grafana runs on {all:?}");
        all[0]
    }

    /// `kill -9` of everything on a node. Returns the other nodes.
    fn kill_node(&self, n: usize) -> Vec<usize> {
        pids(&self.nodes[n].config.home, "").into_iter().for_each(kill);
        (0..self.nodes.len()).filter(|other| *other != n).collect()
    }

    /// It must be so quick that users wait for it instead of calling for help.
    async fn starts_it_on(&self, nodes: &[usize]) {
        eventually("Grafana to be started elsewhere", MAX_DOWNTIME, || async {
            let runs = |n: &usize| !pids(&self.nodes[*n].config.home, "grafana").is_empty();
            if nodes.iter().any(runs) { Ok(()) } else { Err(format!("none of {nodes:?}")) }
        })
        .await;
    }
}
