use super::*;
use serde_json::json;
use std::path::Path;
use watchkeep_bundle::manifest::{Install, ItemKind, Source};
use watchkeep_model::{HostId, host::ExporterState};
use watchkeep_store::testing;

fn item(version: &str) -> Item {
    Item {
        name: "x".parse().unwrap(),
        version: version.into(),
        arch: Arch::Any,
        kind: ItemKind::Exporter,
        size: 1,
        sha256: version.repeat(4),
        licence: "MIT".into(),
        source: Source::Path { file: "x".into() },
        path: String::new(),
        install: Install::default(),
    }
}

async fn write(store: &Store, changes: Vec<Change>) {
    let command = membership::command("test".into(), String::new(), Vec::new(), changes);
    store.write(command.unwrap(), DEADLINE).await.unwrap();
}

fn report_row(n: u8, version: &str, state: ExporterState, at: UnixMs) -> Change {
    report_row_on("", n, version, state, at)
}

fn report_row_on(arch: &str, n: u8, version: &str, state: ExporterState, at: UnixMs) -> Change {
    let error = (state == ExporterState::Failing).then(|| "no such flag".to_owned());
    let version = version.into();
    let x = ExporterReport { state, version, error, ..ExporterReport::default() };
    let arch = arch.to_owned();
    let exporters = [("x".to_owned(), x)].into();
    let report = Report { arch, exporters, ..Report::default() };
    let stored = StoredHost::after(None, report, [10, 0, 0, n].into(), at).unwrap();
    let row = serde_json::to_vec(&stored).unwrap();
    Change::PutRow(Space::Host, HostId(n.into()).to_string().into(), row.into())
}

/// `h1` to `h4` run version 1 of an exporter, and last reported at the epoch.
async fn fleet(dir: &Path) -> Store {
    let store = testing::single(dir).await;
    let put = |kind, name: &str, spec| Change::Put {
        kind,
        name: name.parse().unwrap(),
        labels: [].into(),
        spec,
    };
    let mut changes =
        vec![put(Kind::Exporter, "x", json!({"program": "x", "matchers": ["host=~\".+\""]}))];
    for n in 1..=4_u8 {
        let agent = HostId(n.into()).to_string();
        let host = json!({"agent": agent, "address": "10.0.0.1"});
        changes.extend([
            put(Kind::Host, &format!("h{n}"), host),
            report_row(n, "1", ExporterState::Running, UnixMs(1)),
        ]);
    }
    write(&store, changes).await;
    store
}

/// The hosts in the first wave, after one round with each list of programs.
async fn reached(store: &Store, rounds: [Vec<Item>; 2], now: UnixMs) -> Vec<String> {
    let take_back: TakeBack = Arc::new(|broken| Err(anyhow::anyhow!("{broken}")));
    for items in rounds {
        advance_all(store, items, &take_back, now).await.unwrap();
    }
    all(store).unwrap()["x"].reached().map(|(host, _)| host.to_string()).collect()
}

#[tokio::test]
async fn a_host_that_is_off_does_not_stand_for_the_others() {
    let dir = tempfile::tempdir().unwrap();
    let store = fleet(dir.path()).await;
    let now = UnixMs(3 * 60 * 60_000);
    let others = (2..=4).map(|n| report_row(n, "1", ExporterState::Running, now));
    write(&store, others.collect()).await;
    let items = [vec![item("1")], vec![item("2"), item("1")]];
    assert_eq!(reached(&store, items, now).await, ["h2"]);
    store.close().await.unwrap();
}

#[tokio::test]
async fn a_host_that_the_version_is_not_made_for_does_not_stand_for_the_others() {
    let dir = tempfile::tempdir().unwrap();
    let store = fleet(dir.path()).await;
    let now = UnixMs(60_000);
    let of = |n, arch| report_row_on(arch, n, "1", ExporterState::Running, now);
    write(&store, vec![of(1, "aarch64"), of(2, "x86_64"), of(3, "x86_64")]).await;
    let newer = Item { arch: Arch::Amd64, ..item("2") };
    let items = [vec![item("1")], vec![newer, item("1")]];
    assert_eq!(reached(&store, items, now).await, ["h2"]);
    store.close().await.unwrap();
}

#[tokio::test]
async fn a_version_that_fails_on_the_first_host_is_left_by_all() {
    let dir = tempfile::tempdir().unwrap();
    let store = fleet(dir.path()).await;
    let take_back: TakeBack = Arc::new(|broken| {
        assert_eq!(broken.to_string(), "x 2 does not work on h1: all hosts run 1 again");
        let row = b"{}".to_vec().into();
        Ok(vec![Change::PutRow(Space::Bundle, rollback::key(&"2".repeat(4)).into(), row)])
    });
    let after = async |versions: &[&str], minutes: u64| {
        let items = versions.iter().map(|version| item(version)).collect();
        advance_all(&store, items, &take_back, UnixMs(minutes * 60_000)).await.unwrap();
        all(&store).unwrap()["x"].clone()
    };
    assert_eq!(after(&["1"], 1).await, VersionRollout::settled("1".into()));
    let begun = after(&["2", "1"], 2).await;
    let reached: Vec<_> = begun.reached().map(|(host, version)| (host.as_str(), version)).collect();
    assert_eq!(reached, [("h1", "2")]);
    write(&store, vec![report_row(1, "2", ExporterState::Failing, UnixMs(1))]).await;
    let failed = Failed {
        version: "2".into(),
        at: UnixMs(3 * 60_000),
        hosts: [("h1".to_owned(), "no such flag".to_owned())].into(),
    };
    let settled = VersionRollout { failed: Some(failed), ..VersionRollout::settled("1".into()) };
    assert_eq!(after(&["2", "1"], 3).await, settled);
    assert_eq!(after(&["2", "1"], 4).await, settled, "nobody tries it again by itself");
    store.close().await.unwrap();
}
