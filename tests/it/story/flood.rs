//! A third project, whose target can exceed its limit of series.

use super::cluster::RunningNodes;
use crate::harness::network::SERVER;
use axum::Router;
use serde_json::json;
use tokio::{net::TcpListener, sync::watch};

pub const PROJECT: &str = "lab";
pub const LIMIT: u32 = 10_000;

/// Returns the number of its series.
pub async fn declare(cluster: &RunningNodes) -> watch::Sender<u32> {
    let (sender, count) = watch::channel(1);
    let metrics = async move || {
        (0..*count.borrow())
            .map(|n| format!("orders{{id=\"{n}\"}} 1\n"))
            .collect::<Vec<_>>()
            .concat()
    };
    let listener = TcpListener::bind((SERVER, 0)).await.unwrap();
    let target =
        json!({"job": PROJECT, "project": PROJECT, "targets": [listener.local_addr().unwrap()]});
    tokio::spawn(axum::serve(listener, Router::new().fallback(metrics)).into_future());
    cluster.put(&format!("projects/{PROJECT}"), json!({})).await;
    cluster.put(&format!("scrape-jobs/{PROJECT}"), json!({})).await;
    cluster.put(&format!("targets/{PROJECT}"), target).await;
    sender
}
