//! A cluster of real processes grows, loses a machine, gets it back with an empty disk, and removes one.

mod addresses;
mod founders;
mod machines;
mod quiet;

use crate::harness::{
    network::NET,
    node::{FAST_ELECTIONS, Node, NodeConfig, TIMEOUT},
    site::Site,
    wait::eventually,
    write_private,
};
use rustix::process::{Signal, kill_process};
use serde_json::{Value, json};
use std::{
    fs,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

fn address(n: u8) -> String {
    format!("{NET}.{n}")
}

/// The configuration of a machine that joins through `seeds` with the token in the file `token`.
fn joiner(site: &Site, n: u8, home: &str, seeds: &[u8], token: &Path) -> NodeConfig {
    let mut config = NodeConfig::new(&site.dir().join(home), &address(n));
    let entries: Vec<String> =
        seeds.iter().chain([&n]).map(|n| format!("{:?}", address(*n))).collect();
    let cluster = entries.join(", ");
    config.conf = format!("{FAST_ELECTIONS}cluster = [{cluster}]\ntoken_file = {token:?}\n");
    config
}

/// Runs `watchkeep token new --role node` on `node`, and returns the file with the token.
fn node_token(site: &Site, node: &Node, name: &str, more: &[&str]) -> PathBuf {
    let token = node.config.cli(&[&["token", "new", "--role", "node"], more].concat()).unwrap();
    write_private(&site.dir().join(name), token)
}

async fn members_of(site: &Site, node: &Node) -> Result<Vec<Value>, String> {
    let (_, list) = node.call(&site.token, "GET", "/api/v1/members", Value::Null).await?;
    list["items"].as_array().cloned().ok_or_else(|| list.to_string())
}

/// Waits until exactly these machines are settled voters, as `node` sees it.
async fn wait_for_voters(site: &Site, node: &Node, wanted: &[u8]) {
    let wanted: Vec<String> = wanted.iter().map(|n| address(*n)).collect();
    eventually("all to be settled voters", TIMEOUT, || async {
        let members = members_of(site, node).await?;
        let settled = |m: &&Value| m["voter"] == true && m["state"] == "settled";
        let mut voters: Vec<&str> =
            members.iter().filter(settled).filter_map(|m| m["address"].as_str()).collect();
        voters.sort_unstable();
        if voters == wanted && members.len() == wanted.len() {
            Ok(())
        } else {
            Err(format!("{members:?}"))
        }
    })
    .await;
}

async fn put_department(site: &Site, node: &Node, name: &str) {
    let spec = json!({"kind": "department", "name": name, "spec": {"title": name}});
    let path = format!("/api/v1/departments/{name}");
    node.client(&site.token).request_until_accepted("PUT", &path, spec).await;
}

async fn has_department(site: &Site, node: &Node, name: &str) {
    let path = format!("/api/v1/departments/{name}");
    node.client(&site.token).request_until_accepted("GET", &path, Value::Null).await;
}

async fn member_id(site: &Site, via: &Node, n: u8) -> String {
    let members = members_of(site, via).await.unwrap();
    let member = members.iter().find(|m| m["address"] == address(n).as_str()).unwrap();
    member["id"].as_str().unwrap().to_owned()
}

/// Waits until exactly one member has the address, and it is not `old`.
async fn wait_until_replaced(site: &Site, via: &Node, n: u8, old: &str) {
    eventually("the old node to be replaced", TIMEOUT, || async {
        let members = members_of(site, via).await?;
        let mut at_address = members.iter().filter(|m| m["address"] == address(n).as_str());
        match (at_address.next(), at_address.next()) {
            (Some(one), None) if one["id"] != old => Ok(()),
            _ => Err(format!("{members:?}")),
        }
    })
    .await;
}

/// Waits until a node that is not serving refuses requests with `text` in the error's detail.
async fn refuses_with(site: &Site, node: &Node, text: &str) {
    eventually(text, TIMEOUT, || async {
        // No retries: the error itself is what the test waits for.
        let (_, response) =
            node.client(&site.token).call_once("GET", "/api/v1/status", &Value::Null).await?;
        let detail = response["detail"].as_str().unwrap_or_default();
        if detail.contains(text) { Ok(()) } else { Err(response.to_string()) }
    })
    .await;
}

/// The index of the leader in `nodes`.
async fn find_leader(site: &Site, nodes: &[&Node]) -> usize {
    eventually("a leader", TIMEOUT, || async {
        for (n, node) in nodes.iter().enumerate() {
            let members = members_of(site, node).await?;
            let leads =
                |m: &Value| m["role"] == "leader" && m["address"] == node.config.address.as_str();
            if members.iter().any(leads) {
                return Ok(n);
            }
        }
        Err("none".to_owned())
    })
    .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_node_grows_to_three_survives_deaths_while_it_does_and_lets_one_go() {
    let mut site = Site::builder().fast_elections().start().await;
    let [one] = site.take_nodes();
    put_department(&site, &one, "alone").await;

    bad_tokens_are_refused_with_a_reason(&site, &one).await;

    // The second machine is killed with `kill -9` at various moments of joining, and still joins.
    let token = node_token(&site, &one, "two.token", &["--uses", "2"]);
    let mut config = joiner(&site, 2, "n2", &[1], &token);
    for pause in [20, 60, 120, 250, 400, 700] {
        let mut node = config.start();
        tokio::time::sleep(Duration::from_millis(pause)).await;
        config = node.config.clone();
        kill_process(node.pid(), Signal::KILL).unwrap();
        node.ended().await;
    }
    let two = config.start();
    let three = joiner(&site, 3, "n3", &[1, 2], &token).start();
    wait_for_voters(&site, &one, &[1, 2, 3]).await;
    // Prometheus stays on the founder, which has its series.
    let (_, shards) = one.call(&site.token, "GET", "/api/v1/shards", Value::Null).await.unwrap();
    let members = members_of(&site, &one).await.unwrap();
    let founder = members.iter().find(|it| it["address"] == address(1)).unwrap();
    assert_eq!(shards["items"][0]["nodes"][0], founder["name"], "{shards}");
    put_department(&site, &three, "three").await;
    for node in [&one, &two, &three] {
        has_department(&site, node, "alone").await;
        has_department(&site, node, "three").await;
    }
    let used = joiner(&site, 4, "n4", &[1], &token).start();
    refuses_with(&site, &used, "is used up").await;
    drop(used);

    a_planned_stop_of_the_leader_leaves_no_gap(&site, [one, two, three]).await;
}

async fn bad_tokens_are_refused_with_a_reason(site: &Site, one: &Node) {
    let good = node_token(site, one, "good.token", &[]);
    let text = fs::read_to_string(&good).unwrap();
    let parts: Vec<&str> = text.trim().split('.').collect();
    let cases = [
        (format!("wk1.{}.node.{}.AAAAAAAAAAAA", parts[1], parts[3]), "its secret is wrong"),
        (format!("wk1.{}.node.{}.{}", "a".repeat(52), parts[3], parts[4]), "another cluster"),
    ];
    for (n, (text, reason)) in (0..).zip(cases) {
        let file = site.dir().join(format!("bad-{n}"));
        write_private(&file, text);
        let node = joiner(site, 9, &format!("bad{n}"), &[1], &file).start();
        refuses_with(site, &node, reason).await;
    }
    let id = parts[3];
    one.config.cli(&["token", "revoke", id]).unwrap();
    let node = joiner(site, 9, "revoked", &[1], &good).start();
    refuses_with(site, &node, "unknown or revoked").await;
    assert_eq!(members_of(site, one).await.unwrap().len(), 1, "nobody came in");
    // Each refused attempt is in the audit log, with the reason.
    eventually("the refusals in the audit", TIMEOUT, || async {
        let path = "/api/v1/audit?verb=member-join&outcome=refused";
        let (_, page) = one.call(&site.token, "GET", path, Value::Null).await?;
        let items = page["items"].as_array().ok_or_else(|| page.to_string())?;
        let has_refusal = |reason: &str| {
            items.iter().any(|line| {
                let why = line["why"].as_str().is_some_and(|why| why.contains(reason));
                why && line["from"].is_string() && line["code"] == "WK-3030"
            })
        };
        if has_refusal("secret is wrong") { Ok(()) } else { Err(page.to_string()) }
    })
    .await;
}

/// Writes through the other nodes keep succeeding while the leader is stopped with SIGTERM.
async fn a_planned_stop_of_the_leader_leaves_no_gap(site: &Site, nodes: [Node; 3]) {
    let leader = find_leader(site, &nodes.each_ref()).await;
    let mut nodes = Vec::from(nodes);
    let leading = nodes.remove(leader);
    let mut n_written = 0;
    let stopping = leading.pid();
    let begun = Instant::now();
    while n_written < 4 || begun.elapsed() < Duration::from_secs(5) {
        // Once each of the others has forwarded a write to it.
        if n_written == 2 {
            kill_process(stopping, Signal::TERM).unwrap();
        }
        let name = format!("during-{n_written}");
        let spec = json!({"kind": "department", "name": name, "spec": {"title": name}});
        let path = format!("/api/v1/departments/{name}");
        let node = &nodes[n_written % 2];
        let (status, response) = node.call(&site.token, "PUT", &path, spec).await.unwrap();
        assert!(status < 300, "{status} {response}");
        n_written += 1;
    }
    println!("{n_written} writes");
    let log = leading.config.log();
    assert!(log.contains("leadership handed over"), "{log}");
    for n in 0..n_written {
        has_department(site, &nodes[n % 2], &format!("during-{n}")).await;
    }
    a_dead_machine_is_replaced_by_one_with_an_empty_disk(site, nodes, leading.stop()).await;
}

/// The stopped node loses its disk; the same command with a token brings the machine back.
async fn a_dead_machine_is_replaced_by_one_with_an_empty_disk(
    site: &Site,
    nodes: Vec<Node>,
    config: NodeConfig,
) {
    let host: u8 = config.address.rsplit('.').next().unwrap().parse().unwrap();
    let old = member_id(site, &nodes[0], host).await;
    fs::remove_dir_all(config.data()).unwrap();
    let token = node_token(site, &nodes[0], "again.token", &[]);
    let seeds: Vec<u8> = (1..=3).filter(|n| *n != host).collect();
    let home = config.home.file_name().unwrap().to_str().unwrap().to_owned();
    let back = joiner(site, host, &home, &seeds, &token).start();
    wait_until_replaced(site, &nodes[0], host, &old).await;
    wait_for_voters(site, &nodes[0], &[1, 2, 3]).await;
    has_department(site, &back, "alone").await;
    put_department(site, &back, "back").await;
    a_removed_node_reports_it_and_is_refused(site, nodes, back).await;
}

async fn a_removed_node_reports_it_and_is_refused(site: &Site, nodes: Vec<Node>, gone: Node) {
    nodes[0].config.cli(&["members", "remove", &gone.config.address]).unwrap();
    refuses_with(site, &gone, "was removed from the cluster").await;
    // Requests get this error at once; the log has it only after everything has stopped.
    eventually("the log to say so", TIMEOUT, || async {
        if gone.config.log().contains("not a member") { Ok(()) } else { Err(gone.config.log()) }
    })
    .await;
    let config = gone.stop();
    let again = config.start();
    refuses_with(site, &again, "was removed from the cluster").await;
    // With two voters left, a quorum needs both.
    let (status, response) = nodes[0]
        .call(
            &site.token,
            "DELETE",
            &format!("/api/v1/members/{}", nodes[1].config.address),
            Value::Null,
        )
        .await
        .unwrap();
    assert_eq!(status, 202, "one of two may go while both answer: {response}");
    let last: u8 = nodes[0].config.address.rsplit('.').next().unwrap().parse().unwrap();
    wait_for_voters(site, &nodes[0], &[last]).await;
    let path = format!("/api/v1/members/{}", nodes[0].config.address);
    let (status, response) =
        nodes[0].call(&site.token, "DELETE", &path, Value::Null).await.unwrap();
    assert_eq!((status, response["code"].as_str()), (409, Some("WK-2036")), "{response}");
    put_department(site, &nodes[0], "still-writable").await;
}
