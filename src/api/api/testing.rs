//! A node's server with all routes, for tests.

use axum::Router;
use watchkeep_web::{
    AppState,
    testing::site::{Site, site_with},
};

pub fn service(state: &AppState) -> Router {
    crate::build(state).router
}

/// A formed node with the accounts `admin`, `olga` (operator) and `vera` (viewer).
pub async fn site() -> Site {
    site_with(service).await
}
