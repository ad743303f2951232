//! Tracks the heartbeats that reach this node: whether its Alertmanager sends any, and which Prometheus has a new
//! evaluation. Times use our own clock, because those of others may be wrong.

use super::evaluate::ALERTMANAGER;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Mutex, OnceLock, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::sync::watch;
use watchkeep_base::timings::Timings;
use watchkeep_model::{
    heartbeat::{AT, SOURCE},
    label::Labels,
    observed::{ProcessState, ProcessStatus},
};

/// The programs of this node by name, as they are supervised.
pub type Programs = watch::Receiver<BTreeMap<String, ProcessStatus>>;

/// A Prometheus without a heartbeat for this long is forgotten.
const FORGOTTEN: Duration = Duration::from_hours(24);

/// A Prometheus that is short of memory gets single heartbeats through.
const STEADY_BEATS: u32 = 3;

/// Alertmanager's webhook, as far as it matters here.
#[derive(Deserialize)]
struct Webhook {
    alerts: Vec<Beat>,
}

#[derive(Deserialize)]
struct Beat {
    labels: Labels,
    #[serde(default)]
    annotations: BTreeMap<String, String>,
}

/// The heartbeats that this node has received.
#[derive(Debug)]
pub(super) struct Arrivals {
    began: Instant,
    latest: Mutex<LastArrival>,
    programs: OnceLock<Programs>,
    is_external: AtomicBool,
}

#[derive(Debug, Default)]
struct LastArrival {
    /// When Alertmanager last sent a heartbeat.
    last: Option<Instant>,
    /// When it last sent one after a silence.
    resumed: Option<Instant>,
    /// Its process id at the last heartbeat.
    pid: Option<u32>,
    /// By source.
    beats: BTreeMap<String, LastBeat>,
}

#[derive(Debug)]
struct LastBeat {
    evaluated: u64,
    /// When that evaluation first arrived.
    arrived: Instant,
    n_in_a_row: u32,
}

/// The heartbeats that one node has received. Times are ages in milliseconds.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct Report {
    /// For how long the node has been receiving heartbeats, since its start or the end of a silence.
    pub(super) listened_ms: u64,
    /// Since its Alertmanager's last heartbeat; `None` = never.
    pub(super) silent_ms: Option<u64>,
    /// Since the last new evaluation of each Prometheus, by source.
    pub(super) beats: BTreeMap<String, u64>,
    /// The sources whose heartbeats have only just begun or resumed.
    #[serde(default)]
    pub(super) unsteady: BTreeSet<String>,
    /// Its programs that are deliberately starting or stopping.
    #[serde(default, rename = "on_their_way")]
    pub(super) restarting: BTreeSet<String>,
    /// The alerts of its Prometheus go to an Alertmanager of the site, not to one of ours.
    #[serde(default, rename = "is_elsewhere")]
    pub(super) is_external: bool,
}

impl Default for Arrivals {
    fn default() -> Self {
        Self {
            began: Instant::now(),
            latest: Mutex::default(),
            programs: OnceLock::new(),
            is_external: AtomicBool::new(false),
        }
    }
}

impl Arrivals {
    /// One that has listened for a while.
    #[cfg(test)]
    pub(super) fn since(began: Instant) -> Self {
        Self { began, ..Self::default() }
    }

    /// Records a webhook that arrived at `now`.
    ///
    /// # Errors
    /// The body is not a webhook.
    pub(super) fn take(&self, body: &[u8], now: Instant) -> serde_json::Result<()> {
        let webhook: Webhook = serde_json::from_slice(body)?;
        let mut newest: BTreeMap<String, u64> = BTreeMap::new();
        for Beat { mut labels, annotations } in webhook.alerts {
            let at = annotations.get(AT).and_then(|text| text.parse::<f64>().ok());
            let at = at.filter(|at| at.is_finite() && *at > 0.0);
            if let (Some(source), Some(at)) = (labels.remove(SOURCE), at) {
                // The bits of positive numbers are in the same order as the numbers.
                let known = newest.entry(source).or_default();
                *known = at.to_bits().max(*known);
            }
        }
        let mut latest = self.latest.lock().unwrap_or_else(PoisonError::into_inner);
        let silence = now.saturating_duration_since(latest.last.replace(now).unwrap_or(now));
        // An Alertmanager that was stalled first sends the heartbeats that it had before. They say nothing of Prometheus.
        if silence >= Timings::get().alertmanager_silent {
            latest.resumed = Some(now);
        }
        latest.pid = self.alertmanager_pid();
        let longest_gap = Timings::get().heartbeat_missing * 3 / 4;
        for (source, evaluated) in newest {
            let n_in_a_row = match latest.beats.get(&source) {
                // Any change counts, even to an earlier time: a clock may have been corrected.
                Some(known) if known.evaluated == evaluated => continue,
                Some(known) if now < known.arrived + longest_gap => {
                    known.n_in_a_row.saturating_add(1)
                }
                _ => 1,
            };
            latest.beats.insert(source, LastBeat { evaluated, arrived: now, n_in_a_row });
        }
        latest.beats.retain(|_, it| now.saturating_duration_since(it.arrived) < FORGOTTEN);
        Ok(())
    }

    /// Sets the source of the programs' states.
    pub(super) fn follow(&self, programs: Programs) {
        // Set once, at the start of the node.
        let _ = self.programs.set(programs);
    }

    /// Notes that alerts go to the site's own Alertmanager, so no heartbeats are expected.
    pub(super) fn set_external(&self) {
        self.is_external.store(true, Ordering::Relaxed);
    }

    /// Whether an Alertmanager runs that has sent nothing since its start.
    pub(super) fn awaits_first_webhook(&self) -> bool {
        let latest = self.latest.lock().unwrap_or_else(PoisonError::into_inner);
        self.alertmanager_pid().is_some_and(|pid| latest.pid != Some(pid))
    }

    fn alertmanager_pid(&self) -> Option<u32> {
        self.programs.get()?.borrow().get(ALERTMANAGER)?.pid
    }

    /// This node's report at `now`.
    pub(super) fn report(&self, now: Instant) -> Report {
        let age = |since: Instant| millis(now.saturating_duration_since(since));
        let latest = self.latest.lock().unwrap_or_else(PoisonError::into_inner);
        let beats = latest.beats.iter();
        Report {
            listened_ms: age(latest.resumed.unwrap_or(self.began)),
            silent_ms: latest.last.map(age),
            beats: beats.clone().map(|(source, it)| (source.clone(), age(it.arrived))).collect(),
            unsteady: beats
                .filter(|(_, it)| it.n_in_a_row < STEADY_BEATS)
                .map(|(source, _)| source.clone())
                .collect(),
            restarting: self.programs.get().map(restarting).unwrap_or_default(),
            is_external: self.is_external.load(Ordering::Relaxed),
        }
    }
}

fn restarting(programs: &Programs) -> BTreeSet<String> {
    let programs = programs.borrow();
    let is_wanted = |status: &&ProcessStatus| {
        matches!(status.state, ProcessState::Starting | ProcessState::Stopping)
    };
    programs.values().filter(is_wanted).map(|status| status.name.replace('-', "_")).collect()
}

pub(super) fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::{super::evaluate::Pipeline, *};
    use serde_json::json;

    fn webhook(beats: &[(&str, &str)]) -> Vec<u8> {
        let alert = |(source, at): &(&str, &str)| {
            json!({"status": "firing", "labels": {"alertname": "WatchkeepHeartbeat",
                   "heartbeat": source}, "annotations": {"at": at}})
        };
        let alerts: Vec<_> = beats.iter().map(alert).collect();
        serde_json::to_vec(&json!({"version": "4", "alerts": alerts})).unwrap()
    }

    #[test]
    fn a_repeated_heartbeat_counts_for_alertmanager_but_not_for_prometheus() {
        let arrivals = Arrivals::default();
        let at = |seconds| arrivals.began + Duration::from_secs(seconds);
        let take = |seconds, beats: &[(&str, &str)]| {
            arrivals.take(&webhook(beats), at(seconds)).unwrap();
        };
        assert_eq!(arrivals.report(at(3)).silent_ms, None);
        // Both halves at once: the newer one counts.
        take(10, &[("1/prometheus", "1.798000015e+09"), ("1/prometheus", "1.79800003e+09")]);
        take(20, &[("1/prometheus", "1.79800003e+09"), ("2/prometheus", "1.798000031e+09")]);
        let report = arrivals.report(at(25));
        assert_eq!((report.listened_ms, report.silent_ms), (25_000, Some(5_000)));
        assert_eq!(
            report.beats,
            [("1/prometheus", 15_000), ("2/prometheus", 5_000)]
                .map(|(source, age)| (source.to_owned(), age))
                .into()
        );
        // A clock that was set back.
        take(30, &[("1/prometheus", "1.797e+09")]);
        assert_eq!(arrivals.report(at(30)).beats["1/prometheus"], 0);
        take(86_500, &[]);
        assert_eq!(arrivals.report(at(86_500)).beats.len(), 0);
    }

    #[test]
    fn old_heartbeats_of_a_resumed_alertmanager_do_not_blame_prometheus() {
        let arrivals = Arrivals::default();
        let n_stopped_after_webhook = |seconds| {
            let now = arrivals.began + Duration::from_secs(seconds);
            arrivals.take(&webhook(&[("1/prometheus", "1")]), now).unwrap();
            let pipeline = Pipeline {
                reports: vec![arrivals.report(now)],
                expected: [("prometheus".to_owned(), Vec::new())].into(),
                known: ["prometheus".to_owned()].into(),
                ..Pipeline::default()
            };
            pipeline.evaluate().stopped.len()
        };
        assert_eq!([10, 80, 100, 120, 140].map(n_stopped_after_webhook), [0, 0, 0, 0, 1]);
    }

    #[test]
    fn odd_input_is_refused_or_left_out() {
        let arrivals = Arrivals::default();
        let now = arrivals.began;
        assert!(arrivals.take(b"{}", now).is_err() && arrivals.take(b"x", now).is_err());
        for at in ["", "NaN", "inf", "-1", "yesterday"] {
            arrivals.take(&webhook(&[("1/prometheus", at)]), now).unwrap();
        }
        let nameless = json!({"alerts": [{"labels": {}, "annotations": {"at": "1"}}]});
        arrivals.take(nameless.to_string().as_bytes(), now).unwrap();
        assert_eq!(arrivals.report(now).beats.len(), 0);
    }

    #[test]
    fn starting_programs_are_distinguished_from_broken_ones() {
        let status = |name: &str, state| ProcessStatus {
            name: name.into(),
            state,
            pid: None,
            restarts: 0,
            since: watchkeep_model::UnixMs(0),
            adopted: false,
            error: None,
            failing: None,
        };
        let states = [
            ("prometheus-1", ProcessState::Starting),
            ("prometheus", ProcessState::BackOff),
            ("alertmanager", ProcessState::Ready),
        ];
        let all = states.map(|(name, state)| (name.to_owned(), status(name, state)));
        let (sender, programs) = watch::channel(BTreeMap::from(all));
        let arrivals = Arrivals::default();
        arrivals.follow(programs);
        let report = arrivals.report(arrivals.began);
        assert_eq!(report.restarting, ["prometheus_1".to_owned()].into());

        for pid in [7, 8] {
            sender.send_modify(|all| all.get_mut(ALERTMANAGER).unwrap().pid = Some(pid));
            assert!(arrivals.awaits_first_webhook());
            arrivals.take(&webhook(&[]), arrivals.began).unwrap();
            assert!(!arrivals.awaits_first_webhook());
        }
    }
}
