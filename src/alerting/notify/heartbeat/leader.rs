//! The leader's periodic check: collects the heartbeat reports of all nodes and sends the warnings.

use super::{
    HeartbeatRequest, METHOD, PeriodicCheck, RPC_TIMEOUT,
    arrivals::{Report, millis},
    evaluate::{Pipeline, Verdict},
    external_ping,
    failure::Failure,
    overdue,
    probe::{self, ProbeFailures},
    state::{Transition, WarningRow, WarningState},
    warn::Notice,
};
use crate::cluster::encode;
use futures_util::future::join_all;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};
use watchkeep_base::clock::now_unix_ms;
use watchkeep_model::{
    Kind, NodeId, Revision, UnixMs,
    cluster::DeclaredState,
    heartbeat::{ALERT, SOURCE},
    label::Labels,
};
use watchkeep_observe::prometheus::QueryRequest;
use watchkeep_render::{
    suppression::Suppression,
    thanos::{self, Source},
};
use watchkeep_store::{StoreError, WriteError};

const WRITE_DEADLINE: Duration = Duration::from_secs(5);
/// How often the services behind the channels are probed.
const PROBE_INTERVAL: Duration = Duration::from_secs(30);
/// The queue is stuck if something is due and nothing was sent for this long: more than a service may take.
const STUCK_MS: u64 = 75_000;
/// After a silence has ended, the heartbeats need this long to arrive again.
const AFTER_SILENCE_MS: u64 = 60_000;
/// A warning that reached nobody is retried after this.
const RETRY_INTERVAL: Duration = Duration::from_secs(60);

/// State kept between checks while this node leads.
#[derive(Debug)]
pub(crate) struct Memory {
    /// When it became leader, and when each other node last responded.
    began: Instant,
    responded: BTreeMap<NodeId, Instant>,
    last_probe: Instant,
    failing: ProbeFailures,
    /// The result of the latest probe.
    endpoints: Verdict,
    /// The keys of the endpoints in that probe.
    known_endpoints: BTreeSet<String>,
    /// When each warning that reached nobody was last tried.
    last_tried: BTreeMap<String, Instant>,
    pub(super) ping: external_ping::Memory,
}

impl Default for Memory {
    fn default() -> Self {
        Self {
            began: Instant::now(),
            responded: BTreeMap::new(),
            last_probe: Instant::now(),
            failing: ProbeFailures::default(),
            endpoints: Verdict::default(),
            known_endpoints: BTreeSet::new(),
            last_tried: BTreeMap::new(),
            ping: external_ping::Memory::default(),
        }
    }
}

impl Memory {
    /// Records which nodes responded. Returns the shortest time since one of the others last did.
    fn away_ms(&mut self, others: &[NodeId], responses: &[Option<Report>]) -> Option<u64> {
        let mut away = Vec::new();
        for (node, report) in others.iter().zip(responses) {
            if report.is_some() {
                self.responded.insert(*node, Instant::now());
            } else {
                away.push(millis(self.responded.get(node).unwrap_or(&self.began).elapsed()));
            }
        }
        away.into_iter().min()
    }

    /// Moves all its times into the past.
    #[cfg(test)]
    pub(super) fn aged(mut self, by: Duration) -> Self {
        self.last_probe = self.last_probe.checked_sub(by).unwrap_or(self.last_probe);
        self.failing = self.failing.aged(by);
        self
    }
}

/// Why a check failed.
#[derive(Debug, thiserror::Error)]
pub(super) enum CheckError {
    #[error(transparent)]
    Read(#[from] StoreError),
    #[error(transparent)]
    Write(#[from] WriteError),
}

impl PeriodicCheck {
    /// Runs one check.
    pub(super) async fn check_as_leader(&self, memory: &mut Memory) -> Result<(), CheckError> {
        // Wait until the previous leader's writes are applied here.
        self.cluster.barrier(WRITE_DEADLINE).await?;
        let state = self.cluster.state();
        let (revision, mut row) = WarningRow::read(&*self.cluster)?;
        let pipeline = self.pipeline(&state, &row.known, memory).await;
        let alive: BTreeSet<String> = pipeline.alive().into_iter().map(str::to_owned).collect();
        let mut verdict = if is_muted(&state) { Verdict::default() } else { pipeline.evaluate() };
        verdict.add(self.queue());
        verdict.add(overdue::check(&*self.cluster, &state, UnixMs(now_unix_ms()))?);
        self.probe_endpoints(&state, memory).await;
        verdict.add(memory.endpoints.clone());

        // When Thanos Rule is no longer needed, forget it, so that it is not missed while it starts again later.
        let has_left = !pipeline.is_external()
            && !pipeline.expected.contains_key(thanos::RULE)
            && row.known.remove(thanos::RULE);
        let is_known = alive.is_subset(&row.known) && !has_left;
        row.known.extend(alive.iter().cloned());
        let is_external = pipeline.is_external();
        let is_gone = |warning: &WarningState| match &warning.failure {
            Failure::Channel { endpoint, .. } => {
                !memory.known_endpoints.is_empty() && !memory.known_endpoints.contains(endpoint)
            }
            Failure::Late { channel, .. } => state.get(Kind::Channel, channel).is_none(),
            Failure::Prometheus { component, .. } => {
                is_external || !pipeline.expected.contains_key(component)
            }
            Failure::Alertmanager => is_external,
            _ => false,
        };
        let gone = row.warnings.iter().filter(|(_, warning)| is_gone(warning));
        let gone: Vec<String> = gone.map(|(key, _)| key.clone()).collect();
        let mut transitions = row.transitions(&verdict);
        transitions.retain(|transition| match transition {
            Transition::Failed(failure) => memory
                .last_tried
                .get(&failure.key())
                .is_none_or(|tried| tried.elapsed() >= RETRY_INTERVAL),
            Transition::Recovered(_) => true,
        });
        if transitions.is_empty() && gone.is_empty() && is_known {
            let arrives = is_external || !alive.is_empty();
            let is_healthy = row.warnings.is_empty() && verdict.stopped.is_empty() && arrives;
            self.ping(&state, is_healthy, &mut memory.ping).await;
            return Ok(());
        }
        self.send_warnings(row, revision, transitions, &gone, memory).await
    }

    /// Sends the warnings, and writes their state before and after.
    async fn send_warnings(
        &self,
        mut row: WarningRow,
        revision: Option<Revision>,
        transitions: Vec<Transition>,
        gone: &[String],
        memory: &mut Memory,
    ) -> Result<(), CheckError> {
        let now = UnixMs(now_unix_ms());
        let notice = |warning: &WarningState, over| {
            let failure = warning.failure.clone();
            let since = warning.since;
            Notice { failure, since, over }
        };
        for transition in &transitions {
            if let Transition::Failed(failure) = transition {
                row.begin(failure.clone(), now);
            }
        }
        for warning in gone.iter().filter_map(|key| row.warnings.remove(key)) {
            self.heartbeat.sender.close(&notice(&warning, Some(now))).await;
        }
        let revision = self.write(&row, revision).await?;
        for transition in transitions {
            match transition {
                Transition::Failed(failure) => {
                    let key = failure.key();
                    let Some(warning) = row.warnings.get(&key) else { continue };
                    tracing::error!(stage = key, "alerts may not reach anybody");
                    let n_accepted =
                        self.heartbeat.sender.send_notice(&notice(warning, None)).await;
                    if n_accepted == 0 {
                        memory.last_tried.insert(key, Instant::now());
                    } else if let Some(warning) = row.warnings.get_mut(&key) {
                        warning.is_sent = true;
                    }
                }
                Transition::Recovered(warning) => {
                    let key = warning.failure.key();
                    tracing::info!(stage = key, "this stage of alerting works again");
                    self.heartbeat.sender.send_notice(&notice(&warning, Some(now))).await;
                    row.warnings.remove(&key);
                    memory.last_tried.remove(&key);
                }
            }
        }
        self.write(&row, Some(revision)).await.map(drop)
    }

    async fn write(
        &self,
        row: &WarningRow,
        read: Option<Revision>,
    ) -> Result<Revision, CheckError> {
        let (unchanged, put) = row.write(read);
        let why = "what is known of the heartbeats";
        Ok(self.cluster.write(why, vec![unchanged], vec![put], WRITE_DEADLINE).await?)
    }

    /// Collects the state of the pipeline from rules to the intakes.
    async fn pipeline(
        &self,
        state: &DeclaredState,
        known: &BTreeSet<String>,
        memory: &mut Memory,
    ) -> Pipeline {
        let me = self.cluster.node();
        let others = state.members.values().filter(|member| member.id != me && !member.gone);
        let others: Vec<NodeId> = others.map(|member| member.id).collect();
        let responses = join_all(others.iter().map(|node| self.report_of(*node))).await;
        let away_ms = memory.away_ms(&others, &responses);
        let own = self.heartbeat.report();
        let responded = others.into_iter().zip(responses).chain([(me, Some(own))]);
        let (external, reports): (Vec<_>, Vec<_>) = responded
            .filter_map(|(node, report)| Some((node, report?)))
            .partition(|(_, report)| report.is_external);

        let mut expected: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for Source { component, member, .. } in thanos::sources(state) {
            if !external.iter().any(|(it, _)| *it == member.id) {
                expected.entry(component.to_owned()).or_default().push(member.name.clone());
            }
        }
        let reports = reports.into_iter().map(|(_, report)| report).collect();
        let mut pipeline =
            Pipeline { reports, expected, known: known.clone(), evaluates: false, away_ms };
        if !known.is_empty() && pipeline.is_silent() {
            pipeline.evaluates = self.evaluates().await;
        }
        pipeline
    }

    /// `None` if the node does not respond, or is too old to track heartbeats.
    async fn report_of(&self, node: NodeId) -> Option<Report> {
        let response = self
            .cluster
            .call(node, METHOD, encode(&HeartbeatRequest::Report), RPC_TIMEOUT)
            .await
            .ok()?;
        serde_json::from_slice(&response).ok()
    }

    /// Whether any Prometheus has the heartbeat among its alerts.
    async fn evaluates(&self) -> bool {
        let request = QueryRequest::get("/api/v1/alerts");
        let queries = self.prometheus.replicas().into_iter().map(|replica| {
            tokio::time::timeout(RPC_TIMEOUT, self.prometheus.send(replica, &request))
        });
        let has_heartbeat =
            |body: &[u8]| body.windows(ALERT.len()).any(|part| part == ALERT.as_bytes());
        let responses = join_all(queries).await;
        responses
            .into_iter()
            .any(|response| matches!(response, Ok(Ok((200, body))) if has_heartbeat(&body)))
    }

    fn queue(&self) -> Verdict {
        let is_stuck = self.metrics.stuck_ms(UnixMs(now_unix_ms())) >= STUCK_MS;
        let mut verdict = Verdict::default();
        if is_stuck {
            verdict.stopped.push(Failure::Queue);
        } else {
            verdict.healthy.insert(Failure::Queue.key());
        }
        verdict
    }

    async fn probe_endpoints(&self, state: &DeclaredState, memory: &mut Memory) {
        if memory.last_probe.elapsed() < PROBE_INTERVAL {
            return;
        }
        memory.last_probe = Instant::now();
        let endpoints = probe::endpoints(state, &self.secrets, &probe::used(state));
        memory.known_endpoints = endpoints.keys().cloned().collect();
        let results = probe::run(state, &self.lookup, endpoints).await;
        memory.endpoints = memory.failing.evaluate(&results, Instant::now());
    }
}

impl Verdict {
    fn add(&mut self, other: Self) {
        self.stopped.extend(other.stopped);
        self.healthy.extend(other.healthy);
    }
}

/// Whether a silence, such as one for all alerts, suppresses the heartbeats or has just ended. Their absence
/// then means nothing.
fn is_muted(state: &DeclaredState) -> bool {
    let labels = [
        ("alertname", ALERT),
        ("cluster", state.meta.name.as_str()),
        (SOURCE, "1/prometheus"),
        ("half", "a"),
    ];
    let labels: Labels =
        labels.map(|(name, value)| (name.to_owned(), value.to_owned())).into_iter().collect();
    let now = now_unix_ms();
    let at = [now, now.saturating_sub(AFTER_SILENCE_MS)];
    at.iter().any(|at| Suppression::at(state, UnixMs(*at)).silences(&labels).next().is_some())
}
