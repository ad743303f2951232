//! A model of one Prometheus. A restart keeps its samples and loses its alerts, and it evaluates before it has scraped.

use super::{
    INTERVAL, TICK, clock,
    world::{RULES, World, monitor_of},
};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_channel::alert::{Alert, Fingerprint, Status};
use watchkeep_model::{NodeId, label::Labels};
use watchkeep_observe::{
    prometheus::Replica,
    rules::{
        RuleHealth, SeenAlert, SeenGroup, SeenRule, SeenRules, State,
        cause::{Departures, Finding, Verdict},
        snapshot::Alerts,
    },
};
use watchkeep_story::Kind;

/// Until it has discovered its targets and Alertmanagers.
const DISCOVERY: u64 = 5_000;
const RESEND: u64 = 30_000;
/// An Alertmanager resolves an alert that it is not sent for this long.
pub(super) const VALID: u64 = 116_000;

#[derive(Debug, Clone, Copy)]
struct Sample {
    at: u64,
    /// `None` if the scrape has failed.
    is_failing: Option<bool>,
}

#[derive(Debug)]
struct ActiveAlert {
    labels: Labels,
    active_at: u64,
    fired_at: Option<u64>,
    sent_at: Option<u64>,
}

#[derive(Debug)]
pub(super) struct Prometheus {
    node: u64,
    /// The ticks within an interval on which it scrapes and evaluates.
    phases: (u64, u64),
    /// `None` while it is stopped.
    started: Option<u64>,
    n_evaluations: u32,
    evaluated: Option<u64>,
    /// By monitor and revision.
    series: BTreeMap<(usize, usize), Vec<Sample>>,
    alerts: BTreeMap<(usize, usize), ActiveAlert>,
}

impl Prometheus {
    pub(super) fn new(node: u64, bits: u64) -> Self {
        let (series, alerts) = Default::default();
        Self {
            node,
            phases: (bits & 1, bits >> 1 & 1),
            started: Some(0),
            n_evaluations: 3,
            evaluated: None,
            series,
            alerts,
        }
    }

    pub(super) fn set_running(&mut self, runs: bool, now: u64) {
        (self.started, self.n_evaluations, self.evaluated) = (runs.then_some(now), 0, None);
        self.alerts.clear();
    }

    /// Returns what it sends to the Alertmanagers.
    pub(super) fn tick(&mut self, world: &World<'_>, now: u64) -> Vec<Alert> {
        let Some(started) = self.started else { return Vec::new() };
        let phase = now % INTERVAL / TICK;
        let has_discovered = now >= started + DISCOVERY;
        if phase == self.phases.0 && has_discovered {
            for (monitor, state) in
                world.monitors.iter().enumerate().filter(|(_, it)| !it.is_removed)
            {
                let is_down = matches!(world.story.monitors[monitor].kind, Kind::Check { agent } if world.stopped_agents.contains(&agent));
                let sample = Sample { at: now, is_failing: (!is_down).then_some(state.is_failing) };
                self.series.entry((monitor, state.revision)).or_default().push(sample);
            }
        }
        let mut sent = if phase == self.phases.1 { self.evaluate(world, now) } else { Vec::new() };
        sent.retain(|_| has_discovered);
        sent
    }

    /// The series of a target that is gone goes stale after two intervals. One that is merely not scraped does not.
    fn sample(&self, world: &World<'_>, key: (usize, usize), at: u64) -> Option<Sample> {
        let all = self.series.get(&key)?;
        let sample = all[all.partition_point(|it| it.at <= at).checked_sub(1)?];
        let state = &world.monitors[key.0];
        let is_gone = state.is_removed || state.revision != key.1;
        let is_running = self.started.is_some_and(|it| it <= sample.at);
        (at - sample.at <= if is_gone || is_running { 2 * INTERVAL } else { 300_000 })
            .then_some(sample)
    }

    fn evaluate(&mut self, world: &World<'_>, now: u64) -> Vec<Alert> {
        (self.evaluated, self.n_evaluations) = (Some(now), self.n_evaluations + 1);
        let holds = |key: &(usize, usize)| {
            !world.monitors[key.0].has_threshold
                && self.sample(world, *key, now).is_some_and(|it| it.is_failing == Some(true))
        };
        let failing: BTreeSet<_> = self.series.keys().copied().filter(holds).collect();
        for key in &failing {
            let new = || ActiveAlert {
                labels: world.labels(key.0, key.1),
                active_at: now,
                fired_at: None,
                sent_at: None,
            };
            self.alerts.entry(*key).or_insert_with(new);
        }
        let mut sent = Vec::new();
        self.alerts.retain(|key, alert| {
            let is_over = !failing.contains(key);
            if !is_over && now >= alert.active_at + world.rule(key.0).1 {
                alert.fired_at.get_or_insert(now);
            }
            if let Some(fired_at) = alert
                .fired_at
                .filter(|_| is_over || alert.sent_at.is_none_or(|at| now >= at + RESEND))
            {
                alert.sent_at = Some(now);
                sent.push(Alert {
                    fingerprint: Fingerprint::of(&alert.labels),
                    status: if is_over { Status::Resolved } else { Status::Firing },
                    labels: alert.labels.clone(),
                    annotations: BTreeMap::new(),
                    starts_at: clock(fired_at),
                    ends_at: Some(clock(if is_over { now } else { now + VALID })),
                    generator_url: "https://127.0.0.1:8420/prometheus/graph?g0.expr=ok".to_owned(),
                    truncated: false,
                    flags: Vec::new(),
                });
            }
            !is_over
        });
        sent
    }

    pub(super) fn replica(&self) -> Replica {
        let node = NodeId(self.node);
        let ready_since = self.started.map(clock);
        Replica {
            node,
            component: "prometheus",
            ready_since,
            has_caught_up: self.n_evaluations >= 3,
        }
    }

    pub(super) fn alerts(&self) -> Option<Alerts> {
        let seen = |alert: &ActiveAlert| {
            let state = if alert.fired_at.is_some() { State::Firing } else { State::Pending };
            let labels = alert.labels.clone();
            let annotations = BTreeMap::new();
            let active_at = clock(alert.active_at);
            (
                Fingerprint::of(&labels),
                SeenAlert { is_kept: false, labels, annotations, state, active_at, value: None },
            )
        };
        self.started.map(|_| self.alerts.values().map(seen).collect())
    }

    pub(super) fn rules(&self, names: &BTreeSet<String>) -> SeenRules {
        let rule = |(name, for_ms): (&str, u64)| SeenRule {
            name: name.to_owned(),
            for_ms,
            health: RuleHealth::Ok,
            last_evaluation: self.evaluated.map(clock),
            active: self
                .alerts()
                .into_iter()
                .flatten()
                .filter(|(_, it)| it.labels["alertname"] == name)
                .collect(),
            ..SeenRule::default()
        };
        let rules = RULES.into_iter().filter(|(name, _)| names.contains(*name)).map(rule).collect();
        let groups = [("g".to_owned(), SeenGroup { interval_ms: INTERVAL, rules })].into();
        SeenRules { groups, responders: Vec::new() }
    }

    /// What `observe::rules::cause` reads for a rule over one gauge. `tests/it/ends` has the real queries.
    pub(super) fn findings(
        &self,
        world: &World<'_>,
        all: &[Departures<'_>],
    ) -> BTreeMap<Fingerprint, Finding> {
        let verdict = |monitor: usize, at: u64| {
            let revisions = self.series.range((monitor, 0)..(monitor + 1, 0));
            let samples = revisions.filter_map(|(key, _)| self.sample(world, *key, at));
            let verdicts = samples.map(|sample| match sample.is_failing {
                Some(true) => Verdict::Holds,
                None => Verdict::NoData,
                _ if self.started.is_some_and(|it| sample.at < it) => Verdict::Wait,
                _ => Verdict::Recovered,
            });
            verdicts.max().unwrap_or(Verdict::Wait)
        };
        let firings = all.iter().flat_map(|it| it.firings.iter().map(|firing| (firing, it.at)));
        let findings = firings.map(|((alert, row), at)| {
            let verdict = verdict(monitor_of(&row.labels), at.since(clock(0)));
            (*alert, Finding { verdict, has_history: true })
        });
        findings.collect()
    }
}
