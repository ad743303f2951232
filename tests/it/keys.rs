//! The CA and the data key are replaced under a running cluster with Thanos, by the line of the manual. One node is
//! dead at the start, and one host is off all the time.

use crate::{
    harness::{
        node::TIMEOUT,
        site::{
            Site,
            machines::MachineSite,
            program::{ALERTING, Program::Thanos},
        },
        wait::eventually,
    },
    readme::lines_with,
};
use serde_json::Value;
use std::fs;

const CA: &str = "/var/lib/watchkeep/components/tls/ca.pem";
const KEY_FILE: &str = "/etc/watchkeep/secret.key";
const AGENT: &str = "watchkeep agent --server 10.0.0.1 --token-file host.token";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tokens_hosts_and_secrets_outlast_a_replacement_of_the_keys() {
    let site = Site::builder()
        .nodes(3)
        .programs(ALERTING)
        .programs(&[Thanos])
        .intervals(2, 2)
        .timers("lease_lapse=5")
        .start_on_machines()
        .await;
    let [on, off] = [8, 9].map(|n| site.host(&format!("m{n}"), &format!("10.0.0.{n}")));
    let one = &site.node;
    let two = &site.others[0];
    one.succeeds(&site.programs, "umask 077; echo 'correct horse battery' > backup.pass");
    one.succeeds(&site.programs, lines_with("backups.passphrase_secret"));
    query_returns(&site, "sum(up{component=~\"thanos_.+\"})", "5").await;
    for host in [&on, &off] {
        let home = host.home.display();
        let tokens = "watchkeep token new --role";
        let name = format!("client-{}", host.pid());
        one.succeeds(
            &site.programs,
            &format!("umask 077; {tokens} host > {home}/host.token; cp {CA} {home}"),
        );
        one.succeeds(
            &site.programs,
            &format!("umask 077; {tokens} viewer --name {name} > {home}/api.token"),
        );
    }
    let _on = on.start(&site.programs, AGENT);
    let agent = off.start(&site.programs, AGENT);
    query_returns(&site, "sum(up{instance=~\"m8|m9\"})", "2").await;
    drop(agent);
    let before = one.json(&site.programs, "keys").unwrap();
    for node in site.nodes() {
        node.succeeds(&site.programs, &format!("cp {KEY_FILE} old.key"));
    }
    let began = watchkeep_base::clock::now();

    site.kill_node(2);
    two.succeeds(&site.programs, &format!("{} --no-wait", lines_with("keys replace").trim()));
    wait_for_keys(&site, |it| {
        it["stage"] == "trust" && it["waiting_for"].to_string().contains("node 10.0.0.3")
    })
    .await;
    site.start_node(2);
    let after = wait_for_keys(&site, |it| it["stage"] == "done").await;
    assert_ne!(after["ca_hash"], before["ca_hash"]);
    assert_eq!(one.succeeds(&site.programs, &format!("grep -c BEGIN {CA}")), "1\n");
    assert_ne!(
        one.succeeds(&site.programs, &format!("cat {CA}")),
        fs::read_to_string(on.home.join("ca.pem")).unwrap()
    );

    let window = watchkeep_base::clock::now().since(began);
    query_returns(&site, &format!("min_over_time(up{{instance=\"m8\"}}[{window}ms])"), "1").await;
    query_returns(&site, "min(alertmanager_cluster_members)", "3").await;
    let _agent = off.start(&site.programs, "watchkeep agent --server 10.0.0.1");
    query_returns(&site, "up{instance=\"m9\"}", "1").await;
    on.succeeds(
        &site.programs,
        "WATCHKEEP_TOKEN=$(cat api.token) watchkeep get host --server https://10.0.0.2:8420",
    );
    on.succeeds(
        &site.programs,
        "curl --fail --silent --show-error --cacert ca.pem https://10.0.0.3:8420/-/healthy",
    );

    // Nothing needs the old key any more: the passphrase of backups is a secret. The file may have several new keys,
    // since a leader saves one before each attempt to begin.
    (0..3).for_each(|n| site.kill_node(n));
    for node in site.nodes() {
        node.succeeds(
            &site.programs,
            &format!("grep -vxFf old.key {KEY_FILE} > new.key; cp new.key {KEY_FILE}"),
        );
    }
    (0..3).for_each(|n| site.start_node(n));
    site.until_it_succeeds("watchkeep snapshot now").await;
}

async fn wait_for_keys(site: &MachineSite, is_expected: impl Fn(&Value) -> bool) -> Value {
    eventually("a stage of the replacement", TIMEOUT * 3, || async {
        let keys = site.client.get("/api/v1/keys").await?;
        if is_expected(&keys) { Ok(keys) } else { Err(format!("{keys}\n{}", site.node.log())) }
    })
    .await
}

/// Through Thanos Query, which warns of a replica that it cannot reach.
async fn query_returns(site: &MachineSite, query: &str, value: &str) {
    let script = format!(
        "curl --silent -u \"watchkeep:$(cat /var/lib/watchkeep/components/web.password)\" \
         --data-urlencode 'query={query}' http://127.0.0.1:10904/api/v1/query"
    );
    eventually(query, TIMEOUT, || async {
        let output = site.node.run(&site.programs, &script).stdout;
        let response: Value = serde_json::from_slice(&output).unwrap_or_default();
        let is_match =
            response["data"]["result"][0]["value"][1] == value && response["warnings"].is_null();
        if is_match { Ok(()) } else { Err(response.to_string()) }
    })
    .await;
}
