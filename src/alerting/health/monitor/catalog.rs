//! The declared facts of every monitor (labels, pack, check, maintenances), cached for each state. Pure.

use crate::targets::ObservedScrape;
use serde::Deserialize as _;
use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    dependency::Graph,
    host::dormant,
    label::Labels,
    maintenance::{DeclaredMaintenance, Schedule, Window},
    monitor::{self, Monitor, Paused},
    spec::HttpCheck,
};
use watchkeep_pack::{Pack, Packs};

/// One monitor.
#[derive(Debug, Clone)]
pub struct Entry {
    pub monitor: Arc<Monitor>,
    /// Its labels without those that only steer the scrape, if it has any such.
    pub(super) public_labels: Option<Labels>,
    /// Can differ from the label `job`.
    pub(super) scrape_job: String,
    /// The pack that belongs to its scrape job, if any.
    pub(super) pack: Option<Arc<Pack>>,
    pub(super) check: Option<Box<HttpCheck>>,
    /// Positions in [`Catalog::schedules`].
    pub(super) maintenances: Vec<usize>,
    /// Of the newest object that declares it. Tells it from an earlier monitor with the same id.
    pub(super) created: UnixMs,
}

#[derive(Debug)]
struct NamedSchedule {
    name: String,
    schedule: Schedule,
    /// Declaring a maintenance does not excuse earlier outages.
    created: UnixMs,
}

/// All monitors of one state.
#[derive(Debug, Default)]
pub struct Catalog {
    pub(super) entries: Vec<Entry>,
    /// In `entries`, by id.
    positions: HashMap<String, usize>,
    schedules: Vec<NamedSchedule>,
    paused: Arc<Paused>,
    /// Ids of monitors.
    pub(super) dormant: HashSet<String>,
    pub(super) packs: Arc<Packs>,
}

impl Catalog {
    /// Computed once for all states with the same monitors, maintenances and dependencies.
    #[must_use]
    pub fn cached(state: &DeclaredState) -> Arc<Self> {
        let kinds = [
            Kind::Host,
            Kind::Target,
            Kind::Exporter,
            Kind::Job,
            Kind::Project,
            Kind::ScrapeJob,
            Kind::Maintenance,
            Kind::Dependency,
            Kind::Pause,
            Kind::PackDefinition,
        ];
        state.cached(&kinds, |_| Self::of(state))
    }

    #[must_use]
    pub fn of(state: &DeclaredState) -> Self {
        let monitors = monitor::all(state);
        let packs = Packs::of(state);
        let graph = Graph::of(state);
        let mut schedules = Vec::new();
        let mut maintenances: HashMap<String, Vec<usize>> = HashMap::new();
        for maintenance in DeclaredMaintenance::all(state) {
            for covered in maintenance.covered(&graph) {
                maintenances.entry(covered.id.clone()).or_default().push(schedules.len());
            }
            schedules.push(NamedSchedule {
                name: maintenance.object.name.to_string(),
                created: maintenance.declared_at(state),
                schedule: maintenance.schedule,
            });
        }
        let entry = |monitor: Arc<Monitor>| Entry {
            maintenances: maintenances.remove(&monitor.id).unwrap_or_default(),
            ..Entry::of(monitor, state, &packs)
        };
        let entries = monitors.shared().iter().cloned().map(entry).collect();
        let dormant = dormant::pauses(state).into_keys().map(str::to_owned).collect();
        Self { schedules, dormant, paused: Paused::of(state), packs, ..Self::default() }
            .with_entries(entries)
    }

    /// The same maintenances and packs for other monitors.
    pub(super) fn with_entries(self, entries: Vec<Entry>) -> Self {
        let positions = entries.iter().map(|it| it.monitor.id.clone()).zip(0..).collect();
        Self { entries, positions, ..self }
    }

    #[must_use]
    pub fn is_paused(&self, id: &str) -> bool {
        self.paused.contains(id)
    }

    /// The entry of the monitor with this id.
    #[must_use]
    pub fn entry(&self, id: &str) -> Option<&Entry> {
        self.entries.get(*self.positions.get(id)?)
    }

    /// For each schedule: its name and the end of its window, if one is open.
    pub(super) fn open_windows(&self, now: UnixMs) -> Vec<Option<(&str, UnixMs)>> {
        let open = self.schedules.iter().map(|it| {
            let last = it.schedule.windows(now, UnixMs(now.0 + 1)).last()?;
            Some((it.name.as_str(), last.end))
        });
        open.collect()
    }

    /// For each schedule: its windows, cut to `period`.
    pub(super) fn windows(&self, period: Window) -> Vec<Vec<Window>> {
        let within = |it: &NamedSchedule| {
            let from = period.start.max(it.created);
            let windows = it.schedule.windows(from, period.end).map(|window| Window {
                start: window.start.max(from),
                end: window.end.min(period.end),
            });
            windows.filter(|window| window.start < window.end).collect()
        };
        self.schedules.iter().map(within).collect()
    }
}

impl Entry {
    /// Without its maintenances.
    pub(super) fn of(monitor: Arc<Monitor>, state: &DeclaredState, packs: &Packs) -> Self {
        let source = state.get(monitor.source.kind, monitor.source.name.as_str());
        let scrape_job = monitor.scrape_job(state).to_owned();
        let is_public = |name: &String| !name.starts_with("__");
        let public =
            || monitor.labels.clone().into_iter().filter(|(name, _)| is_public(name)).collect();
        let host = monitor.machine.as_deref().unwrap_or(monitor.label("host"));
        let host = state.get(Kind::Host, host).filter(|_| monitor.source.kind == Kind::Exporter);
        Self {
            created: source.into_iter().chain(host).map(|it| it.created).max().unwrap_or_default(),
            public_labels: (!monitor.labels.keys().all(is_public)).then(public),
            pack: packs.of_monitor(&monitor, &scrape_job).cloned(),
            scrape_job,
            check: source
                .and_then(|it| HttpCheck::deserialize(monitor::check_of(&it.spec)).ok())
                .map(Box::new),
            maintenances: Vec::new(),
            monitor,
        }
    }

    /// Its labels without those that only steer the scrape.
    pub(super) fn labels(&self) -> &Labels {
        self.public_labels.as_ref().unwrap_or(&self.monitor.labels)
    }

    /// After the job's relabelling, once Prometheus has reported it.
    pub(super) fn series_labels<'a>(&'a self, scrape: Option<&'a ObservedScrape>) -> &'a Labels {
        scrape.map_or(self.labels(), |scrape| &scrape.labels)
    }
}
