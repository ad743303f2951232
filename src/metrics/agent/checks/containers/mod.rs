//! The containers of Docker or Podman, as metrics. They have cAdvisor's names where it has them.

pub(crate) mod engine;
mod events;
mod history;
mod image;

pub(super) use events::EventStream;
pub(super) use history::History;

use super::{MAX_SERIES, Outcome, State, definition::Containers};
use engine::{Engine, Inspection, Listing, Stats};
use futures_util::{StreamExt as _, stream};
use history::{Cause, Reading};
use std::{
    collections::BTreeSet,
    env,
    os::unix::fs::MetadataExt as _,
    sync::atomic::{AtomicBool, Ordering::Relaxed},
    time::Duration,
};
use tokio::time::{Instant, timeout};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_growth::{Finding, series};
use watchkeep_model::{exposition::Exposition, process::RunOnce};
use watchkeep_supervise::run_once;

/// All containers are judged, but only so many have series: first those that alert, then those that run.
const MAX_WITH_SERIES: usize = MAX_SERIES / 5;
const MAX_WITH_FIGURES: usize = MAX_SERIES / 10;
/// Engines before Docker 25 take a second or two for the figures of one container.
const CONCURRENCY: usize = 32;

/// What the engine says of one container.
struct Container {
    listing: Listing,
    inspection: Option<Inspection>,
    stats: Option<Stats>,
    is_unreadable: bool,
}

/// An engine that does not list its containers is critical. Each request may take a quarter of `limit`.
pub(super) async fn read(
    check: &Containers,
    limit: Duration,
    history: &mut History,
    event_stream: &mut Option<EventStream>,
) -> Outcome {
    let (engine, mut listed) = match Engine::connect(&check.socket, limit / 4).await {
        Ok(connected) => connected,
        Err(reason) => {
            return Outcome::new(State::Critical, format!("{}: {reason}", check.socket.display()));
        }
    };
    listed.sort_by_key(|it| it.state != "running");
    let has_stats = AtomicBool::new(true);
    let started = Instant::now();
    let all = stream::iter(listed)
        .enumerate()
        .map(|(at, it)| {
            let wants_stats = at < MAX_WITH_FIGURES && started.elapsed() < limit / 2;
            read_one(&engine, it, wants_stats, &has_stats)
        })
        .buffer_unordered(CONCURRENCY);
    let Ok(containers) = timeout(limit, all.collect::<Vec<_>>()).await else {
        return Outcome::new(
            State::Critical,
            format!("{}: no response within {} s", check.socket.display(), limit.as_secs()),
        );
    };
    let now = now_unix_ms().saturating_mul(1_000_000);
    let socket_created = tokio::fs::metadata(&check.socket).await.ok().map(|it| it.mtime());
    let has_stream_ended = event_stream.take_if(|it| it.has_ended()).is_some();
    let events = events::read(&engine, event_stream, history.cursor.unwrap_or(now), now).await;
    let inspected: Vec<_> = containers.iter().filter_map(|it| it.inspection.as_ref()).collect();
    let is_shutting_down = history.has_new_exit(&inspected)
        && systemctl(&["is-system-running"], limit / 4).await.as_deref() == Some("stopping");
    let unreadable = containers.iter().filter(|it| it.is_unreadable && it.inspection.is_none());
    let reading = Reading {
        now,
        is_podman: engine.is_podman,
        socket_created,
        has_stream_ended,
        is_shutting_down,
        containers: inspected,
        unreadable: unreadable.map(|it| (it.listing.id.as_str(), it.listing.name())).collect(),
        events,
    };
    history.update(&reading, &check.must_run);
    for record in history.names.values_mut() {
        let Some(unit) = &record.unit else { continue };
        match unit_state(unit, limit / 4).await.as_deref() {
            Some("failed") => record.has_failed = true,
            // The unit has not ended yet, or waits for its restart.
            Some("active" | "activating" | "deactivating") => {}
            _ => record.unit = None,
        }
    }
    Outcome::of_metrics(metrics(history, &containers))
}

/// One stuck container holds up Docker's figures of all. So they are given up for this read, and each container is asked
/// on its own whether it is the one.
async fn read_one(
    engine: &Engine,
    listing: Listing,
    wants_stats: bool,
    has_stats: &AtomicBool,
) -> Container {
    let inspection = engine.inspect(&listing.id).await;
    let mut stats = None;
    let mut is_unreadable = inspection.is_err();
    let inspection = inspection.ok().flatten();
    if wants_stats && inspection.as_ref().is_some_and(Inspection::is_running) {
        if has_stats.load(Relaxed) {
            let started = Instant::now();
            stats = engine.stats(&listing.id).await.ok().flatten();
            has_stats.fetch_and(started.elapsed() < engine.timeout, Relaxed);
        }
        is_unreadable = stats.is_none() && !engine.is_responsive(&listing.id).await;
    }
    Container { listing, inspection, stats, is_unreadable }
}

/// The unit's name is a label, which whoever starts a container chooses.
pub(crate) async fn unit_state(unit: &str, limit: Duration) -> Option<String> {
    systemctl(&["is-active", "--", unit], limit).await
}

pub(crate) async fn systemctl(args: &[&str], limit: Duration) -> Option<String> {
    let path = env::var("PATH").ok()?;
    let run = RunOnce {
        exe: env::split_paths(&path).map(|it| it.join("systemctl")).find(|it| it.is_file())?,
        args: args.iter().copied().map(str::to_owned).collect(),
        env: [("PATH".to_owned(), path)].into(),
        cwd: "/".into(),
        binds: Vec::new(),
        run_as: None,
        timeout: limit,
        stdin: Vec::new(),
    };
    Some(run_once(run).await.ok()?.stdout.trim().to_owned())
}

fn metrics(history: &History, containers: &[Container]) -> Exposition {
    let mut metrics = Exposition::default();
    let now = now_unix_ms() as f64 / 1e3;
    for (name, record) in &history.names {
        // A deployment that works adds no series.
        if record.has_failed || record.restarts > 0 || history.unhealthy.contains(name) {
            let change = record.images.change(name, now).map(Finding::Change);
            metrics.samples.extend(change.iter().flat_map(series::samples));
        }
    }
    let mut add =
        |metric: &str, name: &str, value: f64| metrics.add(metric, [("name", name)], value);
    let listed: BTreeSet<&str> = containers
        .iter()
        .filter(|it| it.inspection.is_some())
        .map(|it| it.listing.name())
        .collect();
    let mut records: Vec<_> = history.names.iter().collect();
    records.sort_by_key(|(name, it)| {
        let may_alert = it.has_failed || it.restarts > 1 || history.unhealthy.contains(*name);
        (!may_alert, !it.is_running)
    });
    for (name, record) in records.into_iter().take(MAX_WITH_SERIES) {
        // A 0 is a recovery, so a container that was removed, or stopped while unhealthy, has no value.
        if record.is_running || record.has_failed || listed.contains(name.as_str()) {
            add("container_stopped", name, f64::from(record.has_failed));
            let is_unhealthy = history.unhealthy.contains(name);
            if record.is_running || !is_unhealthy {
                add("container_unhealthy", name, f64::from(is_unhealthy));
            }
        } else if record.restarts <= 1 {
            // Each one-off container has a new name, and is no series unless it comes back.
            continue;
        }
        add("container_running", name, f64::from(record.is_running));
        add("container_restarts_total", name, record.restarts.into());
        record.exit_code.into_iter().for_each(|code| add("container_exit_code", name, code.into()));
        match record.cause {
            Some(Cause::MemoryLimit) => add("container_oom_killed", name, 1.0),
            Some(Cause::EngineRestart) => add("container_interrupted", name, 1.0),
            Some(Cause::Paused) => add("container_paused", name, 1.0),
            None => {}
        }
    }
    for Container { listing, stats, is_unreadable, .. } in containers {
        let name = listing.name();
        if *is_unreadable {
            add("container_unreadable", name, 1.0);
        }
        for (metric, value) in stats.iter().flat_map(figures) {
            add(metric, name, value);
        }
    }
    metrics
}

/// An engine without the figures of a controller sends zeros, which a container that runs cannot have.
fn figures(
    Stats { cpu_stats, memory_stats: memory, networks }: &Stats,
) -> Vec<(&'static str, f64)> {
    let mut figures = Vec::new();
    if cpu_stats.cpu_usage.total_usage > 0.0 {
        figures.push(("container_cpu_usage_seconds_total", cpu_stats.cpu_usage.total_usage / 1e9));
    }
    if memory.usage > 0.0 {
        // The first is of cgroup v1, which also has the second, for the group without its children.
        let cache = ["total_inactive_file", "inactive_file"]
            .iter()
            .find_map(|it| memory.stats.as_ref()?.get(*it));
        figures.push((
            "container_memory_working_set_bytes",
            (memory.usage - cache.copied().unwrap_or(0.0)).max(0.0),
        ));
        figures.push(("container_spec_memory_limit_bytes", memory.limit));
    }
    if let Some(networks) = networks {
        figures.push((
            "container_network_receive_bytes_total",
            networks.values().map(|it| it.rx_bytes).sum(),
        ));
        figures.push((
            "container_network_transmit_bytes_total",
            networks.values().map(|it| it.tx_bytes).sum(),
        ));
    }
    figures
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::{
        Json, Router, extract::Path as UrlPath, http::StatusCode, response::IntoResponse as _,
        routing,
    };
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
                old if old.starts_with("build") => (json!({"Status": "exited"}), "no"),
                "damaged" => return StatusCode::INTERNAL_SERVER_ERROR.into_response(),
                _ => return StatusCode::NOT_FOUND.into_response(),
            };
            Json(json!({"Id": id, "Name": format!("/{id}"), "State": state, "RestartCount": 4, "Config": {"Env": ["P=hunter2"]},
                "HostConfig": {"RestartPolicy": {"Name": policy}}}))
            .into_response()
        };
        let stats = json!({"cpu_stats": {"cpu_usage": {"total_usage": 2_500_000_000_u64}},
            "memory_stats": {"usage": 900, "limit": 1000, "stats": {"inactive_file": 100}},
            "networks": {"eth0": {"rx_bytes": 1, "tx_bytes": 2}, "eth1": {"rx_bytes": 4, "tx_bytes": 8}}});
        let mut list: Vec<_> =
            (0..MAX_WITH_FIGURES).map(|n| json!({"Id": format!("build{n}")})).collect();
        list.extend(["db", "once", "gone", "damaged"].map(|id| json!({"Id": id})));
        list.push(json!({"Id": "web", "State": "running"}));
        Router::new()
            .route("/containers/json", routing::get(Json(list)))
            .route("/containers/{id}/json", routing::get(inspect))
            .route("/containers/web/stats", routing::get(Json(stats)))
    }

    #[tokio::test]
    async fn states_and_figures_of_containers_become_metrics() {
        let dir = tempfile::tempdir().unwrap();
        let socket = dir.path().join("engine.sock");
        let timeout = Duration::from_mins(1);
        let check = Containers {
            socket: socket.clone(),
            must_run: vec!["cache".to_owned()],
            shared_network: Vec::new(),
        };
        let mut history = History::default();
        assert_eq!(read(&check, timeout, &mut history, &mut None).await.state, State::Critical);
        tokio::spawn(
            axum::serve(tokio::net::UnixListener::bind(&socket).unwrap(), engine()).into_future(),
        );
        let text = read(&check, timeout, &mut history, &mut None).await.exposition();
        for line in [
            "watchkeep_check_up{} 1",
            r#"container_unhealthy{name="web",} 1"#,
            r#"container_stopped{name="db",} 1"#,
            r#"container_stopped{name="once",} 0"#,
            r#"container_stopped{name="cache",} 1"#,
            r#"container_exit_code{name="db",} 137"#,
            r#"container_unreadable{name="damaged",} 1"#,
            r#"container_cpu_usage_seconds_total{name="web",} 2.5"#,
            r#"container_memory_working_set_bytes{name="web",} 800"#,
            r#"container_network_transmit_bytes_total{name="web",} 10"#,
        ] {
            assert!(text.lines().any(|it| it == line), "{line}: {text}");
        }
        assert!(!text.contains("gone") && !text.contains("hunter2"), "{text}");
    }
}
