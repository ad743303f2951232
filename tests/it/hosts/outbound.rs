//! An office that the nodes have no route to: one host behind masquerading, and one behind a proxy with a login.

use super::chat::{Chat, monitor_is, replicas_have, value};
use crate::{
    harness::{
        machine::{Machine, Running, runtime_on},
        needs,
        node::TIMEOUT,
        site::{
            Site,
            machines::MachineSite,
            program::{ALERTING, Program::BlackboxExporter},
        },
        wait::eventually,
    },
    readme::lines_with,
};
use axum::http::{HeaderMap, StatusCode};
use std::fs;
use tokio::{net::TcpListener, runtime::Runtime, task::JoinHandle};

const PROXY: &str = "Port 8888\nListen 10.0.1.1\nBasicAuth office canary-7\nConnectPort 8421\n";
/// With modules of its own. The proxy stands in for a service that only the office reaches.
const CHECK: &str = r#"
kind: exporter
name: office
spec:
  program: blackbox_exporter
  hosts: [desk]
  asks: {path: /probe, params: {module: tcp}, targets: ["10.0.1.1:8888"]}
  secrets: [{secret: modules, parameter: config.file}]
---
{kind: secret, name: modules, spec: {}}
"#;
const HOSTS_UP: &str = r#"sum(up{job="node_exporter",instance=~"desk|vault"})"#;

struct Office {
    desk: Machine,
    vault: Machine,
    proxy: Running,
    router: Machine,
}

fn start_proxy(site: &MachineSite, router: &Machine) -> Running {
    router.start(&site.programs, "tinyproxy -d -c proxy.conf")
}

async fn build_office(site: &MachineSite) -> Office {
    let router = site.host("router", "10.0.0.254");
    let desk = site.host("desk", "10.0.0.11");
    let vault = site.host("vault", "10.0.0.12");
    router.succeeds(
        &site.programs,
        "ip link add lan type bridge; ip addr add 10.0.1.1/24 dev lan; ip link set lan up
         echo 1 >/proc/sys/net/ipv4/ip_forward
         nft 'add table ip nat; add chain ip nat out { type nat hook postrouting priority 100; }'
         nft add rule ip nat out oifname eth0 masquerade",
    );
    for (n, host) in [(11, &desk), (12, &vault)] {
        let cable = format!("ip link add lan{n} type veth peer name lan netns {}", host.pid());
        router.succeeds(&site.programs, &format!("{cable}; ip link set lan{n} master lan up"));
        let address =
            format!("ip link del eth0; ip addr add 10.0.1.{n}/24 dev lan; ip link set lan up");
        host.succeeds(&site.programs, &address);
    }
    desk.succeeds(&site.programs, "ip route add default via 10.0.1.1");
    fs::write(router.home.join("proxy.conf"), PROXY).unwrap();
    let proxy = start_proxy(site, &router);
    eventually("the proxy", TIMEOUT, || async {
        let listening = site.run(&router, "ss -Hltn sport = 8888");
        if listening.is_empty() { Err(router.log()) } else { Ok(()) }
    })
    .await;
    Office { desk, vault, proxy, router }
}

/// `vault` knows only the first node, which has to pass the other nodes' scrapes on.
async fn enrol(site: &MachineSite, office: &Office) {
    site.on_node("umask 077; watchkeep token new --role host --uses 2 >host.token");
    let install =
        format!("watchkeep agent install --token-file {}/host.token", site.node.home.display());
    let all: Vec<String> = (1..=site.nodes().len()).map(|n| format!("10.0.0.{n}")).collect();
    site.run(&office.desk, &format!("{install} --server {} --outbound", all.join(",")));

    let proxied = "--server 10.0.0.1 --proxy http://10.0.1.1:8888 --proxy-login-file login";
    fs::write(office.vault.home.join("login"), "office:canary-8\n").unwrap();
    let refused = office
        .vault
        .start(&site.programs, &format!("{} {proxied}", install.replace(" install", "")));
    eventually("the proxy's refusal", TIMEOUT, || async {
        let log = office.vault.log();
        assert!(!log.contains("canary"), "{log}");
        if log.contains("it needs the right login in --proxy-login-file") {
            Ok(())
        } else {
            Err(log)
        }
    })
    .await;
    drop(refused);
    fs::write(office.vault.home.join("login"), "office:canary-7\r\n").unwrap();
    site.run(&office.vault, &format!("{install} {proxied}"));
}

/// The node stays away until its Prometheus fires for both hosts.
async fn restart_a_node(site: &MachineSite) {
    let nodes = site.nodes();
    let at = nodes.iter().rposition(|node| value(node, HOSTS_UP).is_ok()).unwrap();
    eventually("the impatient rule", TIMEOUT, || async {
        let rules = nodes[at].prometheus_get("/api/v1/rules?rule_name[]=HostDown");
        if rules.contains(r#""duration":4,"#) { Ok(()) } else { Err(rules) }
    })
    .await;
    site.kill_node(at);
    eventually("a false alert in its Prometheus", TIMEOUT, || async {
        let firing =
            r#"count(count_over_time(ALERTS{alertname="HostDown",alertstate="firing"}[1m]) >= 3)"#;
        value(nodes[at], firing).and_then(|count| if count == "2" { Ok(()) } else { Err(count) })
    })
    .await;
    site.start_node(at);
    replicas_have(site, HOSTS_UP, "2").await;
}

async fn scenario(n_nodes: usize) {
    ["nft", "tinyproxy"].into_iter().for_each(needs::installed);
    let site = Site::builder().nodes(n_nodes).programs(ALERTING).start_on_machines().await;
    let chat = Chat::open(&site).await;
    let mut office = build_office(&site).await;
    enrol(&site, &office).await;
    site.apply(CHECK).await;
    site.on_node(
        "echo 'modules: {tcp: {prober: tcp}}' >modules; watchkeep secret set modules --file modules",
    );
    replicas_have(&site, HOSTS_UP, "2").await;
    replicas_have(&site, r#"probe_success{instance="10.0.1.1:8888",host="desk"}"#, "1").await;
    site.on_node("watchkeep monitor node");
    let short_delay = site.on_node("watchkeep get rule-group node").replace("for: 2m", "for: 4s");
    site.apply(&short_delay).await;

    restart_a_node(&site).await;
    let messages = [
        "HostDown desk firing",
        "HostDown desk resolved",
        "HostDown vault firing",
        "HostDown vault resolved",
    ];
    site.power_off(&office.desk);
    chat.receives("HostDown", &messages[..1]).await;
    monitor_is(&site, "desk", "down: Does not respond").await;
    site.run(&office.desk, "systemctl restart watchkeep-agent");
    chat.receives("HostDown", &messages[..2]).await;

    office.proxy.kill();
    chat.receives("HostDown", &messages[..3]).await;
    office.proxy = start_proxy(&site, &office.router);
    chat.receives("HostDown", &messages).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn hosts_behind_nat_are_scraped_and_only_a_real_outage_is_notified() {
    scenario(3).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_restart_of_a_single_node_is_no_outage_of_its_hosts() {
    scenario(1).await;
}

/// Responds with 200 to the right login, and with 401 to another.
async fn intranet(headers: HeaderMap) -> (StatusCode, &'static str) {
    match headers.get("authorization") {
        // ann:canary "9"
        Some(login) if login != "Basic YW5uOmNhbmFyeSAiOSI=" => (StatusCode::UNAUTHORIZED, ""),
        Some(_) => (StatusCode::OK, "Hello, Ann"),
        None => (StatusCode::OK, "Sign in"),
    }
}

/// The website and the port of the manual, until the task is aborted.
fn start_server(runtime: &Runtime) -> JoinHandle<()> {
    runtime.spawn(async {
        let bind = async |port| TcpListener::bind(("10.0.1.20", port)).await.unwrap();
        let web = bind(80).await;
        let _shares = bind(445).await;
        axum::serve(web, axum::Router::new().fallback(intranet)).await.unwrap();
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn the_websites_and_ports_of_an_office_have_the_usual_alerts() {
    let site =
        Site::builder().programs(ALERTING).programs(&[BlackboxExporter]).start_on_machines().await;
    let on_node = |script: &str| site.on_node(&format!("set -e; {script}"));
    let chat = Chat::open(&site).await;
    let office = site.host("office", "10.0.0.11");
    on_node("umask 077; watchkeep token new --role host >host.token");
    let token = site.node.home.join("host.token");
    office.succeeds(
        &site.programs,
        &format!(
            "ip addr add 10.0.1.20/32 dev lo; echo 10.0.1.20 intranet.example >>/etc/hosts
             watchkeep agent install --server 10.0.0.1 --outbound --token-file {}",
            token.display()
        ),
    );
    let runtime = runtime_on(&office);
    let server = start_server(&runtime);
    on_node(lines_with("--host office"));
    let website = "http://intranet.example";
    let port = "10.0.1.20:445";
    for name in [website, port] {
        monitor_is(&site, name, "up: Responds").await;
    }

    on_node(
        r#"printf 'canary "9"' >password
           watchkeep monitor http --edit http-intranet.example --set contains=Hello --set alert_after=4s
           watchkeep get rule-group blackbox-tcp | sed 's/for: 2m/for: 4s/' | watchkeep apply -f -"#,
    );
    let messages = ["firing", "resolved", "firing", "resolved"]
        .map(|it| format!("WebsiteDown {website} {it}"));
    let messages = messages.each_ref().map(String::as_str);
    chat.receives("Website", &messages[..1]).await;
    monitor_is(&site, website, "down: The text “Hello” is missing").await;
    on_node(
        "watchkeep monitor http --edit http-intranet.example --set user=ann --secret-file password=password",
    );
    chat.receives("Website", &messages[..2]).await;

    server.abort();
    chat.receives("Website", &messages[..3]).await;
    chat.receives("Port", &["PortClosed 10.0.1.20:445 firing"]).await;
    site.power_off(&office);
    monitor_is(&site, website, "unknown: Not checked: office or its exporter does not respond")
        .await;
    start_server(&runtime);
    site.run(&office, "systemctl restart watchkeep-agent");
    chat.receives("Website", &messages).await;
    chat.receives(
        "Port",
        &["PortClosed 10.0.1.20:445 firing", "PortClosed 10.0.1.20:445 resolved"],
    )
    .await;
    runtime.shutdown_background();

    on_node("watchkeep monitor http --edit http-intranet.example --set hosts=");
    assert!(on_node("watchkeep get target http-intranet.example").contains("contains: Hello"));
    assert!(!on_node("watchkeep get exporter").contains("intranet"));
}
