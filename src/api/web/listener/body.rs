//! Timeouts for request bodies, so that a client cannot hold a connection by sending half of one.

use axum::body::{Body, HttpBody};
use bytes::Bytes;
use hyper::body::{Frame, SizeHint};
use std::{
    error::Error,
    pin::Pin,
    task::{Context, Poll, ready},
    time::Duration,
};
use tokio::time::{Instant, Sleep, sleep_until};

/// The body did not come in time.
#[derive(Debug, thiserror::Error)]
#[error("the body did not come within {} s", .0.as_secs())]
pub struct TooSlow(Duration);

impl TooSlow {
    /// Whether this error is in the chain of sources of `error`.
    pub fn is_in(error: &(dyn Error + 'static)) -> bool {
        let mut at = Some(error);
        while let Some(error) = at {
            if error.is::<Self>() {
                return true;
            }
            at = error.source();
        }
        false
    }
}

/// The timeout for the whole body of an unauthenticated request; put there by the listener only.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AnonymousBodyTimeout(pub(crate) Duration);

/// A body with a timeout.
struct Timed {
    body: Body,
    limit: Duration,
    /// The deadline for the whole body. With `None`, `limit` applies between two chunks.
    deadline: Option<Instant>,
    /// Runs only while a chunk is awaited: a slow handler is not the client's fault.
    timer: Option<Pin<Box<Sleep>>>,
}

/// Fails with [`TooSlow`] when no chunk arrives within `limit`.
pub(crate) fn with_chunk_timeout(body: Body, limit: Duration) -> Body {
    timed(body, limit, None)
}

/// Fails with [`TooSlow`] when the body is not complete within `limit`.
pub(crate) fn with_total_timeout(body: Body, limit: Duration) -> Body {
    timed(body, limit, Some(Instant::now() + limit))
}

fn timed(body: Body, limit: Duration, deadline: Option<Instant>) -> Body {
    if body.is_end_stream() {
        return body;
    }
    Body::new(Timed { body, limit, deadline, timer: None })
}

impl HttpBody for Timed {
    type Data = Bytes;
    type Error = axum::BoxError;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::BoxError>>> {
        let this = &mut *self;
        let late = this.deadline.is_some_and(|deadline| Instant::now() >= deadline);
        if !late && let Poll::Ready(chunk) = Pin::new(&mut this.body).poll_frame(context) {
            this.timer = None;
            return Poll::Ready(chunk.map(|chunk| chunk.map_err(Into::into)));
        }
        let deadline = this.deadline.unwrap_or_else(|| Instant::now() + this.limit);
        let timer = this.timer.get_or_insert_with(|| Box::pin(sleep_until(deadline)));
        ready!(timer.as_mut().poll(context));
        Poll::Ready(Some(Err(Box::new(TooSlow(this.limit)))))
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::body::to_bytes;
    use futures_util::{StreamExt as _, stream};

    async fn chunk(after: Duration) -> Result<Bytes, std::io::Error> {
        tokio::time::sleep(after).await;
        Ok(Bytes::from_static(b"x"))
    }

    /// A body whose chunks arrive after these delays.
    fn slow(seconds: &[u64]) -> Body {
        let chunks: Vec<_> = seconds.iter().map(|wait| Duration::from_secs(*wait)).collect();
        Body::from_stream(stream::iter(chunks).then(chunk))
    }

    #[tokio::test(start_paused = true)]
    async fn a_long_upload_goes_on_while_chunks_arrive() {
        let limit = Duration::from_secs(30);
        let whole = to_bytes(with_chunk_timeout(slow(&[29, 29, 29, 29]), limit), 99).await.unwrap();
        assert_eq!(whole, "xxxx");
        let error = to_bytes(with_chunk_timeout(slow(&[1, 31]), limit), 99).await.unwrap_err();
        assert!(TooSlow::is_in(&error), "{error:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn a_trickle_does_not_extend_the_deadline() {
        let limit = Duration::from_secs(10);
        assert_eq!(to_bytes(with_total_timeout(slow(&[4, 5]), limit), 99).await.unwrap(), "xx");
        let trickle = slow(&[1; 60]);
        let error = to_bytes(with_total_timeout(trickle, limit), 99).await.unwrap_err();
        assert!(TooSlow::is_in(&error), "{error:?}");
    }
}
