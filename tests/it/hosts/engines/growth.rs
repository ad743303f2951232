//! What the messages say about a kill inside of a container, a leak, and a bad image.

use super::{DECLARED, Engine, SERVICE};
use crate::harness::{
    machine::runtime_on,
    node::TIMEOUT,
    site::{Site, program::ALERTING},
    wait::eventually,
};
use crate::hosts::chat::replicas_have;
use std::time::Duration;
use watchkeep_demo::inbox::Inbox;

/// An image is good after this long.
const GOOD_RUN: Duration = Duration::from_mins(5);

#[test]
fn a_kill_at_a_limit_a_leak_and_a_bad_image_are_named() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let site = runtime.block_on(Site::builder().programs(ALERTING).start_on_machines());
    let services = runtime_on(&site.node);
    let chat = runtime.block_on(services.spawn(Inbox::start("127.0.0.1:0".parse().unwrap())));
    runtime.block_on(async {
        let engine = Engine::start(&site, chat.unwrap().unwrap(), "docker").await;
        engine.script(&format!(
            "run -d --name web --restart always {SERVICE}
             run -d --name queue --memory 16m --memory-swap 16m {SERVICE}"
        ));
        site.apply(&DECLARED.replace("@CHAT@", &engine.chat.addr.to_string())).await;
        site.on_node("watchkeep host add --ssh root@dock1");
        site.run(&engine.host, "watchkeep agent allow-containers --socket /run/engine.sock");
        site.on_node(
            r"set -e; watchkeep monitor containers --host dock1
              for group in node containers; do
                watchkeep get rule-group $group | sed 's/for: [23]m/for: 15s/' | watchkeep apply -f -
              done",
        );
        replicas_have(&site, r#"container_running{name="queue"}"#, "1").await;

        engine.try_script("e exec queue sh -c 'text=x; while :; do text=$text$text; done'");
        let killed = "queue on dock1 reached its own memory limit. The kernel killed sh at the limit of 16 MiB.";
        receives(&engine, killed).await;

        a_leak_is_named(&engine).await;

        let saved = r#"grep -rq '"good":{' /var/lib/watchkeep-agent"#;
        eventually("the good run", GOOD_RUN + TIMEOUT, || async {
            let output = engine.host.run(&site.programs, saved);
            if output.status.success() { Ok(()) } else { Err(format!("{output:?}")) }
        })
        .await;
        engine.script(
            "e import /tmp/bb.tar bb:2; e rm -f web
             run -d --name web --restart always bb:2 /bin/missing || true",
        );
        receives(&engine, "Since its last good start: image bb → bb:2.").await;
        assert!(!summaries(&engine).contains("ran out of memory"), "{}", summaries(&engine));
    });
}

/// It takes an eighth of the machine's memory, which the rule is then told to find short.
async fn a_leak_is_named(engine: &Engine<'_>) {
    let site = engine.site;
    let query = r#"count(watchkeep_finding_amount{instance="dock1",resource="memory"}) > bool 0"#;
    replicas_have(site, query, "1").await;
    engine.script(
        r#"size=$(awk '/^MemTotal/ { print int($2 / 128) }' /proc/meminfo)
           run -d --name leak bb sh -c "for n in $(seq -s ' ' 16); do busybox dd if=/dev/zero bs=${size}k | sleep 999 & done; wait""#,
    );
    let query = r#"count(watchkeep_finding_growth{instance="dock1",resource="memory"})"#;
    replicas_have(site, query, "1").await;
    let rules = site.on_node("watchkeep get rule-group node");
    let rules = rules.replace("MemTotal_bytes * 100 < 10", "MemTotal_bytes * 100 < 100");
    site.apply(&rules.replace("for: 10m", "for: 0s")).await;
    receives(engine, "of memory available. Container leak grew by ").await;
    engine.script("e rm -f leak");
}

fn summaries(engine: &Engine<'_>) -> String {
    engine.chat.messages(0).iter().map(|it| it.body["data"]["alerts"].to_string()).collect()
}

async fn receives(engine: &Engine<'_>, text: &str) {
    eventually(text, TIMEOUT, || async {
        let all = summaries(engine);
        if all.contains(text) { Ok(()) } else { Err(all) }
    })
    .await;
}
