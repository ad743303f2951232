//! The real amtool and promtool against the proxies.

use crate::testing::site;
use crate::tests::{tenants::create_token, *};
use serde_json::json;
use std::{collections::BTreeMap, net::SocketAddr};
use tokio::net::TcpListener;
use watchkeep_base::{atomic_file, eventually::PATIENCE, shutdown::Shutdown};
use watchkeep_model::{Kind, observed::ProcessState, process::RunOnce, spec::RoleName};
use watchkeep_web::{
    listener::{Limits, ListenerLimits, PublicTls, Timeouts, serve},
    proxies::Proxies,
    testing::site::Site,
};

const ALERTS: &str = "/alertmanager/api/v2/alerts";

/// A node on a loopback port, with the projects `shop` and `bank`.
struct Server {
    site: Site,
    address: SocketAddr,
    _shutdown: Shutdown,
}

impl Server {
    async fn start() -> Self {
        let site = site().await;
        site.put(Kind::Project, "shop", json!({"department": "retail"})).await;
        site.put(Kind::Project, "bank", json!({"department": "finance"})).await;
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let shutdown = Shutdown::new();
        let limits = ListenerLimits {
            limits: Limits::default(),
            timeouts: Timeouts::default(),
            proxies: Proxies::default(),
        };
        tokio::spawn(serve(
            listener,
            PublicTls::Off,
            site.router.clone(),
            limits,
            shutdown.clone(),
        ));
        Self { site, address, _shutdown: shutdown }
    }

    async fn token_for_shop(&self, name: &str, role: RoleName) -> String {
        create_token(&self.site, name, role, &["project=\"shop\""]).await
    }

    /// Runs a command line in which `URL` stands for the proxy. The error is what the program prints.
    async fn run(&self, token: &str, command: &str) -> Result<(), String> {
        let (program, args) = command.split_once(' ').unwrap();
        let component = if program == "amtool" { "alertmanager" } else { "prometheus" };
        let dir = tempfile::tempdir().unwrap();
        let config = json!({"authorization": {"credentials": token}}).to_string();
        atomic_file::write(&dir.path().join("http.yml"), config.as_bytes(), 0o600).unwrap();
        let args = args.replace("URL", &format!("http://{}/{component}", self.address));
        let args = args.split(' ').chain(["--http.config.file=http.yml"]);
        let run = RunOnce {
            exe: watchkeep_bundle::unpacked::component(component).programs[program].clone(),
            args: args.map(str::to_owned).collect(),
            env: BTreeMap::new(),
            cwd: dir.path().to_owned(),
            binds: Vec::new(),
            run_as: None,
            timeout: PATIENCE,
            stdin: Vec::new(),
        };
        let output = watchkeep_supervise::run_once(run).await.unwrap();
        if output.code == Some(0) { Ok(()) } else { Err(output.stderr) }
    }

    fn alertmanager(&self, node: u64, response: Option<(u16, &str)>) {
        let response = response.map(|(status, body)| (status, body.to_owned()));
        self.site.cluster.component(node, "alertmanager", ProcessState::Ready, response);
    }

    fn last_posted_labels(&self) -> Value {
        let request = self.site.cluster.last.lock().unwrap();
        let body: Value = serde_json::from_slice(request.as_ref().unwrap().body()).unwrap();
        body[0]["labels"].clone()
    }
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn amtool_adds_an_alert_of_its_own_project_to_every_alertmanager() {
    let server = Server::start().await;
    for (node, response) in [(1, None), (2, Some((200, ""))), (3, Some((200, "")))] {
        server.alertmanager(node, response);
    }
    let developer = server.token_for_shop("developer", RoleName::Developer).await;
    let viewer = server.token_for_shop("viewer", RoleName::Viewer).await;
    let add = async |token: &str, labels: &str| {
        server.run(token, &format!("amtool --alertmanager.url=URL alert add {labels}")).await
    };
    for (token, labels, message) in [
        (&viewer, "Backup project=shop", "status 403"),
        (&developer, "Backup project=bank", "status 403"),
        (&developer, "Backup", "needs the label `project`"),
        (&developer, "Backup project=shop department=finance", "`department` differs"),
        (&developer, "WatchkeepHeartbeat project=shop", "is reserved"),
    ] {
        let error = add(token, labels).await.unwrap_err();
        assert!(error.contains(message), "{labels}: {error}");
    }
    assert!(server.site.cluster.requests.lock().unwrap().is_empty());

    add(&developer, "Backup project=shop").await.unwrap();
    let expected = [1, 2, 3].map(|node| (node, "/api/v2/alerts".to_owned()));
    assert_eq!(*server.site.cluster.requests.lock().unwrap(), expected);
    let labels = json!({"alertname": "Backup", "project": "shop", "department": "retail"});
    assert_eq!(server.last_posted_labels(), labels);
}

#[tokio::test]
async fn a_posted_alert_fails_unless_an_alertmanager_accepts_it() {
    let server = Server::start().await;
    let operator = create_token(&server.site, "operator", RoleName::Operator, &[]).await;
    let alerts = json!([{"labels": {"alertname": "Backup"}}]);
    let post = async || server.site.bearer(&operator, "POST", ALERTS, alerts.clone()).await;
    server.alertmanager(1, None);
    let unavailable = post().await;
    assert_eq!(unavailable.status, StatusCode::SERVICE_UNAVAILABLE);
    assert_eq!(unavailable.json(), "no Alertmanager is responding (WK-2033)");
    server.alertmanager(2, Some((400, "\"start time must be before end time\"")));
    assert_eq!(post().await.json(), "start time must be before end time (WK-2001)");
    server.alertmanager(3, Some((200, "")));
    assert_eq!(post().await.status, StatusCode::OK);
    assert_eq!(server.last_posted_labels(), alerts[0]["labels"]);
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn amtool_prints_why_a_silence_is_invalid() {
    let server = Server::start().await;
    let operator = create_token(&server.site, "operator", RoleName::Operator, &[]).await;
    let command = "amtool --alertmanager.url=URL silence add --author=a --comment=c project=~.*";
    let error = server.run(&operator, command).await.unwrap_err();
    assert!(error.contains("postSilencesBadRequest") && error.contains("matchers"), "{error}");
}

#[tokio::test]
#[ignore = "needs the real programs: run scripts/test"]
async fn promtool_checks_readiness_and_prints_why_a_query_is_refused() {
    let server = Server::start().await;
    let viewer = server.token_for_shop("viewer", RoleName::Viewer).await;
    let ready = "promtool check ready --url=URL";
    let cluster = &server.site.cluster;
    cluster.component(1, "prometheus", ProcessState::Ready, Some((503, "starting".into())));
    assert!(server.run(&viewer, ready).await.unwrap_err().contains("status=503"));
    cluster.component(2, "prometheus", ProcessState::Ready, Some((200, "{}".into())));
    server.run(&viewer, ready).await.unwrap();
    server.run(&viewer, "promtool check healthy --url=URL").await.unwrap();
    assert!(server.run("unknown", ready).await.unwrap_err().contains("status=401"));

    let error = server.run(&viewer, "promtool query instant URL up{").await.unwrap_err();
    assert!(error.contains("bad_data: ") && error.contains("(WK-2037)"), "{error}");
}
