//! The recent kills: one series of them for the machine, and one for each limit.

use super::MINUTE;
use crate::{Finding, Growth, Kill, series::bounded};
use serde::{Deserialize, Serialize};
use watchkeep_model::exposition::Exposition;

/// A series of kills is over after this long without another.
pub(crate) const RECENT: f64 = 10.0 * MINUTE;
/// Its count is then 0 for a while, since an alert whose series vanishes has not recovered.
const KEPT: f64 = 30.0 * MINUTE;
/// The kills that follow at once are explained by the first.
const BURST: f64 = MINUTE;
const MAX_LIMITS: usize = 20;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Kills(Vec<Series>);

#[derive(Debug, Clone, Serialize, Deserialize)]
struct Series {
    kill: Kill,
    growth: Option<Growth>,
    explained: f64,
    last: f64,
    count: f64,
}

impl Series {
    fn recent_count(&self, now: f64) -> f64 {
        if (now - self.last).abs() < RECENT { self.count } else { 0.0 }
    }

    fn limit_name(&self) -> Option<&str> {
        self.kill.limit_of.as_ref().map(|it| it.name())
    }
}

impl Kills {
    pub(crate) fn add(&mut self, kill: Kill, growth: Option<Growth>, now: f64) {
        let new = Series { kill, growth, explained: now, last: now, count: 1.0 };
        let has_room = self.0.len() < MAX_LIMITS || new.limit_name().is_none();
        match self.0.iter_mut().find(|it| it.limit_name() == new.limit_name()) {
            Some(known) => {
                let count = known.recent_count(now) + 1.0;
                if now - known.explained > BURST {
                    *known = new;
                }
                known.count = count;
                known.last = now;
            }
            None if has_room => self.0.push(new),
            None => {}
        }
    }

    pub(crate) fn expire(&mut self, now: f64) {
        self.0.retain(|it| (now - it.last).abs() < KEPT);
    }

    pub(crate) fn findings(&self, now: f64) -> impl Iterator<Item = Finding> {
        self.0.iter().filter(move |it| it.recent_count(now) > 0.0).flat_map(|it| {
            let growth = it.growth.clone().map(Finding::GrowthBeforeKill);
            growth.into_iter().chain([Finding::Kill(it.kill.clone())])
        })
    }

    /// What the rules alert on.
    pub(crate) fn write_counts(&self, now: f64, metrics: &mut Exposition) {
        let mut of_machine = 0.0;
        for series in &self.0 {
            let count = series.recent_count(now);
            match series.limit_name() {
                Some(name) => {
                    metrics.add("watchkeep_limit_kills", [("name", &bounded(name))], count)
                }
                None => of_machine = count,
            }
        }
        metrics.add("watchkeep_host_kills", [], of_machine);
    }
}
