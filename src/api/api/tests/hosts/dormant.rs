//! The monitors of removed containers.

use super::{
    developers::{CHANGES, Client, cluster},
    machines::{container, host, with_containers},
};
use serde_json::{Value, json};
use watchkeep_base::clock::now;
use watchkeep_discovery::{Finder, RefusalCache};
use watchkeep_model::{
    Kind, UnixMs,
    host::{ContainerService, Report, dormant},
    spec::RoleName,
};
use watchkeep_store::command::{Change, Command};
use watchkeep_web::{deps::WRITE_DEADLINE, testing::site::Site};

const ID: &str = "exporter:cache:app";
const MINUTE_MS: u64 = 60_000;

async fn add_redis(site: &Site) -> Client<'_> {
    let admin = Client::new(site, "root", RoleName::Admin, &[]).await;
    host(site, "app", 1, Report::default()).await;
    site.put(Kind::Channel, "hook", json!({"type": "webhook", "url": "http://hook.example/"}))
        .await;
    let form = json!({"name": "cache", "secrets": {"password": "x"}, "recipients": {"first": ["channel/hook"]},
        "values": {"hosts": "app", "address": "cache.container:6379", "project": "shop"}});
    admin.call(200, "POST", "/api/v1/packs/redis/services", form).await;
    admin
}

/// Returns the number of pauses afterwards.
async fn report(site: &Site, running: Option<ContainerService>) -> usize {
    let orphans: &[&str] = if running.is_some() { &[] } else { &["cache"] };
    pauses_after(site, with_containers(running.into_iter().collect(), orphans)).await
}

async fn pauses_after(site: &Site, report: Report) -> usize {
    host(site, "app", 1, report).await;
    let admission = site.state.deps().unwrap().admission.clone();
    let finder = Finder { store: site.store.clone(), admission };
    finder.declare_detected(&mut RefusalCache::default()).await.unwrap();
    site.store.state().of(Kind::Pause).count()
}

async fn maintenance_of_an_hour(site: &Site, minutes_ago: u64) {
    let starts = UnixMs(now().0 - minutes_ago * MINUTE_MS).to_string();
    let spec = json!({"monitors": ["app"], "starts": starts[..16], "duration": "1h"});
    site.put(Kind::Maintenance, "work", spec).await;
}

#[tokio::test]
async fn a_service_that_returns_finds_its_objects_untouched() {
    let site = cluster(true, &["shop"]).await;
    let admin = add_redis(&site).await;
    let revisions = || {
        [Kind::Exporter, Kind::Secret, Kind::Policy, Kind::Receiver]
            .map(|kind| site.store.state().of(kind).next().unwrap().revision)
    };
    let before = revisions();
    let in_compose =
        ContainerService { aliases: vec!["cache".into()], ..container("shop-db", "redis") };
    for service in [container("cache", "redis"), in_compose] {
        assert_eq!(report(&site, None).await, 1);
        assert_eq!(report(&site, None).await, 1);
        assert_eq!(report(&site, Some(container("other", "redis"))).await, 1);
        let list = admin.call(200, "GET", "/api/v1/monitors?state=paused", Value::Null).await;
        assert!(list.to_string().contains("Dormant"), "{list}");
        assert_eq!(report(&site, Some(service)).await, 0);
    }
    assert_eq!(revisions(), before);

    admin.call(200, "POST", CHANGES, json!({"action": "pause", "monitors": [ID]})).await;
    assert_eq!(report(&site, None).await, 2);
    assert_eq!(report(&site, Some(container("cache", "redis"))).await, 1, "a person's pause stays");
    report(&site, None).await;
    admin.call(200, "POST", CHANGES, json!({"action": "remove", "monitors": [ID]})).await;
    assert_eq!(report(&site, None).await, 0);
}

#[tokio::test]
async fn a_log_check_goes_and_returns_with_its_container() {
    let site = cluster(true, &["shop"]).await;
    let admin = add_redis(&site).await;
    let form = json!({"name": "errors", "values": {"hosts": "app", "check": "errors"}});
    admin.call(200, "POST", "/api/v1/packs/check/services", form).await;
    let mut removed = with_containers(Vec::new(), &["errors"]);
    assert_eq!(pauses_after(&site, removed.clone()).await, 0, "it reads no container");
    removed.containers.orphaned_logs.insert("errors".to_owned(), "web".to_owned());
    assert_eq!(pauses_after(&site, removed).await, 1);
    // The host no longer runs the check, so it reports nothing about it.
    assert_eq!(report(&site, Some(container("cache", "redis"))).await, 1);
    assert_eq!(report(&site, Some(container("web", "shop"))).await, 0);
}

#[tokio::test]
async fn a_maintenance_delays_dormancy_and_a_new_address_ends_it() {
    let site = cluster(true, &["shop"]).await;
    let admin = add_redis(&site).await;
    for (minutes_ago, pauses) in [(30, 0), (65, 0), (75, 1)] {
        maintenance_of_an_hour(&site, minutes_ago).await;
        assert_eq!(report(&site, None).await, pauses, "{minutes_ago}");
    }
    let change = json!({"values": {"address": "db.example:6379", "central": "true"}});
    admin.call(200, "PATCH", "/api/v1/packs/redis/services/cache", change).await;
    assert_eq!(report(&site, None).await, 0);
}

#[tokio::test]
async fn a_monitor_is_deleted_after_thirty_dormant_days_outside_of_a_maintenance() {
    for (days, project, minutes_ago, left) in
        [(29, "shop", 90, 1), (30, "shop", 30, 1), (30, "bank", 90, 1), (30, "shop", 90, 0)]
    {
        let site = cluster(true, &["shop", "bank"]).await;
        add_redis(&site).await;
        maintenance_of_an_hour(&site, minutes_ago).await;
        let pause = Change::Put {
            kind: Kind::Pause,
            name: "old".parse().unwrap(),
            labels: [(dormant::LABEL.to_owned(), "cache".to_owned())].into(),
            spec: json!({"project": project, "monitor": ID}),
        };
        // Without a stored time, this backdated write would look like a clock that has jumped since.
        let time = watchkeep_store::trusted_time::TrustedTime::confirmed(now()).put();
        let mut command = Command::new("system", "", Vec::new(), vec![pause, time]).unwrap();
        command.at = UnixMs(now().0 - days * 24 * 60 * MINUTE_MS);
        site.store.write(command, WRITE_DEADLINE).await.unwrap();
        report(&site, Some(container("other", "redis"))).await;
        for kind in [Kind::Exporter, Kind::Secret, Kind::Policy, Kind::Pause] {
            assert_eq!(site.store.state().of(kind).count(), left, "{kind} {days} {project}");
        }
    }
}
