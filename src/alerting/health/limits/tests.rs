use super::{
    decide::{HOUR_MS, Measured, Scrape, Target, next},
    *,
};
use serde_json::json;
use watchkeep_model::{UnixMs, fixture, label::IMPORTED_FOR};

/// With 1 GB: 200,000 series, and 50,000 for each target.
struct Site {
    state: DeclaredState,
    measured: Measured,
    now: UnixMs,
}

impl Site {
    fn new() -> Self {
        let mut state = fixture::cluster(3);
        fixture::put(&mut state, Kind::ScrapeJob, "app", json!({}));
        fixture::put(&mut state, Kind::ScrapeJob, "other", json!({}));
        state.meta.usage = Some(Arc::new(first_usage(&state, 1 << 30)));
        Self { state, measured: Measured { head_series: 1, ..Measured::default() }, now: now() }
    }

    /// `name` is `PROJECT-NUMBER`.
    fn target(&mut self, name: &str, series: u64) -> &mut Target {
        let labels = [("project", name.split_once('-').unwrap().0), ("instance", name)];
        let id = Labels::from(labels.map(|(name, value)| (name.to_owned(), value.to_owned())));
        let is_dropped = self.usage().over.iter().any(|it| it.target == id);
        let target = Target {
            scrape_job: "app".to_owned(),
            scrape: Scrape::Succeeded,
            scraped: series,
            stored: if is_dropped { 0 } else { series },
            growth: 0,
            hourly_churn: 0,
        };
        self.measured.targets.insert(id.clone(), target);
        self.measured.targets.get_mut(&id).unwrap()
    }

    fn usage(&self) -> &Usage {
        self.state.meta.usage.as_ref().unwrap()
    }

    fn round(&mut self) -> String {
        let usage = next(&self.state, &Limits::of(&self.state).unwrap(), &self.measured, self.now);
        self.state.meta.usage = Some(Arc::new(usage));
        let near = self.usage().near.iter().map(|it| format!("{} near", it.target["instance"]));
        let over =
            self.usage().over.iter().map(|it| format!("{} {:?}", it.target["instance"], it.kind));
        near.chain(over).collect::<Vec<_>>().join(", ")
    }
}

#[test]
fn a_target_is_warned_limited_and_returns() {
    let mut site = Site::new();
    for (series, scrape, expected) in [
        (40_000, Scrape::Succeeded, ""),
        (50_000, Scrape::Succeeded, "shop-1 near"),
        (50_001, Scrape::Succeeded, "shop-1 near, shop-1 Series"),
        (49_000, Scrape::Succeeded, "shop-1 near, shop-1 Series"),
        (0, Scrape::Failed, "shop-1 near, shop-1 Series"),
        (100, Scrape::Succeeded, ""),
        (0, Scrape::Oversized, "shop-1 Response"),
        (0, Scrape::Pending, "shop-1 Response"),
        (0, Scrape::Failed, ""),
        (310_000, Scrape::Succeeded, "shop-1 Series"),
    ] {
        site.target("shop-1", series).scrape = scrape;
        assert_eq!(site.round(), expected, "{series} {scrape:?}");
    }
    assert_eq!(
        faults(&site.state)[0].message,
        "the metrics of shop-1 are dropped: 310,000 series, limit 50,000"
    );
    fixture::put(
        &mut site.state,
        Kind::Settings,
        "default",
        json!({"prometheus": {"max_target_series": 400_000}}),
    );
    assert_eq!(site.round(), "");
}

#[test]
fn limits_begin_above_what_an_upgrade_or_an_import_has_brought() {
    for is_import in [false, true] {
        let mut site = Site::new();
        fixture::put(&mut site.state, Kind::Target, "old", json!({"job": "app"}));
        if is_import {
            let targets = site.state.resources.get_mut(&Kind::Target).unwrap();
            let target = Arc::make_mut(targets.get_mut("old").unwrap());
            target.labels.insert(IMPORTED_FOR.to_owned(), "shop".to_owned());
            target.created = site.now;
        } else {
            site.state.meta.usage = Some(Arc::new(first_usage(&site.state, 1 << 30)));
        }
        let limits = Limits::of(&site.state).unwrap();
        assert_eq!(limits.of_job("app"), None);
        assert_eq!(limits.of_job("other").is_some(), is_import);

        site.measured.head_series = 900_000;
        for series in [300_000, 100, 100, 300_000] {
            site.target("shop-1", series).hourly_churn = 700_000;
            assert_eq!(site.round(), "");
            site.now.0 += 13 * HOUR_MS;
        }
        site.target("shop-1", 600_001);
        site.target("bank-1", 50_001).scrape_job = "other".to_owned();
        assert_eq!(site.round(), "bank-1 Series, shop-1 Series");
    }
}

#[test]
fn no_series_are_dropped_in_jobs_with_own_limits_or_foreign_labels() {
    for (spec, when_oversized) in [
        (json!({"sample_limit": 0}), ""),
        (json!({"body_size_limit": "1GB"}), ""),
        (json!({"honor_labels": true}), "shop-1 Response"),
    ] {
        let mut site = Site::new();
        fixture::put(&mut site.state, Kind::ScrapeJob, "app", spec);
        site.target("shop-1", 310_000);
        assert_eq!(site.round(), "");
        site.target("shop-1", 0).scrape = Scrape::Oversized;
        assert_eq!(site.round(), when_oversized);
    }
}

#[test]
fn churn_is_dropped_only_while_prometheus_fills_and_is_retried() {
    let mut site = Site::new();
    site.target("shop-1", 1_000).hourly_churn = 240_000;
    site.target("bank-1", 30_000).hourly_churn = 500;
    assert_eq!(site.round(), "");
    site.measured.head_series = 170_000;
    assert_eq!(site.round(), "shop-1 Churn");
    site.target("shop-1", 1_000);
    assert_eq!(site.round(), "shop-1 Churn");
    site.now.0 += 3 * HOUR_MS;
    assert_eq!(site.round(), "");
}

#[test]
fn of_many_small_targets_only_the_surplus_of_the_growing_project_is_dropped() {
    let mut site = Site::new();
    site.measured.head_series = 240_000;
    for n in 1..=4 {
        site.target(&format!("bank-{n}"), 35_000).growth = 10;
        site.target(&format!("shop-{n}"), 25_000);
    }
    assert_eq!(site.round(), "", "slow growth has no offender");
    for n in 1..=4 {
        site.target(&format!("shop-{n}"), 25_000).growth = 25_000;
    }
    assert_eq!(site.round(), "shop-1 Total, shop-2 Total");
    assert_eq!(site.round(), "shop-1 Total, shop-2 Total");
    site.target("shop-3", 100);
    site.target("shop-4", 100);
    assert_eq!(site.round(), "shop-2 Total");
}
