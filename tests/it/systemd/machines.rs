//! What happens to the machines of nodes.

use super::{
    Inbox, Network, apply, fails_with, is_healthy, prints, programs_of, query_returns, text,
};
use crate::harness::{clock, node::TIMEOUT, systemd::SystemdMachine, wait::eventually};
use std::{collections::BTreeSet, fs};

const HOUR: i32 = 3_600;

fn move_to(machine: &SystemdMachine, address: &str) {
    machine.succeeds(&format!(
        "ip -4 addr flush eth0; ip addr add {address}/24 dev eth0; systemctl restart watchkeep"
    ));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_is_refused_and_a_node_that_moves_or_is_rolled_back_is_not() {
    let network = Network::new();
    let nodes = network.cluster(3).await;
    let copy = network.machine("copy", "10.0.0.5").await;
    nodes[2].succeeds("systemctl stop watchkeep");
    let disk = network.path("mon3/home/upper");
    copy.succeeds(&format!("cd {disk}; cp -a --parents etc/watchkeep etc/systemd/system/watchkeep* usr/local/bin var/lib/watchkeep /"));
    nodes[2].succeeds("systemctl start watchkeep");
    fails_with(&copy, "systemctl daemon-reload; systemctl start watchkeep", "journalctl");
    assert!(
        copy.journal()
            .contains("a copy of a node that is alive: node 10.0.0.3 is running at 10.0.0.3"),
        "{}",
        copy.journal()
    );
    prints(&nodes[0], "watchkeep status", "a copy of it was started at 10.0.0.5").await;

    // The others notice it as well, if the copy does not reach the original.
    copy.succeeds(
        "systemctl stop watchkeep; ip route add unreachable 10.0.0.3; rm /var/lib/watchkeep/copy.json; systemctl start watchkeep",
    );
    prints(&copy, "watchkeep status", "a copy of a node that is alive").await;
    // The node gives its reason first, and then stops its programs.
    eventually("the copy's programs to stop", TIMEOUT, || async {
        let left = programs_of(&copy);
        if left == BTreeSet::new() { Ok(()) } else { Err(format!("{left:?}")) }
    })
    .await;
    nodes[2].succeeds("systemctl stop watchkeep");
    fails_with(&copy, "systemctl restart watchkeep", "journalctl");
    copy.succeeds("systemctl stop watchkeep");
    assert!(!nodes[0].succeeds("watchkeep members").contains("10.0.0.5"));

    move_to(&nodes[2], "10.0.0.6");
    prints(&nodes[0], "watchkeep members", "10.0.0.6").await;

    // Snapshots of all, and one returns to it; then all do.
    let snapshot = "cd /var/lib/watchkeep; systemctl stop watchkeep; cp *.redb /root; systemctl start watchkeep";
    let roll_back = "systemctl stop watchkeep; cp *.redb /var/lib/watchkeep";
    nodes.iter().for_each(|node| drop(node.succeeds(snapshot)));
    apply(&nodes[1], "{kind: project, name: later, spec: {}}");
    nodes[1].succeeds(&format!("{roll_back}; systemctl start watchkeep"));
    prints(&nodes[1], "watchkeep get projects", "later").await;
    nodes.iter().for_each(|node| drop(node.succeeds(roll_back)));
    nodes.iter().rev().for_each(|node| drop(node.succeeds("systemctl start watchkeep")));
    is_healthy(&nodes[0], 3).await;
    assert!(!text(&nodes[0].run("watchkeep get projects")).contains("later"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_message_about_a_node_names_its_full_disk() {
    let network = Network::new();
    let nodes = network.cluster(3).await;
    let inbox = Inbox::of(&network, &nodes[0]);
    nodes[2].succeeds(
        "systemctl stop watchkeep; mv /var/lib/watchkeep data; mkdir /var/lib/watchkeep
         mount -t tmpfs -o size=$(($(du -sm data | cut -f1) + 100))m tmpfs /var/lib/watchkeep
         cp -a data/. /var/lib/watchkeep; systemctl start watchkeep",
    );
    is_healthy(&nodes[0], 3).await;
    nodes[2].run("cat /dev/zero > /var/lib/watchkeep/filler");
    let title = "x".repeat(100);
    let projects: Vec<String> = (0..500)
        .map(|n| format!("{{kind: project, name: p{n}, spec: {{title: {title}}}}}"))
        .collect();
    apply(&nodes[0], &projects.join("\n---\n"));
    prints(&nodes[0], "watchkeep status", "has stopped, since its disk is full").await;
    inbox.receives("Node 10.0.0.3 is down: its disk is full").await;
    assert!(!inbox.all().contains("members remove"), "{}", inbox.all());
    nodes[2].succeeds("rm /var/lib/watchkeep/filler");
    prints(&nodes[2], "watchkeep get project p499", "p499").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clock_that_jumps_on_one_node_is_a_fault_and_pages_nobody() {
    let network = Network::new();
    let nodes = network.cluster(3).await;
    let inbox = Inbox::of(&network, &nodes[0]);
    apply(
        &nodes[0],
        "{kind: rule-group, name: test, spec: {rules: [
           {alert: Standing, expr: vector(1), labels: {severity: critical}},
           {alert: InAnHour, expr: vector(1), for: 1h, labels: {severity: critical}}]}}",
    );
    inbox.receives("Standing").await;
    // A leader hands over when it restarts.
    let index = eventually("a node with a Prometheus to lead", TIMEOUT, || async {
        let status = nodes[0].json("status")?;
        let mut all = status["nodes"].as_array().into_iter().flatten();
        let index = all.position(|it| it["role"] == "leader").ok_or_else(|| status.to_string())?;
        if nodes[index].run("pgrep --exact prometheus").status.success() {
            return Ok(index);
        }
        nodes[index].succeeds("systemctl restart watchkeep");
        Err(status.to_string())
    })
    .await;
    let wrong = &nodes[index];
    let other = &nodes[(index + 1) % 3];
    let name = format!("10.0.0.{}", index + 1);

    let set_clock = |seconds| {
        wrong.processes_of("watchkeep").into_iter().for_each(|pid| clock::shift(pid, seconds))
    };
    for (seconds, fault) in [(3 * HOUR, "180 min ahead of"), (-3 * HOUR, "180 min behind")] {
        is_healthy(other, 3).await;
        set_clock(seconds);
        prints(other, "watchkeep status", fault).await;
        prints(other, &format!("watchkeep members | grep leader | grep -vc '{name} '"), "1").await;
        if seconds > 0 {
            query_returns(wrong, r#"ALERTS{alertname="InAnHour",alertstate="firing"}"#, "1").await;
        }
        set_clock(0);
        query_returns(wrong, "time() - max(timestamp(up)) < bool 3", "1").await;
    }
    is_healthy(other, 3).await;
    assert!(
        wrong.succeeds("journalctl -u watchkeep").contains("the newest samples are moved aside")
    );
    apply(
        other,
        "{kind: rule-group, name: later, spec: {rules: [{alert: Later, expr: vector(1), labels: {severity: critical}}]}}",
    );
    inbox.receives("Later").await;
    assert_eq!(inbox.messages.lock().unwrap().len(), 2, "{}", inbox.all());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_prometheus_that_exceeds_a_memory_limit_is_a_fault_that_says_so() {
    let network = Network::new();
    let node = &network.cluster(1).await[0];
    let main = node.succeeds("systemctl show -p MainPID watchkeep");
    // Where the memory controller belongs to cgroup v1, the machines have none, and the limit is set from outside.
    let groups = fs::read_to_string("/proc/self/cgroup").unwrap();
    let own_v1 = groups.lines().find_map(|line| Some(line.split_once(":memory:")?.1));
    let group = own_v1
        .map(|own| tempfile::tempdir_in(format!("/sys/fs/cgroup/memory{own}")).unwrap().keep());
    let limit = |bytes: &str| match &group {
        Some(group) => {
            fs::write(group.join("memory.limit_in_bytes"), bytes.replace("max", "-1")).unwrap()
        }
        None => drop(node.succeeds(&format!(
            "echo {bytes} > /sys/fs/cgroup/system.slice/watchkeep.service/prometheus/memory.max"
        ))),
    };
    eventually("the fault", TIMEOUT, || async {
        limit("262144");
        let is_prometheus = |pid: &u32| {
            fs::read_to_string(format!("/proc/{pid}/comm")).is_ok_and(|it| it == "prometheus\n")
        };
        for (group, pid) in
            group.iter().zip(node.processes_of("watchkeep").into_iter().filter(is_prometheus))
        {
            // It may have ended since.
            let _ = fs::write(group.join("cgroup.procs"), pid.to_string());
        }
        super::contains(text(&node.run("watchkeep status --wide")), "for lack of memory")
    })
    .await;
    limit("max");
    query_returns(node, "min(up)", "1").await;
    assert_eq!(node.succeeds("systemctl show -p MainPID watchkeep"), main);
    node.succeeds("systemctl stop watchkeep");
    group.into_iter().for_each(|group| fs::remove_dir(group).unwrap());
}
