//! A model of one Alertmanager: it has the last word on each alert, and sends no end of a silenced one.

use super::{
    GROUP_INTERVAL, GROUP_WAIT, clock,
    world::{World, monitor_of},
};
use crate::episodes::submission::{Submission, Webhook, split};
use std::collections::{BTreeMap, BTreeSet};
use watchkeep_channel::alert::{Alert, Fingerprint, Status};

#[derive(Debug, Default)]
struct Group {
    alerts: BTreeMap<Fingerprint, Alert>,
    next_flush: u64,
    /// The last notification: when, and what fired in it.
    logged: (u64, BTreeSet<Fingerprint>),
}

/// By project, which is also the receiver, and alert name.
#[derive(Debug, Default)]
pub(super) struct Alertmanager(BTreeMap<(String, String), Group>);

impl Alertmanager {
    pub(super) fn receive(&mut self, mut alert: Alert, now: u64) {
        let key = (alert.label("project").to_owned(), alert.label("alertname").to_owned());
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

    pub(super) fn flush(&mut self, world: &World<'_>, now: u64) -> Vec<Submission> {
        let mut webhooks = Vec::new();
        for ((receiver, _), group) in self.0.iter_mut().filter(|(_, it)| it.next_flush <= now) {
            group.next_flush = now + GROUP_INTERVAL;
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
            let (logged_at, logged) = &group.logged;
            let has_changed = !firing.is_subset(logged) || firing.len() < alerts.len();
            if !alerts.is_empty() && (has_changed || now > logged_at + GROUP_INTERVAL) {
                group.logged = (now, firing);
                webhooks.extend(split(
                    receiver,
                    Webhook { alerts, ..Webhook::default() },
                    clock(now),
                ));
            }
        }
        webhooks
    }
}
