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

/// What the command line reads, through [`watchkeep_web::lenient`].
pub mod responses {
    pub use crate::{
        alerts::{Alert, Alerts},
        handling::AlertHolder,
        maintenance::{MaintenancePreview, MaintenanceState, MaintenanceStates, TimeWindow},
        messages::PushedMessage,
        on_call::{OnCallList, OnCallRotation},
        receipts::{Receipt, ReceiptAttempt, Receipts},
        routing::explain::Explained,
        routing::recipients::OnCall,
        silences::{SilenceState, Silences},
        why::{WhyAnswer, WhyVerdict},
    };
    pub use watchkeep_channel::outcome::Class as AttemptOutcome;
    pub use watchkeep_notify::receipt::State as ReceiptState;
}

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
