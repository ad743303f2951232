//! `/api/v1/routes/tree` and `/api/v1/routes/explain`: who is notified of which alerts, and why.

mod explain;
mod part;
mod recipients;
mod tree;

use watchkeep_access::Policy;
use watchkeep_model::spec::RoleName;
use watchkeep_web::{router::GuardedRouter, routes};

pub(crate) fn routes(router: GuardedRouter) -> GuardedRouter {
    router
        .add(Policy::Role(RoleName::Viewer), routes!(tree::routes_tree))
        .add(Policy::Within(RoleName::Viewer), routes!(explain::routes_explain))
}
