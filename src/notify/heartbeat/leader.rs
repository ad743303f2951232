//! The look of the node that leads: it asks all others what they have heard, and sends what people are
//! told, as it sends everything else.

use super::{
    HeartbeatRequest, METHOD, PATIENCE, Watch,
    arrivals::{Report, millis},
    evaluate::{Pipeline, Verdict},
    external_ping, overdue,
    probe::{self, ProbeFailures},
    state::{News, WarningRow, WarningState},
    trouble::Trouble,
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
    routing,
    thanos::{self, Source},
};
use watchkeep_store::{StoreError, WriteError};

/// For a write.
const DEADLINE: Duration = Duration::from_secs(5);
/// From one look at the services behind the channels to the next.
const ENDS: Duration = Duration::from_secs(30);
/// Something is due and nothing has been sent for so long: longer than a service may take.
const STUCK_MS: u64 = 75_000;
/// After the end of a silence the heartbeats need so long to come in again.
const FRESH_MS: u64 = 60_000;
/// What nobody could be told is tried again after this.
const AGAIN: Duration = Duration::from_secs(60);

/// What is remembered from one look to the next while this node leads.
#[derive(Debug)]
pub(crate) struct Memory {
    /// Since when it leads, and when each of the others answered last.
    began: Instant,
    answered: BTreeMap<NodeId, Instant>,
    looked: Instant,
    failing: ProbeFailures,
    /// Of the latest look at the services.
    ends: Verdict,
    /// Keys of the ends there were then.
    known_ends: BTreeSet<String>,
    /// When those were tried to be told of that nobody took.
    tried: BTreeMap<String, Instant>,
    pub(super) outside: external_ping::Memory,
}

impl Default for Memory {
    fn default() -> Self {
        Self {
            began: Instant::now(),
            answered: BTreeMap::new(),
            looked: Instant::now(),
            failing: ProbeFailures::default(),
            ends: Verdict::default(),
            known_ends: BTreeSet::new(),
            tried: BTreeMap::new(),
            outside: external_ping::Memory::default(),
        }
    }
}

impl Memory {
    /// Notes who has answered; says how long ago the last of the others did, at the least.
    fn away_ms(&mut self, others: &[NodeId], asked: &[Option<Report>]) -> Option<u64> {
        let mut away = Vec::new();
        for (node, report) in others.iter().zip(asked) {
            if report.is_some() {
                self.answered.insert(*node, Instant::now());
            } else {
                away.push(millis(self.answered.get(node).unwrap_or(&self.began).elapsed()));
            }
        }
        away.into_iter().min()
    }

    /// As if all of it had been so much longer ago.
    #[cfg(test)]
    pub(super) fn aged(mut self, by: Duration) -> Self {
        self.looked = self.looked.checked_sub(by).unwrap_or(self.looked);
        self.failing = self.failing.aged(by);
        self
    }
}

/// Why a look came to no end.
#[derive(Debug, thiserror::Error)]
pub(super) enum CheckError {
    #[error(transparent)]
    Read(#[from] StoreError),
    #[error(transparent)]
    Write(#[from] WriteError),
}

impl Watch {
    /// One look.
    pub(super) async fn lead(&self, memory: &mut Memory) -> Result<(), CheckError> {
        // What the last leader wrote must be here.
        self.cluster.barrier(DEADLINE).await?;
        let state = self.cluster.state();
        let (revision, mut kept) = WarningRow::read(&*self.cluster)?;
        let way = self.way(&state, &kept.known, memory).await;
        let heard: BTreeSet<String> = way.heard().into_iter().map(str::to_owned).collect();
        let mut now = if is_muted(&state) { Verdict::default() } else { way.judge() };
        now.add(self.queue());
        now.add(overdue::look(&*self.cluster, &state, UnixMs(now_unix_ms()))?);
        self.look_at_ends(&state, memory).await;
        now.add(memory.ends.clone());

        // A Thanos Rule that returns with the next rule across targets is not missed before its first heartbeat.
        let has_left = !way.is_elsewhere()
            && !way.expected.contains_key(thanos::RULE)
            && kept.known.remove(thanos::RULE);
        let is_known = heard.is_subset(&kept.known) && !has_left;
        kept.known.extend(heard.iter().cloned());
        let is_elsewhere = way.is_elsewhere();
        let is_gone = |told: &WarningState| match &told.trouble {
            Trouble::Channel { end, .. } => {
                !memory.known_ends.is_empty() && !memory.known_ends.contains(end)
            }
            Trouble::Late { channel, .. } => state.get(Kind::Channel, channel).is_none(),
            Trouble::Prometheus { component, .. } => {
                is_elsewhere || !way.expected.contains_key(component)
            }
            Trouble::Alertmanager => is_elsewhere,
            _ => false,
        };
        let gone = kept.told.iter().filter(|(_, told)| is_gone(told));
        let gone: Vec<String> = gone.map(|(key, _)| key.clone()).collect();
        let mut news = kept.news(&now);
        news.retain(|news| match news {
            News::Begun(trouble) => {
                memory.tried.get(&trouble.key()).is_none_or(|tried| tried.elapsed() >= AGAIN)
            }
            News::Over(_) => true,
        });
        if news.is_empty() && gone.is_empty() && is_known {
            let arrives = is_elsewhere || !heard.is_empty();
            let is_well = kept.told.is_empty() && now.stopped.is_empty() && arrives;
            self.call_outside(&state, is_well, &mut memory.outside).await;
            return Ok(());
        }
        self.tell(kept, revision, news, &gone, memory).await
    }

    /// Says what there is to say, and writes it down before and after.
    async fn tell(
        &self,
        mut kept: WarningRow,
        revision: Option<Revision>,
        news: Vec<News>,
        gone: &[String],
        memory: &mut Memory,
    ) -> Result<(), CheckError> {
        let now = UnixMs(now_unix_ms());
        let notice = |told: &WarningState, over| {
            let (trouble, since) = (told.trouble.clone(), told.since);
            Notice { trouble, since, over }
        };
        for news in &news {
            if let News::Begun(trouble) = news {
                kept.begin(trouble.clone(), now);
            }
        }
        for told in gone.iter().filter_map(|key| kept.told.remove(key)) {
            self.heartbeat.teller.close(&notice(&told, Some(now))).await;
        }
        let revision = self.write(&kept, revision).await?;
        for news in news {
            match news {
                News::Begun(trouble) => {
                    let key = trouble.key();
                    let Some(told) = kept.told.get(&key) else { continue };
                    tracing::error!(stage = key, "alerts may not reach anybody");
                    let n_told = self.heartbeat.teller.tell(&notice(told, None)).await;
                    if n_told == 0 {
                        memory.tried.insert(key, Instant::now());
                    } else if let Some(told) = kept.told.get_mut(&key) {
                        told.is_told = true;
                    }
                }
                News::Over(told) => {
                    let key = told.trouble.key();
                    tracing::info!(stage = key, "this stage of alerting works again");
                    self.heartbeat.teller.tell(&notice(&told, Some(now))).await;
                    kept.told.remove(&key);
                    memory.tried.remove(&key);
                }
            }
        }
        self.write(&kept, Some(revision)).await.map(drop)
    }

    async fn write(
        &self,
        kept: &WarningRow,
        read: Option<Revision>,
    ) -> Result<Revision, CheckError> {
        let (unchanged, put) = kept.write(read);
        let why = "what is known of the heartbeats";
        Ok(self.cluster.write(why, vec![unchanged], vec![put], DEADLINE).await?)
    }

    /// What is known of the way from rules to the intakes.
    async fn way(
        &self,
        state: &DeclaredState,
        known: &BTreeSet<String>,
        memory: &mut Memory,
    ) -> Pipeline {
        let me = self.cluster.node();
        let others = state.members.values().filter(|member| member.id != me && !member.gone);
        let others: Vec<NodeId> = others.map(|member| member.id).collect();
        let asked = join_all(others.iter().map(|node| self.report_of(*node))).await;
        let away_ms = memory.away_ms(&others, &asked);
        let own = self.heartbeat.report();
        let answered = others.into_iter().zip(asked).chain([(me, Some(own))]);
        let (elsewhere, reports): (Vec<_>, Vec<_>) = answered
            .filter_map(|(node, report)| Some((node, report?)))
            .partition(|(_, report)| report.is_elsewhere);

        let mut expected: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for Source { component, member, .. } in thanos::sources(state) {
            if !elsewhere.iter().any(|(it, _)| *it == member.id) {
                expected.entry(component.to_owned()).or_default().push(member.name.clone());
            }
        }
        let reports = reports.into_iter().map(|(_, report)| report).collect();
        let mut way =
            Pipeline { reports, expected, known: known.clone(), evaluates: false, away_ms };
        if !known.is_empty() && way.is_silent() {
            way.evaluates = self.evaluates().await;
        }
        way
    }

    /// `None` also of an older binary, which listens to nothing.
    async fn report_of(&self, node: NodeId) -> Option<Report> {
        let answer = self
            .cluster
            .call(node, METHOD, encode(&HeartbeatRequest::Report), PATIENCE)
            .await
            .ok()?;
        serde_json::from_slice(&answer).ok()
    }

    /// Whether any Prometheus has the heartbeat among its alerts.
    async fn evaluates(&self) -> bool {
        let question = QueryRequest::get("/api/v1/alerts");
        let asked =
            self.prometheus.replicas().into_iter().map(|replica| {
                tokio::time::timeout(PATIENCE, self.prometheus.ask(replica, &question))
            });
        let has_it = |body: &[u8]| body.windows(ALERT.len()).any(|part| part == ALERT.as_bytes());
        let answers = join_all(asked).await;
        answers.into_iter().any(|answer| matches!(answer, Ok(Ok((200, body))) if has_it(&body)))
    }

    fn queue(&self) -> Verdict {
        let is_stuck = self.metrics.stuck_ms(UnixMs(now_unix_ms())) >= STUCK_MS;
        let mut verdict = Verdict::default();
        if is_stuck {
            verdict.stopped.push(Trouble::Queue);
        } else {
            verdict.well.insert(Trouble::Queue.key());
        }
        verdict
    }

    async fn look_at_ends(&self, state: &DeclaredState, memory: &mut Memory) {
        if memory.looked.elapsed() < ENDS {
            return;
        }
        memory.looked = Instant::now();
        let ends = probe::ends(state, &self.secrets, &probe::used(state));
        memory.known_ends = ends.keys().cloned().collect();
        let looked = probe::look(state, &self.lookup, ends).await;
        memory.ends = memory.failing.judge(&looked, Instant::now());
    }
}

impl Verdict {
    fn add(&mut self, other: Self) {
        self.stopped.extend(other.stopped);
        self.well.extend(other.well);
    }
}

/// Whether a silence holds the heartbeats back, as one of everything does, or has done so until a
/// moment ago: then nobody knows.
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
    let at = [now, now.saturating_sub(FRESH_MS)];
    at.iter().any(|at| routing::is_silenced(state, &labels, UnixMs(*at)))
}
