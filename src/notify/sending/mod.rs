//! The queue of deliveries and the attempts that send them.

pub(crate) mod attempt;
pub(crate) mod daily_limit;
pub mod delivery;
pub mod destination;
pub(crate) mod ending;
pub(crate) mod fallback;
pub(crate) mod group_commit;
pub(crate) mod leading_sender;
pub(crate) mod merge;
pub(crate) mod notice;
pub mod push;
pub(crate) mod queue;
pub(crate) mod recent_sends;
pub(crate) mod recipients;
pub(crate) mod related_deliveries;
pub mod requeue;
pub mod schedule;
pub(crate) mod sender;
pub(crate) mod term;
pub mod test_send;
pub(crate) mod undelivered;
