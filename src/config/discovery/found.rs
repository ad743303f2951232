//! Automatically monitors services detected on hosts, if the settings list their pack. This happens once per host
//! and pack: if a user removes the monitoring, it stays removed until the host is deleted.

use super::{
    refused::{Basis, RefusalCache, why},
    writes::{DEADLINE, Failure, begin, write},
};
use bytes::Bytes;
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use watchkeep_admission::{Admission, Expect, Put, Request, pack_alerts};
use watchkeep_model::{
    Kind, Name, Resource, cluster::DeclaredState, host::StoredHost, language::Language,
    name::NameError, spec::Host,
};
use watchkeep_pack::{Coverage, DetectedService, FieldKind, InputValue, Packs};
use watchkeep_store::{
    Store,
    command::{Change, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_secs(30);
/// Prefix of the rows that mark a service as already handled.
const MARKER_PREFIX: &str = "found/";
/// Effectively unlimited.
const MAX_ROWS: usize = 1_000_000;

/// On the leader, declares monitoring for detected services.
#[derive(Clone)]
pub struct Finder {
    pub store: Store,
    pub admission: Admission,
}

/// Key of the row that marks the service as handled.
fn key(host: &Name, found: &DetectedService) -> String {
    format!("{MARKER_PREFIX}{host}/{}", found.pack.name)
}

#[async_trait]
impl Task for Finder {
    type State = RefusalCache;

    async fn wait(&mut self, _: &mut RefusalCache) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, refused: &mut RefusalCache) -> RoundResult {
        self.declare_detected(refused).await
    }
}

impl Finder {
    /// Declares monitoring for newly detected services.
    pub async fn declare_detected(&self, refused: &mut RefusalCache) -> Result<(), Failure> {
        let settings = self.store.state().settings().clone();
        let language = settings.language.unwrap_or_default();
        let mut missing = Vec::new();
        if !settings.monitor.is_empty() {
            self.remove_stale_markers().await?;
            let (me, packs) = (self.clone(), settings.monitor);
            missing = tokio::task::spawn_blocking(move || me.missing(&packs)).await??;
        }
        let wanted = missing.iter().map(|(host, found)| key(&host.name, found)).collect();
        refused.retain(&wanted);
        for (host, found) in missing {
            self.monitor(&host, found, language, refused).await?;
        }
        refused.report(&self.store).await
    }

    /// Removes the markers of deleted hosts: a new host with the same name is a different host.
    async fn remove_stale_markers(&self) -> Result<(), Failure> {
        let me = self.clone();
        let rows = tokio::task::spawn_blocking(move || me.marker_keys()).await??;
        if rows.is_empty() {
            return Ok(());
        }
        // Every host with a row was declared before the row was written.
        self.store.barrier(DEADLINE).await?;
        let state = self.store.state();
        let is_gone = |key: &Bytes| {
            let host = str::from_utf8(&key[MARKER_PREFIX.len()..])
                .ok()
                .and_then(|key| key.split('/').next());
            host.is_none_or(|host| state.get(Kind::Host, host).is_none())
        };
        let gone = rows.into_iter().filter(is_gone);
        let changes: Vec<Change> =
            gone.map(|key| Change::DeleteRow(Space::Discovery, key)).collect();
        match changes.is_empty() {
            true => Ok(()),
            false => write(&self.store, "hosts are gone", None, changes).await,
        }
    }

    /// Keys of all marker rows.
    fn marker_keys(&self) -> Result<Vec<Bytes>, Failure> {
        let rows =
            self.store.rows(Space::Discovery, MARKER_PREFIX.as_bytes(), MAX_ROWS)?.into_iter();
        Ok(rows
            .map(|(key, ..)| key)
            .take_while(|key| key.starts_with(MARKER_PREFIX.as_bytes()))
            .collect())
    }

    /// Detected services of these packs that are not monitored and have no marker.
    fn missing(&self, packs: &[String]) -> Result<Vec<(Resource, DetectedService)>, Failure> {
        let state = self.store.state();
        let monitored = Coverage::of(state.clone(), Packs::of(&state));
        let mut missing = Vec::new();
        for host in state.of(Kind::Host) {
            let agent = &host.try_spec::<Host>()?.agent;
            let Some((_, row)) = self.store.row(Space::Host, agent.as_bytes())? else { continue };
            let Ok(stored) = serde_json::from_slice::<StoredHost>(&row) else { continue };
            for found in monitored.missing(host, &stored.report.listening) {
                let is_wanted = packs.iter().any(|pack| pack == found.pack.name.as_str());
                let key = key(&host.name, &found);
                if is_wanted && self.store.row(Space::Discovery, key.as_bytes())?.is_none() {
                    missing.push((host.clone(), found));
                }
            }
        }
        Ok(missing)
    }

    async fn monitor(
        &self,
        host: &Resource,
        found: DetectedService,
        language: Language,
        refused: &mut RefusalCache,
    ) -> Result<(), Failure> {
        let (key, pack, state) = (key(&host.name, &found), found.pack.clone(), self.store.state());
        let puts = match declare(host, found, language, &state) {
            Ok(Some(mut puts)) => {
                pack_alerts::withhold(&self.store, &pack, &mut puts)?;
                Ok(puts)
            }
            Ok(None) => return Ok(()),
            Err(error) => Err(error.to_string()),
        };
        let basis = Basis::of(&state, host, puts.as_deref().unwrap_or_default());
        if !refused.is_due(&key, &basis, Instant::now()) {
            return Ok(());
        }
        let why = match puts {
            Ok(puts) => {
                self.submit(&key, puts, format!("{} was found on {}", pack.name, host.name)).await?
            }
            Err(why) => Some(why),
        };
        let why =
            why.map(|why| format!("{} was found there and cannot be monitored: {why}", pack.name));
        refused.record_attempt(key, &host.name, basis, why, Instant::now());
        Ok(())
    }

    /// Writes the objects and the marker. Returns the reason if admission refused them.
    async fn submit(
        &self,
        key: &str,
        puts: Vec<Put>,
        reason: String,
    ) -> Result<Option<String>, Failure> {
        let (request, note) = begin(reason);
        let marker = Change::PutRow(Space::Discovery, key.to_owned().into(), "{}".into());
        let rows = vec![(&note).into(), marker];
        let outcome = self.admission.submit(Request { puts, rows, ..request }, DEADLINE).await?;
        Ok(outcome.written.is_none().then(|| why(&outcome)))
    }
}

/// The objects that monitor a service; `None` if the pack needs input from a user.
fn declare(
    host: &Resource,
    found: DetectedService,
    language: Language,
    state: &DeclaredState,
) -> Result<Option<Vec<Put>>, NameError> {
    let pack = found.pack;
    let known = found.values.into_iter().map(|(field, text)| (field, InputValue::One(text)));
    let mut values: BTreeMap<String, InputValue> = known.collect();
    for field in pack.fields.iter().filter(|field| !field.optional) {
        let given = match field.kind {
            FieldKind::Hosts => Some(InputValue::Many(vec![host.name.to_string()])),
            FieldKind::Project => host.labels.get("project").cloned().map(InputValue::One),
            _ => None,
        };
        values.extend(given.map(|given| (field.name.clone(), given)));
    }
    // Some packs require a project, and this host has none.
    let Ok(answers) = pack.form_values(values, BTreeMap::new()) else { return Ok(None) };
    let service: Name = pack.usual_name(&answers).parse()?;
    let objects = pack.declare(&service, answers, language)?;
    let shared = objects.shared.into_iter();
    let shared = shared.filter(|it| state.get(it.kind, it.name.as_str()).is_none());
    let puts = objects.own.into_iter().chain(shared);
    Ok(Some(puts.map(|it| Put { expect: Expect::Absent, ..Put::new(it) }).collect()))
}
