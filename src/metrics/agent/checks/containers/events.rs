//! Collects the engine's events. Docker keeps only its last 256, and each health check makes three, so a stream stays
//! open between two reads. Podman keeps them all.

use super::engine::{Engine, Event};
use reqwest::Response;
use tokio::{sync::mpsc, task::AbortHandle};

const MAX_WAITING_EVENTS: usize = 20_000;
const MAX_EVENT_BYTES: usize = 1 << 20;

pub(in crate::checks) struct EventStream {
    events: mpsc::Receiver<Event>,
    task: AbortHandle,
}

impl EventStream {
    fn new(response: Response) -> Self {
        let (sender, events) = mpsc::channel(MAX_WAITING_EVENTS);
        Self { events, task: tokio::spawn(forward(response, sender)).abort_handle() }
    }

    pub(super) fn has_ended(&self) -> bool {
        self.task.is_finished()
    }
}

impl Drop for EventStream {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn forward(mut response: Response, sender: mpsc::Sender<Event>) {
    let mut line = Vec::new();
    while let Ok(Some(chunk)) = response.chunk().await {
        for part in chunk.split_inclusive(|byte| *byte == b'\n') {
            line.extend_from_slice(part);
            line.truncate(MAX_EVENT_BYTES);
            if part.ends_with(b"\n")
                && let Ok(event) = serde_json::from_slice::<Event>(&std::mem::take(&mut line))
                && !event.action.starts_with("exec_")
                && sender.send(event).await.is_err()
            {
                return;
            }
        }
    }
}

/// The events since `after`, in order. Opens a stream if there is none.
pub(super) async fn read(
    engine: &Engine,
    stream: &mut Option<EventStream>,
    after: u64,
    now: u64,
) -> Vec<Event> {
    // The stream may lag behind the states that were just read. After an error, the next read gets these events.
    let mut events = engine.events(after, now).await.unwrap_or_default();
    if let Some(stream) = stream.as_mut() {
        events.extend(
            std::iter::from_fn(|| stream.events.try_recv().ok()).filter(|it| it.nanos > after),
        );
    } else if !engine.is_podman {
        *stream = engine.follow_events(now).await.map(EventStream::new);
    }
    events.sort_by_key(|it| it.nanos);
    events.dedup_by(|a, b| a.nanos == b.nanos && a.action == b.action && a.actor.id == b.actor.id);
    events
}
