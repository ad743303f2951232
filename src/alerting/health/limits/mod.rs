//! Finds the targets that take too much of Prometheus. The leader measures, decides and stores; every node renders
//! the result (`render::limits`).

mod decide;
mod measure;
#[cfg(test)]
mod tests;

use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use watchkeep_base::clock::now;
use watchkeep_model::{
    Kind,
    cluster::DeclaredState,
    duration::duration_ms,
    label::Labels,
    language::Language,
    limits::{Excess, LEVEL, Usage},
    monitor::IDENTITY,
    observed::Fault,
};
use watchkeep_observe::prometheus::Prometheus;
use watchkeep_render::limits::{Limits, describe};
use watchkeep_replica::Replicas;
use watchkeep_store::{
    Store,
    command::{Change, Command, Precondition, Space},
};
use watchkeep_task::{RoundResult, Task, async_trait};

const META: &str = "meta";
const MIN_INTERVAL: Duration = Duration::from_secs(2);
const MAX_INTERVAL: Duration = Duration::from_secs(30);
/// The interval is this many times what a measurement takes, which grows with the number of targets.
const IDLE_FACTOR: u32 = 20;
/// The same while no target is near a limit, but then at most one scrape interval.
const QUIET_FACTOR: u32 = 200;
const DEADLINE: Duration = Duration::from_secs(10);
/// Finding the metric reads all series of a target, and delays the limit.
const MAX_EXPLAINED: usize = 3;

/// The leader's task that keeps [`Usage`] up to date.
pub struct LimitCheck {
    pub store: Store,
    pub prometheus: Arc<dyn Prometheus>,
    pub replicas: Replicas,
    /// Of this machine.
    pub memory_bytes: u64,
    /// Sets or clears the fault of more series than can be dropped.
    pub report: Box<dyn Fn(Option<String>) + Send + Sync>,
}

#[async_trait]
impl Task for LimitCheck {
    /// The interval until the next measurement.
    type State = Duration;

    /// A new cluster has its limits before its first target.
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, interval: &mut Duration) {
        tokio::time::sleep((*interval).clamp(MIN_INTERVAL, MAX_INTERVAL)).await;
    }

    async fn round(&mut self, interval: &mut Duration) -> RoundResult {
        let state = self.store.state();
        if state.meta.feature_level < LEVEL {
            return Ok(());
        }
        let Some(limits) = Limits::of(&state) else {
            return self.write(&first_usage(&state, self.memory_bytes)).await;
        };
        let began = Instant::now();
        let measured = measure::all(&*self.prometheus, &self.replicas, &state, &limits).await;
        let took = began.elapsed();
        let is_quiet = measured.as_ref().is_some_and(|it| it.targets.is_empty());
        let scrape_ms = duration_ms(&state.settings().prometheus.scrape_interval).unwrap_or(0);
        *interval = if is_quiet {
            (took * QUIET_FACTOR).min(Duration::from_millis(scrape_ms))
        } else {
            took * IDLE_FACTOR
        };
        // A Prometheus that does not respond has a fault of its own.
        let Some(measured) = measured else { return Ok(()) };
        let now = now();
        let mut next = decide::next(&state, &limits, &measured, now);
        (self.report)(decide::overflow(&state, &limits, &measured, &next.over));
        next.memory_bytes = next.memory_bytes.max(self.memory_bytes);
        let new = next.over.iter_mut().chain(&mut next.near).filter(|it| it.since == now);
        let explained: Vec<_> =
            new.take(MAX_EXPLAINED).map(|it| measure::explain(&*self.prometheus, it)).collect();
        futures_util::future::join_all(explained).await;
        if next == *limits.usage { Ok(()) } else { self.write(&next).await }
    }

    async fn stop(&mut self, _: Duration) {
        (self.report)(None);
    }
}

impl LimitCheck {
    async fn write(&self, usage: &Usage) -> RoundResult {
        let Some((revision, row)) = self.store.row(Space::Cluster, META.as_bytes())? else {
            return Ok(());
        };
        // Fields of a newer binary stay.
        let mut meta: serde_json::Value = serde_json::from_slice(&row)?;
        meta["usage"] = serde_json::to_value(usage)?;
        let as_read = Precondition::Row(Space::Cluster, META.into(), Some(revision));
        let change = Change::PutRow(Space::Cluster, META.into(), serde_json::to_vec(&meta)?.into());
        let command = Command::new("system", "limits of series", vec![as_read], vec![change])?;
        self.store.write(command, DEADLINE).await?;
        Ok(())
    }
}

/// A cluster that monitors something already is measured before it is limited.
fn first_usage(state: &DeclaredState, memory_bytes: u64) -> Usage {
    let kinds = [Kind::Target, Kind::Host, Kind::Exporter, Kind::Source, Kind::Job, Kind::Region];
    let is_in_use = kinds.into_iter().any(|kind| state.of(kind).next().is_some());
    Usage { memory_bytes, measuring_since: is_in_use.then(now), ..Usage::default() }
}

/// The labels by which [`Excess::target`] names a target.
pub(crate) fn identity(labels: &Labels) -> Labels {
    IDENTITY
        .iter()
        .filter_map(|name| Some(((*name).to_owned(), labels.get(*name)?.clone())))
        .collect()
}

/// One for each project with targets that are over a limit.
#[must_use]
pub fn faults(state: &DeclaredState) -> Vec<Fault> {
    let project = |it: &Excess| it.target.get("project").cloned();
    let mut over: Vec<&Excess> = state.meta.usage.iter().flat_map(|it| &it.over).collect();
    over.sort_by_key(|it| project(it));
    let fault = |of_project: &[&Excess]| {
        let (first, others) = of_project.split_first()?;
        let instance = first.target.get("instance")?;
        let more = if others.is_empty() {
            String::new()
        } else {
            format!(". So are those of {} more; `watchkeep monitor list` says why", others.len())
        };
        Some(Fault {
            code: "WK-1070".to_owned(),
            object: project(first)
                .map_or_else(|| "component/prometheus".to_owned(), |it| format!("project/{it}")),
            message: format!(
                "the metrics of {instance} are dropped: {}{more}",
                describe(first, Language::En)
            ),
            since: first.since,
        })
    };
    over.chunk_by(|a, b| project(a) == project(b)).filter_map(fault).collect()
}
