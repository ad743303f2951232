//! The proxy in front of Grafana: the identity that it passes on, the paths that it allows, and saving dashboards.

use crate::testing::site;
use crate::tests::{tenants::*, *};
use serde_json::json;
use watchkeep_api_query::grafana;
use watchkeep_model::{Kind, cluster::FEATURE_LEVEL, observed::ProcessState};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

/// A client of the proxy, with the header that authenticates it.
struct Client<'s> {
    site: &'s Site,
    proxy: Router,
    credential: (&'static str, String),
}

impl<'s> Client<'s> {
    fn new(site: &'s Site, header: &'static str, value: String) -> Self {
        site.cluster.component(1, "grafana", ProcessState::Ready, Some((200, "{}".into())));
        Self { site, proxy: grafana::router(&site.state), credential: (header, value) }
    }

    async fn request(&self, method: &str, path: &str, body: Value) -> TestResponse {
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header("host", "mon1:8430")
            .header("origin", "http://mon1:8430")
            .header("content-type", "application/json")
            .header(self.credential.0, &self.credential.1);
        send(&self.proxy, request.body(Body::from(body.to_string())).unwrap()).await
    }

    /// The last request that Grafana received.
    fn last(&self) -> http::Request<bytes::Bytes> {
        self.site.cluster.last.lock().unwrap().take().expect("a question")
    }
}

async fn raise_level(site: &Site) {
    let meta = json!({"cluster_id": "c", "name": "n", "formed": "2026-01-01T00:00:00Z", "feature_level": FEATURE_LEVEL});
    let change = Change::PutRow(Space::Cluster, "meta".into(), meta.to_string().into());
    site.state.deps().unwrap().write("system", "meta", Vec::new(), vec![change]).await.unwrap();
}

#[tokio::test]
async fn grafana_gets_the_users_identity_but_not_their_session() {
    let site = site().await;
    let cookie = site.cookie("olga").await;
    let olga = Client::new(&site, "cookie", format!("{cookie}; other=1"));
    assert_eq!(olga.request("GET", "/api/user?a=b", Value::Null).await.status, StatusCode::OK);
    let forwarded = olga.last();
    assert_eq!(forwarded.uri(), "/api/user?a=b");
    let headers = forwarded.headers();
    let key = site.state.deps().unwrap().data_key.clone();
    let [_, (_, header)] = grafana::files(&key);
    assert_eq!(headers[header.expose().as_str()], "olga");
    assert_eq!(headers["x-wk-role"], "Editor");
    let person = headers["cookie"].to_str().unwrap();
    assert!(person.starts_with("wk_person=") && !person.contains(';'), "{person}");
    assert!(!person.contains(cookie.split('=').nth(1).unwrap()), "{person}");

    // Grafana queries data on the user's behalf.
    let prometheus = Some((200, json!({"status": "success"}).to_string()));
    site.cluster.component(1, "prometheus", ProcessState::Ready, prometheus);
    let queries = grafana::query_router(&site.state);
    let query = |cookie: &str| {
        let request = Request::get("/api/v1/query?query=up").header("cookie", cookie);
        request.body(Body::empty()).unwrap()
    };
    assert_eq!(send(&queries, query(person)).await.json()["status"], "success");
    for bad in ["wk_person=x", &cookie, ""] {
        assert_eq!(send(&queries, query(bad)).await.status, StatusCode::UNAUTHORIZED, "{bad}");
    }
}

#[tokio::test]
async fn an_anonymous_user_is_sent_to_the_portal_to_sign_in_and_back() {
    let site = site().await;
    site.register_member().await;
    let anonymous = Client::new(&site, "accept", "text/html".to_owned());
    let page = anonymous.request("GET", "/d/web?from=now-1h", Value::Null).await;
    assert_eq!(page.status, StatusCode::SEE_OTHER);
    let portal = page.header("location").strip_prefix("http://mon1:8420").unwrap();
    assert_eq!(portal, "/grafana/d/web?from=now-1h");
    let call = Client::new(&site, "accept", "*/*".to_owned());
    let refused = call.request("GET", "/api/search", Value::Null).await;
    assert_eq!(refused.status, StatusCode::UNAUTHORIZED);
    assert!(refused.json()["message"].as_str().unwrap().contains("sign in"));

    let page = get(&site.router, portal).await;
    assert_eq!(page.header("location"), "", "the portal's own page");
    let vera = site.cookie("vera").await;
    let back = site.call(&vera, "GET", portal, Value::Null).await;
    assert_eq!(back.header("location"), "http://mon1:8430/d/web?from=now-1h");
    site.put(Kind::Dashboard, "night", json!({"title": "Night", "uid": "n1"})).await;
    let named = site.call(&vera, "GET", "/grafana/by-name/night", Value::Null).await;
    assert_eq!(named.header("location"), "http://mon1:8430/d/n1");

    let vera = Client::new(&site, "cookie", vera);
    let alerts = vera.request("GET", "/watchkeep/alerts?project=shop", Value::Null).await;
    assert_eq!(alerts.header("location"), "http://mon1:8420/alerts?project=shop");
}

#[tokio::test]
async fn stars_and_preferences_outlive_the_node_that_grafana_ran_on() {
    let site = site().await;
    site.put(Kind::Dashboard, "night", json!({"title": "Night", "uid": "n1"})).await;
    let cookie = site.cookie("olga").await;
    let olga = Client::new(&site, "cookie", cookie.clone());
    let star = "/api/user/stars/dashboard/uid/n1";
    let stars = "/api/search";
    let preferences = "/api/user/preferences";
    let has =
        |path: &str, response: Value| site.cluster.set_response(1, "grafana", path, &response);
    has(stars, json!([{"uid": "n1", "type": "dash-db"}]));
    has(preferences, json!({"theme": "dark"}));
    assert_eq!(olga.request("POST", star, Value::Null).await.status, StatusCode::OK);

    // Grafana now has a new database.
    has(stars, json!([]));
    has(preferences, json!({"theme": ""}));
    site.cluster.requests.lock().unwrap().clear();
    let page = Request::get("/d/n1").header("host", "mon1:8430").header("accept", "text/html");
    let page = page.header("cookie", cookie).body(Body::empty()).unwrap();
    assert_eq!(send(&olga.proxy, page).await.status, StatusCode::OK);
    let requests = site.cluster.requests.lock().unwrap().clone();
    let requests: Vec<&str> = requests.iter().map(|(_, target)| target.as_str()).collect();
    assert_eq!(requests[0], "/api/folders?limit=5000");
    assert_eq!(requests[3..], [star, preferences, "/d/n1"], "{requests:?}");
}

#[tokio::test]
async fn stars_set_through_an_older_node_are_kept() {
    let site = site().await;
    for (name, uid) in [("night", "n1"), ("day", "n2")] {
        site.put(Kind::Dashboard, name, json!({"title": name, "uid": uid})).await;
    }
    let cookie = site.cookie("olga").await;
    let olga = Client::new(&site, "cookie", cookie.clone());
    let has = |uids: &[&str]| {
        let stars: Vec<Value> = uids.iter().map(|uid| json!({"uid": uid})).collect();
        site.cluster.set_response(1, "grafana", "/api/search", &json!(stars));
    };
    site.cluster.set_response(1, "grafana", "/api/user/preferences", &json!({}));
    let star = |uid: &str| format!("/api/user/stars/dashboard/uid/{uid}");
    has(&["n1"]);
    assert_eq!(olga.request("POST", &star("n1"), Value::Null).await.status, StatusCode::OK);
    let requests_for_a_page = async || {
        site.cluster.requests.lock().unwrap().clear();
        let page = Request::get("/d/n1").header("host", "mon1:8430").header("accept", "text/html");
        let page = page.header("cookie", &cookie).body(Body::empty()).unwrap();
        assert_eq!(send(&olga.proxy, page).await.status, StatusCode::OK);
        let requests = site.cluster.requests.lock().unwrap().clone();
        requests.into_iter().skip(3).map(|(_, target)| target).collect::<Vec<String>>()
    };
    // Then the last node is upgraded.
    has(&["n1", "n2"]);
    raise_level(&site).await;
    assert_eq!(requests_for_a_page().await, ["/d/n1"], "nothing is taken away");
    has(&["n1"]);
    assert_eq!(requests_for_a_page().await, [star("n2"), "/d/n1".to_owned()], "it was copied");
    has(&["n1", "n2", "n3"]);
    assert_eq!(requests_for_a_page().await, [star("n3"), "/d/n1".to_owned()], "from now on all is");
}

#[tokio::test]
async fn a_scoped_user_finds_nothing_of_the_other_tenant() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let dev = Client::new(site, "authorization", format!("Bearer {}", tenants.developer));
    let mine = named(Kind::Dashboard, "of-shop");
    let theirs = named(Kind::Dashboard, CANARY);
    let item = |uid: &str| json!({"type": "dash-db", "uid": uid, "title": uid, "tags": [uid]});
    let folder = |title: &str| json!({"uid": format!("f-{title}"), "title": title});
    for (path, all) in [
        ("/api/search", json!([item(&theirs), item(&mine)])),
        ("/api/folders", json!([folder("shop"), folder("bank")])),
    ] {
        site.cluster.set_response(1, "grafana", path, &all);
        let part = dev.request("GET", &format!("{path}?limit=1"), Value::Null).await.json();
        assert_eq!(part.as_array().unwrap().len(), 1, "{path}: {part}");
        assert!(!part.to_string().contains(CANARY) && !part.to_string().contains("bank"));
    }
    let tags = dev.request("GET", "/api/dashboards/tags", Value::Null).await.json();
    assert_eq!(tags, json!([{"term": mine, "count": 1}]));
    site.cluster.set_response(1, "grafana", "/api/folders/f-bank", &folder("bank"));
    let history = "/apis/dashboard.grafana.app/v1/namespaces/default/dashboards\
                   ?labelSelector=grafana.app/get-history=true&fieldSelector=metadata.name=";
    let of = |uid: &str| json!({"queries": [{"datasource": {"uid": uid}, "expr": "up"}]});
    for (method, path, body, status) in [
        ("GET", format!("/api/dashboards/uid/{mine}"), Value::Null, 200),
        ("GET", format!("/api/dashboards/uid/{theirs}"), Value::Null, 404),
        ("GET", format!("/api/dashboards/uid/{theirs}/versions"), Value::Null, 404),
        ("GET", "/api/folders/f-bank".into(), Value::Null, 404),
        ("GET", "/api/library-elements/cpu".into(), Value::Null, 403),
        ("GET", format!("/api/annotations?dashboardUID={mine}"), Value::Null, 200),
        ("GET", "/api/annotations".into(), Value::Null, 403),
        ("POST", "/api/annotations".into(), json!({"dashboardUID": mine, "text": "deployed"}), 200),
        ("POST", "/api/annotations".into(), json!({"dashboardUID": theirs, "text": "x"}), 403),
        ("POST", "/api/annotations".into(), json!({"dashboardId": 1, "text": "x"}), 403),
        ("GET", format!("{history}{mine}&limit=10"), Value::Null, 200),
        ("GET", format!("{history}{theirs}"), Value::Null, 403),
        ("GET", format!("{history}{mine}&fieldSelector=metadata.name={theirs}"), Value::Null, 403),
        ("POST", "/ofrep/v1/evaluate/flags".into(), json!({}), 200),
        ("POST", "/api/ds/query".into(), of("wk-regions"), 200),
        ("POST", "/api/ds/query".into(), of("wk-region-by-hand"), 403),
        ("GET", "/api/datasources/uid/wk-regions/health".into(), Value::Null, 200),
        ("GET", "/api/datasources/uid/wk-region-by-hand/health".into(), Value::Null, 403),
        ("GET", "/api/anything/else".into(), Value::Null, 403),
        ("GET", "/api/user/../search".into(), Value::Null, 400),
        ("GET", "/api/user/%2e%2e/search".into(), Value::Null, 400),
        ("GET", "/public/build/app.js".into(), Value::Null, 200),
        ("POST", "/api/ds/query".into(), of("prometheus"), 200),
        ("POST", "/api/ds/query".into(), of("by-hand"), 403),
        ("POST", "/api/folders".into(), json!({"title": "new"}), 403),
        ("DELETE", format!("/api/dashboards/uid/{mine}"), Value::Null, 403),
    ] {
        let response = dev.request(method, &path, body).await;
        let text = String::from_utf8_lossy(&response.body);
        assert_eq!(response.status.as_u16(), status, "{method} {path}: {text}");
    }
}

#[tokio::test]
async fn the_folder_page_gets_all_it_requests_for_the_users_own_projects_only() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let dev = Client::new(site, "authorization", format!("Bearer {}", tenants.developer));
    let get = async |path: &str| dev.request("GET", path, Value::Null).await;
    let has = |path: &str, body: &Value| site.cluster.set_response(1, "grafana", path, body);
    let folders = "/apis/folder.grafana.app/v1beta1/namespaces/default/folders";
    for title in ["shop", "bank"] {
        has(&format!("/api/folders/f-{title}"), &json!({"title": title}));
    }
    for part in ["", "/access", "/parents", "/counts"] {
        let body = json!({ "part": part });
        has(&format!("{folders}/f-shop{part}"), &body);
        assert_eq!(get(&format!("{folders}/f-shop{part}")).await.json(), body);
        let theirs = get(&format!("{folders}/f-bank{part}")).await;
        assert_eq!(theirs.status, StatusCode::NOT_FOUND, "{part}");
        assert_eq!(theirs.body, get(&format!("{folders}/f-none{part}")).await.body, "{part}");
    }
    for uid in ["general", "sharedwithme"] {
        assert_eq!(get(&format!("{folders}/{uid}/access")).await.status, StatusCode::OK);
        assert_eq!(get(&format!("{folders}/{uid}/counts")).await.status, StatusCode::NOT_FOUND);
    }
    let save = json!({"dashboard": {"title": "New", "panels": []}, "folderUid": "f-bank"});
    let refused = dev.request("POST", "/api/dashboards/db", save).await.json();
    assert_eq!(refused["message"], "there is no such folder (WK-2006)");

    let admin = Client::new(site, "cookie", site.cookie("admin").await);
    for (path, list) in [
        ("/apis/iam.grafana.app/v0alpha1/namespaces/default/display", "/display"),
        ("/apis/provisioning.grafana.app/v0alpha1/namespaces/default/settings", "/items"),
        ("/api/library-elements", "/result/elements"),
    ] {
        has(path, &json!([CANARY]));
        assert_eq!(get(path).await.json().pointer(list), Some(&json!([])), "{path}");
        assert_eq!(admin.request("GET", path, Value::Null).await.json(), json!([CANARY]));
    }
}

#[tokio::test]
async fn the_tag_filter_counts_all_of_the_users_dashboards_and_no_others() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    site.put(Kind::Dashboard, "cart", json!({"title": "Cart", "project": "shop"})).await;
    let dev = Client::new(site, "authorization", format!("Bearer {}", tenants.developer));
    let search = "/apis/dashboard.grafana.app/v0alpha1/namespaces/default/search";
    let hit =
        |uid: &str, tags: &[&str]| json!({"resource": "dashboards", "name": uid, "tags": tags});
    let mine = hit(&named(Kind::Dashboard, "of-shop"), &["prod"]);
    let cart = hit("cart", &["prod", "web"]);
    let mut all = json!({
        "hits": [hit(&named(Kind::Dashboard, CANARY), &["prod", CANARY]), mine, cart],
        "totalHits": 3,
        "maxScore": 0.9,
        "queryCost": 3,
        "facets": {"tags": {"total": 5, "terms": [{"term": CANARY, "count": 1}]}},
    });
    all["hits"][1]["score"] = json!(0.4);
    site.cluster.set_response(1, "grafana", search, &all);
    let terms = json!([{"term": "prod", "count": 2}, {"term": "web", "count": 1}]);
    let facets = json!({"tags": {"field": "tags", "terms": terms}});
    for (page, hits) in [
        ("limit=1", json!([mine])),
        ("limit=1&offset=1", json!([cart])),
        ("limit=0", json!([mine, cart])),
    ] {
        let path = format!("{search}?facet=tags&facetLimit=1000&query=*&{page}");
        let found = dev.request("GET", &path, Value::Null).await.json();
        assert_eq!(found, json!({"hits": hits, "totalHits": 2, "facets": facets}), "{page}");
    }
}

#[tokio::test]
async fn saving_a_library_panel_is_refused_with_advice() {
    let site = site().await;
    let admin = Client::new(&site, "cookie", site.cookie("admin").await);
    let resources = "/apis/dashboard.grafana.app/v0alpha1/namespaces/default";
    let linked = json!({"id": 2, "libraryPanel": {"uid": "cpu", "name": "CPU"}});
    let row = json!({"type": "row", "collapsed": true, "panels": [linked]});
    let model = json!({"title": "Web", "uid": "web", "panels": [row]});
    let resource = json!({"metadata": {}, "spec": model});
    let copy = "Copy an ordinary panel";
    let unlink = "in the menu of `CPU`";
    for (method, path, body, advice) in [
        ("POST", "/api/library-elements".to_owned(), json!({}), copy),
        ("PATCH", "/api/library-elements/cpu".to_owned(), json!({}), copy),
        ("POST", format!("{resources}/librarypanels"), json!({}), copy),
        ("POST", "/api/dashboards/db".to_owned(), json!({ "dashboard": model }), unlink),
        ("POST", format!("{resources}/dashboards"), resource, unlink),
    ] {
        let refused = admin.request(method, &path, body).await;
        assert_eq!(refused.status, StatusCode::FORBIDDEN, "{path}");
        let message = refused.json()["message"].to_string();
        assert!(message.contains("would be lost") && message.contains(advice), "{message}");
    }
    assert!(site.cluster.last.lock().unwrap().is_none());
    assert!(site.store.state().get(Kind::Dashboard, "web").is_none());
    for method in ["GET", "DELETE"] {
        let response = admin.request(method, "/api/library-elements/cpu", Value::Null).await;
        assert_eq!(response.status, StatusCode::OK);
    }
}

/// With a token and with a session, for every known path of Grafana.
#[tokio::test]
async fn no_path_of_grafana_shows_a_tenant_anything_of_the_other_one() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let scoped = json!({"role": "developer", "scope": [MATCHER]});
    site.put(Kind::User, "vera", scoped).await;
    let session = site.cookie("vera").await;
    let theirs = named(Kind::Dashboard, CANARY);
    // Every response of Grafana is about the other tenant.
    let item = json!({"type": "dash-db", "uid": theirs, "title": CANARY, "folderTitle": "bank"});
    let mut n_requests = 0;
    for (header, value) in
        [("authorization", format!("Bearer {}", tenants.developer)), ("cookie", session)]
    {
        let tenant = Client::new(site, header, value);
        for (template, is_passed) in grafana::paths_with_rules() {
            let path = template
                .replace("{uid}", &theirs)
                .replace("{source}", "prometheus")
                .replace("{version}", "v1")
                .replace("{ns}", "default")
                .replace("{*rest}", "all")
                .replace(['{', '}'], "");
            for body in [json!([item]), json!({"items": [item]}), item.clone()] {
                let default = Some((200, body.to_string()));
                site.cluster
                    .default_responses
                    .lock()
                    .unwrap()
                    .insert((1, "grafana".into()), default);
                site.cluster.last.lock().unwrap().take();
                for method in ["GET", "POST", "PUT", "PATCH", "DELETE"] {
                    let response = tenant.request(method, &path, json!({})).await;
                    let text = String::from_utf8_lossy(&response.body).replace(&theirs, "");
                    n_requests += 1;
                    if is_passed {
                        // Passed on with the user's own role, which Grafana enforces.
                        let passed = site.cluster.last.lock().unwrap().take();
                        let role = passed.map(|passed| passed.headers()["x-wk-role"].clone());
                        assert!(role.is_none_or(|role| role != "Admin"), "{method} {path}");
                    } else {
                        let is_clean = !text.contains(CANARY) && !text.contains("bank");
                        assert!(is_clean, "{method} {path}: {} {text}", response.status);
                    }
                }
            }
        }
    }
    assert!(n_requests > 1000, "{n_requests}");
}

#[tokio::test]
async fn grafana_receives_only_the_queries_that_were_checked() {
    let site = site().await;
    let vera = Client::new(&site, "cookie", site.cookie("vera").await);
    let body = json!({"queries": [], "Queries": [{"datasource": {"uid": "by-hand"}}], "to": "now"});
    assert_eq!(vera.request("POST", "/api/ds/query", body).await.status, StatusCode::OK);
    let forwarded: Value = serde_json::from_slice(vera.last().body()).unwrap();
    assert_eq!(forwarded, json!({"queries": [], "to": "now"}));
}

#[tokio::test]
async fn a_saved_dashboard_is_declared_before_grafana_gets_it() {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({"title": "Shop"})).await;
    let olga = Client::new(&site, "cookie", site.cookie("olga").await);
    site.cluster.set_response(
        1,
        "grafana",
        "/api/folders/f1",
        &json!({"uid": "f1", "title": "shop"}),
    );
    let declared = |name: &str| {
        let state = site.store.state();
        state.get(Kind::Dashboard, name).cloned().unwrap_or_else(|| panic!("no {name}"))
    };

    let new = json!({"dashboard": {"title": "Night shift", "panels": [], "id": null, "version": 1},
        "folderUid": "f1", "message": "for the night"});
    assert_eq!(olga.request("POST", "/api/dashboards/db", new).await.status, StatusCode::OK);
    let first = declared("night-shift");
    let uid = first.spec["uid"].as_str().unwrap().to_owned();
    assert_eq!((first.by.as_str(), &first.spec["project"]), ("olga", &json!("shop")));
    assert!(first.spec.get("version").is_none() && first.spec.get("id").is_none());
    let sent: Value = serde_json::from_slice(olga.last().body()).unwrap();
    assert_eq!((&sent["dashboard"]["uid"], &sent["overwrite"]), (&json!(uid), &json!(true)));

    // The same dashboard through Grafana's newer API, moved out of its folder.
    let path = "/apis/dashboard.grafana.app/v1/namespaces/default/dashboards";
    let again = json!({"metadata": {"name": uid, "resourceVersion": "7"},
        "spec": {"title": "Night", "panels": []}});
    let saved = olga.request("PUT", &format!("{path}/{uid}"), again).await;
    assert_eq!(saved.status, StatusCode::OK, "{}", String::from_utf8_lossy(&saved.body));
    let second = declared("night-shift");
    assert!(second.revision > first.revision && second.spec["title"] == "Night");
    assert!(second.spec.get("project").is_none());
    let sent: Value = serde_json::from_slice(olga.last().body()).unwrap();
    assert_eq!(sent["metadata"], json!({"name": uid}));

    // Another user saves an older copy: it wins, and the history keeps the overwritten version.
    let admin = site.cookie("admin").await;
    let ada = Client::new(&site, "cookie", admin.clone());
    let stale =
        json!({"dashboard": {"title": "Night watch", "uid": uid, "panels": [], "version": 1}});
    assert_eq!(ada.request("POST", "/api/dashboards/db", stale).await.status, StatusCode::OK);
    let history = "/api/v1/history?kind=dashboard&name=night-shift";
    let history = site.call(&admin, "GET", history, Value::Null).await.json();
    let by: Vec<_> =
        history["items"].as_array().unwrap().iter().map(|it| it["actor"].clone()).collect();
    assert_eq!(by, ["admin", "olga", "olga"], "{history}");
    assert!(
        history["items"][0]["diff"].as_str().unwrap().contains("-  title: Night\n"),
        "{history}"
    );
    let second = declared("night-shift");
    site.cluster.last.lock().unwrap().take();

    // A refused save never reaches Grafana.
    let vera = Client::new(&site, "cookie", site.cookie("vera").await);
    let theirs = json!({"dashboard": {"title": "Mine", "uid": uid, "panels": []}});
    let refused = vera.request("POST", "/api/dashboards/db", theirs).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN);
    assert!(site.cluster.last.lock().unwrap().is_none());
    assert_eq!(declared("night-shift").revision, second.revision);
}

#[tokio::test]
async fn saving_without_a_folder_keeps_the_project() {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Dashboard, "web", json!({"title": "Web", "project": "shop"})).await;
    let olga = Client::new(&site, "cookie", site.cookie("olga").await);
    for (form, project) in [
        (json!({"dashboard": {"title": "Shop", "uid": "web"}}), json!("shop")),
        (json!({"dashboard": {"title": "All", "uid": "web"}, "folderUid": ""}), Value::Null),
    ] {
        let title = form["dashboard"]["title"].clone();
        assert_eq!(olga.request("POST", "/api/dashboards/db", form).await.status, StatusCode::OK);
        let saved = site.store.state().get(Kind::Dashboard, "web").unwrap().clone();
        assert_eq!((&saved.spec["title"], &saved.spec["project"]), (&title, &project));
    }
}

#[tokio::test]
async fn a_change_from_another_port_of_this_host_is_refused() {
    let site = site().await;
    let olga = Client::new(&site, "cookie", site.cookie("olga").await);
    let request = Request::post("/api/dashboards/db")
        .header("host", "mon1:8430")
        .header("origin", "http://mon1:8420")
        .header("cookie", &olga.credential.1)
        .body(Body::from("{}"));
    let refused = send(&olga.proxy, request.unwrap()).await;
    assert_eq!(refused.status, StatusCode::FORBIDDEN);
}

#[tokio::test]
async fn a_save_neither_replaces_an_added_data_source_nor_ignores_a_dry_run() {
    let site = site().await;
    let admin = Client::new(&site, "cookie", site.cookie("admin").await);
    let sources =
        json!([{"uid": "prometheus", "name": "Prometheus"}, {"uid": "mimir-eu", "name": "Mimir"}]);
    site.cluster.set_response(1, "grafana", "/api/datasources", &sources);
    let by_uid = |uid: &str| json!({"type": "prometheus", "uid": uid});
    for (query, source, status) in [
        ("", by_uid("mimir-eu"), 403),
        ("", json!("Mimir"), 403),
        ("?dryRun=All", by_uid("prometheus"), 400),
        ("?fieldValidation=Ignore", by_uid("prometheus"), 200),
        ("", json!("Prometheus"), 200),
        ("", by_uid("of-another-grafana"), 200),
    ] {
        let path = format!("/apis/dashboard.grafana.app/v1/namespaces/default/dashboards{query}");
        let model = json!({"title": "Web", "panels": [{"type": "stat", "datasource": source}]});
        let response =
            admin.request("POST", &path, json!({"metadata": {"name": "web"}, "spec": model})).await;
        assert_eq!(response.status.as_u16(), status, "{query} {source}");
        assert_eq!(site.store.state().get(Kind::Dashboard, "web").is_some(), status == 200);
    }
}

#[tokio::test]
async fn a_developer_of_the_project_general_saves_in_its_folder() {
    let site = site().await;
    site.put(Kind::Project, "general", json!({})).await;
    site.put(Kind::User, "vera", json!({"role": "developer", "scope": ["project=\"general\""]}))
        .await;
    let vera = Client::new(&site, "cookie", site.cookie("vera").await);
    site.cluster.set_response(
        1,
        "grafana",
        "/api/folders/f1",
        &json!({"title": "general (project)"}),
    );
    let form = json!({"dashboard": {"title": "Web", "panels": []}, "folderUid": "f1"});
    assert_eq!(vera.request("POST", "/api/dashboards/db", form).await.status, StatusCode::OK);
    assert_eq!(site.store.state().get(Kind::Dashboard, "web").unwrap().spec["project"], "general");
}

#[tokio::test]
async fn a_developer_changes_the_annotations_of_their_own_dashboards_only() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    let dev = Client::new(site, "authorization", format!("Bearer {}", tenants.developer));
    let mine = named(Kind::Dashboard, "of-shop");
    for (id, stored, status) in [
        (1, json!({"id": 1, "dashboardUID": mine}), 200),
        (2, json!({"id": 2, "dashboardUID": named(Kind::Dashboard, CANARY)}), 403),
        (3, json!({"id": 3, "dashboardUID": null}), 403),
        (4, json!({"message": "Annotation not found"}), 403),
        (0, json!({"id": 1, "dashboardUID": mine}), 403),
    ] {
        let path = format!("/api/annotations/{id}");
        site.cluster.set_response(1, "grafana", &path, &stored);
        for method in ["PUT", "PATCH", "DELETE"] {
            let response = dev.request(method, &path, json!({"id": 1, "dashboardUID": mine})).await;
            assert_eq!(response.status.as_u16(), status, "{method} {path}");
        }
    }
    let tags = dev.request("GET", "/api/annotations/tags", Value::Null).await;
    assert_eq!(tags.json(), json!({"result": {"tags": []}}));
    let admin = Client::new(site, "cookie", site.cookie("admin").await);
    for (method, path) in [("GET", "/api/annotations/2"), ("POST", "/api/annotations/graphite")] {
        assert_eq!(dev.request(method, path, json!({})).await.status, StatusCode::FORBIDDEN);
        assert_eq!(admin.request(method, path, json!({})).await.status, StatusCode::OK);
    }
}

#[tokio::test]
async fn grafana_may_compress_the_results_of_queries_but_not_lists() {
    let site = site().await;
    let vera = Client::new(&site, "cookie", site.cookie("vera").await);
    for (request, may_compress) in
        [(Request::post("/api/ds/query"), true), (Request::get("/api/search"), false)]
    {
        let request = request
            .header("host", "mon1:8430")
            .header("origin", "http://mon1:8430")
            .header("cookie", &vera.credential.1)
            .header("accept-encoding", "gzip");
        send(&vera.proxy, request.body(Body::from(r#"{"queries": []}"#)).unwrap()).await;
        assert_eq!(vera.last().headers().contains_key("accept-encoding"), may_compress);
    }
}

#[tokio::test]
async fn a_shared_link_needs_no_database_of_grafana_and_never_leaves_it() {
    let site = site().await;
    raise_level(&site).await;
    let olga = Client::new(&site, "cookie", site.cookie("olga").await);
    let vera = Client::new(&site, "cookie", site.cookie("vera").await);
    let newer = "/apis/shorturl.grafana.app/v1beta1/namespaces/default/shorturls";
    for (api, response, path) in [
        ("/api/short-urls", json!({"uid": "a"}), "d/web?from=now-1h"),
        (newer, json!({"metadata": {"name": "b"}, "spec": {"path": "explore"}}), ""),
        ("/api/short-urls", json!({"uid": "c"}), "/elsewhere.example"),
    ] {
        site.cluster.set_response(1, "grafana", api, &response);
        assert_eq!(olga.request("POST", api, json!({"path": path})).await.json(), response);
    }
    for (uid, location) in
        [("a", "/d/web?from=now-1h"), ("b", "/explore"), ("c", ""), ("unknown", "")]
    {
        let response = vera.request("GET", &format!("/goto/{uid}?orgId=1"), Value::Null).await;
        assert_eq!(response.header("location"), location);
    }
}
