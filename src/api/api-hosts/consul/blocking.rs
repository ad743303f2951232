//! Consul's blocking queries: the response is delayed until its content changes.
//!
//! The index is that of the last change to the declared state, or of the last report that the response is built from; for
//! health, the index of the scrapes is added. A client with a lower index gets its response at once. Otherwise the
//! response is rebuilt after each relevant change, and sent when it differs. A higher index waits too, as in Consul:
//! nodes see a failed scrape at different times, and a client behind a load balancer must not spin.

use super::{checks, query::ConsulQuery, scrapes::ScrapeWatch};
use axum::{
    http::HeaderName,
    response::{IntoResponse, Response},
};
use serde::Serialize;
use std::{
    future::pending,
    time::{Duration, Instant},
};
use tokio::{
    sync::{mpsc, watch},
    time::{sleep, timeout},
};
use watchkeep_base::clock::now;
use watchkeep_model::{UnixMs, cluster::DeclaredState};
use watchkeep_store::{Event, command::Space};
use watchkeep_web::{auth::stream_auth::StreamAuth, deps::Deps, error::Problem};

/// The index that a response reflects.
pub(super) const INDEX: HeaderName = HeaderName::from_static("x-consul-index");
const LEADER: HeaderName = HeaderName::from_static("x-consul-knownleader");
const CONTACT: HeaderName = HeaderName::from_static("x-consul-lastcontact");
/// Services report all the time, so the reports within this time are handled together.
const DEBOUNCE: Duration = Duration::from_secs(2);

/// What a response depends on.
pub(super) enum Source<'a> {
    /// Declared objects.
    Declared,
    /// Also the checks of this service, and the scrapes if it has instances without a TTL check.
    Health(&'a str, Option<ScrapeWatch>),
}

/// A response's body at one moment.
pub(super) struct Snapshot<T> {
    pub(super) body: T,
    /// When the body may change without any event, because a TTL expires.
    pub(super) until: Option<UnixMs>,
    /// The index of the last report that it reflects.
    pub(super) index: u64,
    /// The index of the scrapes that it reflects.
    pub(super) scrape_index: u64,
}

impl<T> Snapshot<T> {
    /// A body that does not expire.
    pub(super) const fn of(body: T) -> Self {
        Self { body, until: None, index: 0, scrape_index: 0 }
    }
}

/// Responds with the result of `make`. If the client already has that index, waits for a change first, and then checks
/// that the client's rights are still the same.
pub(super) async fn respond<T: Serialize + PartialEq>(
    deps: &Deps,
    query: &ConsulQuery,
    source: Source<'_>,
    mut auth: StreamAuth,
    make: impl Fn(&Deps) -> Result<Snapshot<T>, Problem>,
) -> Result<Response, Problem> {
    let deadline = Instant::now() + query.timeout();
    let changes = deps.store.changes();
    let since = deps.unconfined_state().index;
    let make = || snapshot_with_index(deps, &make);
    let mut snapshot = make()?;
    if query.index >= Some(snapshot.index) {
        let (reports, scrapes) = match source {
            Source::Declared => (None, None),
            Source::Health(service, scrapes) => {
                (Some(Reports { events: deps.store.subscribe(since), service, deps }), scrapes)
            }
        };
        snapshot =
            wait_for_change(snapshot, ChangeSources { changes, reports, scrapes }, deadline, make)
                .await?;
        if !auth.is_valid() {
            return Err(Problem::sign_in(
                "the token counts no more, or has other rights: ask anew",
            ));
        }
    }
    let headers =
        [(INDEX, snapshot.index.to_string()), (LEADER, "true".into()), (CONTACT, "0".into())];
    Ok((headers, axum::Json(snapshot.body)).into_response())
}

/// Makes a snapshot with its index. The index is read first, so that the client does not miss a concurrent change. It
/// is never zero, which would mean "do not wait".
fn snapshot_with_index<T>(
    deps: &Deps,
    make: impl Fn(&Deps) -> Result<Snapshot<T>, Problem>,
) -> Result<Snapshot<T>, Problem> {
    let declared = *deps.store.changes().borrow();
    let snapshot = make(deps)?;
    Ok(Snapshot { index: snapshot.index.max(declared).max(1) + snapshot.scrape_index, ..snapshot })
}

/// The first snapshot whose body differs; at the deadline, the latest one.
async fn wait_for_change<T: PartialEq>(
    mut snapshot: Snapshot<T>,
    mut sources: ChangeSources<'_>,
    deadline: Instant,
    make: impl Fn() -> Result<Snapshot<T>, Problem>,
) -> Result<Snapshot<T>, Problem> {
    loop {
        let left = deadline.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Ok(snapshot);
        }
        let expires_in =
            snapshot.until.map_or(left, |at| Duration::from_millis(at.since(now()).max(1)));
        let has_event = timeout(left.min(expires_in), sources.next()).await.is_ok();
        if !has_event && left <= expires_in {
            return Ok(snapshot);
        }
        let next = make()?;
        let has_changed = next.body != snapshot.body;
        snapshot = next;
        if has_changed {
            return Ok(snapshot);
        }
    }
}

/// The events that may change a response.
struct ChangeSources<'a> {
    changes: watch::Receiver<u64>,
    reports: Option<Reports<'a>>,
    scrapes: Option<ScrapeWatch>,
}

impl ChangeSources<'_> {
    async fn next(&mut self) {
        let Self { changes, reports, scrapes } = self;
        let reported = async {
            match reports {
                Some(reports) => reports.next().await,
                None => pending().await,
            }
        };
        let scraped = async {
            match scrapes {
                Some(scrapes) => scrapes.changed().await,
                None => pending().await,
            }
        };
        tokio::select! {
            _ = changes.changed() => {}
            () = reported => {}
            () = scraped => {}
        }
    }
}

/// Reports of one service's checks.
struct Reports<'a> {
    events: mpsc::Receiver<Event>,
    service: &'a str,
    deps: &'a Deps,
}

impl Reports<'_> {
    /// Returns `DEBOUNCE` after a report.
    async fn next(&mut self) {
        loop {
            match self.events.recv().await {
                Some(event) if concerns(&event, self.service, &self.deps.unconfined_state()) => {
                    break;
                }
                Some(_) => {}
                None => pending().await,
            }
        }
        sleep(DEBOUNCE).await;
        while self.events.try_recv().is_ok() {}
    }
}

fn concerns(event: &Event, service: &str, state: &DeclaredState) -> bool {
    match event {
        Event::Changed { rows, .. } => rows.iter().any(|(space, key)| {
            *space == Space::Discovery && checks::is_of_service(key, service, state)
        }),
        Event::Resync { .. } => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::sync::atomic::{AtomicU32, Ordering};
    use watchkeep_base::eventually::PATIENCE;
    use watchkeep_model::{Kind, fixture};

    #[tokio::test]
    async fn without_a_change_a_response_is_rebuilt_only_when_it_expires() {
        let count_makes = async |lasts_ms: Option<u64>, wait: Duration| {
            let n_made = AtomicU32::new(0);
            let lasts = || lasts_ms.map(|ms| UnixMs(now().0 + ms));
            let make = || {
                let n_before = n_made.fetch_add(1, Ordering::Relaxed);
                Ok(Snapshot { until: lasts(), ..Snapshot::of(n_before) })
            };
            let first = Snapshot { until: lasts(), ..Snapshot::of(0) };
            let (_changes, changes) = watch::channel(1);
            let sources = ChangeSources { changes, reports: None, scrapes: None };
            let deadline = Instant::now() + wait;
            wait_for_change(first, sources, deadline, make).await.unwrap();
            n_made.into_inner()
        };
        assert_eq!(count_makes(None, Duration::from_millis(100)).await, 0);
        // The first new body equals the initial one.
        assert_eq!(count_makes(Some(10), PATIENCE).await, 2);
    }

    #[test]
    fn only_reports_of_its_own_service_wake_a_query() {
        let mut state = fixture::empty();
        for (name, job) in [("a", "web"), ("b", "db")] {
            let spec = json!({"job": job, "project": "shop", "targets": ["10.0.0.5:80"]});
            fixture::put(&mut state, Kind::Target, name, spec);
        }
        let wakes = |space, key: &'static str| {
            let rows = vec![(space, key.into())];
            concerns(&Event::Changed { index: 1, keys: Vec::new(), rows }, "web", &state)
        };
        assert!(wakes(Space::Discovery, "check/a/service:a"));
        assert!(!wakes(Space::Discovery, "check/b/service:b"));
        assert!(!wakes(Space::Host, "check/a/service:a"));
    }
}
