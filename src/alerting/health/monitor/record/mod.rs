//! The record of availability: 400 days of outages and observed time, in the replicated store.
//!
//! ```text
//! Prometheus ─► recorder ─► spans ─► page ─► rows ─┬─► History::availability ─► lists, reports, status pages
//!      └─────────── after the watermark ───────────┘
//! ```

mod lineage;
mod owners;
mod page;
mod recorder;
mod rows;
mod spans;
#[cfg(test)]
mod tests;

pub use lineage::former_owner;
pub use page::Page;
pub use recorder::{Recorder, history_imported};
pub use rows::KEY_BYTES;
pub use spans::Span;

use super::{
    Catalog, MetricsError, Status,
    history::{History, MAX_NAMED_INSTANCES, own_windows},
    samples::Evaluation,
    uptime::{CONCURRENT_QUERIES, Uptime},
};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use lineage::{Lineage, Version};
use rows::{Mark, WATERMARK};
use spans::overlap;
use std::collections::BTreeMap;
use watchkeep_model::{UnixMs, maintenance::Window};
use watchkeep_store::{Store, StoreError};

const HOUR_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_MS;
pub const KEPT_MS: u64 = 400 * DAY_MS;
/// How much one query searches for the beginning of the metrics.
const SEARCH_MS: u64 = 16 * DAY_MS;
/// Monitors that are read before other tasks get their turn.
const READ_AT_ONCE: usize = 100;

/// Some monitors over some periods.
#[derive(Debug)]
pub struct Availability {
    /// By monitor, then by period.
    pub uptimes: Vec<Vec<Uptime>>,
    /// Why the time outside of the record is missing.
    pub error: Option<MetricsError>,
}

impl Availability {
    /// # Errors
    /// The time outside of the record is missing.
    pub fn complete(self) -> Result<Vec<Vec<Uptime>>, MetricsError> {
        self.error.map_or(Ok(self.uptimes), Err)
    }
}

/// The record alone, by monitor and then by period. `periods` are in order. Needs neither Prometheus nor a quorum.
///
/// # Errors
/// The store cannot be read.
pub fn read(
    store: &Store,
    catalog: &Catalog,
    monitors: &[&Status<'_>],
    periods: &[Window],
) -> Result<Vec<Vec<Uptime>>, StoreError> {
    let mut reader = Reader::new(store, catalog, periods)?;
    monitors.iter().map(|status| Ok(reader.past(status)?.uptimes)).collect()
}

/// Leaves out the `removed` monitors whose past is now that of a current one, with another address or project.
pub(super) fn without_continued<'r>(
    store: &Store,
    catalog: &Catalog,
    removed: &'r [Status<'r>],
) -> Result<Vec<&'r Status<'r>>, StoreError> {
    let mut lineage = Reader::new(store, catalog, &[])?.lineage;
    let mut ended = Vec::new();
    for status in removed {
        let former = match catalog.entry(&status.entry.monitor.id) {
            Some(current) => rows::former_owners(store, current, &lineage.versions(current)?)?,
            None => Vec::new(),
        };
        ended.extend((!former.contains(&rows::owner(&status.entry.monitor))).then_some(status));
    }
    Ok(ended)
}

/// What the store has about one monitor.
struct Past {
    /// By period.
    uptimes: Vec<Uptime>,
    /// Since the watermark.
    versions: Vec<Version>,
}

struct Reader<'s> {
    store: &'s Store,
    catalog: &'s Catalog,
    lineage: Lineage<'s>,
    /// Ends at the watermark.
    recorded: Window,
    /// The recorded part of each period, with the windows of each maintenance in it.
    periods: Vec<Option<(Window, Vec<Vec<Window>>)>>,
}

impl<'s> Reader<'s> {
    fn new(store: &'s Store, catalog: &'s Catalog, periods: &[Window]) -> Result<Self, StoreError> {
        let recorded = kept(Mark::read(store, WATERMARK)?.at.unwrap_or_default());
        let part = |period: &Window| overlap(*period, recorded).map(|it| (it, catalog.windows(it)));
        let lineage = Lineage::new(store, recorded.end);
        Ok(Self { store, catalog, lineage, recorded, periods: periods.iter().map(part).collect() })
    }

    fn past(&mut self, status: &Status<'_>) -> Result<Past, StoreError> {
        let mut versions = Vec::new();
        let monitor = &status.entry.monitor;
        let former = match self.catalog.entry(&monitor.id) {
            Some(current) if current.monitor == *monitor => {
                versions = self.lineage.versions(current)?;
                rows::former_owners(self.store, current, &versions)?
            }
            // A removed monitor is listed under each project that it was in.
            _ => Vec::new(),
        };
        let past = match hull(self.periods.iter().flatten().map(|it| it.0)) {
            Some(all) => rows::spans(self.store, monitor, &former, all, self.recorded.end)?,
            None => Vec::new(),
        };
        let uptimes = self.periods.iter().map(|part| match part {
            Some((period, windows)) => spans::uptime(&past, *period, own_windows(status, windows)),
            None => Uptime::default(),
        });
        Ok(Past { uptimes: uptimes.collect(), versions })
    }
}

const fn kept(end: UnixMs) -> Window {
    Window { start: UnixMs(end.0.saturating_sub(KEPT_MS)), end }
}

fn hull(periods: impl Iterator<Item = Window>) -> Option<Window> {
    periods.reduce(|first, last| Window { start: first.start, end: last.end })
}

impl History<'_> {
    /// The record, and Prometheus for the time outside of it. `periods` are in order.
    ///
    /// # Errors
    /// The store cannot be read.
    pub async fn availability(
        &self,
        store: &Store,
        monitors: &[&Status<'_>],
        periods: &[Window],
    ) -> Result<Availability, MetricsError> {
        let mut reader = Reader::new(store, self.catalog, periods)?;
        let mut pasts = Vec::new();
        for some in monitors.chunks(READ_AT_ONCE) {
            for status in some {
                pasts.push(reader.past(status)?);
            }
            tokio::task::yield_now().await;
        }
        let (mut uptimes, versions): (Vec<_>, Vec<_>) =
            pasts.into_iter().map(|it| (it.uptimes, it.versions)).unzip();
        let added = Box::pin(self.add_unrecorded(
            &mut uptimes,
            monitors,
            &versions,
            periods,
            reader.recorded,
        ))
        .await;
        Ok(Availability { uptimes, error: added.err() })
    }

    async fn add_unrecorded(
        &self,
        uptimes: &mut [Vec<Uptime>],
        monitors: &[&Status<'_>],
        versions: &[Vec<Version>],
        periods: &[Window],
        recorded: Window,
    ) -> Result<(), MetricsError> {
        // Long-term storage can reach further back than the record.
        let before = Window { start: UnixMs(0), end: recorded.start };
        let mut after = Window { start: recorded.end, end: UnixMs(u64::MAX) };
        // Until the record is begun, the time before the first metrics would cost queries too.
        let needs_many_queries = periods.len() > 1 || monitors.len() > MAX_NAMED_INSTANCES;
        if needs_many_queries
            && recorded.end == UnixMs(0)
            && let Some(all) = hull(periods.iter().copied())
        {
            after.start = self.metrics_start(all).await?.0;
        }
        let mut queries = Vec::new();
        for (at, period) in periods.iter().enumerate() {
            if let Some(part) = overlap(*period, before) {
                let found = self.uptime(monitors, part).await?;
                for (own, earlier) in uptimes.iter_mut().zip(found) {
                    let later = std::mem::replace(&mut own[at], earlier);
                    if part != *period {
                        own[at].append(later);
                    }
                }
            }
            let Some(unrecorded) = overlap(*period, after) else { continue };
            for (part, members) in between_edits(monitors, versions, unrecorded) {
                queries.push(async move {
                    let statuses: Vec<&Status<'_>> = members.values().collect();
                    let found = self.uptime(&statuses, part).await?;
                    Ok::<_, MetricsError>((at, members.into_keys().zip(found)))
                });
            }
        }
        // The results keep their order, in which they are appended.
        let mut results = stream::iter(queries).buffered(CONCURRENT_QUERIES);
        while let Some((at, found)) = results.try_next().await? {
            for (position, later) in found {
                uptimes[position][at].append(later);
            }
        }
        Ok(())
    }

    /// A full hour before which `period` has no metrics, and whether all sources have responded.
    async fn metrics_start(&self, period: Window) -> Result<(UnixMs, bool), MetricsError> {
        let first = format!("min_over_time(timestamp(group(up))[{SEARCH_MS}ms:1h])");
        let parts = vec![(
            "first".to_owned(),
            format!(r#"label_replace({first}, "instance", "any", "", "")"#),
        )];
        // Only imported history is older than the cluster.
        let mut start = self.state.meta.formed.min(period.end);
        let mut searched = period.start;
        let mut is_complete = true;
        while searched < start {
            searched = start.min(UnixMs(searched.0 + SEARCH_MS));
            let samples = self.query(&parts, Evaluation::At(searched)).await?;
            is_complete &= samples.is_complete;
            if let Some(seconds) = samples.any_value() {
                start =
                    start.min(UnixMs(super::uptime::instant(seconds).0.saturating_sub(HOUR_MS)));
            }
        }
        Ok((full_hour(start.max(period.start)), is_complete))
    }
}

/// Cuts `period` at the edits of each monitor. Each part has its monitors by position, as they were then.
fn between_edits<'a>(
    monitors: &[&Status<'a>],
    versions: &'a [Vec<Version>],
    period: Window,
) -> BTreeMap<Window, BTreeMap<usize, Status<'a>>> {
    let mut parts: BTreeMap<_, BTreeMap<_, _>> = BTreeMap::new();
    for (position, (&current, versions)) in monitors.iter().zip(versions).enumerate() {
        let earlier = versions
            .iter()
            .map(|it| (Status { entry: &it.entry, scrape: None, ..current.clone() }, it.until));
        let mut start = period.start;
        for (status, end) in earlier.chain([(current.clone(), period.end)]) {
            if let Some(part) = overlap(Window { start, end }, period) {
                parts.entry(part).or_default().insert(position, status);
            }
            start = start.max(end);
        }
    }
    parts
}

const fn full_hour(at: UnixMs) -> UnixMs {
    UnixMs(at.0 - at.0 % HOUR_MS)
}
