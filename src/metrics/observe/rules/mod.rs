//! The table of what is pending and firing, and its history. The leader reconciles the table with the replicas in
//! rounds; nothing else ends a firing. `DESIGN.md` of this crate has the reasons.
//!
//! ```text
//! replicas ─► snapshot ─► track: table + snapshot → changes ─► log (table and history) ─► round ─► notifier
//!                           ▲ ending: whether a firing that is gone is over, and why ◄─ cause: the replicas' data
//! ```

pub mod cause;
pub mod definitions;
pub mod ending;
pub mod log;
mod missed;
pub mod observed;
pub mod origins;
mod orphans;
mod paused;
mod queries;
mod response;
pub mod round;
pub mod snapshot;
pub mod track;
mod unreadable;
mod watcher;

pub use log::{AlertLog, Entry, EntryId, Filter, Fired, Firing};
pub use observed::{RuleHealth, SeenAlert, SeenGroup, SeenRule, SeenRules, State};
pub use track::Transition;
pub use watcher::FiringTracker;
