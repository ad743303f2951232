//! Disks that `node_exporter` cannot see fill up and fail. Each fault is one firing and one recovery.

use super::chat::{Chat, replicas_have};
use crate::harness::{
    needs,
    site::{Site, program::ALERTING},
};
use std::fs;

/// The exporter reads the mounts of process 1, and these machines have no process ids of their own.
const DISKS: &str = "set -e; mount -t tmpfs none /mnt; mkdir -m 700 /mnt/private
    for disk in data wal; do
        truncate -s 24M $disk; mkfs.ext4 -q -m 0 $disk; mkdir /mnt/private/$disk
        mount -o loop,errors=remount-ro $disk /mnt/private/$disk
    done
    mount --bind /proc/@PID@ /proc/1";

/// A script, and the one message that it causes.
const STEPS: [(&str, &str); 6] = [
    (
        "cd /mnt/private/data; for n in 1 2; do dd if=/dev/zero bs=1k >>full; sync -f .; done",
        "HostDiskFull db1 firing",
    ),
    ("mount -o remount,ro /mnt/private/data", "HostDiskReadOnly db1 firing"),
    ("mount -o remount,rw /mnt/private/data", "HostDiskReadOnly db1 resolved"),
    ("rm /mnt/private/data/full", "HostDiskFull db1 resolved"),
    ("mount -o remount,abort /mnt/private/wal", "HostDiskReadOnly db1 firing"),
    (
        // The open file keeps the loop device, whose name is a label.
        "disk=$(findmnt -no SOURCE /mnt/private/wal); exec 3<$disk; umount -l /mnt/private/wal
         e2fsck -y $disk; mount $disk /mnt/private/wal",
        "HostDiskReadOnly db1 resolved",
    ),
];

#[tokio::test(flavor = "multi_thread")]
async fn a_private_disk_alerts_until_it_is_repaired() {
    needs::installed("mkfs.ext4");
    let site = Site::builder().programs(ALERTING).intervals(2, 2).start_on_machines().await;
    let chat = Chat::open(&site).await;
    let db1 = site.host("db1", "10.0.0.11");
    site.on_node("watchkeep host add --ssh root@db1 && watchkeep monitor node");
    // After the exporter has started, so that its mount namespace holds none of the disks.
    replicas_have(&site, r#"up{job="node_exporter",instance="db1"}"#, "1").await;
    site.run(&db1, &DISKS.replace("@PID@", &db1.pid()));
    let rules = site.on_node("watchkeep get rule-group node").replace("for: 2m", "for: 0s");
    // The other disks are those of the machine that runs the tests.
    let rules = rules.replace("{fstype!~", r#"{mountpoint=~"/mnt/private/.*",fstype!~"#);
    fs::write(site.node.home.join("rules.yaml"), rules).unwrap();
    site.on_node("watchkeep apply -f rules.yaml");
    replicas_have(
        &site,
        r#"count(node_filesystem_size_bytes{mountpoint=~"/mnt/private/.*"})"#,
        "2",
    )
    .await;

    let mut expected = Vec::new();
    for (script, message) in STEPS {
        site.run(&db1, script);
        expected.push(message);
        chat.receives("HostDisk", &expected).await;
    }
    let alerts = chat.alerts();
    let recoveries = alerts
        .iter()
        .filter(|it| it["labels"]["mountpoint"].is_string() && it["endReason"] == "recovered");
    assert_eq!(recoveries.count(), 3, "{alerts:#?}");
}
