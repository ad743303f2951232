//! Lists, objects, history, events, and public documents.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_model::Kind;
use watchkeep_web::testing::site::*;

pub(crate) async fn seed(site: &Site) {
    for (project, department, environment) in
        [("shop", "sales", "production"), ("crm", "sales", "test"), ("lab", "research", "test")]
    {
        let spec = json!({"department": department, "environment": environment, "owner": "ann"});
        site.put(Kind::Project, project, spec).await;
        for n in 0..3 {
            let address = format!("10.0.0.{n}:9100");
            let spec = json!({"job": "node", "project": project, "targets": [address]});
            site.put(Kind::Target, &format!("{project}-{n}"), spec).await;
        }
    }
}

fn names(response: &TestResponse) -> Vec<String> {
    let json = response.json();
    let items = json["items"].as_array().unwrap().iter();
    items.map(|item| item["name"].as_str().unwrap().to_owned()).collect()
}

#[tokio::test]
async fn lists_are_paged_filtered_by_scope_searched_and_sorted() {
    let site = site().await;
    seed(&site).await;
    let vera = site.cookie("vera").await;
    let get = |query: &str| {
        let path = format!("/api/v1/targets{query}");
        let site = &site;
        let vera = vera.clone();
        async move { site.call(&vera, "GET", &path, Value::Null).await }
    };
    let first = get("?limit=5").await;
    assert_eq!((first.json()["total"].as_u64(), names(&first).len()), (Some(9), 5));
    let cursor = first.json()["next"].as_str().unwrap().to_owned();
    let rest = get(&format!("?limit=5&cursor={cursor}")).await;
    assert_eq!((names(&rest).len(), rest.json()["next"].is_null()), (4, true));
    assert_eq!(
        names(&get("?department=sales&environment=test").await),
        ["crm-0", "crm-1", "crm-2"]
    );
    assert_eq!(names(&get("?project=lab&sort=-name").await), ["lab-2", "lab-1", "lab-0"]);
    assert_eq!(names(&get("?q=SHOP%200.2:").await), ["shop-2"]);
    assert_eq!(get("?department=none").await.json()["total"], 0);
    for bad in ["?limit=0", "?colour=red", "?sort=colour", "?label=x", "?offset=-1"] {
        let response = get(bad).await;
        assert_eq!(response.status, StatusCode::BAD_REQUEST, "{bad}");
        assert_eq!(response.json()["code"], "WK-2002", "{bad}");
    }
}

#[tokio::test]
async fn an_object_has_an_etag_for_conditional_requests() {
    let site = site().await;
    seed(&site).await;
    let vera = site.cookie("vera").await;
    let response = site.call(&vera, "GET", "/api/v1/projects/shop", Value::Null).await;
    let object = response.json();
    let tag = response.header("etag").to_owned();
    assert_eq!(tag, format!("\"{}\"", object["revision"].as_str().unwrap()));
    assert_eq!(object["spec"]["department"], "sales");
    assert!(response.header("x-wk-index").parse::<u64>().unwrap() > 0);
    let request =
        Request::get("/api/v1/projects/shop").header("cookie", &vera).header("if-none-match", tag);
    let again = send(&site.router, request.body(Body::empty()).unwrap()).await;
    assert_eq!((again.status, again.body.len()), (StatusCode::NOT_MODIFIED, 0));
    for missing in ["/api/v1/projects/none", "/api/v1/projects/NOT%20A%20NAME"] {
        let response = site.call(&vera, "GET", missing, Value::Null).await;
        assert_eq!(
            (response.status, response.json()["code"].as_str()),
            (StatusCode::NOT_FOUND, Some("WK-2006"))
        );
    }
}

#[tokio::test]
async fn a_read_waits_for_the_requested_index() {
    let site = site().await;
    let vera = site.cookie("vera").await;
    let index = site.put(Kind::Project, "late", json!({})).await;
    for (expected, status) in
        [(index.to_string(), StatusCode::OK), ("x".into(), StatusCode::BAD_REQUEST)]
    {
        let request = Request::get("/api/v1/projects/late?consistency=strong")
            .header("cookie", &vera)
            .header("x-wk-min-index", expected);
        let request = if status == StatusCode::OK {
            request
        } else {
            Request::get("/api/v1/projects").header("cookie", &vera).header("x-wk-min-index", "x")
        };
        let response = send(&site.router, request.body(Body::empty()).unwrap()).await;
        if status == StatusCode::OK {
            // A single object accepts no parameter except `consistency`, which every read accepts.
            assert!(
                response.status == StatusCode::OK,
                "{}",
                String::from_utf8_lossy(&response.body)
            );
        } else {
            assert_eq!(response.status, status);
        }
    }
}

#[tokio::test]
async fn history_shows_author_and_difference_in_whole_revisions() {
    let site = site().await;
    seed(&site).await;
    site.put(Kind::Project, "shop", json!({"department": "marketing"})).await;
    let vera = site.cookie("vera").await;
    let path = "/api/v1/history?kind=project&name=shop";
    let response = site.call(&vera, "GET", path, Value::Null).await;
    let items = response.json()["items"].clone();
    assert_eq!(
        (items[0]["action"].as_str(), items[1]["action"].as_str()),
        (Some("update"), Some("create"))
    );
    let diff = items[0]["diff"].as_str().unwrap();
    assert!(
        diff.contains("-  department: sales") && diff.contains("+  department: marketing"),
        "{diff}"
    );
    let revision = items[0]["revision"].as_str().unwrap();
    let one = site.call(&vera, "GET", &format!("/api/v1/history/{revision}"), Value::Null).await;
    assert_eq!(one.json()["items"].as_array().unwrap().len(), 1);
    // Accounts were made in one revision; viewers do not see them, admins see all three.
    let all = site.call(&vera, "GET", "/api/v1/history?limit=1000", Value::Null).await;
    assert!(all.json()["items"].as_array().unwrap().iter().all(|i| i["kind"] != "user"));
    let admin = site.cookie("admin").await;
    let mut cursor = String::new();
    let mut users = 0;
    loop {
        let path = format!("/api/v1/history?limit=1{cursor}");
        let page = site.call(&admin, "GET", &path, Value::Null).await.json();
        users += page["items"].as_array().unwrap().iter().filter(|i| i["kind"] == "user").count();
        match page["next"].as_str() {
            Some(next) => cursor = format!("&cursor={next}"),
            None => break,
        }
    }
    assert_eq!(users, 3);
}

#[tokio::test]
async fn an_alerts_link_to_its_expression_redirects_to_the_portal_without_a_sign_in() {
    let target = "graph?g0.expr=up%7Bjob%3D%22a%22%7D+%3D%3D+0&g0.tab=1";
    for base_path in ["/", "/wk/"] {
        let (_, waiting) = watch::channel(String::new());
        let state = AppState::new(Settings { base_path: base_path.into(), ..settings() }, waiting);
        let response = get(&service(&state), &format!("{base_path}prometheus/{target}")).await;
        assert_eq!(response.status, StatusCode::SEE_OTHER);
        assert_eq!(response.header("location"), format!("{base_path}{target}"));
    }
}

#[tokio::test]
async fn events_report_changes_and_resume_from_the_last_id() {
    use futures_util::StreamExt as _;
    let site = site().await;
    let vera = site.cookie("vera").await;
    let before = site.put(Kind::Project, "one", json!({})).await;
    let index = site.put(Kind::Project, "two", json!({})).await;
    let request = Request::get("/api/v1/events")
        .header("cookie", &vera)
        .header("last-event-id", before.to_string());
    let response = site.router.clone().oneshot(request.body(Body::empty()).unwrap()).await.unwrap();
    assert_eq!(response.headers()["content-type"], "text/event-stream");
    let mut stream = response.into_body().into_data_stream();
    let mut text = String::new();
    let received = async {
        while !text.contains("project/two") {
            text.push_str(&String::from_utf8_lossy(&stream.next().await.unwrap().unwrap()));
        }
    };
    tokio::time::timeout(watchkeep_store::testing::PATIENCE, received)
        .await
        .expect("an event in time");
    assert!(text.contains("retry: 3000") && text.contains(&format!("id: {index}")), "{text}");
    assert!(!text.contains("project/one"), "{text}");
}

#[tokio::test]
async fn a_client_with_an_index_from_the_future_is_told_to_reload_everything() {
    use futures_util::StreamExt as _;
    let site = site().await;
    let vera = site.cookie("vera").await;
    let request = Request::get("/api/v1/events").header("cookie", &vera);
    let request = request.header("last-event-id", "99999999").body(Body::empty()).unwrap();
    let response = site.router.clone().oneshot(request).await.unwrap();
    let mut stream = response.into_body().into_data_stream();
    let mut text = String::new();
    let received = async {
        while !text.contains(r#""topics":["*"]"#) {
            text.push_str(&String::from_utf8_lossy(&stream.next().await.unwrap().unwrap()));
        }
    };
    tokio::time::timeout(watchkeep_store::testing::PATIENCE, received).await.expect("told in time");
}

#[tokio::test]
async fn schemas_and_the_document_are_served() {
    let site = site().await;
    let vera = site.cookie("vera").await;
    let schema = site.call(&vera, "GET", "/api/v1/schemas/rule-group", Value::Null).await.json();
    assert_eq!(schema["title"], "rule-group");
    let unknown = site.call(&vera, "GET", "/api/v1/schemas/nothing", Value::Null).await;
    assert_eq!(unknown.status, StatusCode::NOT_FOUND);
    let document = site.call(&vera, "GET", "/api/v1/openapi.json", Value::Null).await.json();
    assert!(document["paths"]["/api/v1/rule-groups/{name}"]["get"].is_object());
}

#[tokio::test]
async fn the_manual_is_the_public_portal_page_and_codes_have_their_own_pages() {
    let site = site().await;
    let vera = site.cookie("vera").await;
    let read = async |path: &str| {
        let response = site.call(&vera, "GET", path, Value::Null).await;
        (response.status, String::from_utf8_lossy(&response.body).into_owned())
    };
    let (_, code) = read("/help/WK-2030").await;
    assert!(code.contains("No quorum"), "{code}");
    let (_, all) = read("/help/codes").await;
    assert!(all.contains("<a href=\"WK-2030\">"), "{all}");
    assert_eq!(read("/help/install").await.0, StatusCode::NOT_FOUND);
    // The page is the same with and without a session; it offers the sign-in.
    let (status, page) = read("/help?page=install").await;
    let anonymous = Request::get("/help").body(Body::empty()).unwrap();
    let anonymous = send(&site.router, anonymous).await;
    assert_eq!((status, anonymous.status), (StatusCode::OK, StatusCode::OK));
    for page in [page.as_bytes(), anonymous.body.as_slice()] {
        assert!(page.starts_with(b"<!doctype html>") || page.starts_with(b"<!DOCTYPE html>"));
        assert!(!String::from_utf8_lossy(page).contains("WK-2030"));
    }
}
