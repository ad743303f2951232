//! The lines of the README and the manual, as they stand there, on machines of their own.

use crate::harness::node::PATIENCE;
use crate::harness::{
    QUICK,
    machine::{Machine, Running, Wire},
    program,
    wait::eventually,
};
use std::{
    collections::BTreeSet,
    fs,
    os::unix::fs::{PermissionsExt as _, symlink},
    path::{Path, PathBuf},
};

/// In the order in which their samples are applied: later ones build on earlier ones.
const PAGES: [&str; 13] = [
    include_str!("../../README.md"),
    include_str!("../../assets/manual/install.md"),
    include_str!("../../assets/manual/cluster.md"),
    include_str!("../../assets/manual/monitor.md"),
    include_str!("../../assets/manual/thresholds.md"),
    include_str!("../../assets/manual/see.md"),
    include_str!("../../assets/manual/notify.md"),
    include_str!("../../assets/manual/access.md"),
    include_str!("../../assets/manual/hosts.md"),
    include_str!("../../assets/manual/backup.md"),
    include_str!("../../assets/manual/upgrade.md"),
    include_str!("../../assets/manual/channel.md"),
    include_str!("../../assets/manual/measure.md"),
];

/// A fenced block: its language, and its text.
struct Block {
    language: &'static str,
    text: &'static str,
}

fn blocks() -> Vec<Block> {
    let mut blocks = Vec::new();
    for page in PAGES {
        let mut parts = page.split("\n```");
        parts.next();
        while let (Some(inside), Some(_)) = (parts.next(), parts.next()) {
            let (language, text) = inside.split_once('\n').unwrap();
            blocks.push(Block { language, text });
        }
    }
    blocks
}

/// The shell block that has this in it; the same one wherever it is said.
fn lines_with(wanted: &str) -> &'static str {
    let found: BTreeSet<&str> = blocks()
        .into_iter()
        .filter(|block| block.language.is_empty() && block.text.contains(wanted))
        .map(|block| block.text)
        .collect();
    assert_eq!(found.len(), 1, "blocks with `{wanted}`: {found:#?}");
    found.into_iter().next().unwrap()
}

/// Where the program under test is called `watchkeep`.
fn programs(dir: &Path) -> PathBuf {
    let programs = dir.join("bin");
    fs::create_dir(&programs).unwrap();
    symlink(program(), programs.join("watchkeep")).unwrap();
    programs
}

/// Runs `script` on the machine; what it prints.
fn run(machine: &Machine, programs: &Path, script: &str) -> String {
    let output = machine.run(programs, script);
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "{script}\n{said}\n{output:?}");
    said
}

#[tokio::test(flavor = "multi_thread")]
async fn the_lines_for_three_machines_make_a_cluster_that_monitors() {
    let wire = Wire::lay();
    let dir = tempfile::tempdir().unwrap();
    fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755)).unwrap();
    let programs = programs(dir.path());

    // The machine with internet is this one.
    let office = dir.path().join("office");
    fs::create_dir(&office).unwrap();
    let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap());
    let made = std::process::Command::new("sh")
        .args(["-ec", lines_with("bundle keygen")])
        .current_dir(&office)
        .env("PATH", path)
        // forky's index expires a week after Debian's last push.
        .env("WATCHKEEP_ALLOW_STALE_INDEX", "true")
        .output()
        .unwrap();
    assert!(made.status.success(), "{made:?}");

    let up = lines_with("watchkeep up --cluster 10.0.0.1,10.0.0.2,10.0.0.3");
    let machines: Vec<Machine> = (1..=3)
        .map(|n| wire.machine(dir.path(), &format!("mon{n}"), &format!("10.0.0.{n}")))
        .collect();
    let _running: Vec<Running> = machines
        .iter()
        .map(|machine| {
            for file in ["components.wkb", "release.key.pub", "token"] {
                fs::copy(office.join(file), machine.home.join(file)).unwrap();
            }
            machine.start(&programs, up)
        })
        .collect();

    eventually("every program of the bundle to be ready on all machines", PATIENCE, || async {
        let output = machines[0].run(&programs, "watchkeep status --output json");
        let status: serde_json::Value =
            serde_json::from_slice(&output.stdout).map_err(|_| machines[0].log())?;
        let components = status["components"].as_array().ok_or("no components")?;
        let n_ready =
            |name| components.iter().filter(|c| c["name"] == name && c["state"] == "ready").count();
        match (n_ready("prometheus"), n_ready("alertmanager")) {
            (2, 3) => Ok(()),
            _ => Err(format!("{status:#}")),
        }
    })
    .await;
    the_samples_apply(&machines[0], &programs);
    a_list_is_imported(&machines[0], &programs);
    // Of another node, from its beginning.
    let said =
        run(&machines[0], &programs, "watchkeep logs watchkeep --node 10.0.0.2 --tail 10000");
    assert!(said.contains("watchkeep starts"), "{said}");
    a_host_is_watched(&wire, dir.path(), &programs, &machines).await;
}

/// One more machine, which is no node: its exporter comes from the cluster, and both Prometheus scrape
/// it through its own API.
async fn a_host_is_watched(wire: &Wire, dir: &Path, programs: &Path, nodes: &[Machine]) {
    fs::write(nodes[0].home.join("quick.yaml"), QUICK).unwrap();
    run(&nodes[0], programs, "watchkeep apply -f quick.yaml");
    run(&nodes[0], programs, lines_with("--role host"));
    let host = wire.machine(dir, "db1", "10.0.0.9");
    fs::copy(nodes[0].home.join("host.token"), host.home.join("host.token")).unwrap();
    let line = lines_with("watchkeep agent");
    let mut agent = host.start(programs, line);
    let up = r#"up{instance="db1",job="node_exporter"}"#;
    eventually("both Prometheus to scrape the host", PATIENCE, || async {
        let n_up =
            nodes.iter().filter(|node| node.asked(programs, up).ends_with("\"1\"]}]}}")).count();
        match n_up {
            2 => Ok(()),
            _ => Err(format!("{n_up} see it up; the agent says: {}", host.log())),
        }
    })
    .await;
    assert!(run(&nodes[1], programs, "watchkeep get host").contains("db1"));

    // Its agent is gone at once, and comes back without a token: the exporter never stopped.
    let children = "/var/lib/watchkeep-agent/run/children.json";
    let exporter = || run(&host, programs, &format!("grep -o '\"pid\":[ 0-9]*' {children}"));
    let before = exporter();
    agent.kill();
    fs::remove_file(host.home.join("host.token")).unwrap();
    let _agent = host.start(programs, line.split(" --token-file").next().unwrap());
    eventually("the host to be scraped again", PATIENCE, || async {
        let seen = nodes.iter().map(|node| node.asked(programs, up)).collect::<String>();
        if seen.matches("\"1\"]}]}}").count() == 2 { Ok(()) } else { Err(seen + &host.log()) }
    })
    .await;
    assert_eq!(exporter(), before);
}

/// Every YAML sample, in the order of the pages; the last one by the lines for a file, too.
fn the_samples_apply(machine: &Machine, programs: &Path) {
    let samples: Vec<_> = blocks().into_iter().filter(|block| block.language == "yaml").collect();
    assert!(samples.len() >= 8, "{} samples", samples.len());
    for sample in samples {
        fs::write(machine.home.join("shop.yaml"), sample.text).unwrap();
        run(machine, programs, "watchkeep apply -f shop.yaml");
    }
    let diff = run(machine, programs, lines_with("watchkeep diff -f shop.yaml"));
    println!("{diff}");
}

/// A list with a bad line changes nothing without `--partial`, and what is there changes only with `--yes`;
/// from a file, a folder or standard input.
fn a_list_is_imported(machine: &Machine, programs: &Path) {
    fs::create_dir(machine.home.join("lists")).unwrap();
    let import = |list: &str, from: &str, flags: &str| {
        fs::write(machine.home.join("lists/hosts.csv"), list).unwrap();
        let line = format!("watchkeep import --project shop --output json {flags} {from}");
        let output = machine.run(programs, &line);
        let plan: serde_json::Value = serde_json::from_slice(&output.stdout)
            .unwrap_or_else(|error| panic!("{line}: {error}: {output:?}"));
        (output.status.code(), plan["files"][0].clone())
    };
    let rack = || {
        let output = machine.run(programs, "watchkeep get target 10-0-0-77-9100");
        let said = String::from_utf8_lossy(&output.stdout).into_owned();
        said.lines().find_map(|line| line.trim().strip_prefix("rack: ").map(str::to_owned))
    };
    let (code, file) = import("ip,port,rack\n10.0.0.77,9100,a1\n", "lists", "--dry-run");
    assert_eq!((code, rack()), (Some(0), None), "{file:#}");
    assert!(file["objects"].to_string().contains("10-0-0-77-9100"), "{file:#}");
    let bad = "ip,port,rack\n10.0.0.77,9100,a1\n10.0.0.78,91000,a1\n";
    let (code, file) = import(bad, "lists/hosts.csv", "");
    assert_eq!((code, rack()), (Some(3), None), "{file:#}");
    assert_eq!(file["kind"], "targets");
    assert_eq!(file["problems"][0]["line"], 3);
    let (code, file) = import(bad, "lists", "--partial");
    assert_eq!((code, rack().as_deref()), (Some(3), Some("a1")), "{file:#}");
    let other = "ip,port,rack\n10.0.0.77,9100,b2\n";
    let (code, file) = import(other, "- < lists/hosts.csv", "");
    assert_eq!((code, rack().as_deref()), (Some(1), Some("a1")), "{file:#}");
    let (code, file) = import(other, "- < lists/hosts.csv", "--yes");
    assert_eq!((code, rack().as_deref()), (Some(0), Some("b2")), "{file:#}");
}
