//! The way of incoming alerts from a node to the leader. A call costs both sides the same however little it says, so
//! what comes while others are on their way goes together: the busier it is, the more in one.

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

/// One submission; answered once it is committed.
const ALONE: &str = "notify/intake";
/// Several, with an [`ForwardResponse`] for each.
const TOGETHER: &str = "notify/intake-together";
/// Answer to [`ALONE`] of a leader that has too much to do.
const OVERLOADED: &[u8] = b"overloaded";
/// Submissions that wait; beyond that callers are told to come back.
const WAITING: usize = 1024;
/// While calls are under way the next one waits so long for more to say.
const GATHER: Duration = Duration::from_millis(1);
/// A call grows no further than this.
const BYTES: usize = 1 << 20;

/// What became of one of several submissions.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum ForwardResponse {
    /// It is committed.
    Stored,
    /// It has to come by itself. Only from a leader of 0.3.0 or earlier.
    Alone,
    /// Nothing: there is too much to do.
    Overloaded,
    /// Nothing, as far as known; the reason.
    Failed(String),
}

struct Waiting {
    /// JSON of a [`Submission`].
    body: Bytes,
    done: oneshot::Sender<Result<(), SubmitError>>,
}

/// The sending side. Cheap to clone.
#[derive(Clone)]
pub(crate) struct ToLeader(mpsc::Sender<Waiting>);

impl ToLeader {
    /// Must be called within a runtime; ends when all clones are gone. No call takes longer than `limit`.
    pub(crate) fn new(cluster: Arc<dyn Cluster>, limit: Duration) -> Self {
        let (lane, inbox) = mpsc::channel(WAITING);
        tokio::spawn(run(Arc::new(Link { cluster, limit }), inbox));
        Self(lane)
    }

    /// Returns once the leader has it committed. Cancel safe: what has left is taken all the same, or nothing of it.
    pub(crate) async fn submit(&self, submission: &Submission) -> Result<(), SubmitError> {
        let body = serde_json::to_vec(submission).map_err(unavailable)?.into();
        let (done, answer) = oneshot::channel();
        self.0.try_send(Waiting { body, done }).map_err(|error| match error {
            mpsc::error::TrySendError::Full(_) => SubmitError::Overloaded,
            mpsc::error::TrySendError::Closed(_) => unavailable("this node is stopping"),
        })?;
        answer.await.unwrap_or_else(|_| Err(unavailable("this node is stopping")))
    }
}

fn unavailable(why: impl ToString) -> SubmitError {
    SubmitError::Unavailable(why.to_string())
}

struct Link {
    cluster: Arc<dyn Cluster>,
    limit: Duration,
}

async fn run(link: Arc<Link>, mut inbox: mpsc::Receiver<Waiting>) {
    // Each call holds a clone while it is under way.
    let under_way = Arc::new(());
    while let Some(first) = inbox.recv().await {
        if Arc::strong_count(&under_way) > 1 {
            tokio::time::sleep(GATHER).await;
        }
        let batch = gather(first, &mut inbox);
        let (link, held) = (link.clone(), under_way.clone());
        tokio::spawn(async move {
            link.take(batch).await;
            drop(held);
        });
    }
}

/// `first` and what waits behind it; without those whose sender has given up.
fn gather(first: Waiting, inbox: &mut mpsc::Receiver<Waiting>) -> Vec<Waiting> {
    let (mut batch, mut bytes, mut next) = (Vec::new(), 0, Some(first));
    while let Some(waiting) = next.take() {
        if !waiting.done.is_closed() {
            bytes += waiting.body.len();
            batch.push(waiting);
        }
        if bytes < BYTES {
            next = inbox.try_recv().ok();
        }
    }
    batch
}

impl Link {
    async fn take(&self, mut batch: Vec<Waiting>) {
        if batch.len() > 1 {
            batch = self.together(batch).await;
        }
        join_all(batch.into_iter().map(|one| self.alone(one))).await;
    }

    async fn alone(&self, Waiting { body, done }: Waiting) {
        let taken = match self.call(ALONE, body).await {
            Ok(Ok(answer)) if answer.as_ref() == OVERLOADED => Err(SubmitError::Overloaded),
            Ok(Ok(_)) => Ok(()),
            Ok(Err(error)) => Err(unavailable(error)),
            Err(error) => Err(error),
        };
        // Nobody may wait any more.
        let _ = done.send(taken);
    }

    /// Gives back those that have to go by themselves.
    async fn together(&self, batch: Vec<Waiting>) -> Vec<Waiting> {
        let answers = match self.call(TOGETHER, list(&batch)).await {
            Ok(Ok(answer)) => {
                serde_json::from_slice::<Vec<ForwardResponse>>(&answer).map_err(unavailable)
            }
            // An older binary knows no such call.
            Ok(Err(CallError::Refused { .. })) => return batch,
            Ok(Err(error)) => Err(unavailable(error)),
            Err(error) => Err(error),
        };
        let answers = answers.and_then(|answers| {
            let is_whole = answers.len() == batch.len();
            is_whole.then_some(answers).ok_or_else(|| unavailable("the leader left some out"))
        });
        let mut rest = Vec::new();
        match answers {
            Ok(answers) => {
                for (one, answer) in batch.into_iter().zip(answers) {
                    let taken = match answer {
                        ForwardResponse::Stored => Ok(()),
                        ForwardResponse::Overloaded => Err(SubmitError::Overloaded),
                        ForwardResponse::Failed(why) => Err(unavailable(why)),
                        ForwardResponse::Alone => {
                            rest.push(one);
                            continue;
                        }
                    };
                    let _ = one.done.send(taken);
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

    /// The outer error: there is nobody to call.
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
fn list(batch: &[Waiting]) -> Bytes {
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
            ALONE => Box::pin(take(submitter, body)),
            TOGETHER => Box::pin(take_together(submitter, body)),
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

async fn take_together(submitter: Submitter, body: Bytes) -> Result<Bytes, Refusal> {
    let all: Vec<Submission> = serde_json::from_slice(&body)
        .map_err(|error| Refusal(format!("no submissions: {error}")))?;
    let taken = join_all(all.into_iter().map(|one| submitter.submit(one))).await;
    let answers = taken.into_iter().map(|taken| match taken {
        Ok(()) => ForwardResponse::Stored,
        Err(SubmitError::Overloaded) => ForwardResponse::Overloaded,
        Err(SubmitError::Unavailable(why)) => ForwardResponse::Failed(why),
    });
    let answers = serde_json::to_vec(&answers.collect::<Vec<_>>());
    answers.map(Bytes::from).map_err(|error| Refusal(error.to_string()))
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

    /// Notes which calls come, and may know no more than an older binary.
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
            if self.is_old && method == TOGETHER {
                return Box::pin(async { Err(Refusal("there is no such method".to_owned())) });
            }
            self.service.handle(from, method, body)
        }
    }

    #[tokio::test]
    async fn what_comes_at_the_same_time_goes_to_the_leader_in_few_calls_and_is_told() {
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
            for (status, n_told) in [("firing", N), ("resolved", 2 * N)] {
                let follower = &nodes[1];
                let post = |name| async move { follower.post(&[(name, status, 1_000)], "").await };
                let answers = join_all(names.iter().map(|name| post(name.as_str()))).await;
                assert!(answers.iter().all(|status| *status == 200), "{answers:?}");
                within("all messages", inbox.arrived(n_told)).await;
                let calls = std::mem::take(&mut *calls.lock().unwrap());
                let n_alone = calls.iter().filter(|method| *method == ALONE).count();
                assert!(calls.iter().any(|method| method == TOGETHER), "{calls:?}");
                if !is_old {
                    assert!(n_alone < 10, "{calls:?}");
                }
            }
        }
    }
}
