//! A confined developer adds services by their URLs, behind one gateway with HTTPS and a login.

use crate::harness::{
    client::Client,
    mirror::tls,
    network::SERVER,
    node::TIMEOUT,
    site::{Site, program::Program::Prometheus},
    wait::eventually,
};
use serde_json::{Value, json};
use std::{fs, path::Path, time::Instant};
use tokio::{
    io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader},
    net::TcpListener,
};

/// `ann:canary/7`
const LOGIN: &str = "Basic YW5uOmNhbmFyeS83";
const TRIAL: &str = "/api/v1/endpoints/trial";

/// Half of the requests of `/cart/1` fail, and none of `/cart/2`. Both also count their calls to another service.
async fn gateway(ca_file: &Path) -> String {
    let listener = TcpListener::bind((SERVER, 0)).await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let acceptor = tls(ca_file);
    let started = Instant::now();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let acceptor = acceptor.clone();
            tokio::spawn(async move {
                let mut stream = BufReader::new(acceptor.accept(stream).await?);
                let mut head = String::new();
                while stream.read_line(&mut head).await? > 2 {}
                let count = started.elapsed().as_millis() / 10;
                let code = if head.starts_with("GET /cart/1?as=text ") { 500 } else { 204 };
                let body = format!(
                    "http_requests_total{{code=\"200\"}} {count}\nhttp_requests_total{{code=\"{code}\"}} {count}\n\
                     pay_requests_total{{code=\"200\"}} {count}\n"
                );
                let status = if head.contains(LOGIN) { 200 } else { 401 };
                let length = body.len();
                let response = format!(
                    "HTTP/1.1 {status} -\r\ncontent-length: {length}\r\nconnection: close\r\n\r\n{body}"
                );
                stream.write_all(response.as_bytes()).await?;
                stream.shutdown().await
            });
        }
    });
    address
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn urls_with_a_login_are_tested_scraped_and_read_as_replicas() {
    let site = Site::builder().programs(&[Prometheus]).intervals(2, 2).start().await;
    let ca_file = site.dir().join("ca.pem");
    let server = gateway(&ca_file).await;
    let ca = fs::read_to_string(ca_file).unwrap();
    site.change_settings(json!({"developers_edit_targets": true, "outgoing": {"allow": [server]}}))
        .await;
    site.put("projects/shop", json!({})).await;
    site.put("projects/bank", json!({})).await;
    let developer = site.with_token(&site.project_token("shop", "developer").await);
    let stranger = site.with_token(&site.project_token("bank", "developer").await);
    let url = |login: &str, replica: u8| format!("https://{login}{server}/cart/{replica}?as=text");
    let urls = [1, 2].map(|replica| url("ann:canary%2F7@", replica));

    let spec = json!({"job": "app", "project": "shop", "targets": urls, "scrape": {"ca": ca}});
    let job = json!({"kind": "scrape-job", "name": "app", "spec": {}});
    let documents = json!([job, {"kind": "target", "name": "cart", "spec": spec}]);
    let applied = developer.request_until_accepted("POST", "/api/v1/apply", documents).await;
    let stored = developer.get("/api/v1/targets/cart").await.unwrap();
    assert!(!format!("{applied}{stored}").contains("canary"), "{applied} {stored}");

    for (trial, finding) in [
        (json!({"address": urls[0], "ca": ca}), "requests"),
        (json!({"address": url("", 1), "insecure": true}), "login"),
        (json!({"address": urls[0]}), "unreachable"),
    ] {
        let result = developer.post(TRIAL, trial).await;
        assert_eq!(result["finding"], finding, "{result}");
        assert!(!result.to_string().contains("canary"), "{result}");
    }
    let refusal =
        stranger.request("POST", TRIAL, json!({"address": url("", 3)})).await.unwrap_err();
    assert!(refusal.contains("WK-1029"), "{refusal}");
    the_command_line_tests_too(&site, &url("", 1));

    let has_shares =
        |list: &Value| [0, 1].iter().all(|n| list["items"][n]["failed_share"].is_f64());
    let list = developer.get_until("/api/v1/monitors?sort=name", has_shares).await;
    let [failing, healthy] = [0, 1].map(|n| &list["items"][n]);
    assert_eq!(failing["labels"]["instance"], url("", 1));
    assert_eq!([&failing["failed_share"], &healthy["failed_share"]], [0.5, 0.0], "{list}");
    let id = failing["id"].as_str().unwrap();
    reads_replicas_together_and_another_counter(&developer, id).await;
    is_backtested_once_it_lacks_the_alert(&site, &developer, id).await;
}

fn the_command_line_tests_too(site: &Site, url: &str) {
    let file = crate::harness::write_private(&site.dir().join("password"), "canary/7\n");
    let password = format!("password={}", file.display());
    let test = ["monitor", "endpoint", url, "--test", "--set", "insecure=true"];
    assert!(site.cli(&test).unwrap_err().contains("--set user="));
    let printed = site
        .cli(&[&test[..], &["--set", "user=ann", "--secret-file", &password]].concat())
        .unwrap();
    assert!(printed.contains("3 series; requests are read from http_requests_total"), "{printed}");
}

async fn reads_replicas_together_and_another_counter(developer: &Client, id: &str) {
    let path = format!("/api/v1/monitors/{id}/requests");
    let share =
        |page: &Value| page["failed"].as_f64().unwrap() / page["requests"].as_f64().unwrap();
    let alone = developer.get(&path).await.unwrap();
    let together = developer.get(&format!("{path}?replicas=true")).await.unwrap();
    assert!(share(&alone) > 0.49 && (0.1..0.4).contains(&share(&together)), "{alone} {together}");
    assert_eq!(alone["n_replicas"], 2);

    let matchers = [r#"source="http_requests_total""#];
    let spec = json!({"project": "shop", "alert": "RequestsFail", "monitors": [id], "matchers": matchers, "never": true});
    developer.put("thresholds/own-calls", spec).await;
    let page = developer.get(&path).await.unwrap();
    assert_eq!(
        [&page["metric"], &page["ignoring"]["name"]],
        ["pay_requests_total", "own-calls"],
        "{page}"
    );
}

async fn is_backtested_once_it_lacks_the_alert(site: &Site, developer: &Client, id: &str) {
    developer.delete("thresholds/own-calls").await;
    site.delete_alerts_of_pack("requests").await;
    let page = developer.get(&format!("/api/v1/monitors/{id}/requests")).await.unwrap();
    let expr = format!("{} > 0.05", page["past_errors"].as_str().unwrap());
    eventually("the backtest to fire", TIMEOUT, || async {
        let preview =
            developer.post("/api/v1/rules/preview", json!({"project": "shop", "expr": expr})).await;
        (preview["n_firings"] == 1).then_some(()).ok_or_else(|| preview["warnings"].to_string())
    })
    .await;
}
