//! `watchkeep install` with the lines of the README and the manual.

use super::{
    Inbox, Network, apply, fails_with, is_healthy, prints, programs_of, query_returns, text,
    with_prometheus,
};
use crate::{
    harness::{
        mirror::{Mirror, PROXY},
        systemd::SystemdMachine,
    },
    readme::lines_with,
};
use std::collections::BTreeSet;

const IS_BARE: &str = "! ls -A /usr/local/bin /etc/systemd/system /var/lib | grep watchkeep";

/// The stand-in for upstream has its own sums and its own CA.
fn trust_stand_in(network: &Network, machine: &SystemdMachine) {
    machine.succeeds(&format!(
        "cat {dir}/ca.pem >> /etc/ssl/certs/ca-certificates.crt
         mkdir /etc/watchkeep
         printf '[bundle]\\ncatalogue = \"{dir}/catalogue\"\\n' > /etc/watchkeep/watchkeep.toml",
        dir = network.path("upstream")
    ));
}

#[tokio::test(flavor = "multi_thread")]
async fn one_line_makes_a_cluster_through_a_mirror_and_an_alert_arrives_after_a_reboot() {
    let network = Network::new();
    let mirror = Mirror::start(&network.wire, network.dir.path());
    let mut machines = network.machines(3).await;
    for machine in &machines {
        trust_stand_in(&network, machine);
    }
    let line = lines_with("install --ssh").trim();
    let line = format!("PATH={}:$PATH {} {line}", network.path(""), mirror.variables());

    machines[2].succeeds("mount -t tmpfs -o noexec,size=1G tmpfs /var/lib");
    fails_with(&machines[0], &line, "10.0.0.3: /var/lib/watchkeep is mounted with noexec");
    machines[2].succeeds("umount /var/lib");
    machines[1].succeeds("systemd-run --unit other --socket-property ListenStream=9100 true");
    fails_with(&machines[0], &line, "`[ports] node_exporter`");
    machines[1].succeeds("systemctl stop other.socket");
    assert!(
        machines[0]
            .succeeds(&format!("{line} --dry-run --output json"))
            .contains(r#""problems": []"#)
    );
    machines.iter().for_each(|machine| drop(machine.succeeds(IS_BARE)));

    let output = machines[0].run(&line);
    let shown = text(&output);
    println!("{shown}");
    assert!(output.status.success() && shown.contains("portal   https://10.0.0.1:8420"), "{shown}");
    let password = shown.rsplit_once("password ").unwrap().1.trim();
    machines[1].succeeds(&format!(
        r#"curl -fsS --cacert /var/lib/watchkeep/components/tls/ca.pem --connect-to mon1::10.0.0.1: \
           -H 'x-wk-request: 1' -H 'origin: https://mon1:8420' --json '{{"user": "admin", "password": "{password}"}}' \
           https://mon1:8420/api/v1/session"#
    ));
    for machine in &machines {
        machine.succeeds(&format!(
            "! journalctl | grep -e {password} -e wkf1 && ! ls -A /usr/local/bin | grep upload"
        ));
    }
    is_healthy(&machines[0], 3).await;
    assert!(machines[0].succeeds("watchkeep status --wide").contains("thanos_query"));

    let inbox = Inbox::of(&network, &machines[0]);
    machines[1].reboot().await;
    is_healthy(&machines[1], 3).await;
    apply(
        &machines[1],
        "{kind: rule-group, name: test, spec: {rules: [{alert: AfterReboot, expr: vector(1), labels: {severity: critical}}]}}",
    );
    inbox.receives("AfterReboot").await;
    assert!(!inbox.all().contains(r#""alertname":"Watchkeep"#), "{}", inbox.all());
}

#[tokio::test(flavor = "multi_thread")]
async fn downloads_use_a_proxy_and_a_missing_grafana_is_a_warning() {
    let network = Network::new();
    let mirror = Mirror::start(&network.wire, network.dir.path());
    let machine = network.machine("mon1", "10.0.0.1").await;
    trust_stand_in(&network, &machine);
    let line = format!("{} install --online --without thanos", network.path("watchkeep"));

    mirror.withhold(Some("grafana"));
    let shown = machine.succeeds(&format!("HTTPS_PROXY={PROXY} {line} 2>&1"));
    for wanted in
        ["warning: the cluster runs without grafana", "  portal   https://", "  password "]
    {
        assert!(shown.contains(wanted), "{shown}");
    }

    mirror.withhold(None);
    let shown = machine.succeeds(&format!("{line} --proxy http://ops:hunter2@{PROXY} 2>&1"));
    is_healthy(&machine, 1).await;
    prints(&machine, "journalctl --unit watchkeep", "downloaded grafana").await;
    assert!(!shown.contains("hunter2") && !machine.journal().contains("hunter2"), "{shown}");
    assert_eq!(machine.succeeds("stat -c %a /etc/watchkeep/watchkeep.toml"), "600\n");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_interrupted_line_continues_offline_and_joins_a_new_and_a_wiped_machine() {
    let network = Network::new();
    let machines = network.machines(4).await;
    let laptop = network.machine("laptop", "10.0.0.9").await;
    let line = |count| {
        network.install_line(&(1..=count).map(|n| format!("root@10.0.0.{n} ")).collect::<String>())
    };

    let hang = "/etc/systemd/system/watchkeep.service.d";
    machines[2].succeeds(&format!(
        "mkdir {hang}; printf '[Service]\\nExecStartPre=sleep infinity' > {hang}/hang.conf"
    ));
    laptop.succeeds(&format!("systemd-run --unit terminal --setenv HOME=/root {}", line(3)));
    prints(&machines[0], "systemctl status watchkeep", "Status: \"waiting").await;
    prints(&machines[2], "systemctl status watchkeep", "start-pre").await;
    laptop.succeeds("systemctl kill --signal KILL terminal");
    machines[2]
        .succeeds(&format!("rm -r {hang}; systemctl daemon-reload; systemctl stop watchkeep"));

    println!("{}", laptop.succeeds(&format!("{} 2>&1", line(3))));
    is_healthy(&machines[0], 3).await;

    let running =
        |n: usize| (programs_of(&machines[n]), machines[n].succeeds("pgrep --exact watchkeep"));
    let before = [0, 2].map(running);
    machines[1].succeeds(
        "systemctl disable --now watchkeep
         rm -r /var/lib/watchkeep /etc/watchkeep /usr/local/bin/watchkeep /etc/systemd/system/watchkeep*",
    );
    let elsewhere =
        network.install_line("10.0.0.2 10.0.0.3 10.0.0.4").replace("10.0.0.2", "10.0.0.9");
    fails_with(&laptop, &elsewhere, "10.0.0.3 is a member of another cluster");
    println!("{}", laptop.succeeds(&format!("{} 2>&1", line(4))));
    is_healthy(&machines[1], 4).await;
    assert_eq!([0, 2].map(|n| running(n).1), before.map(|it| it.1), "a member was restarted");
    laptop.succeeds(IS_BARE);
}

#[tokio::test(flavor = "multi_thread")]
async fn machines_install_themselves_by_name_with_ipv6_alone() {
    let network = Network::new();
    let mut machines = Vec::new();
    for n in 1..=3 {
        let machine = network.machine(&format!("mon{n}"), &format!("fd00::{n}")).await;
        // As on Debian, its own name is 127.0.1.1.
        let others: String =
            (1..=3).filter(|it| *it != n).map(|it| format!("fd00::{it} mon{it}\n")).collect();
        machine.succeeds(&format!(
            "echo '{others}' >> /etc/hosts; cp {} watchkeep",
            network.path("watchkeep-full")
        ));
        machines.push(machine);
    }
    machines[0].succeeds(&format!("PATH=/root:$PATH\n{}", lines_with("token new --formation")));
    let token = machines[0].succeeds("cat token");
    let line = lines_with("install --cluster 10.0.0.1,10.0.0.2")
        .replace("10.0.0.", "mon")
        .replace("--online", "");
    let script = format!("(umask 077; echo {} > token); ./{}", token.trim(), line.trim());
    std::thread::scope(|scope| {
        for machine in &machines {
            scope.spawn(|| println!("{}", machine.succeeds(&format!("{script} 2>&1"))));
        }
    });
    is_healthy(&machines[2], 3).await;

    let host = network.machine("web", "fd00::9").await;
    machines[0].succeeds("watchkeep host add --ssh root@fd00::9");
    host.succeeds("systemctl is-active watchkeep-agent");
    let prometheus = with_prometheus(&machines);
    query_returns(prometheus, r#"up{instance="web"}"#, "1").await;
    query_returns(prometheus, "min(up)", "1").await;
    query_returns(prometheus, "min(alertmanager_cluster_members)", "3").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_downloads_name_the_way_out_and_it_works() {
    let network = Network::new();
    let machine = network.machine("mon1", "10.0.0.1").await;
    let plain = network.path("watchkeep");
    fails_with(&machine, &format!("{plain} install --ssh 10.0.0.1"), "add --online");
    fails_with(
        &machine,
        &format!("{plain} bundle embed --out full"),
        "cannot connect to github.com",
    );
    fails_with(
        &machine,
        &format!("{plain} install --online --without grafana,thanos"),
        "watchkeep bundle embed",
    );
    machine.succeeds(&network.install_line("10.0.0.1"));
    is_healthy(&machine, 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_in_a_terminal_ends_with_it_and_becomes_a_service() {
    let network = Network::new();
    let machine = network.machine("mon1", "10.0.0.1").await;
    let full = network.path("watchkeep-full");
    machine.succeeds(&format!(
        "systemd-run --unit terminal -p KillMode=process script -qfc '{full} up' /dev/null"
    ));
    prints(&machine, &format!("{full} status"), "is healthy").await;
    prints(&machine, "pgrep -l prometheus", "prometheus").await;
    fails_with(&machine, &network.install_line("10.0.0.1"), "outside of the service");
    machine.succeeds("pkill -KILL --exact script");
    prints(&machine, "pgrep -f 'watchkeep-full u[p]' || echo ended", "ended").await;
    assert_eq!(programs_of(&machine), BTreeSet::new());

    machine.succeeds(&format!(
        "{full} install; systemctl enable --now watchkeep; watchkeep get settings"
    ));
    is_healthy(&machine, 1).await;
}
