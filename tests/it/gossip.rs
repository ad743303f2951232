//! Alertmanagers keep gossiping with a renewed certificate, without a restart.

use crate::harness::{
    component::Component, network::FIRST_NODE, node::TIMEOUT, shared_http, wait::eventually,
};
use serde_json::{Value, json};
use std::{
    fs,
    net::IpAddr,
    path::PathBuf,
    process::{Child, Stdio},
    time::{Duration, SystemTime, UNIX_EPOCH},
};
use watchkeep_peer::{
    ca::{Authority, KeyedCertificate, Role},
    cert,
};

const CLUSTER: &str = "it";
/// Lifetimes of the old certificate, within which both programs must start and find each other. The second is a retry
/// for a busy machine.
const LIFETIMES: [Duration; 2] = [Duration::from_secs(20), Duration::from_secs(180)];

/// The two Alertmanagers' addresses.
const ADDRESSES: [&str; 2] = [FIRST_NODE, "127.0.10.2"];

/// One Alertmanager, with the folder from which it reads its certificate.
struct Alertmanager {
    dir: PathBuf,
    address: &'static str,
    running: Option<Child>,
    http: reqwest::Client,
}

impl Alertmanager {
    fn new(dir: PathBuf, address: &'static str, authority: &Authority) -> Self {
        fs::create_dir_all(&dir).unwrap();
        fs::write(dir.join("am.yml"), "route: {receiver: none}\nreceivers: [{name: none}]\n")
            .unwrap();
        fs::write(dir.join("ca.pem"), authority.pem()).unwrap();
        // As `render` writes it.
        let tls = json!({
            "tls_client_config": {"ca_file": "ca.pem", "cert_file": "component.pem",
                "key_file": "component.pem", "server_name": cert::component_name(CLUSTER)},
            "tls_server_config": {"cert_file": "component.pem", "key_file": "component.pem",
                "client_auth_type": "RequireAndVerifyClientCert", "client_ca_file": "ca.pem"},
        });
        fs::write(dir.join("tls.yml"), tls.to_string()).unwrap();
        let _ = rustls::crypto::ring::default_provider().install_default();
        let http = shared_http();
        Self { dir, address, running: None, http }
    }

    /// Installs a certificate as the node does: writes a new file, then renames it.
    fn certify(&self, issued: &KeyedCertificate) {
        let pem = format!("{}{}", issued.cert_pem, issued.key_pem.expose());
        fs::write(self.dir.join("new"), pem).unwrap();
        fs::rename(self.dir.join("new"), self.dir.join("component.pem")).unwrap();
    }

    fn start(&mut self, program: &Component, peer: &str) {
        self.stop();
        let path = |name: &str| self.dir.join(name).display().to_string();
        let child = program
            .command()
            .arg(format!("--config.file={}", path("am.yml")))
            .arg(format!("--storage.path={}", path("data")))
            .arg(format!("--web.listen-address={}:9093", self.address))
            .arg(format!("--cluster.listen-address={}:9094", self.address))
            .arg(format!("--cluster.advertise-address={}:9094", self.address))
            .arg(format!("--cluster.peer={peer}:9094"))
            .arg(format!("--cluster.tls-config={}", path("tls.yml")))
            .arg("--cluster.reconnect-interval=1s")
            .stdout(Stdio::null())
            .stderr(fs::File::create(self.dir.join("log")).unwrap())
            .spawn();
        self.running = Some(child.unwrap());
    }

    /// SIGKILL.
    fn stop(&mut self) {
        if let Some(mut child) = self.running.take() {
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    async fn get(&self, path: &str) -> Result<Value, String> {
        let url = format!("http://{}:9093/api/v2/{path}", self.address);
        let text = |error: reqwest::Error| error.to_string();
        self.http.get(url).send().await.map_err(text)?.json().await.map_err(text)
    }

    async fn sees_both(&self) -> Result<(), String> {
        let status = self.get("status").await?;
        let peers = status["cluster"]["peers"].as_array().map_or(0, Vec::len);
        if peers == 2 { Ok(()) } else { Err(format!("{peers} peers; {}", self.last_log_line())) }
    }

    fn last_log_line(&self) -> String {
        let log = fs::read_to_string(self.dir.join("log")).unwrap_or_default();
        log.lines().last().unwrap_or_default().to_owned()
    }

    async fn silence(&self, comment: &str) {
        let body = json!({"matchers": [{"name": "a", "value": "b", "isRegex": false}],
            "startsAt": "2026-01-01T00:00:00Z", "endsAt": "2096-01-01T00:00:00Z",
            "createdBy": "it", "comment": comment});
        let url = format!("http://{}:9093/api/v2/silences", self.address);
        let response = self.http.post(url).json(&body).send().await.unwrap();
        assert!(response.status().is_success(), "{response:?}");
    }

    async fn has(&self, comment: &str) -> Result<(), String> {
        let silences = self.get("silences").await?;
        let found =
            silences.as_array().is_some_and(|all| all.iter().any(|s| s["comment"] == comment));
        if found { Ok(()) } else { Err(format!("{silences}; {}", self.last_log_line())) }
    }
}

impl Drop for Alertmanager {
    fn drop(&mut self) {
        self.stop();
    }
}

fn now() -> Duration {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap()
}

fn component() -> Role {
    Role::Component { addresses: ADDRESSES.map(|it| it.parse::<IpAddr>().unwrap()).to_vec() }
}

/// A certificate that expires after `left`.
fn expiring_after(authority: &Authority, left: Duration) -> KeyedCertificate {
    let sample = authority.issue(&component()).unwrap();
    let der = watchkeep_peer::ca::parse_certificate(&sample.cert_pem).unwrap();
    let (_, ends) = cert::validity(&der).unwrap();
    let life = Duration::from_secs(ends.try_into().unwrap()) - now();
    authority.issue_at(&component(), now() - life + left).unwrap()
}

#[tokio::test]
async fn alertmanagers_take_up_a_renewed_certificate_without_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let program = Component::of_bundle("alertmanager");
    let authority = Authority::create(CLUSTER).unwrap();
    let create = |address| Alertmanager::new(dir.path().join(address), address, &authority);
    let [mut first, mut second] = ADDRESSES.map(create);
    let peers = [second.address, first.address];
    let mut lifetimes = LIFETIMES.into_iter();
    let expired_at = loop {
        let life = lifetimes.next().expect("they find each other");
        let old = expiring_after(&authority, life);
        let end = tokio::time::Instant::now() + life;
        for (alertmanager, peer) in [&mut first, &mut second].into_iter().zip(peers) {
            alertmanager.certify(&old);
            alertmanager.start(&program, peer);
        }
        let found = async {
            while first.sees_both().await.is_err() {
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
        };
        if tokio::time::timeout_at(end, found).await.is_ok() {
            break end;
        }
    };
    let fresh = authority.issue(&component()).unwrap();
    first.certify(&fresh);
    second.certify(&fresh);
    // From here on, the old certificate is useless, in case either still holds it in memory.
    tokio::time::sleep_until(expired_at).await;
    second.start(&program, first.address);
    eventually("the one that was restarted finds the other", TIMEOUT, || second.sees_both()).await;
    first.silence("from the first").await;
    second.silence("from the second").await;
    eventually("it is told", TIMEOUT, || second.has("from the first")).await;
    eventually("it tells", TIMEOUT, || first.has("from the second")).await;
}
