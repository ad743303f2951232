//! Delivers each batch to every replica, in order.

use crate::{PushError, Replicas, labels::shown};
use bytes::Bytes;
use http::{Request, StatusCode, header};
use std::{
    collections::{HashMap, VecDeque, hash_map::Entry},
    sync::{
        Arc, Mutex, MutexGuard, PoisonError, Weak,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::{
    sync::mpsc,
    time::{Instant, sleep, timeout, timeout_at},
};
use watchkeep_model::NodeId;
use watchkeep_peer::cluster::Cluster;

/// For each replica.
const MAX_QUEUE_BYTES: usize = 64 << 20;
/// Prometheus takes samples that are up to an hour old.
const MAX_AGE: Duration = Duration::from_mins(30);
/// Below the 30 s that senders wait.
const DEADLINE: Duration = Duration::from_secs(15);
/// After one replica rejects a batch, how long to wait for the other: a retried batch may be new to it.
const OTHER_REPLICA_WAIT: Duration = Duration::from_secs(1);
const RETRY: Duration = Duration::from_secs(1);

struct Batch {
    body: Bytes,
    accepted: Instant,
    /// The sender was told to retry, so this copy is not delivered.
    is_abandoned: AtomicBool,
    results: mpsc::UnboundedSender<Result<(), PushError>>,
}

/// It exists while its worker runs.
#[derive(Default)]
struct Queue {
    batches: VecDeque<Arc<Batch>>,
    bytes: usize,
    dropped: u64,
}

#[derive(Clone, Default)]
pub(crate) struct Queues(Arc<Mutex<HashMap<NodeId, Queue>>>);

impl Queues {
    /// Returns once one replica has stored `body`.
    pub(crate) async fn write(&self, replicas: &Replicas, body: Bytes) -> Result<(), PushError> {
        let (results, mut received) = mpsc::unbounded_channel();
        let accepted = Instant::now();
        let batch = Arc::new(Batch { body, accepted, is_abandoned: false.into(), results });
        replicas.nodes.iter().for_each(|node| self.push(&replicas.cluster, *node, batch.clone()));
        let mut error = PushError::Unavailable("no Prometheus is responding".into());
        let mut deadline = accepted + DEADLINE;
        for _ in &replicas.nodes {
            match timeout_at(deadline, received.recv()).await {
                Ok(Some(Ok(()))) => return Ok(()),
                Ok(Some(Err(refusal @ PushError::Invalid(_)))) => {
                    (error, deadline) = (refusal, Instant::now() + OTHER_REPLICA_WAIT);
                }
                Ok(Some(Err(other))) if !matches!(error, PushError::Invalid(_)) => error = other,
                Ok(Some(Err(_))) => {}
                Ok(None) | Err(_) => break,
            }
        }
        batch.is_abandoned.store(matches!(error, PushError::Unavailable(_)), Ordering::Relaxed);
        Err(error)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<NodeId, Queue>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn push(&self, cluster: &Arc<dyn Cluster>, node: NodeId, batch: Arc<Batch>) {
        let mut queues = self.lock();
        let queue = match queues.entry(node) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                tokio::spawn(self.clone().work(Arc::downgrade(cluster), node));
                entry.insert(Queue::default())
            }
        };
        queue.bytes += batch.body.len();
        queue.batches.push_back(batch);
        while queue.bytes > MAX_QUEUE_BYTES && queue.pop().is_some() {
            queue.note_drop(node);
        }
    }

    /// Removes the queue when it is empty.
    fn next(&self, node: NodeId) -> Option<Arc<Batch>> {
        let mut queues = self.lock();
        queues.get_mut(&node)?.pop().or_else(|| queues.remove(&node).and(None))
    }

    /// The worker of one queue. It holds `cluster` weakly, so that it does not delay a shutdown.
    async fn work(self, cluster: Weak<dyn Cluster>, node: NodeId) {
        while let Some(batch) = self.next(node) {
            while !batch.is_abandoned.load(Ordering::Relaxed) {
                let cluster = cluster.upgrade().filter(|_| batch.accepted.elapsed() < MAX_AGE);
                let Some(cluster) = cluster else {
                    self.lock().entry(node).and_modify(|queue| queue.note_drop(node));
                    break;
                };
                if let Some(result) = send(cluster, node, batch.body.clone()).await {
                    let _ = batch.results.send(result);
                    break;
                }
                sleep(RETRY).await;
            }
        }
    }
}

impl Queue {
    fn pop(&mut self) -> Option<Arc<Batch>> {
        self.batches.pop_front().inspect(|batch| self.bytes -= batch.body.len())
    }

    fn note_drop(&mut self, node: NodeId) {
        self.dropped += 1;
        if self.dropped.is_power_of_two() {
            let batches = self.dropped;
            tracing::warn!(%node, batches, "its Prometheus is too far behind, and misses pushed samples");
        }
    }
}

/// `None` if the replica is not there, or not ready.
async fn send(
    cluster: Arc<dyn Cluster>,
    node: NodeId,
    body: Bytes,
) -> Option<Result<(), PushError>> {
    let request = Request::post("/api/v1/write")
        .header(header::CONTENT_TYPE, "application/x-protobuf")
        .header(header::CONTENT_ENCODING, "snappy");
    let forwarded = cluster.forward(node, "prometheus", request.body(body).ok()?);
    let response = timeout(DEADLINE, forwarded).await.ok()?.ok()?;
    let reason = || format!("Prometheus: {}", shown(&String::from_utf8_lossy(response.body())));
    match response.status() {
        status if status.is_success() => Some(Ok(())),
        // It has not been restarted with the receiver yet.
        StatusCode::NOT_FOUND | StatusCode::SERVICE_UNAVAILABLE => None,
        status if status.is_client_error() => Some(Err(PushError::Invalid(reason()))),
        // The cause may be this batch, which must not hold up all others.
        _ => Some(Err(PushError::Unavailable(reason()))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::{future::BoxFuture, stream::BoxStream};
    use http::Response;
    use watchkeep_peer::cluster::{ObservedNode, ReachError};

    /// For each of two replicas: its status code, and what it has stored.
    struct Pair(Mutex<[(u16, Vec<Bytes>); 2]>);

    impl Cluster for Pair {
        fn nodes(&self) -> Vec<ObservedNode> {
            Vec::new()
        }

        fn changed(&self) -> tokio::sync::watch::Receiver<u64> {
            tokio::sync::watch::channel(0).1
        }

        fn forward(
            &self,
            node: NodeId,
            _: &str,
            request: Request<Bytes>,
        ) -> BoxFuture<'_, Result<Response<Bytes>, ReachError>> {
            let (status, stored) = &mut self.0.lock().unwrap()[usize::from(node == NodeId(1))];
            stored.extend((*status == 204).then(|| request.into_body()));
            let response = Response::builder().status(*status).body("out of order sample".into());
            Box::pin(std::future::ready(Ok(response.unwrap())))
        }

        fn log(
            &self,
            _: NodeId,
            _: &str,
            _: usize,
            _: bool,
        ) -> BoxFuture<'_, Result<BoxStream<'static, std::io::Result<Bytes>>, ReachError>> {
            Box::pin(std::future::pending())
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_replica_that_returns_gets_what_was_acknowledged_in_order() {
        let pair = Arc::new(Pair(Mutex::default()));
        let queues = Queues::default();
        let replicas = Replicas { cluster: pair.clone(), nodes: vec![NodeId(0), NodeId(1)] };
        let write = async |statuses: [u16; 2], body: &'static str| {
            pair.0.lock().unwrap().iter_mut().zip(statuses).for_each(|(it, status)| it.0 = status);
            queues.write(&replicas, body.into()).await
        };
        assert_eq!(write([204, 503], "a").await, Ok(()));
        assert!(matches!(write([503, 503], "repeated").await, Err(PushError::Unavailable(_))));
        assert_eq!(write([204, 503], "b").await, Ok(()));
        assert_eq!(write([503, 204], "c").await, Ok(()));
        assert_eq!(pair.0.lock().unwrap()[1].1, ["a", "b", "c"]);
        assert_eq!(write([400, 204], "d").await, Ok(()));
        let refusal = PushError::Invalid("Prometheus: out of order sample".into());
        assert_eq!(write([400, 503], "e").await, Err(refusal));
    }

    #[tokio::test(start_paused = true)]
    async fn the_queue_of_a_dead_replica_is_bounded_and_ends() {
        let pair = Arc::new(Pair(Mutex::new([(204, Vec::new()), (503, Vec::new())])));
        let replicas = Replicas { cluster: pair, nodes: vec![NodeId(0), NodeId(1)] };
        let queues = Queues::default();
        let body = Bytes::from(vec![0; 1 << 20]);
        for _ in 0..100 {
            queues.write(&replicas, body.clone()).await.unwrap();
        }
        assert_eq!(queues.lock()[&NodeId(1)].bytes, MAX_QUEUE_BYTES);
        sleep(MAX_AGE + 2 * RETRY).await;
        assert!(queues.lock().is_empty());
    }
}
