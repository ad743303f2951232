//! Blocking queries: an answer that waits until it is another one.
//!
//! The index is that of the last change of what is declared, or of the last report that the response is made of;
//! for health, that of the scrapes is added. A client with a lower index gets its response at once. Otherwise the
//! response is made again after each change that concerns it, and sent when it differs. A higher index waits too, as in
//! Consul: nodes see a failed scrape at different times, and a client behind a load balancer must not spin.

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

/// As of which an answer is true.
pub(super) const INDEX: HeaderName = HeaderName::from_static("x-consul-index");
const LEADER: HeaderName = HeaderName::from_static("x-consul-knownleader");
const CONTACT: HeaderName = HeaderName::from_static("x-consul-lastcontact");
/// Services report again and again: what comes within this time is looked at once.
const GATHER: Duration = Duration::from_secs(2);

/// What an answer is made of.
pub(super) enum Source<'a> {
    /// Declared objects.
    Declared,
    /// Also the checks of this service, and the scrapes if it has instances without a TTL check.
    Health(&'a str, Option<ScrapeWatch>),
}

/// An answer as of now.
pub(super) struct Snapshot<T> {
    pub(super) body: T,
    /// Then it may be another one although nothing has changed: checks grow old.
    pub(super) until: Option<UnixMs>,
    /// Of the last report that it is made of.
    pub(super) index: u64,
    /// Of the scrapes that it is made of.
    pub(super) scrape_index: u64,
}

impl<T> Snapshot<T> {
    /// One that only a change can make another one.
    pub(super) const fn of(body: T) -> Self {
        Self { body, until: None, index: 0, scrape_index: 0 }
    }
}

/// Answers with what `make` gives, once that is wanted and to whom it was when the wait began.
pub(super) async fn answer<T: Serialize + PartialEq>(
    deps: &Deps,
    asked: &ConsulQuery,
    source: Source<'_>,
    mut lasting: StreamAuth,
    make: impl Fn(&Deps) -> Result<Snapshot<T>, Problem>,
) -> Result<Response, Problem> {
    let until = Instant::now() + asked.patience();
    let (changes, since) = (deps.store.changes(), deps.unconfined_state().index);
    let make = || as_of(deps, &make);
    let mut made = make()?;
    if asked.index >= Some(made.index) {
        let (reports, scrapes) = match source {
            Source::Declared => (None, None),
            Source::Health(service, scrapes) => {
                (Some(Reports { events: deps.store.subscribe(since), service, deps }), scrapes)
            }
        };
        made = other(made, ChangeSources { changes, reports, scrapes }, until, make).await?;
        if !lasting.is_valid() {
            return Err(Problem::sign_in(
                "the token counts no more, or has other rights: ask anew",
            ));
        }
    }
    let headers = [(INDEX, made.index.to_string()), (LEADER, "true".into()), (CONTACT, "0".into())];
    Ok((headers, axum::Json(made.body)).into_response())
}

/// An answer with its index, which is read first: what changes meanwhile is news to whoever gets it. Never zero,
/// which would mean "do not wait".
fn as_of<T>(
    deps: &Deps,
    make: impl Fn(&Deps) -> Result<Snapshot<T>, Problem>,
) -> Result<Snapshot<T>, Problem> {
    let declared = *deps.store.changes().borrow();
    let made = make(deps)?;
    Ok(Snapshot { index: made.index.max(declared).max(1) + made.scrape_index, ..made })
}

/// The first answer that is not the one that was made; the same as of then where there was none until then.
async fn other<T: PartialEq>(
    mut made: Snapshot<T>,
    mut news: ChangeSources<'_>,
    until: Instant,
    make: impl Fn() -> Result<Snapshot<T>, Problem>,
) -> Result<Snapshot<T>, Problem> {
    loop {
        let left = until.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Ok(made);
        }
        let same = made.until.map_or(left, |at| Duration::from_millis(at.since(now()).max(1)));
        let is_news = timeout(left.min(same), news.next()).await.is_ok();
        if !is_news && left <= same {
            return Ok(made);
        }
        let next = make()?;
        let is_other = next.body != made.body;
        made = next;
        if is_other {
            return Ok(made);
        }
    }
}

/// What may make an answer another one.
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
    /// Returns some time after one.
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
        sleep(GATHER).await;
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
    async fn without_a_change_an_answer_is_made_again_only_when_it_has_grown_old() {
        let made = async |lasts_ms: Option<u64>, patience: Duration| {
            let n_made = AtomicU32::new(0);
            let lasts = || lasts_ms.map(|ms| UnixMs(now().0 + ms));
            let make = || {
                let n_before = n_made.fetch_add(1, Ordering::Relaxed);
                Ok(Snapshot { until: lasts(), ..Snapshot::of(n_before) })
            };
            let first = Snapshot { until: lasts(), ..Snapshot::of(0) };
            let (_changes, changes) = watch::channel(1);
            let news = ChangeSources { changes, reports: None, scrapes: None };
            let until = Instant::now() + patience;
            other(first, news, until, make).await.unwrap();
            n_made.into_inner()
        };
        assert_eq!(made(None, Duration::from_millis(100)).await, 0);
        // The first that is made is as the one before it.
        assert_eq!(made(Some(10), PATIENCE).await, 2);
    }

    #[test]
    fn only_reports_of_its_own_service_wake_an_answer() {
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
