//! Routes for alerts and notifications: lists, acknowledgements, silences, receipts, routing and test messages.

mod ack;
mod alert_history;
pub mod alerts;
mod dependencies;
pub mod handling;
mod maintenance;
mod messages;
mod on_call;
pub mod receipts;
mod report;
mod routing;
pub mod silences;
mod test_send;
mod timeline;
mod why;

use watchkeep_web::router::GuardedRouter;

/// Adds the routes of this crate.
#[must_use]
pub fn routes(router: GuardedRouter) -> GuardedRouter {
    router.add_all(&[
        ack::routes,
        alert_history::routes,
        alerts::routes,
        dependencies::routes,
        handling::routes,
        maintenance::routes,
        messages::routes,
        on_call::routes,
        receipts::routes,
        report::routes,
        routing::routes,
        silences::routes,
        test_send::routes,
        why::routes,
    ])
}
