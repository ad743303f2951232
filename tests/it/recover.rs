//! Two machines of three are lost for good, and `watchkeep recover` turns the last one into a new cluster.

use crate::harness::{
    node::{FAST_ELECTIONS, Node, NodeConfig, TIMEOUT},
    program,
    site::Site,
    wait::eventually,
    write_private,
};
use rustix::process::{Signal, kill_process};
use serde_json::{Value, json};
use std::{
    fs,
    process::{Command, Output},
    time::Instant,
};

fn recover(config: &NodeConfig, more: &[&str]) -> Output {
    Command::new(program())
        .args(["recover", "--conf"])
        .arg(config.home.join("watchkeep.toml"))
        .args(more)
        .output()
        .unwrap()
}

fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

async fn put(node: &Node, admin: &str, name: &str) -> Result<(), String> {
    let path = format!("/api/v1/departments/{name}");
    match node.call(admin, "PUT", &path, json!({"spec": {"title": name}})).await? {
        (200..=299, _) => Ok(()),
        (status, response) => Err(format!("{status} {response}")),
    }
}

async fn names(node: &Node, admin: &str) -> Result<Vec<String>, String> {
    let (_, list) = node.call(admin, "GET", "/api/v1/departments?limit=1000", Value::Null).await?;
    let items = list["items"].as_array().ok_or_else(|| list.to_string())?;
    Ok(items.iter().filter_map(|item| item["name"].as_str().map(str::to_owned)).collect())
}

async fn voters(node: &Node, admin: &str) -> Result<usize, String> {
    let (_, members) = node.call(admin, "GET", "/api/v1/members", Value::Null).await?;
    let items = members["items"].as_array().ok_or_else(|| members.to_string())?;
    Ok(items.iter().filter(|member| member["voter"] == true).count())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_last_node_recovers_as_a_new_cluster_with_every_acknowledged_write() {
    let mut site = Site::builder().nodes(3).fast_elections().start().await;
    let [one, two, three] = site.take_nodes();
    let admin = site.token.clone();
    // It is queried with this token when it wakes up without a quorum.
    eventually("the second node to know the token", TIMEOUT, || names(&two, &admin)).await;
    for n in 0..20 {
        let name = format!("d{n}");
        eventually(&name, TIMEOUT, || put(&three, &admin, &name)).await;
    }
    eventually("the last one to have it all", TIMEOUT, || async {
        let n = names(&three, &admin).await?.len();
        if n == 20 { Ok(()) } else { Err(format!("{n}")) }
    })
    .await;
    // A power cut. Only the third machine starts again.
    let configs = [one, two, three].map(|mut node| {
        kill_process(node.pid(), Signal::KILL).unwrap();
        async move {
            node.ended().await;
            node.config.clone()
        }
    });
    let [one, two, three] = configs;
    let _lost = one.await;
    let two = two.await;
    let three = three.await;

    let alone = three.start();
    eventually("it to serve what it has", TIMEOUT, || names(&alone, &admin)).await;
    let refused = recover(&alone.config, &[]);
    assert!(
        !refused.status.success() && stderr(&refused).contains("in use"),
        "{}",
        stderr(&refused)
    );
    let three = alone.stop();
    let dry_run = recover(&three, &[]);
    assert!(dry_run.status.success(), "{}", stderr(&dry_run));
    assert!(stderr(&dry_run).contains("nothing was changed"), "{}", stderr(&dry_run));
    let began = Instant::now();
    let done = recover(&three, &["--from-this-node"]);
    assert!(done.status.success(), "{}", stderr(&done));
    assert!(stderr(&done).contains("new cluster"), "{}", stderr(&done));
    let again = three.start();
    eventually("the first write", TIMEOUT, || put(&again, &admin, "after")).await;
    println!("from `recover` to the first write: {} ms", began.elapsed().as_millis());
    assert_eq!(names(&again, &admin).await.unwrap().len(), 21);
    assert_eq!(voters(&again, &admin).await, Ok(1));
    let (_, audit) =
        again.call(&admin, "GET", "/api/v1/audit?verb=recover", Value::Null).await.unwrap();
    assert_eq!(audit["items"].as_array().unwrap().len(), 1, "who did it is recorded: {audit}");

    // One of the lost nodes starts again. It belongs to another cluster now.
    let woken = two.start();
    eventually("it to serve what it has", TIMEOUT, || names(&woken, &admin)).await;
    let path = "/api/v1/departments/never";
    let never = json!({"spec": {"title": "never"}});
    let written = woken.client(&admin).call_once("PUT", path, &never).await;
    assert!(!written.as_ref().is_ok_and(|(status, _)| *status < 300), "{written:?}");
    assert_eq!(voters(&again, &admin).await, Ok(1));
    let two = woken.stop();

    // With an empty data directory, it can join.
    fs::remove_dir_all(two.data()).unwrap();
    let token = again.config.cli(&["token", "new", "--role", "node"]).unwrap();
    let token = write_private(&site.dir().join("node.token"), token);
    let mut joiner = NodeConfig::new(&two.home, &two.address);
    joiner.conf = format!(
        "{FAST_ELECTIONS}cluster = [\"{}\", \"{}\"]\ntoken_file = {token:?}\n",
        again.config.address, two.address
    );
    let joined = joiner.start();
    eventually("two voters", TIMEOUT, || async {
        match voters(&again, &admin).await? {
            2 => Ok(()),
            n => Err(format!("{n}")),
        }
    })
    .await;
    eventually("it to have everything", TIMEOUT, || async {
        let n = names(&joined, &admin).await?.len();
        if n == 21 { Ok(()) } else { Err(format!("{n} of 21")) }
    })
    .await;
}
