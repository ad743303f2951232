//! The leader's task that adds a pack's alerts with its first monitor, and records when they are deleted.

use super::Record;
use crate::{Admission, Expect, Put, Request, built_in};
use anyhow::Context as _;
use std::{sync::Arc, time::Duration};
use watchkeep_base::{clock::now, unguessable};
use watchkeep_model::{
    Kind, Resource,
    audit::{Note, Verb},
    cluster::DeclaredState,
    monitor::{self, Monitor},
    promql,
    spec::RuleGroup,
};
use watchkeep_pack::{MONITOR_KINDS, MonitorSeries, PACK, PROBE_SUCCESS, Pack, Packs, PacksInUse};
use watchkeep_store::command::{Change, Command};
use watchkeep_task::{RoundResult, Task, async_trait};

/// Between two comparisons, which cost nothing while the objects are the same.
const INTERVAL: Duration = Duration::from_millis(500);
const DEADLINE: Duration = Duration::from_secs(10);
const ACTOR: &str = "system";

/// A task of the leader.
pub struct Keeper(pub Admission);

enum Step {
    AddAlerts(Arc<Pack>),
    Write(Change),
}

#[async_trait]
impl Task for Keeper {
    type State = Option<Arc<DeclaredState>>;

    async fn wait(&mut self, _: &mut Option<Arc<DeclaredState>>) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, compared: &mut Option<Arc<DeclaredState>>) -> RoundResult {
        let kinds =
            [&MONITOR_KINDS[..], &[Kind::RuleGroup, Kind::PackDefinition, Kind::Source]].concat();
        let state = self.0.store.state();
        if !compared.as_ref().is_some_and(|it| it.shares(&state, &kinds)) {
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
                Step::AddAlerts(pack) => self.add(&pack).await,
                Step::Write(change) => self.write(change).await,
            };
            result = result.and(done);
        }
        result
    }

    async fn steps(&self) -> anyhow::Result<Vec<Step>> {
        let store = self.0.store.clone();
        let compare = move || {
            let state = store.state();
            let packs = Packs::of(&state);
            let (in_use, mut steps) = (PacksInUse::of(&state), Vec::new());
            for pack in packs.iter() {
                let has_monitors = in_use.0.contains_key(pack.name.as_str());
                steps.extend(step(&state, pack, has_monitors, Record::read(&store, pack)?));
            }
            Ok(steps)
        };
        tokio::task::spawn_blocking(compare).await?
    }

    async fn add(&self, pack: &Pack) -> anyhow::Result<()> {
        let state = self.0.store.state();
        let language = state.settings().language.unwrap_or_default();
        let puts = pack.missing_alerts(&state, language)?.into_iter().map(Put::new);
        let puts: Vec<Put> = puts.map(|put| Put { expect: Expect::Absent, ..put }).collect();
        if !puts.iter().any(|put| put.declared.kind == Kind::RuleGroup) {
            return self.write(Record::Offered.put(pack)).await;
        }
        let (at, why) = (now(), format!("alerts for the first monitor of the pack {}", pack.name));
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
        Some(Record::Offered) if has_source(state, pack) => record,
        _ if !has_monitors => None,
        Some(Record::Added) => Some(Record::Deleted),
        Some(Record::Offered) => record,
        None if has_own_rule(state, pack) => Some(Record::Offered),
        None => return Some(Step::AddAlerts(pack.clone())),
    };
    (next != record)
        .then(|| Step::Write(next.map_or_else(|| Record::remove(pack), |it| it.put(pack))))
}

/// Whether a source declares monitors of the pack, although its list may be empty now.
fn has_source(state: &DeclaredState, pack: &Pack) -> bool {
    let targets = state.of(Kind::Source).map(|it| (Kind::Target, &*it.spec));
    Packs::of(state).in_use(targets).contains_key(pack.name.as_str())
}

/// Whether a user's rule reports any monitor of the pack down. The pack's would notify each outage a second time.
fn has_own_rule(state: &DeclaredState, pack: &Pack) -> bool {
    let is_users = |group: &&Resource| {
        !group.labels.contains_key(PACK) && group.name.as_str() != built_in::GROUP
    };
    let groups = state.of(Kind::RuleGroup).filter(is_users);
    let rules = groups.filter_map(Resource::spec::<RuleGroup>).flat_map(|it| &it.rules);
    let rules = rules.filter(|rule| rule.alert.is_some() && !rule.disabled);
    let trees: Vec<_> = rules.filter_map(|rule| promql::read(&rule.expr).ok()).collect();
    let packs = Packs::of(state);
    let is_of_pack = |monitor: &&Monitor| {
        let source = state.get(monitor.source.kind, monitor.source.name.as_str());
        source
            .and_then(|it| packs.of_object(it.kind, &it.spec))
            .is_some_and(|it| it.name == pack.name)
    };
    // Whether a target is a probe is known only once it has been scraped.
    let probe = (pack.name.as_str() == watchkeep_pack::ENDPOINT).then_some(Some(PROBE_SUCCESS));
    let is_reported = |monitor: &Monitor| {
        [pack.monitor.up.as_deref()].into_iter().chain(probe).any(|up_metric| {
            let series =
                MonitorSeries { labels: &monitor.labels, up_metric, has_all_metrics: false };
            trees.iter().any(|tree| series.is_reported_by(tree, series.usual_outage()))
        })
    };
    !trees.is_empty() && monitor::all(state).iter().filter(is_of_pack).any(is_reported)
}
