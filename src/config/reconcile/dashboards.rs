//! Writes dashboards as files for this node's Grafana. They bypass the general rendering, because no other program
//! reads them, they are large, and a saved dashboard should appear at once.

use super::tree;
use imbl::OrdMap;
use std::sync::Arc;
use tokio::sync::watch;
use watchkeep_model::{Kind, Name, Resource, language::Language};
use watchkeep_render::{NodeFacts, grafana};
use watchkeep_store::Store;
use watchkeep_task::{RoundResult, Task, async_trait};

/// The input from which the files were last written.
pub struct Written {
    /// Shared with the store's state, so it can be compared by pointer.
    declared: OrdMap<Name, Arc<Resource>>,
    language: Language,
    has_regions: bool,
}

/// Keeps the files equal to the declared dashboards, on the node that runs Grafana.
pub struct DashboardFiles {
    store: Store,
    changes: watch::Receiver<u64>,
    facts: watch::Receiver<Option<Arc<NodeFacts>>>,
}

impl DashboardFiles {
    #[must_use]
    pub fn new(store: Store, facts: watch::Receiver<Option<Arc<NodeFacts>>>) -> Self {
        Self { changes: store.changes(), store, facts }
    }
}

#[async_trait]
impl Task for DashboardFiles {
    type State = Option<Written>;
    const STARTS_AT_ONCE: bool = true;

    async fn wait(&mut self, _: &mut Option<Written>) {
        tokio::select! {
        Ok(()) = self.changes.changed() => {}
        Ok(()) = self.facts.changed() => {}
        else => std::future::pending().await,
        }
    }

    async fn round(&mut self, written: &mut Option<Written>) -> RoundResult {
        let machine = self.facts.borrow_and_update().clone();
        match machine.filter(|machine| machine.leads.contains(grafana::NAME)) {
            Some(machine) => write(&self.store, &machine, written).await?,
            None => *written = None,
        }
        Ok(())
    }
}

/// Writes them if they differ from those `written`.
async fn write(store: &Store, machine: &NodeFacts, written: &mut Option<Written>) -> RoundResult {
    let state = store.state();
    let language = state.settings().language.unwrap_or_default();
    let declared = state.resources.get(&Kind::Dashboard).cloned().unwrap_or_default();
    let has_regions = state.of(Kind::Region).next().is_some();
    let is_same = |written: &Written| {
        let before = &written.declared;
        written.language == language
            && written.has_regions == has_regions
            && (before.ptr_eq(&declared) || (before.is_empty() && declared.is_empty()))
    };
    if written.as_ref().is_some_and(is_same) {
        return Ok(());
    }
    let dir = grafana::dashboards_dir(machine);
    let work = move || tree::write_live(&dir, &grafana::dashboards(&state, language));
    tokio::task::spawn_blocking(work).await??;
    *written = Some(Written { declared, language, has_regions });
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::path::Path;
    use watchkeep_base::eventually::eventually;
    use watchkeep_base::shutdown::Shutdown;
    use watchkeep_model::UnixMs;
    use watchkeep_render::fixture;
    use watchkeep_store::{
        command::{Change, Command},
        testing::{PATIENCE, single},
    };
    use watchkeep_task::{Runner, TaskHealth, TaskSpec};

    async fn declare(store: &Store, request: u128, title: &str) {
        let change = Change::Put {
            kind: Kind::Dashboard,
            name: "web".parse().unwrap(),
            labels: Default::default(),
            spec: json!({"title": title, "project": "shop"}),
        };
        let command = Command {
            request,
            actor: "ann".into(),
            why: String::new(),
            at: UnixMs(1),
            preconditions: Vec::new(),
            changes: vec![change],
        };
        store.write(command, PATIENCE).await.unwrap();
    }

    async fn until(file: &Path, text: &str) {
        let is_there = || std::fs::read_to_string(file).is_ok_and(|found| found.contains(text));
        eventually("the dashboard", is_there).await;
    }

    #[tokio::test]
    async fn a_dashboard_is_a_file_once_it_is_declared_where_grafana_runs() {
        let dir = tempfile::tempdir().unwrap();
        let store = single(&dir.path().join("store")).await;
        let mut machine = fixture::with_grafana();
        machine.components_dir = dir.path().join("components");
        machine.leads.clear();
        let facts = watch::Sender::new(Some(Arc::new(machine.clone())));
        let runner = Runner::new(TaskHealth::default(), Shutdown::new());
        runner.spawn(
            TaskSpec::every_node("dashboard-files"),
            DashboardFiles::new(store.clone(), facts.subscribe()),
        );

        declare(&store, 1, "First").await;
        let file = grafana::dashboards_dir(&machine).join("shop/web.json");
        assert!(!file.exists(), "it runs elsewhere");
        machine.leads.insert(grafana::NAME.to_owned());
        facts.send_replace(Some(Arc::new(machine)));
        until(&file, "First").await;
        declare(&store, 2, "Second").await;
        until(&file, "Second").await;
    }
}
