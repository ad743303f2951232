//! The last good run of each service, and whether it has failed at a start since.

use super::{
    DAY, MINUTE,
    sample::{Process, Sample},
};
use crate::Consumer;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A run of this length shows that the service could start.
pub const GOOD_RUN_SECONDS: f64 = 5.0 * MINUTE;
/// A service that has not run for this long is forgotten.
const KEPT: f64 = 8.0 * DAY;
const MAX_SERVICES: usize = 500;

/// By the name of the unit.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct GoodRuns(BTreeMap<String, Run>);

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Run {
    boot: String,
    /// Seconds after the boot.
    started: f64,
    /// By the clock that stamps files.
    pub(crate) start_time: f64,
    last_seen: f64,
    /// The path of its oldest process's program.
    pub(crate) program: Option<String>,
}

/// What systemd says of a unit.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct UnitState {
    pub(crate) name: String,
    /// It has failed, or waits for its restart.
    pub(crate) is_failing: bool,
    /// Its last start, in seconds after the boot.
    pub(crate) started: f64,
}

impl GoodRuns {
    /// `boot_time` is by the clock that stamps files.
    pub(crate) fn record(
        &mut self,
        sample: &Sample,
        boot_time: f64,
        program_of: impl Fn(i32) -> Option<String>,
    ) {
        let now = sample.at.time;
        self.0.retain(|_, it| now - it.last_seen < KEPT);
        for (name, oldest) in oldest_processes(sample) {
            let is_same =
                |run: &&mut Run| run.boot == sample.at.boot && run.started == oldest.started;
            if let Some(run) = self.0.get_mut(name).filter(is_same) {
                run.last_seen = now;
            } else if sample.uptime - oldest.started >= GOOD_RUN_SECONDS
                && (self.0.len() < MAX_SERVICES || self.0.contains_key(name))
            {
                let run = Run {
                    boot: sample.at.boot.clone(),
                    started: oldest.started,
                    start_time: boot_time + oldest.started,
                    last_seen: now,
                    program: program_of(oldest.pid),
                };
                self.0.insert(name.to_owned(), run);
            }
        }
    }

    /// The services whose good run has ended, and that have not run for a minute since.
    pub(crate) fn ended(&self, sample: &Sample) -> Vec<&str> {
        let oldest = oldest_processes(sample);
        let is_running =
            |name| oldest.get(name).is_some_and(|it| sample.uptime - it.started > MINUTE);
        self.0.keys().map(String::as_str).filter(|name| !is_running(*name)).collect()
    }

    /// The unit's last good run, if it fails at a later start. A run that has crashed was started well.
    pub(crate) fn before_failure(&self, unit: &UnitState, boot: &str) -> Option<&Run> {
        let run = self.0.get(&unit.name).filter(|_| unit.is_failing)?;
        (run.boot != boot || unit.started > run.started + MINUTE).then_some(run)
    }
}

/// By service. A template stands for many.
fn oldest_processes(sample: &Sample) -> BTreeMap<&str, &Process> {
    let mut oldest = BTreeMap::<&str, &Process>::new();
    for process in &sample.processes {
        if let Consumer::Service(name) = &process.consumer
            && !name.ends_with("@.service")
            && oldest.get(name.as_str()).is_none_or(|it| process.started < it.started)
        {
            oldest.insert(name, process);
        }
    }
    oldest
}
