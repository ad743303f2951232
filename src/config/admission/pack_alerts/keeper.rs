//! The leader's task that adds a pack's alerts with its first monitor, and records when they are deleted.

use super::{Record, decides_by_monitor};
use crate::{Admission, Expect, Put, Request, built_in};
use anyhow::Context as _;
use std::{sync::Arc, time::Duration};
use watchkeep_base::{clock::now, unguessable};
use watchkeep_model::{
    Kind, UnixMs,
    audit::{Note, Verb},
    cluster::DeclaredState,
    name::NameError,
    resource::Declared,
    spec::Fallback,
};
use watchkeep_pack::{MONITOR_KINDS, Pack, Packs, PacksInUse, set_fallback};
use watchkeep_render::exemptions::Exemptions;
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Command},
};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Between two comparisons, which cost nothing while the objects are the same.
const INTERVAL: Duration = Duration::from_millis(500);
const DEADLINE: Duration = Duration::from_secs(10);
const ACTOR: &str = "system";

/// A task of the leader.
pub struct Keeper(pub Admission);

enum Step {
    AddAlerts(Arc<Pack>, Fallback),
    Write(Change),
}

#[async_trait]
impl Task for Keeper {
    type State = Option<Arc<DeclaredState>>;

    async fn wait(&mut self, _: &mut Option<Arc<DeclaredState>>) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, compared: &mut Option<Arc<DeclaredState>>) -> RoundResult {
        let kinds = [
            &MONITOR_KINDS[..],
            &[Kind::RuleGroup, Kind::PackDefinition, Kind::Source, Kind::ScrapeJob],
        ]
        .concat();
        let state = self.0.store.state();
        if !compared.as_ref().is_some_and(|it| it.shares(&state, &kinds) && it.meta == state.meta) {
            // The delivery of the built-in rules records which monitors were there before an upgrade.
            if !built_in::is_delivered(&self.0.store) {
                return Ok(());
            }
            self.reconcile().await?;
        }
        *compared = Some(state);
        Ok(())
    }
}

impl Keeper {
    /// Brings the rules and rows of all packs up to date.
    ///
    /// # Errors
    /// Something could not be written.
    pub async fn reconcile(&self) -> anyhow::Result<()> {
        if self.steps().await?.is_empty() {
            return Ok(());
        }
        // A new leader may not have applied yet that a user deleted the rules.
        self.0.store.barrier(DEADLINE).await?;
        let mut result = Ok(());
        for step in self.steps().await? {
            let done = match step {
                Step::AddAlerts(pack, fallback) => self.add(&pack, fallback).await,
                Step::Write(change) => self.write(change).await,
            };
            result = result.and(done);
        }
        result
    }

    async fn steps(&self) -> anyhow::Result<Vec<Step>> {
        let store = self.0.store.clone();
        Ok(tokio::task::spawn_blocking(move || steps(&store, &store.state())).await??)
    }

    async fn add(&self, pack: &Pack, fallback: Fallback) -> anyhow::Result<()> {
        let puts = alerts(&self.0.store.state(), pack, fallback)?.into_iter().map(Put::new);
        let puts: Vec<Put> = puts.map(|put| Put { expect: Expect::Absent, ..put }).collect();
        if !puts.iter().any(|put| put.declared.kind == Kind::RuleGroup) {
            return self.write(Record::Offered.put(pack)).await;
        }
        let at = now();
        let why = format!("alerts for the first monitor of the pack {}", pack.name);
        let note = Note { why: why.clone(), ..Note::done(at, ACTOR, Verb::Change) };
        let request = Request {
            puts,
            rows: vec![(&note).into(), Record::Added.put(pack)],
            actor: ACTOR.into(),
            why,
            request: unguessable::id128(),
            at,
            ..Request::default()
        };
        let outcome = self.0.submit(request, DEADLINE).await?;
        // After a conflict the objects have changed, so they are compared again.
        match outcome.plan.errors.first() {
            Some(error) => anyhow::bail!("the pack {}: {error}", pack.name),
            None => Ok(()),
        }
    }

    async fn write(&self, change: Change) -> anyhow::Result<()> {
        let command = Command::new(ACTOR, "alerts of a pack", Vec::new(), vec![change])?;
        self.0.store.write(command, DEADLINE).await.map(drop).context("recording a pack's alerts")
    }
}

/// `state` with the alerts that the leader will add to it.
///
/// # Errors
/// The store cannot be read.
pub fn expected(store: &Store, state: &DeclaredState) -> Result<DeclaredState, StoreError> {
    let mut expected = state.clone();
    for step in steps(store, state)? {
        if let Step::AddAlerts(pack, fallback) = step {
            alerts(state, &pack, fallback).iter().flatten().for_each(|it| expected.suppose(it));
        }
    }
    Ok(expected)
}

fn alerts(
    state: &DeclaredState,
    pack: &Pack,
    fallback: Fallback,
) -> Result<Vec<Declared>, NameError> {
    let mut objects = pack.missing_alerts(state, state.settings().language.unwrap_or_default())?;
    objects.iter_mut().for_each(|it| set_fallback(it, fallback, state));
    // Inhibitions go by names such as `HostDown`, and would hold back the alerts of imported rules.
    if fallback.since.is_some() || Exemptions::of(state).has_imports() {
        objects.retain(|it| it.kind != Kind::Inhibition);
    }
    Ok(objects)
}

fn steps(store: &Store, state: &DeclaredState) -> Result<Vec<Step>, StoreError> {
    let in_use = PacksInUse::of(state);
    let mut steps = Vec::new();
    for pack in Packs::of(state).iter() {
        let has_monitors = in_use.0.contains_key(pack.name.as_str());
        steps.extend(step(state, pack, has_monitors, Record::read(store, pack)?));
    }
    Ok(steps)
}

fn step(
    state: &DeclaredState,
    pack: &Arc<Pack>,
    has_monitors: bool,
    record: Option<Record>,
) -> Option<Step> {
    let has_rules = pack.rule_groups(state).next().is_some();
    let next = match record {
        _ if has_rules => Some(Record::Added),
        Some(Record::Deleted) => record,
        Some(Record::Offered | Record::OfferedUntil(_))
            if !has_monitors && has_source(state, pack) =>
        {
            record
        }
        _ if !has_monitors => None,
        Some(Record::Added) => Some(Record::Deleted),
        Some(Record::Offered) if decides_by_monitor(state) => Some(Record::OfferedUntil(now())),
        Some(Record::OfferedUntil(since)) if has_newer_monitor(state, pack, since) => {
            return Some(Step::AddAlerts(pack.clone(), Fallback { since: Some(since) }));
        }
        Some(Record::Offered | Record::OfferedUntil(_)) => record,
        // Older nodes do not record what its rules read.
        None if pack.is_requests() && !decides_by_monitor(state) => Some(Record::Offered),
        None => return Some(Step::AddAlerts(pack.clone(), Fallback::default())),
    };
    (next != record)
        .then(|| Step::Write(next.map_or_else(|| Record::remove(pack), |it| it.put(pack))))
}

/// Whether a source declares monitors of the pack, although its list may be empty now.
fn has_source(state: &DeclaredState, pack: &Pack) -> bool {
    let targets = state.of(Kind::Source).map(|it| (Kind::Target, &*it.spec));
    Packs::of(state).in_use(targets).contains_key(pack.name.as_str())
}

fn has_newer_monitor(state: &DeclaredState, pack: &Pack, since: UnixMs) -> bool {
    let packs = Packs::of(state);
    let mut objects = MONITOR_KINDS.into_iter().flat_map(|kind| state.of(kind));
    objects.any(|it| it.created > since && packs.is_meant_for(pack, it, state))
}
