//! The routes of `watchkeep-api-alerts`.

mod ack;
mod ack_callback;
mod care;
mod maintenance;
mod messages;
mod notifications;
mod on_call;
mod routing;
mod told;
mod tries;
mod unrouted;
