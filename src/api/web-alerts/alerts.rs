//! The current alerts, for the routes that list, count or silence them.

use watchkeep_base::clock::now;
use watchkeep_health::{
    alertmanagers::{AllAlerts, gather_expecting},
    firings,
};
use watchkeep_observe::rules::{AlertLog, track::TrackedAlert};
use watchkeep_web::{
    deps::{Deps, off_runtime},
    error::Problem,
};

/// Those of all Alertmanagers and all projects, corrected by the table of firings. Pending ones are not among them.
pub async fn firing(deps: &Deps) -> Result<AllAlerts, Problem> {
    let state = deps.unconfined_state();
    let store = deps.store.clone();
    let log = AlertLog::new(store.clone());
    let table = off_runtime(move || log.active()).await??;
    let is_sent =
        |it: &&TrackedAlert| !it.is_ending() && it.as_firing().is_some_and(|it| it.has_data);
    let n_sent = table.values().filter(is_sent).count();
    let mut all = gather_expecting(&deps.replicas(), &state.meta.name, n_sent).await?;
    let correct =
        move || firings::correct(&mut all.alerts, &table, &store, &state, now()).map(|()| all);
    Ok(off_runtime(correct).await??)
}
