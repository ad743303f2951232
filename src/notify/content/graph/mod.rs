//! The picture in a message: what its worst alert watches, over the last hour.
//!
//! It is asked for when a message is delivered, once for all channels that tell the same, and never holds one
//! up: there is a second for it, and a Prometheus that is too slow for that is left alone for a while.
//! Of many alerts at once the first have pictures.

mod subject;
mod unit;

use bytes::Bytes;
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, OnceLock, PoisonError},
    time::Duration,
};
use subject::Subject;
use tokio::{sync::OnceCell, time::Instant};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::{
    message::Message,
    rate_limit::{RateLimit, SendWindow},
};
use watchkeep_model::{UnixMs, cluster::DeclaredState};
use watchkeep_observe::prometheus::Prometheus;
use watchkeep_picture::{Chart, Zone, draw};

/// A message waits so long for its picture.
pub(crate) const DEADLINE: Duration = Duration::from_secs(1);
/// After waiting in vain nobody is asked for so long.
const REST: Duration = Duration::from_secs(30);
/// A picture is good for so long.
const FRESH: Duration = Duration::from_secs(30);
/// More would keep the leader from sending.
const RATE_LIMIT: RateLimit = RateLimit { per_minute: 60, gap_ms: 0, alerts_at_once: 1 };

/// Draws for all messages of a node.
pub struct Graphs {
    prometheus: OnceLock<Arc<dyn Prometheus>>,
    latest: Mutex<Latest>,
    /// A message waits so long, and half as long for each replica that is asked.
    patience: Duration,
}

impl Default for Graphs {
    fn default() -> Self {
        Self::new(DEADLINE)
    }
}

#[derive(Default)]
struct Latest {
    drawn: Vec<Arc<Drawn>>,
    sent: SendWindow,
    rest_until: Option<Instant>,
}

/// One picture, by the clocks of its readers.
struct Drawn {
    subject: Subject,
    since: Instant,
    chart: OnceCell<Option<Arc<Chart>>>,
    pictures: Mutex<BTreeMap<Zone, Arc<OnceCell<Option<Bytes>>>>>,
}

impl Graphs {
    pub(crate) fn new(patience: Duration) -> Self {
        Self { prometheus: OnceLock::new(), latest: Mutex::default(), patience }
    }

    /// Whom to ask for series; until somebody is known messages go without pictures.
    pub fn ask(&self, prometheus: Arc<dyn Prometheus>) {
        // The first is as good as any other.
        let _ = self.prometheus.set(prometheus);
    }

    /// Adds a picture to the alert that it is of, if there is one in time.
    pub(crate) async fn add(&self, message: &mut Message, state: &DeclaredState, zone: Zone) {
        let Some(prometheus) = self.prometheus.get() else { return };
        let Some((at, subject)) = subject::of(&message.data, state) else { return };
        let Some(drawn) = self.find(subject) else { return };
        let began = Instant::now();
        let for_each = self.patience / 2;
        let picture = drawn.picture(&**prometheus, for_each, zone);
        let picture = tokio::time::timeout(self.patience, picture).await.ok().flatten();
        if picture.is_none() && began.elapsed() >= for_each {
            self.latest().rest_until = Some(Instant::now() + REST);
        }
        message.data.alerts[at].extras.picture = picture;
    }

    /// The picture of `subject`, which may have to be drawn yet; `None` when it is to have none.
    fn find(&self, subject: Subject) -> Option<Arc<Drawn>> {
        let (now, clock) = (Instant::now(), UnixMs(now_unix_ms()));
        let mut latest = self.latest();
        latest.drawn.retain(|drawn| now.duration_since(drawn.since) < FRESH);
        let rests = latest.rest_until.is_some_and(|until| now < until);
        if let Some(drawn) = latest.drawn.iter().find(|drawn| drawn.subject == subject) {
            return (!rests || drawn.chart.initialized()).then(|| drawn.clone());
        }
        if rests || latest.sent.left(RATE_LIMIT, clock) == 0 {
            return None;
        }
        latest.sent.add(clock);
        let (chart, pictures) = (OnceCell::new(), Mutex::default());
        let drawn = Arc::new(Drawn { subject, since: now, chart, pictures });
        latest.drawn.push(drawn.clone());
        Some(drawn)
    }

    fn latest(&self) -> std::sync::MutexGuard<'_, Latest> {
        self.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drawn {
    /// For whoever has these clocks, as the times in the text; `None` when there is nothing to draw.
    async fn picture(
        &self,
        prometheus: &dyn Prometheus,
        for_each: Duration,
        zone: Zone,
    ) -> Option<Bytes> {
        let picture = {
            let mut pictures = self.pictures.lock().unwrap_or_else(PoisonError::into_inner);
            pictures.entry(zone).or_default().clone()
        };
        let drawing = || async {
            let now = UnixMs(now_unix_ms());
            let asking =
                || async { self.subject.chart(prometheus, for_each, now).await.map(Arc::new) };
            let chart = self.chart.get_or_init(asking).await.clone()?;
            let png = tokio::task::spawn_blocking(move || draw(&chart, zone)).await;
            png.ok()?.ok().map(Bytes::from)
        };
        picture.get_or_init(drawing).await.clone()
    }
}

#[cfg(test)]
mod tests;
