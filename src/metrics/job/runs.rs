//! Reads and updates the stored reports of one job, and works out which of its runs are still open.
//!
//! A run with an id has its own row until it ends. A run without an id is known only from the job's latest start
//! and end.

use crate::{
    pause::SKIPPED,
    read,
    report::{Event, Report, key},
    state::Criteria,
};
use std::collections::BTreeSet;
use watchkeep_model::{Resource, UnixMs};
use watchkeep_store::{
    Store, StoreError,
    command::{Change, Space},
};

pub(crate) const OPEN: &str = "open/";
/// The most open runs that get a row. More are not needed, since the oldest run decides whether the job is late.
pub(crate) const MAX_OPEN: usize = 100;

/// The id that a job gives to one run: the `rid` parameter of the Healthchecks API.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RunId(String);

impl RunId {
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let is_plain = text.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-');
        (is_plain && (1..=64).contains(&text.len())).then(|| Self(text.to_ascii_lowercase()))
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Rows {
    pub(crate) declared: UnixMs,
    pub(crate) start: Option<Report>,
    pub(crate) end: Option<Report>,
    pub(crate) success: Option<Report>,
    pub(crate) failure: Option<Report>,
    pub(crate) log: Option<Report>,
    pub(crate) skipped: Option<UnixMs>,
    /// The starts of runs with an id. Some may count as ended; see `is_running`.
    pub(crate) open: Vec<Report>,
}

/// The row that holds the corrected creation time of a job that was declared while the clock was ahead.
pub(crate) fn declared_row(job: &Resource) -> String {
    format!("declared/{}", job.created.0)
}

impl Rows {
    pub(crate) fn read(store: &Store, job: &Resource) -> Result<Self, StoreError> {
        let name = job.name.as_str();
        // Read the open runs before the end, so that a run that ends in between is seen as open or as ended.
        let prefix = key(name, OPEN).into_bytes();
        let mut open = Vec::new();
        // Start with a small limit: most jobs have none, and the following rows belong to other jobs and hold their output.
        for limit in [1, 8, 2 * MAX_OPEN] {
            open = store.rows(Space::Job, &prefix, limit)?;
            open.retain(|(key, ..)| key.starts_with(&prefix));
            if open.len() < limit {
                break;
            }
        }
        let open = open.iter().filter_map(|(.., value)| serde_json::from_slice(value).ok());
        Self::of(job, open.collect(), |row| read(store, &key(name, row)))
    }

    pub(crate) fn of<E>(
        job: &Resource,
        open: Vec<Report>,
        read: impl Fn(&str) -> Result<Option<Report>, E>,
    ) -> Result<Self, E> {
        let declared = read(&declared_row(job))?.map_or(job.created, |it| it.at);
        // Older reports belong to a deleted job with the same name.
        let row = |row| Ok::<_, E>(read(row)?.filter(|it| it.at >= declared));
        Ok(Self {
            declared,
            start: row("start")?,
            end: row("end")?,
            success: row("success")?,
            failure: row("failure")?,
            log: row("log")?,
            skipped: row(SKIPPED)?.map(|it| it.at),
            open,
        })
    }

    pub(crate) fn running_since(&self, criteria: &Criteria) -> Option<UnixMs> {
        let last_end = self.end.as_ref().map_or(self.declared, |it| it.at);
        let unnamed = self.start.iter().filter(|it| it.run.is_none() && it.at > last_end);
        let named = self.open.iter().filter(|it| self.is_running(it, criteria));
        unnamed.chain(named).map(|it| it.at).filter(|at| Some(*at) > self.skipped).min()
    }

    /// An end without an id ends all runs, as at Healthchecks. A run that was killed never reports its end, so once it
    /// has made the job late, the end of any other run ends it too.
    fn is_running(&self, start: &Report, criteria: &Criteria) -> bool {
        let ends_it = |end: &Report| match &end.run {
            None => end.at >= start.at,
            // A start that waited for an election can be stored after its end.
            Some(_) if end.run == start.run => end.at >= start.at,
            Some(_) => {
                let deadline = criteria.schedule.run_deadline(start.at, &criteria.clock.outages());
                criteria.clock.now.min(end.at).since(deadline) > criteria.hold_ms
            }
        };
        start.at >= self.declared && !self.end.as_ref().is_some_and(ends_it)
    }

    pub(crate) fn duration_ms(&self) -> Option<u64> {
        let end = self.end.as_ref()?;
        let start = self.start.as_ref().filter(|it| it.at <= end.at && it.run == end.run);
        end.duration_ms.or_else(|| Some(end.at.since(start?.at)))
    }

    /// The changes that store `report`. They also delete the rows of runs that count as ended, which would count as
    /// open again once the next end replaces the current one.
    pub(crate) fn changes(
        &self,
        job: &str,
        criteria: &Criteria,
        event: Event,
        mut report: Report,
    ) -> serde_json::Result<Vec<Change>> {
        let row = |report: &Report| format!("{OPEN}{}", report.run.as_deref().unwrap_or_default());
        let (running, ended): (Vec<&Report>, Vec<&Report>) =
            self.open.iter().partition(|it| self.is_running(it, criteria));
        let mut deleted: BTreeSet<String> = ended.into_iter().map(row).collect();
        let own = running.iter().copied().find(|it| it.run == report.run);
        let mut opened = None;
        match event {
            Event::Start if report.run.is_some() && own.is_none() && running.len() < MAX_OPEN => {
                deleted.remove(&row(&report));
                opened = Some(
                    Report { output: String::new(), ..report.clone() }.put(job, &row(&report))?,
                );
            }
            Event::End(_) if report.run.is_some() => {
                report.duration_ms = own.map(|start| report.at.since(start.at));
                // Also if this node has not applied the start yet.
                deleted.insert(row(&report));
            }
            _ => {}
        }
        let deleted = deleted.iter().map(|row| Change::DeleteRow(Space::Job, key(job, row).into()));
        Ok(deleted.chain(opened).chain(report.changes(job, event)?).collect())
    }
}

/// The changes to the store that record a report of a job.
///
/// # Errors
/// The store cannot be read.
pub fn run_changes(
    store: &Store,
    job: &Resource,
    (event, run): (Event, Option<RunId>),
    at: UnixMs,
    output: String,
) -> anyhow::Result<Vec<Change>> {
    let name = job.name.as_str();
    let report = Report { output, run: run.map(|it| it.0), ..Report::at(at) };
    let Some(criteria) = Criteria::read(store, job)? else {
        return Ok(report.changes(name, event)?);
    };
    Ok(Rows::read(store, job)?.changes(name, &criteria, event, report)?)
}
