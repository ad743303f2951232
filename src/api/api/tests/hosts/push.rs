//! The push routes. `tests/it/hosts/push.rs` tests remote write with real replicas.

use crate::{
    testing::site,
    tests::tenants::{CANARY, Tenants},
};
use axum::{body::Body, http::Request};
use serde_json::{Value, json};
use std::io::Write as _;
use watchkeep_base::eventually::PATIENCE;
use watchkeep_model::Kind;
use watchkeep_web::testing::{send, site::Site};

const GROUP: &str = "/push/metrics/job/backup/instance/db1";

async fn status(site: &Site, user: &str) -> Value {
    site.call(&site.cookie(user).await, "GET", "/api/v1/jobs/cron/status", Value::Null).await.json()
}

/// Declares a sender, and returns its token.
async fn sender(site: &Site, push: Value) -> String {
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Job, "cron", json!({"project": "shop", "schedule": "1d", "push": push})).await;
    status(site, "olga").await["token"].as_str().unwrap().to_owned()
}

async fn push(
    site: &Site,
    token: &str,
    line: &str,
    encoding: &str,
    body: impl Into<Body>,
) -> (u16, String) {
    let (method, path) = line.split_once(' ').unwrap();
    let request = Request::builder().method(method).uri(path);
    let request = request
        .header("authorization", format!("Bearer {token}"))
        .header("content-encoding", encoding);
    let response = send(&site.router, request.body(body.into()).unwrap()).await;
    (response.status.as_u16(), String::from_utf8_lossy(&response.body).into_owned())
}

/// What Prometheus would scrape of the pushed series.
fn scraped(site: &Site, name: &str) -> Vec<String> {
    let text =
        watchkeep_push::metrics(&site.state.deps().unwrap().store, &format!("job:{name}")).unwrap();
    let lines =
        text.lines().filter(|line| line.contains('{') && !line.starts_with("push_time_seconds"));
    let mut lines: Vec<String> = lines.map(str::to_owned).collect();
    lines.sort();
    lines
}

#[tokio::test]
async fn put_replaces_a_group_post_its_names_and_delete_removes_it() {
    let site = site().await;
    let token = sender(&site, json!({})).await;
    let call = async |method: &str, body: &'static str| {
        let (status, _) = push(&site, &token, &format!("{method} {GROUP}"), "", body).await;
        let own = r#"{instance="db1",job="backup",sender="cron",}"#;
        (status, scraped(&site, "cron").join("; ").replace(own, ""))
    };
    assert_eq!(call("PUT", "a 1\nb{job=\"other\"} 2").await, (200, "a 1; b 2".into()));
    assert_eq!(call("POST", "b 3\r\nc 4\r\n").await, (200, "a 1; b 3; c 4".into()));
    for invalid in ["d 1\nd 2", "d 1 1700000000", "d 1\nALERTS 1", "watchkeep_sender_up 1"] {
        assert_eq!(call("PUT", invalid).await, (400, "a 1; b 3; c 4".into()), "{invalid}");
    }
    assert_eq!(call("PUT", "c 5").await, (200, "c 5".into()));
    assert_eq!(call("DELETE", "").await, (202, String::new()));
}

#[tokio::test]
async fn only_the_token_of_a_sender_pushes_and_it_can_do_nothing_else() {
    let site = site().await;
    let token = sender(&site, json!({})).await;
    assert_eq!(status(&site, "vera").await["token"], Value::Null);
    for (line, expected) in [(format!("GET /ping/{token}"), 404), ("GET /api/v1/jobs".into(), 401)]
    {
        assert_eq!(push(&site, &token, &line, "", "").await.0, expected, "{line}");
    }
    site.put(Kind::Job, "cron", json!({"project": "shop", "schedule": "1d"})).await;
    for line in [&format!("PUT {GROUP}"), "POST /push/write"] {
        for token in [&token, ""] {
            assert_eq!(push(&site, token, line, "", "a 1").await.0, 401, "{line}");
        }
    }
}

#[tokio::test]
async fn limits_are_named_and_an_expired_group_makes_room() {
    let site = site().await;
    let token = sender(&site, json!({"max_series": 3})).await;
    let put = async |job: &str| {
        push(&site, &token, &format!("PUT /push/metrics/job/{job}"), "", "a 1").await
    };
    assert_eq!(put("first").await.0, 200);
    let (code, text) = put("second").await;
    assert!(code == 400 && text.contains("limit of 3 series"), "{text}");
    let is_shown =
        async { while !status(&site, "vera").await["log"].to_string().contains("limit of 3") {} };
    tokio::time::timeout(PATIENCE, is_shown).await.expect("the refusal on its page");

    let mut bomb = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    bomb.write_all(&vec![b'\n'; 2 << 20]).unwrap();
    assert_eq!(
        push(&site, &token, &format!("PUT {GROUP}"), "gzip", bomb.finish().unwrap()).await.0,
        413
    );
    for (encoding, body, expected) in [
        ("snappy", &b"\xff\xff\xff\xff\x0f"[..], 413),
        ("snappy", b"text", 400),
        ("zstd", b"", 415),
    ] {
        assert_eq!(push(&site, &token, "POST /push/write", encoding, body).await.0, expected);
    }

    sender(&site, json!({"max_series": 3, "expiry": "1s"})).await;
    let expiry = async {
        while !scraped(&site, "cron").is_empty() {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(PATIENCE, expiry).await.expect("the group to expire");
    assert_eq!(put("second").await.0, 200);
}

#[tokio::test]
async fn a_tenant_cannot_push_into_another_project() {
    let tenants = Tenants::new().await;
    let site = &tenants.site;
    for (name, project) in [("ours", "shop"), ("theirs", "bank")] {
        let spec = json!({"title": CANARY, "project": project, "schedule": "1d", "push": {}});
        site.put(Kind::Job, name, spec).await;
    }
    assert_eq!(tenants.get("/api/v1/jobs/theirs/status").await.status, 404);
    let token = tenants.get("/api/v1/jobs/ours/status").await.json()["token"].clone();
    let line = "PUT /push/metrics/job/x/project/bank/sender/theirs";
    assert_eq!(push(site, token.as_str().unwrap(), line, "", "a{owner=\"\"} 1").await.0, 200);
    let renamed = r#"a{exported_project="bank",exported_sender="theirs",job="x",sender="ours",} 1"#;
    assert_eq!(
        (scraped(site, "ours"), scraped(site, "theirs")),
        (vec![renamed.to_owned()], vec![])
    );
}
