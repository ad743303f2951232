//! Tests that span several modules of the notifier.

mod fallback;
mod faults;
mod message_ids;
mod picture;
mod push;
mod requeue;
mod robot;
mod template;
mod undelivered;
mod updates;
