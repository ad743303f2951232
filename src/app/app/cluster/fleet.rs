//! Gives `reconcile::safety`, which undoes harmful changes, access to the other nodes.

use super::view::ClusterView;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Request, StatusCode};
use tokio::sync::watch;
use watchkeep_base::http_client::RequestError;
use watchkeep_model::{NodeId, shard::Shard};
use watchkeep_reconcile::safety::{Fleet, NodeObservation};
use watchkeep_web::deps::Cluster as _;

impl Fleet for ClusterView {
    fn nodes(&self) -> Vec<NodeObservation> {
        let seen = self.board.all().into_iter();
        seen.map(|node| NodeObservation { status: node.status, age_ms: node.age_ms }).collect()
    }

    fn changed(&self) -> watch::Receiver<u64> {
        self.board.watch()
    }

    fn get(
        &self,
        node: NodeId,
        shard: Shard,
        path: String,
    ) -> BoxFuture<'_, Result<Bytes, RequestError>> {
        Box::pin(async move {
            let request = Request::get(&path).body(Bytes::new()).map_err(RequestError::new)?;
            let response = self.forward(node, shard.prometheus(), request).await;
            let response = response.map_err(RequestError::new)?;
            match response.status() {
                StatusCode::OK => Ok(response.into_body()),
                status => Err(RequestError::new(format!("{path} answered {status}"))),
            }
        })
    }
}
