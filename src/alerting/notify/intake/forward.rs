//! Forwards incoming alerts to the leader. A call has a fixed cost, so submissions that arrive while others are in
//! flight are batched. Under load the batches grow.

use crate::{
    cluster::Cluster,
    episodes::{
        submission::Submission,
        worker::{SubmitError, Submitter},
    },
};
use bytes::Bytes;
use futures_util::future::{BoxFuture, join_all};
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};
use tokio::sync::{mpsc, oneshot};
use watchkeep_model::{
    NodeId,
    rpc::{CallError, Refusal, Service},
};

/// The RPC for one submission. It responds once that is committed.
const SINGLE_METHOD: &str = "notify/intake";
/// Several, with an [`ForwardResponse`] for each.
const BATCH_METHOD: &str = "notify/intake-together";
/// Answer to [`SINGLE_METHOD`] of a leader that has too much to do.
const OVERLOADED: &[u8] = b"overloaded";
/// Queue capacity. Beyond it, callers get `Overloaded`.
const QUEUE_CAPACITY: usize = 1024;
/// While calls are in flight, the next one waits this long to collect more submissions.
const GATHER: Duration = Duration::from_millis(1);
/// A batch stops growing at this size.
const BATCH_BYTES: usize = 1 << 20;

/// The result of one submission in a batch.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum ForwardResponse {
    /// It is committed.
    Stored,
    /// It must be sent again on its own. Only from a leader of 0.3.0 or earlier.
    Alone,
    /// Not stored: the leader is overloaded.
    Overloaded,
    /// Not stored, as far as known, for this reason.
    Failed(String),
}

struct PendingSubmission {
    /// JSON of a [`Submission`].
    body: Bytes,
    done: oneshot::Sender<Result<(), SubmitError>>,
}

/// The sending side. Cheap to clone.
#[derive(Clone)]
pub(crate) struct ToLeader(mpsc::Sender<PendingSubmission>);

impl ToLeader {
    /// Must be called within a runtime; ends when all clones are gone. No call takes longer than `limit`.
    pub(crate) fn new(cluster: Arc<dyn Cluster>, limit: Duration) -> Self {
        let (lane, inbox) = mpsc::channel(QUEUE_CAPACITY);
        tokio::spawn(run(Arc::new(Link { cluster, limit }), inbox));
        Self(lane)
    }

    /// Returns once the leader has committed it. If cancelled, it is still stored entirely or not at all.
    pub(crate) async fn submit(&self, submission: &Submission) -> Result<(), SubmitError> {
        let body = serde_json::to_vec(submission).map_err(unavailable)?.into();
        let (done, response) = oneshot::channel();
        self.0.try_send(PendingSubmission { body, done }).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => SubmitError::Overloaded,
            mpsc::error::TrySendError::Closed(_) => unavailable("this node is stopping"),
        })?;
        response.await.unwrap_or_else(|_| Err(unavailable("this node is stopping")))
    }
}

fn unavailable(why: impl ToString) -> SubmitError {
    SubmitError::Unavailable(why.to_string())
}

struct Link {
    cluster: Arc<dyn Cluster>,
    limit: Duration,
}

async fn run(link: Arc<Link>, mut inbox: mpsc::Receiver<PendingSubmission>) {
    // Each call holds a clone while it is under way.
    let in_flight = Arc::new(());
    while let Some(first) = inbox.recv().await {
        if Arc::strong_count(&in_flight) > 1 {
            tokio::time::sleep(GATHER).await;
        }
        let batch = gather(first, &mut inbox);
        let link = link.clone();
        let held = in_flight.clone();
        tokio::spawn(async move {
            link.take(batch).await;
            drop(held);
        });
    }
}

/// `first` and what waits behind it; without those whose sender has given up.
fn gather(
    first: PendingSubmission,
    inbox: &mut mpsc::Receiver<PendingSubmission>,
) -> Vec<PendingSubmission> {
    let mut batch = Vec::new();
    let mut bytes = 0;
    let mut next = Some(first);
    while let Some(pending) = next.take() {
        if !pending.done.is_closed() {
            bytes += pending.body.len();
            batch.push(pending);
        }
        if bytes < BATCH_BYTES {
            next = inbox.try_recv().ok();
        }
    }
    batch
}

impl Link {
    async fn take(&self, mut batch: Vec<PendingSubmission>) {
        if batch.len() > 1 {
            batch = self.send_batch(batch).await;
        }
        join_all(batch.into_iter().map(|one| self.send_single(one))).await;
    }

    async fn send_single(&self, PendingSubmission { body, done }: PendingSubmission) {
        let result = match self.call(SINGLE_METHOD, body).await {
            Ok(Ok(response)) if response.as_ref() == OVERLOADED => Err(SubmitError::Overloaded),
            Ok(Ok(_)) => Ok(()),
            Ok(Err(error)) => Err(unavailable(error)),
            Err(error) => Err(error),
        };
        // The caller may have given up.
        let _ = done.send(result);
    }

    /// Sends a batch, and returns the submissions that must be sent singly.
    async fn send_batch(&self, batch: Vec<PendingSubmission>) -> Vec<PendingSubmission> {
        let responses = match self.call(BATCH_METHOD, list(&batch)).await {
            Ok(Ok(response)) => {
                serde_json::from_slice::<Vec<ForwardResponse>>(&response).map_err(unavailable)
            }
            // An older binary knows no such call.
            Ok(Err(CallError::Refused { .. })) => return batch,
            Ok(Err(error)) => Err(unavailable(error)),
            Err(error) => Err(error),
        };
        let responses = responses.and_then(|responses| {
            let is_whole = responses.len() == batch.len();
            is_whole.then_some(responses).ok_or_else(|| unavailable("the leader left some out"))
        });
        let mut rest = Vec::new();
        match responses {
            Ok(responses) => {
                for (one, response) in batch.into_iter().zip(responses) {
                    let result = match response {
                        ForwardResponse::Stored => Ok(()),
                        ForwardResponse::Overloaded => Err(SubmitError::Overloaded),
                        ForwardResponse::Failed(why) => Err(unavailable(why)),
                        ForwardResponse::Alone => {
                            rest.push(one);
                            continue;
                        }
                    };
                    let _ = one.done.send(result);
                }
            }
            Err(error) => {
                for one in batch {
                    let _ = one.done.send(Err(error.clone()));
                }
            }
        }
        rest
    }

    /// The outer error means that there is no leader to call.
    async fn call(
        &self,
        method: &'static str,
        body: Bytes,
    ) -> Result<Result<Bytes, CallError>, SubmitError> {
        let leader = self.cluster.leadership().borrow().leader;
        let other = leader.filter(|leader| *leader != self.cluster.node());
        let leader = other.ok_or_else(|| unavailable("there is no other leader"))?;
        Ok(self.cluster.call(leader, method, body, self.limit).await)
    }
}

/// JSON of all their submissions.
fn list(batch: &[PendingSubmission]) -> Bytes {
    let mut list = Vec::new();
    for one in batch {
        list.push(if list.is_empty() { b'[' } else { b',' });
        list.extend_from_slice(&one.body);
    }
    list.push(b']');
    list.into()
}

/// The leader's side.
pub(crate) struct Forwarded {
    pub(crate) cluster: Arc<dyn Cluster>,
    pub(crate) submitter: Submitter,
}

impl Service for Forwarded {
    fn handle(
        &self,
        _: NodeId,
        method: &str,
        body: Bytes,
    ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
        let refuse = |why: &str| -> BoxFuture<'static, Result<Bytes, Refusal>> {
            let refusal = Refusal(why.to_owned());
            Box::pin(async move { Err(refusal) })
        };
        if !self.cluster.leadership().borrow().is_leader {
            return refuse("this node does not lead");
        }
        let submitter = self.submitter.clone();
        match method {
            SINGLE_METHOD => Box::pin(take(submitter, body)),
            BATCH_METHOD => Box::pin(take_batch(submitter, body)),
            _ => refuse("there is no such method"),
        }
    }
}

async fn take(submitter: Submitter, body: Bytes) -> Result<Bytes, Refusal> {
    let one: Submission = serde_json::from_slice(&body)
        .map_err(|error| Refusal(format!("not a submission: {error}")))?;
    match submitter.submit(one).await {
        Ok(()) => Ok(Bytes::from_static(b"ok")),
        Err(SubmitError::Overloaded) => Ok(Bytes::from_static(OVERLOADED)),
        Err(error) => Err(Refusal(error.to_string())),
    }
}

async fn take_batch(submitter: Submitter, body: Bytes) -> Result<Bytes, Refusal> {
    let all: Vec<Submission> = serde_json::from_slice(&body)
        .map_err(|error| Refusal(format!("no submissions: {error}")))?;
    let result = join_all(all.into_iter().map(|one| submitter.submit(one))).await;
    let responses = result.into_iter().map(|result| match result {
        Ok(()) => ForwardResponse::Stored,
        Err(SubmitError::Overloaded) => ForwardResponse::Overloaded,
        Err(SubmitError::Unavailable(why)) => ForwardResponse::Failed(why),
    });
    let responses = serde_json::to_vec(&responses.collect::<Vec<_>>());
    responses.map(Bytes::from).map_err(|error| Refusal(error.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        flow_tests::{Node, declared, within},
        testing::Shared,
    };
    use std::sync::Mutex;
    use watchkeep_demo::inbox::Inbox;

    /// Records the calls, and can act like an older binary.
    struct Watched {
        service: Arc<dyn Service>,
        calls: Arc<Mutex<Vec<String>>>,
        is_old: bool,
    }

    impl Service for Watched {
        fn handle(
            &self,
            from: NodeId,
            method: &str,
            body: Bytes,
        ) -> BoxFuture<'static, Result<Bytes, Refusal>> {
            self.calls.lock().unwrap().push(method.to_owned());
            if self.is_old && method == BATCH_METHOD {
                return Box::pin(async { Err(Refusal("there is no such method".to_owned())) });
            }
            self.service.handle(from, method, body)
        }
    }

    #[tokio::test]
    async fn concurrent_webhooks_are_forwarded_in_few_calls_and_sent() {
        const N: u64 = 40;
        for is_old in [false, true] {
            let inbox = Inbox::start("127.0.0.1:0".parse().unwrap()).await.unwrap();
            let hook = format!("{}/hook/ops", inbox.url());
            let shared = Shared::new(declared(&[("hook", hook)]));
            let nodes = [Node::start(&shared, 1).await, Node::start(&shared, 2).await];
            let calls = Arc::new(Mutex::new(Vec::new()));
            let service = nodes[0].notify.service();
            let watched = Watched { service, calls: calls.clone(), is_old };
            shared.services.lock().unwrap().insert(NodeId(1), Arc::new(watched));
            let names: Vec<String> = (0..N).map(|n| format!("A{n}")).collect();
            for (status, n_messages) in [("firing", N), ("resolved", 2 * N)] {
                let follower = &nodes[1];
                let post = |name| async move { follower.post(&[(name, status, 1_000)], "").await };
                let responses = join_all(names.iter().map(|name| post(name.as_str()))).await;
                assert!(responses.iter().all(|status| *status == 200), "{responses:?}");
                within("all messages", inbox.arrived(n_messages)).await;
                let calls = std::mem::take(&mut *calls.lock().unwrap());
                let n_alone = calls.iter().filter(|method| *method == SINGLE_METHOD).count();
                assert!(calls.iter().any(|method| method == BATCH_METHOD), "{calls:?}");
                if !is_old {
                    assert!(n_alone < 10, "{calls:?}");
                }
            }
        }
    }
}
