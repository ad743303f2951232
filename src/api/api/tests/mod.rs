//! The API driven through its router, as a client sees it.

mod accounts;
mod alerts;
mod base_path;
mod before_formation;
mod cluster;
mod codes;
mod config;
mod contract;
mod hosts;
mod listener;
mod monitors;
mod proxied;
mod query;
mod record;
mod scope;
mod status;
mod tenants;

use crate::testing::service;
use axum::{
    Router,
    body::Body,
    http::{HeaderMap, Request, StatusCode},
};
use serde_json::Value;
use tokio::sync::watch;
use tower::ServiceExt as _;
use watchkeep_web::{
    AppState, Settings,
    testing::{TestResponse, closed, get, send, settings},
};
