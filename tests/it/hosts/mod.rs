//! Machines are added as hosts, by the install command that a node prints and over SSH, and are removed again. Each
//! has its own network, files and a fake service manager.

mod central;
mod chat;
mod checks;
mod disks;
mod down;
mod engines;
mod examples;
mod growth;
mod many;
mod night;
mod outbound;
mod pack;
mod push;
mod router;
mod windows;

use crate::harness::{
    machine::Machine,
    node::TIMEOUT,
    program,
    site::{
        Site,
        machines::MachineSite,
        program::Program::{BlackboxExporter, NodeExporter, Prometheus},
    },
    wait::eventually,
};
use std::{fs, io::Write as _, time::Duration};

/// For a message about a dead host: the two minutes of `HostDown`, the group wait, and a margin.
const NOTIFY_TIMEOUT: Duration = Duration::from_mins(4);

#[tokio::test(flavor = "multi_thread")]
async fn a_machine_becomes_a_host_by_one_line_and_stops_being_one_by_another() {
    let site = Site::builder()
        .programs(&[Prometheus, NodeExporter, BlackboxExporter])
        .real_timers()
        .intervals(2, 2)
        .start_on_machines()
        .await;
    let db1 = site.host("db1", "10.0.0.11");
    site.on_node("(umask 077; watchkeep token new --role host --uses 2 > host.token)");
    fs::copy(site.node.home.join("host.token"), db1.home.join("host.token")).unwrap();
    let line = site.on_node("watchkeep host add");
    let line = line.trim().replace("sudo sh", "sh");
    // After an upgrade the checksum differs. An impostor has another key as well.
    let outdated = format!("{} --help", line.replace("grep -q \"^", "grep -q \"^0"));
    site.run(&db1, &outdated);
    let refused = db1.run(&site.programs, &outdated.replace("sha256//", "sha256//AAAA"));
    assert!(String::from_utf8_lossy(&refused.stderr).contains("wrong checksum"), "{refused:?}");

    let stdout = site.run(&db1, &format!("{line} --token-file host.token"));
    assert!(stdout.contains("db1 is now a host"), "{stdout}");
    eventually("the host to say what it is", TIMEOUT, || async {
        let host = site.host_status("db1")?;
        let kernel = host["observed"]["kernel"].as_str().unwrap_or_default();
        if kernel.is_empty() { Err(host.to_string() + &db1.log()) } else { Ok(()) }
    })
    .await;
    eventually("its exporter to run", TIMEOUT, || async { site.exporter(&db1, "node_exporter") })
        .await;

    // Installing again needs no token, since it is a host already, and leaves its programs running.
    let before = site.exporter(&db1, "node_exporter").unwrap();
    site.run(&db1, &line);
    assert_eq!(site.exporter(&db1, "node_exporter").unwrap(), before);

    let newer = site.node.home.join("newer");
    fs::copy(program(), &newer).unwrap();
    fs::File::options().append(true).open(&newer).unwrap().write_all(b"newer").unwrap();
    site.on_node("watchkeep upgrade newer");
    let wanted = site.on_node("sha256sum <newer");
    eventually("the agent to follow its node", TIMEOUT, || async {
        let installed = site.run(&db1, "sha256sum </usr/local/bin/watchkeep");
        let log = || site.run(&db1, "cat /run/agent.log");
        if installed == wanted { Ok(()) } else { Err(log()) }
    })
    .await;
    assert_eq!(site.exporter(&db1, "node_exporter").unwrap(), before, "it was restarted");

    // A killed agent leaves its programs running, and adopts them again before it opens its port.
    site.run(&db1, "kill -9 $(cat /run/watchkeep-agent.pid)");
    site.run(&db1, "systemctl restart watchkeep-agent");
    eventually("the agent to be back", TIMEOUT, || async {
        let port = db1.run(&site.programs, "bash -c '</dev/tcp/127.0.0.1/8422'");
        if port.status.success() { Ok(()) } else { Err(format!("{port:?}")) }
    })
    .await;
    assert_eq!(site.exporter(&db1, "node_exporter").unwrap(), before, "it was restarted");

    // The host reboots while no node is reachable.
    site.plug("db1", false);
    site.power_off(&db1);
    site.exporter(&db1, "node_exporter").unwrap_err();
    site.run(&db1, "systemctl restart watchkeep-agent");
    eventually("its exporter to run again", TIMEOUT, || async {
        site.exporter(&db1, "node_exporter")
    })
    .await;

    let stdout = site.run(&db1, "/usr/local/bin/watchkeep agent uninstall");
    assert!(stdout.contains("removed"), "{stdout}");
    let left = "ls /usr/local/bin/watchkeep /etc/watchkeep/agent.env /var/lib/watchkeep-agent \
                /etc/systemd/system/watchkeep-agent.service 2>/dev/null || true";
    assert_eq!(site.run(&db1, left), "");
    site.exporter(&db1, "node_exporter").unwrap_err();
    let twice = site.run(&db1, "watchkeep agent uninstall");
    assert!(twice.contains("no agent"), "{twice}");
}

#[tokio::test(flavor = "multi_thread")]
async fn many_machines_become_hosts_over_ssh_and_each_has_its_line() {
    let site = Site::builder()
        .programs(&[Prometheus, NodeExporter, BlackboxExporter])
        .real_timers()
        .intervals(2, 2)
        .start_on_machines()
        .await;
    let hosts = [site.host("db2", "10.0.0.12"), site.host("db3", "10.0.0.13")];
    let bare = site.host("bare", "10.0.0.14");
    // Neither systemd nor OpenRC.
    site.run(&bare, "rm -r /run/systemd");
    fs::write(site.node.home.join("hosts.txt"), "root@db2\nroot@db3 # the second\nroot@gone\n")
        .unwrap();
    let added = site
        .node
        .run(&site.programs, "watchkeep host add --from hosts.txt --ssh root@bare --parallel 2");
    assert_eq!(added.status.code(), Some(1), "{added:?}");
    let lines = String::from_utf8_lossy(&added.stdout).into_owned();
    for (machine, word, text) in [
        ("root@db2", "ok", "db2 is now a host"),
        ("root@db3", "ok", "db3 is now a host"),
        ("root@gone", "failed", "No route to host"),
        ("root@bare", "not started", "watchkeep agent"),
    ] {
        let line = lines.lines().find(|line| line.starts_with(machine));
        let line = line.unwrap_or_else(|| panic!("{machine}: {lines}"));
        assert!(line.contains(word) && line.contains(text), "{line}");
    }
    for host in &hosts {
        eventually("its exporter to run", TIMEOUT, || async {
            site.exporter(host, "node_exporter")
        })
        .await;
    }
    // The token was made for this command only.
    let tokens = site.on_node("watchkeep token list");
    assert!(!tokens.contains("host  valid"), "{tokens}");

    a_deployment_brings_an_exporter_and_takes_it_back(&site, &hosts).await;
}

/// Deploys the exporter that `db2` has to `db3` too, and undoes that.
async fn a_deployment_brings_an_exporter_and_takes_it_back(
    site: &MachineSite,
    [db2, db3]: &[Machine; 2],
) {
    const PROGRAM: &str = "redis_exporter";
    let declared =
        format!("{{kind: exporter, name: cache, spec: {{program: {PROGRAM}, hosts: [db2]}}}}");
    fs::write(site.node.home.join("cache.yaml"), declared).unwrap();
    site.on_node("watchkeep apply -f cache.yaml");
    let first = eventually("it to run", TIMEOUT, || async { site.exporter(db2, PROGRAM) }).await;

    let deploy = "watchkeep deploy cache";
    eventually("nothing to be in the way", TIMEOUT, || async {
        let plan = site.node.run(&site.programs, &format!("{deploy} --host db3 --dry-run"));
        if plan.status.success() { Ok(()) } else { Err(format!("{plan:?}")) }
    })
    .await;
    assert!(site.on_node(deploy).contains("not being deployed"));

    site.on_node(&format!("{deploy} --host db3"));
    eventually("the deployment to be done", TIMEOUT, || async {
        let progress = site.on_node(deploy);
        if progress.starts_with("done: 1 of 1") { Ok(()) } else { Err(progress) }
    })
    .await;
    site.exporter(db3, PROGRAM).unwrap();

    site.on_node(&format!("{deploy} --undo"));
    eventually("it to leave", TIMEOUT, || async {
        site.exporter(db3, PROGRAM).map_or(Ok(()), Err)
    })
    .await;
    assert_eq!(site.exporter(db2, PROGRAM).unwrap(), first, "who had it before keeps it");
}

/// Blackbox needs no database, and reads a file that may hold passwords.
const PROBES: &str = r#"
kind: secret
name: probes
spec: {title: What is probed}
---
kind: exporter
name: probes
spec:
  program: blackbox_exporter
  matchers: ['host=~"db.*"']
  port: 9715
  secrets: [{secret: probes, parameter: config.file}]
---
kind: exporter
name: cache
spec: {program: redis_exporter, hosts: [db4], central: true}
"#;

/// Gives the secret that the exporter reads another value.
fn set_probes(site: &MachineSite, setting: &str) {
    let text = format!("modules:\n  web:\n    prober: http\n    {setting}\n");
    fs::write(site.node.home.join("probes.yml"), text).unwrap();
    site.on_node("watchkeep secret set probes --file probes.yml");
}

/// Waits until the exporter is reported in this state, with `word` in its error or log.
async fn probes_are(site: &MachineSite, host: &Machine, state: &str, word: &str) {
    eventually(state, TIMEOUT, || async {
        let status = site.host_status("db4")?;
        let probes = &status["observed"]["exporters"]["probes"];
        let output = format!("{} {}", probes["error"], probes["log"]);
        match probes["state"] == state && output.contains(word) {
            true => Ok(()),
            false => Err(status.to_string() + &host.log()),
        }
    })
    .await;
}

/// A full or read-only disk is reported. Meanwhile the running exporter is left alone.
async fn a_bad_disk_is_reported(site: &MachineSite, host: &Machine, data_dir: &str) {
    let read_only =
        format!("mount --bind {data_dir} {data_dir} && mount -o remount,bind,ro {data_dir}");
    for (fault, message, end, setting) in [
        (
            format!("head -c 1G /dev/zero >{data_dir}/fill || true"),
            "No space left",
            format!("rm {data_dir}/fill"),
            "timeout: 6s",
        ),
        (read_only, "Read-only file system", format!("umount -l {data_dir}"), "timeout: 7s"),
    ] {
        let pid = site.exporter(host, "blackbox_exporter").unwrap();
        site.run(host, &fault);
        set_probes(site, setting);
        eventually(message, TIMEOUT, || async {
            let wrong = site.host_status("db4")?["observed"]["wrong"].to_string();
            if wrong.contains(message) { Ok(()) } else { Err(wrong + &host.log()) }
        })
        .await;
        assert_eq!(site.exporter(host, "blackbox_exporter").unwrap(), pid);
        site.run(host, &end);
        eventually("it to follow its plan again", TIMEOUT, || async {
            let wrong = site.host_status("db4")?["observed"]["wrong"].to_string();
            let now = site.exporter(host, "blackbox_exporter")?;
            if now != pid && !wrong.contains(message) { Ok(()) } else { Err(wrong) }
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_declared_exporter_runs_on_the_chosen_hosts_and_reports_its_state() {
    let site = Site::builder().programs(&[Prometheus]).start_on_machines().await;
    let db4 = site.host("db4", "10.0.0.15");
    let data_dir = "/var/lib/watchkeep-agent";
    site.run(&db4, &format!("mkdir {data_dir}; mount -t tmpfs -o size=300m none {data_dir}"));
    site.on_node("watchkeep host add --ssh root@db4");
    fs::write(site.node.home.join("probes.yaml"), PROBES).unwrap();
    site.on_node("watchkeep apply -f probes.yaml");
    probes_are(&site, &db4, "waiting", "has no value yet").await;
    set_probes(&site, "http: {bearer_token: canary-9}");
    probes_are(&site, &db4, "running", "").await;

    let up = r#"up{exporter="probes",instance="db4",job="blackbox_exporter"}"#;
    let on_node = r#"up{exporter="cache",instance="cache",job="redis_exporter"}"#;
    let beside = r#"up{exporter="cache",instance="db4",job="redis_exporter"}"#;
    for up in [up, on_node, beside] {
        eventually("its numbers", TIMEOUT, || async {
            let response = site.node.prometheus_query(up);
            if response.ends_with("\"1\"]}]}}") { Ok(()) } else { Err(response + &site.node.log()) }
        })
        .await;
    }
    let pid = site.exporter(&db4, "blackbox_exporter").unwrap();
    let line = site.run(&db4, &format!("tr '\\0' ' ' < /proc/{pid}/cmdline"));
    assert!(line.contains("127.0.0.1:9715") && !line.contains("canary-9"), "{line}");

    // The exporter's output is shown, without the password.
    set_probes(&site, "timeout: canary-9");
    probes_are(&site, &db4, "failing", "<secret>").await;
    assert!(!site.host_status("db4").unwrap().to_string().contains("canary-9"));
    set_probes(&site, "timeout: 5s");
    probes_are(&site, &db4, "running", "").await;
    eventually("its first scrape to be known", TIMEOUT, || async {
        let host = site.host_status("db4")?;
        let probes = &host["observed"]["exporters"]["probes"];
        if probes["first_scrape"].is_string() { Ok(()) } else { Err(host.to_string()) }
    })
    .await;

    a_bad_disk_is_reported(&site, &db4, data_dir).await;
    // A `noexec` disk, as on hardened machines, is reported too.
    for (option, setting, state, word) in
        [("noexec", "timeout: 8s", "failing", "noexec"), ("exec", "timeout: 9s", "running", "")]
    {
        site.run(&db4, &format!("mount -o remount,bind,{option} {data_dir}"));
        set_probes(&site, setting);
        probes_are(&site, &db4, state, word).await;
    }

    site.on_node("watchkeep delete exporter probes");
    site.on_node("watchkeep delete exporter cache");
    for (machine, program) in
        [(&db4, "blackbox_exporter"), (&db4, "redis_exporter"), (&site.node, "redis_exporter")]
    {
        eventually("it to leave", TIMEOUT, || async {
            match site.exporter(machine, program) {
                Ok(pid) => Err(pid),
                Err(_) => Ok(()),
            }
        })
        .await;
    }
    site.exporter(&db4, "node_exporter").unwrap();
}
