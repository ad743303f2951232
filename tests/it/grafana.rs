//! Grafana on three nodes. One node runs it, users reach it through any node under their own identity, and what they
//! save becomes a declared object. When its node dies, another takes over with all of that. A stand-in replaces
//! Grafana, and refuses settings that Grafana's documentation does not list.

use crate::harness::{
    grafana::packed,
    home, needs,
    network::NET,
    node::TIMEOUT,
    site::{Site, program::Program::Prometheus},
    wait::eventually,
};
use serde_json::{Value, json};
use std::{fs, net::TcpListener, os::unix::fs::symlink, time::Duration};

/// Nothing listens there, but `up` is recorded all the same.
const DEAD_TARGET: &str = "127.0.10.9:9";
const PASSWORD: &str = "seven green bottles";
/// The longest that Grafana may be down after its node died.
const MAX_DOWNTIME: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_go_on_with_their_dashboards_when_the_node_of_grafana_dies() {
    let stand_in = needs::grafana();
    let dir = home();
    let grafana = packed(dir.path(), &stand_in);
    let taken = TcpListener::bind(format!("{NET}.3:8430")).unwrap();
    // The time in which Grafana moves is promised.
    let site = Site::builder()
        .nodes(3)
        .programs(&[Prometheus])
        .real_timers()
        .start_with(|_, config| symlink(&grafana, config.data().join("grafana.wkb")).unwrap())
        .await;
    declares_two_projects(&site).await;
    shows(&site, "web", "shop", &[0, 1]).await;
    names_the_port_that_is_taken(&site).await;
    drop(taken);
    keeps_the_tenant_within_its_scope(&site).await;
    shows(&site, "web", "shop", &[2]).await;

    saves_a_dashboard(&site).await;
    let ann = stars_a_dashboard(&site).await;
    let home = node_with_grafana(&site);
    follows_a_slower_job_with_an_old_database(&site, home).await;
    goes_on_without_its_database(&site, home).await;
    let others = kill_node(&site, home);
    starts_it_on(&site, &others).await;
    // Before any admin has opened this Grafana.
    still_has_the_star(&site, others[0], &ann).await;
    has_a_folder_for_a_new_project_after_a_new_role(&site, others[0], &ann).await;
    shows(&site, "night-shift", "shop", &others).await;
    assert!(others.contains(&node_with_grafana(&site)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_grafana_without_its_plugin_is_a_fault_and_stays_open() {
    let dir = home();
    let grafana = packed(dir.path(), &needs::grafana());
    let site = Site::builder()
        .nodes(1)
        .programs(&[Prometheus])
        .start_with(|_, config| symlink(&grafana, config.data().join("grafana.wkb")).unwrap())
        .await;
    site.put("projects/general", json!({})).await;
    site.put("dashboards/misc", json!({"title": "misc", "project": "general", "panels": []})).await;
    shows(&site, "misc", "general (project)", &[0]).await;
    let pids = site.pids(0, "grafana");
    let has_fault = async |text: &str| {
        let faults = site.faults("WK-3230").await?;
        let is_named = faults.len() == 1 && faults[0].to_string().contains(text);
        if is_named { Ok(()) } else { Err(format!("{faults:?}")) }
    };

    let no_plugin = site.nodes[0].config.data().join("components/grafana/data/no-plugin");
    fs::write(&no_plugin, "").unwrap();
    eventually("the fault", TIMEOUT, || has_fault("cannot run a query: Plugin not registered"))
        .await;
    let status = String::from_utf8(site.nodes[0].config.run(&["status"]).stdout).unwrap();
    assert!(status.contains("grafana unhealthy"), "{status}");
    shows(&site, "misc", "general (project)", &[0]).await;

    // With the plugin back, the check gets to its last step, and misses this dashboard alone.
    fs::remove_file(no_plugin).unwrap();
    let dashboards = site.nodes[0].config.data().join("components/grafana/dashboards");
    fs::write(dashboards.join("general (project)/misc.json"), "{").unwrap();
    eventually("the next fault", TIMEOUT, || has_fault("these dashboards: misc. ")).await;
    assert_eq!(site.pids(0, "grafana"), pids);
}

async fn declares_two_projects(site: &Site) {
    site.put("scrape-jobs/probe", json!({"scrape_interval": "2s", "scrape_timeout": "1s"})).await;
    for project in ["shop", "bank"] {
        site.put(&format!("projects/{project}"), json!({})).await;
        let targets = json!({"job": "probe", "project": project, "targets": [DEAD_TARGET]});
        site.put(&format!("targets/{project}"), targets).await;
    }
    for (name, project) in [("vault", "bank"), ("web", "shop")] {
        let board = json!({"title": name, "project": project, "uid": name, "panels": []});
        site.put(&format!("dashboards/{name}"), board).await;
    }
}

/// A request to Grafana through node `n`.
async fn grafana_request(
    site: &Site,
    n: usize,
    token: &str,
    method: &str,
    path: &str,
    body: &Value,
) -> Result<Value, String> {
    let url = format!("http://{NET}.{}:8430{path}", n + 1);
    let mut request = site.http.request(method.parse().unwrap(), url).bearer_auth(token);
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
async fn shows(site: &Site, name: &str, project: &str, through: &[usize]) {
    for n in through {
        eventually("the dashboard in Grafana", TIMEOUT, || async {
            let found =
                grafana_request(site, *n, &site.token, "GET", "/api/search", &Value::Null).await?;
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
async fn names_the_port_that_is_taken(site: &Site) {
    eventually("the fault of the third node", TIMEOUT, || async {
        let faults = site.faults("WK-3032").await?;
        let is_named = faults.len() == 1 && faults[0].to_string().contains("8430");
        if is_named { Ok(()) } else { Err(format!("{faults:?}")) }
    })
    .await;
}

async fn keeps_the_tenant_within_its_scope(site: &Site) {
    let tenant = site.project_token("shop", "viewer").await;
    let tenant = tenant.as_str();
    let up = json!({"queries": [
        {"refId": "A", "datasource": {"uid": "prometheus"}, "expr": "up{job=\"probe\"}"}]});
    for (token, expected) in [(site.token.as_str(), 2), (tenant, 1)] {
        eventually("the series that somebody may see", TIMEOUT, || async {
            let response = grafana_request(site, 1, token, "POST", "/api/ds/query", &up).await?;
            let found = response["results"]["A"]["frames"].as_array();
            let found = found.ok_or_else(|| response.to_string())?;
            let is_ours = |one: &Value| {
                token != tenant || one["schema"]["fields"][1]["labels"]["project"] == "shop"
            };
            assert!(found.iter().all(is_ours), "{response}");
            if found.len() == expected { Ok(()) } else { Err(response.to_string()) }
        })
        .await;
    }
    let folders =
        grafana_request(site, 1, &site.token, "GET", "/api/search", &Value::Null).await.unwrap();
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
        let text = match grafana_request(site, 1, tenant, "GET", path, &Value::Null).await {
            Ok(response) => response.to_string(),
            // A refusal echoes the request.
            Err(refusal) => refusal.replace(path, "").replace("vault", ""),
        };
        assert!(!text.contains("bank") && !text.contains("vault"), "{path}: {text}");
    }
}

/// After two starts under 0.5.0, the stored data source has version 2.
async fn follows_a_slower_job_with_an_old_database(site: &Site, home: usize) {
    let database = site.nodes[home].config.data().join("components/grafana/data/grafana.db");
    let old = fs::read_to_string(&database).unwrap().replace(r#""version":1"#, r#""version":2"#);
    assert!(old.contains(r#""version":2"#), "{old}");
    fs::write(&database, old).unwrap();
    site.put("scrape-jobs/slow", json!({"scrape_interval": "90s"})).await;
    eventually("the new interval in Grafana's database", TIMEOUT, || async {
        let stored = fs::read_to_string(&database).unwrap();
        if stored.contains(r#""timeInterval":"90s""#) { Ok(()) } else { Err(stored) }
    })
    .await;
    shows(site, "night-shift", "shop", &[home]).await;
}

/// A damaged database is moved aside, and reported as a fault.
async fn goes_on_without_its_database(site: &Site, home: usize) {
    let data = site.nodes[home].config.data();
    fs::write(data.join("components/grafana/data/grafana.db"), "no database").unwrap();
    site.kill_program(home, "grafana");
    eventually("the fault of the node", TIMEOUT, || async {
        let faults = site.on(home).faults("WK-3041").await?;
        let is_reported = faults.iter().any(|fault| fault["object"] == "grafana/database");
        if is_reported { Ok(()) } else { Err(format!("{faults:?}")) }
    })
    .await;
    shows(site, "night-shift", "shop", &[home]).await;
}

/// The dashboard must be declared by the time Grafana's response arrives.
async fn saves_a_dashboard(site: &Site) {
    let folders =
        grafana_request(site, 2, &site.token, "GET", "/api/search", &Value::Null).await.unwrap();
    let mut folders = folders.as_array().unwrap().iter();
    let folder = folders.find(|it| it["type"] == "dash-folder" && it["title"] == "shop");
    let new = json!({"dashboard": {"title": "Night shift", "panels": []}, "overwrite": false,
        "folderUid": folder.unwrap()["uid"], "message": "for the night"});
    let saved =
        grafana_request(site, 2, &site.token, "POST", "/api/dashboards/db", &new).await.unwrap();
    let path = "/api/v1/dashboards/night-shift";
    let (status, stored) = site.on(2).call("GET", path, Value::Null).await.unwrap();
    assert_eq!((status, &stored["spec"]["project"]), (200, &json!("shop")), "{stored}");
    assert_eq!(stored["spec"]["uid"], saved["uid"]);
}

/// Creates a user who stars a dashboard. Returns their session cookie.
async fn stars_a_dashboard(site: &Site) -> String {
    site.put("users/ann", json!({"role": "viewer"})).await;
    let path = "/api/v1/users/ann/password";
    let set = json!({"password": PASSWORD});
    let (status, response) = site.call("POST", path, set).await.unwrap();
    assert!(status < 300, "{response}");
    let url = format!("{}/api/v1/session", site.nodes[0].config.url());
    let form = json!({"user": "ann", "password": PASSWORD});
    let response = site.http.post(url).json(&form).send().await.unwrap();
    let cookie = response.headers()["set-cookie"].to_str().unwrap();
    let cookie = cookie.split(';').next().unwrap().to_owned();
    browser_request(site, 0, &cookie, "POST", "/api/user/stars/dashboard/uid/web").await.unwrap();
    cookie
}

/// The star was set while another node ran Grafana.
async fn still_has_the_star(site: &Site, n: usize, cookie: &str) {
    eventually("the starred dashboard", TIMEOUT, || async {
        browser_request(site, n, cookie, "GET", "/d/web").await?;
        let starred = "/api/search?type=dash-db&starred=true";
        let found = browser_request(site, n, cookie, "GET", starred).await?;
        if found.contains("\"web\"") { Ok(()) } else { Err(found) }
    })
    .await;
}

async fn has_a_folder_for_a_new_project_after_a_new_role(site: &Site, n: usize, cookie: &str) {
    site.on(n).put("projects/fresh", json!({})).await;
    site.on(n).put("users/ann", json!({"role": "operator"})).await;
    for _ in 0..2 {
        browser_request(site, n, cookie, "GET", "/d/web").await.unwrap();
    }
    let folders = browser_request(site, n, cookie, "GET", "/api/folders").await.unwrap();
    assert_eq!(folders.matches("\"fresh\"").count(), 1, "{folders}");
}

/// Sends a request as a browser does.
async fn browser_request(
    site: &Site,
    n: usize,
    cookie: &str,
    method: &str,
    path: &str,
) -> Result<String, String> {
    let origin = format!("http://{NET}.{}:8430", n + 1);
    let request = site.http.request(method.parse().unwrap(), format!("{origin}{path}"));
    let request = request.header("accept", "text/html").header("cookie", cookie);
    let response = request.header("origin", origin).send().await;
    let response = response.map_err(|error| error.to_string())?;
    let status = response.status();
    let text = response.text().await.unwrap_or_default();
    if status.is_success() { Ok(text) } else { Err(format!("{path}: {status} {text}")) }
}

/// The one node that runs Grafana.
fn node_with_grafana(site: &Site) -> usize {
    let runs = |n: &usize| !site.pids(*n, "grafana").is_empty();
    let all: Vec<usize> = (0..site.nodes.len()).filter(runs).collect();
    assert_eq!(all.len(), 1, "Grafana runs on {all:?}");
    all[0]
}

/// `kill -9` of everything on a node. Returns the other nodes.
fn kill_node(site: &Site, n: usize) -> Vec<usize> {
    site.kill_program(n, "");
    (0..site.nodes.len()).filter(|other| *other != n).collect()
}

/// It must be so quick that users wait for it instead of calling for help.
async fn starts_it_on(site: &Site, nodes: &[usize]) {
    eventually("Grafana to be started elsewhere", MAX_DOWNTIME, || async {
        let runs = |n: &usize| !site.pids(*n, "grafana").is_empty();
        if nodes.iter().any(runs) { Ok(()) } else { Err(format!("none of {nodes:?}")) }
    })
    .await;
}
