//! The overview: the state of every visible project, with its reasons.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_base::clock::now;
use watchkeep_model::{Kind, UnixMs, observed::ProcessState};
use watchkeep_web::testing::site::*;

const PATH: &str = "/api/v1/overview";

fn target(project: &str, address: &str, health: &str) -> Value {
    json!({"discoveredLabels": {"__address__": address}, "scrapePool": "node", "health": health,
           "labels": {"job": "node", "instance": address, "project": project},
           "lastScrape": "2026-01-01T00:00:00Z", "lastScrapeDuration": 0.1, "lastError": ""})
}

fn alert(fingerprint: &str, project: &str, severity: &str, age_s: u64) -> Value {
    let since = UnixMs(now().0 - age_s * 1000).to_string();
    json!({"fingerprint": fingerprint, "startsAt": since, "updatedAt": since, "endsAt": since,
           "labels": {"alertname": "Down", "project": project, "severity": severity},
           "annotations": {}, "receivers": [{"name": "ops"}],
           "status": {"state": "active", "silencedBy": [], "inhibitedBy": []}})
}

fn rules() -> Value {
    let rule = |health: &str| {
        json!({"name": "Down", "type": "alerting", "duration": 60, "health": health,
               "alerts": [], "lastEvaluation": "2026-01-01T00:00:20Z", "evaluationTime": 0.001})
    };
    json!({"status": "success", "data": {"groups": [
        {"name": "web", "interval": 15, "rules": [rule("err"), rule("ok")]}]}})
}

/// `shop` and `till` of the department `sales`, `lab` of `research`, `idle` of none.
async fn seeded() -> Site {
    let site = site().await;
    let contact = |title: &str| json!({ "title": title });
    site.put(Kind::Contact, "ann", contact("Ann")).await;
    let sales = json!({"title": "Sales", "owner": "ann"});
    site.put(Kind::Department, "sales", sales).await;
    site.put(Kind::Department, "research", json!({})).await;
    let shop = json!({"title": "Web shop", "department": "sales", "owner": "ann",
                      "environment": "production"});
    site.put(Kind::Project, "shop", shop).await;
    site.put(Kind::Project, "till", json!({"department": "sales"})).await;
    site.put(Kind::Project, "lab", json!({"department": "research"})).await;
    site.put(Kind::Project, "idle", json!({})).await;
    for (name, project, addresses) in
        [("s", "shop", ["a:1", "b:1"]), ("t", "till", ["c:1", "d:1"]), ("l", "lab", ["e:1", "f:1"])]
    {
        let spec = json!({"job": "node", "project": project, "targets": addresses});
        site.put(Kind::Target, name, spec).await;
    }
    let web = json!({"project": "shop", "rules": [
        {"alert": "Down", "expr": "up == 0", "disabled": true},
        {"alert": "Down", "expr": "up == 0"}, {"alert": "Down", "expr": "up == 0"}]});
    site.put(Kind::RuleGroup, "web", web).await;
    let soon = |minutes: u64| UnixMs(now().0 + minutes * 60_000).to_string();
    let silence = |name: &str, value: &str, minutes| {
        json!({"matchers": [{"name": name, "value": value}, {"name": "alertname", "value": "Down"}],
               "startsAt": "2026-01-01T00:00:00Z", "endsAt": soon(minutes), "comment": "work"})
    };
    site.put(Kind::Silence, "one", silence("project", "shop", 30)).await;
    site.put(Kind::Silence, "both", silence("department", "sales", 300)).await;
    site.put(Kind::Silence, "any", silence("instance", "a:1", 300)).await;
    site
}

fn start_programs(site: &Site) {
    site.cluster.component(1, "prometheus", ProcessState::Ready, None);
    site.cluster.component(1, "alertmanager", ProcessState::Ready, None);
    let targets = [
        target("shop", "a:1", "up"),
        target("shop", "b:1", "down"),
        target("till", "c:1", "up"),
        target("till", "d:1", "up"),
        target("lab", "e:1", "down"),
        target("lab", "f:1", "down"),
    ];
    let targets = json!({"status": "success", "data": {"activeTargets": targets}});
    site.cluster.set_response(1, "prometheus", "/api/v1/targets", &targets);
    site.cluster.set_response(1, "prometheus", "/api/v1/rules", &rules());
    let none = json!({"status": "success", "data": {"alerts": []}});
    site.cluster.set_response(1, "prometheus", "/api/v1/alerts", &none);
    // A receiver was notified of f1. f3 began an hour ago, f4 just now.
    let alerts = json!([
        alert("00000000000000f1", "shop", "critical", 7200),
        alert("00000000000000f2", "shop", "warning", 7200),
        alert("00000000000000f3", "shop", "P1", 3600),
        alert("00000000000000f4", "shop", "critical", 5),
        alert("00000000000000f5", "unheard-of", "critical", 5),
    ]);
    site.cluster.set_response(1, "alertmanager", "/api/v2/alerts", &alerts);
}

async fn read(site: &Site, cookie: &str, query: &str) -> Value {
    let response = site.call(cookie, "GET", &format!("{PATH}{query}"), Value::Null).await;
    assert_eq!(response.status, StatusCode::OK, "{}", String::from_utf8_lossy(&response.body));
    response.json()
}

fn names(page: &Value) -> Vec<&str> {
    let items = page["items"].as_array().unwrap();
    items.iter().map(|item| item["project"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn projects_are_listed_worst_first_with_their_state_and_reasons() {
    let site = seeded().await;
    start_programs(&site);
    let vera = site.cookie("vera").await;
    let page = read(&site, &vera, "").await;
    assert_eq!(names(&page), ["shop", "lab", "idle", "till"]);
    let shop = &page["items"][0];
    assert_eq!(shop["state"], "critical");
    assert_eq!(
        shop["why"],
        json!([{"what": "critical_firing", "count": 3}, {"what": "targets_down", "count": 1},
               {"what": "warning_firing", "count": 1}, {"what": "rules_failing", "count": 1}])
    );
    assert_eq!(shop["targets"], json!({"up": 1, "down": 1, "unknown": 0}));
    assert_eq!(shop["department"], json!({"name": "sales", "title": "Sales"}));
    assert_eq!(shop["owner"], json!({"name": "ann", "title": "Ann"}));
    assert_eq!(shop["rules"], json!({"total": 3, "failing": 1, "disabled": 1, "untold": 2}));
    assert_eq!(shop["silences"], json!({"active": 2, "ending": 1}));
    assert_eq!(shop["notifications"], json!({"delivered": 7, "failed": 1, "pending": 0}));
    assert_eq!(
        (&shop["untold"]["fingerprint"], &shop["untold"]["how"]),
        (&json!("00000000000000f3"), &json!("nobody"))
    );
    assert_eq!(shop["fired"], json!([0, 0, 0, 0, 0, 0, 0]));
    let lab = &page["items"][1];
    assert_eq!(lab["why"], json!([{"what": "all_down", "count": 2}]));
    assert_eq!(page["items"][2]["why"], json!([{"what": "nothing_watched", "count": 0}]));
    assert_eq!((&page["items"][3]["state"], &page["items"][3]["why"]), (&json!("ok"), &json!([])));
    assert_eq!((&page["n_untold"], &page["elsewhere"]["critical"]), (&json!(1), &json!(1)));
    assert_eq!((&page["alertmanager"], &page["missing"]), (&json!(true), &json!([])));
    assert!(page["as_of"].is_string());
}

#[tokio::test]
async fn departments_sum_their_projects_and_filters_leave_them_whole() {
    let site = seeded().await;
    start_programs(&site);
    let vera = site.cookie("vera").await;
    let page = read(&site, &vera, "?state=ok,unknown&sort=-project").await;
    assert_eq!(names(&page), ["till", "idle"]);
    assert_eq!(page["facets"]["state"], json!({"critical": 2, "unknown": 1, "ok": 1}));
    let departments = page["departments"].as_array().unwrap();
    let states: Vec<_> =
        departments.iter().map(|it| (&it["department"]["name"], &it["state"])).collect();
    assert_eq!(
        states,
        [
            (&json!("research"), &json!("critical")),
            (&json!("sales"), &json!("critical")),
            (&Value::Null, &json!("unknown"))
        ]
    );
    let sales = &departments[1];
    assert_eq!(sales["projects"], json!({"critical": 1, "warning": 0, "unknown": 0, "ok": 1}));
    assert_eq!(sales["targets"], json!({"up": 3, "down": 1, "unknown": 0}));
    assert_eq!(sales["owner"]["title"], "Ann");
    assert_eq!(names(&read(&site, &vera, "?department=sales").await), ["shop", "till"]);
    assert_eq!(names(&read(&site, &vera, "?q=ann+web").await), ["shop"]);
    assert_eq!(names(&read(&site, &vera, "?sort=targets&limit=2").await), ["lab", "shop"]);
    let bad = site.call(&vera, "GET", &format!("{PATH}?sort=colour"), Value::Null).await;
    assert_eq!(bad.status, StatusCode::BAD_REQUEST);
}

#[tokio::test]
async fn without_responses_every_state_is_unknown() {
    let site = seeded().await;
    let vera = site.cookie("vera").await;
    let page = read(&site, &vera, "").await;
    let items = page["items"].as_array().unwrap();
    assert!(items.iter().all(|item| item["state"] == "unknown"), "{items:?}");
    assert_eq!((&page["as_of"], &page["alertmanager"]), (&Value::Null, &json!(false)));
    let till = items.iter().find(|item| item["project"] == "till").unwrap();
    assert_eq!(
        till["why"],
        json!([{"what": "no_prometheus", "count": 0}, {"what": "no_alertmanager", "count": 0}])
    );
}

#[tokio::test]
async fn new_projects_appear_at_once_and_prometheus_responses_are_cached() {
    let site = seeded().await;
    start_programs(&site);
    let vera = site.cookie("vera").await;
    read(&site, &vera, "").await;
    site.put(Kind::Project, "new", json!({})).await;
    let started = std::time::Instant::now();
    for _ in 0..20 {
        assert!(names(&read(&site, &vera, "?sort=project").await).contains(&"new"));
    }
    let requests = site.cluster.requests.lock().unwrap();
    let targets = requests.iter().filter(|(_, path)| path.starts_with("/api/v1/targets")).count();
    let seconds = usize::try_from(started.elapsed().as_secs()).unwrap();
    assert!(targets <= 3 + 2 * seconds, "asked {targets} times in {seconds} s");
}

#[tokio::test]
async fn scoped_users_get_their_projects_and_no_counts_of_others() {
    let site = seeded().await;
    start_programs(&site);
    let admin = site.cookie("admin").await;
    let spec = json!({"spec": {"role": "viewer", "scope": ["project=\"shop\""]}});
    let put = site.call(&admin, "PUT", "/api/v1/users/dana", spec).await;
    assert_eq!(put.status, StatusCode::CREATED);
    let password = site.call(&admin, "POST", "/api/v1/users/dana/password", json!({})).await;
    let password = password.json()["password"].as_str().unwrap().to_owned();
    let signed = site.sign_in("dana", &password, "10.0.0.2").await;
    let dana = signed.header("set-cookie").split(';').next().unwrap().to_owned();
    // A target with the shop's address whose labels claim the project `lab`.
    let moved = json!({"status": "success", "data": {"activeTargets": [
        target("lab", "a:1", "up"), target("shop", "b:1", "up"), target("lab", "e:1", "down")]}});
    site.cluster.set_response(1, "prometheus", "/api/v1/targets", &moved);
    let page = read(&site, &dana, "").await;
    assert_eq!(names(&page), ["shop"]);
    assert_eq!(page["items"][0]["targets"], json!({"up": 1, "down": 0, "unknown": 1}));
    assert_eq!(page["departments"].as_array().unwrap().len(), 1);
    assert_eq!(page["departments"][0]["projects"]["ok"], 0);
    assert_eq!(page["elsewhere"]["critical"], 0);
    // Silences that cover more than the project are not counted.
    assert_eq!(page["items"][0]["silences"], json!({"active": 1, "ending": 1}));
    assert!(!page.to_string().contains("lab") && !page.to_string().contains("till"));
    let outages = site.call(&dana, "GET", "/api/v1/outages", Value::Null).await.json();
    assert_eq!(outages["total"], 0, "{outages}");
}

#[tokio::test]
async fn a_new_title_shows_at_once() {
    let site = seeded().await;
    start_programs(&site);
    let vera = site.cookie("vera").await;
    read(&site, &vera, "").await;
    site.put(Kind::Project, "idle", json!({"title": "Spare"})).await;
    assert_eq!(names(&read(&site, &vera, "?q=spare").await), ["idle"]);
}

#[tokio::test]
async fn outages_name_their_monitor_and_handler_and_projects_take_turns() {
    let site = seeded().await;
    start_programs(&site);
    let mut down = alert("00000000000000f1", "shop", "critical", 60);
    down["labels"]["instance"] = json!("b:1");
    site.cluster.set_response(1, "alertmanager", "/api/v2/alerts", &json!([down]));
    let olga = site.cookie("olga").await;
    let vera = site.cookie("vera").await;
    site.call(&olga, "POST", "/api/v1/alerts/00000000000000f1/acknowledge", json!({})).await;

    let page = site.call(&vera, "GET", "/api/v1/outages", Value::Null).await.json();
    assert_eq!(names(&page), ["lab", "shop", "lab"]);
    let lab = &page["items"][0];
    let shop = &page["items"][1];
    assert_eq!((&shop["title"], &shop["acknowledged"]["by"]), (&json!("b:1"), &json!("olga")));
    assert!(shop["since"].is_string(), "without metrics, that of its alert: {shop}");
    assert_eq!((&lab["since"], &lab["acknowledged"]), (&Value::Null, &Value::Null));
}

#[tokio::test]
async fn the_home_page_is_an_account_preference_like_the_language() {
    let site = site().await;
    let vera = site.cookie("vera").await;
    let session = |site: &Site, cookie: &str| {
        let router = site.router.clone();
        let cookie = cookie.to_owned();
        async move {
            let request = Request::get("/api/v1/session").header("cookie", cookie);
            send(&router, request.body(Body::empty()).unwrap()).await.json()
        }
    };
    assert_eq!(session(&site, &vera).await["home"], Value::Null);
    let choose = |path: &str, body: Value| {
        let site = &site;
        let vera = vera.clone();
        let path = path.to_owned();
        async move { site.call(&vera, "PUT", &path, body).await.status }
    };
    let home = "/api/v1/session/home";
    assert_eq!(choose(home, json!({"home": "manager"})).await, StatusCode::NO_CONTENT);
    let language = choose("/api/v1/session/language", json!({"language": "zh"})).await;
    assert_eq!(language, StatusCode::NO_CONTENT);
    let chosen = session(&site, &vera).await;
    assert_eq!((&chosen["home"], &chosen["language"]), (&json!("manager"), &json!("zh")));
    assert_eq!(choose(home, json!({"home": "attic"})).await, StatusCode::BAD_REQUEST);
    assert_eq!(choose(home, json!({"home": null})).await, StatusCode::NO_CONTENT);
    assert_eq!(session(&site, &vera).await["home"], Value::Null);
    let olga = site.cookie("olga").await;
    assert_eq!(session(&site, &olga).await["home"], Value::Null);
}
