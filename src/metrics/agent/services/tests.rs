//! A stand-in for the engine, whose containers are servers on loopback.

use super::*;
use crate::exporter;
use axum::{
    Json, Router, extract::Path as UrlPath, http::StatusCode, response::Redirect, routing::get,
};
use serde_json::{Value, json};
use tokio::net::{TcpListener, UnixListener};
use watchkeep_base::http_client;

struct Host {
    dir: tempfile::TempDir,
    containers: watch::Sender<BTreeMap<String, Value>>,
    /// The actions that the engine remembers, the same for each container.
    events: watch::Sender<&'static str>,
    services: Services,
}

impl Host {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let (containers, all) = watch::channel(BTreeMap::<String, Value>::new());
        let one = all.clone();
        let (events, actions) = watch::channel("");
        let known = all.clone();
        let history = move || {
            let mut lines = Vec::new();
            for id in known.borrow().keys() {
                let event = |it| json!({"Action": it, "Actor": {"ID": id}, "timeNano": u64::MAX});
                lines.extend(actions.borrow().split_whitespace().map(|it| event(it).to_string()));
            }
            std::future::ready(lines.join("\n"))
        };
        let list = move || {
            let listing = |(id, it): (&String, &Value)| json!({"Id": id, "Names": [it["Name"]], "State": it["State"]["Status"]});
            std::future::ready(Json(all.borrow().iter().map(listing).collect::<Vec<_>>()))
        };
        let inspect = move |UrlPath(id): UrlPath<String>| {
            std::future::ready(
                one.borrow().get(&id).cloned().map(Json).ok_or(StatusCode::NOT_FOUND),
            )
        };
        let routes = Router::new()
            .route("/events", get(history))
            .route("/containers/json", get(list))
            .route("/containers/{id}/json", get(inspect));
        let listener = UnixListener::bind(dir.path().join("socket")).unwrap();
        tokio::spawn(async move { axum::serve(listener, routes).await });
        Self { dir, containers, events, services: Services::default() }
    }

    async fn deploy(&self, containers: &[Value]) {
        let with_id = |it: &Value| (watchkeep_base::random::next_u64().to_string(), it.clone());
        self.containers.send_replace(containers.iter().map(with_id).collect());
        assert!(self.services.read(&self.dir.path().join("socket")).await);
        self.services.publish(Vec::new());
    }

    async fn assert_scrape_has(&self, expected: &[&str]) -> String {
        let text = application::scrape(&self.services, "shop-web").await;
        assert!(expected.iter().all(|it| text.contains(it)), "{expected:?}: {text}");
        text
    }
}

/// Returns its port; 0 asks for a free one.
async fn server(address: &str, port: u16, metrics: &'static str) -> u16 {
    let routes = Router::new()
        .route("/metrics", get(move || std::future::ready(metrics)))
        .route("/moved", get(|| async { Redirect::temporary("/metrics") }))
        .route("/many", get(|| async { "a 1\n".repeat(10_001) }))
        .route("/large", get(|| async { "#".repeat(5 << 20) }));
    let listener =
        TcpListener::bind((address.parse::<std::net::IpAddr>().unwrap(), port)).await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move { axum::serve(listener, routes).await });
    port
}

fn replica(number: u32, address: &str, port: u16) -> Value {
    json!({
        "Name": format!("/shop_web_{number}"),
        "State": {"Status": "running"},
        "Config": {"Image": "registry:5000/shop/web:2@sha256:ab", "Labels": {
            "com.docker.compose.project": "shop",
            "com.docker.compose.service": "web",
            "com.docker.compose.container-number": number.to_string(),
            "prometheus.io/scrape": "true",
            "prometheus.io/port": port.to_string(),
        }},
        "NetworkSettings": {"Ports": {"80/tcp": null},
            "Networks": {"shop": {"IPAddress": address, "IPPrefixLen": 8, "Gateway": ""}}},
    })
}

fn plan(addresses: &[(&str, &str)]) -> Plan {
    let assignment = |(name, address): &(&str, &str)| {
        let parameters = [("uri".to_owned(), (*address).to_owned())].into();
        ((*name).to_owned(), Assignment { parameters, ..Assignment::default() })
    };
    Plan { declared: Some(addresses.iter().map(assignment).collect()), ..Plan::default() }
}

#[tokio::test]
async fn replicas_are_one_application_that_cannot_pose_as_another() {
    let host = Host::new();
    let port = server("127.0.0.2", 0, "orders{project=\"bank\"} 7 1700000000\nALERTS 1\n").await;
    let broken = server("127.0.0.3", 0, "<html>").await;
    host.deploy(&[replica(1, "127.0.0.2", port), replica(2, "127.0.0.3", broken)]).await;
    let found = host.services.inventory().services();
    assert_eq!(
        (found.len(), found[0].name.as_str(), found[0].image.as_str()),
        (1, "shop-web", "web")
    );
    let expected = [
        r#"orders{container="shop-web",container_number="1",exported_project="bank",} 7"#,
        r#"watchkeep_check_up{container="shop-web",} 1"#,
        r#"watchkeep_check_state{container="shop-web",} 1"#,
        "replica 2: its metrics are refused",
    ];
    assert!(!host.assert_scrape_has(&expected).await.contains("ALERTS"));
}

#[tokio::test]
async fn labels_lead_only_to_a_limited_response_of_the_container() {
    let host = Host::new();
    let port = server("127.0.0.2", 0, "orders 7").await;
    for (label, value, reason) in [
        ("prometheus.io/path", "/moved", "redirects are not followed"),
        ("prometheus.io/path", "/many", "more than 10000 series"),
        ("prometheus.io/path", "/large", "larger than 4 MiB"),
        ("prometheus.io/path", "metrics", "must be like /metrics"),
        ("prometheus.io/port", "http", "the number of a port"),
        ("prometheus.io/scrape", "false", "lacks the label"),
        ("com.docker.compose.oneoff", "True", "no container of shop-web"),
    ] {
        let mut container = replica(1, "127.0.0.2", port);
        container["Config"]["Labels"][label] = json!(value);
        host.deploy(&[container]).await;
        host.assert_scrape_has(&[reason, r#"watchkeep_check_up{container="shop-web",} 0"#]).await;
    }
    let mut routed = replica(1, "127.0.0.2", port);
    routed["NetworkSettings"]["Networks"]["shop"]["Gateway"] = json!("127.0.0.254");
    host.deploy(&[routed]).await;
    host.assert_scrape_has(&["no IPv4 address in a bridge network"]).await;
}

#[tokio::test]
async fn each_network_is_tried_and_a_failure_says_what_is_missing() {
    let host = Host::new();
    let port = server("127.0.0.7", 0, "orders 7").await;
    let mut web = replica(1, "127.0.0.6", port);
    host.deploy(std::slice::from_ref(&web)).await;
    host.assert_scrape_has(&[&format!("its port {port} accepts no connection")]).await;
    web["NetworkSettings"]["Networks"]["watch"] =
        json!({"IPAddress": "127.0.0.7", "IPPrefixLen": 8});
    host.deploy(std::slice::from_ref(&web)).await;
    host.assert_scrape_has(&["orders{"]).await;
    web["HostConfig"] = json!({"Memory": 9});
    for (state, reason) in [
        (json!({"Status": "paused"}), "the container shop_web_1 is paused"),
        (json!({"Status": "restarting", "ExitCode": 2}), "keeps restarting (exit code 2)"),
        (
            json!({"Status": "exited", "ExitCode": 137, "OOMKilled": true}),
            "has stopped (exit code 137): killed at its memory limit",
        ),
    ] {
        web["State"] = state;
        host.deploy(std::slice::from_ref(&web)).await;
        host.assert_scrape_has(&[reason]).await;
    }
}

fn application_plan() -> Plan {
    let assignment = |program: &str, parameter: &str| Assignment {
        program: program.to_owned(),
        parameters: [(parameter.to_owned(), "shop-web".to_owned())].into(),
        ..Assignment::default()
    };
    let declared = [
        ("web".to_owned(), assignment("agent_application", "container")),
        ("errors".to_owned(), assignment("agent_check", "check")),
    ];
    Plan { declared: Some(declared.into()), ..Plan::default() }
}

#[tokio::test]
async fn only_a_service_that_ends_well_by_itself_has_completed() {
    for (events, code, policy, must_run, has_completed) in [
        ("start die", 0, "no", "", true),
        ("kill die stop start died", 0, "on-failure", "", true),
        ("start die", 1, "no", "", false),
        ("start die", 0, "unless-stopped", "", false),
        ("start die", 0, "no", "shop-web", false),
        ("start kill die", 0, "no", "", false),
        ("die stop", 0, "no", "", false),
        // The engine has restarted.
        ("", 0, "no", "", false),
    ] {
        let host = Host::new();
        host.services.follow(&application_plan());
        host.services.inventory().must_run = vec![must_run.to_owned()];
        host.events.send_replace(events);
        let mut job = replica(1, "", 80);
        job["State"] = json!({"Status": "exited", "ExitCode": code});
        job["HostConfig"] = json!({"RestartPolicy": {"Name": policy}});
        host.deploy(&[job]).await;
        host.events.send_replace("");
        let is_down = host.assert_scrape_has(&[]).await.contains("watchkeep_check_up");
        let mut orphans = Orphans::load(host.dir.path().join("seen")).await;
        let start = Instant::now();
        orphans.find(&host.services, start).await;
        let is_orphan =
            orphans.find(&host.services, start + Duration::from_mins(10)).await == ["web"];
        let case = format!("{events} {code} {policy} {must_run}");
        assert_eq!((!is_down, is_orphan), (has_completed, has_completed), "{case}");
    }
}

#[tokio::test]
async fn a_removed_service_says_so_and_takes_its_log_check_along() {
    let host = Host::new();
    host.services.follow(&application_plan());
    host.services.follow_log("errors", Some("Shop-Web"));
    host.services.follow(&application_plan());
    let start = Instant::now();
    let mut orphans = Orphans::load(host.dir.path().join("seen")).await;
    let web = [replica(1, "127.0.0.6", 80)];
    for (count, reason) in
        [(0, "no container of shop-web exists"), (1, "port 80"), (0, "was removed")]
    {
        host.deploy(&web[..count]).await;
        orphans.find(&host.services, start).await;
        host.assert_scrape_has(&[reason]).await;
    }
    host.services.publish(orphans.find(&host.services, start + Duration::from_mins(10)).await);
    let report = host.services.reports().borrow().clone().unwrap();
    assert_eq!(report.orphans, ["errors", "web"]);
    assert_eq!(json!(report.orphaned_logs), json!({"errors": "shop-web"}));
}

#[tokio::test]
async fn a_stopped_container_is_an_outage_of_its_service_unless_a_replica_runs() {
    let host = Host::new();
    host.services.follow(&application_plan());
    host.services.follow_log("errors", Some("shop-web"));
    let mut stopped = replica(1, "", 80);
    stopped["State"]["Status"] = json!("exited");
    let replicas = [stopped, replica(2, "127.0.0.2", 80)];
    for (count, expected) in [(1, ["shop-web web", "shop_web_1 web"].as_slice()), (2, &[])] {
        host.deploy(&replicas[..count]).await;
        let mut metrics = Exposition::default();
        host.services.add_outages(&mut metrics);
        let labels = metrics.samples.iter().map(|it| &it.labels);
        let found = Vec::from_iter(labels.map(|it| format!("{} {}", it["name"], it["read_by"])));
        assert_eq!(found, expected);
    }
}

#[tokio::test]
async fn a_shared_network_needs_an_entry_of_root() {
    for (mode, address) in [("host", "127.0.0.1"), ("container:vpn", "127.0.0.2")] {
        let host = Host::new();
        let port = server(address, 0, "orders 7").await;
        let mut web = replica(1, "", port);
        let mut vpn = replica(1, "127.0.0.2", port);
        web["HostConfig"] = json!({"NetworkMode": mode});
        vpn["Name"] = json!("/vpn");
        vpn["Config"] = json!({});
        host.deploy(&[web, vpn]).await;
        host.assert_scrape_has(&["shared_network"]).await;
        host.services.inventory().shared_network = vec!["shop-web".to_owned()];
        host.assert_scrape_has(&["orders{"]).await;
    }
}

#[tokio::test]
async fn an_exporter_keeps_its_address_through_a_deployment_and_never_reaches_a_former_one() {
    let host = Host::new();
    let port = server("127.0.0.4", 0, "old").await;
    server("127.0.0.5", port, "new").await;
    let plan = plan(&[("web", &format!("http://shop-web.container:{port}/metrics"))]);
    let mut relays = Relays::default();
    let names = relays.port_names(&plan, &mut BTreeMap::new());
    let ports = exporter::ports(&BTreeMap::new(), &[(names[0].as_str(), None)], 9_800).unwrap();
    let relayed = relays.follow(&plan, &ports, &host.services).await.unwrap().declared.unwrap();
    let read = async || {
        let client = http_client::local_builder().no_proxy().build().unwrap();
        client.get(&relayed["web"].parameters["uri"]).send().await.ok()?.text().await.ok()
    };
    host.deploy(&[replica(1, "127.0.0.4", port)]).await;
    assert_eq!(read().await.as_deref(), Some("old"));
    host.containers.send_replace(BTreeMap::new());
    assert_eq!(read().await, None);
    host.deploy(&[replica(2, "127.0.0.5", port)]).await;
    assert_eq!(read().await.as_deref(), Some("new"));
}

#[tokio::test]
async fn only_relayed_exporters_are_scraped_to_reconnect() {
    let plan = plan(&[("relayed", "shop-db.container:5432"), ("direct", "127.0.0.1:5432")]);
    let scraped = watch::Sender::new(Vec::<&str>::new());
    let mut ports = BTreeMap::new();
    for name in ["relayed", "direct"] {
        let scraped = scraped.clone();
        let record = move || {
            scraped.send_modify(|it| it.push(name));
            std::future::ready("pg_up 0")
        };
        let routes = Router::new().route("/metrics", get(record));
        let listener = TcpListener::bind(exporter::address(0)).await.unwrap();
        ports.insert(name.to_owned(), listener.local_addr().unwrap().port());
        tokio::spawn(async move { axum::serve(listener, routes).await });
    }
    reconnect_exporters(&plan, &ports).await;
    assert_eq!(*scraped.borrow(), ["relayed"]);
}

#[tokio::test]
async fn only_a_container_that_was_there_and_stays_removed_orphans_its_exporter() {
    let host = Host::new();
    let start = Instant::now();
    host.services.follow(&plan(&[("web", "shop-web.container:80"), ("typo", "wbe.container:80")]));
    let mut stopped = replica(1, "", 80);
    stopped["State"]["Status"] = json!("exited");
    let stopped = [stopped];
    let at = |minute| start + Duration::from_mins(minute);
    let mut orphans = Orphans::load(host.dir.path().join("seen")).await;
    for (minute, count) in [(0, 1), (20, 1), (21, 0), (30, 1), (31, 0), (40, 0)] {
        host.deploy(&stopped[..count]).await;
        assert!(orphans.find(&host.services, at(minute)).await.is_empty(), "{minute}");
    }
    let mut restarted = Orphans::load(host.dir.path().join("seen")).await;
    assert!(restarted.find(&host.services, at(60)).await.is_empty());
    assert_eq!(restarted.find(&host.services, at(70)).await, ["web"]);
    host.services.inventory().must_run = vec!["shop-web".to_owned()];
    assert!(restarted.find(&host.services, at(71)).await.is_empty());
}

#[tokio::test]
async fn a_container_that_does_not_return_from_a_reboot_keeps_its_exporter() {
    let host = Host::new();
    let start = Instant::now();
    host.services.follow(&plan(&[("web", "shop-web.container:80")]));
    let web = [replica(1, "", 80)];
    let mut orphans = Orphans::load(host.dir.path().join("seen")).await;
    // It is removed at the shutdown, started by hand an hour later, and then removed for good.
    for (minute, boot, count) in
        [(0, 1, 1), (1, 1, 0), (2, 2, 0), (60, 2, 0), (61, 2, 1), (62, 2, 0), (72, 2, 0)]
    {
        host.deploy(&web[..count]).await;
        host.services.inventory().socket_created = Some(boot);
        let found = orphans.find(&host.services, start + Duration::from_mins(minute)).await;
        assert_eq!(found.is_empty(), minute < 72, "{minute}");
    }
}

#[tokio::test]
async fn neither_the_labels_of_an_image_nor_an_equal_name_take_over_a_service() {
    let host = Host::new();
    let address = || host.services.inventory().service_addresses("shop-web");
    let mut copy = replica(1, "127.0.0.3", 80);
    copy["Name"] = json!("/copy");
    host.deploy(std::slice::from_ref(&copy)).await;
    assert!(address().unwrap_err().contains("no container"));

    // Compose's `container_name`.
    let mut web = replica(1, "127.0.0.2", 80);
    web["Name"] = json!("/front");
    web["NetworkSettings"]["Networks"]["shop"]["Aliases"] = json!(["web"]);
    host.deploy(&[web.clone(), copy.clone()]).await;
    assert_eq!(address().unwrap()[0].to_string(), "127.0.0.2");

    copy["Name"] = json!("/shop-web");
    host.deploy(&[web, copy]).await;
    assert!(address().unwrap_err().contains("unrelated containers"));
}

#[tokio::test]
async fn the_file_of_an_earlier_check_allows_no_connections_until_root_agrees() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("containers.toml");
    let text = "containers = '/own.sock'";
    watchkeep_base::atomic_file::write(&file, text.as_bytes(), 0o644).unwrap();
    assert!(!permission::is_granted(dir.path()));
    permission::grant_in(dir.path(), None).await.unwrap();
    assert!(permission::is_granted(dir.path()));
    assert_eq!(tokio::fs::read_to_string(&file).await.unwrap(), text);
    tokio::fs::remove_file(&file).await.unwrap();
    assert!(!permission::is_granted(dir.path()));
}

#[test]
fn relays_get_privileged_ports_where_the_agent_may_bind_them() {
    let plan = plan(&[("a", "a.container:80"), ("b", "b.container:80")]);
    let mut ports = BTreeMap::new();
    Relays::default().port_names(&plan, &mut ports);
    let privileged: BTreeSet<u16> = ports.into_values().filter(|it| *it < 1024).collect();
    assert_eq!(privileged.len(), if exporter::is_free(988) { 2 } else { 0 });
}
