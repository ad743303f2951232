//! A client for the API of one node.

use super::{http, node::TIMEOUT, shared_http, wait::eventually};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Value, json};
use std::{
    path::PathBuf,
    time::{Duration, Instant},
};

/// Error codes: no leader was found in time, or the node has not found its cluster.
const NO_LEADER_CODES: [&str; 2] = ["WK-2030", "WK-2031"];
/// An election can be slow on a busy machine.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(60);

/// Methods that return a `Result` are for polling. The others panic at a refusal.
#[derive(Clone)]
pub struct Client {
    pub http: reqwest::Client,
    pub url: String,
    /// Empty for requests without credentials.
    pub token: String,
}

impl Client {
    pub fn new(url: &str, token: &str) -> Self {
        Self { http: shared_http(), url: url.to_owned(), token: token.to_owned() }
    }

    /// Uses the node's own socket, as the command line does.
    pub fn over_socket(socket: PathBuf) -> Self {
        let builder = http().unix_socket(socket).pool_max_idle_per_host(0).timeout(TIMEOUT);
        Self {
            http: builder.build().unwrap(),
            url: "http://localhost".to_owned(),
            token: String::new(),
        }
    }

    pub fn with_token(&self, token: &str) -> Self {
        Self { token: token.to_owned(), ..self.clone() }
    }

    /// Returns status and body. Repeats the request while there is no leader.
    pub async fn call(
        &self,
        method: &str,
        path: &str,
        body: Value,
    ) -> Result<(u16, Value), String> {
        let deadline = Instant::now() + ELECTION_TIMEOUT;
        loop {
            let (status, response) = self.call_once(method, path, &body).await?;
            let has_no_leader =
                response["code"].as_str().is_some_and(|code| NO_LEADER_CODES.contains(&code));
            if !has_no_leader || Instant::now() >= deadline {
                return Ok((status, response));
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    /// For clusters that cannot elect a leader.
    pub async fn call_once(
        &self,
        method: &str,
        path: &str,
        body: &Value,
    ) -> Result<(u16, Value), String> {
        let mut request = self.http.request(method.parse().unwrap(), format!("{}{path}", self.url));
        if !self.token.is_empty() {
            request = request.bearer_auth(&self.token);
        }
        if !body.is_null() {
            request = request.json(body);
        }
        let response = request.send().await.map_err(|error| error.to_string())?;
        let status = response.status().as_u16();
        let text = response.text().await.map_err(|error| error.to_string())?;
        Ok((status, serde_json::from_str(&text).unwrap_or(Value::String(text))))
    }

    /// The body of a successful response.
    pub async fn request(&self, method: &str, path: &str, body: Value) -> Result<Value, String> {
        match self.call(method, path, body).await? {
            (200..=299, response) => Ok(response),
            (status, response) => Err(format!("{method} {path}: {status} {response}")),
        }
    }

    pub async fn request_until_accepted(&self, method: &str, path: &str, body: Value) -> Value {
        eventually(path, TIMEOUT, || self.request(method, path, body.clone())).await
    }

    pub async fn get(&self, path: &str) -> Result<Value, String> {
        match self.call("GET", path, Value::Null).await? {
            (200, response) => Ok(response),
            (status, response) => Err(format!("{path}: {status} {response}")),
        }
    }

    pub async fn get_until(&self, path: &str, holds: impl Fn(&Value) -> bool) -> Value {
        eventually(path, TIMEOUT, || async {
            let response = self.get(path).await?;
            if holds(&response) { Ok(response) } else { Err(response.to_string()) }
        })
        .await
    }

    pub async fn post(&self, path: &str, body: Value) -> Value {
        self.request("POST", path, body).await.unwrap()
    }

    /// Declares an object: `projects/shop`.
    pub async fn put(&self, name: &str, spec: Value) {
        let path = format!("/api/v1/{name}");
        let body = json!({ "spec": spec });
        eventually(&path, TIMEOUT, || async {
            let (status, response) = self.call("PUT", &path, body.clone()).await?;
            assert!(status < 300 || status == 503, "{path}: {status} {response}");
            if status < 300 { Ok(()) } else { Err(response.to_string()) }
        })
        .await;
    }

    /// Deletes an object: `projects/shop`.
    pub async fn delete(&self, name: &str) {
        let path = format!("/api/v1/{name}");
        eventually(&path, TIMEOUT, || async {
            let (status, response) = self.call("DELETE", &path, Value::Null).await?;
            // 404 if an earlier attempt was stored without a response.
            assert!(matches!(status, 200..=299 | 404 | 503), "{path}: {status} {response}");
            if status == 503 { Err(response.to_string()) } else { Ok(()) }
        })
        .await;
    }

    pub async fn put_secret(&self, name: &str, value: &str) {
        self.put(&format!("secrets/{name}"), json!({})).await;
        let path = format!("/api/v1/secrets/{name}/value");
        let (status, response) = self.call("POST", &path, json!({ "value": value })).await.unwrap();
        assert_eq!(status, 204, "{response}");
    }

    /// A new token that is confined to one project.
    pub async fn project_token(&self, project: &str, role: &str) -> String {
        let name = format!("{project}-{role}");
        let scope = format!("project=\"{project}\"");
        let body = json!({"name": name, "role": role, "scope": [scope]});
        let (status, created) = self.call("POST", "/api/v1/tokens", body).await.unwrap();
        assert_eq!(status, 201, "{created}");
        created["token"].as_str().unwrap().to_owned()
    }

    /// The series that an instant query returns.
    pub async fn query(&self, query: &str) -> Result<Vec<Value>, String> {
        let response = self.get(&format!("/prometheus{}", query_path(query))).await?;
        response["data"]["result"].as_array().cloned().ok_or_else(|| response.to_string())
    }

    /// Waits until an instant query returns at least so many series.
    pub async fn wait_for_series(&self, query: &str, count: usize) {
        eventually(query, TIMEOUT, || async {
            let found = self.query(query).await?.len();
            if found >= count { Ok(()) } else { Err(format!("{found} of {count}")) }
        })
        .await;
    }

    pub async fn faults(&self, code: &str) -> Result<Vec<Value>, String> {
        let status = self.get("/api/v1/status").await?;
        let faults = status["faults"].as_array().ok_or_else(|| status.to_string())?;
        Ok(faults.iter().filter(|fault| fault["code"] == code).cloned().collect())
    }

    /// Waits until each of these components is ready on so many nodes.
    pub async fn wait_until_ready(&self, components: &[(&str, usize)]) {
        self.get_until("/api/v1/status", |status| {
            components.iter().all(|&(name, count)| {
                let all = status["components"].as_array().into_iter().flatten();
                all.filter(|it| it["name"] == name && it["state"] == "ready").count() == count
            })
        })
        .await;
    }

    /// Deletes the rule group that the first monitor of a pack brings, as soon as it is there.
    pub async fn delete_alerts_of_pack(&self, pack: &str) {
        let path = format!("/api/v1/rule-groups/{pack}");
        eventually(&path, TIMEOUT, || self.get(&path)).await;
        // If the request was retried for lack of a leader, the group may be deleted already.
        let (status, response) = self.call("DELETE", &path, Value::Null).await.unwrap();
        assert!(matches!(status, 200..=299 | 404), "{status} {response}");
    }
}

/// The path of an instant query in Prometheus's API.
pub fn query_path(query: &str) -> String {
    format!("/api/v1/query?query={}", utf8_percent_encode(query, NON_ALPHANUMERIC))
}
