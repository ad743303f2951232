//! Scheduled backups, with the commands from the manual: all nodes are lost, and the last backup restores the
//! cluster.

use crate::{
    harness::{
        home,
        machine::{Machine, Running, Wire, programs},
        node::TIMEOUT,
        wait::eventually,
    },
    readme::lines_with,
};
use serde_json::{Value, json};
use std::{fs, path::Path};

const FOLDER: &str = "/var/lib/watchkeep/backups";

async fn poll_command<T>(
    machine: &Machine,
    programs: &Path,
    words: &str,
    extract: impl Fn(&Value) -> Option<T>,
) -> T {
    eventually(words, TIMEOUT, || async {
        let output = machine.json(programs, words)?;
        extract(&output).ok_or_else(|| format!("{output:#}"))
    })
    .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_nodes_are_lost_and_the_last_scheduled_backup_brings_the_cluster_and_its_host_back() {
    let wire = Wire::lay();
    let dir = home();
    let programs = &programs(dir.path());
    let [one, two, three, new, host] =
        [1, 2, 3, 4, 9].map(|n| wire.machine(dir.path(), &format!("m{n}"), &format!("10.0.0.{n}")));
    one.succeeds(programs, lines_with("token new --formation"));
    one.succeeds(programs, "umask 077; echo 'correct horse battery' > backup.pass");
    for (file, to) in [("token", &two), ("token", &three), ("backup.pass", &new)] {
        fs::copy(one.home.join(file), to.home.join(file)).unwrap();
    }
    let up = "watchkeep up --cluster 10.0.0.1,10.0.0.2,10.0.0.3 --token-file token";
    let mut nodes: [Running; 3] = [&one, &two, &three].map(|machine| machine.start(programs, up));
    poll_command(&one, programs, "get user", |users| users["items"].get(0).map(drop)).await;
    let token = host.home.join("host.token");
    one.succeeds(
        programs,
        &format!("umask 077; watchkeep token new --role host > {}", token.display()),
    );
    let agent = host.start(programs, "watchkeep agent --server 10.0.0.1 --token-file host.token");
    let reported =
        |hosts: &Value| Some(hosts.pointer("/items/0/observed/at")?.as_str()?.to_owned());
    poll_command(&one, programs, "get host", reported).await;

    a_folder_that_is_missing_is_a_fault_until_it_is_there(&one, &two, programs).await;
    one.succeeds(
        programs,
        "watchkeep settings unset backups.directory; watchkeep settings set backups.keep=2",
    );
    poll_command(&two, programs, "snapshot list", |list| {
        list["items"].get(0).filter(|_| list["place"] == "nodes").map(drop)
    })
    .await;
    three.succeeds(programs, "watchkeep snapshot now");
    one.succeeds(programs, "echo '{kind: project, name: latest, spec: {}}' | watchkeep apply -f -");
    let list = two.json(programs, "snapshot now").unwrap();
    assert_eq!(list["items"][0]["nodes"], json!(["10.0.0.1", "10.0.0.2", "10.0.0.3"]), "{list:#}");
    let kept = [1, 0].map(|n| format!("{}\n", list["items"][n]["name"].as_str().unwrap())).concat();
    for machine in [&one, &two, &three] {
        assert_eq!(machine.succeeds(programs, &format!("ls -A {FOLDER}")), kept);
    }

    nodes.iter_mut().for_each(Running::kill);
    three.succeeds(programs, &format!("cp -r {FOLDER} {}", new.home.display()));
    // This machine has no systemd.
    let restore = lines_with("snapshot restore").lines().next().unwrap().replace(" --install", "");
    new.succeeds(programs, &restore);
    let _node = new.start(programs, "watchkeep up");
    poll_command(&new, programs, "get project latest", |project| {
        (project["name"] == "latest").then_some(())
    })
    .await;
    drop(agent);
    let stopped = watchkeep_base::clock::now().to_string();
    let _agent = host.start(programs, "watchkeep agent --server 10.0.0.4");
    poll_command(&new, programs, "get host", |hosts| reported(hosts).filter(|at| *at > stopped))
        .await;
    eventually("a certificate of the new cluster", TIMEOUT, || async {
        if host.log().contains("certificate was renewed") { Ok(()) } else { Err(host.log()) }
    })
    .await;
    // The schedule continues, and lists none of the old cluster's files.
    let names = |list: &Value| {
        (list["items"][0]["nodes"] == json!(["10.0.0.4"])).then(|| list["items"].clone())
    };
    assert_eq!(
        poll_command(&new, programs, "snapshot list", names).await.as_array().unwrap().len(),
        1
    );
}

async fn a_folder_that_is_missing_is_a_fault_until_it_is_there(
    one: &Machine,
    two: &Machine,
    programs: &Path,
) {
    let folder = one.home.join("nfs");
    let schedule = format!(
        "{} backups.directory={}",
        lines_with("backups.passphrase_secret").trim(),
        folder.display()
    );
    one.succeeds(programs, &schedule);
    let has_fault = |status: &Value| status["faults"].to_string().contains("WK-3070");
    poll_command(two, programs, "status", |status| has_fault(status).then_some(())).await;
    let refusal = one.run(programs, "watchkeep snapshot now");
    assert!(String::from_utf8_lossy(&refusal.stderr).contains("create or mount it"), "{refusal:?}");
    fs::create_dir(&folder).unwrap();
    two.succeeds(programs, "watchkeep snapshot now");
    assert!(!has_fault(&two.json(programs, "status").unwrap()));
    assert_eq!(fs::read_dir(&folder).unwrap().count(), 1, "the three nodes share it");
}
