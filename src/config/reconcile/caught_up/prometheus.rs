//! Decides when Prometheus has its targets and alerts again.
//!
//! After a start, a rule group restores the start times of its pending alerts at its second evaluation.
//! Alerts that fired before the restart fire again at the third.

use super::{get_or_empty, poll_pause};
use serde::de::IgnoredAny;
use std::{collections::HashSet, time::Duration};
use tokio::time::{Instant, sleep};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{UnixMs, duration::duration_ms};
use watchkeep_observe::{
    exposition::samples,
    http::LocalHttp,
    prometheus::{self, ACTIVE_TARGETS, Target, TargetList},
};

/// Evaluations until a group fires again what it fired.
const EVALUATIONS: f64 = 3.0;
const MAX_PAUSE: Duration = Duration::from_secs(10);
/// Targets and groups with longer intervals are not waited for: they would hold back all other alerts. The table of
/// firings checks the evaluation and the target of each alert before it ends it.
const SLOW: Duration = Duration::from_mins(1);
/// Nor are targets with a longer timeout, such as network devices.
const SLOW_SCRAPE: Duration = Duration::from_secs(30);

/// Returns once it has scraped every target after `since`, and then evaluated. `url`: `http://address:port`.
pub(super) async fn catch_up(http: &LocalHttp, url: &str, since: UnixMs) {
    let targets = format!("{url}{ACTIVE_TARGETS}");
    let metrics = format!("{url}/metrics");
    loop {
        let began = Instant::now();
        let discovered = all_discovered(&get_or_empty(http, &metrics).await);
        if all_scraped(&get_or_empty(http, &targets).await, discovered, since) {
            break;
        }
        pause_after(began).await;
    }
    evaluate(http, url).await;
}

/// Returns once every rule group has restored its alerts, and was evaluated after this call. Also for Thanos Rule.
pub(super) async fn evaluate(http: &LocalHttp, url: &str) {
    let since = Duration::from_millis(now_unix_ms()).as_secs_f64();
    loop {
        let began = Instant::now();
        if all_evaluated(&get_or_empty(http, &format!("{url}/metrics")).await, since) {
            return;
        }
        pause_after(began).await;
    }
}

/// The responses of a large site have megabytes, so polling takes at most a fiftieth of the time, within a limit.
async fn pause_after(began: Instant) {
    tokio::join!(poll_pause(), sleep((began.elapsed() * 50).min(MAX_PAUSE)));
}

/// Whether a scrape pool has received its targets. All pools get theirs in the same step.
fn all_discovered(metrics: &str) -> bool {
    samples(metrics, "prometheus_target_scrape_pool_sync_total").any(|(_, syncs)| syncs >= 1.0)
}

/// A shard may have no targets, so an empty list counts once discovery has run.
fn all_scraped(response: &str, discovered: bool, since: UnixMs) -> bool {
    let Ok(response) = prometheus::parse::<TargetList<IgnoredAny>>(response.as_bytes()) else {
        return false;
    };
    let targets = response.active_targets;
    let exceeds = |text: &str, limit| duration_ms(text).map(Duration::from_millis) > Some(limit);
    let is_slow = |it: &Target<_>| {
        exceeds(&it.scrape_interval, SLOW) || exceeds(&it.scrape_timeout, SLOW_SCRAPE)
    };
    let scraped = |target: &Target<_>| {
        UnixMs::parse(&target.last_scrape).is_ok_and(|at| at > since) || is_slow(target)
    };
    (discovered || !targets.is_empty()) && targets.iter().all(scraped)
}

/// `since`: Unix time in seconds.
fn all_evaluated(metrics: &str, since: f64) -> bool {
    let intervals = samples(metrics, "prometheus_rule_group_interval_seconds");
    // They have no alerts to restore, and their last results outlast a restart.
    let of_requests = format!(";{}", watchkeep_render::requests::GROUP);
    let slow: HashSet<&str> = intervals
        .filter(|(group, seconds)| *seconds > SLOW.as_secs_f64() || group.contains(&of_requests))
        .map(|(group, _)| group)
        .collect();
    let all_reach = |metric, least| {
        samples(metrics, metric).all(|(group, value)| value >= least || slow.contains(group))
    };
    !metrics.is_empty()
        && all_reach("prometheus_rule_group_iterations_total", EVALUATIONS)
        && all_reach("prometheus_rule_group_last_evaluation_timestamp_seconds", since)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn targets_count_once_each_was_scraped() {
        let targets_json = |times: &[&str]| {
            let targets: Vec<_> =
                times.iter().map(|time| serde_json::json!({"lastScrape": time})).collect();
            serde_json::json!({"data": {"activeTargets": targets}}).to_string()
        };
        let all_scraped = |response: &str, discovered| all_scraped(response, discovered, UnixMs(0));
        let never = "0001-01-01T00:00:00Z";
        let now = "2026-12-01T10:00:00.1Z";
        assert!(
            !all_scraped(&targets_json(&[]), false)
                && !all_scraped(&targets_json(&[now, never]), true)
        );
        assert!(all_scraped(&targets_json(&[now, now]), false) && !all_scraped("starting", true));
        assert!(all_scraped(&targets_json(&[]), true), "a shard without targets");
        let synced = "prometheus_target_scrape_pool_sync_total{scrape_job=\"node\"} 1\n";
        assert!(all_discovered(synced) && !all_discovered("prometheus_ready 1\n"));
    }

    #[test]
    fn scrapes_from_before_a_cut_do_not_count_and_slow_targets_are_not_waited_for() {
        let has_scraped = |interval: &str, since| {
            let target = serde_json::json!({"lastScrape": "1970-01-01T00:00:10Z", "scrapeInterval": interval});
            let response = serde_json::json!({"data": {"activeTargets": [target]}});
            all_scraped(&response.to_string(), true, UnixMs(since))
        };
        assert!(
            has_scraped("1m", 9_000) && !has_scraped("1m", 11_000) && has_scraped("5m", 11_000)
        );
    }

    #[test]
    fn every_group_counts_once_it_can_fire_again() {
        let metrics = |n: u32, at: u32| {
            let name = "prometheus_rule_group";
            format!(
                "{name}_iterations_total{{rule_group=\"a;a\"}} 9\n\
                 {name}_iterations_total{{rule_group=\"b;b\"}} {n}\n\
                 {name}_last_evaluation_timestamp_seconds{{rule_group=\"a;a\"}} {at}\n"
            )
        };
        assert!(!all_evaluated(&metrics(2, 100), 50.0) && !all_evaluated(&metrics(3, 49), 50.0));
        assert!(all_evaluated(&metrics(3, 50), 50.0) && all_evaluated("no groups 1\n", 50.0));
        let slow = "prometheus_rule_group_interval_seconds{rule_group=\"b;b\"} 300\n";
        assert!(all_evaluated(&(metrics(0, 50) + slow), 50.0));
        assert!(!all_evaluated("", 50.0), "no answer");
    }
}
