//! The containers of Docker or Podman. Access to the socket is root on the machine, so only these three `GET`s are
//! sent. Paths have no version, since engines refuse old ones. Metrics have cAdvisor's names where it has them.

use super::{MAX_SERIES, Outcome, State};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use reqwest::{Client, StatusCode};
use serde::{Deserialize, de::DeserializeOwned};
use std::{collections::BTreeMap, path::Path, time::Duration};
use watchkeep_base::{error_chain::ErrorChain, http_client};
use watchkeep_model::exposition::Exposition;

const MAX_CONTAINERS: usize = MAX_SERIES / 10;
const MAX_RESPONSE_BYTES: usize = 8 << 20;
/// Engines before Docker 25 take a second or two for the figures of one container.
const CONCURRENCY: usize = 32;

#[derive(Deserialize)]
struct Listed {
    #[serde(rename = "Id")]
    id: String,
}

/// Without the environment, which holds passwords.
#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct Inspection {
    name: String,
    state: ContainerState,
    restart_count: f64,
    host_config: HostConfig,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct ContainerState {
    status: String,
    exit_code: i64,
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
struct HostConfig {
    restart_policy: Option<RestartPolicy>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct RestartPolicy {
    name: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Stats {
    cpu_stats: CpuStats,
    memory_stats: MemoryStats,
    networks: Option<BTreeMap<String, Network>>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct CpuStats {
    cpu_usage: CpuUsage,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct CpuUsage {
    /// Nanoseconds.
    total_usage: f64,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct MemoryStats {
    usage: f64,
    limit: f64,
    stats: Option<BTreeMap<String, f64>>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Network {
    rx_bytes: f64,
    tx_bytes: f64,
}

/// An engine that does not respond is critical.
pub(super) async fn read(socket: &Path, timeout: Duration) -> Result<Outcome, String> {
    let client = http_client::local_builder()
        .unix_socket(socket)
        .redirect(reqwest::redirect::Policy::none());
    let client = client.build().map_err(|error| error.to_string())?;
    let reason = match tokio::time::timeout(timeout, all(&client)).await {
        Ok(Ok(outcome)) => return Ok(outcome),
        Ok(Err(reason)) => reason,
        Err(_) => format!("no response within {} s", timeout.as_secs()),
    };
    Ok(Outcome::new(State::Critical, format!("{}: {reason}", socket.display())))
}

async fn all(client: &Client) -> Result<Outcome, String> {
    let listed: Vec<Listed> =
        get(client, "json?all=1").await?.ok_or("this is not the API of Docker or Podman")?;
    if listed.len() > MAX_CONTAINERS {
        let text =
            format!("it has {} containers, and at most {MAX_CONTAINERS} are read", listed.len());
        return Ok(Outcome::new(State::Unknown, text));
    }
    let listed =
        listed.into_iter().filter(|it| it.id.bytes().all(|byte| byte.is_ascii_alphanumeric()));
    let found: Vec<_> = stream::iter(listed)
        .map(|it| one(client, it.id))
        .buffered(CONCURRENCY)
        .try_collect()
        .await?;
    let mut metrics = Exposition::default();
    for (inspection, stats) in found.iter().flatten() {
        add(&mut metrics, inspection, stats.as_ref());
    }
    Ok(Outcome::of_metrics(metrics))
}

/// `None` if it was removed meanwhile.
async fn one(client: &Client, id: String) -> Result<Option<(Inspection, Option<Stats>)>, String> {
    let Some(inspection) = get::<Inspection>(client, &format!("{id}/json")).await? else {
        return Ok(None);
    };
    let stats = match inspection.state.status.as_str() {
        // It may have stopped since, which engines report in several ways.
        "running" => get(client, &format!("{id}/stats?stream=0&one-shot=1")).await.ok().flatten(),
        _ => None,
    };
    Ok(Some((inspection, stats)))
}

async fn get<T: DeserializeOwned>(client: &Client, path: &str) -> Result<Option<T>, String> {
    let failed = |error: reqwest::Error| ErrorChain(&error.without_url()).to_string();
    let response =
        client.get(format!("http://localhost/containers/{path}")).send().await.map_err(failed)?;
    if response.status() == StatusCode::NOT_FOUND {
        return Ok(None);
    }
    let (mut response, mut body) = (response.error_for_status().map_err(failed)?, Vec::new());
    while let Some(chunk) = response.chunk().await.map_err(failed)? {
        body.extend(chunk);
        if body.len() > MAX_RESPONSE_BYTES {
            return Err("its response is too large".to_owned());
        }
    }
    serde_json::from_slice(&body).map(Some).map_err(|_| "its response cannot be read".to_owned())
}

fn add(metrics: &mut Exposition, inspection: &Inspection, stats: Option<&Stats>) {
    let Inspection { name, state, restart_count, host_config } = inspection;
    let mut add = |metric: &str, value: f64| {
        metrics.add(metric, [("name", name.trim_start_matches('/'))], value)
    };
    let should_run = match host_config.restart_policy.as_ref().map(|it| it.name.as_str()) {
        Some("always" | "unless-stopped") => true,
        Some("on-failure") => state.exit_code != 0,
        _ => false,
    };
    add("container_running", f64::from(state.status == "running"));
    add(
        "container_stopped",
        f64::from(should_run && matches!(&*state.status, "exited" | "stopped" | "dead")),
    );
    add("container_restarts_total", *restart_count);
    let health = state.health.as_ref().or(state.healthcheck.as_ref()).map(|it| it.status.as_str());
    add("container_unhealthy", f64::from(state.status == "running" && health == Some("unhealthy")));
    let Some(Stats { cpu_stats, memory_stats: memory, networks }) = stats else { return };
    add("container_cpu_usage_seconds_total", cpu_stats.cpu_usage.total_usage / 1e9);
    // The first is of cgroup v1, which also has the second, for the group without its children.
    let cache = ["total_inactive_file", "inactive_file"]
        .iter()
        .find_map(|it| memory.stats.as_ref()?.get(*it));
    add(
        "container_memory_working_set_bytes",
        (memory.usage - cache.copied().unwrap_or(0.0)).max(0.0),
    );
    add("container_spec_memory_limit_bytes", memory.limit);
    if let Some(networks) = networks {
        add("container_network_receive_bytes_total", networks.values().map(|it| it.rx_bytes).sum());
        add(
            "container_network_transmit_bytes_total",
            networks.values().map(|it| it.tx_bytes).sum(),
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::{Json, Router, extract::Path as UrlPath, response::IntoResponse as _, routing};
    use serde_json::json;

    /// A stand-in for the engine.
    fn engine() -> Router {
        let inspect = async |UrlPath(id): UrlPath<String>| {
            let (state, policy) = match id.as_str() {
                "web" => {
                    (json!({"Status": "running", "Health": {"Status": "unhealthy"}}), "always")
                }
                "db" => (json!({"Status": "exited", "ExitCode": 137}), "on-failure"),
                "once" => (json!({"Status": "exited", "ExitCode": 1, "Health": null}), "no"),
                _ => return StatusCode::NOT_FOUND.into_response(),
            };
            Json(json!({"Name": format!("/{id}"), "State": state, "RestartCount": 4, "Config": {"Env": ["P=hunter2"]},
                "HostConfig": {"RestartPolicy": {"Name": policy}}}))
            .into_response()
        };
        let stats = json!({"cpu_stats": {"cpu_usage": {"total_usage": 2_500_000_000_u64}},
            "memory_stats": {"usage": 900, "limit": 1000, "stats": {"inactive_file": 100}},
            "networks": {"eth0": {"rx_bytes": 1, "tx_bytes": 2}, "eth1": {"rx_bytes": 4, "tx_bytes": 8}}});
        let list = ["web", "db", "once", "gone"].map(|id| json!({"Id": id}));
        Router::new()
            .route("/containers/json", routing::get(Json(list)))
            .route("/containers/{id}/json", routing::get(inspect))
            .route("/containers/web/stats", routing::get(Json(stats)))
    }

    #[tokio::test]
    async fn states_and_figures_of_containers_become_metrics() {
        let dir = tempfile::tempdir().unwrap();
        let (socket, timeout) = (dir.path().join("engine.sock"), Duration::from_mins(1));
        assert_eq!(read(&socket, timeout).await.unwrap().state, State::Critical);
        tokio::spawn(
            axum::serve(tokio::net::UnixListener::bind(&socket).unwrap(), engine()).into_future(),
        );
        let text = read(&socket, timeout).await.unwrap().exposition();
        for line in [
            "watchkeep_check_up{} 1",
            r#"container_unhealthy{name="web",} 1"#,
            r#"container_stopped{name="db",} 1"#,
            r#"container_stopped{name="once",} 0"#,
            r#"container_restarts_total{name="db",} 4"#,
            r#"container_cpu_usage_seconds_total{name="web",} 2.5"#,
            r#"container_memory_working_set_bytes{name="web",} 800"#,
            r#"container_network_transmit_bytes_total{name="web",} 10"#,
        ] {
            assert!(text.lines().any(|it| it == line), "{line}: {text}");
        }
        assert!(!text.contains("gone") && !text.contains("hunter2"), "{text}");
    }
}
