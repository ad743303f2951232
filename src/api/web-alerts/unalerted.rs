//! Warns of the monitors that a change leaves without an outage alert.

use axum::http::HeaderMap;
use std::{collections::BTreeMap, sync::Arc};
use watchkeep_admission::{Code, Outcome, field_error::some_of, pack_alerts};
use watchkeep_health::monitor::{Rules, missing_alerts};
use watchkeep_model::cluster::DeclaredState;
use watchkeep_render::NOT_READ;
use watchkeep_web::{
    change::warning_headers,
    deps::{Deps, off_runtime},
    error::Problem,
};

/// For a write of one object: the warnings about its effect on monitors.
///
/// # Errors
/// 500: finding them panicked.
pub async fn headers(deps: &Deps, outcome: Outcome) -> Result<HeaderMap, Problem> {
    if outcome.plan.objects.iter().all(|it| NOT_READ.contains(&it.key.kind)) {
        return Ok(HeaderMap::new());
    }
    let deps = deps.clone();
    off_runtime(move || {
        let mut all = warnings(&deps, &outcome);
        all.extend(outcome.warnings.into_iter().filter(|it| Code::is_for_any_author(it)));
        warning_headers(&all)
    })
    .await
}

/// One warning for each remedy, about the monitors that the client may see. Blocking.
#[must_use]
pub fn warnings(deps: &Deps, outcome: &Outcome) -> Vec<String> {
    // A candidate is dropped after its write, so the next write would parse all rules again.
    Rules::keep_parsed(&deps.store.state());
    let find = |after: DeclaredState| {
        missing_alerts::after_write(&outcome.base_state, &Arc::new(after), &outcome.plan.objects)
    };
    let mut found = find(outcome.plan.candidate.clone());
    if !found.is_empty() {
        // The leader adds a pack's alerts a moment after its first monitor, and may have done so by now.
        let current = outcome.written.as_ref().map(|it| (it.index, deps.store.state()));
        let current = current.filter(|(index, state)| state.index > *index).map(|(_, state)| state);
        let after = current.as_deref().unwrap_or(&outcome.plan.candidate);
        if let Ok(expected) = pack_alerts::expected(&deps.store, after) {
            found = find(expected);
        }
    }
    let mut by_pack: BTreeMap<Option<&str>, Vec<&str>> = BTreeMap::new();
    for it in found.iter().filter(|it| deps.visible.holds(it.monitor.project())) {
        by_pack.entry(it.offered_pack.as_deref()).or_default().push(&it.monitor.title);
    }
    let warning = |(pack, titles): (Option<&str>, Vec<&str>)| {
        let remedy =
            pack.map(|it| format!("; an operator can run `watchkeep monitor {it} --add-alerts`"));
        let code = Code::NoOutageAlert.as_str();
        format!(
            "no alert will report an outage of {}{} ({code})",
            some_of(&titles),
            remedy.unwrap_or_default()
        )
    };
    by_pack.into_iter().map(warning).collect()
}
