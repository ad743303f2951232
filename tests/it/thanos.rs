//! Thanos over a pair of Prometheus: a graph has no gap where one of them was down, no series appears twice, and a
//! user who is confined to a project sees only that project.

use crate::harness::{
    network::NET,
    node::TIMEOUT,
    program_get,
    site::{
        Site,
        program::{ALL_PROGRAMS, Program::Thanos},
    },
    steady::now,
    wait::eventually,
};
use rustix::process::{Pid, Signal, kill_process};
use rustls::{
    AlertDescription, ClientConfig, RootCertStore,
    pki_types::{CertificateDer, ServerName, pem::PemObject as _},
};
use serde_json::{Value, json};
use std::{
    fs,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{io::AsyncReadExt as _, net::TcpStream};
use tokio_rustls::TlsConnector;

/// Seconds between two scrapes.
pub const INTERVAL: f64 = 2.0;
/// For how long a Prometheus is down, in seconds.
const OUTAGE: f64 = 20.0;
/// Nothing listens there, but `up` is recorded all the same.
const DEAD_TARGET: &str = "127.0.10.9:9";
/// All paths that Thanos Query serves.
const PATHS: [&str; 22] = [
    "/api/v1/query",
    "/api/v1/query_explain",
    "/api/v1/query_range",
    "/api/v1/query_range_explain",
    "/api/v1/query_exemplars",
    "/api/v1/label/project/values",
    "/api/v1/labels",
    "/api/v1/series",
    "/api/v1/stores",
    "/api/v1/alerts",
    "/api/v1/rules",
    "/api/v1/targets",
    "/api/v1/metadata",
    "/api/v1/status/tsdb",
    "/api/v1/status/flags",
    "/api/v1/status/runtimeinfo",
    "/api/v1/status/buildinfo",
    "/metrics",
    "/stores",
    "/graph",
    "/debug/pprof/cmdline",
    "/-/ready",
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_graph_has_no_gap_where_one_prometheus_was_down() {
    let mut site = Site::builder()
        .nodes(3)
        .programs(ALL_PROGRAMS)
        .programs(&[Thanos])
        .real_timers()
        .start()
        .await;
    declares_two_projects(&site).await;
    let tenant = site.project_token("shop", "viewer").await;
    site.wait_until_ready(&[("thanos_sidecar", 2), ("thanos_query", 3)]).await;
    sidecars_require_a_certificate(&site).await;

    let gone = with_the_preferred_replica(&site);
    // A sidecar can be ready before the first scrape.
    scraped_until(&site, gone, now()).await;
    let from = scraped_until(&site, gone, now() + 10.0 * INTERVAL).await - 10.0 * INTERVAL;
    let down = kill_with_prometheus(&site, gone);
    let other = (0..3).find(|n| *n != gone && replica(&site, *n).is_some()).unwrap();
    scraped_until(&site, other, down + OUTAGE).await;
    names_what_is_missing(&site, gone).await;
    site.restart(gone);
    let until = scraped_until(&site, gone, now() + 10.0 * INTERVAL).await;

    let alone = scrapes_of(&site, gone, until - from, until).await;
    assert!(max_gap(&alone[0]) >= OUTAGE, "it was not down: {alone:?}");
    for n in 0..3 {
        assert_no_gap(&site, n, from, until).await;
        shows_the_tenant_its_own(&site, n, &tenant).await;
    }
    shows_the_tenant_nothing_else(&site, &tenant).await;
    does_not_wait_for_a_machine_that_hangs(&site, gone).await;
}

/// The longest time between two samples.
pub fn max_gap(times: &[f64]) -> f64 {
    times.windows(2).map(|pair| pair[1] - pair[0]).fold(0.0, f64::max)
}

/// The times of the samples of each series.
fn times(response: &Value) -> Vec<Vec<f64>> {
    let series = response["data"]["result"].as_array().unwrap_or_else(|| panic!("{response}"));
    let times = |one: &Value| {
        let values = one["values"].as_array().unwrap();
        values.iter().map(|value| value[0].as_f64().unwrap()).collect()
    };
    series.iter().map(times).collect()
}

/// The shop's two series differ only in labels that include `cluster` and `replica`, which deduplication must
/// keep.
pub async fn declares_two_projects(site: &Site) {
    let interval = format!("{INTERVAL}s");
    let copied = |from: &str, to: &str| json!({"source_labels": [from], "target_label": to});
    let job = json!({"scrape_interval": interval, "scrape_timeout": "1s",
        "relabel_configs": [copied("side", "cluster"), copied("slot", "replica")]});
    site.put("scrape-jobs/probe", job).await;
    for (project, labels) in [
        ("shop", json!({"side": "east", "slot": "1"})),
        ("shop", json!({"side": "west", "slot": "2"})),
        ("bank", json!({})),
    ] {
        site.put(&format!("projects/{project}"), json!({})).await;
        let name = format!("{project}-{}", labels["slot"].as_str().unwrap_or("0"));
        let targets = json!({"job": "probe", "project": project, "targets": [DEAD_TARGET],
            "labels": labels});
        site.put(&format!("targets/{name}"), targets).await;
    }
}

/// A sidecar refuses a client without a certificate of the cluster.
async fn sidecars_require_a_certificate(site: &Site) {
    let n = (0..3).find(|n| replica(site, *n).is_some()).expect("a Prometheus");
    let file = "components/thanos_query/endpoints/endpoints.yml";
    let known = fs::read(site.nodes[n].config.data().join(file)).unwrap();
    let known: Value = serde_saphyr::from_slice(&known).unwrap();
    let known = &known["default_client_config"];
    let mut roots = RootCertStore::empty();
    let authority = known["tls_config"]["ca_file"].as_str().unwrap();
    for certificate in CertificateDer::pem_file_iter(authority).unwrap() {
        roots.add(certificate.unwrap()).unwrap();
    }
    let mut config = ClientConfig::builder().with_root_certificates(roots).with_no_client_auth();
    config.alpn_protocols = vec![b"h2".to_vec()];
    let name = known["server_name"].as_str().unwrap().to_owned();
    let name = ServerName::try_from(name).unwrap();
    let server = format!("{NET}.{}:10901", n + 1);
    let reads = async {
        let stream = TcpStream::connect(server).await?;
        let mut stream = TlsConnector::from(Arc::new(config)).connect(name, stream).await?;
        stream.read(&mut [0]).await
    };
    let refused = reads.await.unwrap_err();
    let why = refused.get_ref().and_then(|why| why.downcast_ref::<rustls::Error>());
    let expected = rustls::Error::AlertReceived(AlertDescription::CertificateRequired);
    assert_eq!(why, Some(&expected), "{refused}");
}

/// The external label of the Prometheus of a node.
fn replica(site: &Site, n: usize) -> Option<char> {
    let file = "components/prometheus/config/prometheus.yml";
    let config = fs::read_to_string(site.nodes[n].config.data().join(file)).ok()?;
    config.split_once("watchkeep_replica: ")?.1.chars().next()
}

/// Query uses the samples of replica `a` as long as there are any.
fn with_the_preferred_replica(site: &Site) -> usize {
    (0..3).find(|n| replica(site, *n) == Some('a')).expect("a Prometheus with the label a")
}

/// Times of the scrapes in the `span` before `at`, as the Prometheus of a node has them.
pub async fn scrapes_of(site: &Site, n: usize, span: f64, at: f64) -> Vec<Vec<f64>> {
    let query = format!("up{{replica=\"1\"}}[{span:.0}s]");
    let url = format!("http://{NET}.{}:9090/api/v1/query", n + 1);
    let request = program_get(&site.http, &site.nodes[n].config.data(), &url);
    let request = request.query(&[("query", query), ("time", at.to_string())]);
    let Ok(response) = request.send().await else { return Vec::new() };
    response.json().await.map_or_else(|_| Vec::new(), |response| times(&response))
}

/// Waits until node `n` has a scrape from `at` or later, and returns its time.
pub async fn scraped_until(site: &Site, n: usize, at: f64) -> f64 {
    eventually("a scrape", TIMEOUT, || async {
        let times = scrapes_of(site, n, 60.0, now()).await;
        let last = times.iter().flatten().copied().fold(0.0, f64::max);
        if last >= at { Ok(last) } else { Err(format!("the last was at {last}, not {at}")) }
    })
    .await
}

/// `kill -9` of a node's control plane and Prometheus. The sidecar keeps running. Returns the time.
pub fn kill_with_prometheus(site: &Site, n: usize) -> f64 {
    site.kill(n);
    site.kill_program(n, "prometheus");
    now()
}

/// Its connections stay open, as after a power cut.
async fn does_not_wait_for_a_machine_that_hangs(site: &Site, dead: usize) {
    let signal = |signal| {
        for pid in site.pids(dead, "") {
            kill_process(Pid::from_raw(pid.cast_signed()).unwrap(), signal).unwrap();
        }
    };
    let query = || site.on((dead + 1) % 3).get("/prometheus/api/v1/query?query=count(up)");
    let complete = query().await.unwrap();
    signal(Signal::STOP);
    let began = Instant::now();
    // Less than Query's own time-out for a sidecar.
    let response = tokio::time::timeout(Duration::from_secs(9), query()).await;
    eprintln!("the query took {:?}", began.elapsed());
    signal(Signal::CONT);
    let response = response.expect("it waits for the dead machine").unwrap();
    assert_eq!(response["missing"], json!([format!("{NET}.{}", dead + 1)]), "{response}");
    assert_eq!(
        response["data"]["result"][0]["value"][1],
        complete["data"]["result"][0]["value"][1]
    );
}

async fn names_what_is_missing(site: &Site, gone: usize) {
    let name = format!("{NET}.{}", gone + 1);
    for n in (0..3).filter(|n| *n != gone) {
        let path = "/prometheus/api/v1/query?query=up";
        let warnings = eventually("a word about what is missing", TIMEOUT, || async {
            let warnings = site.on(n).get(path).await?["warnings"].to_string();
            let is_named = warnings.contains(&format!("Prometheus on {name} is not"));
            if is_named { Ok(warnings) } else { Err(warnings) }
        })
        .await;
        assert!(!warnings.contains("10901"), "an address: {warnings}");
    }
}

/// The short lookback also exposes gaps that the default of five minutes would hide.
pub async fn assert_no_gap(site: &Site, n: usize, from: f64, until: f64) {
    let path = format!(
        "/prometheus/api/v1/query_range?query=up%7Bproject%3D%22shop%22%7D&start={from}\
         &end={until}&step={INTERVAL}&lookback_delta={}",
        5.0 * INTERVAL
    );
    let response = eventually("Query to know both replicas again", TIMEOUT, || async {
        let response = site.on(n).get(&path).await?;
        if response["warnings"].is_null() {
            Ok(response)
        } else {
            Err(response["warnings"].to_string())
        }
    })
    .await;
    let series = times(&response);
    assert_eq!(series.len(), 2, "each series once: {response}");
    for times in &series {
        assert!(max_gap(times) < 1.5 * INTERVAL, "node {n} has a hole: {response}");
        assert!(times[0] <= from + INTERVAL && times[times.len() - 1] >= until - INTERVAL);
    }
    for one in response["data"]["result"].as_array().unwrap() {
        let labels = one["metric"].as_object().unwrap();
        assert_eq!(labels["cluster"] == "east", labels["replica"] == "1", "{labels:?}");
        assert!(!labels.contains_key("watchkeep_replica"), "{labels:?}");
    }
}

/// Tries every path of Query, through the portal and at Query's own port, where a token is not accepted.
async fn shows_the_tenant_nothing_else(site: &Site, tenant: &str) {
    let range = format!("query=up&start={0}&end={0}&step=1", now());
    for path in PATHS {
        let params = match path {
            _ if path.contains("range") => range.as_str(),
            _ if path.contains("query") => "query=up",
            _ => "match[]=up",
        };
        let through = format!("/prometheus{path}?{params}");
        let (status, response) =
            site.with_token(tenant).call("GET", &through, Value::Null).await.unwrap();
        assert!(!response.to_string().contains("bank"), "{path}: {status} {response}");
        let url = format!("http://{NET}.1:10904{path}?{params}");
        let direct = site.http.get(url).bearer_auth(tenant).send().await.unwrap();
        assert_eq!(direct.status().as_u16(), 401, "{path}");
    }
}

async fn shows_the_tenant_its_own(site: &Site, n: usize, tenant: &str) {
    for (query, expected) in [("count(up)", 2), ("count({project=~\".%2B\",__name__=\"up\"})", 2)] {
        let path = format!("/prometheus/api/v1/query?query={query}");
        let response = site.on(n).with_token(tenant).get(&path).await.unwrap();
        let count = &response["data"]["result"][0]["value"][1];
        assert_eq!(count, &expected.to_string(), "{query}: {response}");
    }
    for path in ["label/project/values", "series?match[]=up", "query?query=up", "targets"] {
        let response =
            site.on(n).with_token(tenant).get(&format!("/prometheus/api/v1/{path}")).await;
        let text = response.unwrap().to_string();
        assert!(text.contains("shop") && !text.contains("bank"), "{path}: {text}");
    }
    let other = "/prometheus/api/v1/query?query=up{project=\"bank\"}";
    let response = site.on(n).with_token(tenant).get(other).await.unwrap();
    assert_eq!(response["data"]["result"], json!([]));
}
