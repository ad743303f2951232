//! The ping URLs of jobs.

use crate::{
    testing::site,
    tests::tenants::{CANARY, Tenants, all_objects},
};
use axum::{body::Body, http::Request};
use serde_json::{Value, json};
use watchkeep_base::clock::now;
use watchkeep_model::Kind;
use watchkeep_web::testing::send;

#[tokio::test]
async fn reports_are_stored_for_the_right_address_and_only_writers_learn_it() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    let vera = site.cookie("vera").await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Job, "backup", json!({"project": "shop", "schedule": "1d"})).await;
    let status = async |cookie| {
        site.call(cookie, "GET", "/api/v1/jobs/backup/status", Value::Null).await.json()
    };
    let address = status(&olga).await["address"].as_str().unwrap().to_owned();
    let path = &address[address.find("/ping/").unwrap()..];
    assert!(status(&olga).await["command"].as_str().unwrap().contains(&address));
    assert!(!status(&vera).await.to_string().contains(path));
    let call = async |method: &str, ending: &str, body: Vec<u8>| {
        let request = Request::builder().method(method).uri(format!("{path}{ending}"));
        let response = send(&site.router, request.body(Body::from(body)).unwrap()).await;
        assert!(!String::from_utf8_lossy(&response.body).contains(&path[6..]));
        response.status.as_u16()
    };

    assert_eq!(call("HEAD", "", Vec::new()).await, 200);
    let succeeded = status(&vera).await["last_success"].clone();
    assert!(succeeded.is_string());
    assert_eq!(
        call("POST", "/3?rid=1", [b"\xff".as_slice(), &[b'x'; 5_000_000]].concat()).await,
        200
    );
    assert_eq!(call("POST", "/log", b"note".into()).await, 200);
    let failed = status(&vera).await;
    assert_eq!((&failed["last"]["exit_code"], &failed["last_success"]), (&json!(3), &succeeded));
    assert_eq!(failed["last"]["output"].as_str().unwrap().chars().count(), 10_000);
    assert_eq!(failed["log"]["output"], "note");

    for (ending, expected) in [("/256", 400), ("/finished", 400), ("0", 404), ("/0/0", 404)] {
        assert_eq!(call("GET", ending, Vec::new()).await, expected, "{ending}");
    }
    site.put(Kind::Job, "backup", json!({"project": "shop", "schedule": "1d", "generation": 1}))
        .await;
    assert_eq!(call("GET", "", Vec::new()).await, 404);
    assert_eq!(status(&vera).await["last"], failed["last"]);

    assert_eq!(failed["paused"], false);
    site.put(Kind::Pause, "backup", json!({"project": "shop", "monitor": "job:backup"})).await;
    assert_eq!(status(&vera).await["paused"], true);
}

#[tokio::test]
async fn a_run_lasts_from_its_start_to_its_failure() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Job, "backup", json!({"project": "shop", "schedule": "1d"})).await;
    let status =
        async || site.call(&olga, "GET", "/api/v1/jobs/backup/status", Value::Null).await.json();
    let address = status().await["address"].as_str().unwrap().to_owned();
    let report = async |ending: &str| {
        let request =
            Request::post(format!("{}{ending}", &address[address.find("/ping/").unwrap()..]));
        assert_eq!(send(&site.router, request.body(Body::empty()).unwrap()).await.status, 200);
        status().await
    };
    // A start in the millisecond of the job's creation would count as older than the job.
    let created = now();
    while now() == created {
        tokio::task::yield_now().await;
    }
    let started = report("/start").await;
    assert!(started["running_since"].is_string() && started["last"].is_null(), "{started}");
    let failed = report("/fail").await;
    assert!(failed["running_since"].is_null() && failed["duration_ms"].is_u64(), "{failed}");
    assert_eq!((&failed["last"]["exit_code"], &failed["last_success"]), (&json!(1), &Value::Null));
    assert!(report("/").await["last_success"].is_string());
}

#[tokio::test]
async fn a_good_run_hides_neither_a_hung_one_nor_a_failure() {
    let site = site().await;
    let olga = site.cookie("olga").await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::Job, "backup", json!({"project": "shop", "schedule": "1d"})).await;
    let status =
        async || site.call(&olga, "GET", "/api/v1/jobs/backup/status", Value::Null).await.json();
    let address = status().await["address"].as_str().unwrap().to_owned();
    let report = async |ending: &str| {
        let request =
            Request::post(format!("{}{ending}", &address[address.find("/ping/").unwrap()..]));
        assert_eq!(send(&site.router, request.body(Body::empty()).unwrap()).await.status, 200);
        status().await
    };
    let hung = report("/start?rid=hung").await["running_since"].clone();
    assert!(hung.is_string());
    report("/7?rid=bad").await;
    report("/start?create=1&rid=GOOD").await;
    let after = report("?rid=good").await;
    assert!(after["running_since"] == hung && after["duration_ms"].is_u64(), "{after}");
    assert_eq!(
        (&after["last"]["exit_code"], &after["last_failure"]["exit_code"]),
        (&json!(0), &json!(7))
    );
    assert_eq!(report("/0?rid=hung").await["running_since"], Value::Null);
    assert!(report("/start?rid=../end&rid=").await["last"].is_object(), "an id names no other row");
}

#[tokio::test]
async fn a_tenant_writes_only_the_jobs_of_its_project() {
    let tenants = Tenants::new().await;
    let job = |project: &str| json!({"project": project, "schedule": "1h"});
    let theirs = format!("/api/v1/jobs/{CANARY}-backup");
    let before = all_objects(&tenants);
    let refused = [
        tenants.put("/api/v1/jobs/new", job("bank")).await,
        tenants.put("/api/v1/jobs/of-shop-backup", job("bank")).await,
        tenants.put(&theirs, job("shop")).await,
        tenants.site.bearer(&tenants.developer, "DELETE", &theirs, Value::Null).await,
    ];
    for response in refused {
        assert!(response.status.is_client_error(), "{}", response.json());
    }
    assert_eq!(all_objects(&tenants), before);
    assert!(tenants.put("/api/v1/jobs/new", job("shop")).await.status.is_success());
}

#[tokio::test]
async fn the_job_of_another_project_does_not_exist() {
    let response = Tenants::new().await.get(&format!("/api/v1/jobs/{CANARY}-backup/status")).await;
    assert_eq!(response.status, 404);
}
