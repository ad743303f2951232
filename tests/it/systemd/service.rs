//! The units and the package.

use super::{Network, fails_with, is_healthy, prints, programs_of, text};
use crate::{harness::needs, released::beside::unpack};

const CONF: &str = "/etc/watchkeep/watchkeep.toml";
const NO_PROGRAMS: &str = "pgrep 'prometheus|alertmanager|_exporter' || echo none";

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_cannot_start_fails_says_why_and_is_stopped_with_its_programs() {
    let network = Network::new();
    let node = &network.cluster(1).await[0];
    let programs = programs_of(node);
    node.succeeds("systemctl restart watchkeep; watchkeep get settings");

    node.succeeds("pkill -KILL --exact blackbox_export");
    prints(node, "journalctl -u watchkeep -p warning -o cat", "\nprocess ended by itself").await;

    node.succeeds(&format!("cp {CONF} good; sed -i '1i lisen = 1' {CONF}"));
    fails_with(node, "systemctl restart watchkeep", "journalctl");
    fails_with(node, "watchkeep status", "`journalctl -u watchkeep` says why");
    assert!(node.succeeds("journalctl -u watchkeep -p err").contains("lisen"));
    node.succeeds("watchkeep support; tar -xzOf watchkeep-support.tar.gz watchkeep-support/journal.txt | grep lisen");
    prints(node, "systemctl show -p NRestarts watchkeep", "NRestarts=2").await;
    assert_eq!(programs_of(node), programs, "they go on while it tries");
    node.succeeds("systemctl stop watchkeep");
    prints(node, NO_PROGRAMS, "none").await;

    node.succeeds(&format!("cp good {CONF}; systemctl start watchkeep"));
    prints(node, "pgrep -l prometheus", "prometheus").await;
    is_healthy(node, 1).await;
    assert_eq!(node.succeeds(&format!("systemctl stop watchkeep; {NO_PROGRAMS}")), "none\n");
    println!("{}", text(&node.run("systemd-analyze security watchkeep | tail -n 1")));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_units_of_either_release_run_the_binary_of_the_other() {
    let network = Network::new();
    let releases = needs::path("WATCHKEEP_TEST_RELEASED", "a folder of releases");
    std::fs::create_dir(network.path("old")).unwrap();
    let old = unpack(&releases.join("5aef0c9/watchkeep.zst"), network.path("old").as_ref());
    let node = &network.machine("mon1", "10.0.0.1").await;
    std::fs::copy(crate::harness::bundle(), network.path("components.wkb")).unwrap();
    node.succeeds(&format!(
        "{old} bundle embed {} --out full; ./full install; systemctl enable --now watchkeep",
        network.path("components.wkb"),
        old = old.display()
    ));
    for program in ["prometheus", "alertmanager", "node_exporter"] {
        prints(node, &format!("watchkeep status | grep ' {program} '"), " ready ").await;
    }
    let programs = programs_of(node);

    node.succeeds(&format!("watchkeep upgrade {}", network.path("watchkeep")));
    assert_eq!(
        node.succeeds("ps -o comm= $(systemctl show -p MainPID --value watchkeep)"),
        "watchkeep\n"
    );
    node.succeeds("systemctl restart watchkeep");
    is_healthy(node, 1).await;
    node.succeeds("watchkeep install; systemctl restart watchkeep; watchkeep get settings");

    node.succeeds("watchkeep upgrade --back; systemctl restart watchkeep");
    prints(node, "watchkeep status", "0.3.0").await;
    assert_eq!(programs_of(node), programs);
    node.succeeds("systemctl stop watchkeep");
    prints(node, NO_PROGRAMS, "none").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_package_is_installed_removed_and_upgraded_over_an_installation() {
    let network = Network::new();
    let node = &network.cluster(1).await[0];
    node.succeeds(&format!(
        "echo '# ours' >> {CONF}; {} install --package watchkeep.deb",
        network.path("watchkeep")
    ));
    for script in [
        "dpkg -i watchkeep.deb; systemctl restart watchkeep",
        "dpkg --purge watchkeep; dpkg -i watchkeep.deb; systemctl enable --now watchkeep",
        "dpkg -i watchkeep.deb; systemctl is-active watchkeep",
        // Without what `watchkeep install` has left.
        "dpkg --remove watchkeep; rm /etc/systemd/system/watchkeep*; dpkg -i watchkeep.deb; systemctl enable --now watchkeep",
    ] {
        node.succeeds(&format!("{script}; grep '# ours' {CONF}"));
        let running =
            node.succeeds("readlink /proc/$(systemctl show -p MainPID --value watchkeep)/exe");
        assert!(running.starts_with("/usr/bin/watchkeep"), "{script}: {running}");
        prints(node, "pgrep -l prometheus", "prometheus").await;
        is_healthy(node, 1).await;
    }
}
