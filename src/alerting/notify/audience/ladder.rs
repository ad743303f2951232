//! Passes a failed message on to its person's next channel, or to the next person on call.

use super::{admins::ADMINS, destination::Destination, on_call, people};
use crate::record::{delivery::Delivery, episode::Episode};
use watchkeep_channel::{self as channel, message::NotificationKind};
use watchkeep_model::{UnixMs, cluster::DeclaredState};

/// The delivery that replaces `failed`; `None` if it is for no person, or no suitable destination is left.
pub(crate) fn pass_on(
    state: &DeclaredState,
    failed: &Delivery,
    episodes: &[Episode],
    now: UnixMs,
) -> Option<Delivery> {
    let person = failed.person.as_deref()?;
    let is_on_call = !person.rotation.is_empty();
    let ladder = if is_on_call {
        on_call::ladder(state, &person.rotation, failed.created)
    } else if failed.receiver == ADMINS {
        on_call::own_destinations(state, &person.contact, now)
    } else if person.named {
        people::ladder(state, &failed.receiver, &person.contact, now)
    } else {
        return None;
    };
    let position = ladder.iter().position(|it| {
        failed.lane() == (&it.channel, &it.to)
            && it.person.as_ref().is_some_and(|it| it.contact == person.contact)
    });
    let is_end = failed.about == NotificationKind::Resolved;
    let pages = |it: &Destination| channel::pages(&it.kind);
    let next = if is_on_call {
        // If it is not found, a contact's channels have changed meanwhile, so start from the top.
        let next = ladder.get(position.map_or(0, |it| it + 1));
        // The others never saw the alert, so they get no resolution, and no call once it has ended.
        let is_over = episodes.iter().all(|it| it.span.ends_at.is_some());
        next.filter(|it| !(is_end || (is_over && pages(it))))
    } else {
        let is_notice = episodes.iter().all(Episode::is_update);
        let mut later = ladder.iter().skip(position? + 1);
        later.find(|it| !(is_notice && pages(it)) && (it.send_resolved || !is_end))
    };
    next?.following(failed, episodes, now)
}
