//! The first message of an alert that began under a silence or maintenance, and then lost its data. Alertmanager no longer
//! has it when the silence ends, so the leader routes it.

use super::{
    covering::Covering,
    draft::Draft,
    firings::Table,
    messages::group_labels,
    plan::Authority,
    submission::{Webhook, split},
};
use crate::cluster::Rows;
use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
};
use watchkeep_channel::alert::{self, Alert, Fingerprint};
use watchkeep_model::{
    UnixMs,
    cluster::DeclaredState,
    label::{CRITICAL_SEVERITIES, Labels},
    person::{SUBSCRIBERS, has_subscribers},
};
use watchkeep_observe::rules::{log::tracked, round::Status, track::TrackedAlert};
use watchkeep_render::{
    routing::{self, Matching, matched_routes},
    suppression::{Firing, Suppression},
};
use watchkeep_store::StoreError;

/// A silence that has ended this recently counts too: the data may have been lost at its very end, or the leader be new.
const RECENT_MS: u64 = 120_000;
/// Alerts in one write. The others follow after the next round.
const AT_ONCE: usize = 200;

/// The firings without data and without an episode that were seen under a silence. Any other such firing was too short for
/// its group's wait, and stays unnotified.
#[derive(Debug, Default)]
pub(super) struct SilencedWithoutData(BTreeSet<Fingerprint>);

/// The alerts of one message have this in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Group {
    receiver: String,
    labels: Labels,
}

impl SilencedWithoutData {
    /// The write that notifies those which nothing holds back any more.
    pub(super) fn plan_starts(
        &mut self,
        rows: &dyn Rows,
        state: &DeclaredState,
        table: &Table,
        has_episode: &dyn Fn(&Fingerprint) -> bool,
        now: UnixMs,
    ) -> Result<Option<Draft>, StoreError> {
        // The site's own Alertmanager has routes and silences that are not known here.
        let Some(round) = table.round.as_deref().filter(|_| !table.has_outside_alertmanager) else {
            return Ok(None);
        };
        self.0.retain(|it| round.status(*it).is_some() && !has_episode(it));
        let current = Suppression::at(state, now);
        let recent = Suppression::at(state, UnixMs(now.0.saturating_sub(RECENT_MS)));
        let covering = Covering::new(rows, state, Some(round), now);
        let mut released = Vec::new();
        let without_data =
            round.alerts.keys().filter(|it| round.status(**it) == Some(Status::NoData));
        for &id in without_data.filter(|it| !has_episode(it)) {
            let Some(row) = tracked(|space, key| rows.row(space, key), id)? else { continue };
            let firing = Firing { labels: &row.labels, has_data: false };
            let is_silenced = current.holds_back(firing);
            if is_silenced || recent.holds_back(firing) {
                self.0.insert(id);
            }
            if !is_silenced && self.0.contains(&id) && !covering.suppression().holds_back(firing) {
                released.push(alert_of(id, row, state));
            }
        }
        released.retain(|it| !table.is_just_removed(it, state, now));

        let mut submissions = Vec::new();
        for (group, alerts) in grouped(&released, state, now) {
            let webhook = Webhook { group_labels: group.labels, alerts, ..Webhook::default() };
            submissions.extend(split(&group.receiver, webhook, now));
        }
        let planned = submissions.iter().map(|it| (it, Authority::WithoutData));
        (!submissions.is_empty()).then(|| Draft::new(rows, state, planned)).transpose()
    }
}

/// Its annotations have gone with its data.
fn alert_of(fingerprint: Fingerprint, row: TrackedAlert, state: &DeclaredState) -> Alert {
    let node = state.members.values().next().map_or("", |it| it.url.trim_end_matches('/'));
    Alert {
        fingerprint,
        status: alert::Status::Firing,
        labels: row.labels,
        annotations: BTreeMap::new(),
        starts_at: row.since,
        ends_at: None,
        // By this link, the next leader knows that the table ends its episode.
        generator_url: format!("{node}/prometheus/alerts"),
        truncated: false,
        flags: Vec::new(),
    }
}

fn grouped(alerts: &[Alert], state: &DeclaredState, now: UnixMs) -> BTreeMap<Group, Vec<Alert>> {
    let tree = LazyCell::new(|| routing::tree(state).unwrap_or_default());
    let matching = LazyCell::new(|| Matching::of(&tree).ok());
    let groups_of = |alert: &Alert| {
        let routes = matching.iter().flat_map(|it| matched_routes(state, it, &alert.labels, now));
        let groups = routes.filter(|it| it.active()).filter_map(|it| {
            Some(Group {
                receiver: it.branch().receiver.clone()?,
                labels: group_labels(&it.timing, &alert.labels),
            })
        });
        let mut groups: BTreeSet<Group> = groups.collect();
        // Subscribers wait with the receivers for muted hours to pass, since any episode ends the wait.
        if !groups.is_empty()
            && CRITICAL_SEVERITIES.contains(&alert.label("severity"))
            && has_subscribers(state)
        {
            groups.insert(Group { receiver: SUBSCRIBERS.to_owned(), labels: Labels::new() });
        }
        groups
    };
    let mut all: BTreeMap<Group, Vec<Alert>> = BTreeMap::new();
    let routed =
        alerts.iter().map(|it| (it, groups_of(it))).filter(|(_, groups)| !groups.is_empty());
    for (alert, groups) in routed.take(AT_ONCE) {
        for group in groups {
            all.entry(group).or_default().push(alert.clone());
        }
    }
    all
}
