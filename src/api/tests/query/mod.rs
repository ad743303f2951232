//! The routes of `watchkeep-api-query`.

mod dashboards;
mod grafana;
mod observed;
mod overview;
mod rule_states;
mod thresholds;
