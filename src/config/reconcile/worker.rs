//! The reconciler of a node: renders whenever the store changes (or every 30 s, or when the
//! machine's facts change) and hands each component to its task. Every round reads the whole
//! declared state, not just what has changed.

use super::{
    component::{ComponentDeps, ComponentTask, DesiredComponent},
    quarantine::{CheckInput, Quarantine},
    secret_files,
    status::{ComponentReport, NO_BUILD},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{
    sync::watch,
    task::{JoinError, JoinSet},
};
use tokio_util::task::AbortOnDropHandle;
use watchkeep_base::{clock::now_unix_ms, error_chain::ErrorChain, shutdown::Shutdown};
use watchkeep_model::{
    NodeId, UnixMs,
    cluster::DeclaredState,
    observed::{ConfigStatus, Fault},
    shard::Shard,
};
use watchkeep_render::{self as render, NodeFacts, Placement, Rendered};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

const RECHECK_INTERVAL: Duration = Duration::from_secs(30);

/// The reconciler of one node. When it stops, the processes are left as they are.
pub struct Reconciler {
    store: Store,
    node: NodeId,
    /// `None` while bundles are still being unpacked: nothing is touched then.
    facts: watch::Receiver<Option<Arc<NodeFacts>>>,
    /// What the component tasks share.
    deps: ComponentDeps,
    changes: watch::Receiver<u64>,
    reports: watch::Receiver<u64>,
}

/// What the reconciler keeps between rounds.
#[derive(Default)]
pub struct ReconcilerState {
    running: BTreeMap<String, Running>,
    leaving: Leaving,
    is_seeded: bool,
    missing: BTreeMap<String, String>,
    tasks: JoinSet<()>,
    /// Ends `tasks`.
    stop: Shutdown,
    rendered_from: Option<RenderInput>,
    quarantine: Quarantine,
}

/// The input of a rendering.
type RenderInput = (Arc<DeclaredState>, Arc<NodeFacts>);

/// What came of it.
struct Rendering<'a> {
    rendered: Rendered,
    index: u64,
    quarantine: &'a Quarantine,
}

struct Running {
    wanted: watch::Sender<DesiredComponent>,
    process: String,
    has_state: bool,
}

/// Programs that were moved to other nodes, and keep running here until those have caught up.
type Leaving = BTreeMap<String, AbortOnDropHandle<()>>;

#[async_trait]
impl Task for Reconciler {
    type State = ReconcilerState;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, state: &mut ReconcilerState) {
        tokio::select! {
        Ok(()) = self.changes.changed() => {}
        Ok(()) = self.reports.changed() => {}
        Ok(()) = self.facts.changed() => {}
        () = tokio::time::sleep(RECHECK_INTERVAL) => {}
        // The panic of a component's task is one of the reconciler.
        Some(ended) = state.tasks.join_next() => if let Err(Ok(panic)) = ended.map_err(JoinError::try_into_panic) { std::panic::resume_unwind(panic) },
        }
    }

    async fn round(&mut self, state: &mut ReconcilerState) -> RoundResult {
        self.changes.mark_unchanged();
        self.reports.mark_unchanged();
        self.facts.mark_unchanged();
        if self.update_quarantine(&mut state.quarantine).await {
            state.rendered_from = None;
        }
        if let Some(index) = self.still_valid_at(state.rendered_from.as_ref()) {
            for task in state.running.values_mut() {
                task.wanted.send_modify(|wanted| wanted.index = index);
            }
            return Ok(());
        }
        match self.rendered(&state.quarantine).await {
            Ok(None) => {}
            Ok(Some((from, rendered))) => {
                let index = from.0.index;
                state.rendered_from = Some(from);
                self.deps.reports.forget("render");
                if !std::mem::replace(&mut state.is_seeded, true) {
                    self.seed(&rendered);
                }
                self.report_missing(&rendered, index, &mut state.missing);
                state.leaving.retain(|name, _| !rendered.components.contains_key(name));
                state.leaving.extend(self.stop_removed(&rendered, &mut state.running));
                let rendering = Rendering { rendered, index, quarantine: &state.quarantine };
                self.distribute(rendering, &mut state.running, &mut state.tasks, &state.stop);
            }
            // It has a fault of its own, and a retry would render the same.
            Err(message) => self.report_broken(message),
        }
        Ok(())
    }

    async fn stop(&mut self, state: ReconcilerState) {
        let ReconcilerState { mut tasks, stop, .. } = state;
        stop.cancel();
        while tasks.join_next().await.is_some() {}
    }
}

impl Reconciler {
    #[must_use]
    pub fn new(
        store: Store,
        node: NodeId,
        facts: watch::Receiver<Option<Arc<NodeFacts>>>,
        deps: ComponentDeps,
    ) -> Self {
        Self { changes: store.changes(), reports: deps.reports.watch(), store, node, facts, deps }
    }

    /// Updates the quarantine. Returns whether it has changed, so that rendering has to be repeated.
    async fn update_quarantine(&self, quarantine: &mut Quarantine) -> bool {
        let state = self.store.state();
        let Some(facts) = self.facts.borrow().clone().filter(|_| !state.members.is_empty()) else {
            return false;
        };
        let input = CheckInput {
            node: self.node,
            store: &self.store,
            state: &state,
            facts: &facts,
            checkers: &self.deps.checkers,
            reports: self.deps.reports.all(),
        };
        quarantine.update(&input).await
    }

    /// The current index, if the last rendering is certain to be valid for it.
    fn still_valid_at(&self, from: Option<&RenderInput>) -> Option<u64> {
        let (state, facts) = from?;
        let now = self.store.state();
        let same_machine = self.facts.borrow().as_ref().is_some_and(|now| Arc::ptr_eq(now, facts));
        (same_machine && render::surely_same(state, &now)).then_some(now.index)
    }

    fn seed(&self, rendered: &Rendered) {
        let known = rendered.components.keys().filter_map(|name| self.deps.ledger.get(name));
        self.deps.specs.seed(&self.deps.supervisor, known.map(|entry| entry.spec));
    }

    /// `None`: it is too early, the cluster or the machine is not known yet.
    async fn rendered(
        &self,
        quarantine: &Quarantine,
    ) -> Result<Option<(RenderInput, Rendered)>, String> {
        let state = self.store.state();
        let Some(facts) = self.facts.borrow().clone().filter(|_| !state.members.is_empty()) else {
            return Ok(None);
        };
        let node = self.node;
        // A restored node has a placeholder for its addresses, and programs that listened there could not be reached.
        if state.members.get(&node).is_some_and(|it| it.url.is_empty()) {
            return Ok(None);
        }
        let from = (Arc::clone(&state), Arc::clone(&facts));
        let state = quarantine.rest(&state);
        let reports = self.deps.reports.clone();
        let rendering = move || {
            let begun = Instant::now();
            let rendered = render::render(&state, node, &facts);
            reports.timing.record(begun.elapsed());
            rendered
        };
        tokio::task::spawn_blocking(rendering)
            .await
            .map_err(|error| error.to_string())?
            .map(|rendered| Some((from, rendered)))
            .map_err(|error| ErrorChain(&error).to_string())
    }

    fn distribute(
        &self,
        Rendering { rendered, index, quarantine }: Rendering<'_>,
        running: &mut BTreeMap<String, Running>,
        tasks: &mut JoinSet<()>,
        shutdown: &Shutdown,
    ) {
        for (name, component) in rendered.components {
            let process = component.process.name.clone();
            let has_state = component.state.is_some();
            let quarantined = quarantine.faults(&name);
            let wanted = DesiredComponent { index, component: Arc::new(component), quarantined };
            if let Some(task) = running.get(&name) {
                task.wanted.send_replace(wanted);
                continue;
            }
            let (sender, receiver) = watch::channel(wanted);
            tasks.spawn(ComponentTask::new(self.deps.clone(), receiver).run(shutdown.clone()));
            running.insert(name, Running { wanted: sender, process, has_state });
        }
    }

    /// Ends the tasks of components that no longer belong here, and then their programs.
    fn stop_removed(
        &self,
        rendered: &Rendered,
        running: &mut BTreeMap<String, Running>,
    ) -> Leaving {
        let gone = running.extract_if(.., |name, _| !rendered.components.contains_key(name));
        let placement = Placement::of(&self.store.state());
        let leave = |(name, task): (String, Running)| {
            let deps = self.deps.clone();
            let component = name.clone();
            let shard = Shard::of_prometheus(&name).unwrap_or(Shard::FIRST);
            let wait_for = if task.has_state { placement.n_replicas(shard) } else { 0 };
            let secrets_dir = task.wanted.borrow().component.secrets_dir.clone();
            let leaving = tokio::spawn(async move {
                deps.others.wait_for_takeover(&component, wait_for).await;
                tracing::info!(component, "no longer placed here, stopping it");
                deps.specs.remove(&deps.supervisor, &task.process);
                deps.reports.forget(&component);
                if let Some(dir) = secrets_dir {
                    secret_files::sweep(&dir, &BTreeSet::new());
                }
                if let Err(error) = deps.ledger.set(&component, None) {
                    tracing::warn!(component, %error, "cannot note that it is gone");
                }
            });
            (name, AbortOnDropHandle::new(leaving))
        };
        gone.map(leave).collect()
    }

    /// `reported` has the reasons that were published, by component.
    fn report_missing(
        &self,
        rendered: &Rendered,
        index: u64,
        reported: &mut BTreeMap<String, String>,
    ) {
        let now: BTreeMap<String, String> =
            rendered.missing.iter().map(|it| (it.name.clone(), it.reason.clone())).collect();
        for name in reported.keys().filter(|name| !now.contains_key(*name)) {
            if !rendered.components.contains_key(name) {
                self.deps.reports.forget(name);
            }
        }
        for (name, reason) in
            now.iter().filter(|(name, reason)| reported.get(*name) != Some(reason))
        {
            self.deps.reports.publish(name, fault_report(name, index, NO_BUILD, reason.clone()));
        }
        *reported = now;
    }

    fn report_broken(&self, message: String) {
        tracing::error!(
            reason = message,
            "the stored state cannot be rendered; everything is left as it runs"
        );
        self.deps.reports.publish(
            "render",
            fault_report("render", self.store.state().index, "WK-3015", message),
        );
    }
}

fn fault_report(name: &str, index: u64, code: &str, message: String) -> ComponentReport {
    ComponentReport {
        config: ConfigStatus {
            component: name.to_owned(),
            rendered_index: index,
            live_index: 0,
            live_hash: String::new(),
            refused: Some(message.clone()),
            refusal: None,
            caught_up: None,
            failed_build: None,
        },
        faults: vec![Fault {
            code: code.to_owned(),
            object: format!("component/{name}"),
            message,
            since: UnixMs(now_unix_ms()),
        }],
        version: String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::status::Reports;

    #[test]
    fn a_component_without_a_build_has_refused_no_configuration() {
        let reports = Reports::default();
        for (name, code) in [("prometheus", NO_BUILD), ("render", "WK-3015")] {
            reports.publish(name, fault_report(name, 7, code, String::new()));
        }
        let measured: Vec<String> = reports.configs().into_iter().map(|it| it.component).collect();
        assert_eq!(measured, ["render"]);
        assert_eq!(reports.refusals()["prometheus"], 0);
    }
}
