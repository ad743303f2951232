//! The life of a cluster on old, hardened machines without internet.

use super::{Inbox, Network, apply, is_healthy, programs_of, query_returns, text, with_prometheus};
use crate::{
    harness::systemd::{PASSWORD, SystemdMachine, is_password_prompt},
    readme::lines_with,
};
use std::fs;

const WRITE_PASSPHRASE: &str = "(umask 077; echo a long passphrase > backup.pass)";
/// Files, units and processes. `/tmp` has the test's own folder.
const LIST_LEFTOVERS: &str = "
    find /etc /home /root /run /usr /var -ipath '*watchkeep*' ! -path '/run/systemd/*'
    systemctl list-units --all --no-legend 'watchkeep*.service'
    pgrep -l 'watchkeep|prometheus|alertmanager|_export|thanos' || true";

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_is_installed_rebooted_restored_and_uninstalled() {
    let network = Network::strict();
    let mut nodes = network.machines(3).await;
    let open_ports = is_refused_for_the_firewall(&network, &nodes);
    install(&network, &nodes, &open_ports).await;
    let inbox = Inbox::of(&network, &nodes[0]);
    restart_keeps_the_programs(&nodes[2], "watchkeep");
    let host = add_host(&network, &nodes).await;
    restart_keeps_the_programs(&host, "watchkeep-agent");

    nodes[1].reboot().await;
    is_healthy(&nodes[1], 3).await;
    alert_arrives(&nodes[1], &inbox, "AfterReboot").await;
    assert!(!inbox.all().contains(r#""alertname":"Watchkeep"#), "{}", inbox.all());

    let nodes = lose_and_restore(&network, nodes).await;
    install(&network, &nodes, &open_ports).await;
    alert_arrives(&nodes[2], &inbox, "AfterRestore").await;
    query_returns(with_prometheus(&nodes), r#"up{instance="web"}"#, "1").await;

    for (node, force) in nodes.iter().zip(["", "--force", "--force"]) {
        succeeds_in_terminal(node, &format!("sudo watchkeep uninstall --purge --yes {force}"));
        assert_is_blank(node);
    }
}

/// As the README says to change it for machines without internet.
fn readme_line(network: &Network) -> String {
    let line = lines_with("install --ssh").trim().replace(" --online", "").replace("root@", "ops@");
    line.replacen("watchkeep", &network.path("watchkeep-full"), 1)
}

/// Returns the printed command that opens the ports.
fn is_refused_for_the_firewall(network: &Network, nodes: &[SystemdMachine]) -> String {
    let output = nodes[0].in_terminal(&readme_line(network));
    let shown = text(&output);
    assert!(!output.status.success() && shown.contains("firewall"), "{shown}");
    nodes.iter().for_each(assert_is_blank);
    let ports = shown.split_once("ufw allow ").and_then(|(_, rest)| rest.split_once("/tcp"));
    format!("ufw allow {}/tcp", ports.expect(&shown).0)
}

async fn install(network: &Network, nodes: &[SystemdMachine], open_ports: &str) {
    for node in nodes {
        node.succeeds(open_ports);
    }
    let shown = succeeds_in_terminal(&nodes[0], &readme_line(network));
    assert!(shown.contains("portal   https://10.0.0.1:8420"), "{shown}");
    assert_eq!(shown.lines().filter(|it| is_password_prompt(it)).count(), 1, "{shown}");
    nodes[1].succeeds("curl -fsSk https://10.0.0.1:8420/-/healthy");
    for node in nodes {
        node.succeeds(&format!("! journalctl | grep -e '{PASSWORD}' -e '  password '"));
        is_healthy(node, 3).await;
    }
}

/// Without the setting that systemd before 244 ignores.
fn restart_keeps_the_programs(machine: &SystemdMachine, service: &str) {
    let programs = programs_of(machine);
    machine.succeeds(&format!(
        "sed -i /^RestartKillSignal=/d /etc/systemd/system/{service}.service
         systemctl daemon-reload
         systemctl restart {service}"
    ));
    assert!(!programs.is_empty() && programs.is_subset(&programs_of(machine)), "{programs:?}");
}

async fn add_host(network: &Network, nodes: &[SystemdMachine]) -> SystemdMachine {
    let host = network.machine("web", "10.0.0.4").await;
    let token = nodes[0].succeeds("watchkeep token new --role host");
    host.succeeds(&format!("ufw allow 8422/tcp; umask 077; echo {} > token", token.trim()));
    let line = nodes[0].succeeds("watchkeep host add");
    succeeds_in_terminal(&host, &format!("{} --token-file /root/token", line.trim()));
    query_returns(with_prometheus(nodes), r#"up{instance="web"}"#, "1").await;
    host
}

async fn alert_arrives(node: &SystemdMachine, inbox: &Inbox, name: &str) {
    let rule = format!("{{alert: {name}, expr: vector(1), labels: {{severity: critical}}}}");
    apply(node, &format!("{{kind: rule-group, name: test, spec: {{rules: [{rule}]}}}}"));
    inbox.receives(name).await;
}

/// Returns blank machines at the same addresses, with a backup restored on the first.
async fn lose_and_restore(network: &Network, lost: Vec<SystemdMachine>) -> Vec<SystemdMachine> {
    let backup = network.path("cluster.wkbackup");
    lost[0].succeeds(&format!(
        "{WRITE_PASSPHRASE}; watchkeep snapshot save saved.wkbackup --passphrase-file backup.pass"
    ));
    fs::copy(network.path("mon1/home/upper/root/saved.wkbackup"), &backup).unwrap();
    // The kernel removes their interfaces only some time after their processes.
    for name in ["mon1", "mon2", "mon3"] {
        network.wire.plug(name, false);
    }
    drop(lost);
    let mut blank = Vec::new();
    for n in 1..=3 {
        blank.push(network.machine(&format!("new{n}"), &format!("10.0.0.{n}")).await);
    }
    blank[0].succeeds(&format!(
        "{WRITE_PASSPHRASE}; {} snapshot restore {backup} --passphrase-file backup.pass",
        network.path("watchkeep-full")
    ));
    blank
}

#[track_caller]
fn succeeds_in_terminal(machine: &SystemdMachine, line: &str) -> String {
    let output = machine.in_terminal(line);
    let shown = text(&output);
    println!("$ {line}\n{shown}");
    assert!(output.status.success() && !shown.contains(PASSWORD), "{}", machine.journal());
    shown
}

fn assert_is_blank(machine: &SystemdMachine) {
    let empty_disk = "/var/lib/watchkeep\n/var/lib/watchkeep/lost+found\n";
    assert_eq!(machine.succeeds(LIST_LEFTOVERS), empty_disk);
}
