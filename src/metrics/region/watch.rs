//! Every node polls all regions itself, so that every portal can show them and a partitioned node reports its own
//! view.

use super::{
    client::{ClientSettings, RegionClient},
    error::{ErrorKind, RegionError},
    figures,
    obstacle::RegionObstacle,
    state::RegionObservation,
};
use futures_util::future::join_all;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use reqwest::Response;
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use tokio::{
    sync::Notify,
    time::{Instant, sleep_until, timeout},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_egress::outgoing::{Guard, Lookup, SecretValue};
use watchkeep_model::{Kind, Revision, UnixMs, cluster::DeclaredState, spec::Region};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_secs(5);
/// For one whole poll of a region, across all its servers.
const POLL_TIMEOUT: Duration = Duration::from_secs(10);
/// For the optional lists of alerts and receipts.
const LIST_TIMEOUT: Duration = Duration::from_secs(7);

/// All regions as this node sees them.
pub struct Regions {
    pub(super) store: Store,
    secret: SecretValue,
    lookup: Lookup,
    clients: Mutex<BTreeMap<String, Arc<RegionClient>>>,
    observations: Mutex<BTreeMap<String, RegionObservation>>,
    polled: Notify,
}

/// On every node, polls all regions every few seconds, and at once when one is declared.
pub struct RegionPolling(pub Arc<Regions>);

#[async_trait]
impl Task for RegionPolling {
    type State = Option<(Vec<Revision>, Instant)>;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, last: &mut Option<(Vec<Revision>, Instant)>) {
        let (Some((declared, next)), regions) = (last, &self.0) else { return };
        let mut changes = regions.store.changes();
        while regions.declared() == *declared && Instant::now() < *next {
            tokio::select! {
            () = sleep_until(*next) => {}
            Ok(()) = changes.changed() => {}
            }
        }
    }

    async fn round(&mut self, last: &mut Option<(Vec<Revision>, Instant)>) -> RoundResult {
        *last = Some((self.0.declared(), Instant::now() + INTERVAL));
        self.0.poll_all().await;
        Ok(())
    }
}

impl Regions {
    #[must_use]
    pub fn new(store: Store, secret: SecretValue, lookup: Lookup) -> Self {
        Self {
            store,
            secret,
            lookup,
            clients: Mutex::default(),
            observations: Mutex::default(),
            polled: Notify::new(),
        }
    }

    fn declared(&self) -> Vec<Revision> {
        self.store.state().of(Kind::Region).map(|region| region.revision).collect()
    }

    async fn poll_all(&self) {
        let state = self.store.state();
        let names: Vec<&str> = state.of(Kind::Region).map(|region| region.name.as_str()).collect();
        let polling = names.iter().map(|name| self.poll(&state, name));
        join_all(polling).await;
        let is_declared = |name: &String| names.contains(&name.as_str());
        lock(&self.clients).retain(|name, _| is_declared(name));
        lock(&self.observations).retain(|name, _| is_declared(name));
    }

    async fn poll(&self, state: &DeclaredState, name: &str) {
        let polling = async {
            let (_, client) = self.client(state, name)?;
            figures::fetch(&client, LIST_TIMEOUT).await
        };
        let timed_out =
            || RegionError::new(ErrorKind::Timeout, format!("{} s", POLL_TIMEOUT.as_secs()));
        let result = timeout(POLL_TIMEOUT, polling).await.unwrap_or_else(|_| Err(timed_out()));
        let mut observations = lock(&self.observations);
        let before = observations.remove(name).unwrap_or_default();
        let after = before.after(UnixMs(now_unix_ms()), result);
        observations.insert(name.to_owned(), after);
        self.polled.notify_waiters();
    }

    /// Why a region is missing from queries over all regions, as of its last poll.
    #[must_use]
    pub fn obstacle(&self, name: &str) -> Option<RegionObstacle> {
        lock(&self.observations).get(name)?.obstacle()
    }

    /// Where people open a region's portal, without a trailing slash.
    #[must_use]
    pub fn portal(&self, name: &str, region: &Region) -> String {
        let observations = lock(&self.observations);
        let polled =
            observations.get(name).and_then(|it| it.last_status.as_ref()?.1.portal.as_ref());
        polled.or(region.servers.first()).map_or("", |it| it.trim_end_matches('/')).to_owned()
    }

    pub(super) fn is_unreachable(&self, name: &str) -> bool {
        self.obstacle(name) == Some(RegionObstacle::Lost)
    }

    /// Distinguishes a slow query from one that waits for a region that is gone.
    pub(super) async fn until_unreachable(&self, name: &str) {
        loop {
            let polled = self.polled.notified();
            if self.is_unreachable(name) {
                return;
            }
            polled.await;
        }
    }

    /// A region's spec and client.
    pub(super) fn client(
        &self,
        state: &DeclaredState,
        name: &str,
    ) -> Result<(Region, Arc<RegionClient>), RegionError> {
        let region = state.spec::<Region>(name).cloned();
        let region =
            region.ok_or_else(|| RegionError::new(ErrorKind::Broken, "it is not declared"))?;
        let token = (self.secret)(&region.token_secret);
        let token =
            token.map_err(|error| RegionError::new(ErrorKind::Secret, error.to_string()))?;
        let settings = ClientSettings::of(&region, &token, Guard::of(state));
        let mut clients = lock(&self.clients);
        if let Some(client) = clients.get(name).filter(|client| client.settings == settings) {
            return Ok((region, Arc::clone(client)));
        }
        let client = Arc::new(RegionClient::new(settings, &token, &self.lookup)?);
        clients.insert(name.to_owned(), Arc::clone(&client));
        Ok((region, client))
    }

    /// The region's federated series, in Prometheus' exposition format.
    pub(super) async fn series(&self, name: &str) -> Result<Response, RegionError> {
        let (region, client) = self.client(&self.store.state(), name)?;
        let encoded = |text| utf8_percent_encode(text, NON_ALPHANUMERIC).to_string();
        let selectors = region.selectors().map(|text| format!("match%5B%5D={}", encoded(text)));
        let query = selectors.collect::<Vec<_>>().join("&");
        client.get("/prometheus/federate", &query).await
    }

    /// The latest observation of each region, by name.
    #[must_use]
    pub fn observations(&self) -> BTreeMap<String, RegionObservation> {
        lock(&self.observations).clone()
    }
}

fn lock<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
