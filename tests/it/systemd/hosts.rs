//! What happens to the machines of hosts.

use super::{Inbox, Network, fails_with, prints, query, query_returns};

const INSTALL: &str = "watchkeep agent install --server 10.0.0.1";
const IS_UP: &str = r#"up{instance="web"}"#;

#[tokio::test(flavor = "multi_thread")]
async fn a_host_is_followed_a_clone_is_noticed_and_only_a_node_confirms_an_installation() {
    let network = Network::new();
    let node = &network.cluster(1).await[0];
    let _inbox = Inbox::of(&network, node);
    let mut host = network.machine("web", "10.0.0.4").await;
    node.succeeds("watchkeep host add --ssh 10.0.0.4");
    query_returns(node, IS_UP, "1").await;

    host.succeeds("ip -4 addr flush eth0");
    query_returns(node, IS_UP, "0").await;
    host.succeeds("ip addr add 10.0.0.14/24 dev eth0");
    host.reboot().await;
    query_returns(node, IS_UP, "1").await;
    assert!(node.succeeds("watchkeep host list").contains("10.0.0.14"));
    assert_eq!(
        query(node, r#"count(last_over_time(up{instance="web"}[1h]))"#).unwrap(),
        ["1"],
        "one series"
    );

    let clone = network.machine("web2", "10.0.0.15").await;
    clone.succeeds(&format!(
        "cd {}; cp -a --parents etc/watchkeep etc/systemd/system/watchkeep* usr/local/bin var/lib/watchkeep-agent/agent.json /",
        network.path("web/home/upper")
    ));
    fails_with(&clone, INSTALL, "this machine is a clone of web, which runs at 10.0.0.14");
    prints(node, "watchkeep host list --wide", "another machine, at 10.0.0.15, uses the key").await;
    host.succeeds("systemctl stop watchkeep-agent");
    fails_with(&clone, INSTALL, "this machine is a clone of web");
    host.succeeds("systemctl start watchkeep-agent");
    clone.succeeds("watchkeep agent uninstall");
    node.succeeds("watchkeep host add --ssh 10.0.0.15");

    // The address of another host is not taken over.
    clone.succeeds("systemctl stop watchkeep-agent; ip -4 addr flush eth0");
    host.succeeds("ip -4 addr flush eth0; ip addr add 10.0.0.15/24 dev eth0");
    fails_with(&host, INSTALL, "that is the address of host web2");
    node.succeeds("watchkeep delete host web2");
    assert!(host.succeeds(&format!("{INSTALL} --name other")).starts_with("web is now a host"));

    node.succeeds("watchkeep delete host web");
    fails_with(&host, INSTALL, "token");
    node.succeeds("rm .ssh/known_hosts; watchkeep host add --ssh 10.0.0.15");
    assert!(node.succeeds("watchkeep host list").contains("10.0.0.15"));
}
