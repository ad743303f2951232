//! Two shards without Thanos. A further Prometheus on each node reads both, so a query on any node sees all targets,
//! even with one node down.

use crate::{
    harness::{
        node::TIMEOUT,
        site::{Site, program::ALL_PROGRAMS},
        wait::eventually,
    },
    shards::{
        Pairs, applies, check_for_gaps, declared, gives_a_centre_its_totals, lists_all,
        restart_after_a_gap, scrapes_again, scrapes_each_target_twice, seconds, sees_all,
        sees_all_without_one_of_each, with_both,
    },
};
use watchkeep_model::shard::Shard;

/// How often something is scraped in ten seconds, at most.
const SCRAPES: u32 = 6;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_shards_are_seen_as_one_without_thanos() {
    let mut site = Site::builder().nodes(3).programs(ALL_PROGRAMS).real_timers().start().await;
    let two = declared(site.dir(), 2);
    eventually("two shards to be taken", TIMEOUT, || async { applies(&site, &two) }).await;
    let pairs = scrapes_each_target_twice(&site).await;
    site.wait_until_ready(&[("prometheus_query", 3)]).await;
    for n in 0..3 {
        sees_all(&site, n, 0.0).await;
        lists_all(&site, n).await;
    }
    has_each_scrape_once(&site).await;
    gives_a_centre_its_totals(&site).await;
    has_no_gap_while_one_replica_is_up(&mut site, &pairs).await;
}

/// Both replicas of the first shard go down, one after the other. Each fills the other's gap.
async fn has_no_gap_while_one_replica_is_up(site: &mut Site, pairs: &Pairs) {
    let since = seconds();
    let partner = with_both(pairs);
    let one = *pairs[&Shard::FIRST].iter().find(|n| **n != partner).unwrap();
    site.power_off(one);
    restart_after_a_gap(site, one).await;
    scrapes_again(site, one).await;

    sees_all_without_one_of_each(site, pairs).await;
    restart_after_a_gap(site, partner).await;
    scrapes_again(site, partner).await;
    let site = &*site;
    let until = seconds();
    eventually("both to tell of their time", TIMEOUT, || check_for_gaps(site, one, since, until))
        .await;
}

/// No scrape is counted twice, although both shards scrape the cluster's programs and each has two Prometheus.
async fn has_each_scrape_once(site: &Site) {
    let count = |job: &str| {
        let path = format!(
            "/prometheus/api/v1/query?query=max(count_over_time(up%7Bjob%3D%22{job}%22%7D%5B10s%5D))"
        );
        async move {
            let response = site.get(&path).await?;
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
