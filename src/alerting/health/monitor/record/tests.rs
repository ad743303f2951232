use super::{
    DAY_MS, HOUR_MS, Page, Span,
    page::MAX_BYTES,
    recorder::midnights,
    rows,
    spans::{fill, of_steps, uptime},
};
use crate::monitor::{samples::Samples, uptime::Steps};
use serde_json::json;
use std::{iter::empty, sync::Arc, time::Duration};
use watchkeep_model::{
    Kind, UnixMs, fixture,
    maintenance::Window,
    monitor::{self, Monitor},
    resource::Declared,
};
use watchkeep_store::{Store, command::Command};

const MINUTE_MS: u64 = 60_000;
/// From October 2026, with the end of summer time in Europe.
const PAGE: Page = Page(648);

fn minutes(start: u64, end: u64) -> Window {
    let at = |minute: u64| UnixMs(PAGE.until(UnixMs(0)).start.0 + minute * MINUTE_MS);
    Window { start: at(start), end: at(end) }
}

fn up(start: u64, end: u64) -> Span {
    Span::steady(minutes(start, end), false)
}

fn down(start: u64, end: u64) -> Span {
    Span::steady(minutes(start, end), true)
}

fn target(name: &str, project: &str) -> Arc<Monitor> {
    let mut state = fixture::empty();
    fixture::put(&mut state, Kind::Project, project, json!({}));
    state.suppose(&Declared {
        kind: Kind::Target,
        name: name.parse().unwrap(),
        labels: Default::default(),
        spec: json!({"job": "web", "project": project, "targets": ["a:80"]}),
    });
    Arc::clone(&monitor::all(&state).shared()[0])
}

/// Records an hour, and returns how many rows that has changed.
async fn record(store: &Store, hour: u64, measured: &[(&Monitor, Span)]) -> usize {
    let Window { start, end } = minutes(hour * 60, hour * 60 + 60);
    let measured =
        measured.iter().map(|(it, span)| (rows::key(PAGE, rows::owner(it)), vec![*span])).collect();
    let changes =
        rows::extend(store, PAGE, measured, (start, end), midnights("").unwrap()).unwrap();
    let n_changes = changes.len();
    let changes = [changes, vec![rows::set(rows::WATERMARK, Some(end))]].concat();
    let command = Command::new("system", "", Vec::new(), changes).unwrap();
    store.write(command, Duration::from_secs(30)).await.unwrap();
    n_changes
}

#[tokio::test(flavor = "multi_thread")]
async fn only_changes_of_state_are_written_and_a_past_stays_in_its_project() {
    let dir = tempfile::tempdir().unwrap();
    let store = watchkeep_store::testing::single(dir.path()).await;
    let web = target("web", "shop");
    let renamed = target("www", "shop");
    assert_eq!(record(&store, 0, &[(&*web, up(0, 60))]).await, 1);
    assert_eq!(record(&store, 1, &[(&*web, up(60, 120))]).await, 0);
    assert_eq!(record(&store, 2, &[]).await, 1, "it is paused or gone");
    assert_eq!(record(&store, 3, &[(&*renamed, down(180, 240))]).await, 1);
    assert_eq!(record(&store, 4, &[(&*renamed, down(240, 300))]).await, 0);
    let all = minutes(0, 300);
    let past = |monitor: &Monitor| rows::spans(&store, monitor, &[], all, all.end).unwrap();
    assert_eq!(past(&renamed), [up(0, 120), down(180, 300)]);
    assert_eq!(past(&target("web", "bank")), []);

    let expiry = all.start.0 + (32 + 400) * DAY_MS;
    assert_eq!(rows::prune(&store, UnixMs(expiry - HOUR_MS)).unwrap().len(), 0);
    assert_eq!(rows::prune(&store, UnixMs(expiry)).unwrap().len(), 2);
    store.close().await.unwrap();
}

#[test]
fn the_encoding_does_not_change() {
    let spans = vec![up(1, 2), Span { down_ms: 15_000, ..up(2, 3) }, down(3, 60)];
    let row = [60, 240, 1, 0, 242, 1, 60, 15, 0, 1];
    let watermark = minutes(0, 60).end;
    assert_eq!(PAGE.decode(&row, watermark), spans);
    assert_eq!(PAGE.encode(spans, watermark, midnights("").unwrap()), row);
}

#[test]
fn a_flapping_monitor_fits_its_row_and_keeps_the_sums_of_local_days() {
    for zone in ["Europe/Berlin", "Asia/Kathmandu"] {
        let midnight = midnights(zone).unwrap();
        let mut row = Vec::new();
        let mut exact = Vec::new();
        for start in (0..32 * 24).map(|hour| hour * 60) {
            let flap = |at: u64| [up(at, at + 1 + at % 3), down(at + 1 + at % 3, at + 4)];
            let new: Vec<_> = (start..start + 60).step_by(5).flat_map(flap).collect();
            let hour = minutes(start, start + 60);
            let mut spans = PAGE.decode(&row, hour.start);
            fill(&mut spans, &new);
            row = PAGE.encode(spans, hour.end, &midnight);
            assert!(row.len() <= MAX_BYTES);
            exact.extend(new);
        }
        let Window { mut start, end } = minutes(0, 32 * 24 * 60);
        let stored = PAGE.decode(&row, end);
        while start < end {
            let day = Window { start, end: midnight(start) };
            let [a, b] = [&stored, &exact].map(|it| uptime(it, day, empty()));
            assert_eq!((a.observed_ms, a.down_ms), (b.observed_ms, b.down_ms), "{zone} {start}");
            start = day.end;
        }
    }
}

#[test]
fn imported_history_fills_only_the_gaps() {
    let mut spans = vec![down(10, 20), up(20, 30)];
    for _ in 0..2 {
        fill(&mut spans, &[up(0, 40)]);
        assert_eq!(spans, [up(0, 10), down(10, 20), up(20, 40)]);
    }
}

#[test]
fn maintenance_and_time_without_checks_count_neither_way() {
    let steps = Steps {
        observed_ms: 40 * MINUTE_MS,
        first: Some(minutes(20, 60).start),
        down_ms: (50..60).map(|at| (minutes(at, at + 1), MINUTE_MS)).collect(),
        is_complete: true,
    };
    let spans = of_steps(steps, &[minutes(19, 60)], minutes(0, 60));
    assert_eq!(spans, [up(20, 50), down(50, 60)]);
    let sum = uptime(&spans, minutes(0, 60), [minutes(45, 54)].iter());
    assert_eq!(
        [sum.observed_ms, sum.down_ms, sum.maintenance_ms].map(|it| it / MINUTE_MS),
        [31, 6, 9]
    );
    assert_eq!(of_steps(Steps::default(), &[], minutes(0, 60)), []);
    let around_pause = [minutes(0, 10), minutes(40, 50)];
    assert_eq!(of_steps(Steps::default(), &around_pause, minutes(0, 60)), [up(0, 10), up(40, 50)]);
}

#[test]
fn an_outage_across_the_watermark_is_one_and_lasts_only_if_it_reaches_the_end() {
    for (later, expected) in [(down(60, 70), (20, true)), (up(60, 70), (10, false))] {
        let mut sum = uptime(&[down(50, 60)], minutes(0, 60), empty());
        sum.append(uptime(&[later], minutes(60, 70), empty()));
        let found: Vec<_> =
            sum.outages.iter().map(|it| (it.down_ms / MINUTE_MS, it.reaches_end)).collect();
        assert_eq!(found, [expected]);
    }
}

#[test]
fn a_failed_query_and_a_response_with_warnings_are_not_complete() {
    let is_complete = |body: &str| Samples::parse(body.as_bytes()).unwrap_or_default().is_complete;
    assert!(is_complete(r#"{"data":{"result":[]}}"#));
    assert!(!is_complete(
        r#"{"data":{"result":[]},"warnings":["Prometheus on b is not responding"]}"#
    ));
    assert!(!is_complete(r#"{"error":"timeout"}"#));
}
