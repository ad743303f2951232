//! Two shards where no bundle brought Thanos: another Prometheus on each node reads both, so that whoever asks at
//! any node sees all targets, also without one of the nodes.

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
    has_no_gap_where_one_of_a_pair_was_there(&mut site, &pairs).await;
}

/// Both replicas of the first shard are away, one after the other: what the one has missed the other tells.
async fn has_no_gap_where_one_of_a_pair_was_there(site: &mut Site, pairs: &Pairs) {
    let since = seconds();
    let partner = with_both(pairs);
    let one = *pairs[&Shard::FIRST].iter().find(|n| **n != partner).unwrap();
    site.loses(one);
    site.has_back(one).await;
    site.scrapes_again(one).await;

    site.sees_all_without_one_of_each(pairs).await;
    site.has_back(partner).await;
    site.scrapes_again(partner).await;
    let (site, until) = (&*site, seconds());
    eventually("both to tell of their time", TIMEOUT, || site.is_whole(one, since, until)).await;
}

/// Both shards scrape the programs of the cluster, and each has two Prometheus.
async fn has_each_scrape_once(site: &Site) {
    let count = |of: &str| {
        let path = format!(
            "/prometheus/api/v1/query?query=max(count_over_time(up%7Bjob%3D%22{of}%22%7D%5B10s%5D))"
        );
        async move {
            let answer = site.asks(0, &path).await?;
            let count = answer["data"]["result"][0]["value"][1].as_str().unwrap_or_default();
            count.parse::<u32>().map_err(|_| answer.to_string())
        }
    };
    eventually("ten seconds of samples from one Prometheus of a shard", TIMEOUT, || async {
        for of in ["probe", "watchkeep"] {
            let n_scrapes = count(of).await?;
            if !(SCRAPES - 2..=SCRAPES).contains(&n_scrapes) {
                return Err(format!("{of}: {n_scrapes}"));
            }
        }
        Ok(())
    })
    .await;
}
