//! Stores the hosts' reports, one row per host. Any node accepts them.

use super::{
    HostService,
    location::{self, Location},
    roster,
};
use axum::{Extension, Json, extract::State, http::StatusCode};
use bytes::Bytes;
use std::{net::IpAddr, sync::Arc, time::Duration};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_membership as membership;
use watchkeep_model::{
    HostId, UnixMs,
    host::{Life, Report, StoredHost, node_row},
};
use watchkeep_peer::host::From;
use watchkeep_store::{
    Store,
    command::{Change, Space},
};

const DEADLINE: Duration = Duration::from_secs(5);
/// Rate limit, so that a misbehaving host cannot fill the log.
const MIN_INTERVAL_MS: u64 = 1_000;
/// Effectively unlimited.
const MAX_ROWS: usize = 100_000;

pub(super) async fn clock() -> Json<UnixMs> {
    Json(UnixMs(now_unix_ms()))
}

/// Stores a report if it has changed.
pub(super) async fn receive(
    State(service): State<Arc<HostService>>,
    Extension(host): Extension<HostId>,
    Extension(From(from)): Extension<From>,
    report: Bytes,
) -> StatusCode {
    let Ok(report) = serde_json::from_slice::<Report>(&report) else {
        return StatusCode::BAD_REQUEST;
    };
    match accept(&service, host, from.ip().to_canonical(), report.bounded()).await {
        Ok(status) => status,
        Err(error) => {
            tracing::warn!(%host, error = format!("{error:#}"), "what a host says is not kept");
            StatusCode::SERVICE_UNAVAILABLE
        }
    }
}

async fn accept(
    service: &HostService,
    host: HostId,
    from: IpAddr,
    report: Report,
) -> anyhow::Result<StatusCode> {
    let store = &service.store;
    match location::follow(service, host, from, &report.addresses).await? {
        Location::Declared => store_report(store, host, from, report).await,
        Location::Clone => {
            let twin = |at| Some(Life { life: report.life, from, at });
            let now = UnixMs(now_unix_ms());
            let is_due = |known: &StoredHost| {
                known.twin.as_ref().is_none_or(|it| now.since(it.at) >= 60 * MIN_INTERVAL_MS)
            };
            if let Some(known) = stored(store, host)?.filter(is_due) {
                put(store, host, &StoredHost { twin: twin(now), ..known }).await?;
            }
            Ok(StatusCode::NO_CONTENT)
        }
        Location::Lost(reason) => {
            store_report(store, host, from, Report { trouble: Some(reason), ..report }).await?;
            // So that the agent reports again soon.
            Ok(StatusCode::CONFLICT)
        }
    }
}

async fn store_report(
    store: &Store,
    host: HostId,
    from: IpAddr,
    report: Report,
) -> anyhow::Result<StatusCode> {
    let known = stored(store, host)?;
    let now = UnixMs(now_unix_ms());
    if known.as_ref().is_some_and(|known| now.0.abs_diff(known.at.0) < MIN_INTERVAL_MS) {
        return Ok(StatusCode::TOO_MANY_REQUESTS);
    }
    if let Some(row) = StoredHost::after(known.as_ref(), report, from, now) {
        put(store, host, &row).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

pub(super) fn stored(store: &Store, host: HostId) -> anyhow::Result<Option<StoredHost>> {
    Ok(store.row(Space::Host, &key(host))?.and_then(|(_, row)| serde_json::from_slice(&row).ok()))
}

async fn put(store: &Store, host: HostId, row: &StoredHost) -> anyhow::Result<()> {
    let put = Change::PutRow(Space::Host, key(host), serde_json::to_vec(row)?.into());
    let write = membership::command(format!("host/{host}"), String::new(), Vec::new(), vec![put]);
    store.write(write?, DEADLINE).await?;
    Ok(())
}

fn key(host: HostId) -> Bytes {
    host.to_string().into()
}

/// Deletes the reports of deleted hosts.
pub(super) async fn sweep(store: &Store) -> anyhow::Result<()> {
    let rows = store.rows(Space::Host, b"", MAX_ROWS)?.into_iter();
    // Every host with a row was declared before the row was written.
    store.barrier(DEADLINE).await?;
    let state = store.state();
    let declared = roster::hosts(&state);
    let nodes: Vec<String> = state.members.keys().map(|node| node_row(*node)).collect();
    let is_gone = |key: &Bytes| {
        if nodes.iter().any(|node| node.as_bytes() == key) {
            return false;
        }
        let host = str::from_utf8(key).ok().and_then(|text| text.parse().ok());
        host.is_none_or(|host: HostId| !declared.contains(&host))
    };
    let gone = rows.map(|(key, ..)| key).filter(is_gone);
    let changes: Vec<Change> = gone.map(|key| Change::DeleteRow(Space::Host, key)).collect();
    if !changes.is_empty() {
        let why = "hosts that are declared no more".to_owned();
        let write = membership::command("system".to_owned(), why, Vec::new(), changes)?;
        store.write(write, DEADLINE).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{Kind, label::Labels};
    use watchkeep_store::testing;

    fn stored(store: &Store, host: HostId) -> Option<StoredHost> {
        super::stored(store, host).unwrap()
    }

    #[tokio::test]
    async fn a_report_is_kept_until_its_host_is_gone() {
        let dir = tempfile::tempdir().unwrap();
        let store = testing::single(dir.path()).await;
        let one = HostId(1);
        let other = HostId(2);
        let report = Report { os: "Debian".into(), ..Report::default() };
        for host in [one, other] {
            let from = [10, 0, 0, 1].into();
            assert_eq!(store_report(&store, host, from, report.clone()).await.unwrap(), 204);
            assert_eq!(store_report(&store, host, from, report.clone()).await.unwrap(), 429);
        }
        assert_eq!(stored(&store, one).unwrap().report, report);
        let spec = serde_json::json!({"agent": other.to_string(), "address": "10.0.0.2"});
        let name = "db-2".parse().unwrap();
        let put = Change::Put { kind: Kind::Host, name, labels: Labels::new(), spec };
        let write = membership::command("test".into(), String::new(), Vec::new(), vec![put]);
        store.write(write.unwrap(), DEADLINE).await.unwrap();
        sweep(&store).await.unwrap();
        assert!(stored(&store, one).is_none() && stored(&store, other).is_some());
        store.close().await.unwrap();
    }
}
