//! `/api/v1/monitors`: everything that is watched, with its state. `/api/v1/availability`: the same over a period.

mod availability;
mod behind;
mod check;
mod consumers;
mod events;
mod figures;
mod held_back;
mod list;
mod order;
mod outages;
mod requests;
pub(crate) mod response;
mod titles;

pub(crate) use watchkeep_web_alerts::observation::observe;

use watchkeep_base::error_chain::ErrorChain;
use watchkeep_health::monitor::{MetricsError, Status};
use watchkeep_web::{deps::Deps, error::Problem, list::Scope, router::GuardedRouter};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_all(&[
        availability::routes,
        check::routes,
        consumers::routes,
        events::routes,
        list::routes,
        outages::routes,
        requests::routes,
        titles::routes,
    ])
}

/// The monitors that the client may see, within the requested scope.
pub(crate) fn visible<'o>(deps: &Deps, scope: &Scope, mut all: Vec<Status<'o>>) -> Vec<Status<'o>> {
    all.retain(|status| {
        let labels = &status.entry.monitor.labels;
        deps.visible.holds_labels(labels) && scope.holds(labels)
    });
    all
}

/// 404 also for one that the client may not see.
fn find<'o>(deps: &Deps, all: Vec<Status<'o>>, id: &str) -> Result<Status<'o>, Problem> {
    let mut all = visible(deps, &Scope::default(), all).into_iter();
    let found = all.find(|status| status.entry.monitor.id == id);
    found.ok_or_else(|| Problem::missing(format!("monitor {id}")))
}

fn metrics_problem(error: MetricsError) -> Problem {
    Problem::no_replica(ErrorChain(&error).to_string())
}
