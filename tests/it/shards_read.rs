//! Two shards without Thanos. A further Prometheus on each node reads both, so a query on any node sees all targets,
//! even with one node down.

use crate::{
    harness::{node::TIMEOUT, wait::eventually},
    shards::{Pairs, Site, declared, seconds, with_both},
};
use watchkeep_model::shard::Shard;

const NET: &str = "127.0.82";
/// How often something is scraped in ten seconds, at most.
const SCRAPES: u32 = 6;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_shards_are_seen_as_one_without_thanos() {
    let dir = tempfile::tempdir().unwrap();
    let mut site = Site::start(dir.path(), NET).await;
    let two = declared(dir.path(), 2);
    eventually("two shards to be taken", TIMEOUT, || async { site.applies(&two) }).await;
    let pairs = site.scrapes_each_target_twice().await;
    site.runs_everywhere("prometheus_query").await;
    for n in 0..3 {
        site.sees_all(n, 0.0).await;
        site.lists_all(n).await;
    }
    has_each_scrape_once(&site).await;
    site.gives_a_centre_its_totals().await;
    has_no_gap_while_one_replica_is_up(&mut site, &pairs).await;
}

/// Both replicas of the first shard go down, one after the other. Each fills the other's gap.
async fn has_no_gap_while_one_replica_is_up(site: &mut Site, pairs: &Pairs) {
    let since = seconds();
    let partner = with_both(pairs);
    let one = *pairs[&Shard::FIRST].iter().find(|n| **n != partner).unwrap();
    site.kill_node(one);
    site.restart_after_a_gap(one).await;
    site.scrapes_again(one).await;

    site.sees_all_without_one_of_each(pairs).await;
    site.restart_after_a_gap(partner).await;
    site.scrapes_again(partner).await;
    let (site, until) = (&*site, seconds());
    eventually("both to tell of their time", TIMEOUT, || site.check_for_gaps(one, since, until))
        .await;
}

/// No scrape is counted twice, although both shards scrape the cluster's programs and each has two Prometheus.
async fn has_each_scrape_once(site: &Site) {
    let count = |job: &str| {
        let path = format!(
            "/prometheus/api/v1/query?query=max(count_over_time(up%7Bjob%3D%22{job}%22%7D%5B10s%5D))"
        );
        async move {
            let response = site.get(0, &path).await?;
            let count = response["data"]["result"][0]["value"][1].as_str().unwrap_or_default();
            count.parse::<u32>().map_err(|_| response.to_string())
        }
    };
    eventually("ten seconds of samples from one Prometheus of a shard", TIMEOUT, || async {
        for job in ["probe", "watchkeep"] {
            let n_scrapes = count(job).await?;
            if !(SCRAPES - 2..=SCRAPES).contains(&n_scrapes) {
                return Err(format!("{job}: {n_scrapes}"));
            }
        }
        Ok(())
    })
    .await;
}
