//! Twenty hosts and three nodes, with the real sshd: one action for all hosts, the recovery of one that is cut off,
//! killed and rebooted, and the rollout of a broken version. It takes minutes, and gigabytes of memory.

use crate::harness::{
    component::broken_exporter,
    machine::Machine,
    needs,
    node::TIMEOUT,
    site::{
        Site,
        machines::MachineSite,
        program::Program::{BlackboxExporter, NodeExporter, Prometheus},
    },
    wait::{always, eventually},
};
use serde_json::Value;
use std::{
    fs,
    path::Path,
    time::{Duration, Instant},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::UnixMs;

const HOSTS: usize = 20;
/// Prometheus picks up new targets every five seconds.
const LISTED_WITHIN: Duration = Duration::from_secs(10);
/// Scrapes are this far apart.
const INTERVAL: Duration = Duration::from_secs(15);
/// Two exporters that need neither a service to export nor a file.
const EXPORTERS: &str = r#"
kind: exporter
name: redis
spec: {program: redis_exporter, matchers: ['host=~"h.*"']}
---
kind: exporter
name: apache
spec: {program: apache_exporter, matchers: ['host=~"h.*"']}
"#;

#[tokio::test(flavor = "multi_thread")]
async fn one_action_reaches_twenty_hosts_and_each_heals_alone() {
    needs::daemons();
    needs::installed("ssh-keygen");
    let site = Site::builder()
        .nodes(3)
        .programs(&[Prometheus, NodeExporter, BlackboxExporter])
        .real_timers()
        .intervals(2, 2)
        .start_on_machines()
        .await;
    let hosts: Vec<Machine> = (1..=HOSTS)
        .map(|n| site.host(&format!("h{n:02}"), &format!("10.0.0.{}", 20 + n)))
        .collect();
    let targets = start_sshd(&site, &hosts);
    let began = Instant::now();
    let add = "watchkeep host add --accept-new-keys --parallel 4 --ssh";
    site.on_node(&format!("{add} {}", targets.join(" ")));
    println!("{HOSTS} hosts after {:.0?}", began.elapsed());
    eventually("all hosts to be scraped", TIMEOUT, || count_is(&site, "up == 1", HOSTS)).await;

    fs::write(site.node.home.join("exporters.yaml"), EXPORTERS).unwrap();
    site.on_node("watchkeep apply -f exporters.yaml");
    let last = eventually("all exporters to run", TIMEOUT, || async { last_start(&site) }).await;
    let since = || Duration::from_millis(UnixMs(now_unix_ms()).since(last));
    let left = LISTED_WITHIN.saturating_sub(since());
    eventually("all targets in both lists", left, || async { in_both_lists(&site) }).await;
    println!("all targets in both lists {:.0?} after the last start", since());
    let left = (LISTED_WITHIN + INTERVAL).saturating_sub(since());
    eventually("all to be scraped", left, || count_is(&site, "up == 1", 3 * HOSTS)).await;
    println!("all scraped {:.0?} after the last start", since());

    heals(&site, &hosts[6], "h07").await;
    a_broken_version_stops_at_the_first_host(&site, &hosts).await;
}

/// Starts an sshd on each host that accepts the node's key. Returns the hosts' SSH destinations.
fn start_sshd(site: &MachineSite, hosts: &[Machine]) -> Vec<String> {
    fs::remove_file(site.programs.join("ssh")).unwrap();
    let home = site.node.home.display();
    let client = format!(
        "ssh-keygen -q -t ed25519 -N '' -f key\nmkdir -p /etc/ssh/ssh_config.d\n\
         printf '%s\\n' 'IdentityFile {home}/key' 'UserKnownHostsFile {home}/known_hosts' \
           >/etc/ssh/ssh_config.d/hosts.conf"
    );
    site.on_node(&client);
    let path = format!("{}:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", site.programs.display());
    let daemons = needs::daemons().display().to_string();
    // Newer versions run helpers, which they look for where the package would have installed them.
    let helpers: String = [("SshdSessionPath", "sshd-session"), ("SshdAuthPath", "sshd-auth")]
        .map(|(option, name)| {
            let file = format!("{daemons}/usr/lib/openssh/{name}");
            if Path::new(&file).exists() { format!("'{option} {file}' ") } else { String::new() }
        })
        .concat();
    // The account may be locked, which is meant for passwords. This machine's /etc is private, so it can be edited.
    let server = format!(
        "mkdir -p /run/sshd\nssh-keygen -q -t ed25519 -N '' -f /run/host_key\n\
         grep -q ^sshd: /etc/passwd || echo sshd:x:990:65534::/run/sshd:/bin/false >>/etc/passwd\n\
         sed -i 's/^root:!/root:*/' /etc/shadow\n\
         printf '%s\\n' 'HostKey /run/host_key' 'PidFile none' 'StrictModes no' 'UsePAM no' \
           'AuthorizedKeysFile {home}/key.pub' 'PermitRootLogin prohibit-password' \
           {helpers}'SetEnv PATH={path}' >/run/sshd.conf\n\
         {daemons}/bin/sshd -f /run/sshd.conf >/dev/null 2>&1"
    );
    hosts.iter().for_each(|host| drop(site.run(host, &server)));
    (1..=hosts.len()).map(|n| format!("root@10.0.0.{}", 20 + n)).collect()
}

/// The start time of the last exporter, once all are running.
fn last_start(site: &MachineSite) -> Result<UnixMs, String> {
    let hosts = site.hosts()?;
    let exporters = hosts.iter().filter_map(|host| host["observed"]["exporters"].as_object());
    let running = exporters.flat_map(|all| all.values()).filter(|it| it["state"] == "running");
    let since = running.filter_map(|it| UnixMs::parse(it["since"].as_str()?).ok());
    let since: Vec<UnixMs> = since.collect();
    let last = since.iter().max().filter(|_| since.len() == 2 * HOSTS);
    last.copied().ok_or_else(|| format!("{} run", since.len()))
}

/// Whether both Prometheus list every exporter of every host.
fn in_both_lists(site: &MachineSite) -> Result<(), String> {
    let counts = site.nodes().into_iter().filter_map(|node| {
        let response = node.prometheus_get("/api/v1/targets?state=active");
        let (_, body) = response.split_once("\r\n\r\n")?;
        let body: Value = serde_json::from_str(body).ok()?;
        let targets = body["data"]["activeTargets"].as_array()?;
        Some(targets.iter().filter(|it| it["labels"]["exporter"].is_string()).count())
    });
    let counts: Vec<usize> = counts.collect();
    if counts == [2 * HOSTS; 2] { Ok(()) } else { Err(format!("{counts:?}")) }
}

/// Checks that `condition` holds for `wanted` series of the hosts, in both Prometheus.
async fn count_is(site: &MachineSite, condition: &str, wanted: usize) -> Result<(), String> {
    let condition = condition.replace("up", "up{instance=~\"h[0-9]+\"}");
    let counts = site.nodes().into_iter().filter_map(|node| {
        let response = node.prometheus_query(&format!("count({condition}) or vector(0)"));
        let (_, body) = response.split_once("\r\n\r\n")?;
        let body: Value = serde_json::from_str(body).ok()?;
        body["data"]["result"][0]["value"][1].as_str()?.parse().ok()
    });
    let counts: Vec<usize> = counts.collect();
    if counts == [wanted; 2] { Ok(()) } else { Err(format!("{condition}: {counts:?}")) }
}

/// Checks that exactly this host is down, using the query of the portal's host list.
async fn down_in_the_portal(site: &MachineSite, wanted: Option<&str>) -> Result<(), String> {
    // The certificate is signed by the cluster's own CA.
    let curl = "curl -sS --insecure -H @viewer https://10.0.0.1:8420/prometheus/api/v1/query \
               --data-urlencode 'query=up{job=\"node_exporter\",instance=~\"h[0-9]+\"}'";
    let response = site.on_node(curl);
    let parsed: Value = serde_json::from_str(&response).map_err(|_| response.clone())?;
    let all = parsed["data"]["result"].as_array().ok_or_else(|| response.clone())?;
    let down = all.iter().filter(|it| it["value"][1] == "0");
    let down: Vec<_> = down.filter_map(|it| it["metric"]["instance"].as_str()).collect();
    if all.len() == HOSTS && down == wanted.as_slice() { Ok(()) } else { Err(response) }
}

/// The host is cut off, loses its agent, and loses power. Each time it is shown as down, and recovers by itself.
async fn heals(site: &MachineSite, host: &Machine, name: &str) {
    let token = "watchkeep token new --name portal --role viewer";
    site.on_node(&format!("echo \"Authorization: Bearer $({token})\" >viewer"));
    let down = async |n| {
        eventually("it to be down", TIMEOUT, || count_is(site, "up == 0", n)).await;
        eventually("the portal to say so", TIMEOUT, || down_in_the_portal(site, Some(name))).await;
    };
    let recovered = async || {
        eventually("all to be well", TIMEOUT, || count_is(site, "up == 1", 3 * HOSTS)).await;
        eventually("the portal to say so", TIMEOUT, || down_in_the_portal(site, None)).await;
    };
    let before = site.exporter(host, "redis_exporter").unwrap();
    site.plug(name, false);
    down(3).await;
    site.plug(name, true);
    recovered().await;

    site.run(host, "kill -9 $(cat /run/watchkeep-agent.pid)");
    down(3).await;
    site.run(host, "systemctl restart watchkeep-agent");
    recovered().await;
    assert_eq!(site.exporter(host, "redis_exporter").unwrap(), before, "it was never stopped");

    // As after a reboot: the service manager starts the agent, which starts the rest.
    site.power_off(host);
    down(3).await;
    site.run(host, "systemctl restart watchkeep-agent");
    recovered().await;
    assert_ne!(site.exporter(host, "redis_exporter").unwrap(), before);
}

/// Importing the bundle starts the rollout, with no further action.
async fn a_broken_version_stops_at_the_first_host(site: &MachineSite, hosts: &[Machine]) {
    let bundle = broken_exporter(&site.node.home, "redis_exporter");
    let import = format!("watchkeep bundle import {} --allow-unsigned", bundle.display());
    site.on_node(&import);
    eventually("it to be taken back", 2 * TIMEOUT, || async {
        // The exit code is not zero when there are faults, so it is ignored.
        let status = site.node.run(&site.programs, "watchkeep status --output json").stdout;
        let status: Value = serde_json::from_slice(&status).map_err(|error| error.to_string())?;
        let faults = status["faults"].as_array().ok_or("no faults")?;
        let is_match = |fault: &&Value| fault["object"] == "component/redis_exporter";
        let fault = faults.iter().find(is_match).ok_or_else(|| format!("{faults:?}"))?;
        let message = fault["message"].to_string();
        if message.contains("99.0.0 does not work on h") { Ok(()) } else { Err(message) }
    })
    .await;
    let updated = hosts.iter().filter(|host| {
        let library = "grep -q '\"99.0.0\"' /var/lib/watchkeep-agent/blobs/items.json";
        host.run(&site.programs, library).status.success()
    });
    assert_eq!(updated.count(), 1, "one host is a twentieth of them");
    eventually("all to run the version before", TIMEOUT, || async { last_start(site) }).await;
    always("the version before", Duration::from_secs(20), || async {
        let hosts = site.hosts()?;
        let version = |host: &Value| host["observed"]["exporters"]["redis"]["version"].to_string();
        let broken = hosts.iter().map(version).find(|version| version.contains("99.0.0"));
        broken.map_or(Ok(()), Err)
    })
    .await;
}
