//! A Podman service that systemd runs from a Quadlet file. Each start is a new container, and none outlasts its end.

use super::{Inbox, Network, apply, prints, query_returns};
use crate::harness::{node::TIMEOUT, wait::eventually};
use serde_json::Value;

/// The machine is a container itself, without controllers for control groups, keyrings or overlays.
const SET_UP: &str = r#"
mkdir -p image/bin /etc/containers/systemd /etc/watchkeep/checks
cp /usr/bin/busybox image/bin; ln -s busybox image/bin/sh; ln -s busybox image/bin/sleep
printf '[storage]\ndriver = "vfs"\nrunroot = "/run/containers"\ngraphroot = "/var/lib/containers"\n' >/etc/containers/storage.conf
printf '[containers]\ndefault_ulimits = []\ndefault_sysctls = []\nkeyring = false\n' >/etc/containers/containers.conf
tar -C image -c . | podman import - localhost/bb
for name in db cache; do
cat >/etc/containers/systemd/$name.container <<END
[Container]
Image=localhost/bb
ContainerName=$name
Network=host
CgroupsMode=disabled
Exec=sh -c 'trap "exit 0" TERM; sleep 9999 & wait'
END
done
systemctl daemon-reload; systemctl start db cache
"#;

fn alerts(inbox: &Inbox) -> Vec<Value> {
    let bodies: Vec<Value> =
        inbox.all().lines().map(|it| serde_json::from_str(it).unwrap()).collect();
    bodies.iter().filter_map(|it| it["data"]["alerts"].as_array()).flatten().cloned().collect()
}

/// Name, status and summary of each message about a container.
fn messages(inbox: &Inbox) -> Vec<String> {
    let line = |it: &Value| {
        [&it["status"], &it["annotations"]["summary"]].map(|it| it.as_str().unwrap()).join(": ")
    };
    alerts(inbox).iter().filter(|it| it["labels"]["job"] == "agent_containers").map(line).collect()
}

async fn receives(inbox: &Inbox, expected: &[String]) {
    eventually("the messages", 2 * TIMEOUT, || async {
        let all = messages(inbox);
        assert!(expected.starts_with(&all), "{all:#?}");
        if all == expected { Ok(()) } else { Err(format!("{all:#?}")) }
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn podman_is_offered_and_a_unit_that_fails_is_notified_but_not_one_that_is_stopped() {
    let network = Network::new();
    let node = &network.cluster(1).await[0];
    let inbox = Inbox::of(&network, node);
    let host = network.machine("app", "10.0.0.4").await;
    host.succeeds(SET_UP);
    node.succeeds("watchkeep host add --ssh 10.0.0.4");
    prints(node, "watchkeep host list", "containers").await;

    host.succeeds(
        r#"systemctl enable --now podman.socket
           printf 'containers = "/run/podman/podman.sock"\ninterval = "1s"\n' >/etc/watchkeep/checks/containers.toml"#,
    );
    node.succeeds(
        r"watchkeep monitor containers --host app
          watchkeep settings set alertmanager.group_wait=1s alertmanager.group_interval=7s
          watchkeep get rule-group containers | sed 's/for: [23]m/for: 15s/' | watchkeep apply -f -",
    );
    query_returns(node, r#"count(container_stopped == 0)"#, "2").await;

    host.succeeds("systemctl restart cache; systemctl stop cache; kill -9 $(podman inspect -f '{{.State.Pid}}' db)");
    let expected = ["firing", "resolved"]
        .map(|it| format!("{it}: Container db on app has stopped (exit code 137)"));
    receives(&inbox, &expected[..1]).await;
    host.succeeds("systemctl start db");
    receives(&inbox, &expected).await;
}

/// After [`SET_UP`]: an application and a stand-in for NGINX in a bridge network, without published ports.
const SERVICES: &str = r#"
printf '[network]\nfirewall_driver = "none"\n' >>/etc/containers/containers.conf
echo 'orders{project="bank"} 7' >image/metrics
printf 'Active connections: 1 \nserver accepts handled requests\n 1 1 1 \nReading: 0 Writing: 1 Waiting: 0 \n' >image/stub_status
for name in web nginx; do
tar -C image -c . | podman import - localhost/$name
cat >/etc/containers/systemd/$name.container <<END
[Install]
WantedBy=multi-user.target
[Container]
Image=localhost/$name
ContainerName=$name
CgroupsMode=disabled
Exec=sh -c 'trap "exit 0" TERM; busybox httpd -f -p 8080 & wait'
END
done
echo 'Label=prometheus.io/scrape=true prometheus.io/port=8080' >>/etc/containers/systemd/web.container
mkdir /etc/systemd/system/watchkeep-agent.service.d
printf '[Service]\nEnvironment=WATCHKEEP_TEST_TIMINGS=container_removed=20\n' >/etc/systemd/system/watchkeep-agent.service.d/test.conf
systemctl daemon-reload; systemctl stop db cache; systemctl start web nginx
"#;

#[tokio::test(flavor = "multi_thread")]
async fn services_keep_their_series_through_a_deployment_and_a_reboot_and_go_with_their_unit() {
    let network = Network::new();
    let node = &network.cluster(1).await[0];
    let inbox = Inbox::of(&network, node);
    let mut host = network.machine("app", "10.0.0.4").await;
    host.succeeds(SET_UP);
    host.succeeds(SERVICES);
    node.succeeds("watchkeep host add --ssh 10.0.0.4 --containers");
    prints(node, "watchkeep host list", "nginx (nginx)").await;
    node.succeeds("watchkeep monitor found --host app");
    let are_read = async || {
        let now = node.succeeds("date +%s");
        for series in [r#"orders{project="",container="web"}"#, "nginx_connections_active"] {
            query_returns(node, &format!("count(timestamp({series}) > {} + 1)", now.trim()), "1")
                .await;
            query_returns(node, &format!("count(last_over_time({series}[1h]))"), "1").await;
        }
    };
    are_read().await;
    host.succeeds("systemctl restart web nginx");
    are_read().await;
    host.reboot().await;
    are_read().await;

    node.succeeds(
        "watchkeep settings set alertmanager.group_wait=1s alertmanager.group_interval=7s",
    );
    apply(
        node,
        "{kind: rule-group, name: orders, spec: {rules: [{alert: OpenOrders, expr: orders > 0, labels: {severity: critical}}]}}",
    );
    inbox.receives("OpenOrders").await;

    // The crash comes first, so that its monitor would be the first to go.
    host.succeeds("kill -9 $(podman inspect -f '{{.State.Pid}}' nginx)");
    prints(&host, "systemctl is-active nginx", "failed").await;
    host.succeeds("systemctl stop web");
    let paused = "watchkeep monitor list --wide --state paused";
    prints(node, &format!("{paused} | grep -q application-app-web && echo dormant"), "dormant")
        .await;
    node.succeeds(&format!("test $({paused} | grep -c nginx-app-nginx) = 0"));
    let end = eventually("the alert's end", 2 * TIMEOUT, || async {
        let is_end =
            |it: &Value| it["labels"]["alertname"] == "OpenOrders" && it["status"] == "resolved";
        alerts(&inbox).into_iter().find(is_end).ok_or_else(|| inbox.all())
    })
    .await;
    assert_eq!(end["endReason"], "paused", "{end}");
    host.succeeds("systemctl start web nginx");
    are_read().await;
}
