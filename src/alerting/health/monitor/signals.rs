//! Signals: the metrics by which exporters and probes report whether their target is up, such as `redis_up` and `probe_success`.

use super::{
    Entry, ProbeFailure,
    samples::{Evaluation, Parts, Samples, value},
};
use std::time::Duration;
use watchkeep_base::error_chain::ErrorChain;
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    job,
    label::Labels,
    maintenance::Window,
    monitor::{MACHINE_JOBS, UNREADABLE},
    spec::HOST_EXPORTER,
};
use watchkeep_pack::{PROBE_SUCCESS, Pack, Packs};
use watchkeep_replica::Replicas;

pub(super) const TIMEOUT: Duration = Duration::from_secs(10);
/// Every `node_exporter` has it. As for `HostDown`, a target that had it within a day is a machine.
const MACHINE: &str = "node_uname_info";
const STATUS: &str = "probe_http_status_code";
const REGEX: &str = "probe_failed_due_to_regex";
const CEL: &str = "probe_failed_due_to_cel";
/// 0 if the name was not resolved.
const PROTOCOL: &str = "probe_ip_protocol";
const DURATION: &str = "probe_duration_seconds";
/// Our modules allow five seconds, and a refused connection fails at once.
const TIMED_OUT_SECONDS: f64 = 4.0;

/// The signals of all monitors.
#[derive(Debug, Default)]
pub struct Signals(pub(super) Samples);

/// The signal of one monitor.
#[derive(Debug, Clone, Copy)]
pub(super) struct Signal<'p> {
    /// `None` for a probe, whose metric many packs share.
    pub(super) pack: Option<&'p Pack>,
    pub(super) is_up: bool,
    pub(super) failure: Option<ProbeFailure>,
}

impl Signal<'_> {
    /// A job is down only while it is late or has failed. Any other 0 is the last sample of a removed job with its
    /// name: Prometheus writes no staleness markers when a whole scrape pool is removed.
    pub(super) fn is_stale(&self) -> bool {
        let is_job = self.pack.is_some_and(|it| it.monitor.up.as_deref() == Some(job::UP));
        is_job && !self.is_up && self.failure.is_none()
    }
}

impl Signals {
    /// Their latest values. Empty if Prometheus does not respond, which makes those monitors unknown.
    pub async fn current(replicas: &Replicas, state: &DeclaredState) -> Self {
        Self::query(replicas, state, &parts(state, ""), Evaluation::Now).await
    }

    /// The values for the instances that `matcher` selects, by default the latest.
    pub(crate) async fn of_some(
        replicas: &Replicas,
        state: &DeclaredState,
        matcher: &str,
        at: Option<UnixMs>,
    ) -> Self {
        Self::query(
            replicas,
            state,
            &parts(state, matcher),
            at.map_or(Evaluation::Now, Evaluation::At),
        )
        .await
    }

    /// Their worst values during `window`.
    pub(super) async fn during(
        replicas: &Replicas,
        state: &DeclaredState,
        matcher: &str,
        window: Window,
    ) -> Self {
        let range = window.end.since(window.start);
        let lowest = |(name, expression)| {
            (name, format!("min_over_time(({expression})[{range}ms:{}ms])", range / 40))
        };
        let parts = parts(state, matcher).into_iter().map(lowest).collect();
        Self::query(replicas, state, &parts, Evaluation::At(window.end)).await
    }

    /// Why the probe of a monitor fails, if it does.
    pub(crate) fn failure(&self, entry: &Entry, packs: &Packs) -> Option<ProbeFailure> {
        self.of(entry, entry.labels(), packs)?.failure
    }

    /// The signals of the last day, in jobs whose names do not identify a pack.
    pub async fn past(replicas: &Replicas, state: &DeclaredState) -> Self {
        let packs = Packs::of(state);
        let jobs = packs.iter().filter_map(|pack| pack.job());
        let known_jobs: Vec<&str> =
            jobs.chain(MACHINE_JOBS).chain([watchkeep_render::OWN_JOB]).collect();
        let metrics = packs.signals().into_iter().chain([MACHINE]);
        let part = |metric: &str| {
            let selector = format!(r#"{metric}{{job!~"{}"}}"#, known_jobs.join("|"));
            (metric.to_owned(), format!("last_over_time({selector}[1d])"))
        };
        Self::query(replicas, state, &metrics.map(part).collect(), Evaluation::Now).await
    }

    async fn query(
        replicas: &Replicas,
        state: &DeclaredState,
        parts: &Parts,
        at: Evaluation,
    ) -> Self {
        let samples = Samples::query((replicas, state), parts, at, None, TIMEOUT).await;
        Self(samples.unwrap_or_else(|error| {
            let error = ErrorChain(&error).to_string();
            tracing::debug!(error, "the states of probes and exporters could not be queried");
            Samples::default()
        }))
    }

    pub(super) fn of<'p>(
        &self,
        entry: &Entry,
        labels: &Labels,
        packs: &'p Packs,
    ) -> Option<Signal<'p>> {
        let series = self.0.of(entry, labels);
        if series.is_empty() {
            return None;
        }
        let get = |metric: &str| value(&series, metric);
        if let Some(success) = get(PROBE_SUCCESS) {
            let is_up = success > 0.0;
            return Some(Signal { pack: None, is_up, failure: (!is_up).then(|| failure(&get)) });
        }
        if get(job::REPORT_LOST).is_some() {
            let pack = packs.iter().find(|it| it.monitor.up.as_deref() == Some(job::UP));
            let failure = Some(ProbeFailure::JobReportLost);
            return Some(Signal { pack: pack.map(|it| &**it), is_up: false, failure });
        }
        if get(UNREADABLE).is_some() {
            let pack = packs.of_job(&entry.scrape_job);
            let failure = Some(ProbeFailure::Unreadable);
            return Some(Signal { pack: pack.map(|it| &**it), is_up: false, failure });
        }
        let of_pack = packs.iter().find_map(|pack| {
            let is_up = get(pack.monitor.up.as_deref()?)? > 0.0;
            let late = get(job::LATE).map(|_| ProbeFailure::JobLate);
            let failure = late.or_else(|| get(job::EXIT_CODE).map(ProbeFailure::JobFailed));
            Some(Signal { pack: Some(pack), is_up, failure })
        });
        let pack = packs.of_job(HOST_EXPORTER).map(|pack| &**pack);
        of_pack.or_else(|| get(MACHINE).map(|_| Signal { pack, is_up: true, failure: None }))
    }
}

/// `matcher` is a list of label matchers, and may be empty.
pub(super) fn parts(state: &DeclaredState, matcher: &str) -> Parts {
    let packs = Packs::of(state);
    let own = packs.signals().into_iter().map(|it| (it.to_owned(), format!("{it}{{{matcher}}}")));
    let details = [STATUS, REGEX, CEL, PROTOCOL, DURATION].map(|it| {
        (it.to_owned(), format!("{it}{{{matcher}}} and {PROBE_SUCCESS}{{{matcher}}} == 0"))
    });
    let faults = [job::LATE, job::EXIT_CODE, job::REPORT_LOST, UNREADABLE]
        .map(|it| (it.to_owned(), format!("{it}{{{matcher}}} > 0")));
    // In other jobs, the exporter often counts every program that has ever run.
    let processes = packs.iter().filter_map(|pack| {
        let metric = pack.monitor.program_label.as_ref().and(pack.monitor.up.clone())?;
        let selector = format!(r#"{metric}{{job="{}",{matcher}}}"#, pack.job()?);
        Some((metric, selector))
    });
    own.chain(details).chain(faults).chain(processes).collect()
}

fn failure(get: &dyn Fn(&str) -> Option<f64>) -> ProbeFailure {
    let is_set = |metric| get(metric).is_some_and(|value| value > 0.0);
    if is_set(REGEX) || is_set(CEL) {
        ProbeFailure::Content
    } else if get(PROTOCOL).is_some_and(|protocol| protocol < 1.0) {
        ProbeFailure::NameNotResolved
    } else if get(DURATION).is_some_and(|seconds| seconds >= TIMED_OUT_SECONDS) {
        ProbeFailure::TimedOut
    } else if let Some(status) = get(STATUS).filter(|status| *status > 0.0) {
        ProbeFailure::Status(status)
    } else {
        ProbeFailure::NoConnection
    }
}
