//! Fifteen days of history in an object store, with real Thanos on three nodes and a real S3 server. The blocks are
//! uploaded, merged, downsampled and queried while one node after the other is killed, and two Compacts never run at
//! once. It takes an hour, since Compact ignores new uploads for half an hour, so it runs with `scripts/test --long`.
//! `storage` and `site_storage` are the short forms.

use crate::{
    harness::{
        demo::kill,
        needs,
        network::{NET, SERVER},
        node::{Node, TIMEOUT},
        processes::{pids, pids_of_part},
        program_get, shared_http,
        site::{
            Site,
            program::{ALL_PROGRAMS, Program::Thanos},
        },
        wait::{always, eventually},
    },
    storage::{BLOCKS, SECRET, Service, give_to_prometheus, make_blocks, seconds_ago},
};
use serde_json::Value;
use std::{
    fmt::Write as _,
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

const DAY_S: u64 = 24 * 60 * 60;
/// The span of the largest blocks that Compact makes, aligned to 1970. Only those are downsampled to one hour.
const LARGEST_S: u64 = 14 * DAY_S;
const SPAN_S: u64 = 15 * DAY_S;
/// Between two samples.
const STEP_S: u64 = 15 * 60;
/// Prometheus makes blocks of two hours.
const N_BLOCKS: usize = 15 * 12;
/// Store leaves the last six hours to Prometheus, which has none of these samples.
const NEWEST_S: u64 = 7 * 60 * 60;
/// Compact runs every five minutes, and ignores uploads for their first thirty.
const COMPACT_TIMEOUT: Duration = Duration::from_mins(45);
const AN_HOUR_MS: u64 = 60 * 60 * 1000;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn fifteen_days_are_compacted_and_served_while_nodes_die() {
    let s3 = needs::s3_server();
    let site = Site::builder()
        .nodes(3)
        .programs(ALL_PROGRAMS)
        .programs(&[Thanos])
        .real_timers()
        .start()
        .await;
    let dir = site.dir().to_owned();
    let root = dir.join("s3");
    let service = Service::start(&s3, &root, SERVER);
    let mut past = Past { site, blocks: root.join(BLOCKS), begin: begin() };
    tokio::select! {
        () = past.is_kept(&service, &dir) => {}
        () = never_two_compacts(&dir) => panic!("it took more than two hours"),
    }
}

/// The start of the latest large block that is followed by a whole day, all of it older than `NEWEST_S`.
fn begin() -> u64 {
    seconds_ago(DAY_S + NEWEST_S) / LARGEST_S * LARGEST_S - LARGEST_S
}

async fn never_two_compacts(site: &Path) {
    always("one Compact at a time", Duration::from_hours(2), || async {
        let all = pids_of_part(site, "thanos", "compact");
        if all.len() < 2 { Ok(()) } else { Err(format!("{all:?}")) }
    })
    .await;
}

struct Past {
    site: Site,
    /// The folder in which the S3 server keeps the blocks.
    blocks: PathBuf,
    /// The time of the first sample.
    begin: u64,
}

impl Past {
    async fn is_kept(&mut self, service: &Service, dir: &Path) {
        self.has_all_programs(service).await;
        self.merges_nothing_itself().await;
        self.uploads(dir).await;
        for lost in 0..3 {
            self.site.power_off(lost);
            self.serves_all_samples((lost + 1) % 3).await;
            self.site.restart(lost);
        }
        self.merges().await;
        self.is_downsampled().await;
        for n in 0..3 {
            self.serves_all_samples(n).await;
            self.draws(n).await;
        }
        service.has_whole_blocks();
    }

    async fn has_all_programs(&self, service: &Service) {
        let site = &self.site;
        site.put_secret("store-key", SECRET).await;
        site.put("settings/default", service.settings()).await;
        eventually("all programs of long-term storage", TIMEOUT * 2, || async {
            let state = site.get("/api/v1/storage").await?;
            let good = |part: &str| {
                let all = state[part].as_array().into_iter().flatten();
                all.filter(|one| one["error"] == "").count()
            };
            let is_done = (good("uploads"), good("stores")) == (2, 3);
            if is_done && state["compact"]["error"] == "" { Ok(()) } else { Err(state.to_string()) }
        })
        .await;
    }

    /// Waits until each Prometheus has restarted with local compaction off. Before that it would merge the blocks
    /// that it is given, and merged blocks are never uploaded.
    async fn merges_nothing_itself(&self) {
        let http = shared_http();
        for (n, node) in self.site.nodes.iter().enumerate().filter(|(_, node)| data(node).is_dir())
        {
            let url = format!("http://{NET}.{}:9090/api/v1/status/flags", n + 1);
            eventually("Prometheus to leave merging to Compact", TIMEOUT * 10, || async {
                let sent = program_get(&http, &node.config.data(), &url).send().await;
                let response = sent.map_err(|error| error.to_string())?.json::<Value>().await;
                let response = response.map_err(|error| error.to_string())?;
                let longest = &response["data"]["storage.tsdb.max-block-duration"];
                if longest == "2h" { Ok(()) } else { Err(longest.to_string()) }
            })
            .await;
        }
    }

    /// The blocks are uploaded from a Prometheus whose node dies half way, and are then deleted there.
    async fn uploads(&mut self, dir: &Path) {
        let mut samples = "# TYPE past gauge\n".to_owned();
        for n in 0..SPAN_S / STEP_S {
            writeln!(samples, "past {n} {}", self.begin + n * STEP_S).unwrap();
        }
        samples.push_str("# EOF\n");
        let blocks = make_blocks(dir, &samples);
        assert_eq!(blocks.len(), N_BLOCKS);
        let n = (0..3).find(|n| data(&self.site.nodes[*n]).is_dir()).expect("a Prometheus");
        let node = &self.site.nodes[n];
        let given: Vec<PathBuf> =
            blocks.iter().map(|block| give_to_prometheus(node, block)).collect();
        self.has_uploaded(1).await;
        self.site.power_off(n);
        self.site.restart(n);
        self.has_uploaded(N_BLOCKS).await;

        given.iter().for_each(|block| fs::remove_dir_all(block).unwrap());
        for node in &self.site.nodes {
            // Store and Compact look for new blocks every five minutes, and at their start.
            for program in ["prometheus", "thanos"] {
                pids(&node.config.home, program).into_iter().for_each(kill);
            }
        }
    }

    async fn has_uploaded(&self, n_blocks: usize) {
        eventually("blocks to be uploaded", TIMEOUT * 10, || async {
            let n_stored = self.metas().len();
            if n_stored >= n_blocks { Ok(()) } else { Err(format!("{n_stored} of {n_blocks}")) }
        })
        .await;
    }

    /// The `meta.json` of each block in the store. That file is uploaded last.
    fn metas(&self) -> Vec<Value> {
        let entries = fs::read_dir(&self.blocks).into_iter().flatten().flatten();
        let texts = entries.filter_map(|entry| fs::read(entry.path().join("meta.json")).ok());
        texts.filter_map(|text| serde_json::from_slice(&text).ok()).collect()
    }

    /// Waits until a query through node `n` sees every sample exactly once.
    async fn serves_all_samples(&self, n: usize) {
        let path = format!(
            "/prometheus/api/v1/query?query=sum(sum_over_time(past%5B15d%5D))&time={}",
            self.begin + SPAN_S - 1
        );
        let n_samples = SPAN_S / STEP_S;
        let sum = (n_samples * (n_samples - 1) / 2).to_string();
        eventually("the sum of all samples", TIMEOUT * 10, || async {
            let response = self.site.on(n).get(&path).await?;
            let is_match = response["data"]["result"][0]["value"][1] == sum.as_str();
            if is_match { Ok(()) } else { Err(response.to_string()) }
        })
        .await;
    }

    /// Waits for the first merged block, and kills the node that runs Compact in the middle of its work.
    async fn merges(&mut self) {
        eventually("a block that is made of others", COMPACT_TIMEOUT, || async {
            let metas = self.metas();
            let is_merged = |one: &Value| one["compaction"]["level"].as_u64() > Some(1);
            let n_stored = metas.len();
            if metas.iter().any(is_merged) {
                Ok(())
            } else {
                Err(format!("{n_stored}, none of them"))
            }
        })
        .await;
        let compacts = |n: &usize| {
            let home = &self.site.nodes[*n].config.home;
            !pids_of_part(home, "thanos", "compact").is_empty()
        };
        let n = (0..3).find(compacts).expect("a Compact");
        self.site.power_off(n);
        self.site.restart(n);
    }

    /// Waits for a block that is downsampled to one sample an hour, as those of two weeks are.
    async fn is_downsampled(&self) {
        eventually("samples of an hour", COMPACT_TIMEOUT, || async {
            let metas = self.metas();
            let resolution = |one: &Value| one["thanos"]["downsample"]["resolution"].as_u64();
            let is_done = metas.iter().any(|one| resolution(one) == Some(AN_HOUR_MS));
            if is_done { Ok(()) } else { Err(format!("{} blocks, none of them", metas.len())) }
        })
        .await;
    }

    /// A graph of the whole span, for which one sample an hour is enough.
    async fn draws(&self, n: usize) {
        let begin = self.begin;
        let end = self.begin + SPAN_S - STEP_S;
        let step = DAY_S / 2;
        // The first point may fall into an hour that is not complete.
        let n_points = 2 * 15 - 1;
        let path = format!(
            "/prometheus/api/v1/query_range?query=past&start={begin}&end={end}&step={step}"
        );
        eventually("a graph without a hole", TIMEOUT * 10, || async {
            let response = self.site.on(n).get(&path).await?;
            let points = response["data"]["result"][0]["values"].as_array().map_or(0, Vec::len);
            if points >= n_points { Ok(()) } else { Err(response.to_string()) }
        })
        .await;
    }
}

/// The folder of blocks of a node that has a Prometheus.
fn data(node: &Node) -> PathBuf {
    node.config.data().join("components/prometheus/data")
}
