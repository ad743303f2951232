//! Keeps what one replica has said about the firings that have left, and decides which to read again.

use super::{
    Departures, Finding, Verdict, lookback_ms,
    reader::Reader,
    verdict::{Facts, Timeline},
};
use crate::{prometheus::QueryError, rules::queries::QUERY_TIMEOUT};
use futures_util::future::join_all;
use std::{
    collections::{HashMap, HashSet},
    time::Instant,
};
use watchkeep_model::{UnixMs, fingerprint::Fingerprint, label::Labels};

/// Rules that are read at the same time.
const CONCURRENT: usize = 4;

#[derive(Debug)]
struct Reading {
    timeline: Timeline,
    has_history: bool,
    /// `None` if a query has failed. The timeline's `held` is then the first of the failures in a row.
    facts: Option<Facts>,
}

impl Reading {
    fn verdict(&self) -> Verdict {
        self.facts.as_ref().unwrap_or(&Facts::unreadable()).verdict(self.timeline)
    }

    fn dead_source(&self) -> Option<&Labels> {
        self.facts.as_ref().filter(|it| !it.holds)?.dead_source.as_ref()?.series.as_ref()
    }

    /// Queries that keep failing, and a replica that another outranks, are not worth every evaluation.
    fn is_current(&self, at: UnixMs, is_known: bool) -> bool {
        let is_rare = match self.verdict() {
            Verdict::Gone => true,
            Verdict::Holds => false,
            _ if self.facts.is_none() => self.timeline.at > self.timeline.held,
            _ => is_known && !self.has_history,
        };
        self.timeline.at == at || is_rare && at.since(self.timeline.at) < lookback_ms() / 2
    }
}

/// The leader keeps them between rounds.
#[derive(Debug, Default)]
pub(in crate::rules) struct Readings {
    by_alert: HashMap<Fingerprint, Reading>,
    /// Some rules did not fit into the round. They come first in the next.
    pub(in crate::rules) has_backlog: bool,
}

impl Readings {
    pub(in crate::rules) fn findings(&self) -> impl Iterator<Item = (Fingerprint, Finding)> {
        self.by_alert.iter().map(|(alert, it)| {
            (*alert, Finding { verdict: it.verdict(), has_history: it.has_history })
        })
    }

    /// `known` are the firings of which some replica has the history.
    pub(in crate::rules) async fn renew(
        mut self,
        reader: Reader<'_>,
        mut all: Vec<Departures<'_>>,
        known: &HashSet<Fingerprint>,
    ) -> Self {
        let began = Instant::now();
        let mut evaluations = HashMap::new();
        for it in &all {
            evaluations.extend(it.firings.iter().map(|(alert, _)| (*alert, it.at)));
        }
        self.by_alert.retain(|alert, _| evaluations.contains_key(alert));
        self.renew_dead_sources(&reader, &evaluations).await;
        all.retain_mut(|Departures { firings, at, .. }| {
            firings.retain(|(alert, _)| {
                !self
                    .by_alert
                    .get(alert)
                    .is_some_and(|it| it.is_current(*at, known.contains(alert)))
            });
            !firings.is_empty()
        });
        all.sort_by_key(|it| self.by_alert.get(&it.firings[0].0).map(|it| it.timeline.at));
        let mut batches = all.chunks(CONCURRENT);
        while began.elapsed() < QUERY_TIMEOUT
            && let Some(batch) = batches.next()
        {
            let reads: Vec<_> = batch.iter().map(|it| self.read(&reader, it)).collect();
            let readings = join_all(reads).await;
            self.by_alert.extend(readings.into_iter().flatten());
        }
        Self { has_backlog: batches.next().is_some(), ..self }
    }

    /// While sources stay down, this one query serves all rules.
    async fn renew_dead_sources(
        &mut self,
        reader: &Reader<'_>,
        evaluations: &HashMap<Fingerprint, UnixMs>,
    ) {
        let due = self.by_alert.iter().filter(|(alert, it)| it.timeline.at != evaluations[alert]);
        let sources: Vec<&Labels> = due.filter_map(|(_, it)| it.dead_source()).collect();
        let dead = reader.still_dead(&sources).await;
        for (alert, it) in &mut self.by_alert {
            if it.dead_source().is_some_and(|source| dead.contains(source)) {
                (it.timeline.at, it.timeline.returned) =
                    (evaluations[alert], Some(evaluations[alert]));
            }
        }
    }

    async fn read(
        &self,
        reader: &Reader<'_>,
        departures: &Departures<'_>,
    ) -> Vec<(Fingerprint, Reading)> {
        let Departures { at, last_seen, group, .. } = *departures;
        // One project's rule must not hold up the round for all.
        let read = tokio::time::timeout(2 * QUERY_TIMEOUT, reader.read(departures)).await;
        let read = read.unwrap_or_else(|error| Err(QueryError::NoReplica(error.to_string())));
        if let Err(error) = &read {
            tracing::warn!(group, rule = departures.rules[0].name, %error, "cannot read why alerts have ended");
        }
        let readings = departures.firings.iter().map(|(alert, row)| {
            let previous = self.by_alert.get(alert);
            let held = match &read {
                Ok((_, history)) => history.get(alert).copied(),
                Err(_) => {
                    Some(previous.filter(|it| it.facts.is_none()).map_or(at, |it| it.timeline.held))
                }
            };
            let has_history = held.is_some();
            let held = held.unwrap_or(last_seen);
            let facts = read.as_ref().ok().map(|(it, _)| it.facts(&row.labels, has_history));
            // A new leader does not know since when a source is back.
            let first = Timeline { held, returned: row.no_data.then_some(at), at, undecided_ms: 0 };
            let mut timeline = previous.map_or(first, |it| it.timeline);
            if facts.as_ref().is_some_and(|it| it.dead_source.is_some()) {
                timeline.returned = Some(at);
            } else {
                timeline.undecided_ms += at.since(timeline.at);
            }
            let returned =
                timeline.returned.max(reader.replica.ready_since.filter(|it| *it > held));
            (
                *alert,
                Reading {
                    timeline: Timeline { held, returned, at, ..timeline },
                    has_history,
                    facts,
                },
            )
        });
        readings.collect()
    }
}
