//! Faults of declared objects: alerts that reach nobody, groups that read other projects, and readable passwords.

use std::{
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use watchkeep_admission::{address_passwords, rules::confinement::reads_other_projects};
use watchkeep_api_alerts::alerts::all_alerts;
use watchkeep_health::unrouted;
use watchkeep_model::{Kind, Resource, cluster::DeclaredState, observed::Fault};
use watchkeep_web::{
    AppState,
    deps::{Deps, off_runtime},
};

/// The status must not wait for an Alertmanager that hangs.
const ALERTS_TIMEOUT: Duration = Duration::from_secs(1);

/// The faults of rule groups, and the state that they were found in: it takes parsing every rule.
#[derive(Default)]
struct GroupFaults(Mutex<Option<(Arc<DeclaredState>, Vec<Fault>)>>);

pub(super) async fn faults(state: &AppState, deps: &Deps) -> Vec<Fault> {
    let declared = deps.unconfined_state();
    let cache = state.cache::<GroupFaults>();
    let mut faults = unrouted_alerts(state, deps).await;
    faults.extend(unrouted::default_fault(&declared));
    let of_objects = move || [address_passwords::faults(&declared), cache.of(declared)].concat();
    faults.extend(off_runtime(of_objects).await.unwrap_or_default());
    faults
}

async fn unrouted_alerts(state: &AppState, deps: &Deps) -> Vec<Fault> {
    let state = state.clone();
    let deps = deps.clone();
    // A task of its own outlasts the time-out, and leaves a slow response for the next request.
    let task = tokio::spawn(async move {
        let alerts = all_alerts(&state, &deps, false).await.ok()?;
        Some(unrouted::faults(&deps.unconfined_state(), &alerts.alerts))
    });
    let faults = tokio::time::timeout(ALERTS_TIMEOUT, task).await;
    faults.ok().and_then(Result::ok).flatten().unwrap_or_default()
}

impl GroupFaults {
    fn of(&self, state: Arc<DeclaredState>) -> Vec<Fault> {
        let mut last = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let faults = match last.take() {
            Some((before, faults)) if before.shares(&state, &[Kind::RuleGroup]) => faults,
            _ => state.of(Kind::RuleGroup).filter_map(group_fault).collect(),
        };
        *last = Some((state, faults.clone()));
        faults
    }
}

fn group_fault(group: &Resource) -> Option<Fault> {
    let project = group.spec["project"].as_str()?;
    reads_other_projects(&group.spec).then(|| Fault {
        code: "WK-1047".to_owned(),
        object: group.key().to_string(),
        message: format!(
            "it reads series outside of project {project}, and labels the results as that \
             project's: set `read_all_projects` to false to confine it, or to true to allow it"
        ),
        since: group.updated,
    })
}
