//! The picture in a message: a graph of the last hour of its worst alert's expression.
//!
//! It is queried at delivery, once for all channels that send the same alerts. A message waits at most a second
//! for it, and a Prometheus that is too slow is not queried again for a while. In a storm only the first
//! messages get pictures.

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

/// How long a message waits for its picture.
pub(crate) const DEADLINE: Duration = Duration::from_secs(1);
/// After a timeout, no queries are made for this long.
const COOLDOWN: Duration = Duration::from_secs(30);
/// How long a picture is cached.
const CACHE_TTL: Duration = Duration::from_secs(30);
/// More would keep the leader from sending.
const RATE_LIMIT: RateLimit = RateLimit { per_minute: 60, gap_ms: 0, alerts_at_once: 1 };

/// Draws for all messages of a node.
pub struct Graphs {
    prometheus: OnceLock<Arc<dyn Prometheus>>,
    latest: Mutex<Cache>,
    /// How long a message waits. Each replica's query gets half of it.
    timeout: Duration,
}

impl Default for Graphs {
    fn default() -> Self {
        Self::new(DEADLINE)
    }
}

#[derive(Default)]
struct Cache {
    drawn: Vec<Arc<CachedChart>>,
    sent: SendWindow,
    cooldown_until: Option<Instant>,
}

/// A cached chart, and its pictures by time zone.
struct CachedChart {
    subject: Subject,
    since: Instant,
    chart: OnceCell<Option<Arc<Chart>>>,
    pictures: Mutex<BTreeMap<Zone, Arc<OnceCell<Option<Bytes>>>>>,
}

impl Graphs {
    pub(crate) fn new(timeout: Duration) -> Self {
        Self { prometheus: OnceLock::new(), latest: Mutex::default(), timeout }
    }

    /// Sets where series are queried. Until then, messages have no pictures.
    pub fn set_prometheus(&self, prometheus: Arc<dyn Prometheus>) {
        // The first is as good as any other.
        let _ = self.prometheus.set(prometheus);
    }

    /// Adds a picture to the message's worst alert, if it is ready in time.
    pub(crate) async fn add(&self, message: &mut Message, state: &DeclaredState, zone: Zone) {
        let Some(prometheus) = self.prometheus.get() else { return };
        let Some((at, subject)) = subject::of(&message.data, state) else { return };
        let Some(drawn) = self.find(subject) else { return };
        let began = Instant::now();
        let query_timeout = self.timeout / 2;
        let picture = drawn.picture(&**prometheus, query_timeout, zone);
        let picture = tokio::time::timeout(self.timeout, picture).await.ok().flatten();
        if picture.is_none() && began.elapsed() >= query_timeout {
            self.latest().cooldown_until = Some(Instant::now() + COOLDOWN);
        }
        message.data.alerts[at].extras.picture = picture;
    }

    /// The cache entry for `subject`, which may still be empty. `None` during the cooldown or over the rate limit.
    fn find(&self, subject: Subject) -> Option<Arc<CachedChart>> {
        let now = Instant::now();
        let clock = UnixMs(now_unix_ms());
        let mut latest = self.latest();
        latest.drawn.retain(|drawn| now.duration_since(drawn.since) < CACHE_TTL);
        let is_cooling_down = latest.cooldown_until.is_some_and(|until| now < until);
        if let Some(drawn) = latest.drawn.iter().find(|drawn| drawn.subject == subject) {
            return (!is_cooling_down || drawn.chart.initialized()).then(|| drawn.clone());
        }
        if is_cooling_down || latest.sent.left(RATE_LIMIT, clock) == 0 {
            return None;
        }
        latest.sent.add(clock);
        let chart = OnceCell::new();
        let pictures = Mutex::default();
        let drawn = Arc::new(CachedChart { subject, since: now, chart, pictures });
        latest.drawn.push(drawn.clone());
        Some(drawn)
    }

    fn latest(&self) -> std::sync::MutexGuard<'_, Cache> {
        self.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl CachedChart {
    /// The picture for time zone `zone`; `None` if there is nothing to draw.
    async fn picture(
        &self,
        prometheus: &dyn Prometheus,
        query_timeout: Duration,
        zone: Zone,
    ) -> Option<Bytes> {
        let picture = {
            let mut pictures = self.pictures.lock().unwrap_or_else(PoisonError::into_inner);
            pictures.entry(zone).or_default().clone()
        };
        let drawing = || async {
            let now = UnixMs(now_unix_ms());
            let query =
                || async { self.subject.chart(prometheus, query_timeout, now).await.map(Arc::new) };
            let chart = self.chart.get_or_init(query).await.clone()?;
            let png = tokio::task::spawn_blocking(move || draw(&chart, zone)).await;
            png.ok()?.ok().map(Bytes::from)
        };
        picture.get_or_init(drawing).await.clone()
    }
}

#[cfg(test)]
mod tests;
