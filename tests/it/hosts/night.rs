//! One bad night with real programs and real timers: a node joins, a disk under `/mnt` fills, a host with three
//! exporters dies and returns, and the phone is off. The chat gets exactly the messages that a person would want.

use super::NOTIFY_TIMEOUT;
use crate::harness::{
    bundle,
    machine::runtime_on,
    needs,
    node::TIMEOUT,
    site::{Site, machines::MachineSite, program::ALL_PROGRAMS},
    wait::{always, eventually},
};
use std::{fs, time::Duration};
use tokio::runtime::Runtime;
use watchkeep_channel::testing::faulty::{FakeResponse, Faulty};
use watchkeep_demo::inbox::Inbox;

const MESSAGES: [&str; 5] = [
    "firing HostDiskAlmostFull web1",
    "firing Channel phone (+15550100002) did not deliver a message for ops",
    "resolved HostDiskAlmostFull web1",
    "firing HostDown web1",
    "resolved HostDown web1",
];

const DECLARED: &str = r#"
kind: settings
name: default
spec:
  prometheus: {scrape_interval: 5s, scrape_timeout: 5s, evaluation_interval: 5s}
  alertmanager: {group_wait: 2s, group_interval: 7s, default_receiver: ops}
  outgoing: {allow: ["@CHAT@", "@PHONE@"]}
---
{kind: secret, name: twilio, spec: {}}
---
{kind: channel, name: chat, spec: {type: webhook, url: "http://@CHAT@/hook/chat"}}
---
kind: channel
name: phone
spec: {type: twilio-sms, url: "http://@PHONE@", account: AC00000000000000000000000000000001, token_secret: twilio,
  from: "+15550100001", to: ["+15550100002"], send_resolved: false}
---
{kind: receiver, name: ops, spec: {channels: [chat, phone]}}
---
{kind: exporter, name: cache, spec: {program: redis_exporter, hosts: [web1]}}
---
{kind: exporter, name: queue, spec: {program: redis_exporter, hosts: [web1]}}
"#;

/// The exporter reads the mounts of process 1, and these machines have no process ids of their own.
const DISK: &str = "truncate -s 24M disk; mkfs.ext4 -q -m 0 disk; mount -t tmpfs none /mnt; mkdir /mnt/data; \
                    mount -o loop disk /mnt/data; mount --bind /proc/@PID@ /proc/1";

/// Panics unless the chat's messages are a prefix of [`MESSAGES`]. Returns an error while there are fewer than `n`.
fn has(chat: &Inbox, n: usize) -> Result<(), String> {
    let lines = chat.messages(0).into_iter().map(|message| {
        let alerts = message.body["data"]["alerts"].as_array().unwrap().iter().map(|alert| {
            let parts =
                [&alert["status"], &alert["labels"]["alertname"], &alert["labels"]["instance"]];
            parts.iter().filter_map(|part| part.as_str()).collect::<Vec<_>>().join(" ")
        });
        alerts.collect::<Vec<_>>().join(", ")
    });
    let lines: Vec<String> = lines.collect();
    assert!(lines.len() <= n && lines == MESSAGES[..lines.len()], "{lines:#?}");
    if lines.len() == n { Ok(()) } else { Err(format!("{lines:?}")) }
}

#[test]
fn the_chat_gets_exactly_the_messages_that_a_person_would_want() {
    ["mkfs.ext4", "redis-server"].into_iter().for_each(needs::installed);
    let runtime = Runtime::new().unwrap();
    let site = runtime.block_on(
        Site::builder().programs(ALL_PROGRAMS).real_timers().intervals(2, 2).start_on_machines(),
    );
    let services = runtime_on(&site.node);
    let phone_off = r#"{"sid": "SM1", "status": "undelivered", "error_code": 30003}"#;
    let started = services.spawn(async move {
        let chat = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
        (chat, Faulty::start(vec![FakeResponse::status(201, phone_off)]).await)
    });
    let (chat, phone) = runtime.block_on(started).unwrap();
    runtime.block_on(night(&site, &chat, &phone));
}

async fn night(site: &MachineSite, chat: &Inbox, phone: &Faulty) {
    let gets =
        |n: usize| eventually(MESSAGES[n - 1], NOTIFY_TIMEOUT, move || async move { has(chat, n) });
    let web1 = site.host("web1", "10.0.0.11");
    site.run(&web1, &format!("set -e; {}", DISK.replace("@PID@", &web1.pid())));
    let start_redis = || web1.start(&site.programs, "redis-server --bind 127.0.0.1 --save ''");
    let redis = start_redis();
    site.on_node("watchkeep host add --ssh root@web1");
    let declared = DECLARED.replace("@CHAT@", &chat.addr.to_string());
    fs::write(
        site.node.home.join("site.yaml"),
        declared.replace("@PHONE@", &phone.addr.to_string()),
    )
    .unwrap();
    site.on_node(
        "watchkeep apply -f site.yaml && printf 0123456789 >t && watchkeep secret set twilio --file t",
    );
    site.on_node("watchkeep monitor node");
    // Only the disk rule's ten minutes are skipped, and it is limited to `/mnt`, to ignore the real machine's disks.
    let rules = site.on_node("watchkeep get rule-group node").replacen("for: 10m", "for: 0s", 1);
    let rules = rules.replacen("{fstype!~", r#"{mountpoint=~"/mnt.*",fstype!~"#, 1);
    fs::write(site.node.home.join("rules.yaml"), rules).unwrap();
    site.on_node("watchkeep apply -f rules.yaml");

    let second = site.host("mon2", "10.0.0.2");
    site.on_node("(umask 077; watchkeep token new --role node >node.token)");
    fs::copy(site.node.home.join("node.token"), second.home.join("node.token")).unwrap();
    let join =
        "watchkeep up --advertise 10.0.0.2 --cluster 10.0.0.1,10.0.0.2 --token-file node.token";
    let _joined = second
        .start(&site.programs, &format!("{join} --allow-unsigned --bundle {}", bundle().display()));
    eventually("the new node to scrape three exporters of the host", TIMEOUT, || async {
        let response = second.prometheus_query(r#"sum(up{instance="web1"}) == 3"#);
        if response.contains(r#""3"]"#) { Ok(()) } else { Err(response + &second.log()) }
    })
    .await;

    site.run(&web1, "cat /dev/zero >/mnt/data/full || truncate -s -1M /mnt/data/full");
    gets(2).await;
    // The other requests ask for the state of a message.
    let paid = || phone.requests().iter().filter(|request| request.starts_with("POST ")).count();
    assert_eq!(paid(), 3, "paid attempts");
    site.run(&web1, "rm /mnt/data/full");
    gets(3).await;

    site.power_off(&web1);
    gets(4).await;
    always("nothing about its exporters", Duration::from_secs(30), || async { has(chat, 4) }).await;
    drop(redis);
    let _redis = start_redis();
    site.run(&web1, "systemctl restart watchkeep-agent");
    gets(5).await;
    always("a quiet morning", Duration::from_secs(60), || async { has(chat, 5) }).await;
    assert!(paid() <= 6, "{:#?}", phone.requests());
}
