//! Real programs fill a disk, and the first message names them. The end of an outage says how it went.

use super::chat::{Chat, replicas_have};
use crate::harness::{
    machine::Machine,
    needs,
    node::TIMEOUT,
    site::{Site, machines::MachineSite, program::ALL_PROGRAMS},
    wait::eventually,
};
use serde_json::Value;

const SAMPLE_EACH_SECOND: &str =
    "echo WATCHKEEP_TEST_TIMINGS=growth_sample=1 >>/etc/watchkeep/agent.env
    systemctl restart watchkeep-agent";

/// A private disk, which the agent measures for the exporter, with a file that is larger than all that follows.
const DISK: &str = "set -e; mount -t tmpfs none /mnt; mkdir -m 700 /mnt/private; mkdir '/mnt/private/my data'
    truncate -s 64M disk; mkfs.ext4 -q -m 0 -b 4096 -N 2048 disk; mount -o loop disk '/mnt/private/my data'
    mount --bind /proc/@PID@ /proc/1
    cd '/mnt/private/my data'; mkdir db log sessions; head -c 32m /dev/zero >db/ibdata; sync -f .";
const MOUNTPOINT: &str = "/mnt/private/my data";

/// Its log is rotated away under it.
const RUNAWAY_LOG: &str = r#"cp /usr/bin/perl shopd
    setsid ./shopd -e 'open my $log, ">>", $ARGV[0]; unlink $ARGV[0];
        for (1..300) { syswrite $log, " " x 2**20; select undef, undef, undef, 0.2 }' \
        '/mnt/private/my data/log/app.log' >/dev/null 2>&1 &
    echo $! >pid"#;

const CHANNELS: &str = r#"
{kind: channel, name: discreet, spec: {type: webhook, url: "http://10.0.0.1:8000/hook/discreet", findings: names, language: zh}}
---
{kind: receiver, name: ops, spec: {channels: [chat, discreet]}}"#;

#[tokio::test(flavor = "multi_thread")]
async fn the_first_message_names_what_grew_and_what_to_do_first() {
    needs::installed("mkfs.ext4");
    let site = Site::builder().programs(ALL_PROGRAMS).intervals(2, 2).start_on_machines().await;
    let chat = Chat::open(&site).await;
    site.apply(CHANNELS).await;
    let db1 = site.host("db1", "10.0.0.11");
    site.on_node("watchkeep host add --ssh root@db1 && watchkeep monitor node");
    site.run(&db1, SAMPLE_EACH_SECOND);
    replicas_have(&site, r#"up{job="node_exporter",instance="db1"}"#, "1").await;
    site.run(&db1, &DISK.replace("@PID@", &db1.pid()));
    let rules = site.on_node("watchkeep get rule-group node");
    // The other disks are those of the machine that runs the tests.
    let rules = rules.replace("{fstype!~", r#"{mountpoint=~"/mnt/private/.*",fstype!~"#);
    let rules = rules.replace("for: 2m", "for: 6s").replace("for: 10m", "for: 30s");
    site.apply(&rules).await;
    site.until_it_succeeds(
        "ssh -- db1 'grep -q ibdata /var/lib/watchkeep-agent/growth/disks.json'",
    )
    .await;

    // Nodes are sampled, too.
    replicas_have(&site, r#"count(watchkeep_host_kills{job="watchkeep"})"#, "1").await;

    a_deleted_log_is_named_with_its_writer(&site, &db1, &chat).await;
    site.run(
        &db1,
        &format!("cd '{MOUNTPOINT}/sessions'; seq 2100 | xargs touch 2>/dev/null || true"),
    );
    let [summary, _] = summaries(&chat, "HostInodesShort", "firing").await;
    assert!(summary.contains(&format!("{MOUNTPOINT}/sessions/ grew by ")), "{summary}");

    site.run(&db1, "systemctl disable watchkeep-agent");
    summaries(&chat, "HostDown", "firing").await;
    site.run(&db1, "systemctl restart watchkeep-agent");
    let [summary, _] = summaries(&chat, "HostDown", "resolved").await;
    assert!(summary.ends_with("The machine kept running, but its agent was stopped."), "{summary}");

    site.plug("db1", false);
    eventually("the second outage", TIMEOUT, || async { count(&chat, "HostDown", "firing", 4) })
        .await;
    site.plug("db1", true);
    eventually("its end", TIMEOUT, || async { count(&chat, "HostDown", "resolved", 4) }).await;
    let end = alerts(&chat, "HostDown", "resolved").split_off(2);
    assert!(
        end.iter().any(|it| it["finding"] == "The machine kept running, but could not be reached."),
        "{end:#?}"
    );
}

async fn a_deleted_log_is_named_with_its_writer(site: &MachineSite, db1: &Machine, chat: &Chat) {
    site.run(db1, RUNAWAY_LOG);
    let [summary, discreet] = summaries(chat, "HostDiskFull", "firing").await;
    let start = format!(
        "{MOUNTPOINT} on db1 is full. {MOUNTPOINT}/log/app.log (deleted, but still open) grew by "
    );
    assert!(summary.starts_with(&start) && summary.ends_with("Written by shopd."), "{summary}");
    assert!(discreet.contains("写入者是 shopd") && !discreet.contains("app.log"), "{discreet}");

    let alert = &alerts(chat, "HostDiskFull", "firing")[0];
    let command = alert["annotations"]["first_command"].as_str().unwrap();
    let output = site.run(db1, command.trim_start_matches("sudo "));
    assert!(output.contains(&format!("{MOUNTPOINT}/db")), "{command}: {output}");
    let path = format!("/api/v1/alerts/{}", alert["fingerprint"].as_str().unwrap());
    let page = site.client.get(&path).await.unwrap();
    assert!(page["finding"].as_str().unwrap().contains("app.log"), "{page}");
    let consumers = site.client.get("/api/v1/monitors/host:db1/consumers").await.unwrap();
    assert!(consumers["grown"].to_string().contains("app.log"), "{consumers}");

    site.run(db1, "kill $(cat pid)");
    summaries(chat, "HostDiskFull", "resolved").await;
    replicas_have(site, r#"absent(watchkeep_finding_growth{consumer=~".*app.log"})"#, "1").await;
}

fn alerts(chat: &Chat, name: &str, status: &str) -> Vec<Value> {
    let mut alerts = chat.alerts();
    alerts.retain(|it| it["labels"]["alertname"] == name && it["status"] == status);
    alerts
}

fn count(chat: &Chat, name: &str, status: &str, expected: usize) -> Result<(), String> {
    if alerts(chat, name, status).len() == expected {
        Ok(())
    } else {
        Err(format!("{:#?}", chat.alerts()))
    }
}

/// Of the only message in each channel: the English one, and the Chinese one.
async fn summaries(chat: &Chat, name: &str, status: &str) -> [String; 2] {
    eventually(name, TIMEOUT, || async { count(chat, name, status, 2) }).await;
    let both = alerts(chat, name, status);
    let mut summaries =
        [0, 1].map(|at| both[at]["annotations"]["summary"].as_str().unwrap().to_owned());
    summaries.sort_by_key(|it| !it.is_ascii());
    summaries
}
