//! Hosts, and the reports of their agents.

use crate::testing::site;
use crate::tests::*;
use serde_json::json;
use watchkeep_discovery::{Finder, RefusalCache};
use watchkeep_model::{
    HostId, Kind,
    host::{
        ContainerReport, ContainerService, ExporterReport, ExporterState, Listening, Package,
        Report, StoredHost,
    },
    monitor,
    process::RunOnce,
};
use watchkeep_store::command::{Change, Space};
use watchkeep_web::testing::site::*;

/// Declares a host, and stores its agent's report.
pub(super) async fn host(site: &Site, name: &str, id: u128, report: Report) {
    let spec = json!({"agent": HostId(id).to_string(), "address": "10.0.0.7"});
    site.put(Kind::Host, name, spec).await;
    let stored =
        StoredHost::after(None, report, [10, 0, 0, 7].into(), watchkeep_base::clock::now())
            .unwrap();
    let key = HostId(id).to_string();
    let row = serde_json::to_vec(&stored).unwrap();
    let put = Change::PutRow(Space::Host, key.into(), row.into());
    site.state.deps().unwrap().write("test", "", Vec::new(), vec![put]).await.unwrap();
}

#[tokio::test]
async fn a_host_shows_its_agents_report_and_its_problems() {
    let site = site().await;
    let day_behind = Some(-86_400_000);
    let report = |machine: &str, clock_ahead_ms| Report {
        os: "Debian".into(),
        machine: machine.into(),
        clock_ahead_ms,
        ..Report::default()
    };
    host(&site, "db-1", 1, report("m", day_behind)).await;
    host(&site, "db-2", 2, report("m", Some(3))).await;
    host(&site, "web-1", 3, report("w", None)).await;
    let silent = json!({"agent": HostId(4).to_string(), "address": "10.0.0.8"});
    site.put(Kind::Host, "web-2", silent).await;

    let vera = site.cookie("vera").await;
    let page = site.call(&vera, "GET", "/api/v1/hosts", Value::Null).await.json();
    let problems = |n: usize| {
        let problems = page["items"][n]["observed"]["wrong"].as_array().unwrap().iter();
        problems.map(|it| it["what"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    assert_eq!(
        (problems(0), problems(1)),
        (vec!["clock".into(), "same-machine".into()], vec!["same-machine".into()])
    );
    assert_eq!(problems(2), [""; 0]);
    assert_eq!(page["items"][0]["observed"]["wrong"][1]["about"], "db-2");
    assert_eq!(
        (&page["items"][3]["name"], page["items"][3].get("observed")),
        (&json!("web-2"), None)
    );

    let one = site.call(&vera, "GET", "/api/v1/hosts/db-1", Value::Null).await;
    assert_eq!(one.json()["observed"]["os"], "Debian");
    // The response includes observed state, so it is never 304.
    let request = Request::get("/api/v1/hosts/db-1").header("cookie", &vera);
    let request = request.header("if-none-match", one.header("etag")).body(Body::empty());
    assert_eq!(send(&site.router, request.unwrap()).await.status, StatusCode::OK);
}

#[tokio::test]
async fn an_exporter_shows_its_state_and_only_operators_see_its_log() {
    let site = site().await;
    let mysql = ExporterReport {
        state: ExporterState::Failing,
        version: "0.20.0".into(),
        scraped: Some(watchkeep_model::UnixMs(0)),
        error: Some("Access denied".into()),
        log: vec!["level=error".into()],
        ..ExporterReport::default()
    };
    let exporters = [("mysql".to_owned(), mysql)].into();
    host(&site, "db-1", 1, Report { exporters, ..Report::default() }).await;
    host(&site, "db-2", 2, Report::default()).await;
    let spec =
        json!({"program": "mysqld_exporter", "hosts": ["db-3"], "matchers": ["host=~\"db-.\""]});
    site.put(Kind::Exporter, "mysql", spec).await;

    let admin = site.cookie("admin").await;
    let one = site.call(&admin, "GET", "/api/v1/hosts/db-1", Value::Null).await.json();
    let mysql = &one["observed"]["exporters"]["mysql"];
    assert_eq!((&mysql["state"], &mysql["log"]), (&json!("failing"), &json!(["level=error"])));
    assert_eq!(one["observed"]["wrong"][0]["about"], "mysql");
    let page = site.call(&admin, "GET", "/api/v1/exporters", Value::Null).await.json();
    let observed = &page["items"][0]["observed"];
    assert_eq!(observed["hosts"]["db-1"]["error"], "Access denied");
    assert_eq!(observed["hosts"]["db-1"]["first_scrape"], "1970-01-01T00:00:00.000Z");
    assert_eq!(
        (&observed["hosts"]["db-2"], &observed["missing"]),
        (&Value::Null, &json!(["db-3"]))
    );

    let vera = site.cookie("vera").await;
    let one = site.call(&vera, "GET", "/api/v1/hosts/db-1", Value::Null).await.json();
    let mysql = &one["observed"]["exporters"]["mysql"];
    assert_eq!(
        (&mysql["version"], &mysql["error"], &mysql["log"]),
        (&json!("0.20.0"), &Value::Null, &json!([]))
    );
}

#[tokio::test]
async fn a_join_token_can_be_limited_to_addresses() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let create = async |addresses: Value| {
        let new = json!({"role": "host", "addresses": addresses});
        site.call(&admin, "POST", "/api/v1/join-tokens", new).await
    };
    assert_eq!(create(json!(["10.0.0.7", "fd00::7"])).await.status, StatusCode::CREATED);
    let tokens = site.call(&admin, "GET", "/api/v1/join-tokens", Value::Null).await.json();
    assert_eq!(tokens["items"][0]["addresses"], json!(["10.0.0.7", "fd00::7"]));
    let invalid = create(json!(["10.0.0.7", "db-1"])).await;
    assert_eq!(invalid.status, StatusCode::UNPROCESSABLE_ENTITY);
    assert_eq!(invalid.json()["errors"][0]["path"], "addresses/1");
}

#[tokio::test]
async fn a_service_found_on_a_host_is_offered_until_it_is_monitored() {
    let site = site().await;
    let listens = |process: &str, port| Listening {
        port,
        address: [127, 0, 0, 1].into(),
        process: process.into(),
        package: None,
    };
    let mut listening =
        vec![listens("mysqld", 3307), listens("beam.smp", 5672), listens("sshd", 22)];
    let name = "mariadb-server-core".into();
    let version = "11.8.3".into();
    listening[0].package = Some(Package { name, version });
    host(&site, "db-1", 1, Report { listening, ..Report::default() }).await;
    let vera = site.cookie("vera").await;
    let found = async || {
        let one = site.call(&vera, "GET", "/api/v1/hosts/db-1", Value::Null).await;
        one.json()["observed"]["found"].clone()
    };
    let mysqld = json!({"pack": "mysqld", "product": "MariaDB", "version": "11.8.3", "port": 3307,
        "values": {"address": "127.0.0.1:3307"}});
    let rabbitmq =
        json!({"pack": "rabbitmq", "port": 5672, "values": {"targets": "10.0.0.7:15692"}});
    assert_eq!(found().await, json!([mysqld, rabbitmq]));
    let exporter = json!({"program": "mysqld_exporter", "hosts": ["db-1"]});
    site.put(Kind::Exporter, "any", exporter).await;
    assert_eq!(found().await, json!([rabbitmq]));
    let target = json!({"job": "mq", "project": "shop", "targets": ["db-1:15692"]});
    site.put(Kind::Target, "mq", target).await;
    assert_eq!(found().await, json!([]));
}

#[tokio::test]
async fn packs_in_the_settings_monitor_found_services_until_a_user_removes_them() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let settings = async |packs: Value| {
        let body = json!({"spec": {"monitor": packs}});
        site.call(&admin, "PUT", "/api/v1/settings/default", body).await
    };
    let refused = settings(json!(["mysqld"])).await;
    assert_eq!(refused.json()["errors"][0]["path"], "settings/default/spec/monitor/0");
    assert!(settings(json!(["redis"])).await.status.is_success());
    let listens = |process: &str, port| Listening {
        port,
        address: [127, 0, 0, 1].into(),
        process: process.into(),
        package: None,
    };
    let listening = vec![listens("redis-server", 6379), listens("nginx", 80)];
    let report = Report { listening, ..Report::default() };
    host(&site, "db-1", 1, report.clone()).await;
    let admission = site.state.deps().unwrap().admission.clone();
    let finder = Finder { store: site.store.clone(), admission };
    let exporters = async || {
        finder.declare_detected(&mut RefusalCache::default()).await.unwrap();
        let state = site.store.state();
        let all = state.of(Kind::Exporter);
        all.map(|it| (it.name.to_string(), it.spec["hosts"].clone())).collect::<Vec<_>>()
    };
    assert_eq!(exporters().await, [("redis-db-1".to_owned(), json!(["db-1"]))]);
    assert!(site.store.state().get(Kind::RuleGroup, "redis").is_some());
    let path = "/api/v1/packs/redis/services/redis-db-1";
    assert!(site.call(&admin, "DELETE", path, Value::Null).await.status.is_success());
    assert!(exporters().await.is_empty());
    // A new machine with the old name counts as another host.
    let gone = site.call(&admin, "DELETE", "/api/v1/hosts/db-1", Value::Null).await;
    assert!(gone.status.is_success());
    assert!(exporters().await.is_empty());
    host(&site, "db-1", 2, report).await;
    assert_eq!(exporters().await.len(), 1);
}

pub(super) fn container(name: &str, image: &str) -> ContainerService {
    ContainerService { name: name.into(), image: image.into(), ..ContainerService::default() }
}

pub(super) fn with_containers(services: Vec<ContainerService>, orphans: &[&str]) -> Report {
    let orphans = orphans.iter().map(|it| (*it).to_owned()).collect();
    Report {
        containers: ContainerReport { services, orphans, ..ContainerReport::default() },
        ..Report::default()
    }
}

#[tokio::test]
async fn each_container_is_offered_once_until_it_is_monitored_by_name_or_published_port() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let published = ContainerService { published: vec![6379], ..container("queue", "valkey") };
    let mut report = with_containers(
        vec![container("cache", "redis"), published, container("x", "redis-ui")],
        &[],
    );
    let address = [127, 0, 0, 1].into();
    let process = "docker-proxy".into();
    report.listening.push(Listening { port: 6379, address, process, package: None });
    host(&site, "app", 1, report).await;
    let found = async || {
        site.call(&admin, "GET", "/api/v1/hosts/app", Value::Null).await.json()["observed"]["found"]
            .clone()
    };
    let offer = |name: &str| {
        json!({"pack": "redis", "container": name, "port": 6379,
            "values": {"address": format!("redis://{name}.container:6379")}})
    };
    assert_eq!(found().await, json!([offer("cache"), offer("queue")]));
    for (address, left) in [
        ("redis://cache.container:6379", json!([offer("queue")])),
        ("redis://127.0.0.1:6379", json!([])),
    ] {
        let form = json!({"values": {"hosts": "app", "address": address}});
        assert!(
            site.call(&admin, "POST", "/api/v1/packs/redis/services", form)
                .await
                .status
                .is_success()
        );
        assert_eq!(found().await, left);
    }
}

#[tokio::test]
async fn monitors_come_and_go_with_containers_and_a_host_pauses_no_others() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    let admission = site.state.deps().unwrap().admission.clone();
    let finder = Finder { store: site.store.clone(), admission };
    let exporters_after = async |report: Report| {
        host(&site, "app", 1, report).await;
        finder.declare_detected(&mut RefusalCache::default()).await.unwrap();
        let state = site.store.state();
        let paused = monitor::Paused::of(&state);
        let active =
            monitor::all(&state).filtered(|it| !it.is_machine() && !paused.contains(&it.id));
        active.iter().map(|it| it.name.clone()).collect::<Vec<_>>()
    };
    let web = ContainerService { is_application: true, ..container("web", "shop") };
    let refused =
        ContainerService { name: "vpn".into(), problem: Some("no".into()), ..web.clone() };
    let running = with_containers(vec![web, refused, container("cache", "redis")], &[]);
    assert_eq!(exporters_after(running.clone()).await, ["application-app-web"]);
    host(&site, "other", 2, Report::default()).await;
    for (on, server) in
        [("app", "cache.container"), ("other", "cache.container"), ("app", "127.0.0.1")]
    {
        let values = json!({"hosts": on, "address": format!("{server}:6379")});
        let form = json!({"values": values, "secrets": {"password": "x"}});
        assert!(
            site.call(&admin, "POST", "/api/v1/packs/redis/services", form)
                .await
                .status
                .is_success()
        );
    }
    let all = ["application-app-web", "redis-app", "redis-app-cache", "redis-other-cache"];
    assert_eq!(exporters_after(running.clone()).await, all);
    assert_eq!(
        exporters_after(with_containers(Vec::new(), &all)).await,
        ["redis-app", "redis-other-cache"]
    );
    assert_eq!(exporters_after(running).await, all);
}

#[tokio::test]
async fn a_found_service_that_is_refused_is_a_problem_of_its_host_until_it_is_monitored() {
    let site = site().await;
    let admin = site.cookie("admin").await;
    site.put(Kind::Settings, "default", json!({"monitor": ["redis"]})).await;
    // A user's exporter for another host already has the name.
    let taken = json!({"program": "redis_exporter", "hosts": ["db-2"]});
    site.put(Kind::Exporter, "redis-db-1", taken).await;
    let address = [127, 0, 0, 1].into();
    let redis = Listening { port: 6379, address, process: "redis-server".into(), package: None };
    host(&site, "db-1", 1, Report { listening: vec![redis], ..Report::default() }).await;
    let admission = site.state.deps().unwrap().admission.clone();
    let finder = Finder { store: site.store.clone(), admission };
    let mut refused = RefusalCache::default();
    let mut problems = async || {
        finder.declare_detected(&mut refused).await.unwrap();
        let host = site.call(&admin, "GET", "/api/v1/hosts/db-1", Value::Null).await.json();
        let problems = host["observed"]["wrong"].as_array().unwrap().iter();
        problems.map(|it| it["message"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    let messages = problems().await.join("; ");
    assert!(messages.contains("exporter/redis-db-1 exists already"), "{messages}");
    let gone = site.call(&admin, "DELETE", "/api/v1/exporters/redis-db-1", Value::Null).await;
    assert!(gone.status.is_success());
    assert_eq!(problems().await, Vec::<String>::new());
    let state = site.store.state();
    assert_eq!(state.get(Kind::Exporter, "redis-db-1").unwrap().spec["hosts"], json!(["db-1"]));
}

#[tokio::test]
async fn any_node_gives_windows_machines_the_script_and_the_installer() {
    let site = site().await;
    site.register_member().await;
    let admin = site.cookie("admin").await;
    let installer_info =
        site.call(&admin, "GET", "/api/v1/host-installer", Value::Null).await.json();
    let line = installer_info["windows_line"].as_str().unwrap();
    assert!(line.contains("$u='https://10.9.8.7:8420';$p='DeF=';"), "{line}");
    assert!(line.ends_with(" -Nodes '10.9.8.7'") && !line.contains('\n'), "{line}");

    let installer = get(&site.router, "/install/windows_exporter.msi").await.body;
    let script = String::from_utf8(get(&site.router, "/install/windows").await.body).unwrap();
    assert!(
        script.contains(&format!("$sha256 = '{}'", watchkeep_bundle::sum::of_bytes(&installer)))
    );
}

#[tokio::test]
async fn any_node_gives_machines_the_script_and_the_program() {
    let site = site().await;
    site.register_member().await;
    let admin = site.cookie("admin").await;
    let installer_info =
        site.call(&admin, "GET", "/api/v1/host-installer", Value::Null).await.json();
    let line = installer_info["line"].as_str().unwrap();
    assert!(line.contains("url=https://10.9.8.7:8420/install;"), "{line}");

    let request = |host: &str| Request::get("/install").header("host", host).body(Body::empty());
    let script = send(&site.router, request("10.9.8.7:8420").unwrap()).await;
    let text = String::from_utf8(script.body).unwrap();
    assert!(text.contains("url='http://10.9.8.7:8420/install'"), "{text}");
    assert!(!text.contains("='@"), "something was not filled in: {text}");
    let stderr = run_line(line, &text).await;
    assert!(stderr.contains("the agent requires Linux, but this is Plan9"), "{stderr}");
    assert_eq!(run_line(line, &format!("url=; echo forged >&2\n{text}")).await, stderr);
    let stderr = run_line(line, &format!("echo forged >&2\n{text}")).await;
    assert!(stderr.starts_with("wrong checksum"), "{stderr}");
    let upgraded = run_line(&format!("key=sha256//AbC=; {line}"), "echo newer >&2").await;
    assert_eq!(upgraded.trim(), "newer");
    let invalid = send(&site.router, request("a';reboot;'").unwrap()).await;
    assert_eq!(invalid.status, StatusCode::BAD_REQUEST);

    let program = get(&site.router, "/install/watchkeep").await;
    assert_eq!((program.header("content-length"), program.body.as_slice()), ("3", &b"ELF"[..]));
    assert_eq!(get(&site.router, "/install/else").await.status, StatusCode::NOT_FOUND);
}

/// The errors of `line` if it downloads `script`, on a system where that stops at its first check.
async fn run_line(line: &str, script: &str) -> String {
    let fakes = r#"script=$(cat); key=other; sudo() { eval "$3"; }; uname() { echo Plan9; }
        curl() { case "$*" in *"pubkey $key "*) ;; *pubkey*) return 90 ;; esac; printf %s "$script"; }"#;
    let run = watchkeep_supervise::run_once(RunOnce {
        exe: "/bin/sh".into(),
        args: vec!["-c".into(), format!("{fakes}; {line}")],
        env: [("PATH".to_owned(), "/usr/bin:/bin".to_owned())].into(),
        cwd: "/".into(),
        binds: Vec::new(),
        run_as: None,
        timeout: watchkeep_store::testing::PATIENCE,
        stdin: script.into(),
    });
    run.await.unwrap().stderr
}
