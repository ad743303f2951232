//! Dashboards as files for the Grafana of this node, while it runs here. Apart from what is rendered: no other program reads them, they are large, and somebody who saves one is to find it there at
//! once.

use super::tree;
use imbl::OrdMap;
use std::{sync::Arc, time::Duration};
use tokio::sync::watch;
use watchkeep_base::{error_chain::ErrorChain, shutdown::Shutdown};
use watchkeep_model::{Kind, Name, Resource, language::Language};
use watchkeep_render::{self as render, NodeFacts, grafana};
use watchkeep_store::Store;

/// After files could not be written.
const AGAIN: Duration = Duration::from_secs(15);

/// What the files were written of.
struct Written {
    /// As the store has them: equal ones are the same.
    declared: OrdMap<Name, Arc<Resource>>,
    language: Language,
}

/// Keeps the files as the dashboards are until shutdown.
pub async fn run(
    store: Store,
    mut facts: watch::Receiver<Option<Arc<NodeFacts>>>,
    shutdown: Shutdown,
) {
    let mut changes = store.changes();
    let mut written: Option<Written> = None;
    loop {
        changes.mark_unchanged();
        let machine = facts.borrow_and_update().clone();
        let failed = match machine.filter(|machine| machine.leads.contains(grafana::NAME)) {
            Some(machine) => !write(&store, &machine, &mut written).await,
            None => {
                written = None;
                false
            }
        };
        tokio::select! {
            changed = changes.changed() => if changed.is_err() { return },
            changed = facts.changed() => if changed.is_err() { return },
            () = tokio::time::sleep(AGAIN), if failed => {}
            () = shutdown.cancelled() => return,
        }
    }
}

/// Writes them where they are others than those `written`. Says whether they are there.
async fn write(store: &Store, machine: &NodeFacts, written: &mut Option<Written>) -> bool {
    let state = store.state();
    let language = render::settings(&state).ok().and_then(|it| it.language).unwrap_or_default();
    let declared = state.resources.get(&Kind::Dashboard).cloned().unwrap_or_default();
    let is_same = |written: &Written| {
        let before = &written.declared;
        written.language == language
            && (before.ptr_eq(&declared) || (before.is_empty() && declared.is_empty()))
    };
    if written.as_ref().is_some_and(is_same) {
        return true;
    }
    let dir = grafana::dashboards_dir(machine);
    let work = move || tree::write_live(&dir, &grafana::dashboards(&state, language));
    match tokio::task::spawn_blocking(work).await {
        Ok(Ok(_)) => {
            *written = Some(Written { declared, language });
            true
        }
        Ok(Err(error)) => {
            tracing::warn!(error = %ErrorChain(&error), "dashboards are not in Grafana yet");
            false
        }
        Err(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::path::Path;
    use watchkeep_base::eventually::eventually;
    use watchkeep_model::UnixMs;
    use watchkeep_render::fixture;
    use watchkeep_store::{
        command::{Change, Command},
        testing::{PATIENCE, single},
    };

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
        tokio::spawn(run(store.clone(), facts.subscribe(), Shutdown::new()));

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
