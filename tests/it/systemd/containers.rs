//! A Podman service that systemd runs from a Quadlet file. Each start is a new container, and none outlasts its end.

use super::{Inbox, Network, prints, query_returns};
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

/// Name, status and summary of each message about a container.
fn messages(inbox: &Inbox) -> Vec<String> {
    let bodies: Vec<Value> =
        inbox.all().lines().map(|it| serde_json::from_str(it).unwrap()).collect();
    let alerts = bodies.iter().filter_map(|it| it["data"]["alerts"].as_array()).flatten();
    let line = |it: &Value| {
        [&it["status"], &it["annotations"]["summary"]].map(|it| it.as_str().unwrap()).join(": ")
    };
    alerts.filter(|it| it["labels"]["job"] == "agent_containers").map(line).collect()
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
