//! The API of Docker and Podman. Access to the socket is root on the machine, so only these `GET`s are sent. Paths
//! have no version, since engines refuse old ones.

use reqwest::{Client, RequestBuilder, Response, StatusCode, header::HeaderMap};
use serde::{Deserialize, de::DeserializeOwned};
use std::{collections::BTreeMap, path::Path, time::Duration};
use watchkeep_base::{clock::now_unix_ms, error_chain::ErrorChain, http_client};

/// The list takes about 2 KiB for each container.
const MAX_RESPONSE_BYTES: usize = 64 << 20;
/// `{"type":["container"]}`
const EVENT_FILTERS: &str = "%7B%22type%22%3A%5B%22container%22%5D%7D";

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Listing {
    pub(crate) id: String,
    #[serde(default)]
    pub(crate) state: String,
    names: Option<Vec<String>>,
    labels: Option<BTreeMap<String, String>>,
}

/// Without the environment, which holds passwords.
#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct Inspection {
    pub(super) id: String,
    pub(super) name: String,
    /// The id of its image.
    pub(super) image: String,
    pub(super) state: ContainerState,
    pub(super) restart_count: u32,
    pub(super) host_config: HostConfig,
    pub(super) config: Config,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct ContainerState {
    pub(crate) status: String,
    pub(crate) exit_code: i32,
    #[serde(rename = "OOMKilled")]
    pub(crate) oom_killed: bool,
    pub(super) started_at: String,
    pub(crate) finished_at: String,
    /// Why Docker could not start it.
    pub(super) error: String,
    health: Option<Health>,
    /// Podman's name for it before 4.3.
    healthcheck: Option<Health>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Health {
    status: String,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct HostConfig {
    pub(crate) network_mode: String,
    restart_policy: Option<RestartPolicy>,
    pub(super) auto_remove: bool,
    /// The limit in bytes, or 0.
    pub(crate) memory: i64,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct RestartPolicy {
    name: String,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct Config {
    /// As it was given: `shop:4.2`.
    pub(super) image: String,
    pub(super) open_stdin: bool,
    labels: Option<BTreeMap<String, String>>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct Event {
    pub(super) action: String,
    pub(super) actor: Actor,
    #[serde(rename = "timeNano")]
    pub(super) nanos: u64,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(super) struct Actor {
    #[serde(rename = "ID")]
    pub(super) id: String,
    /// The container's name and labels, and details of the event.
    attributes: BTreeMap<String, String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Stats {
    pub(super) cpu_stats: CpuStats,
    pub(super) memory_stats: MemoryStats,
    pub(super) networks: Option<BTreeMap<String, Network>>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct CpuStats {
    pub(super) cpu_usage: CpuUsage,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct CpuUsage {
    /// Nanoseconds.
    pub(super) total_usage: f64,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct MemoryStats {
    pub(super) usage: f64,
    pub(super) limit: f64,
    pub(super) stats: Option<BTreeMap<String, f64>>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Network {
    pub(super) rx_bytes: f64,
    pub(super) tx_bytes: f64,
}

impl Listing {
    /// Docker also lists the aliases of links, which have a further slash.
    pub(crate) fn name(&self) -> &str {
        let mut names = self.names.iter().flatten().map(|it| it.trim_start_matches('/'));
        names.find(|it| !it.contains('/')).unwrap_or(&self.id)
    }

    /// `PROJECT-SERVICE` by its labels, which may have come with its image.
    pub(crate) fn claimed_service(&self) -> Option<String> {
        let label = |name: &str| self.labels.as_ref()?.get(&format!("com.docker.compose.{name}"));
        Some(format!("{}-{}", label("project")?, label("service")?))
    }
}

impl Inspection {
    pub(super) fn name(&self) -> &str {
        self.name.trim_start_matches('/')
    }

    pub(super) fn is_running(&self) -> bool {
        self.state.status == "running"
    }

    /// `None` while it does not run, or its health check has no result yet.
    pub(super) fn is_unhealthy(&self) -> Option<bool> {
        let health = self.state.health.as_ref().or(self.state.healthcheck.as_ref());
        let status = health.map_or("", |it| it.status.as_str());
        (self.is_running() && status != "starting").then_some(status == "unhealthy")
    }

    pub(super) fn restart_policy(&self) -> &str {
        self.host_config.restart_policy.as_ref().map_or("", |it| &it.name)
    }

    pub(super) fn label(&self, name: &str) -> Option<&str> {
        self.config.labels.as_ref()?.get(name).map(String::as_str)
    }
}

impl ContainerState {
    pub(crate) fn has_ended(&self) -> bool {
        ["exited", "stopped", "dead"].contains(&self.status.as_str())
    }
}

impl HostConfig {
    /// Whether the engine restarts it after exit code 0, too.
    pub(crate) fn restarts_always(&self) -> bool {
        self.restart_policy
            .as_ref()
            .is_some_and(|it| ["always", "unless-stopped"].contains(&it.name.as_str()))
    }
}

impl Event {
    /// Other signals make a program read its configuration.
    pub(super) fn is_stop(&self) -> bool {
        ["stop", "kill"].contains(&self.action.as_str())
            && self.attribute("signal").is_none_or(|it| ["2", "3", "9", "15"].contains(&it))
    }

    pub(super) fn is_exit(&self) -> bool {
        ["die", "died"].contains(&self.action.as_str())
    }

    pub(super) fn attribute(&self, name: &str) -> Option<&str> {
        self.actor.attributes.get(name).map(String::as_str)
    }
}

pub(crate) struct Engine {
    client: Client,
    pub(super) is_podman: bool,
    pub(super) timeout: Duration,
}

impl Engine {
    /// Lists all containers. `timeout` is that of each request.
    pub(crate) async fn connect(
        socket: &Path,
        timeout: Duration,
    ) -> Result<(Self, Vec<Listing>), String> {
        let client = http_client::local_builder().unix_socket(socket);
        let client = client.redirect(reqwest::redirect::Policy::none()).build();
        let mut engine =
            Self { client: client.map_err(|error| error.to_string())?, is_podman: false, timeout };
        let response = engine.get("containers/json?all=1").await?;
        let (headers, body) = response.ok_or("this is not the API of Docker or Podman")?;
        engine.is_podman = headers.contains_key("libpod-api-version");
        let mut listed: Vec<Listing> = parse(&body)?;
        listed.retain(|it| it.id.bytes().all(|byte| byte.is_ascii_alphanumeric()));
        Ok((engine, listed))
    }

    /// `None` if it was removed meanwhile.
    pub(super) async fn inspect(&self, id: &str) -> Result<Option<Inspection>, String> {
        self.inspect_as(id).await
    }

    pub(crate) async fn inspect_as<T: DeserializeOwned>(
        &self,
        id: &str,
    ) -> Result<Option<T>, String> {
        self.get(&format!("containers/{id}/json")).await?.map(|(_, body)| parse(&body)).transpose()
    }

    pub(super) async fn stats(&self, id: &str) -> Result<Option<Stats>, String> {
        let response = self.get(&format!("containers/{id}/stats?stream=0&one-shot=1")).await?;
        response.map(|(_, body)| parse(&body)).transpose()
    }

    /// Whether the engine can list its processes, which takes the container's own monitor.
    pub(super) async fn is_responsive(&self, id: &str) -> bool {
        self.get(&format!("containers/{id}/top")).await.is_ok()
    }

    /// What happened to containers between two times, in nanoseconds.
    pub(super) async fn events(&self, after: u64, now: u64) -> Result<Vec<Event>, String> {
        // Podman 4 ends the response at once if `until` has passed, and Docker knows no `stream`.
        let end = if self.is_podman {
            "stream=false".to_owned()
        } else {
            format!("until={}", timestamp(now))
        };
        let response = self
            .get(&format!("events?since={}&{end}&filters={EVENT_FILTERS}", timestamp(after)))
            .await?;
        let body = response.map(|(_, body)| body).unwrap_or_default();
        let events = serde_json::Deserializer::from_slice(&body).into_iter::<Event>();
        Ok(events.map_while(Result::ok).filter(|it| it.nanos > after).collect())
    }

    /// Whether the events since `after` show that the container's last run ended without being told to. An engine that
    /// has restarted has forgotten them, so a container that went down with it does not count.
    pub(crate) async fn has_ended_by_itself(&self, id: &str, after: u64) -> bool {
        let now = now_unix_ms().saturating_mul(1_000_000);
        let events = self.events(after, now).await.unwrap_or_default();
        let own = events.iter().rev().filter(|it| it.actor.id == id);
        let last_run: Vec<&Event> = own.take_while(|it| it.action != "start").collect();
        last_run.iter().any(|it| it.is_exit()) && !last_run.iter().any(|it| it.is_stop())
    }

    /// The response lasts as long as the engine runs.
    pub(super) async fn follow_events(&self, after: u64) -> Option<Response> {
        let request =
            self.request(&format!("events?since={}&filters={EVENT_FILTERS}", timestamp(after)));
        tokio::time::timeout(self.timeout, send(request)).await.ok()?.ok()?
    }

    /// Those of its last `limit` lines that are not older than the Unix second `since`, each after its time.
    pub(crate) async fn logs(
        &self,
        id: &str,
        since: u64,
        limit: usize,
    ) -> Result<Option<Response>, String> {
        let path = format!(
            "containers/{id}/logs?stdout=1&stderr=1&timestamps=1&since={since}&tail={limit}"
        );
        send(self.request(&path).timeout(self.timeout)).await
    }

    fn request(&self, path: &str) -> RequestBuilder {
        self.client.get(format!("http://localhost/{path}"))
    }

    async fn get(&self, path: &str) -> Result<Option<(HeaderMap, Vec<u8>)>, String> {
        let Some(mut response) = send(self.request(path).timeout(self.timeout)).await? else {
            return Ok(None);
        };
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await.map_err(describe)? {
            body.extend(chunk);
            if body.len() > MAX_RESPONSE_BYTES {
                return Err("its response is too large".to_owned());
            }
        }
        Ok(Some((std::mem::take(response.headers_mut()), body)))
    }
}

/// `None` for 404.
async fn send(request: RequestBuilder) -> Result<Option<Response>, String> {
    let response = request.send().await.map_err(describe)?;
    if response.status() == StatusCode::NOT_FOUND {
        return Ok(None);
    }
    response.error_for_status().map(Some).map_err(describe)
}

pub(crate) fn describe(error: reqwest::Error) -> String {
    ErrorChain(&error.without_url()).to_string()
}

fn timestamp(nanos: u64) -> String {
    format!("{}.{:09}", nanos / 1_000_000_000, nanos % 1_000_000_000)
}

fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, String> {
    serde_json::from_slice(body).map_err(|_| "its response cannot be read".to_owned())
}
