//! On the leader, rolls newer program versions out to hosts in waves: see [`VersionRollout`].
//!
//! Invariant: a step is one write, conditional on no other step having been taken since.

use super::roster::Rollouts;
use std::{collections::BTreeMap, fmt, sync::Arc, time::Duration};
use tokio::sync::watch;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_bundle::{Arch, Item, rollback};
use watchkeep_membership as membership;
use watchkeep_model::{
    Kind, Name, Resource, UnixMs,
    audit::{Note, Verb},
    cluster::DeclaredState,
    deployment::Outcome,
    host::{Choice, ExporterReport, Report, StoredHost},
    spec::{Exporter, HOST_EXPORTER, Host},
    version_rollout::{
        Decision, Failed, Progress, VersionRollout, decide, outcome_of, progress_of,
    },
};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Command, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

const INTERVAL: Duration = Duration::from_secs(5);
const DEADLINE: Duration = Duration::from_secs(5);
/// Effectively unlimited.
const MAX_ROWS: usize = 10_000;
const ACTOR: &str = "system";
/// Hosts listed by name in a message.
const MAX_NAMED_HOSTS: usize = 5;
/// Hosts whose error is stored.
const MAX_STORED_ERRORS: usize = 50;

/// A version that did not work on the first hosts that had it.
#[derive(Debug)]
pub struct Broken {
    /// `redis_exporter`
    pub program: String,
    pub version: String,
    /// The one that hosts run instead.
    pub steady: String,
    /// The hosts on which it failed.
    pub hosts: Vec<Name>,
}

/// Returns the changes that withdraw the version and notify users.
pub type TakeBack = Arc<dyn Fn(&Broken) -> anyhow::Result<Vec<Change>> + Send + Sync>;

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { program, version, steady, hosts } = self;
        let named: Vec<&str> = hosts.iter().take(MAX_NAMED_HOSTS).map(Name::as_str).collect();
        let more = if hosts.len() > MAX_NAMED_HOSTS { " and others" } else { "" };
        write!(
            f,
            "{program} {version} does not work on {}{more}: all hosts run {steady} again",
            named.join(", ")
        )
    }
}

/// A task of the leader.
pub struct VersionRollouts {
    pub store: Store,
    /// The programs that this node has for hosts.
    pub programs: watch::Receiver<Vec<Item>>,
    pub take_back: TakeBack,
}

#[async_trait]
impl Task for VersionRollouts {
    type State = ();

    async fn wait(&mut self, _: &mut ()) {
        tokio::time::sleep(INTERVAL).await;
    }

    async fn round(&mut self, _: &mut ()) -> RoundResult {
        let items = self.programs.borrow().clone();
        Ok(advance_all(&self.store, items, &self.take_back, UnixMs(now_unix_ms())).await?)
    }
}

/// The rollout of each program.
pub(super) fn all(store: &Store) -> Result<Rollouts, StoreError> {
    let rows = store.rows(Space::Renewal, b"", MAX_ROWS)?.into_iter();
    let read = |key: &[u8], row: &[u8]| {
        Some((str::from_utf8(key).ok()?.to_owned(), serde_json::from_slice(row).ok()?))
    };
    Ok(rows.filter_map(|(key, _, row)| read(&key, &row)).collect())
}

/// Advances each rollout by one step.
async fn advance_all(
    store: &Store,
    items: Vec<Item>,
    take_back: &TakeBack,
    now: UnixMs,
) -> anyhow::Result<()> {
    let own = store.clone();
    let take_back = Arc::clone(take_back);
    // Reads the reports of a wave's hosts.
    let steps = tokio::task::spawn_blocking(move || steps(&own, &items, &take_back, now));
    for step in steps.await?? {
        store.write(step, DEADLINE).await?;
    }
    Ok(())
}

fn steps(
    store: &Store,
    items: &[Item],
    take_back: &TakeBack,
    now: UnixMs,
) -> anyhow::Result<Vec<Command>> {
    let state = store.state();
    let mut users: BTreeMap<String, Vec<(String, Choice)>> = BTreeMap::new();
    users.insert(HOST_EXPORTER.to_owned(), Vec::new());
    for exporter in state.of(Kind::Exporter) {
        let Some(spec) = exporter.spec::<Exporter>() else { continue };
        let choice = Choice::of(spec);
        users.entry(spec.program.clone()).or_default().push((exporter.name.to_string(), choice));
    }
    let mut steps = Vec::new();
    for (name, exporters) in &users {
        let program = Program { store, state: &state, name, exporters };
        steps.extend(program.step(items, take_back, now)?);
    }
    Ok(steps)
}

/// One program, and the exporters that use it.
struct Program<'a> {
    store: &'a Store,
    state: &'a DeclaredState,
    name: &'a str,
    exporters: &'a [(String, Choice)],
}

impl Program<'_> {
    fn step(
        &self,
        items: &[Item],
        take_back: &TakeBack,
        now: UnixMs,
    ) -> anyhow::Result<Option<Command>> {
        let row = self.store.row(Space::Renewal, self.name.as_bytes())?;
        let known =
            row.as_ref().and_then(|(_, row)| serde_json::from_slice::<VersionRollout>(row).ok());
        let mut versions = Vec::new();
        let mut machines = Vec::new();
        for item in items.iter().filter(|item| item.name.as_str() == self.name) {
            // A version that was just rolled back may still be listed.
            if self.store.row(Space::Bundle, rollback::key(&item.sha256).as_bytes())?.is_none() {
                versions.push(item.version.as_str());
                machines.extend((versions[0] == item.version).then_some(item.arch));
            }
        }
        // A bundle may cover only some architectures; on the others the version would never be seen running.
        let fits = |report: &Report| {
            let is_its = |arch: &Arch| report.runs(&arch.to_string());
            report.arch.is_empty() || machines.iter().any(is_its)
        };
        let on = |host: &Name, version: &str| {
            let host = self.state.get(Kind::Host, host.as_str());
            host.map_or(Outcome::Pending, |host| self.outcome(host, version))
        };
        let with = |version: &str| -> Vec<Name> {
            // A host that is off would stay first forever, without ever showing the version run.
            let may_show = |host: &&Resource| {
                self.stored(host).is_some_and(|it| it.may_be_on(now) && fits(&it.report))
            };
            let hosts = self.state.of(Kind::Host).filter(may_show);
            let run_it = hosts.filter(|host| self.outcome(host, version) == Outcome::Running);
            run_it.map(|host| host.name.clone()).collect()
        };
        let progress = |host: &Name, version: &str, since: UnixMs| {
            let host = self.state.get(Kind::Host, host.as_str());
            host.map_or(Progress::None, |host| self.progress(host, version, since, now))
        };
        let (why, changes) = match decide(known.as_ref(), &versions, with, on, progress, now) {
            Decision::Wait => return Ok(None),
            Decision::Store(rollout) => {
                (format!("versions of {}", self.name), vec![self.put(&rollout)?])
            }
            Decision::RollBack(hosts) => {
                let broken = Broken {
                    program: self.name.to_owned(),
                    version: versions.first().copied().unwrap_or_default().to_owned(),
                    steady: known.map(|known| known.steady).unwrap_or_default(),
                    hosts,
                };
                let why = broken.to_string();
                tracing::warn!(program = broken.program, version = broken.version, "{why}");
                let note = Note { why: why.clone(), ..Note::done(now, ACTOR, Verb::BundleBack) };
                let note = note.about(format!("component/{}", self.name));
                let mut changes = take_back(&broken)?;
                let failed = Some(self.failed(&broken, now));
                let settled = VersionRollout { failed, ..VersionRollout::settled(broken.steady) };
                changes.extend([self.put(&settled)?, (&note).into()]);
                (why, changes)
            }
        };
        let revision = row.map(|(revision, _)| revision);
        let unchanged = Precondition::Row(Space::Renewal, self.name.to_owned().into(), revision);
        Ok(Some(membership::command(ACTOR.to_owned(), why, vec![unchanged], changes)?))
    }

    fn put(&self, rollout: &VersionRollout) -> serde_json::Result<Change> {
        let row = serde_json::to_vec(rollout)?.into();
        Ok(Change::PutRow(Space::Renewal, self.name.to_owned().into(), row))
    }

    /// The record of a version that is rolled back.
    fn failed(&self, broken: &Broken, at: UnixMs) -> Failed {
        let error_of = |name: &Name| {
            let reports = self.state.get(Kind::Host, name.as_str()).map(|host| self.reports(host));
            let error = reports.into_iter().flatten().find_map(|one| one.error);
            (name.to_string(), error.unwrap_or_default())
        };
        let hosts = broken.hosts.iter().take(MAX_STORED_ERRORS).map(error_of).collect();
        Failed { version: broken.version.clone(), at, hosts }
    }

    fn outcome(&self, host: &Resource, version: &str) -> Outcome {
        outcome_of(&self.reports(host).iter().collect::<Vec<_>>(), version)
    }

    fn progress(&self, host: &Resource, version: &str, since: UnixMs, now: UnixMs) -> Progress {
        let Some(stored) = self.stored(host) else { return Progress::None };
        let reports = self.reports(host);
        let reports: Vec<&ExporterReport> = reports.iter().collect();
        let has_trouble = stored.report.trouble.is_some();
        progress_of((reports.as_slice(), has_trouble), version, (since, stored.at, now))
    }

    fn stored(&self, host: &Resource) -> Option<StoredHost> {
        let agent = &host.spec::<Host>()?.agent;
        let row = self.store.row(Space::Host, agent.as_bytes()).ok().flatten();
        row.and_then(|(_, row)| serde_json::from_slice(&row).ok())
    }

    /// A host's reports for its exporters that use this program.
    fn reports(&self, host: &Resource) -> Vec<ExporterReport> {
        let mut reports =
            self.stored(host).map(|stored| stored.report.exporters).unwrap_or_default();
        let declared = self.exporters.iter().filter(|(_, choice)| choice.takes(host));
        let mut names: Vec<&str> = declared.map(|(name, _)| name.as_str()).collect();
        names.extend((self.name == HOST_EXPORTER).then_some(HOST_EXPORTER));
        names.into_iter().filter_map(|name| reports.remove(name)).collect()
    }
}

#[cfg(test)]
#[path = "renew_tests.rs"]
mod tests;
