//! Measures the uptime of monitors for a report, and lists the outages of all of them.

use super::{
    MetricsError, Status,
    history::History,
    record::without_continued,
    uptime::{Outage, Uptime},
};
use std::{cmp::Reverse, collections::HashMap};
use watchkeep_model::{cluster::DeclaredState, dependency::Graph, maintenance::Window};
use watchkeep_store::Store;

/// One monitor over a period.
#[derive(Debug, Clone)]
pub struct Measured<'s> {
    pub status: &'s Status<'s>,
    /// It no longer exists.
    pub is_removed: bool,
    pub uptime: Uptime,
}

#[derive(Debug, Clone, Copy)]
pub struct OutageLine<'r> {
    pub of: &'r Measured<'r>,
    pub outage: Outage,
    /// A monitor that it depends on, and that was down at the same time.
    pub parent: Option<&'r Measured<'r>>,
}

impl History<'_> {
    /// The `current` monitors, and those of the `removed` that were observed in the period.
    ///
    /// # Errors
    /// Prometheus does not respond.
    pub async fn measure<'s>(
        &self,
        store: &Store,
        current: &'s [Status<'s>],
        removed: &'s [Status<'s>],
        period: Window,
    ) -> Result<Vec<Measured<'s>>, MetricsError> {
        let mut all: Vec<&Status<'_>> = current.iter().collect();
        all.extend(without_continued(store, self.catalog, removed)?);
        let found = self.availability(store, &all, &[period]).await?;
        let uptimes = found.complete()?.into_iter().flatten();
        let rows = all.into_iter().zip(uptimes).enumerate().map(|(at, (status, uptime))| {
            Measured { status, is_removed: at >= current.len(), uptime }
        });
        Ok(rows.filter(|row| !row.is_removed || row.uptime.observed_ms > 0).collect())
    }
}

/// The newest first. Only `rows` can be parents, so this shows nothing beyond them.
#[must_use]
pub fn outage_lines<'r>(rows: &'r [Measured<'r>], state: &DeclaredState) -> Vec<OutageLine<'r>> {
    let id = |row: &'r Measured<'r>| row.status.entry.monitor.id.as_str();
    let failed = rows.iter().filter(|row| !row.is_removed && !row.uptime.outages.is_empty());
    let failed: HashMap<&str, &Measured<'_>> = failed.map(|row| (id(row), row)).collect();
    let graph = Graph::of(state);
    let mut parents: HashMap<&str, Vec<&Measured<'_>>> = HashMap::new();
    for parent in graph.parents() {
        let Some(row) = failed.get(parent.monitor.id.as_str()) else { continue };
        for child in parent.inhibited.iter().filter(|it| it.id != parent.monitor.id) {
            parents.entry(&child.id).or_default().push(row);
        }
    }
    let mut lines = Vec::new();
    for (of, outage) in
        rows.iter().flat_map(|row| row.uptime.outages.iter().map(move |it| (row, *it)))
    {
        let overlaps = |parent: &&Measured<'_>| {
            parent.uptime.outages.iter().any(|it| it.start < outage.end && outage.start < it.end)
        };
        let parent = parents.get(id(of)).into_iter().flatten().copied().find(overlaps);
        lines.push(OutageLine { of, outage, parent });
    }
    lines.sort_by_key(|it| Reverse(it.outage.start));
    lines
}
