//! `/api/v1/events`: a stream (SSE) that says what changed, not how; clients then read again what they show. Each event
//! has the log index as its id, so that a client can resume without a gap. Heartbeats are real events, since browsers
//! do not pass SSE comments to the page, and a frozen node keeps its connections open.

use axum::{
    http::HeaderMap,
    response::{
        IntoResponse as _, Response,
        sse::{Event, KeepAlive, Sse},
    },
};
use futures_util::{StreamExt as _, stream};
use serde::Serialize;
use std::{collections::BTreeSet, convert::Infallible, time::Duration};
use tokio::{
    sync::{mpsc, watch},
    time::Instant,
};
use watchkeep_access::{Policy, Visibility};
use watchkeep_model::{Revision, resource::Key, spec::RoleName};
use watchkeep_store::{Event as StoreEvent, command::Space};
use watchkeep_web::{
    auth::stream_auth::StreamAuth, deps::Deps, error::Problem, extract::ScopedDeps,
    router::GuardedRouter, routes,
};

/// A stream ends after this time, and the client reconnects with its last id. It ends sooner if the client's rights
/// change.
const LIFETIME: Duration = Duration::from_secs(600);
/// The interval of heartbeats. The portal calls a node frozen after twice as long
/// (`SILENCE_MS` in `assets/ui/src/api/live.ts`).
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(2);
/// Changes within this time are merged into one event.
const COALESCE: Duration = Duration::from_millis(100);

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(events))
}

/// What changed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub(crate) struct LiveEvent {
    /// Plurals of kinds, `alerts`, `rules` (their states), `receipts`, `members`, `status`; `*` =
    /// read everything again.
    topics: BTreeSet<String>,
    /// Objects that changed: `target/web-1`.
    keys: BTreeSet<String>,
    /// The log index of the change; none for `status`, which is not in the log.
    index: Option<String>,
}

/// Changes as they happen (`text/event-stream`; resumes with `Last-Event-ID`).
///
/// While nothing changes, an event `alive` without topics comes every two seconds.
#[utoipa::path(get, path = "/api/v1/events", tag = "cluster",
    responses((status = 200, description = "Server-sent events", body = LiveEvent, content_type = "text/event-stream")))]
async fn events(
    ScopedDeps(deps): ScopedDeps,
    auth: StreamAuth,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let since = match headers.get("last-event-id").map(|value| value.to_str()) {
        None => deps.store.raft().borrow().applied,
        Some(text) => text
            .ok()
            .and_then(|text| text.parse().ok())
            .ok_or_else(|| Problem::malformed("Last-Event-ID must be a number"))?,
    };
    let source = Source::new(&deps, auth, since);
    let stream = stream::unfold(source, |mut source| async move {
        let event = source.next().await?;
        Some((Ok::<_, Infallible>(event), source))
    });
    let heartbeat = Event::default().event("alive").json_data(LiveEvent::default());
    let heartbeat = heartbeat.map_err(|error| Problem::internal(error.to_string()))?;
    // Send the first heartbeat at once, so that the client knows to expect them.
    let first = heartbeat.clone();
    let stream = stream::once(async { Ok(first) }).chain(stream);
    let keep_alive = KeepAlive::new().interval(HEARTBEAT_INTERVAL).event(heartbeat);
    let mut response = Sse::new(stream).keep_alive(keep_alive).into_response();
    let no = axum::http::HeaderValue::from_static("no");
    response.headers_mut().insert("x-accel-buffering", no);
    Ok(response)
}

struct Source {
    deps: Deps,
    auth: StreamAuth,
    first: bool,
    /// The client has seen an index that this cluster never had (it was restored), so it must read everything again.
    needs_resync: bool,
    changes: mpsc::Receiver<StoreEvent>,
    nodes: watch::Receiver<u64>,
    end: Instant,
}

impl Source {
    fn new(deps: &Deps, auth: StreamAuth, since: u64) -> Self {
        let mut nodes = deps.cluster.changed();
        nodes.mark_unchanged();
        // A node that is only behind its peers takes this for a restore, too: reading once more
        // than needed is harmless.
        let newest = deps.store.raft().borrow().last_log;
        Self {
            deps: deps.clone(),
            auth,
            first: true,
            needs_resync: since > newest,
            changes: deps.store.subscribe(since.min(newest)),
            nodes,
            end: Instant::now() + LIFETIME,
        }
    }

    /// The next event; `None` ends the stream.
    async fn next(&mut self) -> Option<Event> {
        if std::mem::take(&mut self.first) {
            return Some(Event::default().retry(Duration::from_secs(3)).comment("watchkeep"));
        }
        if std::mem::take(&mut self.needs_resync) {
            let topics = ["*".to_owned()].into();
            let live = LiveEvent { topics, ..LiveEvent::default() };
            return Event::default().event("change").json_data(&live).ok();
        }
        loop {
            let live = tokio::select! {
                () = tokio::time::sleep_until(self.end) => return None,
                () = self.auth.expiry() => match self.auth.is_valid() {
                    true => continue,
                    false => return None,
                },
                change = self.changes.recv() => self.gather(change?).await?,
                moved = self.nodes.changed() => {
                    moved.ok()?;
                    tokio::time::sleep(COALESCE).await;
                    self.nodes.mark_unchanged();
                    if !self.auth.is_valid_after(&[]) {
                        return None;
                    }
                    LiveEvent { topics: ["status".to_owned()].into(), ..Default::default() }
                }
            };
            if live.topics.is_empty() {
                continue;
            }
            let mut event = Event::default().event("change");
            if let Some(index) = &live.index {
                event = event.id(index);
            }
            return event.json_data(&live).ok();
        }
    }

    /// Merges all changes within [`COALESCE`] into one event; `None` if the client's rights have changed.
    async fn gather(&mut self, first: StoreEvent) -> Option<LiveEvent> {
        let until = Instant::now() + COALESCE;
        let mut burst = vec![first];
        while let Ok(Some(change)) = tokio::time::timeout_at(until, self.changes.recv()).await {
            burst.push(change);
        }
        if !self.auth.is_valid_after(&burst) {
            return None;
        }
        let visibility = self.deps.visibility(self.auth.identity());
        let mut live = LiveEvent::default();
        let was_visible = |index: u64, key: &Key| was_visible(&self.deps, &visibility, index, key);
        burst.into_iter().for_each(|change| live.add(change, &visibility, was_visible));
        Some(live)
    }
}

/// Whether an object that is hidden now was visible before or after the change at `index`: it was deleted or moved to
/// another project. False if the history no longer has the change.
fn was_visible(deps: &Deps, visibility: &Visibility, index: u64, key: &Key) -> bool {
    let entries = deps.store.history_of(Revision(index)).unwrap_or_default();
    let entries = entries.iter().filter(|entry| entry.key == *key);
    entries.flat_map(|entry| [&entry.before, &entry.after]).flatten().any(|it| visibility.sees(it))
}

impl LiveEvent {
    /// Adds the parts of a change that the client may see, or could see before it.
    fn add(
        &mut self,
        change: StoreEvent,
        visibility: &Visibility,
        was_visible: impl Fn(u64, &Key) -> bool,
    ) {
        match change {
            StoreEvent::Resync { index } => {
                self.topics.insert("*".into());
                self.index = Some(index.to_string());
            }
            StoreEvent::Changed { index, keys, rows } => {
                for key in keys.iter().filter(|key| visibility.sees_some(key.kind)) {
                    if visibility.sees_key(key) {
                        self.keys.insert(key.to_string());
                    } else if !was_visible(index, key) {
                        continue;
                    }
                    self.topics.insert(key.kind.plural().into());
                }
                let topics = rows.iter().flat_map(|(space, _)| topics(*space));
                self.topics.extend(topics.map(|topic| (*topic).to_owned()));
                self.index = Some(index.to_string());
            }
        }
    }
}

/// The topics for a space of rows, if clients show any of its data.
const fn topics(space: Space) -> &'static [&'static str] {
    match space {
        Space::Episode | Space::Care => &["alerts"],
        Space::AlertLog => &["alerts", "rules"],
        Space::Delivery | Space::Receipt => &["receipts"],
        Space::Member | Space::Cluster | Space::Standing => &["members"],
        Space::Fault => &["status"],
        // A host's report includes the state of its exporters.
        Space::Host => &["hosts", "exporters"],
        Space::Deployment | Space::Renewal => &["exporters"],
        Space::Job => &["jobs"],
        Space::Upgrade => &["upgrade"],
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use watchkeep_model::{
        Kind, UnixMs,
        cluster::{ClusterMeta, DeclaredState},
    };
    use watchkeep_scope::{Access, ScopeCache};

    fn changed(index: u64, kind: Kind, space: Space) -> StoreEvent {
        let key = Key { kind, name: "a".parse().unwrap() };
        StoreEvent::Changed { index, keys: vec![key], rows: vec![(space, "x".into())] }
    }

    fn never(_: u64, _: &Key) -> bool {
        false
    }

    /// What a client with this role in all projects sees.
    fn visibility(role: RoleName) -> Visibility {
        let meta = ClusterMeta {
            cluster_id: "00".into(),
            name: "test".into(),
            formed: UnixMs(1),
            feature_level: 1,
            settled: None,
            usage: None,
        };
        let (members, resources) = Default::default();
        let whole =
            DeclaredState { index: 1, meta, members, resources, derived: Default::default() };
        Visibility::new(Access::everywhere(role), whole.into(), ScopeCache::default())
    }

    #[test]
    fn a_burst_becomes_one_event_with_the_last_index() {
        let mut live = LiveEvent::default();
        live.add(changed(7, Kind::Target, Space::Episode), &visibility(RoleName::Viewer), never);
        live.add(changed(9, Kind::Target, Space::Session), &visibility(RoleName::Viewer), never);
        assert_eq!(live.index.as_deref(), Some("9"));
        assert_eq!(Vec::from_iter(live.topics), ["alerts", "targets"]);
        assert_eq!(Vec::from_iter(live.keys), ["target/a"]);
    }

    #[test]
    fn a_change_of_an_alert_state_is_one_of_alerts_and_rules() {
        let mut live = LiveEvent::default();
        let rows = vec![(Space::AlertLog, "x".into()), (Space::AlertState, "x".into())];
        let change = StoreEvent::Changed { index: 1, keys: vec![], rows };
        live.add(change, &visibility(RoleName::Viewer), never);
        assert_eq!(Vec::from_iter(live.topics), ["alerts", "rules"]);
    }

    #[test]
    fn a_hosts_report_also_announces_exporters() {
        let mut live = LiveEvent::default();
        let rows = vec![(Space::Host, "x".into())];
        let change = StoreEvent::Changed { index: 1, keys: vec![], rows };
        live.add(change, &visibility(RoleName::Viewer), never);
        assert_eq!(Vec::from_iter(live.topics), ["exporters", "hosts"]);
    }

    #[test]
    fn accounts_are_not_announced_to_viewers() {
        let mut live = LiveEvent::default();
        live.add(changed(1, Kind::User, Space::Credential), &visibility(RoleName::Viewer), never);
        assert!(live.topics.is_empty() && live.keys.is_empty());
        live.add(changed(2, Kind::User, Space::Credential), &visibility(RoleName::Admin), never);
        assert!(live.keys.contains("user/a"));
    }
}
