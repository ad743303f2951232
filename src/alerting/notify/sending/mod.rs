//! The queue of deliveries and the attempts that send them.

pub(crate) mod attempt;
pub(crate) mod daily_limit;
mod dead_host;
pub(crate) mod ending;
pub mod failing_template;
pub(crate) mod fallback;
pub(crate) mod group_commit;
mod housekeeping;
pub(crate) mod leading_sender;
pub(crate) mod merge;
pub(crate) mod notice;
pub mod push;
pub(crate) mod queue;
pub(crate) mod recent_sends;
pub(crate) mod related_deliveries;
pub mod requeue;
pub mod schedule;
pub(crate) mod sender;
pub(crate) mod term;
pub mod test_send;
pub(crate) mod undelivered;
pub mod updates;
