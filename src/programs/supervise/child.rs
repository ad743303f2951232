//! The task that keeps one process running, and the only one that touches it.

use super::{
    health::{Health, Verdict},
    log_excerpt, logs,
    probe::{self, ProbeError},
    process::{Exit, Process, oom_kills},
    shared::Shared,
    start::start,
    stop::{clean_up, stop},
};
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    time::{Instant, sleep, sleep_until},
};
use watchkeep_base::{backoff::Backoff, clock::now_unix_ms, error_chain::ErrorChain};
use watchkeep_model::{
    UnixMs,
    observed::{Failing, ProcessState},
    process::ProcessSpec,
};

/// How much of a log's end goes into an error.
const MAX_LOG_EXCERPT_BYTES: usize = 1200;
/// How much of the log's end is read. The message may be followed by a long stack trace.
const LOG_END_BYTES: u64 = 16 << 10;
/// Each start timeout doubles the next one, up to this factor. Replaying a large write-ahead log
/// must succeed eventually, but a hung program must still be restarted.
const MAX_TIMEOUT_FACTOR: u32 = 16;

/// Requests to the task.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Goal {
    /// End the process, then the task.
    pub(super) stop: bool,
    /// Counts requests to end the process and start it again.
    pub(super) restarts: u64,
}

pub(super) struct Child {
    name: String,
    shared: Arc<Shared>,
    spec: watch::Receiver<Arc<ProcessSpec>>,
    goal: watch::Receiver<Goal>,
    /// The value of `Goal::restarts` when the process was started.
    restarts_at_start: u64,
    back_off: Backoff,
    failing: Option<Failing>,
    timeout_factor: u32,
}

/// How one run of the process ended.
enum RunOutcome {
    /// We stopped supervising it, and it keeps running.
    Released,
    /// We ended it for good.
    Stopped,
    /// We ended it, to start it again.
    Restarted,
    /// It ended, never started, or was stuck.
    Failed(String),
}

impl Child {
    pub(super) fn new(
        shared: Arc<Shared>,
        spec: watch::Receiver<Arc<ProcessSpec>>,
        goal: watch::Receiver<Goal>,
    ) -> Self {
        let timing = shared.config.timing;
        let name = spec.borrow().name.clone();
        let back_off = Backoff::new(timing.back_off_floor, timing.back_off_ceiling);
        let restarts_at_start = goal.borrow().restarts;
        Self {
            name,
            shared,
            spec,
            goal,
            restarts_at_start,
            back_off,
            failing: None,
            timeout_factor: 1,
        }
    }

    /// Runs until it is stopped or released. `adopted` is a process that is already running.
    pub(super) async fn run(mut self, mut adopted: Option<Process>) {
        loop {
            let mut ended = match adopted.take() {
                Some(process) => {
                    let log_start = self.log_length();
                    self.monitor(&process, true, log_start).await
                }
                None => self.start_and_monitor().await,
            };
            if let RunOutcome::Failed(why) = ended {
                ended = self.back_off_after(why).await;
            }
            match ended {
                RunOutcome::Released => return,
                RunOutcome::Stopped => {
                    return self.shared.update(&self.name, |status| {
                        status.state = ProcessState::Stopped;
                        status.pid = None;
                    });
                }
                RunOutcome::Restarted | RunOutcome::Failed(_) => {}
            }
        }
    }

    async fn start_and_monitor(&mut self) -> RunOutcome {
        let is_restart = self.shared.state(&self.name).is_some();
        // One update: `BackOff` with a higher count would read as one more exit.
        self.shared.update(&self.name, |status| {
            status.restarts += u64::from(is_restart);
            status.state = ProcessState::Starting;
            status.adopted = false;
            // Do not inherit the failures of an earlier program with this name.
            status.failing = self.failing.clone();
        });
        // Before reading the spec, so that a concurrent restart request is not lost.
        self.restarts_at_start = self.goal.borrow().restarts;
        let spec = self.spec.borrow_and_update().clone();
        // Before the start, so that we keep the output of a process that exits at once.
        let log_start = self.log_length();
        match start(&self.shared, &spec).await {
            Ok(process) => {
                tracing::info!(process = self.name, pid = process.pid(), "process started");
                self.monitor(&process, false, log_start).await
            }
            Err(error) => RunOutcome::Failed(ErrorChain(&error).to_string()),
        }
    }

    fn log_length(&self) -> u64 {
        logs::length(&self.shared.log_path(&self.name))
    }

    /// Watches `process`, whose log begins at `log_start`, until it exits or is released.
    async fn monitor(&mut self, process: &Process, adopted: bool, log_start: u64) -> RunOutcome {
        self.shared.update(&self.name, |status| {
            status.state = ProcessState::Starting;
            status.pid = Some(process.pid());
            status.adopted = adopted;
        });
        let timing = self.shared.config.timing;
        let start_timeout = self.spec.borrow().start_timeout * self.timeout_factor;
        let mut health = Health::new(timing, Instant::now(), start_timeout);
        let mut last_error = None;
        let oom_kills_before = oom_kills();
        loop {
            let goal = *self.goal.borrow_and_update();
            if goal.stop || goal.restarts != self.restarts_at_start {
                self.stop(process).await;
                return if goal.stop { RunOutcome::Stopped } else { RunOutcome::Restarted };
            }
            let spec = self.spec.borrow_and_update().clone();
            let probing = async {
                sleep_until(health.next_probe).await;
                probe::run(&spec.ready, timing.probe_timeout).await
            };
            tokio::select! {
                biased;
                () = self.shared.release.cancelled() => return RunOutcome::Released,
                exit = process.exited() => {
                    let exit = exit.unless_out_of_memory(oom_kills() > oom_kills_before);
                    return self.ended(process, exit, log_start).await;
                }
                changed = self.goal.changed() => if changed.is_err() { return RunOutcome::Released },
                // The probe may have changed.
                Ok(()) = self.spec.changed() => {}
                () = sleep_until(health.start_deadline), if !health.was_ready() =>
                    return self.stuck(process, start_timeout, last_error).await,
                result = probing => {
                    self.evaluate_probe(&mut health, result.as_ref().err());
                    last_error = result.err();
                }
            }
        }
    }

    fn evaluate_probe(&mut self, health: &mut Health, error: Option<&ProbeError>) {
        let now = Instant::now();
        let verdict = health.record_probe(error.is_none(), now);
        match verdict {
            Verdict::Same => {}
            Verdict::Ready => {
                self.timeout_factor = 1;
                tracing::info!(process = self.name, "process ready");
                self.shared.update(&self.name, |status| status.state = ProcessState::Ready);
            }
            Verdict::Unhealthy => {
                let error = error.map(ToString::to_string);
                tracing::warn!(process = self.name, error, "process does not answer any more");
                self.shared.update(&self.name, |status| {
                    status.state = ProcessState::Unhealthy;
                    status.error = error;
                });
            }
        }
        if health.is_stable(now) {
            // It has been healthy long enough to forget earlier failures.
            self.back_off.reset();
            self.failing = None;
            self.shared.update(&self.name, |status| {
                status.error = None;
                status.failing = None;
            });
        }
    }

    async fn ended(&mut self, process: &Process, exit: Exit, log_start: u64) -> RunOutcome {
        clean_up(&self.shared, &self.name).await;
        // A program that the kernel kills logs nothing about it.
        let log_excerpt =
            if exit == Exit::OutOfMemory { String::new() } else { self.log_excerpt(log_start) };
        let separator = if log_excerpt.is_empty() { "" } else { "; its last words: " };
        tracing::warn!(process = self.name, pid = process.pid(), %exit, "process ended by itself");
        RunOutcome::Failed(format!("{exit}{separator}{log_excerpt}"))
    }

    async fn stuck(
        &mut self,
        process: &Process,
        waited: Duration,
        last_error: Option<ProbeError>,
    ) -> RunOutcome {
        self.timeout_factor = (self.timeout_factor * 2).min(MAX_TIMEOUT_FACTOR);
        self.stop(process).await;
        let reason = last_error.map_or_else(|| "no answer".to_owned(), |error| error.to_string());
        RunOutcome::Failed(format!(
            "not ready within {waited:?} ({reason}); stopped to be started again"
        ))
    }

    async fn stop(&self, process: &Process) {
        let grace = self.spec.borrow().stop_grace;
        stop(&self.shared, &self.name, process, grace).await;
    }

    /// The backoff after a failure. A stop or restart request ends it early.
    async fn back_off_after(&mut self, why: String) -> RunOutcome {
        let before = self.failing.take().map(|before| (before.times, before.since));
        let (times, since) = before.unwrap_or((0, UnixMs(now_unix_ms())));
        let failing = Failing { times: times.saturating_add(1), since, why: why.clone() };
        self.failing = Some(failing.clone());
        let wait = self.back_off.next_wait();
        let error = match failing.times {
            1 => why,
            n => format!("failed {n} times in a row, next try in {wait:.1?}: {why}"),
        };
        self.shared.update(&self.name, |status| {
            status.state = ProcessState::BackOff;
            status.pid = None;
            status.error = Some(error);
            status.failing = Some(failing);
        });
        let mut wait = std::pin::pin!(sleep(wait));
        loop {
            let goal = *self.goal.borrow_and_update();
            if goal.stop {
                return RunOutcome::Stopped;
            }
            if goal.restarts != self.restarts_at_start {
                return RunOutcome::Restarted;
            }
            tokio::select! {
                () = self.shared.release.cancelled() => return RunOutcome::Released,
                () = &mut wait => return RunOutcome::Restarted,
                changed = self.goal.changed() => if changed.is_err() { return RunOutcome::Released },
            }
        }
    }

    /// The end of what this run of the process wrote to its log.
    fn log_excerpt(&self, log_start: u64) -> String {
        let log = self.shared.log_path(&self.name);
        let bytes = logs::last_bytes(&log, log_start, LOG_END_BYTES).unwrap_or_default();
        log_excerpt::excerpt(&String::from_utf8_lossy(&bytes), MAX_LOG_EXCERPT_BYTES)
    }
}
