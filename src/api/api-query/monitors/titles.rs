//! The titles of monitors by `instance`, for the legends of graphs.

use axum::Json;
use serde::Serialize;
use std::collections::BTreeMap;
use watchkeep_access::Policy;
use watchkeep_model::{monitor, spec::RoleName};
use watchkeep_web::{extract::ScopedDeps, router::GuardedRouter, routes};

pub(super) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add(Policy::Within(RoleName::Viewer), routes!(monitor_titles))
}

/// The display names of the sources of series.
#[derive(Debug, Serialize, utoipa::ToSchema)]
struct MonitorTitles {
    /// Titles by the label `instance`. Instances that are titled by their address, or have several titles, are left out.
    titles: BTreeMap<String, String>,
}

/// The titles of monitors, by the label `instance`.
#[utoipa::path(get, path = "/api/v1/monitor-titles", tag = "observed",
    responses((status = 200, description = "Of the monitors that the client may see", body = MonitorTitles)))]
async fn monitor_titles(ScopedDeps(deps): ScopedDeps) -> Json<MonitorTitles> {
    let all = monitor::all(&deps.unconfined_state());
    let mut titles: BTreeMap<&str, &str> = BTreeMap::new();
    // An exporter has the `instance` of its machine, unless it began on the nodes.
    let own = all.shared().iter().filter(|it| {
        let exporter = it.label("exporter");
        exporter.is_empty()
            || exporter == it.label("instance") && it.machine.as_deref() != Some(exporter)
    });
    for monitor in own.filter(|it| deps.visible.holds_labels(&it.labels)) {
        let instance = monitor.label("instance");
        let title = titles.entry(instance).or_insert(&monitor.title);
        if *title != monitor.title {
            *title = instance;
        }
    }
    let titled = titles.into_iter().filter(|(instance, title)| instance != title);
    Json(MonitorTitles {
        titles: titled.map(|(instance, title)| (instance.into(), title.into())).collect(),
    })
}
