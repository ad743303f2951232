//! From one shard to two on three nodes, with real Prometheus and Thanos. No target's series has a gap, each target
//! ends up scraped by two Prometheus on different nodes, and a query on any node sees all targets, even with one node
//! down.

mod rules;

use crate::harness::{
    network::SERVER,
    node::TIMEOUT,
    site::{
        Site,
        program::Program::{Prometheus, Thanos},
    },
    steady::now,
    unpacked,
    wait::eventually,
};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
    time::{SystemTime, UNIX_EPOCH},
};
use watchkeep_model::{cluster::Ports, shard::Shard};

const N_TARGETS: usize = 12;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_shards_are_scraped_in_pairs_and_seen_as_one() {
    let site = Site::builder().nodes(3).programs(&[Prometheus, Thanos]).start().await;
    // Until then, shards are queried differently.
    site.wait_until_ready(&[("thanos_query", 3)]).await;

    let [one, two] = [1, 2].map(|n_shards| declared(site.dir(), n_shards));
    eventually("one shard to be taken", TIMEOUT, || async { applies(&site, &one) }).await;
    has_scraped_all_twice(&site).await;
    let began = seconds() + 1;
    eventually("two shards to be taken", TIMEOUT, || async { applies(&site, &two) }).await;
    let pairs = scrapes_each_target_twice(&site).await;
    has_settled(&site, 2).await;
    assert_no_gap(&site, began).await;
    gives_a_centre_its_totals(&site).await;
    pins_one_to_a_shard(&site, site.dir(), &pairs).await;
    for n in 0..3 {
        sees_all(&site, n, 0.0).await;
        lists_all(&site, n).await;
    }

    sees_all_without_one_of_each(&site, &pairs).await;
}

fn addresses() -> Vec<String> {
    (1..=N_TARGETS).map(|port| format!("{SERVER}:{port}")).collect()
}

/// Writes a file with all objects of the test, for `watchkeep apply`.
pub fn declared(dir: &Path, n_shards: u16) -> PathBuf {
    let objects = [
        (
            "settings",
            "default",
            json!({"prometheus": {"shards": n_shards, "shard_overlap": "5s", "scrape_interval": "2s",
            "scrape_timeout": "1s", "evaluation_interval": "2s"}}),
        ),
        ("project", "shop", json!({})),
        ("scrape-job", "probe", json!({})),
        ("target", "probe", json!({"job": "probe", "project": "shop", "targets": addresses()})),
        (
            "rule-group",
            "probe",
            json!({"project": "shop", "rules": [
            {"alert": "Away", "expr": "up{job=\"probe\"} == 0"}]}),
        ),
    ];
    write_objects(&dir.join(format!("shards-{n_shards}.yaml")), &objects)
}

fn write_objects(file: &Path, objects: &[(&str, &str, Value)]) -> PathBuf {
    let document = |(kind, name, spec): &(&str, &str, Value)| {
        json!({"kind": kind, "name": name, "spec": spec}).to_string()
    };
    let documents: Vec<String> = objects.iter().map(document).collect();
    fs::write(file, documents.join("\n---\n")).unwrap();
    file.to_owned()
}

/// The Unix time in whole seconds.
pub fn seconds() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs()
}

/// The nodes of each shard.
pub type Pairs = BTreeMap<Shard, Vec<usize>>;

/// The node that has a Prometheus of each shard.
pub fn with_both(pairs: &Pairs) -> usize {
    let found = (0..3).find(|n| pairs.values().all(|nodes| nodes.contains(n)));
    found.expect("four Prometheus on three nodes")
}

pub fn applies(site: &Site, file: &Path) -> Result<(), String> {
    site.cli(&["apply", "-f", file.to_str().unwrap()]).map(drop)
}

/// Imports Thanos, and waits until every node runs it. Until then, shards are queried differently.
async fn add_thanos(site: &Site, thanos: &Path) {
    site.nodes.iter().for_each(|node| unpacked::provide(thanos, &node.config.data()));
    eventually("the bundle to be taken", TIMEOUT, || async {
        site.cli(&["bundle", "import", "--allow-unsigned", thanos.to_str().unwrap()])
    })
    .await;
    site.wait_until_ready(&[("thanos_query", 3)]).await;
}

/// Both replicas must have scraped everything before the change, so that each covers the other's restart.
async fn has_scraped_all_twice(site: &Site) {
    eventually("both to have scraped all targets", TIMEOUT, || async {
        let mut n_done = 0;
        for n in 0..3 {
            let targets = active_targets(site, n, Shard::FIRST).await;
            let scraped = |it: &&Value| it["health"] == "down";
            n_done += usize::from(targets.iter().filter(scraped).count() == N_TARGETS);
        }
        if n_done == 2 { Ok(()) } else { Err(format!("{n_done} have")) }
    })
    .await;
}

/// The targets that the Prometheus of a shard on a node has; none where it does not run.
async fn targets_of(site: &Site, n: usize, shard: Shard) -> BTreeSet<String> {
    let targets = active_targets(site, n, shard).await;
    targets.iter().map(|it| it["labels"]["instance"].as_str().unwrap().to_owned()).collect()
}

async fn active_targets(site: &Site, n: usize, shard: Shard) -> Vec<Value> {
    let port = shard.ports(&Ports::default()).prometheus;
    let path = "/api/v1/targets?scrapePool=probe";
    let response = site.nodes[n].config.program_json(port, path).await.unwrap_or_default();
    response["data"]["activeTargets"].as_array().cloned().unwrap_or_default()
}

pub async fn scrapes_each_target_twice(site: &Site) -> Pairs {
    eventually("each target on two nodes", TIMEOUT * 2, || async {
        let mut pairs = Pairs::new();
        let mut scraped: BTreeMap<String, Vec<(Shard, usize)>> = BTreeMap::new();
        for (shard, n) in Shard::any().take(2).flat_map(|shard| [0, 1, 2].map(|n| (shard, n))) {
            let targets = targets_of(site, n, shard).await;
            if !targets.is_empty() {
                pairs.entry(shard).or_default().push(n);
            }
            for target in targets {
                scraped.entry(target).or_default().push((shard, n));
            }
        }
        let by_a_pair = |by: &Vec<(Shard, usize)>| by.len() == 2 && by[0].0 == by[1].0;
        let all = scraped.len() == N_TARGETS && scraped.values().all(by_a_pair);
        if all && pairs.len() == 2 { Ok(pairs) } else { Err(format!("{scraped:?}")) }
    })
    .await
}

/// Waits until the overlap is over, so that no target is scraped by two shards.
async fn has_settled(site: &Site, n_shards: usize) {
    eventually("the new number of shards to count", TIMEOUT * 3, || async {
        let shards = site.get("/api/v1/shards").await?;
        let scrape = shards["items"].as_array().into_iter().flatten();
        let n_filled = scrape.filter(|it| it["series"].as_f64() > Some(0.0)).count();
        let is_settled = shards["before"].is_null() && shards["wanted"] == n_shards;
        if is_settled && n_filled == n_shards { Ok(()) } else { Err(shards.to_string()) }
    })
    .await;
}

/// Asserts that each target has a value for every second since `since`, and a new sample every ten seconds.
async fn assert_no_gap(site: &Site, since: u64) {
    // Long enough to include what a shard writes after it has dropped a target.
    let until = seconds() + 10;
    eventually("ten more seconds of samples", TIMEOUT, || async {
        if seconds() > until { Ok(()) } else { Err("not yet".to_owned()) }
    })
    .await;
    check_for_gaps(site, 1, since, until).await.unwrap();
}

/// Like `assert_no_gap`, for a given span and through node `n`.
pub async fn check_for_gaps(site: &Site, n: usize, since: u64, until: u64) -> Result<(), String> {
    for (query, first) in [
        ("up%7Bjob%3D%22probe%22%7D", since),
        ("count_over_time(up%7Bjob%3D%22probe%22%7D%5B10s%5D)", since + 10),
    ] {
        let path = format!(
            "/prometheus/api/v1/query_range?query={query}&start={first}&end={until}&step=1"
        );
        let response = site.on(n).get(&path).await?;
        let series = response["data"]["result"].as_array().ok_or_else(|| response.to_string())?;
        let n_wanted = usize::try_from(until - first + 1).unwrap();
        let is_complete =
            |one: &&Value| one["values"].as_array().is_some_and(|it| it.len() == n_wanted);
        let seen = (series.len(), series.iter().filter(is_complete).count());
        if seen != (N_TARGETS, N_TARGETS) {
            return Err(format!("{seen:?} in {query} from {first} to {until}: {response}"));
        }
    }
    Ok(())
}

/// The totals must be summed across shards, since each shard has only a part.
pub async fn gives_a_centre_its_totals(site: &Site) {
    let wanted = format!(",instance=\"\",project=\"shop\"}} {N_TARGETS}\n");
    eventually("totals over both shards", TIMEOUT, || async {
        let path = "/prometheus/federate?match%5B%5D=region:targets:count";
        let metrics = site.on(1).get(path).await?;
        let has_it = metrics.as_str().is_some_and(|text| text.contains(&wanted));
        if has_it { Ok(()) } else { Err(metrics.to_string()) }
    })
    .await;
}

/// A target of the first shard is pinned to the second, and is then scraped only there.
async fn pins_one_to_a_shard(site: &Site, dir: &Path, pairs: &Pairs) {
    let [first, second] = [0, 1].map(|n| Shard::any().nth(n).unwrap());
    let on_first = targets_of(site, pairs[&first][0], first).await;
    let moved = on_first.first().expect("targets on each shard").clone();
    let others: Vec<String> = addresses().into_iter().filter(|it| *it != moved).collect();
    let target = |targets: Value| json!({"job": "probe", "project": "shop", "targets": targets});
    let mut named = target(json!([moved]));
    named["shard"] = 7.into();
    let objects = |named: &Value| {
        let all = [("target", "probe", target(json!(others))), ("target", "big", named.clone())];
        write_objects(&dir.join("named.yaml"), &all)
    };
    let refused = applies(site, &objects(&named)).expect_err("there is no shard 7");
    assert!(refused.contains("not between 0 and 1"), "{refused}");
    named["shard"] = 1.into();
    applies(site, &objects(&named)).unwrap();
    eventually("a target on the shard that it names", TIMEOUT, || async {
        let mut on = Vec::new();
        for (shard, nodes) in pairs {
            for n in nodes {
                let has = targets_of(site, *n, *shard).await.contains(&moved);
                on.extend(has.then_some(*shard));
            }
        }
        if on == [second, second] { Ok(()) } else { Err(format!("{on:?}")) }
    })
    .await;
}

/// Waits until a query through node `n` has each target once, scraped after `since`.
pub async fn sees_all(site: &Site, n: usize, since: f64) {
    eventually("all targets through one node", TIMEOUT, || async {
        let query = "/prometheus/api/v1/query?query=timestamp(up%7Bjob%3D%22probe%22%7D)";
        let response = site.on(n).get(query).await?;
        let series = response["data"]["result"].as_array().ok_or_else(|| response.to_string())?;
        if response.to_string().contains("watchkeep_") {
            return Err(format!("the entry shows labels of ours: {response}"));
        }
        let is_new = |it: &&Value| {
            let at = it["value"][1].as_str().and_then(|at| at.parse::<f64>().ok());
            at.is_some_and(|at| at >= since)
        };
        let n_new = series.iter().filter(is_new).count();
        if (series.len(), n_new) == (N_TARGETS, N_TARGETS) {
            Ok(())
        } else {
            Err(response.to_string())
        }
    })
    .await;
}

/// Checks what is not in any series: the lists of targets and alerts, which each shard has only for its own
/// targets.
pub async fn lists_all(site: &Site, n: usize) {
    eventually("all targets and alerts in the lists of one node", TIMEOUT, || async {
        let targets = site.on(n).get("/prometheus/api/v1/targets?scrapePool=probe").await?;
        let alerts = site.on(n).get("/prometheus/api/v1/alerts").await?;
        let count = |list: &Value| list.as_array().map_or(0, Vec::len);
        let away = alerts["data"]["alerts"].as_array().into_iter().flatten();
        let away = away.filter(|alert| alert["labels"]["alertname"] == "Away").count();
        let seen = (count(&targets["data"]["activeTargets"]), away);
        if seen == (N_TARGETS, N_TARGETS) { Ok(()) } else { Err(format!("{seen:?}")) }
    })
    .await;
}

/// Like `sees_all` through the other nodes, after killing the one that has a Prometheus of each shard.
pub async fn sees_all_without_one_of_each(site: &Site, pairs: &Pairs) {
    let gone = with_both(pairs);
    site.power_off(gone);
    let lost = now();
    for n in (0..3).filter(|n| *n != gone) {
        sees_all(site, n, lost + 10.0).await;
    }
}

/// Restarts a killed node, after waiting long enough for its Prometheus to have a gap.
pub async fn restart_after_a_gap(site: &mut Site, n: usize) {
    let until = seconds() + 15;
    eventually("a hole", TIMEOUT, || async {
        if seconds() > until { Ok(()) } else { Err("not yet".to_owned()) }
    })
    .await;
    site.restart(n);
}

/// Waits until the Prometheus of the first shard on node `n` scrapes again.
pub async fn scrapes_again(site: &Site, n: usize) {
    eventually("a Prometheus that came back to scrape", TIMEOUT, || async {
        let targets = active_targets(site, n, Shard::FIRST).await;
        let n_scraped = targets.iter().filter(|it| it["health"] == "down").count();
        if n_scraped > 0 { Ok(()) } else { Err(format!("{targets:?}")) }
    })
    .await;
}
