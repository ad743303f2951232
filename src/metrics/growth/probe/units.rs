//! Finds the services that fail to start, and what has changed about them.

use super::changes;
use crate::{
    Change,
    rule::{
        sample::Sample,
        starts::{GoodRuns, UnitState},
    },
};
use std::{collections::BTreeMap, path::Path};

const PROPERTIES: &str = "--property=Id,ActiveState,SubState,InactiveExitTimestampMonotonic";
/// More fail together only for a common reason.
const MAX_FAILURES: usize = 10;

/// Runs `systemctl` with these arguments, and returns its output. Blocking.
pub type Systemctl = Box<dyn Fn(Vec<String>) -> Option<String> + Send + Sync>;

/// By the name of the unit.
#[derive(Default)]
pub(crate) struct Failures(BTreeMap<String, Failure>);

struct Failure {
    /// The start that was examined.
    started: f64,
    changes: Vec<Change>,
}

impl Failures {
    /// `now` is by the clock that stamps files.
    pub(crate) fn update(
        &mut self,
        runs: &GoodRuns,
        sample: &Sample,
        now: f64,
        systemctl: &Systemctl,
    ) {
        let ended = runs.ended(sample);
        // Between two attempts, a failing service seems to run.
        self.0.retain(|name, _| ended.contains(&name.as_str()));
        if ended.is_empty() {
            return;
        }
        let args = ["show", PROPERTIES, "--"].into_iter().chain(ended).map(str::to_owned);
        for unit in parse(&systemctl(args.collect()).unwrap_or_default()) {
            let known = self.0.get(&unit.name);
            if let Some(run) = runs.before_failure(&unit, &sample.at.boot)
                && known.map_or(self.0.len() < MAX_FAILURES, |it| it.started != unit.started)
            {
                let changes = changes::since(Path::new("/"), &unit.name, run, now);
                self.0.insert(unit.name, Failure { started: unit.started, changes });
            }
        }
    }

    pub(crate) fn changes(&self) -> impl Iterator<Item = &Change> {
        self.0.values().flat_map(|it| &it.changes)
    }
}

fn parse(output: &str) -> impl Iterator<Item = UnitState> {
    output.split("\n\n").map(|block| {
        let mut unit = UnitState::default();
        for property in block.lines().filter_map(|it| it.split_once('=')) {
            match property {
                ("Id", name) => name.clone_into(&mut unit.name),
                ("ActiveState", "failed") | ("SubState", "auto-restart") => unit.is_failing = true,
                ("InactiveExitTimestampMonotonic", micros) => {
                    unit.started = micros.parse::<f64>().unwrap_or(0.0) / 1e6;
                }
                _ => {}
            }
        }
        unit
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_fails_also_while_it_waits_for_its_restart() {
        let output = "Id=a.service\nActiveState=activating\nSubState=auto-restart\n\
                      InactiveExitTimestampMonotonic=2500000\n\nActiveState=inactive\nId=b.service";
        let units: Vec<_> = parse(output).map(|it| (it.name, it.is_failing, it.started)).collect();
        assert_eq!(units, [("a.service".into(), true, 2.5), ("b.service".into(), false, 0.0)]);
    }
}
