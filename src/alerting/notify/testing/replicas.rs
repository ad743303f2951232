//! Fake replicas of Prometheus, whose firing alerts a test sets.

use bytes::Bytes;
use futures_util::future::BoxFuture;
use serde_json::json;
use std::{collections::BTreeMap, sync::Mutex};
use watchkeep_base::http_client::RequestError;
use watchkeep_model::{NodeId, UnixMs};
use watchkeep_observe::prometheus::{Prometheus, QueryRequest, Replica};

/// None at first.
#[derive(Default)]
pub(crate) struct Replicas(Mutex<BTreeMap<NodeId, Vec<String>>>);

impl Replicas {
    /// The replica of `node` fires these of [`super::body`]'s alerts from now on, and always has.
    pub(crate) fn fire(&self, node: NodeId, names: &[&str]) {
        let names = names.iter().map(|name| (*name).to_owned()).collect();
        self.0.lock().unwrap().insert(node, names);
    }
}

impl Prometheus for Replicas {
    fn replicas(&self) -> Vec<Replica> {
        let nodes: Vec<NodeId> = self.0.lock().unwrap().keys().copied().collect();
        let component = "prometheus";
        let ready_since = Some(UnixMs(0));
        nodes
            .into_iter()
            .map(|node| Replica { node, component, ready_since, has_caught_up: true })
            .collect()
    }

    fn send(
        &self,
        replica: Replica,
        _: &QueryRequest,
    ) -> BoxFuture<'_, Result<(u16, Bytes), RequestError>> {
        let alert = |name: &String| {
            json!({"labels": {"alertname": name, "severity": "critical"}, "state": "firing",
                   "activeAt": "1970-01-01T00:00:00Z", "value": "1"})
        };
        let alerts: Vec<_> = self.0.lock().unwrap()[&replica.node].iter().map(alert).collect();
        let answer = json!({"status": "success", "data": {"alerts": alerts}}).to_string();
        Box::pin(async move { Ok((200, answer.into())) })
    }
}
