//! Chooses what a page shows: the only way from private data to the public view. Pure.

use crate::{
    history::{CacheKey, Days},
    view::{DAY_MS, DAYS, Group, Page, Service},
};
use jiff::{civil::Date, tz::TimeZone};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, HashMap, HashSet},
};
use watchkeep_admission::is_future_note;
use watchkeep_health::monitor::State;
use watchkeep_model::{
    Resource, UnixMs,
    cluster::DeclaredState,
    dependency::Graph,
    maintenance::{DeclaredMaintenance, Window},
    monitor,
    spec::{StatusPage, StatusService},
    wall_clock,
};

const PLANNED_WITHIN_MS: u64 = 30 * DAY_MS;
const MAX_WINDOWS: usize = 10;

/// The states and the history of the published monitors, by id.
#[derive(Debug, Default)]
pub struct Reading {
    pub(crate) as_of: Option<UnixMs>,
    /// Rounds in a row in which no Prometheus has responded.
    pub(crate) n_missed: u32,
    /// By their checks alone.
    pub(crate) states: HashMap<String, State>,
    /// The monitors that an alert makes degraded in the portal.
    pub(crate) alerting: HashSet<String>,
    /// Those of them whose requests fail.
    pub(crate) failing: HashSet<String>,
    pub(crate) days: Days,
    pub(crate) days_key: CacheKey,
}

impl Reading {
    fn state(&self, service: &StatusService, id: &str) -> Option<State> {
        if service.degraded_by_alerts && self.alerting.contains(id)
            || service.degraded_by_requests && self.failing.contains(id)
        {
            return Some(State::Degraded);
        }
        self.states.get(id).copied()
    }
}

/// What all pages are made from.
pub(crate) struct Inputs<'a> {
    declared: &'a DeclaredState,
    reading: &'a Reading,
    now: UnixMs,
    zone: TimeZone,
    /// Today is the last.
    dates: Vec<Date>,
    /// The open or next window of each maintenance, with the ids of its monitors.
    windows: BTreeMap<Window, HashSet<String>>,
}

impl<'a> Inputs<'a> {
    pub(crate) fn new(declared: &'a DeclaredState, reading: &'a Reading, now: UnixMs) -> Self {
        let (zone, dates) = calendar(declared, now);
        let graph = Graph::of(declared);
        let horizon = UnixMs(now.0 + PLANNED_WITHIN_MS);
        let mut windows: BTreeMap<Window, HashSet<String>> = BTreeMap::new();
        for maintenance in DeclaredMaintenance::all(declared) {
            let Some(window) = maintenance.schedule.windows(now, horizon).next() else { continue };
            let ids = maintenance.covered(&graph).into_iter().map(|it| it.id.clone());
            windows.entry(window).or_default().extend(ids);
        }
        Self { declared, reading, now, zone, dates, windows }
    }

    pub(crate) fn page(&self, object: &Resource, spec: &StatusPage) -> Page {
        let all = monitor::all(self.declared);
        let service = |service: &StatusService| {
            let monitor = spec.monitor(service, &all);
            let state = monitor.and_then(|it| self.reading.state(service, &it.id));
            let days = monitor.and_then(|it| self.reading.days.get(&it.id));
            let day = |date: &Date| {
                (*date, days.and_then(|it| it.get(date)).copied().unwrap_or_default())
            };
            Service {
                name: service.name.clone(),
                state: state.unwrap_or(State::Unknown),
                days: self.dates.iter().map(day).collect(),
            }
        };
        let groups = spec.groups.iter().filter(|it| !it.services.is_empty()).map(|it| Group {
            name: it.name.clone(),
            services: it.services.iter().map(service).collect(),
        });
        let maintenance = self.windows.iter().filter_map(|(window, ids)| {
            let covered = spec
                .services()
                .filter(|it| spec.monitor(it, &all).is_some_and(|it| ids.contains(&it.id)));
            let names: Vec<String> = covered.map(|it| it.name.clone()).collect();
            (!names.is_empty()).then_some((*window, names))
        });
        let mut notes = spec.notes.clone();
        notes.retain(|it| {
            !is_future_note(it, self.now) && self.now.since(it.at) < u64::from(DAYS) * DAY_MS
        });
        notes.sort_by_key(|it| Reverse(it.at));
        Page {
            name: object.name.to_string(),
            title: spec.title.clone(),
            has_logo: spec.logo.is_some(),
            zone: self.zone.clone(),
            created: object.created,
            now: self.now,
            as_of: self.reading.as_of,
            groups: groups.collect(),
            maintenance: maintenance.take(MAX_WINDOWS).collect(),
            notes,
        }
    }
}

/// The site's time zone, and the days that a page shows. Today is the last.
pub(crate) fn calendar(declared: &DeclaredState, now: UnixMs) -> (TimeZone, Vec<Date>) {
    let zone = wall_clock::zone(&declared.settings().time_zone).unwrap_or(TimeZone::UTC);
    let today = wall_clock::to_local(&zone, now).0;
    let backwards = std::iter::successors(Some(today), |day| day.yesterday().ok());
    let mut dates: Vec<Date> = backwards.take(DAYS.into()).collect();
    dates.reverse();
    (zone, dates)
}
