//! `/api/v1/routes/tree`, `/api/v1/routes/explain` and `/api/v1/recipients`: who is notified of which alerts, and why.

mod choice_route;
mod choices;
pub(crate) mod explain;
mod options;
mod part;
pub(crate) mod recipients;
mod tree;

use watchkeep_access::Policy;
use watchkeep_model::spec::RoleName;
use watchkeep_web::{router::GuardedRouter, routes};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Role(RoleName::Viewer), routes!(tree::routes_tree))
        .add(Policy::Within(RoleName::Viewer), routes!(explain::routes_explain))
        .add(Policy::Within(RoleName::Viewer), routes!(choices::recipient_choices))
        .add(Policy::Within(RoleName::Viewer), routes!(choices::recipient_choice))
        .add(Policy::Within(RoleName::Viewer), routes!(options::recipient_options))
}
