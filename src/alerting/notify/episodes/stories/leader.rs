//! Calls the real logic as the watcher, the worker and the reconciler of a leader do.

use super::{
    clock,
    prometheus::Prometheus,
    world::{World, monitor_of},
};
use crate::{
    cluster::{Cluster as _, Rows as _, Writes, decode},
    content::compose::compose,
    episodes::{
        draft::Draft,
        firings::Table,
        held::HeldAlerts,
        plan::Authority,
        reconcile::{OpenEpisodes, note_change},
        steps,
        submission::Submission,
    },
    receipt::episodes,
    record::{
        delivery::Delivery,
        handling::{self, Handling},
    },
    testing::{Memory, decisions},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::sync::mpsc;
use watchkeep_channel::{alert::Fingerprint, message::AlertView};
use watchkeep_model::UnixMs;
use watchkeep_observe::rules::{
    State,
    definitions::{Definitions, RemovedMonitors},
    ending::{Evidence, ReplicaRules},
    log::FiringEnd,
    round::Round,
    snapshot::{Coverage, Gaps, Snapshot},
    track::{self, Active},
};
use watchkeep_store::command::{Change, Space};
use watchkeep_story::{EndReason, Message, Receiver, Status, Subject};

/// The in-memory state that is lost when the leader changes.
#[derive(Default)]
struct Term {
    gaps: Gaps,
    removed: RemovedMonitors,
    held: HeldAlerts,
    open: OpenEpisodes,
    table: Table,
    changes: Option<mpsc::Receiver<crate::cluster::RowChange>>,
}

pub(super) struct Leader {
    cluster: Arc<Memory>,
    node: Option<usize>,
    term: Term,
    active: Active,
    ends: BTreeMap<Fingerprint, FiringEnd>,
    watched: UnixMs,
}

impl Leader {
    pub(super) fn new(world: &World<'_>) -> Self {
        let (term, active, ends, watched) = Default::default();
        Self { cluster: Memory::node(&world.shared, 1), node: Some(0), term, active, ends, watched }
    }

    /// Whether there is a leader in this tick. An election takes one.
    pub(super) fn elect(&mut self, running: &[bool; 3]) -> bool {
        let goes_on = self.node.is_some_and(|node| running[node]);
        if !goes_on {
            (self.node, self.term) = (running.iter().position(|it| *it), Term::default());
        }
        goes_on
    }

    async fn write(&self, (conditions, changes): Writes) {
        if !changes.is_empty() {
            self.cluster.write("story", conditions, changes, Duration::ZERO).await.unwrap();
        }
    }

    pub(super) async fn round(&mut self, world: &World<'_>, prometheus: &[Prometheus], now: u64) {
        let state = self.cluster.state();
        let at = clock(now);
        let watched = self.watched;
        let responses = prometheus.iter().map(|it| (it.replica(), it.alerts())).collect();
        let snapshot = &Snapshot::new(at, &["prometheus"], responses, &mut self.term.gaps);
        let names = track::needed_rules(&self.active, snapshot, watched);
        let sources: Vec<_> =
            prometheus.iter().filter(|it| snapshot.replicas.contains(&it.replica())).collect();
        let read = |it: &&Prometheus| ReplicaRules {
            replica: it.replica(),
            rules: it.rules(&names),
            findings: BTreeMap::new(),
        };
        let mut replicas: Vec<_> = sources.iter().map(read).collect();
        self.term.removed.update(&state, at);
        let definitions = &Definitions::new(&state).with_removed(&self.term.removed);
        let evidence = Evidence { snapshot, replicas: &replicas, definitions, watched, now: at };
        let departures =
            track::departures(&self.active, &replicas, &evidence).into_iter().zip(sources);
        let findings: Vec<_> =
            departures.map(|(all, source)| source.findings(world, &all)).collect();
        replicas.iter_mut().zip(findings).for_each(|(it, findings)| it.findings = findings);
        for change in track::changes(
            &self.active,
            &Evidence { snapshot, replicas: &replicas, definitions, watched, now: at },
            false,
        ) {
            let ended = change.transitions.iter().filter(|it| it.to == State::Resolved);
            self.ends.extend(
                ended.map(|it| (it.fingerprint, FiringEnd { at: it.at, reason: it.reason })),
            );
            self.active.remove(&change.fingerprint);
            self.active.extend(change.row.map(|row| (change.fingerprint, row)));
        }
        if snapshot.coverage >= Coverage::Complete {
            self.watched = at;
        }
        self.term.table.round = Some(Round::new(&self.active, snapshot.clone()).into());

        let changed = self.changed_episodes();
        self.term.open.load(&*self.cluster, &state, changed, at).unwrap();
        let ends = |_: &_, _| Ok(self.ends.clone());
        for (writes, _) in
            self.term.open.plan((&*self.cluster, &ends), &state, &self.term.table, at).unwrap()
        {
            self.write(writes).await;
        }
        for submission in self.term.held.due(at, at) {
            self.submit(submission, true, now).await;
        }
    }

    fn changed_episodes(&mut self) -> Option<BTreeSet<Fingerprint>> {
        let Some(changes) = &mut self.term.changes else {
            self.term.changes = Some(self.cluster.watch_rows(Space::Episode));
            return None;
        };
        let mut changed = Some(BTreeSet::new());
        while let Ok(change) = changes.try_recv() {
            note_change(&mut changed, change);
        }
        changed
    }

    pub(super) async fn submit(&mut self, submission: Submission, is_retry: bool, now: u64) {
        let authority = Authority::Table { table: &self.term.table, is_retry };
        let draft =
            Draft::new(&*self.cluster, &self.cluster.state(), [(&submission, authority)]).unwrap();
        self.write(draft.changes(false)).await;
        self.term.held.replace(&Arc::new(submission), &draft.held[0], clock(now));
    }

    pub(super) async fn acknowledge(&self, world: &World<'_>, monitor: usize, now: u64) {
        let alert = Fingerprint::of(&world.labels(monitor, world.monitors[monitor].revision));
        let Some(tracked) = self.active.get(&alert).filter(|it| it.state == State::Firing) else {
            return;
        };
        let (revision, row) = handling::read(&*self.cluster, alert).unwrap().unzip();
        let firing = handling::firing(&*self.cluster, alert, tracked.since).unwrap();
        let mut row = Handling::of(row, firing, clock(now));
        row.act(&handling::Act { at: clock(now), ..decisions::act("ann", 0, decisions::TAKE) })
            .unwrap();
        let (condition, change) = row.write(alert, revision);
        self.write((vec![condition], vec![change])).await;
    }

    /// Executes the steps that are due, and empties the queue.
    pub(super) async fn deliver(&self, now: u64) -> Vec<Message> {
        steps::take_due(&*self.cluster, &self.term.table, clock(now + 3)).await.unwrap();
        let rows = self.cluster.rows(Space::Delivery, &[], usize::MAX).unwrap();
        let mut deliveries: Vec<Delivery> =
            rows.iter().filter_map(|(.., row)| decode(row, "delivery")).collect();
        deliveries.sort_by_key(|it| (it.created, std::cmp::Reverse(it.about)));
        let mut inbox = Vec::new();
        for delivery in deliveries {
            let message =
                compose(&delivery, &episodes(&*self.cluster, &delivery).unwrap(), "").unwrap();
            inbox.extend(
                message.data.alerts.iter().map(|alert| read(&delivery.channel, alert, now)),
            );
        }
        self.write((
            Vec::new(),
            rows.into_iter().map(|(key, ..)| Change::DeleteRow(Space::Delivery, key)).collect(),
        ))
        .await;
        inbox
    }
}

fn read(channel: &str, alert: &AlertView, at: u64) -> Message {
    let reason = alert.extras.end_reason.and_then(|it| EndReason::parse(it.as_str()));
    Message {
        at,
        receiver: Receiver::named(channel).unwrap(),
        subject: Subject::Monitor {
            monitor: monitor_of(&alert.labels),
            revision: alert.labels["revision"].parse().unwrap(),
        },
        episode: alert.episode.into(),
        status: reason.map_or(Status::Firing, Status::Resolved),
    }
}
