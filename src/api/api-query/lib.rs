//! Routes that query the supervised programs: the proxies, Grafana, dashboards, monitors, targets, rules and the overview.

mod dashboards;
pub mod grafana;
mod graph_link;
mod monitor_checks;
mod monitors;
mod observed_rules;
mod overview;
mod posted_alerts;
mod posted_silences;
mod preview;
mod prometheus_health;
mod proxy;
mod regions;
mod rule_audiences;
mod rule_help;
pub mod shard_series;
mod targets;

/// What the command line reads, through [`watchkeep_web::lenient`].
pub mod responses {
    pub use crate::{
        monitors::response::Monitor, observed_rules::ObservedRule, rule_audiences::RuleAudience,
    };
}

pub use proxy::destination::REGION_PATHS;

use watchkeep_web::router::GuardedRouter;

/// Adds the routes of this crate.
#[must_use]
pub fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_all(&[
        dashboards::routes,
        graph_link::routes,
        monitors::routes,
        monitor_checks::routes,
        observed_rules::routes,
        overview::routes,
        posted_alerts::routes,
        posted_silences::routes,
        preview::routes,
        prometheus_health::routes,
        proxy::routes,
        regions::routes,
        rule_audiences::routes,
        rule_help::routes,
        targets::routes,
    ])
}
