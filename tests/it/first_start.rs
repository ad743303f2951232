//! Three nodes embedded in another vendor's product. Their whole initial state comes from the conf file, and users
//! reach them through that product's web server, below a path and under another brand.

use crate::harness::{
    network::SERVER,
    node::{Node, NodeConfig, TIMEOUT},
    program,
    wait::eventually,
};
use axum::{
    Router,
    body::{Body, to_bytes},
    extract::Request,
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse as _, Response},
};
use serde_json::{Value, json};
use std::{
    fs,
    io::Write as _,
    net::SocketAddr,
    path::Path,
    process::{Command, Stdio},
    time::Duration,
};
use tokio::net::TcpListener;

const PASSWORD: &str = "seven green bottles";
const LOGO: &str = "<svg xmlns=\"http://www.w3.org/2000/svg\"/>";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_file_starts_a_cluster_below_a_path_of_another_product() {
    let _ = rustls::crypto::ring::default_provider().install_default();
    let dir = tempfile::tempdir().unwrap();
    let [node, second, third] = configs(dir.path(), "Plant 7").map(NodeConfig::start);
    let proxy = Proxy::in_front_of(&node).await;

    let cookie = proxy.signs_in().await;
    assert_eq!(proxy.name_of_the_site(&cookie).await, "Plant 7");
    let (status, project) = proxy.get("/monitor/api/v1/projects/line-3", &cookie).await;
    assert_eq!((status, &project["spec"]["title"]), (200, &json!("Line 3")));
    proxy.shows_the_page_under_its_name().await;
    assert_eq!(proxy.get("/api/v1/session", &cookie).await.0, 404, "that is the other product's");

    for node in [&node, &second, &third] {
        assert!(!node.config.data().join("initial-admin-password").exists());
        let log = node.config.log();
        assert!(!log.contains("  password ") && !log.contains("argon2"), "{log}");
    }

    let stopped = node.stop();
    let [again, ..] = configs(dir.path(), "Another plant");
    let _node = again.start();
    let cookie = proxy.signs_in().await;
    assert_eq!(proxy.name_of_the_site(&cookie).await, "Plant 7");
    assert!(stopped.log().contains("[first] of the conf file is ignored"), "{}", stopped.log());
}

fn configs(dir: &Path, name: &str) -> [NodeConfig; 3] {
    let [resources, logo] = ["line.yaml", "logo.svg"].map(|name| dir.join(name));
    fs::write(&resources, "kind: project\nname: line-3\nspec: {title: Line 3}\n").unwrap();
    fs::write(&logo, LOGO).unwrap();
    let public = format!(
        "tls = \"off\"\nbase_path = \"/monitor\"\n[brand]\nname = \"Acme Watch\"\nlogo = {logo:?}\n\
         [first]\nsite = {name:?}\nlanguage = \"zh\"\ntime_zone = \"Asia/Shanghai\"\nadmin = \"root\"\n\
         password_hash = {:?}\nresources = {resources:?}\n",
        hash()
    );
    NodeConfig::three(dir).map(|config| NodeConfig { public: public.clone(), ..config })
}

/// Hashes the password with the command that the author of the file would use.
fn hash() -> String {
    let mut child = Command::new(program())
        .args(["user", "hash-password"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    writeln!(child.stdin.take().unwrap(), "{PASSWORD}").unwrap();
    let output = child.wait_with_output().unwrap();
    assert!(output.status.success());
    String::from_utf8(output.stdout).unwrap().trim().to_owned()
}

/// The other product's web server.
struct Proxy {
    address: SocketAddr,
    http: reqwest::Client,
}

impl Proxy {
    async fn in_front_of(node: &Node) -> Self {
        let http = crate::harness::http().timeout(Duration::from_secs(60));
        let http = http.build().unwrap();
        let listener = TcpListener::bind((SERVER, 0)).await.unwrap();
        let address = listener.local_addr().unwrap();
        let upstream = node.config.url();
        let client = http.clone();
        let router = Router::new().fallback(move |request: Request| {
            let upstream = upstream.clone();
            let client = client.clone();
            async move { forward(&upstream, &client, request).await }
        });
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self { address, http }
    }

    /// Signs in, once the node has its first account. Returns the cookie.
    async fn signs_in(&self) -> String {
        let body = json!({"user": "root", "password": PASSWORD});
        eventually("the first account", TIMEOUT, || async {
            let url = format!("http://{}/monitor/api/v1/session", self.address);
            let response = self.http.post(url).json(&body).send().await;
            let response = response.map_err(|error| error.to_string())?;
            if response.status() != 201 {
                return Err(response.text().await.unwrap_or_default());
            }
            let set = response.headers()["set-cookie"].to_str().unwrap().to_owned();
            assert!(set.starts_with("wk_session=") && set.contains("Path=/;"), "{set}");
            Ok(set.split(';').next().unwrap_or_default().to_owned())
        })
        .await
    }

    async fn get(&self, path: &str, cookie: &str) -> (u16, Value) {
        let request = self.http.get(format!("http://{}{path}", self.address));
        let response = request.header("cookie", cookie).send().await.unwrap();
        let status = response.status().as_u16();
        let text = response.text().await.unwrap();
        (status, serde_json::from_str(&text).unwrap_or(Value::String(text)))
    }

    /// Polls, because the settings are declared just after the first account.
    async fn name_of_the_site(&self, cookie: &str) -> String {
        eventually("the settings", TIMEOUT, || async {
            let (_, settings) = self.get("/monitor/api/v1/settings/default", cookie).await;
            let name = settings["spec"]["site"].as_str().map(str::to_owned);
            name.ok_or_else(|| settings.to_string())
        })
        .await
    }

    async fn shows_the_page_under_its_name(&self) {
        let (status, page) = self.get("/monitor/alerts", "").await;
        let page = page.as_str().unwrap().to_owned();
        assert!(status == 200 && page.contains("Acme Watch"), "{page}");
        if page.contains("<base") {
            assert!(
                page.contains("<base href=\"/monitor/\"") && page.contains("lang=\"zh\""),
                "{page}"
            );
        }
        let logo = self.http.get(format!("http://{}/monitor/brand/logo", self.address));
        let logo = logo.send().await.unwrap();
        assert_eq!(logo.headers()["content-type"], "image/svg+xml");
        let policy = logo.headers()["content-security-policy"].to_str().unwrap();
        assert!(policy.contains("default-src 'none'") && policy.contains("sandbox"), "{policy}");
        assert_eq!(logo.text().await.unwrap(), LOGO);
    }
}

/// Forwards requests below `/monitor` unchanged. All other paths belong to the other product.
async fn forward(upstream: &str, http: &reqwest::Client, request: Request) -> Response {
    let (parts, body) = request.into_parts();
    if !parts.uri.path().starts_with("/monitor") {
        return StatusCode::NOT_FOUND.into_response();
    }
    let body = to_bytes(body, 1 << 20).await.unwrap();
    let forwarded = http.request(parts.method, format!("{upstream}{}", parts.uri));
    let Ok(response) = forwarded.headers(parts.headers).body(body).send().await else {
        return StatusCode::BAD_GATEWAY.into_response();
    };
    let status = response.status();
    let mut headers = HeaderMap::clone(response.headers());
    // The body comes in one piece.
    headers.remove(header::TRANSFER_ENCODING);
    (status, headers, Body::from(response.bytes().await.unwrap())).into_response()
}
