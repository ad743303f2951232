//! Restoring, uninstalling, and replacing the binary by hand.

use super::{Network, fails_with, is_healthy, prints, programs_of, text};
use crate::{
    harness::{bundle, needs},
    readme::lines_with,
    released::beside::unpack,
};
use std::fs;

const LIST_FILES: &str = "find /etc /usr /var/lib /dev/shm -ipath '*watchkeep*'";

#[tokio::test(flavor = "multi_thread")]
async fn a_node_is_uninstalled_and_restored_onto_a_mount_point() {
    let network = Network::new();
    let node = &network.cluster(1).await[0];
    let full = network.path("watchkeep-full");
    node.succeeds(
        "echo '{kind: project, name: shop, spec: {}}' | watchkeep apply -f -
         umask 077; echo a long passphrase > backup.pass
         watchkeep snapshot save backups --passphrase-file backup.pass",
    );
    fails_with(node, "runuser -u nobody -- /usr/local/bin/watchkeep status", "`sudo`");
    fails_with(node, "watchkeep uninstall", "--yes");
    let output = node.succeeds("watchkeep uninstall --yes 2>&1");
    assert!(output.contains("kept /etc/watchkeep/secret.key"), "{output}");
    assert!(output.contains("./watchkeep uninstall --purge"), "{output}");
    assert!(programs_of(node).is_empty());
    let purge = format!("{full} uninstall --purge --yes");
    node.succeeds("mv /var/lib/watchkeep /var/lib/shared; touch /var/lib/shared/theirs");
    fails_with(node, &purge, "mount its disk");
    node.succeeds("ln -s shared /var/lib/watchkeep");
    fails_with(node, &purge, "theirs may not be");
    node.succeeds("cd /var/lib; rm watchkeep shared/theirs; mv shared watchkeep");
    node.succeeds(&format!("{}; watchkeep get project shop", network.install_line("10.0.0.1")));
    node.succeeds("watchkeep uninstall --purge --yes");
    assert_eq!(node.succeeds(LIST_FILES), "");

    node.succeeds("mkdir -p /srv/disk/lost+found /data; mount --bind /srv/disk /data");
    let line = lines_with("snapshot restore").lines().next().unwrap();
    let restore =
        |program: &str| format!("{} --data-dir /data", line.replacen("watchkeep", program, 1));
    fails_with(node, &restore(&network.path("watchkeep")), "--online");
    node.succeeds(&restore(&full));
    node.succeeds("systemctl is-enabled watchkeep && watchkeep get project shop");

    fails_with(node, "touch /data/theirs; watchkeep uninstall --purge --yes", "/data/theirs");
    node.succeeds(
        "rm /data/theirs; watchkeep install --package watchkeep.deb; dpkg -i watchkeep.deb",
    );
    let output = text(&node.run("watchkeep uninstall --purge --yes"));
    assert!(output.contains("dpkg --remove watchkeep"), "{output}");
    assert_eq!(node.succeeds("test -x /usr/bin/watchkeep && ls -A /data"), "lost+found\n");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restarted_node_blames_nobody_and_an_uninstall_guards_the_quorum() {
    let network = Network::new();
    let nodes = network.cluster(3).await;
    for node in &nodes {
        is_healthy(node, 3).await;
        node.succeeds("systemctl restart watchkeep; watchkeep status");
    }
    nodes[0].succeeds("watchkeep uninstall --yes");
    fails_with(&nodes[1], "watchkeep uninstall --yes", "no quorum");
    // As `agent install` leaves it.
    nodes[1].succeeds("systemctl is-active watchkeep && touch /etc/watchkeep/agent.env");
    nodes[1].succeeds("watchkeep uninstall --purge --yes --force && watchkeep --version");
    assert_eq!(nodes[1].succeeds("ls /etc/watchkeep"), "agent.env\n");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_binary_of_each_release_is_replaced_by_hand() {
    let network = Network::new();
    let node = &network.machine("mon1", "10.0.0.1").await;
    fs::copy(bundle(), network.path("components.wkb")).unwrap();
    node.succeeds(&format!("cp {} watchkeep", network.path("watchkeep-full")));
    let lines = lines_with("./watchkeep install\nsystemctl restart");
    // Earlier manuals leave the old unit in place.
    let earlier =
        lines.replace("./watchkeep install", "install -m 755 watchkeep /usr/local/bin/watchkeep");
    let releases = needs::path("WATCHKEEP_TEST_RELEASED", "a folder of releases");
    for release in fs::read_dir(releases).unwrap() {
        let old = unpack(&release.unwrap().path().join("watchkeep.zst"), network.dir.path());
        for lines in [lines, earlier.as_str()] {
            node.succeeds(&format!(
                "OLD={} BUNDLE={}\n{START_RELEASE}",
                old.display(),
                network.path("components.wkb")
            ));
            prints(node, "pgrep -l prometheus", "prometheus").await;
            prints(node, "watchkeep status && echo no faults", "no faults").await;
            assert!(node.succeeds(lines).contains("1 of 1 node is"));
            node.succeeds("watchkeep uninstall --purge --yes");
        }
        fs::remove_file(old).unwrap();
    }
}

/// The first release has no `install`.
const START_RELEASE: &str = r#"
    $OLD install || {
        install -m 755 $OLD /usr/local/bin/watchkeep
        printf '%s\n' '[Service]' KillMode=process Restart=always \
            'ExecStart=/usr/local/bin/watchkeep up --conf /etc/watchkeep/watchkeep.toml' \
            > /etc/systemd/system/watchkeep.service
    }
    mkdir -p /etc/watchkeep
    printf '[bundle]\nfile = "%s"\nallow_unsigned = true\n' $BUNDLE > /etc/watchkeep/watchkeep.toml
    systemctl daemon-reload
    systemctl start watchkeep"#;
