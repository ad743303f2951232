//! The routes of `watchkeep-api-alerts`.

mod ack;
mod ack_callback;
mod handling;
mod maintenance;
mod messages;
mod notifications;
mod on_call;
mod project_notifications;
mod recipients;
mod routing;
mod storm;
mod unrouted;
