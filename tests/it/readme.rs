//! Runs the commands of the README and the manual, exactly as written, on simulated machines.

use crate::harness::{
    SHORT_INTERVALS, home,
    machine::{Machine, Running, Wire, programs},
    mirror::{self, Mirror},
    needs,
    node::TIMEOUT,
    wait::eventually,
};
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

/// In the order in which their samples are applied: later ones build on earlier ones.
const PAGES: [&str; 27] = [
    include_str!("../../README.md"),
    include_str!("../../assets/manual/install.md"),
    include_str!("../../assets/manual/cluster.md"),
    include_str!("../../assets/manual/monitor.md"),
    include_str!("../../assets/manual/targets.md"),
    include_str!("../../assets/manual/discovery.md"),
    include_str!("../../assets/manual/import.md"),
    include_str!("../../assets/manual/rules.md"),
    include_str!("../../assets/manual/changes.md"),
    include_str!("../../assets/manual/storage.md"),
    include_str!("../../assets/manual/thresholds.md"),
    include_str!("../../assets/manual/see.md"),
    include_str!("../../assets/manual/notify.md"),
    include_str!("../../assets/manual/channels.md"),
    include_str!("../../assets/manual/oncall.md"),
    include_str!("../../assets/manual/alerts.md"),
    include_str!("../../assets/manual/maintenance.md"),
    include_str!("../../assets/manual/messages.md"),
    include_str!("../../assets/manual/delivery.md"),
    include_str!("../../assets/manual/reports.md"),
    include_str!("../../assets/manual/access.md"),
    include_str!("../../assets/manual/hosts.md"),
    include_str!("../../assets/manual/backup.md"),
    include_str!("../../assets/manual/upgrade.md"),
    include_str!("../../assets/manual/packs.md"),
    include_str!("../../assets/manual/channel.md"),
    include_str!("../../assets/manual/measure.md"),
];

/// A fenced block: its language, and its text.
struct Block {
    language: &'static str,
    text: &'static str,
}

fn blocks(pages: &[&'static str]) -> Vec<Block> {
    let mut blocks = Vec::new();
    for &page in pages {
        let mut parts = page.split("\n```");
        parts.next();
        while let (Some(inside), Some(_)) = (parts.next(), parts.next()) {
            let (language, text) = inside.split_once('\n').unwrap();
            blocks.push(Block { language, text });
        }
    }
    blocks
}

/// The shell block that contains `wanted`. If several do, they must be identical.
pub fn lines_with(wanted: &str) -> &'static str {
    let found: BTreeSet<&str> = blocks(&PAGES)
        .into_iter()
        .filter(|block| ["", "sh"].contains(&block.language) && block.text.contains(wanted))
        .map(|block| block.text)
        .collect();
    assert_eq!(found.len(), 1, "blocks with `{wanted}`: {found:#?}");
    found.into_iter().next().unwrap()
}

/// Runs `script` on the machine, asserts success, and returns its standard output.
fn run(machine: &Machine, programs: &Path, script: &str) -> String {
    let output = machine.run(programs, script);
    let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "{script}\n{stdout}\n{output:?}");
    stdout
}

/// Three empty machines with the token of the README.
fn three_machines(wire: &Wire, dir: &Path, programs: &Path) -> Vec<Machine> {
    let machine = |n| wire.machine(dir, &format!("mon{n}"), &format!("10.0.0.{n}"));
    let machines: Vec<Machine> = (1..=3).map(machine).collect();
    run(&machines[0], programs, lines_with("token new --formation"));
    for machine in &machines {
        mirror::prepare_for_alertmanager(machine, programs);
    }
    for machine in &machines[1..] {
        fs::copy(machines[0].home.join("token"), machine.home.join("token")).unwrap();
    }
    machines
}

async fn are_ready(machine: &Machine, programs: &Path, wanted: &[(&str, usize)]) {
    eventually(&format!("{wanted:?} to be ready"), TIMEOUT, || async {
        let status = machine.json(programs, "status")?;
        let components = status["components"].as_array().ok_or("no components")?;
        let n_ready = |name: &str| {
            components.iter().filter(|it| it["name"] == name && it["state"] == "ready").count()
        };
        let all_ready = wanted.iter().all(|(name, count)| n_ready(name) == *count);
        if all_ready { Ok(()) } else { Err(format!("{status:#}\n{}", machine.log())) }
    })
    .await;
}

const PAIR_AND_THANOS: [(&str, usize); 4] =
    [("prometheus", 2), ("alertmanager", 3), ("thanos_sidecar", 2), ("thanos_query", 3)];

/// Checks that Thanos serves queries (only it adds `analysis`), that `/federate` has none of its labels, and that
/// Grafana responds on its port.
async fn thanos_and_grafana_respond(machine: &Machine, programs: &Path) {
    are_ready(machine, programs, &[("grafana", 1)]).await;
    let token = run(machine, programs, "watchkeep token new --role admin --name test");
    let get = |url: &str| {
        let ca = "/var/lib/watchkeep/components/tls/ca.pem";
        let line = format!(
            "curl -sS --noproxy '*' --cacert {ca} -H 'Authorization: Bearer {}' '{url}'",
            token.trim()
        );
        let output = machine.run(programs, &line);
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
    };
    for (url, expected) in [
        (
            "https://10.0.0.1:8420/prometheus/api/v1/query?query=count(watchkeep_data_disk_size_bytes)",
            r#","3"]}],"analysis""#,
        ),
        (
            "https://10.0.0.1:8420/prometheus/federate?match%5B%5D=up",
            r#"up{cluster="watchkeep",component="#,
        ),
        ("https://10.0.0.1:8430/api/user", "orgRole"),
    ] {
        eventually(url, TIMEOUT, || async {
            let response = get(url);
            if response.contains(expected) { Ok(()) } else { Err(response) }
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn with_internet_one_line_runs_all_programs_and_each_is_downloaded_once() {
    needs::installed("curl");
    let wire = Wire::lay();
    let dir = home();
    let programs = programs(dir.path());
    let mirror = Mirror::start(&wire, dir.path());
    let machines = three_machines(&wire, dir.path(), &programs);
    let first = &machines[0];
    a_closed_port_is_named(&machines, &programs);
    mirror.withhold(Some("grafana"));
    let up = format!(
        "env {} {}",
        mirror.variables(),
        lines_with("up --cluster 10.0.0.1,10.0.0.2,10.0.0.3")
    );
    let start = |machine: &Machine| {
        let conf = format!(
            "mkdir -p /etc/watchkeep; cat > /etc/watchkeep/watchkeep.toml <<'E'\n{}E",
            mirror.conf()
        );
        machine.succeeds(&programs, &conf);
        machine.start(&programs, &up)
    };
    let _running: Vec<Running> = machines.iter().map(start).collect();
    eventually("the failed download to be a fault", TIMEOUT, || async {
        let faults = first.json(&programs, "status")?["faults"].to_string();
        if faults.contains("program/grafana") && faults.contains("404") {
            Ok(())
        } else {
            Err(faults)
        }
    })
    .await;
    mirror.withhold(None);
    are_ready(first, &programs, &PAIR_AND_THANOS).await;
    thanos_and_grafana_respond(first, &programs).await;

    let has = |program: &str| mirror.requests().iter().any(|request| request.program == program);
    assert!(!has("redis_exporter"), "nothing needs it yet");
    let exporter = "{kind: exporter, name: cache, spec: {program: redis_exporter, central: true}}";
    run(first, &programs, &format!("echo '{exporter}' | watchkeep apply -f -"));
    for machine in &machines {
        eventually("the exporter on every node", TIMEOUT, || async {
            let list = run(machine, &programs, "watchkeep bundle list --wide");
            let is_not_pinned = |line: &&str| line.contains("(not pinned)");
            let not_pinned: Vec<&str> =
                list.lines().filter(is_not_pinned).map(|line| &line[..6]).collect();
            if list.contains("redis_exporter") && not_pinned == ["thanos"] {
                Ok(())
            } else {
                Err(list)
            }
        })
        .await;
    }
    // Each program took two requests: the first half, and then the rest.
    let requests = mirror.requests();
    for program in ["prometheus", "alertmanager", "thanos", "grafana", "redis_exporter"] {
        let of_program: Vec<_> =
            requests.iter().filter(|request| request.program == program).collect();
        let [first, rest] = of_program[..] else { panic!("{of_program:#?}") };
        assert!(
            first.first_byte == 0 && rest.first_byte > 0 && first.client == rest.client,
            "{of_program:#?}"
        );
    }
    assert!(machines.iter().any(|machine| machine.log().contains("downloaded prometheus")));
}

/// Before any node runs. The third machine drops what leaves its port of Alertmanager, as a firewall would.
fn a_closed_port_is_named(machines: &[Machine], programs: &Path) {
    let rule = "ipproto tcp sport 9094 blackhole";
    machines[2].succeeds(programs, &format!("ip rule add {rule}"));
    let output = machines[0].run(programs, lines_with("check --machine --cluster"));
    let table = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(3), "{output:?}");
    for expected in
        ["10.0.0.2 refuses 8421, 8422, 9094", "10.0.0.3 is not reached at 9094: a firewall"]
    {
        assert!(table.contains(expected), "{table}");
    }
    machines[2].succeeds(programs, &format!("ip rule del {rule}"));
}

#[tokio::test(flavor = "multi_thread")]
async fn without_internet_one_file_makes_a_cluster_that_monitors() {
    needs::installed("curl");
    let wire = Wire::lay();
    let dir = home();
    let programs = programs(dir.path());
    let mirror = Mirror::start(&wire, dir.path());
    let office = wire.machine(dir.path(), "office", "10.0.0.50");
    office.succeeds(
        &programs,
        &format!("export {}\n{}", mirror.variables(), lines_with("bundle embed --out")),
    );
    drop(mirror);

    let full = dir.path().join("full");
    fs::create_dir(&full).unwrap();
    fs::rename(office.home.join("watchkeep-full"), full.join("watchkeep")).unwrap();
    let machines = three_machines(&wire, dir.path(), &full);
    let up = lines_with("up --cluster 10.0.0.1,10.0.0.2,10.0.0.3").replace(" --online", "");
    // The third has the plain binary, as after an upgrade: the cluster's record of the sums is enough.
    let start = |(machine, programs): (&Machine, &PathBuf)| machine.start(programs, &up);
    let _running: Vec<Running> =
        machines.iter().zip([&full, &full, &programs]).map(start).collect();
    are_ready(&machines[2], &programs, &PAIR_AND_THANOS).await;
    thanos_and_grafana_respond(&machines[0], &programs).await;

    the_samples_apply(&machines[0], &programs);
    a_list_is_imported(&machines[0], &programs);
    // Reads the log of another node, from its beginning.
    let stdout =
        run(&machines[0], &programs, "watchkeep logs watchkeep --node 10.0.0.2 --tail 10000");
    assert!(stdout.contains("watchkeep starts"), "{stdout}");
    a_host_is_watched(&wire, dir.path(), &programs, &machines).await;
    a_status_page_is_published(&machines[0], &programs);
}

/// Its sample needs a monitor. The office's machine stands in for the website.
fn a_status_page_is_published(machine: &Machine, programs: &Path) {
    let website = "http://10.0.0.50";
    let blocks = blocks(&[include_str!("../../assets/manual/status-page.md")]);
    let [allow, sample, note, ..] = &blocks[..] else { panic!("{} blocks", blocks.len()) };
    run(machine, programs, &format!("watchkeep monitor http {website} --project shop"));
    let sample = sample.text.replace("https://shop.example.org", website);
    fs::write(machine.home.join("page.yaml"), sample).unwrap();
    for script in [allow.text, "watchkeep apply -f page.yaml", note.text] {
        run(machine, programs, script);
    }
    let list = run(machine, programs, "watchkeep status-page list");
    assert!(list.contains("/public/acme/"), "{list}");
}

/// One more machine, which is no node: its exporter comes from the cluster, and both Prometheus scrape
/// it through its own API.
async fn a_host_is_watched(wire: &Wire, dir: &Path, programs: &Path, nodes: &[Machine]) {
    fs::write(nodes[0].home.join("quick.yaml"), SHORT_INTERVALS).unwrap();
    run(&nodes[0], programs, "watchkeep apply -f quick.yaml");
    run(&nodes[0], programs, lines_with("--role host"));
    let host = wire.machine(dir, "db1", "10.0.0.9");
    fs::copy(nodes[0].home.join("host.token"), host.home.join("host.token")).unwrap();
    let line = lines_with("watchkeep agent");
    let mut agent = host.start(programs, line);
    let up = r#"up{instance="db1",job="node_exporter"}"#;
    eventually("both Prometheus to scrape the host", TIMEOUT, || async {
        let n_up =
            nodes.iter().filter(|node| node.prometheus_query(up).ends_with("\"1\"]}]}}")).count();
        match n_up {
            2 => Ok(()),
            _ => Err(format!("{n_up} see it up; the agent says: {}", host.log())),
        }
    })
    .await;
    assert!(run(&nodes[1], programs, "watchkeep get host").contains("db1"));

    // The agent is killed, and comes back without a token. The exporter never stops.
    let children = "/var/lib/watchkeep-agent/run/children.json";
    let exporter = || run(&host, programs, &format!("grep -o '\"pid\":[ 0-9]*' {children}"));
    let before = exporter();
    agent.kill();
    fs::remove_file(host.home.join("host.token")).unwrap();
    let killed = watchkeep_base::clock::now().0.div_ceil(1_000);
    let scraped_since = format!("{up} and timestamp({up}) > {killed}");
    let agent = host.start(programs, line.split(" --token-file").next().unwrap());
    eventually("the host to be scraped again", TIMEOUT, || async {
        let responses =
            nodes.iter().map(|node| node.prometheus_query(&scraped_since)).collect::<String>();
        if responses.matches("\"1\"]}]}}").count() == 2 {
            Ok(())
        } else {
            Err(responses + &host.log())
        }
    })
    .await;
    assert_eq!(exporter(), before);

    // An agent that is stopped also stops the exporter that it has adopted.
    drop(agent);
    let left = host.processes();
    assert!(!left.iter().any(|(_, path)| path.contains("exporter")), "{left:?}");
}

/// Applies every YAML sample, in the order of the pages. The last one also goes through the manual's `diff` commands.
fn the_samples_apply(machine: &Machine, programs: &Path) {
    let samples: Vec<_> =
        blocks(&PAGES).into_iter().filter(|block| block.language == "yaml").collect();
    assert!(samples.len() >= 8, "{} samples", samples.len());
    for sample in samples {
        fs::write(machine.home.join("shop.yaml"), sample.text).unwrap();
        run(machine, programs, "watchkeep apply -f shop.yaml");
    }
    let diff = run(machine, programs, lines_with("watchkeep diff -f shop.yaml"));
    println!("{diff}");
}

/// A list with a bad line changes nothing without `--partial`, and existing objects change only with `--yes`. Lists
/// come from a file, a folder or standard input.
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
        let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
        stdout.lines().find_map(|line| line.trim().strip_prefix("rack: ").map(str::to_owned))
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
