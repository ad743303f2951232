//! Imports through the API: plans, their confirmation, files with problems, and permissions.

use crate::testing::site;
use crate::tests::{tenants::create_token, *};
use base64::Engine as _;
use serde_json::json;
use watchkeep_model::{Kind, spec::RoleName};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

const PATH: &str = "/api/v1/import?project=shop";

async fn shop() -> (Site, String) {
    let site = site().await;
    site.put(Kind::Project, "shop", json!({})).await;
    site.put(Kind::ScrapeJob, "node", json!({})).await;
    let olga = site.cookie("olga").await;
    (site, olga)
}

/// Sends one raw file, as `curl --data-binary` does.
async fn upload(site: &Site, cookie: &str, path: &str, file: &[u8]) -> TestResponse {
    let request = Request::post(path)
        .header("host", "mon1:8420")
        .header("origin", "http://mon1:8420")
        .header("cookie", cookie)
        .header("x-wk-request", "1")
        .header("content-type", "application/x-www-form-urlencoded");
    send(&site.router, request.body(Body::from(file.to_vec())).unwrap()).await
}

fn actions(response: &Value) -> Vec<String> {
    let objects = response["files"].as_array().unwrap().iter().flat_map(|file| {
        file["objects"].as_array().unwrap().iter().map(|object| {
            format!("{} {}", object["action"].as_str().unwrap(), object["name"].as_str().unwrap())
        })
    });
    objects.collect()
}

#[tokio::test]
async fn an_update_needs_the_confirmed_plan() {
    let (site, olga) = shop().await;
    let list = b"ip,port,rack\n10.0.0.5,9100,a1\n";
    let dry = upload(&site, &olga, &format!("{PATH}&dry_run=true"), list).await.json();
    assert_eq!(
        (actions(&dry), &dry["index"]),
        (vec!["create 10-0-0-5-9100".to_owned()], &Value::Null)
    );
    let file = &dry["files"][0];
    assert_eq!((&file["kind"], &file["encoding"]), (&json!("targets"), &json!("UTF-8")));
    assert_eq!(file["objects"][0]["spec"]["labels"], json!({"rack": "a1"}));
    assert_eq!(site.store.state().of(Kind::Target).count(), 0);
    let first = upload(&site, &olga, PATH, list).await;
    assert_eq!(first.header("x-wk-index"), first.json()["index"].as_str().unwrap());
    assert_eq!(
        actions(&upload(&site, &olga, PATH, list).await.json()),
        ["unchanged 10-0-0-5-9100"]
    );
    let changed = b"ip,port,rack\n10.0.0.5,9100,b2\n";
    let refused = upload(&site, &olga, PATH, changed).await;
    assert_eq!(refused.status, StatusCode::CONFLICT);
    let plan = upload(&site, &olga, &format!("{PATH}&dry_run=true"), changed).await.json();
    assert_eq!(actions(&plan), ["update 10-0-0-5-9100"]);
    let confirmed = format!("{PATH}&plan={}", plan["plan"].as_str().unwrap());
    assert_eq!(upload(&site, &olga, &confirmed, list).await.status, StatusCode::CONFLICT);
    assert_eq!(upload(&site, &olga, &confirmed, changed).await.status, StatusCode::OK);
    let stored = site.store.state();
    assert_eq!(stored.get(Kind::Target, "10-0-0-5-9100").unwrap().spec["labels"]["rack"], "b2");
}

#[tokio::test]
async fn a_file_with_problems_is_left_out_and_the_others_are_imported() {
    let (site, olga) = shop().await;
    let good = "groups:\n- name: good\n  rules:\n  - {record: 'a:b', expr: 'sum(up)'}\n";
    let bad = good.replace("good", "bad").replace("sum(up)", "sum(up");
    let list = "10.0.0.5:9100\n10.0.0.300\n";
    let encode = |text: &str| base64::engine::general_purpose::STANDARD.encode(text);
    let files = [("good.yml", good), ("bad.yml", bad.as_str()), ("list", list)];
    let files = files.map(|(file, text)| json!({"file": file, "content": encode(text)}));
    let body = json!({ "files": files });
    let response = site.call(&olga, "POST", PATH, body.clone()).await.json();
    let problems: Vec<(Value, Value)> = response["files"]
        .as_array()
        .unwrap()
        .iter()
        .map(|file| (file["left_out"].clone(), file["problems"][0]["line"].clone()))
        .collect();
    assert_eq!(
        problems,
        [(json!(false), json!(null)), (json!(true), json!(4)), (json!(true), json!(2))]
    );
    let state = site.store.state();
    assert_eq!((state.of(Kind::RuleGroup).count(), state.of(Kind::Target).count()), (1, 0));
    let partial = site.call(&olga, "POST", &format!("{PATH}&partial=true"), body).await;
    assert_eq!(partial.status, StatusCode::OK);
    let state = site.store.state();
    assert_eq!((state.of(Kind::RuleGroup).count(), state.of(Kind::Target).count()), (1, 1));
}

#[tokio::test]
async fn a_password_becomes_the_value_of_a_secret_once() {
    let (site, olga) = shop().await;
    let file = b"scrape_configs:\n- job_name: db\n  basic_auth: {username: u, password: hush}\n  static_configs: [{targets: ['db.example:9104']}]\n";
    let value = || site.store.row(Space::Secret, b"scrape-db").unwrap();
    let dry = upload(&site, &olga, &format!("{PATH}&dry_run=true"), file).await;
    assert!(String::from_utf8_lossy(&dry.body).contains("the value of secret/scrape-db"));
    assert!(value().is_none());
    let done = upload(&site, &olga, PATH, file).await;
    assert_eq!(done.status, StatusCode::OK);
    assert!(!String::from_utf8_lossy(&done.body).contains("hush"));
    let job = site.store.state().get(Kind::ScrapeJob, "db").unwrap().spec.clone();
    assert_eq!(job["basic_auth"]["password_secret"], "scrape-db");
    let first = value().unwrap().0;
    let again = upload(&site, &olga, PATH, file).await.json();
    assert!(!actions(&again).iter().any(|it| it.starts_with("update")), "{again}");
    assert_eq!(value().unwrap().0, first);
}

#[tokio::test]
async fn a_new_secret_value_needs_confirmation_and_is_never_shown() {
    let (site, olga) = shop().await;
    let file = |password: &str| {
        format!(
            "scrape_configs:\n- job_name: db\n  basic_auth: {{username: u, password: {password}}}\n  static_configs: [{{targets: ['db.example:9104']}}]\n"
        )
    };
    let old = file("hush");
    let new = file("whisper");
    let value = || (site.state.deps().unwrap().secret_value)("scrape-db").unwrap().expose().clone();
    assert_eq!(upload(&site, &olga, PATH, old.as_bytes()).await.status, StatusCode::OK);
    let refused = upload(&site, &olga, PATH, new.as_bytes()).await;
    assert_eq!((refused.status, value()), (StatusCode::CONFLICT, "hush".to_owned()));
    let dry = format!("{PATH}&dry_run=true");
    let plan = upload(&site, &olga, &dry, new.as_bytes()).await;
    let text = String::from_utf8_lossy(&plan.body).into_owned();
    assert!(!text.contains("hush") && !text.contains("whisper"), "{text}");
    assert!(actions(&plan.json()).contains(&"update scrape-db".to_owned()), "{text}");
    let confirmed = format!("{PATH}&plan={}", plan.json()["plan"].as_str().unwrap());
    let third = upload(&site, &olga, &confirmed, file("murmur").as_bytes()).await;
    assert_eq!((third.status, value()), (StatusCode::CONFLICT, "hush".to_owned()));
    assert_eq!(upload(&site, &olga, &confirmed, new.as_bytes()).await.status, StatusCode::OK);
    assert_eq!(value(), "whisper");
    // Setting a value that is missing is also a change, but needs no confirmation, since it replaces nothing.
    let lost = vec![Change::DeleteRow(Space::Secret, "scrape-db".into())];
    site.state.deps().unwrap().write("test", "", Vec::new(), lost).await.unwrap();
    let plan = upload(&site, &olga, &dry, new.as_bytes()).await.json();
    assert!(actions(&plan).contains(&"update scrape-db".to_owned()), "{plan}");
    assert_eq!(upload(&site, &olga, PATH, new.as_bytes()).await.status, StatusCode::OK);
    assert_eq!(value(), "whisper");
}

#[tokio::test]
async fn an_import_does_not_reveal_whether_a_guess_matches_another_users_secret() {
    let (site, olga) = shop().await;
    let admin = site.cookie("admin").await;
    let file = b"scrape_configs:\n- job_name: db\n  basic_auth: {username: u, password: hush}\n  static_configs: [{targets: ['db.example:9104']}]\n";
    assert_eq!(upload(&site, &admin, PATH, file).await.status, StatusCode::OK);
    let dry = format!("{PATH}&dry_run=true");
    let guessed = upload(&site, &olga, &dry, file).await.json();
    assert!(actions(&guessed).contains(&"update scrape-db".to_owned()), "{guessed}");
    let known = upload(&site, &admin, &dry, file).await.json();
    assert!(!actions(&known).iter().any(|it| it.starts_with("update")), "{known}");
}

#[tokio::test]
async fn a_shared_rule_that_drops_the_project_label_warns() {
    let (site, olga) = shop().await;
    let warned = async |expr: &str| {
        let file = format!("groups:\n- name: all\n  rules:\n  - {{alert: A, expr: '{expr}'}}\n");
        let dry = upload(&site, &olga, &format!("{PATH}&dry_run=true"), file.as_bytes()).await;
        let warnings = dry.json()["warnings"].as_array().unwrap().clone();
        warnings.iter().any(|it| it.as_str().unwrap().contains("WK-1043"))
    };
    assert!(warned("sum by (job) (up) == 0").await);
    assert!(!warned("sum by (project, job) (up) == 0").await);
    assert!(!warned("sum(up{project=\"shop\"}) == 0").await, "that one belongs to the project");
}

#[tokio::test]
async fn a_projects_list_creates_the_job_that_it_needs() {
    let (site, _) = shop().await;
    let token = create_token(&site, "ci", RoleName::Operator, &["project=\"shop\""]).await;
    let upload = async |job: &str, address: &str| {
        let path = format!("{PATH}&job={job}&file=hosts.json");
        site.bearer(&token, "POST", &path, json!([{"ip": address, "port": 1}])).await
    };
    // A new job, and an existing one without settings.
    for (job, address) in [("till", "10.0.0.5"), ("node", "10.0.0.6")] {
        let created = upload(job, address).await.json();
        assert!(created["index"].is_string(), "{created}");
        assert_eq!(created["files"][0]["problems"], json!([]), "{created}");
    }
    assert_eq!(*site.store.state().get(Kind::ScrapeJob, "till").unwrap().spec, json!({}));
    site.put(Kind::ScrapeJob, "vault", json!({"metrics_path": "/of-bank"})).await;
    let refused = upload("vault", "10.0.0.7").await.json();
    let problem = refused["files"][0]["problems"][0]["message"].as_str().unwrap();
    assert!(problem.contains("choose another name"), "{refused}");
    assert_eq!(site.store.state().of(Kind::Target).count(), 2);
}

#[tokio::test]
async fn a_viewer_cannot_import() {
    let (site, _) = shop().await;
    let vera = site.cookie("vera").await;
    let response = upload(&site, &vera, PATH, b"10.0.0.5:9100").await;
    assert_eq!(response.status, StatusCode::FORBIDDEN);
    assert_eq!(site.store.state().of(Kind::Target).count(), 0);
}

#[tokio::test]
async fn importing_again_keeps_the_labels_of_objects() {
    let (site, olga) = shop().await;
    let job = json!({"kind": "scrape-job", "name": "app", "labels": {"team": "web"}, "spec": {}});
    super::applied(&site, &olga, "", job).await;
    let file = b"scrape_configs:\n- job_name: app\n  metrics_path: /own\n";
    let plan = upload(&site, &olga, &format!("{PATH}&dry_run=true"), file).await.json();
    assert_eq!(plan["files"][0]["objects"][0]["labels"], json!({"team": "web"}), "{plan}");
    let confirmed = format!("{PATH}&plan={}", plan["plan"].as_str().unwrap());
    assert_eq!(upload(&site, &olga, &confirmed, file).await.status, StatusCode::OK);
    let state = site.store.state();
    let job = state.get(Kind::ScrapeJob, "app").unwrap();
    assert_eq!((job.spec["metrics_path"].as_str(), job.labels.len()), (Some("/own"), 1));
}

#[tokio::test]
async fn an_upload_above_the_limit_is_refused_before_its_body_is_read() {
    let (site, olga) = shop().await;
    let request = Request::post(format!("{PATH}&file=big.csv"))
        .header("host", "mon1:8420")
        .header("origin", "http://mon1:8420")
        .header("cookie", &olga)
        .header("x-wk-request", "1")
        .header("content-length", 200 << 20);
    let refused = send(&site.router, request.body(Body::empty()).unwrap()).await;
    assert_eq!(refused.status, StatusCode::PAYLOAD_TOO_LARGE);
    assert_eq!(refused.json()["detail"], "big.csv is too large: one import takes at most 16 MiB");
    let files = vec![json!({"file": "a.csv", "content": ""}); 1_001];
    let refused = site.call(&olga, "POST", PATH, json!({ "files": files })).await;
    assert_eq!(refused.status, StatusCode::PAYLOAD_TOO_LARGE);
    let rows = "10.0.0.5\n".repeat(100_000);
    let plan = upload(&site, &olga, &format!("{PATH}&dry_run=true"), rows.as_bytes()).await.json();
    let problem = plan["files"][0]["problems"][0]["message"].as_str().unwrap();
    assert!(
        problem.contains("100000 lines") && problem.contains("at most 20000 hosts"),
        "{problem}"
    );
}
