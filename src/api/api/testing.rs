//! A node's server with all routes, for tests.

use axum::Router;
use std::sync::Arc;
use watchkeep_web::{
    AppState,
    testing::site::{Site, site_with},
};
use watchkeep_web_alerts::{notifier, testing::FakeNotify};

pub fn service(state: &AppState) -> Router {
    crate::build(state).router
}

/// A formed node with the accounts `admin`, `olga` (operator) and `vera` (viewer).
pub async fn site() -> Site {
    site_with(service, notifier::handle(Arc::new(FakeNotify))).await
}
