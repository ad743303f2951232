//! A host dies and returns: what the command line shows, and what the real Alertmanager holds back.

use crate::harness::{
    node::TIMEOUT,
    site::{Site, machines::MachineSite, program::ALERTING},
    wait::eventually,
};
use serde_json::Value;
use std::fs;

/// A warning about the host that dies, and one about another machine.
const WARNINGS: &str = "kind: rule-group
name: warnings
spec:
  project: ''
  rules:
    - {alert: OnDead, expr: vector(1), labels: {severity: warning, instance: web1}}
    - {alert: Elsewhere, expr: vector(1), labels: {severity: warning, instance: web2}}
";

async fn listed_as(site: &MachineSite, state: &str) -> Value {
    eventually("the host's state", TIMEOUT, || async {
        let host = site.host_status("web1")?;
        if host["state"] == state { Ok(host) } else { Err(host.to_string()) }
    })
    .await
}

/// Waits until the alerts about hosts are these, as `name state`.
async fn alerts_are(site: &MachineSite, expected: &[&str]) {
    eventually("the alerts", TIMEOUT, || async {
        let list = site.on_node("watchkeep alert list --output json");
        let list: Value = serde_json::from_str(&list).map_err(|error| error.to_string())?;
        let line = |alert: &Value| {
            Some(format!("{} {}", alert["name"].as_str()?, alert["state"].as_str()?))
        };
        let names = ["Elsewhere ", "HostDown ", "OnDead "];
        let lines = list["items"].as_array().into_iter().flatten().filter_map(line);
        let mut lines: Vec<_> =
            lines.filter(|it| names.iter().any(|n| it.starts_with(n))).collect();
        lines.sort();
        if lines == expected { Ok(()) } else { Err(format!("{lines:?}")) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_host_is_listed_as_down_and_its_warnings_are_held_back() {
    let site = Site::builder().programs(ALERTING).intervals(2, 2).start_on_machines().await;
    let web1 = site.host("web1", "10.0.0.11");
    site.on_node("watchkeep host add --ssh root@web1");
    let typo = site.node.run(&site.programs, "watchkeep monitor nginx --host web9");
    let error = String::from_utf8_lossy(&typo.stderr);
    assert!(!typo.status.success() && error.contains("there is no host `web9`"), "{typo:?}");

    site.on_node("watchkeep monitor node");
    let without_delay = site.on_node("watchkeep get rule-group node").replace("for: 2m", "for: 0s");
    fs::write(site.node.home.join("rules.yaml"), format!("{without_delay}\n---\n{WARNINGS}"))
        .unwrap();
    listed_as(&site, "up").await;
    site.on_node("watchkeep apply -f rules.yaml");
    alerts_are(&site, &["Elsewhere firing", "OnDead firing"]).await;

    site.power_off(&web1);
    let host = listed_as(&site, "down").await;
    let since: jiff::Timestamp = host["down_since"].as_str().unwrap().parse().unwrap();
    assert!(since.duration_until(jiff::Timestamp::now()).unsigned_abs() < TIMEOUT, "{host}");
    let table = site.on_node("watchkeep host list");
    assert!(table.contains("down since"), "{table}");
    alerts_are(&site, &["Elsewhere firing", "HostDown firing", "OnDead inhibited"]).await;

    site.run(&web1, "systemctl restart watchkeep-agent");
    listed_as(&site, "up").await;
    alerts_are(&site, &["Elsewhere firing", "OnDead firing"]).await;
}
