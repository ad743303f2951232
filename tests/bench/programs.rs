//! The programs of one node that runs all of them: their memory, their start-up time, and what a query costs through
//! each entry point, compared with querying Prometheus directly.

use super::{
    harness::{
        grafana,
        node::{Node, NodeConfig, TIMEOUT, admin_token},
        nodes::resident,
        program_get,
        wait::eventually,
    },
    ms, percentile, print,
    reads::{CLIENTS, load},
};
use serde_json::{Value, json};
use std::{
    fs,
    os::unix::fs::{PermissionsExt as _, symlink},
    path::{Path, PathBuf},
};
use watchkeep_model::UnixMs;

const ADDRESS: &str = "127.0.2.1";
/// The variable that names a bundle with the real Grafana.
const REAL_GRAFANA: &str = "WATCHKEEP_BENCH_GRAFANA";
const QUERY: &str = "sum by (component) (rate(process_cpu_seconds_total[1m]))";

/// The entry points: name, port and path, and whether a user's token is needed.
const ENTRY_POINTS: [(&str, &str, bool); 5] = [
    ("Prometheus itself", "9090", false),
    ("Thanos Query itself", "10904", false),
    ("portal", "8420/prometheus", true),
    ("Grafana", "8430/api/datasources/proxy/uid/prometheus", true),
    ("Grafana before version 9", "8430/api/datasources/proxy/1", true),
];

pub async fn programs() {
    let dir = tempfile::tempdir().unwrap();
    fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
    let mut config = NodeConfig::new(&dir.path().join("n1"), ADDRESS);
    config.add_programs();
    fs::create_dir_all(config.data()).unwrap();
    for (n, more) in more_bundles(dir.path()).iter().enumerate() {
        symlink(more, config.data().join(format!("more-{n}.wkb"))).unwrap();
    }
    let node = config.start();
    let admin = admin_token(&[&node]).await;
    let place = json!({"type": "directory", "directory": dir.path().join("store")});
    node.put(&admin, "settings/default", json!({"storage": {"place": place}})).await;
    for program in all_ready(&node, &admin).await {
        let name = program["name"].as_str().unwrap();
        if name == "grafana" && std::env::var_os(REAL_GRAFANA).is_none() {
            // The stand-in's figures would say nothing about Grafana.
            continue;
        }
        let pid = u32::try_from(program["pid"].as_u64().unwrap()).unwrap();
        print(json!({
            "figure": "program", "of": name, "version": program["version"],
            "resident_bytes": resident(pid), "start_to_ready_ms": started_in(&node.config.log(), name),
        }));
    }
    for (what, entry_point, needs_token) in ENTRY_POINTS {
        measure(&node, what, entry_point, needs_token.then_some(&admin)).await;
    }
}

/// With Thanos, and with a real Grafana or what stands in for it.
fn more_bundles(dir: &Path) -> Vec<PathBuf> {
    let given = |name| std::env::var_os(name).map(PathBuf::from);
    let grafana = given(REAL_GRAFANA)
        .or_else(|| grafana::stand_in().map(|program| grafana::packed(dir, &program)));
    given("WATCHKEEP_TEST_THANOS").into_iter().chain(grafana).collect()
}

/// The programs, once all of them are ready and nothing has come or gone for a while.
async fn all_ready(node: &Node, admin: &str) -> Vec<Value> {
    // The query needs a minute of scrapes.
    const SETTLED_MS: u64 = 70_000;
    let thanos = ["thanos_sidecar", "thanos_query", "thanos_store", "thanos_compact"];
    let has_thanos = std::env::var_os("WATCHKEEP_TEST_THANOS").is_some();
    let expected = if has_thanos { &thanos[..] } else { &[] };
    eventually("all programs to have run for a while", TIMEOUT * 4, || async {
        let (_, status) = node.call(admin, "GET", "/api/v1/status", Value::Null).await?;
        let programs = status["components"].as_array().cloned().unwrap_or_default();
        let now = UnixMs(watchkeep_base::clock::now_unix_ms());
        let is_settled = |one: &Value| {
            let since = one["since"].as_str().and_then(|since| UnixMs::parse(since).ok());
            one["state"] == "ready" && since.is_some_and(|since| now.since(since) > SETTLED_MS)
        };
        let is_listed = |name: &&str| programs.iter().any(|one| one["name"] == **name);
        let is_done = !programs.is_empty()
            && programs.iter().all(is_settled)
            && expected.iter().all(is_listed);
        if is_done { Ok(programs) } else { Err(status.to_string()) }
    })
    .await
}

/// Milliseconds from a program's last start until it was ready, from the node's log.
fn started_in(log: &str, component: &str) -> Option<u64> {
    let process = format!("process=\"{}\"", component.replace('_', "-"));
    let last = |what: &str| {
        let mut lines = log.lines().rev();
        let line = lines.find(|line| line.contains(what) && line.contains(&process))?;
        UnixMs::parse(line.split_whitespace().next()?).ok()
    };
    Some(last("process ready")?.since(last("process started")?))
}

async fn measure(node: &Node, what: &str, entry_point: &str, token: Option<&String>) {
    let http = reqwest::Client::builder().no_proxy().timeout(TIMEOUT).build().unwrap();
    let url = format!("http://{ADDRESS}:{entry_point}/api/v1/query");
    let data = node.config.data();
    let request = || {
        let request = match token {
            Some(token) => http.get(&url).bearer_auth(token),
            None => program_get(&http, &data, &url),
        };
        request.query(&[("query", QUERY)])
    };
    for clients in CLIENTS {
        let figure = match load(clients, &request).await {
            Ok((rate, mut times)) => json!({
                "figure": "way in", "of": what, "clients": clients, "per_second": rate,
                "latency_ms": {"p50": ms(percentile(&mut times, 50)), "p99": ms(percentile(&mut times, 99))},
            }),
            Err(why) => {
                json!({"figure": "way in", "of": what, "clients": clients, "left_out": why})
            }
        };
        print(figure);
    }
}
