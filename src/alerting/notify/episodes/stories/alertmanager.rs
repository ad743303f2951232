//! A model of one Alertmanager: it has the last word on each alert, and sends no end of a silenced one.

use super::{
    GROUP_INTERVAL, GROUP_WAIT, LONG_GROUP_INTERVAL, clock,
    world::{World, monitor_of},
};
use crate::episodes::submission::{Submission, Webhook, split};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_channel::alert::{Alert, Fingerprint, Status};
use watchkeep_story::{Monitor, Project, Receiver};

/// Each Alertmanager waits so long for every peer before it.
const PEER_TIMEOUT: u64 = 2_000;

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct GroupKey {
    project: Project,
    alert_name: &'static str,
    escalates: bool,
    /// A monitor with the long interval is a group of its own.
    slow: Option<usize>,
}

#[derive(Debug, Default)]
struct Group {
    alerts: BTreeMap<Fingerprint, Alert>,
    next_flush: u64,
    /// The last notification of each receiver: when, and what fired in it.
    logged: BTreeMap<Receiver, (u64, BTreeSet<Fingerprint>)>,
}

#[derive(Debug, Default)]
pub(super) struct Alertmanager(BTreeMap<GroupKey, Group>);

impl Alertmanager {
    pub(super) fn receive(&mut self, world: &World<'_>, mut alert: Alert, now: u64) {
        let monitor = monitor_of(&alert.labels);
        let Monitor { project, escalates, is_slow, .. } = world.story.monitors[monitor];
        let alert_name = world.rule(monitor).0;
        let slow = is_slow.then_some(monitor);
        let key = GroupKey { project, alert_name, escalates, slow };
        let group = self.0.entry(key).or_default();
        if group.alerts.is_empty() {
            group.next_flush = now + GROUP_WAIT;
        }
        if let Some(known) =
            group.alerts.get(&alert.fingerprint).filter(|it| it.ends_at > Some(alert.starts_at))
        {
            alert.starts_at = alert.starts_at.min(known.starts_at);
        }
        group.alerts.insert(alert.fingerprint, alert);
    }

    /// It makes its groups anew, and keeps its log.
    pub(super) fn reload(&mut self, now: u64) {
        self.0.values_mut().for_each(|group| group.next_flush = now);
    }

    pub(super) fn flush(&mut self, world: &World<'_>, position: u64, now: u64) -> Vec<Submission> {
        let mut webhooks = Vec::new();
        for (key, group) in self.0.iter_mut().filter(|(_, it)| it.next_flush <= now) {
            let interval = if key.slow.is_some() { LONG_GROUP_INTERVAL } else { GROUP_INTERVAL };
            let receiver = if key.escalates {
                Receiver::Team(key.project)
            } else {
                world.receiver(key.project)
            };
            group.next_flush = now + interval;
            let fires = |alert: &Alert| alert.ends_at > Some(clock(now));
            let open = group
                .alerts
                .values()
                .filter(|it| world.monitors[monitor_of(&it.labels)].suppressions.is_empty());
            let as_sent = |alert: &Alert| match fires(alert) {
                true => Alert { status: Status::Firing, ends_at: None, ..alert.clone() },
                false => Alert { status: Status::Resolved, ..alert.clone() },
            };
            let alerts: Vec<Alert> = open.map(as_sent).collect();
            group.alerts.retain(|_, alert| fires(alert));
            let firing: BTreeSet<_> = alerts
                .iter()
                .filter(|it| it.status == Status::Firing)
                .map(|it| it.fingerprint)
                .collect();
            let (logged_at, logged) = group.logged.entry(receiver).or_default();
            let has_changed = !firing.is_subset(logged) || firing.len() < alerts.len();
            if !alerts.is_empty() && (has_changed || now > *logged_at + interval * 2 / 3) {
                (*logged_at, *logged) = (now + position * PEER_TIMEOUT, firing);
                webhooks.extend(split(
                    &receiver.name(),
                    Webhook { alerts, ..Webhook::default() },
                    clock(now),
                ));
            }
        }
        webhooks
    }
}
