//! The last 90 days of the published monitors, from the record of availability.

use crate::{select, view::Uptime};
use jiff::civil::{Date, Time};
use std::{collections::HashMap, time::Duration};
use watchkeep_health::monitor::{State, Status, history::History, record};
use watchkeep_model::{UnixMs, cluster::DeclaredState, maintenance::Window, wall_clock};
use watchkeep_store::{Store, StoreError};

/// The present state must not wait long for the last hour, which only Prometheus has.
const QUERY_TIMEOUT: Duration = Duration::from_secs(3);

/// By the monitor's id.
pub(crate) type Days = HashMap<String, HashMap<Date, Uptime>>;

/// The minute, and each monitor's id, project and state. The days are read again when it changes.
pub(crate) type CacheKey = (u64, Vec<(String, String, State)>);

pub(crate) fn cache_key(monitors: &[&Status<'_>], now: UnixMs) -> CacheKey {
    let each = monitors
        .iter()
        .map(|it| (it.entry.monitor.id.clone(), it.entry.monitor.project().to_owned(), it.state()));
    (now.0 / 60_000, each.collect())
}

pub(crate) async fn days(
    history: &History<'_>,
    store: &Store,
    monitors: &[&Status<'_>],
    now: UnixMs,
) -> Result<Days, StoreError> {
    let (dates, periods) = periods(history.state, now);
    let query = Box::pin(history.availability(store, monitors, &periods));
    let uptimes = match tokio::time::timeout(QUERY_TIMEOUT, query).await {
        Ok(Ok(availability)) => availability.uptimes,
        _ => record::read(store, history.catalog, monitors, &periods)?,
    };
    let mut days = Days::new();
    for (status, own) in monitors.iter().zip(uptimes) {
        let own = own.iter().map(|it| Uptime { observed_ms: it.observed_ms, down_ms: it.down_ms });
        days.insert(status.entry.monitor.id.clone(), dates.iter().copied().zip(own).collect());
    }
    Ok(days)
}

fn periods(declared: &DeclaredState, now: UnixMs) -> (Vec<Date>, Vec<Window>) {
    let (zone, dates) = select::calendar(declared, now);
    let starts = dates.iter().map(|date| wall_clock::to_instant(&zone, *date, Time::midnight()));
    let ends = starts.clone().skip(1).chain([now]);
    let periods = starts.zip(ends).map(|(start, end)| Window { start, end }).collect();
    (dates, periods)
}
