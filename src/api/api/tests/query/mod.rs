//! The routes of `watchkeep-api-query`.

mod clients;
mod dashboards;
mod grafana;
mod grafana_check;
mod monitor_order;
mod observed;
mod overview;
mod regions;
mod rule_states;
mod thresholds;
