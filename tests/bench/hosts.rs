//! Thousands of hosts on one node: what they cost it, and how long until a change has reached all of them. Their
//! agents are simulated, with the same keys, connections and requests as real ones.

use super::{
    harness::{nodes::Nodes, wait::eventually},
    ms, print,
};
use crate::harness::network::NET;
use axum::body::{Body, to_bytes};
use futures_util::{StreamExt as _, stream};
use http::{Method, Request, StatusCode, header};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, task::JoinSet, time::timeout_at};
use watchkeep_base::open_files;
use watchkeep_bundle::Arch;
use watchkeep_model::{host::Report, standing::HOST_ROLE};
use watchkeep_peer::{
    host::{Enrol, EnrolClient, Enrolled, HostClient, HostKey},
    join::NodeToken,
    resolve::Endpoint,
};

/// `WATCHKEEP_BENCH_HOSTS` overrides it.
const HOSTS: usize = 5_000;
/// A node accepts eight concurrent handshakes from one address.
const AT_ONCE: usize = 6;
/// So many machines enrol with one token.
const USES: usize = 1_000;
const TIMEOUT: Duration = Duration::from_secs(120);
/// Hosts that have not enrolled by then are not waited for.
const ENROL_TIMEOUT: Duration = Duration::from_mins(6);
/// As long as a node holds a long poll open, so that each host polls once more.
const IDLE: Duration = Duration::from_secs(60);
/// The interval at which a host without changes reports.
const REPORT_INTERVAL: Duration = Duration::from_mins(10);

pub async fn hosts() {
    open_files::allow_many();
    let n_hosts = std::env::var("WATCHKEEP_BENCH_HOSTS").ok().and_then(|n| n.parse().ok());
    let n_hosts: usize = n_hosts.unwrap_or(HOSTS);
    let nodes = Nodes::start(1);
    let token = nodes.first_write().await;
    let mut site = Site { nodes, token, n_hosts };
    site.line("before", Duration::ZERO, Duration::ZERO);

    // As in real life, hosts that have enrolled already keep their long polls open.
    let began = Instant::now();
    let spent = site.processor();
    let until = tokio::time::Instant::now() + ENROL_TIMEOUT;
    let (changes, mut changed) = mpsc::channel(n_hosts);
    let mut hosts = Vec::new();
    let mut agents = JoinSet::new();
    let tokens = site.tokens().await;
    let mut enrolments = std::pin::pin!(
        stream::iter(0..n_hosts)
            .map(async |n| start_host(&tokens[n % tokens.len()], n, false).await)
            .buffer_unordered(AT_ONCE)
    );
    while let Ok(Some((host, plan))) = timeout_at(until, enrolments.next()).await {
        agents.spawn(follow(Arc::clone(&host), plan, hosts.len(), changes.clone()));
        hosts.push(host);
        site.n_hosts = hosts.len();
        if hosts.len() % USES == 0 {
            site.line("so many have come", began.elapsed(), site.processor() - spent);
        }
    }
    let what = match hosts.len() {
        n if n == n_hosts => "all enrol, connect and have a plan",
        _ => "no more come in time",
    };
    site.line(what, began.elapsed(), site.processor() - spent);
    assert!(!hosts.is_empty(), "no host has come within {ENROL_TIMEOUT:?}");

    site.idle(&hosts).await;

    // Discard plan changes that had other causes.
    while changed.try_recv().is_ok() {}
    let began = Instant::now();
    let spent = site.processor();
    let until = tokio::time::Instant::now() + TIMEOUT;
    site.declare_for_all().await;
    let mut reached = BTreeSet::new();
    while reached.len() < hosts.len()
        && let Ok(Some(host)) = timeout_at(until, changed.recv()).await
    {
        reached.insert(host);
    }
    let is_everywhere = reached.len() == hosts.len();
    let what = if is_everywhere { "a change reaches all" } else { "a change has not reached all" };
    site.line(what, began.elapsed(), site.processor() - spent);
    assert!(is_everywhere, "it has reached {} of {}", reached.len(), hosts.len());
}

/// One node, and an admin token for it.
struct Site {
    nodes: Nodes,
    token: String,
    n_hosts: usize,
}

impl Site {
    fn processor(&self) -> Duration {
        processor(self.nodes.pid(0))
    }

    fn line(&self, what: &str, took: Duration, processor: Duration) {
        print(json!({
            "figure": "hosts_of_one_node", "hosts": self.n_hosts, "what": what, "took_ms": ms(took),
            "processor_ms": ms(processor), "resident_bytes": self.nodes.resident_bytes(0),
        }));
    }

    async fn call(&self, method: Method, path: &str, body: &Value) -> Value {
        let url = format!("{}{path}", self.nodes.url(0));
        let request = self.nodes.http.request(method, url).bearer_auth(&self.token).json(body);
        let response = request.send().await.unwrap();
        let status = response.status();
        let text = response.text().await.unwrap();
        assert!(status.is_success(), "{path}: {status} {text}");
        serde_json::from_str(&text).unwrap_or_default()
    }

    async fn tokens(&self) -> Vec<NodeToken> {
        let mut tokens = Vec::new();
        for _ in 0..self.n_hosts.div_ceil(USES) {
            let request = json!({"role": HOST_ROLE, "expires_in_s": 3_600, "uses": USES});
            let created = self.call(Method::POST, "/api/v1/join-tokens", &request).await;
            let text = created["token"].as_str().unwrap();
            tokens.push(NodeToken::parse_for(HOST_ROLE, text).unwrap());
        }
        tokens
    }

    /// Measures the steady state: open long polls, and periodic reports.
    async fn idle(&self, hosts: &[Arc<HostClient>]) {
        let began = Instant::now();
        let spent = self.processor();
        let every = REPORT_INTERVAL / u32::try_from(self.n_hosts).unwrap();
        let mut ticks = tokio::time::interval(every);
        for (n, host) in hosts.iter().enumerate().cycle() {
            ticks.tick().await;
            if began.elapsed() >= IDLE {
                break;
            }
            eventually("a sign of life to be heard", TIMEOUT, || report(host, n)).await;
        }
        self.line("idle", began.elapsed(), self.processor() - spent);
    }

    /// No bundle has the program, but the hosts' plans change all the same.
    async fn declare_for_all(&self) {
        let spec = json!({"program": "redis_exporter", "matchers": ["host=~\".+\""]});
        let body = json!({"kind": "exporter", "name": "bench", "spec": spec});
        self.call(Method::PUT, "/api/v1/exporters/bench", &body).await;
    }
}

/// Enrols a host, fetches its first plan, and sends its first report. Returns the client and the plan's tag.
pub async fn start_host(token: &NodeToken, n: usize, outbound: bool) -> (Arc<HostClient>, String) {
    let host = Arc::new(enrolled(token, n, outbound).await);
    let tag = eventually("the first plan", TIMEOUT, || async {
        plan(&host, "").await?.ok_or_else(|| "no plan".to_owned())
    })
    .await;
    eventually("the first report to be heard", TIMEOUT, || report(&host, n)).await;
    (host, tag)
}

async fn enrolled(token: &NodeToken, n: usize, outbound: bool) -> HostClient {
    let node = Endpoint { host: format!("{NET}.1"), port: 8421 };
    let key = HostKey::mint().unwrap();
    let name = format!("bench-{n}");
    let request = Enrol { name, address: None, port: 8422, key: key.public(), outbound };
    let client = EnrolClient::new(token.clone()).unwrap();
    let credentials = eventually("a host to be let in", TIMEOUT, || async {
        match client.enrol(&node, &request).await.map_err(|error| error.to_string())? {
            Enrolled::Welcome(credentials) => Ok(credentials),
            Enrolled::Wait { reason } | Enrolled::Refused { reason } => Err(reason),
        }
    })
    .await;
    let identity = credentials.identity(&key).unwrap();
    HostClient::new(&identity, &credentials.ca_hash().unwrap(), vec![node]).unwrap()
}

/// Polls for the plan, and returns its tag if it differs from `known`.
async fn plan(host: &HostClient, known: &str) -> Result<Option<String>, String> {
    let path = format!("/host/v1/plan?arch={}&declared=true", Arch::current());
    let mut request = Request::get(path);
    if !known.is_empty() {
        request = request.header(header::IF_NONE_MATCH, known);
    }
    let response =
        host.send(request.body(Body::empty()).unwrap()).await.map_err(|error| error.to_string())?;
    match response.status() {
        StatusCode::NOT_MODIFIED => return Ok(None),
        StatusCode::OK => {}
        status => return Err(status.to_string()),
    }
    let tag = response.headers()[header::ETAG].to_str().unwrap().to_owned();
    let body = to_bytes(Body::new(response.into_body()), 1 << 20).await;
    body.map(|_| Some(tag)).map_err(|error| error.to_string())
}

async fn report(host: &HostClient, n: usize) -> Result<(), String> {
    let report = Report {
        version: env!("CARGO_PKG_VERSION").into(),
        life: format!("{n:016x}"),
        machine: format!("{n:032x}"),
        os: "Debian GNU/Linux 13 (trixie)".into(),
        kernel: "6.12.48+deb13-amd64".into(),
        arch: "x86_64".into(),
        processors: 4,
        memory_bytes: 8 << 30,
        ..Report::default()
    };
    let body = Body::from(serde_json::to_vec(&report).unwrap());
    let response = host
        .send(Request::post("/host/v1/report").body(body).unwrap())
        .await
        .map_err(|error| error.to_string())?;
    if response.status().is_success() { Ok(()) } else { Err(response.status().to_string()) }
}

/// Keeps one long poll open, and sends `n` each time the plan changes.
pub async fn follow(
    host: Arc<HostClient>,
    mut known: String,
    n: usize,
    changes: mpsc::Sender<usize>,
) {
    loop {
        match plan(&host, &known).await {
            Ok(Some(tag)) => {
                known = tag;
                if changes.send(n).await.is_err() {
                    return;
                }
            }
            Ok(None) => {}
            Err(_) => tokio::time::sleep(Duration::from_secs(1)).await,
        }
    }
}

/// The processor time that a process has used so far, on all cores together.
pub fn processor(pid: u32) -> Duration {
    let process = procfs::process::Process::new(i32::try_from(pid).unwrap()).unwrap();
    let stat = process.stat().unwrap();
    Duration::from_millis((stat.utime + stat.stime) * 1_000 / procfs::ticks_per_second())
}
