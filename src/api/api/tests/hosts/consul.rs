//! `/v1` as clients of Consul use it, and the same targets as HTTP service discovery.

use crate::testing::site;
use crate::tests::{tenants::create_token, *};
use serde_json::json;
use watchkeep_model::{Kind, observed::ProcessState, spec::RoleName};
use watchkeep_web::testing::site::*;

/// Sends a request as Consul clients do: with their token header, and a body without a content type.
async fn request(site: &Site, token: &str, method: &str, path: &str, body: Value) -> TestResponse {
    let request = Request::builder().method(method).uri(path).header("x-consul-token", token);
    let body = if body.is_null() { Body::empty() } else { Body::from(body.to_string()) };
    send(&site.router, request.body(body).unwrap()).await
}

fn text(response: &TestResponse) -> String {
    format!("{} {}", response.status, String::from_utf8_lossy(&response.body))
}

async fn shop() -> (Site, String) {
    let site = site().await;
    for project in ["shop", "bank"] {
        site.put(Kind::Project, project, json!({})).await;
    }
    site.put(Kind::ScrapeJob, "web", json!({})).await;
    site.put(Kind::ScrapeJob, "ledger", json!({"metrics_path": "/of-bank"})).await;
    let ledger = json!({"job": "ledger", "project": "bank", "targets": ["10.0.0.9:1"]});
    site.put(Kind::Target, "ledger", ledger).await;
    let token = create_token(&site, "ci", RoleName::Operator, &["project=\"shop\""]).await;
    (site, token)
}

#[tokio::test]
async fn a_service_is_a_target_of_the_tokens_project() {
    let (site, token) = shop().await;
    let web = json!({"ID": "web 1", "Name": "web", "Address": "10.0.0.5", "Port": 80, "Tags": ["a"],
        "Meta": {"rack": "r1"}, "Check": {"TTL": "60s"}});
    let register = "/v1/agent/service/register";
    for _ in 0..2 {
        let created = request(&site, &token, "PUT", register, web.clone()).await;
        assert_eq!(created.status, StatusCode::OK, "{}", text(&created));
    }
    let state = site.store.state();
    let target = state.get(Kind::Target, "web-1").unwrap();
    let spec = json!({"job": "web", "project": "shop", "targets": ["10.0.0.5:80"],
        "labels": {"rack": "r1"}});
    assert_eq!(*target.spec, spec);

    // Other projects' services are hidden.
    let services = request(&site, &token, "GET", "/v1/catalog/services", Value::Null).await;
    assert_eq!(services.json(), json!({"web": ["a"]}));
    let none = request(&site, &token, "GET", "/v1/catalog/service/ledger", Value::Null).await;
    assert_eq!(none.json(), json!([]));
    let sd = site.bearer(&token, "GET", "/api/v1/sd/web", Value::Null).await.json();
    let labels = json!({"rack": "r1", "project": "shop"});
    assert_eq!(sd, json!([{"targets": ["10.0.0.5:80"], "labels": labels}]));
    let others = site.bearer(&token, "GET", "/api/v1/sd/ledger", Value::Null).await;
    assert_eq!(others.json(), json!([]));

    let passing = "/v1/health/service/web?passing";
    assert_eq!(request(&site, &token, "GET", passing, Value::Null).await.json(), json!([]));
    let pass = "/v1/agent/check/pass/service:web%201?note=good";
    assert_eq!(request(&site, &token, "PUT", pass, Value::Null).await.status, StatusCode::OK);
    let found = request(&site, &token, "GET", passing, Value::Null).await.json();
    assert_eq!(
        (&found[0]["Service"]["ID"], &found[0]["Checks"][0]["Output"]),
        (&json!("web 1"), &json!("good"))
    );

    let deregister = "/v1/agent/service/deregister/web%201";
    assert_eq!(request(&site, &token, "PUT", deregister, Value::Null).await.status, StatusCode::OK);
    let again = request(&site, &token, "PUT", deregister, Value::Null).await;
    assert!(text(&again).contains("404 Not Found Unknown service ID"), "{}", text(&again));
}

#[tokio::test]
async fn two_concurrent_registrations_both_succeed() {
    let (site, _) = shop().await;
    let token = create_token(&site, "ops", RoleName::Operator, &[]).await;
    let register = async |id: &str, port: u16| {
        let body = json!({"ID": id, "Name": "cache", "Address": "10.0.0.5", "Port": port,
            "Meta": {"project": "shop"}});
        request(&site, &token, "PUT", "/v1/agent/service/register", body).await
    };
    // Both ids make the same name.
    let (one, other) = tokio::join!(register("a b", 1), register("a-b", 2));
    assert_eq!([one.status, other.status], [StatusCode::OK; 2], "{} {}", text(&one), text(&other));
    let found =
        request(&site, &token, "GET", "/v1/catalog/service/cache", Value::Null).await.json();
    assert_eq!(found.as_array().unwrap().len(), 2, "{found}");
}

#[tokio::test]
async fn a_new_service_creates_its_job_and_cannot_use_one_with_settings() {
    let (site, token) = shop().await;
    let register = async |id: &str, name: &str| {
        let body = json!({"ID": id, "Name": name, "Address": "10.0.0.5", "Port": 80});
        request(&site, &token, "PUT", "/v1/agent/service/register", body).await
    };
    // Its instances start at the same moment.
    let (one, two, three) =
        tokio::join!(register("q1", "queue"), register("q2", "queue"), register("q3", "queue"));
    for created in [one, two, three] {
        assert_eq!(created.status, StatusCode::OK, "{}", text(&created));
    }
    let state = site.store.state();
    assert_eq!(*state.get(Kind::ScrapeJob, "queue").unwrap().spec, json!({}));
    assert_eq!(state.of(Kind::Target).filter(|it| it.spec["job"] == "queue").count(), 3);
    // Other projects may come to use the job, and must not learn who created it.
    assert_ne!(state.get(Kind::ScrapeJob, "queue").unwrap().by, "");
    let shown = site.bearer(&token, "GET", "/api/v1/scrape-jobs/queue", Value::Null).await;
    assert_eq!(shown.status, StatusCode::OK, "{}", text(&shown));
    assert_eq!(shown.json()["by"].as_str().unwrap_or_default(), "", "{}", text(&shown));

    let refused = register("l1", "ledger").await;
    assert_eq!(refused.status, StatusCode::UNPROCESSABLE_ENTITY, "{}", text(&refused));
    assert!(text(&refused).contains("choose another name"), "{}", text(&refused));
    assert!(!text(&refused).contains("of-bank"), "{}", text(&refused));
}

#[tokio::test]
async fn a_check_is_found_by_its_own_or_its_generated_id() {
    let (site, token) = shop().await;
    let body = json!({"Name": "queue", "Address": "10.0.0.5", "Port": 80,
        "Checks": [{"CheckID": "alive", "TTL": "60s"}, {"TTL": "60s"}]});
    let created = request(&site, &token, "PUT", "/v1/agent/service/register", body).await;
    assert_eq!(created.status, StatusCode::OK, "{}", text(&created));
    for (id, status) in [
        ("alive", StatusCode::OK),
        ("service:queue:2", StatusCode::OK),
        ("service:queue", StatusCode::NOT_FOUND),
    ] {
        let path = format!("/v1/agent/check/pass/{id}");
        assert_eq!(request(&site, &token, "PUT", &path, Value::Null).await.status, status, "{id}");
    }
}

#[tokio::test]
async fn errors_have_consuls_format() {
    let (site, token) = shop().await;
    let unknown = request(&site, "nobody", "GET", "/v1/catalog/services", Value::Null).await;
    assert!(text(&unknown).starts_with("403 Forbidden Permission denied"), "{}", text(&unknown));
    assert!(unknown.header("content-type").starts_with("text/plain"));
    let body =
        json!({"Name": "web", "Address": "10.0.0.5", "Port": 80, "Meta": {"project": "bank"}});
    let others = request(&site, &token, "PUT", "/v1/agent/service/register", body).await;
    assert!(text(&others).contains("Permission denied"), "{}", text(&others));
    // Clients would take 404 for "no such session".
    let unserved = request(&site, &token, "GET", "/v1/session/list", Value::Null).await;
    assert_eq!(unserved.status, StatusCode::NOT_IMPLEMENTED, "{}", text(&unserved));
    let path = "/v1/agent/service/maintenance/web?enable=true";
    let unserved = request(&site, &token, "PUT", path, Value::Null).await;
    assert_eq!(unserved.status, StatusCode::NOT_IMPLEMENTED, "{}", text(&unserved));
    // Other routes ignore that header.
    let api = request(&site, &token, "GET", "/api/v1/targets", Value::Null).await;
    assert_eq!(api.status, StatusCode::UNAUTHORIZED);
    // Older clients send the token in the query.
    let path = format!("/v1/catalog/services?token={token}");
    let old = Request::builder().uri(path).body(Body::empty()).unwrap();
    assert_eq!(send(&site.router, old).await.status, StatusCode::OK);
}

#[tokio::test]
async fn a_blocking_query_waits_for_a_change() {
    let (site, token) = shop().await;
    let first = request(&site, &token, "GET", "/v1/catalog/service/web", Value::Null).await;
    let index = first.header("x-consul-index").to_owned();
    let path = format!("/v1/catalog/service/web?index={index}&wait=10m");
    let waiting = request(&site, &token, "GET", &path, Value::Null);
    let change = async {
        tokio::task::yield_now().await;
        let spec = json!({"job": "web", "project": "shop", "targets": ["10.0.0.5:80"]});
        site.put(Kind::Target, "new", spec).await;
    };
    let both = async { tokio::join!(waiting, change).0 };
    let response = tokio::time::timeout(watchkeep_store::testing::PATIENCE, both).await.unwrap();
    assert_eq!(response.json()[0]["ServiceID"], "new");
    assert_ne!(response.header("x-consul-index"), index);
}

#[tokio::test]
async fn a_check_update_changes_the_health_index_but_not_the_catalogue_index() {
    let (site, token) = shop().await;
    let body = json!({"Name": "web", "Address": "10.0.0.5", "Port": 80, "Check": {"TTL": "60s"}});
    let created = request(&site, &token, "PUT", "/v1/agent/service/register", body).await;
    assert_eq!(created.status, StatusCode::OK, "{}", text(&created));
    let index = async |path: &str| {
        let response = request(&site, &token, "GET", path, Value::Null).await;
        response.header("x-consul-index").to_owned()
    };
    let services = "/v1/catalog/services";
    let health = "/v1/health/service/web";
    let before = (index(services).await, index(health).await);
    for _ in 0..2 {
        let pass = "/v1/agent/check/pass/service:web";
        assert_eq!(request(&site, &token, "PUT", pass, Value::Null).await.status, StatusCode::OK);
    }
    assert_eq!(index(services).await, before.0);
    assert_ne!(index(health).await, before.1);
}

async fn read(site: &Site, token: &str, path: &str) -> Value {
    let response = request(site, token, "GET", path, Value::Null).await;
    assert_eq!(response.status, StatusCode::OK, "{path}: {}", text(&response));
    response.json()
}

async fn write(site: &Site, token: &str, path: &str, body: Value) {
    let response = request(site, token, "PUT", path, body).await;
    assert_eq!(response.status, StatusCode::OK, "{path}: {}", text(&response));
}

const REGISTER: &str = "/v1/agent/service/register";

#[tokio::test]
#[ignore = "needs WATCHKEEP_TEST_CASES: run scripts/test"]
async fn the_consul_service_of_the_move_in_cases_is_found_and_removed() {
    let cases = watchkeep_base::testing::required_path("WATCHKEEP_TEST_CASES");
    let body = std::fs::read(cases.join("move-in/15-consul-service.json")).unwrap();
    let site = site().await;
    site.put(Kind::Project, "site", json!({})).await;
    let token = create_token(&site, "ops", RoleName::Operator, &[]).await;
    write(&site, &token, REGISTER, serde_json::from_slice(&body).unwrap()).await;
    let found = read(&site, &token, "/v1/health/service/TillService").await;
    assert_eq!(found[0]["Service"]["Service"], "TillService");
    assert_eq!(found[0]["Checks"][0]["Status"], "warning");
    let filtered =
        request(&site, &token, "GET", "/v1/agent/services?filter=Service==none", Value::Null).await;
    assert_eq!(filtered.status, StatusCode::BAD_REQUEST);
    write(&site, &token, "/v1/agent/service/deregister/east/shop@till-1", Value::Null).await;
    assert_eq!(site.store.state().of(Kind::Target).count(), 0);
}

#[tokio::test]
async fn no_list_ignores_filter_or_node_meta() {
    let (site, token) = shop().await;
    let routes = crate::build(&site.state).declared;
    let lists: Vec<_> = routes
        .iter()
        .filter(|route| route.method == "GET" && route.path.starts_with("/v1/"))
        .filter(|route| !["/v1/agent/self", "/v1/status/leader"].contains(&route.path.as_str()))
        .collect();
    assert!(lists.len() >= 8, "{lists:?}");
    for route in lists {
        for (name, value) in [("filter", "Port==1"), ("node-meta", "rack:r1")] {
            let path = format!("{}?{name}={value}", route.path.replace(['{', '}', '*'], ""));
            let response = text(&request(&site, &token, "GET", &path, Value::Null).await);
            assert!(response.starts_with("400") && response.contains(name), "{path}: {response}");
        }
    }
}

#[tokio::test]
async fn a_service_keeps_its_name_and_is_found_in_any_letter_case() {
    let (site, token) = shop().await;
    let service = |id: &str, name: &str, port: u16| json!({"ID": id, "Name": name, "Address": "10.0.0.5", "Port": port, "Tags": ["Blue"]});
    // Both names make the same job.
    write(&site, &token, REGISTER, service("a", "Pay/API", 1)).await;
    write(&site, &token, REGISTER, service("b", "pay-api", 2)).await;
    assert_eq!(site.store.state().get(Kind::Target, "a").unwrap().spec["job"], "pay-api");
    let names = read(&site, &token, "/v1/catalog/services").await;
    assert_eq!(names, json!({"Pay/API": ["Blue"], "pay-api": ["Blue"]}));
    for path in ["/v1/catalog/service/Pay/API", "/v1/catalog/service/pay%2Fapi?tag=blue"] {
        let found = read(&site, &token, path).await;
        assert_eq!((&found[0]["ServiceName"], &found[1]), (&json!("Pay/API"), &Value::Null));
    }
    write(&site, &token, REGISTER, service("a", "pay-api", 1)).await;
    assert_eq!(read(&site, &token, "/v1/catalog/services").await, json!({"pay-api": ["Blue"]}));
}

#[tokio::test]
async fn an_id_with_a_slash_works_on_every_route() {
    let (site, token) = shop().await;
    let body = json!({"ID": "east/1", "Name": "Web", "Address": "10.0.0.5", "Port": 80,
        "Check": {"TTL": "10m"}});
    write(&site, &token, REGISTER, body).await;
    let one = read(&site, &token, "/v1/agent/service/east/1").await;
    assert_eq!((&one["ID"], &one["Service"]), (&json!("east/1"), &json!("Web")));
    let update = json!({"Status": "passing", "Output": "fine"});
    for (action, body, status, output) in [
        ("warn", Value::Null, "warning", ""),
        ("pass", Value::Null, "passing", ""),
        ("fail", Value::Null, "critical", ""),
        ("update", update, "passing", "fine"),
    ] {
        write(&site, &token, &format!("/v1/agent/check/{action}/service:east/1"), body).await;
        let check = &read(&site, &token, "/v1/agent/checks").await["service:east/1"];
        assert_eq!((&check["Status"], &check["Output"]), (&json!(status), &json!(output)));
    }
    assert_eq!(read(&site, &token, "/v1/health/service/WEB?passing").await[0]["Service"], one);
    let update = "/v1/agent/check/update/service:east/1";
    let invalid = request(&site, &token, "PUT", update, json!({"Status": "ok"})).await;
    assert_eq!(invalid.status, StatusCode::BAD_REQUEST);
    write(&site, &token, "/v1/agent/service/deregister/east%2F1", Value::Null).await;
    // The second belongs to another project.
    for path in ["/v1/agent/service/east/1", "/v1/agent/service/ledger"] {
        assert_eq!(request(&site, &token, "GET", path, Value::Null).await.status, 404, "{path}");
    }
    assert!(site.cluster.requests.lock().unwrap().is_empty(), "TTL checks need no Prometheus");
}

#[tokio::test]
async fn without_a_ttl_check_health_follows_the_scrape() {
    let (site, token) = shop().await;
    for (id, port) in [("a", 1), ("b", 2), ("c", 3)] {
        let body = json!({"ID": id, "Name": "web", "Address": "10.0.0.5", "Port": port});
        write(&site, &token, REGISTER, body).await;
    }
    let declared = json!({"job": "web", "project": "shop", "targets": ["10.0.0.5:4"]});
    site.put(Kind::Target, "declared", declared).await;
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    let scrape = |results: [&str; 2]| {
        let active = results.iter().zip(1..).map(|(health, port)| {
            let error = if *health == "down" { "refused" } else { "" };
            json!({"scrapePool": "web", "health": health, "lastError": error,
                "discoveredLabels": {"__address__": format!("10.0.0.5:{port}")},
                "labels": {"job": "web", "project": "shop"}})
        });
        let body = json!({"data": {"activeTargets": active.collect::<Vec<_>>()}});
        site.cluster.set_response(1, "prometheus", "/api/v1/targets", &body);
    };
    let ids = |response: &TestResponse| -> Value {
        response.json().as_array().unwrap().iter().map(|it| it["Service"]["ID"].clone()).collect()
    };
    let index = |response: &TestResponse| response.header("x-consul-index").parse::<u64>().unwrap();

    scrape(["up", "down"]);
    let passing = "/v1/health/service/web?passing";
    let before = request(&site, &token, "GET", passing, Value::Null).await;
    assert_eq!(ids(&before), json!(["a"]));
    let checks = read(&site, &token, "/v1/agent/checks").await;
    let statuses: Value = checks
        .as_object()
        .unwrap()
        .iter()
        .map(|(id, it)| (id.clone(), it["Status"].clone()))
        .collect();
    let expected = json!({"service:a": "passing", "service:b": "critical", "service:c": "warning"});
    assert_eq!((statuses, &checks["service:b"]["Output"]), (expected, &json!("refused")));

    // After a restart, Prometheus has not scraped the first one yet.
    scrape(["unknown", "up"]);
    let blocking = format!("{passing}&index={}&wait=3m", index(&before));
    let after = request(&site, &token, "GET", &blocking, Value::Null).await;
    assert_eq!(ids(&after), json!(["a", "b"]));
    assert!(index(&after) > index(&before));
}

#[tokio::test]
async fn leader_nodes_and_datacenters_show_only_what_the_client_may_see() {
    let (site, token) = shop().await;
    site.register_member().await;
    let body = json!({"Name": "web", "Address": "10.0.0.5", "Port": 80});
    write(&site, &token, REGISTER, body).await;
    let name = site.store.state().meta.name.clone();
    assert_eq!(get(&site.router, "/v1/catalog/datacenters").await.json(), json!([name]));
    let nodes = json!([{"Node": "10.0.0.5", "Address": "10.0.0.5", "Datacenter": name}]);
    assert_eq!(read(&site, &token, "/v1/catalog/nodes").await, nodes);

    let viewer = create_token(&site, "viewer", RoleName::Viewer, &[]).await;
    let leader = read(&site, &viewer, "/v1/status/leader").await;
    assert!(leader.as_str().unwrap().starts_with("10.9.8.7:"), "{leader}");
    let anonymous = Request::get("/v1/status/leader").header("host", "mon.example:8420");
    let response = send(&site.router, anonymous.body(Body::empty()).unwrap()).await;
    assert_eq!(response.json(), "mon.example:8420");
    assert_eq!(get(&service(&closed()), "/v1/status/leader").await.json(), "");
}

const CATALOG_REGISTER: &str = "/v1/catalog/register";
const CATALOG_DEREGISTER: &str = "/v1/catalog/deregister";

fn on_node(node: &str, address: &str) -> Value {
    json!({"Node": node, "Address": address, "Service": {"Service": "web", "Port": 80}})
}

fn scraped_addresses(site: &Site, project: &str) -> Vec<Value> {
    let state = site.store.state();
    let own = state.of(Kind::Target).filter(|it| it.spec["project"] == project);
    own.map(|it| it.spec["targets"][0].clone()).collect()
}

#[tokio::test]
async fn a_catalogue_service_is_known_by_its_node_and_moves_with_it() {
    let (site, token) = shop().await;
    let db = json!({"Service": "db", "Address": "10.0.1.1", "Port": 81});
    for body in [
        on_node("a", "10.0.1.1"),
        on_node("b", "10.0.1.2"),
        on_node("b", "10.0.1.2"),
        json!({"Node": "a", "SkipNodeUpdate": true, "Service": db}),
        json!({"node": "A", "address": "10.0.1.3", "service": null}),
    ] {
        write(&site, &token, CATALOG_REGISTER, body).await;
    }
    assert_eq!(scraped_addresses(&site, "shop"), ["10.0.1.1:81", "10.0.1.3:80", "10.0.1.2:80"]);
    let node = read(&site, &token, "/v1/catalog/node/a").await;
    assert_eq!([&node["Node"]["Address"], &node["Services"]["web"]["Address"]], ["10.0.1.3", ""]);
    assert_eq!(read(&site, &token, "/v1/agent/services").await, json!({}));

    for (body, left) in [
        (json!({"Node": "unknown"}), 3),
        (json!({"Node": "a", "CheckID": "alive"}), 3),
        (json!({"Node": "b", "ServiceID": "web"}), 2),
        (json!({"Node": "a", "ServiceID": "", "CheckID": ""}), 0),
    ] {
        write(&site, &token, CATALOG_DEREGISTER, body).await;
        assert_eq!(scraped_addresses(&site, "shop").len(), left);
    }
    assert_eq!(read(&site, &token, "/v1/catalog/node/a").await, Value::Null);
    for (path, body) in [(CATALOG_REGISTER, on_node("a", "")), (CATALOG_DEREGISTER, json!({}))] {
        let refused = text(&request(&site, &token, "PUT", path, body).await);
        assert!(refused.starts_with("400 Bad Request Must provide"), "{refused}");
    }
}

#[tokio::test]
async fn the_catalogue_changes_neither_other_projects_nor_declared_targets() {
    let (site, token) = shop().await;
    let bank = create_token(&site, "bank", RoleName::Operator, &["project=\"bank\""]).await;
    write(&site, &bank, CATALOG_REGISTER, on_node("a", "10.0.1.1")).await;
    write(&site, &token, CATALOG_REGISTER, on_node("a", "10.0.1.2")).await;
    write(&site, &token, CATALOG_DEREGISTER, json!({"Node": "a"})).await;
    write(&site, &bank, REGISTER, json!({"Name": "web", "Address": "10.0.0.9", "Port": 2})).await;
    write(&site, &bank, CATALOG_DEREGISTER, json!({"Node": "10.0.0.9"})).await;
    assert_eq!(scraped_addresses(&site, "bank"), ["10.0.1.1:80", "10.0.0.9:1"]);
    assert!(scraped_addresses(&site, "shop").is_empty());
}
