use super::*;
use crate::plan::{CLOCK, PLAN, REPORT};
use axum::{
    Json, Router,
    routing::{get, post},
};
use rustls_pki_types::{CertificateDer, ServerName};
use std::net::IpAddr;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use watchkeep_base::{clock::now_unix_ms, eventually::PATIENCE, redact::Secret};
use watchkeep_peer::{
    ca::{self, Authority},
    cert,
    testing::{LOOPBACK, authority, node_identity, own_loopback, papers, papers_at, serve_hosts},
};

const DAY: Duration = Duration::from_secs(24 * 3600);
const PORT: u16 = 8422;

/// Enrols a host as if that happened `days` ago. Returns its certificate.
fn enrolled(data_dir: &Path, authority: &Authority, days: u32) -> String {
    let then = Duration::from_millis(now_unix_ms()) - days * DAY;
    let mut stored = IdentityFile::open(data_dir).unwrap();
    let issued = papers_at(authority, &stored.key.public(), then);
    let certificate = issued.certificate.clone();
    stored.certificates = Some(issued);
    stored.save().unwrap();
    certificate
}

fn host_settings(listen: IpAddr) -> HostSettings {
    HostSettings { name: "db-1".parse().unwrap(), listen, port: PORT, outbound: false, proxy: None }
}

async fn agent(data_dir: &Path, listen: IpAddr, node: Endpoint) -> Agent {
    let stored = IdentityFile::open(data_dir).unwrap();
    let secrets_dir = data_dir.join("secrets");
    let owner = owner(&stored);
    let secrets = secrets_dir.clone();
    let programs = Programs::open(&owner, data_dir.to_owned(), secrets, None).await.unwrap();
    let options = Options {
        data_dir: data_dir.to_owned(),
        secrets_dir,
        nodes: vec![node],
        token: None,
        host_settings: host_settings(listen),
        run_as: None,
        check_user: None,
        metrics: Arc::new(String::new),
        addresses: Arc::new(Vec::<IpAddr>::new),
    };
    let nodes = watch::Sender::new(None);
    let plan_status = watch::Sender::default();
    let port = watch::Sender::new(None);
    let listeners = watch::Sender::default();
    let services = crate::services::Services::default();
    Agent {
        host_metrics: HostMetrics::start(data_dir, services.clone()).await.unwrap(),
        options,
        stored,
        programs,
        services: services.clone(),
        relays: crate::services::Relays::default(),
        checks: crate::checks::Checks::new(None, std::path::Path::new(""), services),
        nodes,
        plan_status,
        port,
        listeners,
    }
}

/// The certificate presented to Prometheus.
async fn shown(listen: IpAddr, authority: &Authority) -> CertificateDer<'static> {
    let config = node_identity(authority, 1).client_config().unwrap();
    let name = ServerName::from(LOOPBACK);
    let tcp = TcpStream::connect((listen, PORT)).await.unwrap();
    let stream = TlsConnector::from(Arc::new(config)).connect(name, tcp).await.unwrap();
    stream.get_ref().1.peer_certificates().unwrap()[0].clone().into_owned()
}

#[tokio::test]
async fn a_host_renews_its_certificate_without_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let authority = Arc::new(authority());
    let shutdown = Shutdown::new();
    let certifier = Arc::clone(&authority);
    let certify = move |key: String| {
        let issued = papers(&certifier, &key);
        async move { Json(issued) }
    };
    let routes = Router::new()
        .route(CERTIFICATE, post(certify))
        .route(PLAN, get(|| async { r#"{"exporters":{}}"# }));
    let node = serve_hosts(&authority, 1, routes, &shutdown).await;
    let old = enrolled(dir.path(), &authority, 61);
    let listen = own_loopback();

    let mut agent = agent(dir.path(), listen, node).await;
    let mut session = agent.begin(&shutdown).await.unwrap();
    let der = |pem: &str| ca::parse_certificate(pem).unwrap();
    assert_eq!(shown(listen, &authority).await, der(&old));
    agent.sync(&mut session).await.unwrap();
    let renewed = IdentityFile::open(dir.path()).unwrap().certificates.unwrap();
    assert!(!renewed.is_due());
    assert_eq!(shown(listen, &authority).await, der(&renewed.certificate));
    shutdown.cancel();
}

#[tokio::test]
async fn a_host_that_was_off_for_months_comes_back_as_the_same() {
    let dir = tempfile::tempdir().unwrap();
    let authority = Arc::new(authority());
    let shutdown = Shutdown::new();
    let nodes = [serve_hosts(&authority, 1, Router::new(), &shutdown).await];
    let ca_hash = cert::ca_hash(authority.der()).unwrap();
    let token = NodeToken { ca_hash, id: "t".to_owned(), secret: Secret::new("s".to_owned()) };
    let old = enrolled(dir.path(), &authority, 100);
    let before = IdentityFile::open(dir.path()).unwrap().key.id();
    let host_settings = host_settings(own_loopback());
    enrolment::enrol_with_token(dir.path(), &host_settings, &nodes, token, PATIENCE).await.unwrap();
    let stored = IdentityFile::open(dir.path()).unwrap();
    let certificates = stored.certificates.unwrap();
    assert!(stored.key.id() == before && certificates.certificate != old && !certificates.is_due());
    shutdown.cancel();
}

#[tokio::test]
async fn an_unchanged_report_is_sent_again_after_a_renewal() {
    let dir = tempfile::tempdir().unwrap();
    let authority = Arc::new(authority());
    let shutdown = Shutdown::new();
    let certifier = Arc::clone(&authority);
    let (counter, mut n_reports) = watch::channel(0);
    let certify = move |key: String| std::future::ready(Json(papers(&certifier, &key)));
    let count = move || {
        counter.send_modify(|n| *n += 1);
        std::future::ready(())
    };
    let routes = Router::new()
        .route(CERTIFICATE, post(certify))
        .route(CLOCK, get(|| async { Json(watchkeep_base::clock::now()) }))
        .route(REPORT, post(count));
    let node = serve_hosts(&authority, 1, routes, &shutdown).await;
    enrolled(dir.path(), &authority, 1);
    let mut agent = agent(dir.path(), own_loopback(), node).await;
    let mut session = agent.begin(&shutdown).await.unwrap();
    let reporter = Reporter::new(Sources {
        services: agent.services.clone(),
        addresses: Arc::clone(&agent.options.addresses),
        nodes: agent.nodes.subscribe(),
        plan_status: agent.plan_status.subscribe(),
        processes: agent.programs.supervisor.statuses(),
        port: agent.port.subscribe(),
    });
    let renewal = async {
        n_reports.changed().await.unwrap();
        agent.renew_identity(&mut session).await.unwrap();
        // Less than the reporter's interval.
        tokio::time::timeout(Duration::from_secs(25), n_reports.changed()).await.unwrap().unwrap();
    };
    tokio::select! {
        () = renewal => shutdown.cancel(),
        never = reporter.run() => match never {},
    }
}
