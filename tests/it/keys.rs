//! The CA and the data key are replaced under a running cluster with Thanos, by the line of the manual. One node is
//! dead at the start, and one host is off all the time.

use crate::{
    harness::{
        bundle, home,
        machine::{Machine, Running, Wire, programs},
        needs,
        node::TIMEOUT,
        wait::eventually,
    },
    readme::lines_with,
};
use serde_json::Value;
use std::{fs, path::PathBuf};
use watchkeep_base::timings;

const CA: &str = "/var/lib/watchkeep/components/tls/ca.pem";
const KEY_FILE: &str = "/etc/watchkeep/secret.key";
const AGENT: &str = "watchkeep agent --server 10.0.0.1 --token-file host.token";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tokens_hosts_and_secrets_outlast_a_replacement_of_the_keys() {
    let (wire, dir) = (Wire::lay(), home());
    let machine = |n| wire.machine(dir.path(), &format!("m{n}"), &format!("10.0.0.{n}"));
    let site = Site { programs: programs(dir.path()), nodes: [1, 2, 3].map(machine) };
    let ([on, off], [one, two, _]) = ([8, 9].map(machine), &site.nodes);
    let mut running = site.form().await;
    for host in [&on, &off] {
        let (home, tokens) = (host.home.display(), "watchkeep token new --role");
        let name = format!("client-{}", host.pid());
        site.run(one, &format!("umask 077; {tokens} host > {home}/host.token; cp {CA} {home}"));
        site.run(one, &format!("umask 077; {tokens} viewer --name {name} > {home}/api.token"));
    }
    let (_on, agent) = (on.start(&site.programs, AGENT), off.start(&site.programs, AGENT));
    site.has("sum(up{instance=~\"m8|m9\"})", "2").await;
    drop(agent);
    let before = one.json(&site.programs, "keys").unwrap();
    for node in &site.nodes {
        site.run(node, &format!("cp {KEY_FILE} old.key"));
    }
    let began = watchkeep_base::clock::now();

    running[2].kill();
    site.run(two, &format!("{} --no-wait", lines_with("keys replace").trim()));
    site.keys(|it| {
        it["stage"] == "trust" && it["waiting_for"].to_string().contains("node 10.0.0.3")
    })
    .await;
    running[2] = site.start(2);
    let after = site.keys(|it| it["stage"] == "done").await;
    assert_ne!(after["ca_hash"], before["ca_hash"]);
    assert_eq!(site.run(one, &format!("grep -c BEGIN {CA}")), "1\n");
    assert_ne!(
        site.run(one, &format!("cat {CA}")),
        fs::read_to_string(on.home.join("ca.pem")).unwrap()
    );

    let window = watchkeep_base::clock::now().since(began);
    site.has(&format!("min_over_time(up{{instance=\"m8\"}}[{window}ms])"), "1").await;
    site.has("min(alertmanager_cluster_members)", "3").await;
    let _agent = off.start(&site.programs, "watchkeep agent --server 10.0.0.1");
    site.has("up{instance=\"m9\"}", "1").await;
    site.run(
        &on,
        "WATCHKEEP_TOKEN=$(cat api.token) watchkeep get host --server https://10.0.0.2:8420",
    );
    site.run(
        &on,
        "curl --fail --silent --show-error --cacert ca.pem https://10.0.0.3:8420/-/healthy",
    );

    // Nothing needs the old key any more: the passphrase of backups is a secret. The file may have several new keys,
    // since a leader saves one before each attempt to begin.
    running.iter_mut().for_each(Running::kill);
    for node in &site.nodes {
        site.run(node, &format!("grep -vxFf old.key {KEY_FILE} > new.key; cp new.key {KEY_FILE}"));
    }
    running = [0, 1, 2].map(|n| site.start(n));
    site.succeeds("watchkeep snapshot now").await;
    drop(running);
}

struct Site {
    programs: PathBuf,
    nodes: [Machine; 3],
}

impl Site {
    #[track_caller]
    fn run(&self, machine: &Machine, script: &str) -> String {
        machine.succeeds(&self.programs, script)
    }

    fn start(&self, n: usize) -> Running {
        let line = format!(
            "env {}=hosts_renew=5,alerts_resent=5,lease_lapse=5 watchkeep up --cluster 10.0.0.1,10.0.0.2,10.0.0.3 \
             --token-file token --bundle {} --allow-unsigned",
            timings::VARIABLE,
            bundle().display()
        );
        self.nodes[n].start(&self.programs, &line)
    }

    async fn form(&self) -> [Running; 3] {
        let [one, others @ ..] = &self.nodes;
        self.run(one, lines_with("token new --formation"));
        self.run(one, "umask 077; echo 'correct horse battery' > backup.pass");
        for other in others {
            fs::copy(one.home.join("token"), other.home.join("token")).unwrap();
        }
        let running = [0, 1, 2].map(|n| self.start(n));
        let quick = "prometheus.scrape_interval=2s prometheus.scrape_timeout=2s prometheus.evaluation_interval=2s";
        self.succeeds(&format!("watchkeep settings set {quick}")).await;
        self.succeeds(&format!(
            "watchkeep bundle import --allow-unsigned {}",
            needs::thanos().display()
        ))
        .await;
        self.run(one, lines_with("backups.passphrase_secret"));
        self.has("sum(up{component=~\"thanos_.+\"})", "5").await;
        running
    }

    async fn succeeds(&self, line: &str) {
        eventually(line, TIMEOUT, || async {
            let output = self.nodes[0].run(&self.programs, line);
            if output.status.success() { Ok(()) } else { Err(format!("{output:?}")) }
        })
        .await;
    }

    async fn keys(&self, is_expected: impl Fn(&Value) -> bool) -> Value {
        eventually("a stage of the replacement", TIMEOUT * 3, || async {
            let keys = self.nodes[0].json(&self.programs, "keys")?;
            if is_expected(&keys) {
                Ok(keys)
            } else {
                Err(format!("{keys}\n{}", self.nodes[0].log()))
            }
        })
        .await
    }

    /// Through Thanos Query, which warns of a replica that it cannot reach.
    async fn has(&self, query: &str, value: &str) {
        let script = format!(
            "curl --silent -u \"watchkeep:$(cat /var/lib/watchkeep/components/web.password)\" \
             --data-urlencode 'query={query}' http://127.0.0.1:10904/api/v1/query"
        );
        eventually(query, TIMEOUT, || async {
            let output = self.nodes[0].run(&self.programs, &script).stdout;
            let response: Value = serde_json::from_slice(&output).unwrap_or_default();
            let is_match = response["data"]["result"][0]["value"][1] == value
                && response["warnings"].is_null();
            if is_match { Ok(()) } else { Err(response.to_string()) }
        })
        .await;
    }
}
