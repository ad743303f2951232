//! Handles a delivery that has failed permanently and has no fallback. Alerts that do not reach their receiver over
//! another channel go to the admins. The receiver's other channels and the admins get one notice a day about the channel.

use super::{
    ending::Write,
    notice::{self, Notice},
    push::NoticeText,
    related_deliveries::Others,
};
use crate::{
    audience::{
        admins::{self, ADMINS},
        destination::{Destination, in_parts},
    },
    cluster::{Cluster, decode, encode},
    content::link,
    record::{
        delivery::Delivery,
        episode::{Episode, Notified, episode_key, expiry},
    },
};
use std::collections::BTreeSet;
use watchkeep_base::clock::now_unix_ms;
use watchkeep_channel::{
    alert::{Severity, Status},
    message::Item,
};
use watchkeep_model::{Kind, UnixMs, cluster::DeclaredState, language::Language};
use watchkeep_store::{
    StoreError,
    command::{Change, Precondition, Space},
};
use watchkeep_text::t;

const DAY_MS: u64 = 24 * 3_600_000;

fn is_destination_of(failed: &Delivery, destination: &Destination) -> bool {
    failed.lane() == (destination.channel.as_str(), destination.to.as_str())
}

/// Messages to the admins with the alerts of `failed` that still fire, and that no other message brings.
pub(super) fn forward(
    state: &DeclaredState,
    others: &Others,
    failed: &Delivery,
    episodes: &[Episode],
    now: UnixMs,
) -> Vec<Delivery> {
    let covered = others.reaching_receiver(failed);
    let is_lost = |it: &&Episode| {
        it.span.ends_at.is_none() && !it.is_update() && !covered.contains(&it.item())
    };
    let lost: Vec<&Episode> = episodes.iter().filter(is_lost).collect();
    let worst = lost.iter().map(|it| Severity::of(&it.alert.labels)).min();
    let expires_at = lost.iter().map(|it| expiry(&it.alert, now)).max();
    let (Some(worst), Some(expires_at), Status::Firing) = (worst, expires_at, failed.status())
    else {
        return Vec::new();
    };
    let over = |destination: Destination| {
        let known = others.reaching_destination(failed, &destination);
        let items = lost.iter().map(|it| it.item()).filter(|it| !known.contains(it)).collect();
        let whole = destination.in_place_of(failed, expires_at, now);
        in_parts(&destination, &Delivery { receiver: ADMINS.to_owned(), items, ..whole }, worst)
    };
    let usable = |destination: &Destination| {
        !is_destination_of(failed, destination) && !others.has_failed(failed, destination)
    };
    admins::destinations(state, now, &usable).into_iter().flat_map(over).collect()
}

fn notice_destinations(state: &DeclaredState, failed: &Delivery, now: UnixMs) -> Vec<Destination> {
    admins::notice_destinations(state, &[&failed.receiver], now, &|destination| {
        is_destination_of(failed, destination)
    })
}

/// Whether [`report`] reaches anyone, or has done so today.
pub(super) fn can_report(cluster: &dyn Cluster, failed: &Delivery) -> bool {
    failed.receiver != ADMINS
        && !cluster.is_spool()
        && !notice_destinations(&cluster.state(), failed, UnixMs(now_unix_ms())).is_empty()
}

/// Adds to `write` that the admins are notified when the `forwarded` alerts end, and the notice about the channel.
pub(super) fn report(
    cluster: &dyn Cluster,
    failed: &Delivery,
    reason: &str,
    forwarded: &[Delivery],
    write: &mut Write,
) -> Result<(), StoreError> {
    // Episodes are the cluster's: a node without quorum cannot write them.
    if cluster.is_spool() {
        return Ok(());
    }
    let state = cluster.state();
    let now = UnixMs(now_unix_ms());
    let items: BTreeSet<Item> = forwarded.iter().flat_map(|it| it.items.iter().copied()).collect();
    for key in items.into_iter().map(episode_key) {
        let Some((revision, row)) = cluster.row(Space::Episode, &key)? else { continue };
        let episode = decode::<Episode>(&row, "episode").filter(|it| it.span.closed_at.is_none());
        let Some(mut episode) = episode else { continue };
        // As with an escalation step, Alertmanager does not know this receiver, so the notifier sends the resolution itself.
        episode.notified.insert(ADMINS.to_owned(), Notified { by_step: true, ..Notified::at(now) });
        let people = forwarded.iter().filter_map(|it| it.person.as_deref());
        for person in people.filter(|person| person.is_direct()) {
            episode.add_contact(ADMINS, &person.contact);
        }
        write.conditions.push(Precondition::Row(Space::Episode, key.clone(), Some(revision)));
        write.changes.push(Change::PutRow(Space::Episode, key, encode(&episode)));
    }

    let key = format!("undelivered/{}/{}", failed.channel, failed.to);
    if notice::was_sent_within(cluster, &key, DAY_MS, now)? {
        return Ok(());
    }
    let destinations = notice_destinations(&state, failed, now);
    let receiver = state.get(Kind::Receiver, &failed.receiver);
    let title = receiver.and_then(|it| it.spec["title"].as_str()).filter(|it| !it.is_empty());
    let notice = Notice {
        receiver: ADMINS,
        destinations: &destinations,
        text: &|language| text(failed, title.unwrap_or(&failed.receiver), reason, language),
        link: link::portal(&state, cluster.node()).map(|portal| format!("{portal}/notifications")),
        project: receiver.and_then(|it| it.spec["project"].as_str()),
        key: Some(&key),
    };
    write.changes.extend(notice.rows(&state, now));
    Ok(())
}

fn text(failed: &Delivery, receiver: &str, reason: &str, language: Language) -> NoticeText {
    let Delivery { channel, to, .. } = failed;
    // The receiver's other channels get this too, and their readers may not see a person's address.
    let shown = failed.person.as_deref().filter(|_| !to.is_empty()).map_or(to, |it| &it.contact);
    let reason = reason.replace(to, shown);
    let to = shown;
    let destination = if to.is_empty() { channel.clone() } else { format!("{channel} ({to})") };
    NoticeText {
        title: t!(language, notice.undelivered_title, destination, receiver),
        text: t!(language, notice.undelivered, reason, receiver),
    }
}
