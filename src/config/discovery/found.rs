//! Automatically monitors services detected on hosts, if the settings list their pack or their container has labels for
//! it. This happens once: if a user removes the monitoring, it stays removed until the host is deleted. The monitors of
//! removed containers become dormant.

use super::{
    orphans::{self, Dormant, Orphan, Step},
    refused::{Basis, RefusalCache, why},
    writes::{DEADLINE, Failure, begin, write},
};
use bytes::Bytes;
use std::{collections::BTreeMap, time::Instant};
use watchkeep_admission::{Admission, Expect, Put, Request, pack_alerts};
use watchkeep_base::{clock::now, timings::Timings};
use watchkeep_model::{
    Kind, Name, Resource,
    cluster::DeclaredState,
    host::StoredHost,
    language::Language,
    name::NameError,
    spec::{APPLICATION_PROGRAM, Exporter, Host},
};
use watchkeep_pack::{Coverage, DetectedService, FieldKind, InputValue, Packs};
use watchkeep_store::{
    Store,
    command::{Change, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Nodes of earlier levels know no services in containers.
const CONTAINERS_LEVEL: u32 = 7;
/// Per host, which must not be able to fill the store.
const MAX_APPLICATIONS: usize = 100;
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
    match &found.container {
        Some(container) => container_key(host, found.pack.name.as_str(), &container.name),
        None => format!("{MARKER_PREFIX}{host}/{}", found.pack.name),
    }
}

fn container_key(host: &Name, pack: &str, container: &str) -> String {
    format!("{MARKER_PREFIX}{host}/{pack}/{container}")
}

/// What is to be done, each with its host.
#[derive(Default)]
struct Findings {
    missing: Vec<(Resource, DetectedService)>,
    orphans: Vec<(Resource, Orphan)>,
}

/// Without the dormant ones, which have a limit of their own.
fn application_count(state: &DeclaredState, host: &Name) -> usize {
    let counts = |it: &&Exporter| it.program == APPLICATION_PROGRAM && it.hosts == [host.as_str()];
    let dormant = orphans::dormant_by_host(state).remove(host.as_str()).unwrap_or_default();
    let dormant = dormant.iter().filter_map(|it| it.exporter.spec::<Exporter>());
    state.specs::<Exporter>().filter(counts).count().saturating_sub(dormant.filter(counts).count())
}

#[async_trait]
impl Task for Finder {
    type State = RefusalCache;

    async fn wait(&mut self, _: &mut RefusalCache) {
        tokio::time::sleep(Timings::get().services_found).await;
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
        self.remove_stale_markers().await?;
        self.resume_changed().await?;
        let me = self.clone();
        let packs = settings.monitor;
        let Findings { missing, orphans } =
            tokio::task::spawn_blocking(move || me.read_reports(&packs)).await??;
        let wanted = missing.iter().map(|(host, found)| key(&host.name, found));
        let unwanted =
            orphans.iter().map(|(host, it)| container_key(&host.name, &it.pack, &it.container));
        refused.retain(&wanted.chain(unwanted).collect());
        for (host, orphan) in orphans {
            self.follow_container(&host, orphan, refused).await?;
        }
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

    /// Resumes the dormant monitors that have got another address.
    async fn resume_changed(&self) -> Result<(), Failure> {
        let state = self.store.state();
        let outdated = move || -> Vec<_> {
            let dormant = orphans::dormant_by_host(&state);
            dormant.values().flatten().filter_map(Dormant::outdated_pause).collect()
        };
        let deletes = tokio::task::spawn_blocking(outdated).await?;
        if !deletes.is_empty() {
            let (request, note) = begin("a dormant monitor has another address".to_owned());
            let rows = vec![(&note).into()];
            self.admission.submit(Request { deletes, rows, ..request }, DEADLINE).await?;
        }
        Ok(())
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

    /// `packs` are monitored automatically.
    fn read_reports(&self, packs: &[String]) -> Result<Findings, Failure> {
        let state = self.store.state();
        let monitored = Coverage::of(state.clone(), Packs::of(&state));
        let dormant = orphans::dormant_by_host(&state);
        let pruning_time = self.store.pruning_time()?;
        let mut findings = Findings::default();
        for host in state.of(Kind::Host) {
            let Some(Host { agent, .. }) = host.spec::<Host>() else { continue };
            let Some((_, row)) = self.store.row(Space::Host, agent.as_bytes())? else { continue };
            let Ok(stored) = serde_json::from_slice::<StoredHost>(&row) else { continue };
            let dormant = dormant.get(host.name.as_str()).map_or(&[][..], Vec::as_slice);
            let orphans =
                orphans::of_host(&state, host, &stored, dormant, now(), pruning_time).into_iter();
            findings.orphans.extend(orphans.map(|it| (host.clone(), it)));
            if packs.is_empty()
                && !stored.report.containers.services.iter().any(|it| it.is_application)
            {
                continue;
            }
            for found in monitored.missing(host, &stored.report) {
                let is_wanted = found.is_application()
                    || packs.iter().any(|pack| pack == found.pack.name.as_str());
                let is_supported = found.container.is_none()
                    || !(1..CONTAINERS_LEVEL).contains(&state.meta.feature_level);
                let key = key(&host.name, &found);
                if is_wanted
                    && is_supported
                    && self.store.row(Space::Discovery, key.as_bytes())?.is_none()
                {
                    findings.missing.push((host.clone(), found));
                }
            }
        }
        Ok(findings)
    }

    /// The marker goes with the container, so that one which returns after its monitor was deleted is found again.
    async fn follow_container(
        &self,
        host: &Resource,
        orphan: Orphan,
        refused: &mut RefusalCache,
    ) -> Result<(), Failure> {
        let Orphan { pack, container, step } = orphan;
        let key = container_key(&host.name, &pack, &container);
        let basis = Basis::of(&self.store.state(), host, &[]);
        if !refused.is_due(&key, &basis, Instant::now()) {
            return Ok(());
        }
        let event = match step {
            Step::Pause(_) => "was removed from",
            Step::Resume(_) => "has returned to",
            Step::Remove(_) => "has not returned to",
        };
        let (mut request, note) = begin(format!("container {container} {event} {}", host.name));
        let mut marker = Change::DeleteRow(Space::Discovery, key.clone().into());
        match step {
            Step::Pause(pause) => request.puts.push(pause),
            Step::Resume(pause) => {
                request.deletes.push(pause);
                marker = Change::PutRow(Space::Discovery, key.clone().into(), "{}".into());
            }
            Step::Remove(deletes) => request.deletes = deletes,
        }
        request.rows = vec![(&note).into(), marker];
        let outcome = self.admission.submit(request, DEADLINE).await?;
        let refusal = outcome
            .written
            .is_none()
            .then(|| format!("the monitor of {container} cannot be changed: {}", why(&outcome)));
        refused.record_attempt(key, &host.name, basis, refusal, Instant::now());
        Ok(())
    }

    async fn monitor(
        &self,
        host: &Resource,
        found: DetectedService,
        language: Language,
        refused: &mut RefusalCache,
    ) -> Result<(), Failure> {
        let key = key(&host.name, &found);
        let pack = found.pack.clone();
        let state = self.store.state();
        let is_full =
            found.is_application() && application_count(&state, &host.name) >= MAX_APPLICATIONS;
        let puts = match declare(host, found, language, &state) {
            _ if is_full => Err(format!("the host has {MAX_APPLICATIONS} already")),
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
