//! Every node asks all regions for itself every few seconds: so each portal shows them, and a node that
//! is cut off says that it is.

use super::{
    figures,
    line::{Line, LineSettings},
    state::RegionObservation,
    trouble::{Meaning, Trouble},
};
use futures_util::future::join_all;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use reqwest::Response;
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use tokio::time::{Instant, sleep_until, timeout};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_egress::outgoing::{Guard, Lookup, SecretValue};
use watchkeep_model::{Kind, Revision, UnixMs, cluster::DeclaredState, spec::Region};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task};

/// Between two looks.
const LOOK: Duration = Duration::from_secs(5);
/// For all that a region is asked at once, whatever becomes of its servers.
const PATIENCE: Duration = Duration::from_secs(10);
/// The same for what it need not say to be there.
const BESIDE: Duration = Duration::from_secs(7);

/// All regions as this node sees them.
pub struct Regions {
    pub(super) store: Store,
    secret: SecretValue,
    lookup: Lookup,
    lines: Mutex<BTreeMap<String, Arc<Line>>>,
    seen: Mutex<BTreeMap<String, RegionObservation>>,
}

/// On every node, polls all regions every few seconds, and at once when one is declared.
pub struct RegionPolling(pub Arc<Regions>);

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
        *last = Some((self.0.declared(), Instant::now() + LOOK));
        self.0.look().await;
        Ok(())
    }
}

impl Regions {
    /// Nobody is asked yet.
    #[must_use]
    pub fn new(store: Store, secret: SecretValue, lookup: Lookup) -> Self {
        Self { store, secret, lookup, lines: Mutex::default(), seen: Mutex::default() }
    }

    fn declared(&self) -> Vec<Revision> {
        self.store.state().of(Kind::Region).map(|region| region.revision).collect()
    }

    async fn look(&self) {
        let state = self.store.state();
        let names: Vec<&str> = state.of(Kind::Region).map(|region| region.name.as_str()).collect();
        let asked = names.iter().map(|name| self.ask(&state, name));
        join_all(asked).await;
        let is_there = |name: &String| names.contains(&name.as_str());
        lock(&self.lines).retain(|name, _| is_there(name));
        lock(&self.seen).retain(|name, _| is_there(name));
    }

    async fn ask(&self, state: &DeclaredState, name: &str) {
        let asked = async {
            let (_, line) = self.line(state, name)?;
            figures::ask(&line, BESIDE).await
        };
        let late = || Trouble::new(Meaning::Late, format!("{} s", PATIENCE.as_secs()));
        let answer = timeout(PATIENCE, asked).await.unwrap_or_else(|_| Err(late()));
        let mut seen = lock(&self.seen);
        let before = seen.remove(name).unwrap_or_default();
        let after = before.after(UnixMs(now_unix_ms()), answer);
        seen.insert(name.to_owned(), after);
    }

    /// What is declared of a region, and the way there.
    pub(super) fn line(
        &self,
        state: &DeclaredState,
        name: &str,
    ) -> Result<(Region, Arc<Line>), Trouble> {
        let region = state.get(Kind::Region, name).and_then(|it| it.spec_as::<Region>().ok());
        let region = region.ok_or_else(|| Trouble::new(Meaning::Broken, "it is not declared"))?;
        let token = (self.secret)(&region.token_secret);
        let token = token.map_err(|why| Trouble::new(Meaning::Secret, why))?;
        let made = LineSettings::of(&region, &token, Guard::of(state));
        let mut lines = lock(&self.lines);
        if let Some(line) = lines.get(name).filter(|line| line.made == made) {
            return Ok((region, Arc::clone(line)));
        }
        let line = Arc::new(Line::new(made, &token, &self.lookup)?);
        lines.insert(name.to_owned(), Arc::clone(&line));
        Ok((region, line))
    }

    /// The series of a region that are copied here, as Prometheus reads them.
    pub(super) async fn series(&self, name: &str) -> Result<Response, Trouble> {
        let (region, line) = self.line(&self.store.state(), name)?;
        let encoded = |text| utf8_percent_encode(text, NON_ALPHANUMERIC).to_string();
        let selectors = region.selectors().map(|text| format!("match%5B%5D={}", encoded(text)));
        let query = selectors.collect::<Vec<_>>().join("&");
        line.get("/prometheus/federate", &query).await
    }

    /// Regions by name, as they were when this node looked last.
    #[must_use]
    pub fn seen(&self) -> BTreeMap<String, RegionObservation> {
        lock(&self.seen).clone()
    }
}

fn lock<T>(of: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    of.lock().unwrap_or_else(PoisonError::into_inner)
}
