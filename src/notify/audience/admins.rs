//! Who hears of it when a channel does not deliver: the receiver concerned and the admins, never everybody.

use super::{
    destination::{Destination, OnCallChoice},
    on_call, recipients,
};
use crate::record::{delivery::Delivery, episode::Episode};
use std::collections::BTreeSet;
use watchkeep_channel::{
    message::NotificationKind,
    {self as channel},
};
use watchkeep_model::{
    Kind, UnixMs,
    cluster::DeclaredState,
    spec::{RoleName, Settings, User},
};

/// In place of a receiver's name, in messages to the admins and notices about channels. When one of these
/// fails, only the same person's next channel follows, so failures cannot feed each other.
pub(crate) const ADMINS: &str = "role/admin";

/// For each admin the first `usable` channel of the contact with their name, and the `usable` ways of the default
/// receiver.
pub(crate) fn ways(
    state: &DeclaredState,
    now: UnixMs,
    usable: &dyn Fn(&Destination) -> bool,
) -> Vec<Destination> {
    let is_admin = |user: User| {
        user.role.built_in() == Some(RoleName::Admin) && user.scope.is_empty() && !user.disabled
    };
    let admins = state.of(Kind::User).filter(|user| user.spec_as().is_ok_and(is_admin));
    let own = admins.filter_map(|user| {
        on_call::own_ways(state, user.name.as_str(), now).into_iter().find(usable)
    });
    let settings =
        state.get(Kind::Settings, "default").and_then(|it| it.spec_as::<Settings>().ok());
    let default = settings.and_then(|settings| settings.alertmanager.default_receiver);
    let default = default.filter(|name| name != ADMINS);
    let default = default.into_iter().flat_map(|name| recipients::ways(state, &name, now));
    distinct(own.chain(default.filter(usable)))
}

/// Where a notice goes that the ways which are `broken` do not deliver for `receivers`. It is worth no call and no
/// paid message.
pub(crate) fn notice_ways(
    state: &DeclaredState,
    receivers: &[&str],
    now: UnixMs,
    broken: &dyn Fn(&Destination) -> bool,
) -> Vec<Destination> {
    let usable = |way: &Destination| !broken(way) && !channel::pages(&way.kind);
    let of_receiver = |receiver: &&str| {
        let fallback = recipients::fallbacks(state, receiver).into_iter();
        let fallback = fallback.flat_map(|name| recipients::channel_ways(state, &name, now));
        let or_next = |way: Destination| match way.on_call() {
            Some(contact) => on_call::own_ways(state, contact, now).into_iter().find(usable),
            None => Some(way),
        };
        recipients::ways(state, receiver, now).into_iter().filter_map(or_next).chain(fallback)
    };
    // A notice that fails is not passed on to whoever is next on call.
    let unladdered = |mut way: Destination| {
        way.person.iter_mut().for_each(|person| person.rotation.clear());
        Destination { chosen: OnCallChoice::Always, ..way }
    };
    let all =
        receivers.iter().flat_map(of_receiver).filter(usable).chain(ways(state, now, &usable));
    distinct(all.map(unladdered))
}

/// A message for [`ADMINS`] that has failed, over the next channel of the same contact.
pub(crate) fn pass_on(
    state: &DeclaredState,
    failed: &Delivery,
    episodes: &[Episode],
    now: UnixMs,
) -> Option<Delivery> {
    let own = on_call::own_ways(state, &failed.person.as_ref()?.contact, now).into_iter();
    let mut later = own.skip_while(|way| failed.lane() != (&way.channel, &way.to)).skip(1);
    let is_notice = episodes.iter().all(Episode::is_update);
    let is_end = failed.about == NotificationKind::Resolved;
    let way = later
        .find(|way| !(is_notice && channel::pages(&way.kind)) && (way.send_resolved || !is_end))?;
    way.following(failed, episodes, now)
}

/// Each once, and none cut short for a fallback that [`ADMINS`] does not have.
fn distinct(ways: impl Iterator<Item = Destination>) -> Vec<Destination> {
    let mut seen = BTreeSet::new();
    let ways = ways.filter(|way| seen.insert((way.channel.clone(), way.to.clone())));
    ways.map(|way| Destination { lasts_ms: way.on_call().and(way.lasts_ms), ..way }).collect()
}
