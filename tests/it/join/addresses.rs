//! Nodes work out the address at which the others reach them, from the first `watchkeep up` on. The operator gives
//! one only where no node can know it.

use super::machines::{Machine, Machines};
use crate::harness::{
    node::{TIMEOUT, formation_token},
    wait::eventually,
};
use rustix::process::Signal;
use std::{fs, os::unix::fs::PermissionsExt as _, path::PathBuf};

fn department(name: &str) -> String {
    format!("kind: department\nname: {name}\nspec: {{title: {name}}}\n")
}

async fn put(machine: &Machine, name: &str) {
    let what = format!("{name} to be written");
    eventually(&what, TIMEOUT, || async { machine.apply(&department(name)) }).await;
}

async fn has(machine: &Machine, name: &str) {
    let what = format!("{name} to arrive");
    eventually(&what, TIMEOUT, || async {
        let got = machine.run(&["get", "department", name]);
        if got.status.success() { Ok(()) } else { Err(machine.log()) }
    })
    .await;
}

/// Address and state of all nodes as `machine` shows them, by address.
fn nodes(machine: &Machine) -> Result<Vec<[String; 2]>, String> {
    let status = machine.json(&["status"])?;
    let nodes = status["nodes"].as_array().ok_or_else(|| status.to_string())?;
    let text = |value: &serde_json::Value| value.as_str().unwrap_or_default().to_owned();
    let mut nodes: Vec<_> =
        nodes.iter().map(|node| [text(&node["address"]), text(&node["state"])]).collect();
    nodes.sort();
    Ok(nodes)
}

async fn are_at(machine: &Machine, wanted: &[&str]) {
    eventually(&format!("nodes at {wanted:?}"), TIMEOUT, || async {
        let nodes = nodes(machine)?;
        let silent = nodes.iter().any(|[_, state]| state == "silent");
        let addresses: Vec<&str> = nodes.iter().map(|[address, _]| address.as_str()).collect();
        if addresses == wanted && !silent { Ok(()) } else { Err(format!("{nodes:?}")) }
    })
    .await;
}

fn unreachable_faults(machine: &Machine) -> Result<Vec<String>, String> {
    let status = machine.json(&["status"])?;
    let faults = status["faults"].as_array().ok_or_else(|| status.to_string())?;
    let about = faults.iter().filter(|fault| fault["code"] == "WK-3002");
    Ok(about.map(|fault| format!("{}: {}", fault["object"], fault["message"])).collect())
}

/// A token for one more machine, as the README makes it.
fn node_token(machines: &Machines, from: &Machine) -> PathBuf {
    let output = from.run(&["token", "new", "--role", "node"]);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let file = machines.dir().join("node.token");
    fs::write(&file, output.stdout).unwrap();
    fs::set_permissions(&file, fs::Permissions::from_mode(0o600)).unwrap();
    file
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_find_each_other_without_a_configured_address() {
    let machines = Machines::new("addr", 2);
    let mut one = machines.machine(1);
    let mut two = machines.machine(2);
    // A second network card with the default route: the likelier address, but the wrong one.
    one.ip("link add eth1 type veth peer name eth1-far");
    one.ip("addr add 172.30.0.1/24 dev eth1");
    one.ip("link set eth1 up");
    one.ip("route add default via 172.30.0.254");

    one.up(&[]);
    put(&one, "alone").await;
    are_at(&one, &["172.30.0.1"]).await;

    let token = node_token(&machines, &one);
    let joins = ["--cluster", "10.88.0.1,10.88.0.2", "--token-file", token.to_str().unwrap()];
    two.up(&joins);
    put(&two, "from-the-second").await;
    has(&one, "from-the-second").await;
    are_at(&one, &["10.88.0.1", "10.88.0.2"]).await;

    // Restarted with a plain `up`, both keep their addresses.
    for name in ["again", "and-again"] {
        two.signal(Signal::TERM);
        two.up(&[]);
        put(&one, name).await;
        has(&two, name).await;
        are_at(&one, &["10.88.0.1", "10.88.0.2"]).await;
    }
    one.signal(Signal::KILL);
    one.up(&[]);
    put(&two, "both").await;
    are_at(&two, &["10.88.0.1", "10.88.0.2"]).await;

    // The second machine gets another address.
    two.signal(Signal::TERM);
    two.ip("addr flush dev eth0");
    two.ip("addr add 10.88.0.22/24 dev eth0");
    two.up(&[]);
    put(&two, "moved").await;
    has(&one, "moved").await;
    are_at(&one, &["10.88.0.1", "10.88.0.22"]).await;
    assert_eq!(unreachable_faults(&one), Ok(Vec::new()));

    an_unreachable_address_is_reported(&one, &mut two).await;
    a_recovered_node_keeps_its_address(&mut one, two).await;
}

async fn an_unreachable_address_is_reported(one: &Machine, two: &mut Machine) {
    two.signal(Signal::TERM);
    two.up(&["--advertise", "10.88.0.99"]);
    eventually("the status to name it", TIMEOUT, || async {
        let faults = unreachable_faults(one)?;
        let named = faults.iter().any(|it| it.contains("10.88.0.99:8421") && it.contains("node/"));
        let is_degraded = nodes(one)?.iter().any(|[_, state]| state == "degraded");
        if named && is_degraded { Ok(()) } else { Err(format!("{faults:?} {:?}", nodes(one))) }
    })
    .await;
    // The node itself blames its own address, and not the healthy machines.
    eventually("it to know that it is its own address", TIMEOUT, || async {
        let status = two.json(&["status"])?;
        let faults = status["faults"].as_array().ok_or_else(|| status.to_string())?;
        let has_fault = |code: &str| faults.iter().any(|fault| fault["code"] == code);
        if has_fault("WK-3002") && !has_fault("WK-3001") {
            Ok(())
        } else {
            Err(format!("{faults:?}"))
        }
    })
    .await;
    two.signal(Signal::TERM);
    two.up(&["--advertise", "10.88.0.22"]);
    put(two, "found").await;
    eventually("the status to be content", TIMEOUT, || async {
        let faults = unreachable_faults(one)?;
        if faults.is_empty() { Ok(()) } else { Err(faults.join("\n")) }
    })
    .await;
}

async fn a_recovered_node_keeps_its_address(one: &mut Machine, mut two: Machine) {
    two.signal(Signal::KILL);
    one.signal(Signal::TERM);
    let key = one.key_file();
    let recovered = one.run(&["recover", "--from-this-node", "--key-file", key.to_str().unwrap()]);
    assert!(recovered.status.success(), "{}", String::from_utf8_lossy(&recovered.stderr));
    one.up(&[]);
    put(one, "recovered").await;
    are_at(one, &["10.88.0.1"]).await;
}

/// The whole site gets other addresses while everything is off.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn machines_that_have_all_moved_find_each_other_by_the_new_list() {
    let machines = Machines::new("move", 3);
    let token = formation_token(machines.dir(), "token");
    let mut nodes = [1, 2, 3].map(|n| machines.machine(n));
    let start = |node: &mut Machine, cluster: &str| {
        node.up(&["--cluster", cluster, "--token-file", token.to_str().unwrap()]);
    };
    nodes.iter_mut().for_each(|node| start(node, "10.88.0.1,10.88.0.2,10.88.0.3"));
    put(&nodes[0], "before").await;
    are_at(&nodes[0], &["10.88.0.1", "10.88.0.2", "10.88.0.3"]).await;
    nodes.iter_mut().for_each(|node| node.signal(Signal::TERM));
    for (n, node) in (1..).zip(&nodes) {
        node.ip("addr flush dev eth0");
        node.ip(&format!("addr add 10.88.0.1{n}/24 dev eth0"));
    }
    nodes.iter_mut().for_each(|node| start(node, "10.88.0.11,10.88.0.12,10.88.0.13"));
    put(&nodes[1], "after").await;
    has(&nodes[2], "before").await;
    are_at(&nodes[0], &["10.88.0.11", "10.88.0.12", "10.88.0.13"]).await;
}
