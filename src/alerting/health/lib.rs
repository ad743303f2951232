//! Health: what is declared, joined with what is observed.
//!
//! ```text
//! declared ────────────────────┐
//! Prometheus ── targets ───────┼─► monitor                  the state of a monitor, and why
//!            │                 ├─► count ─► project_state   the same of a project
//!            └─ pending ───────┤
//! Alertmanager ─ alertmanagers ┼─► timeline                 the life of one alert
//! notifier ── past_alert ──────┴─► why                      why it was or was not notified
//! ```
//!
//! Programs are reached through the crate `replica`. Nothing here knows the HTTP API, the caller or the caller's
//! permissions: `web` does, and builds its responses from these types.

pub mod alert;
pub mod alert_text;
pub mod alertmanagers;
pub mod count;
pub mod counts;
pub mod declared;
pub mod describe;
pub mod failing_rules;
pub mod findings;
pub mod firings;
pub mod limits;
pub mod monitor;
pub mod past_alert;
pub mod pending;
pub mod project_state;
pub mod receivers;
pub mod remote;
pub mod targets;
pub mod timeline;
pub mod topology;
pub mod traffic;
pub mod unnotified;
pub mod unrouted;
pub mod why;
