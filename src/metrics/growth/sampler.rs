//! Samples the machine, keeps the history in files, and has the findings ready for each scrape.
//!
//! Disks have a thread of their own, so that neither a long walk nor a disk that hangs holds up the rest.

use crate::{
    Change, ContainerNames, Finding, Resource, Stop, Systemctl,
    probe::{
        disks::{Disks, Round},
        kernel_log::KernelLog,
        owners::Owners,
        processes::{self, program_path, uptime},
        units::Failures,
    },
    rule::{
        cpu::Cpu,
        kills::{self, Kills},
        ladder::Ladder,
        life::Life,
        memory,
        sample::{Moment, Sample},
        starts::GoodRuns,
    },
    series::Quota,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{
    fs,
    os::unix::fs::DirBuilderExt as _,
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    thread,
    time::Duration,
};
use watchkeep_base::{atomic_file, clock::now_unix_ms, shutdown::Shutdown, timings::Timings};
use watchkeep_model::exposition::Exposition;

// In samples.
const UNITS_EVERY: u64 = 2;
const PULSE_EVERY: u64 = 4;
const HISTORY_EVERY: u64 = 40;
/// Longer than the pause between two pulses, plus a restart.
const GAP: f64 = 6.0;
/// What a thread found this long ago may no longer be true.
const STALE: f64 = 20.0;

const PULSE: &str = "pulse.json";
const HISTORY: &str = "history.json";
const DISKS: &str = "disks.json";

#[derive(Clone)]
pub struct Sampler(Arc<Shared>);

struct Shared {
    dir: PathBuf,
    interval: Duration,
    boot: String,
    /// Time is counted from here, so that a step of the clock is neither an outage nor a week.
    boot_time: f64,
    owners: Owners,
    state: Mutex<State>,
    /// Never held for long.
    life: Mutex<Life>,
    /// Held while saving, so that nothing replaces the last pulse, which says why the agent has stopped.
    saving: Mutex<()>,
    disks: Mutex<Round>,
    shutdown: Shutdown,
}

struct State {
    history: History,
    last: Arc<Sample>,
    cpu: Cpu,
    log: Option<KernelLog>,
    kills: Kills,
    changes: Vec<Change>,
    quota: Quota,
}

/// Without it, an upgrade or a reboot would erase the baselines.
#[derive(Default, Serialize, Deserialize)]
struct History {
    memory: Ladder,
    cpu: Ladder,
    runs: GoodRuns,
}

/// Small, and saved often.
#[derive(Default, Serialize, Deserialize)]
struct Pulse {
    life: Life,
    kills: Kills,
    next_record: Option<u64>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn wall_time() -> f64 {
    now_unix_ms() as f64 / 1e3
}

impl Sampler {
    /// Runs until `shutdown`, and keeps its files in `dir`. Blocking.
    #[must_use]
    pub fn start(
        dir: PathBuf,
        names: ContainerNames,
        systemctl: Systemctl,
        shutdown: Shutdown,
    ) -> Self {
        let _ = fs::DirBuilder::new().mode(0o700).create(&dir);
        let boot = procfs::sys::kernel::random::boot_id().unwrap_or_else(|_| "unknown".to_owned());
        let at = Moment { time: wall_time(), boot };
        let owners = Owners::new(names);
        let Pulse { life, kills, next_record } = load(dir.join(PULSE));
        // The kills during a restart count, but not those of a long absence.
        let next_record = next_record.filter(|_| life.was_alive_within(kills::RECENT, &at));
        let state = State {
            history: load(dir.join(HISTORY)),
            last: Arc::default(),
            cpu: Cpu::default(),
            log: KernelLog::open(next_record, &owners),
            kills,
            changes: Vec::new(),
            quota: Quota::default(),
        };
        let shared = Arc::new(Shared {
            dir,
            interval: Timings::get().growth_sample,
            boot_time: at.time - uptime(),
            boot: at.boot,
            owners,
            state: Mutex::new(state),
            life: Mutex::new(life),
            saving: Mutex::default(),
            disks: Mutex::default(),
            shutdown,
        });
        let mut failures = Failures::default();
        shared.repeat("growth", move |shared, n| shared.sample(n, &mut failures, &systemctl));
        let mut disks: Disks = load(shared.dir.join(DISKS));
        shared.repeat("growth-disks", move |shared, n| {
            // A start has more urgent work.
            if n > 0 {
                shared.measure_disks(&mut disks);
            }
        });
        Self(shared)
    }

    /// For a scrape. Blocking.
    #[must_use]
    pub fn metrics(&self) -> Exposition {
        let shared = &self.0;
        let at = shared.now();
        let is_fresh = |time: f64| at.time - time < shared.seconds(STALE);
        let disks = Some(lock(&shared.disks).clone()).filter(|it| is_fresh(it.time));
        let mut findings = Vec::from_iter(lock(&shared.life).outage(at.time).map(Finding::Outage));
        findings.extend(disks.unwrap_or_default().findings.into_iter().map(Finding::Growth));
        let mut state = lock(&shared.state);
        // The alert about a kill has no delay, so its finding must come with the same scrape.
        state.read_kills(&at, &shared.owners);
        findings.extend(state.kills.findings(at.time));
        if is_fresh(state.last.at.time) {
            findings.extend(state.findings(&is_fresh));
        }
        let mut metrics = Exposition::default();
        if state.log.is_some() {
            state.kills.write_counts(at.time, &mut metrics);
        }
        state.quota.write(&findings, at.time, &mut metrics);
        metrics
    }

    /// Notes that a scrape has arrived.
    pub fn note_request(&self) {
        let shared = &self.0;
        if !shared.shutdown.is_cancelled() {
            lock(&shared.life).note_request(&shared.now(), shared.seconds(GAP));
        }
    }

    /// Saves the history after the shutdown signal. `stop` is `None` for a restart. Blocking.
    pub fn finish(&self, stop: Option<Stop>) {
        let _saving = lock(&self.0.saving);
        self.0.save_pulse(stop);
        self.0.save_history();
    }
}

impl Shared {
    fn now(&self) -> Moment {
        Moment { time: self.boot_time + uptime(), boot: self.boot.clone() }
    }

    fn seconds(&self, n_samples: f64) -> f64 {
        n_samples * self.interval.as_secs_f64()
    }

    /// `work` gets the number of its round.
    fn repeat(self: &Arc<Self>, name: &str, mut work: impl FnMut(&Self, u64) + Send + 'static) {
        let shared = Arc::clone(self);
        let spawned = thread::Builder::new().name(name.to_owned()).spawn(move || {
            for n in (0..).take_while(|_| !shared.shutdown.is_cancelled()) {
                work(&shared, n);
                thread::sleep(shared.interval);
            }
        });
        if let Err(error) = spawned {
            tracing::warn!(%error, "cannot start the sampler: alerts will not say what has grown");
        }
    }

    fn sample(&self, n: u64, failures: &mut Failures, systemctl: &Systemctl) {
        let at = self.now();
        lock(&self.life).note(&at, self.seconds(GAP));
        let before = Arc::clone(&lock(&self.state).last);
        let sample = match processes::sample(at, &self.owners, &before) {
            Ok(sample) => Arc::new(sample),
            Err(error) => return tracing::debug!(%error, "no sample of the processes"),
        };
        let files = lock(&self.disks).in_memory.clone();
        let mut state = lock(&self.state);
        // After the sample was taken and before it is recorded, so that no kill is judged by a later one.
        state.read_kills(&sample.at, &self.owners);
        let State { history, cpu, last, .. } = &mut *state;
        memory::record(&mut history.memory, &sample, files);
        if !before.processes.is_empty() {
            cpu.record(&mut history.cpu, &before, &sample);
        }
        history.runs.record(&sample, wall_time() - sample.uptime, program_path);
        *last = Arc::clone(&sample);
        let grown = history.memory.find(Resource::Memory).map(|it| it.consumer);
        let runs = n.is_multiple_of(UNITS_EVERY).then(|| history.runs.clone());
        drop(state);

        let mut life = lock(&self.life);
        life.available_ratio = Some(1.0 - sample.memory.used / sample.memory.capacity);
        life.grown = grown;
        drop(life);
        let saving = lock(&self.saving);
        if self.shutdown.is_cancelled() {
            return;
        }
        if n.is_multiple_of(PULSE_EVERY) {
            self.save_pulse(None);
        }
        if (n + 1).is_multiple_of(HISTORY_EVERY) {
            self.save_history();
        }
        drop(saving);
        if let Some(runs) = runs {
            failures.update(&runs, &sample, wall_time(), systemctl);
            lock(&self.state).changes = failures.changes().cloned().collect();
        }
    }

    fn measure_disks(&self, disks: &mut Disks) {
        let memory = lock(&self.state).last.memory;
        let round = disks.round(&self.now(), memory, &self.owners);
        let has_measured = round.has_measured;
        *lock(&self.disks) = round;
        if has_measured {
            self.save(DISKS, serde_json::to_vec(disks));
        }
    }

    fn save_pulse(&self, stop: Option<Stop>) {
        let mut life = lock(&self.life).clone();
        life.stop = stop;
        let state = lock(&self.state);
        let next_record = state.log.as_ref().map(|it| it.next);
        let pulse = Pulse { life, kills: state.kills.clone(), next_record };
        drop(state);
        self.save(PULSE, serde_json::to_vec(&pulse));
    }

    fn save_history(&self) {
        let json = serde_json::to_vec(&lock(&self.state).history);
        self.save(HISTORY, json);
    }

    /// Its disk may be the full one, which is no reason to stop.
    fn save(&self, name: &str, json: serde_json::Result<Vec<u8>>) {
        let write = |json: Vec<u8>| atomic_file::write(&self.dir.join(name), &json, 0o600);
        if let Err(error) = json.map_err(Into::into).and_then(write) {
            tracing::debug!(%error, name, "the sampler's history is not saved");
        }
    }
}

/// Empty if the file is missing or damaged.
fn load<T: DeserializeOwned + Default>(path: PathBuf) -> T {
    fs::read(path).ok().and_then(|it| serde_json::from_slice(&it).ok()).unwrap_or_default()
}

impl State {
    fn read_kills(&mut self, at: &Moment, owners: &Owners) {
        self.kills.expire(at.time);
        for logged in self.log.as_mut().map(|it| it.read(owners)).unwrap_or_default() {
            let (kill, growth) = memory::judge(&mut self.history.memory, logged, &self.last, at);
            self.kills.add(kill, growth, at.time);
        }
    }

    fn findings(&self, is_fresh: &dyn Fn(f64) -> bool) -> Vec<Finding> {
        let mut findings: Vec<Finding> =
            self.changes.iter().cloned().map(Finding::Change).collect();
        let History { memory, cpu, .. } = &self.history;
        for (resource, ladder) in [(Resource::Memory, memory), (Resource::Cpu, cpu)] {
            if is_fresh(ladder.measured()) {
                findings.extend(ladder.find(resource).map(Finding::Growth));
                findings.extend(ladder.largest(resource).into_iter().map(Finding::Usage));
            }
        }
        findings
    }
}
