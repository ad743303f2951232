//! Tests the alert history on a real store.

use super::*;
use crate::rules::{State, Transition};
use watchkeep_model::{fingerprint::Fingerprint, label::Labels};
use watchkeep_store::{WriteError, command::Command, testing};

const T0: u64 = 1_800_000_000_000;

fn transition(n: u64, alert: &str, from: State, to: State) -> Transition {
    let labels: Labels = [
        ("alertname".to_owned(), alert.to_owned()),
        ("instance".to_owned(), "db-1".to_owned()),
        ("project".to_owned(), "shop".to_owned()),
    ]
    .into();
    let fingerprint = Fingerprint::of(&labels);
    let at = UnixMs(T0 + n * 1000);
    let group = "g".to_owned();
    Transition { at, fingerprint, group, labels, from, to, value: Some(2.5), reason: None }
}

async fn write(log: &AlertLog, draft: Draft) -> Result<(), WriteError> {
    let mut random = [0_u8; 16];
    getrandom::fill(&mut random).unwrap();
    let command = Command {
        request: u128::from_ne_bytes(random),
        actor: "node/1".into(),
        why: "alert states".into(),
        at: UnixMs(T0),
        preconditions: vec![draft.condition],
        changes: draft.changes,
    };
    log.store.write(command, testing::PATIENCE).await.map(drop)
}

async fn record(log: &AlertLog, transitions: &[Transition]) {
    let book = log.load().unwrap();
    let (_, draft) = log.draft(book.clone(), transitions, &[], UnixMs(T0)).unwrap();
    write(log, draft).await.unwrap();
}

fn full_cycle(alert: &str, from: u64) -> Vec<Transition> {
    vec![
        transition(from, alert, State::Inactive, State::Pending),
        transition(from + 10, alert, State::Pending, State::Firing),
        transition(from + 50, alert, State::Firing, State::Resolved),
    ]
}

fn describe(entries: &[Entry]) -> Vec<String> {
    let describe = |entry: &Entry| {
        let it = &entry.transition;
        let seconds = (entry.transition.at.0 - T0) / 1000;
        format!("{seconds} {} {}", it.labels["alertname"], it.to.as_str())
    };
    entries.iter().map(describe).collect()
}

#[tokio::test]
async fn entries_are_found_newest_first_by_every_filter_and_page() {
    let dir = tempfile::tempdir().unwrap();
    let log = AlertLog::new(testing::single(dir.path()).await);
    record(&log, &full_cycle("DiskFull", 0)).await;
    record(&log, &full_cycle("Down", 20)).await;
    let all = log.page(&Filter::default(), None, 100).unwrap();
    assert_eq!(
        describe(&all.0),
        [
            "70 Down resolved",
            "50 DiskFull resolved",
            "30 Down firing",
            "20 Down pending",
            "10 DiskFull firing",
            "0 DiskFull pending"
        ]
    );
    assert!(!all.1);
    assert_eq!(all.0[1].transition, full_cycle("DiskFull", 0)[2]);
    let (first, more) = log.page(&Filter::default(), None, 4).unwrap();
    let id = first[3].id.to_string().parse().unwrap();
    let (rest, no_more) = log.page(&Filter::default(), Some(id), 4).unwrap();
    assert_eq!((more, no_more, first.len(), rest.len()), (true, false, 4, 2));
    let of = |filter: Filter| describe(&log.page(&filter, None, 100).unwrap().0);
    assert_eq!(of(Filter { alert: Some("Down".into()), ..Filter::default() }).len(), 3);
    assert_eq!(of(Filter { states: vec![State::Firing], ..Filter::default() }).len(), 2);
    assert_eq!(
        of(Filter { words: vec!["disk".into(), "db-1".into()], ..Filter::default() }).len(),
        3
    );
    let with = |name: &str, value: &str| {
        of(Filter { labels: [(name.into(), value.into())].into(), ..Filter::default() }).len()
    };
    assert_eq!((with("alertname", "Down"), with("project", "other")), (3, 0));
    let span = |from: u64, to: u64| {
        let instant = |n| Some(UnixMs(T0 + n * 1000));
        of(Filter { from: instant(from), to: instant(to), ..Filter::default() })
    };
    assert_eq!(span(10, 30), ["20 Down pending", "10 DiskFull firing"]);
}

#[tokio::test]
async fn active_alerts_and_firing_counts_survive_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let store = testing::single(dir.path()).await;
    let log = AlertLog::new(store.clone());
    record(&log, &full_cycle("Down", 0)).await;
    record(&log, &full_cycle("Down", 100)[..2]).await;
    store.close().await.unwrap();
    drop((log, store));
    let log = AlertLog::new(testing::single(dir.path()).await);
    let book = log.load().unwrap();
    assert_eq!((book.head.sequence, book.head.entries, book.active.len()), (5, 5, 1));
    assert_eq!(book.active.values().next().unwrap().state, State::Firing);
    let rule = ("g".to_owned(), "Down".to_owned());
    let fired = |now, days| log.fired(UnixMs(now), days).unwrap().remove(&rule);
    let projects = [("shop".to_owned(), 2)].into();
    let twice = Some(Fired { times: 2, ended: 1, lasted_ms: 40_000, projects });
    assert_eq!(fired(T0, 0), twice);
    assert_eq!((fired(T0 + 6 * DAY_MS, 6), fired(T0 + 7 * DAY_MS, 6)), (twice, None));
}

#[tokio::test]
async fn firings_have_a_beginning_and_an_end_however_long_ago_they_began() {
    let dir = tempfile::tempdir().unwrap();
    let log = AlertLog::new(testing::single(dir.path()).await);
    record(&log, &full_cycle("Old", 0)).await;
    record(&log, &full_cycle("Down", 20)).await;
    record(&log, &full_cycle("Other", 60)).await;
    record(&log, &full_cycle("Down", 100)[..2]).await;
    let seconds = |at: UnixMs| (at.0 - T0) / 1000;
    let of = |since: u64| {
        let since = UnixMs(T0 + since * 1000);
        let mut found = log.firings(since, |labels| labels["alertname"] != "Other").unwrap();
        found.sort_by_key(|it| it.from);
        let spans = found.iter().map(|it| (seconds(it.from), it.to.map(seconds)));
        spans.collect::<Vec<_>>()
    };
    assert_eq!(of(80), [(110, None)]);
    assert_eq!(of(60), [(30, Some(70)), (110, None)]);
    assert_eq!(of(0), [(10, Some(50)), (30, Some(70)), (110, None)]);
}

#[tokio::test]
async fn of_two_nodes_that_act_as_leader_only_one_can_write() {
    let dir = tempfile::tempdir().unwrap();
    let log = AlertLog::new(testing::single(dir.path()).await);
    let book = log.load().unwrap();
    let (_, mine) = log.draft(book.clone(), &full_cycle("Down", 0), &[], UnixMs(T0)).unwrap();
    let (_, theirs) = log.draft(book.clone(), &full_cycle("Down", 0), &[], UnixMs(T0)).unwrap();
    write(&log, mine).await.unwrap();
    assert!(matches!(write(&log, theirs).await, Err(WriteError::Precondition(_))));
    assert_eq!(log.page(&Filter::default(), None, 100).unwrap().0.len(), 3);
}

#[tokio::test]
async fn only_expired_entries_are_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let log = AlertLog::new(testing::single(dir.path()).await);
    record(&log, &full_cycle("Old", 0)).await;
    record(&log, &full_cycle("New", 100)).await;
    let mut book = log.load().unwrap();
    assert!(log.sweep(&mut book, UnixMs(T0 + KEEP_MS - 1)).unwrap().is_none());
    let now = UnixMs(T0 + KEEP_MS + 60_000);
    let draft = log.sweep(&mut book, now).unwrap().unwrap();
    write(&log, draft).await.unwrap();
    assert_eq!(book.head.entries, 3);
    let left = log.page(&Filter::default(), None, 100).unwrap().0;
    assert!(left.iter().all(|entry| entry.transition.labels["alertname"] == "New"));
    assert_eq!(left.len(), 3);
}

#[tokio::test]
async fn a_huge_label_is_dropped_and_the_alert_is_still_found() {
    let dir = tempfile::tempdir().unwrap();
    let log = AlertLog::new(testing::single(dir.path()).await);
    let mut long = transition(0, "Wordy", State::Inactive, State::Firing);
    long.labels.insert("novel".into(), "x".repeat(300_000));
    long.fingerprint = Fingerprint::of(&long.labels);
    record(&log, &[long.clone()]).await;
    let filter = Filter { fingerprint: Some(long.fingerprint), ..Filter::default() };
    let found = log.page(&filter, None, 1).unwrap().0;
    assert_eq!(found[0].transition.labels.get("novel"), None);
    assert_eq!(found[0].transition.labels["instance"], "db-1");
}

#[tokio::test]
async fn firings_are_counted_by_project_and_day_the_last_day_last() {
    const DAY_S: u64 = DAY_MS / 1000;
    let dir = tempfile::tempdir().unwrap();
    let log = AlertLog::new(testing::single(dir.path()).await);
    assert_eq!(log.fired_daily(UnixMs(T0), 7).unwrap(), BTreeMap::new());
    let today = (T0 / DAY_MS + 7) * DAY_S - T0 / 1000;
    for (n, alert) in [(0, "A"), (1, "A"), (1, "B"), (6, "A")] {
        record(&log, &full_cycle(alert, (today - n * DAY_S) + 100 * n)).await;
    }
    let daily = log.fired_daily(UnixMs(T0 + today * 1000), 7).unwrap();
    assert_eq!(daily["shop"], [1, 0, 0, 0, 0, 2, 1]);
    let fewer = log.fired_daily(UnixMs(T0 + today * 1000), 2).unwrap();
    assert_eq!(fewer["shop"], [2, 1]);
}

#[test]
fn firings_that_an_earlier_release_counted_belong_to_the_project_of_the_rule() {
    let mut fired: Fired = decode(br#"{"times":3,"ended":0,"lasted_ms":0}"#).unwrap();
    fired.add(Fired::of(&transition(0, "A", State::Pending, State::Firing), UnixMs(T0)));
    assert_eq!(fired.by_project("lab").collect::<Vec<_>>(), [("shop", 1), ("lab", 3)]);
}

#[tokio::test]
async fn a_firing_knows_when_it_became_pending() {
    let dir = tempfile::tempdir().unwrap();
    let log = AlertLog::new(testing::single(dir.path()).await);
    record(&log, &full_cycle("Down", 0)).await;
    record(&log, &full_cycle("Down", 100)[..2]).await;
    let mut firings = log.firings(UnixMs(T0 + 20_000), |_| true).unwrap();
    firings.sort_by_key(|it| it.from);
    let starts: Vec<_> =
        firings.iter().map(|it| (it.pending_since.unwrap().0 - T0, it.from.0 - T0)).collect();
    assert_eq!(starts, [(0, 10_000), (100_000, 110_000)]);
}
